/** Reads a course: the lessons and labs that an outline lists, or all those of a folder. */
import { readdirSync } from 'node:fs'
import { basename, dirname, join, relative, resolve, sep } from 'node:path'
import type { Lab } from 'seedbed/lab'
import { InputError } from '../../../engine/input/index.js'
import { statOf } from '../../files/write-whole.js'
import type { Course, LabItem, SourceFile, Week } from '../../lab/page-data.js'
import { loadModule } from '../../load/module.js'
import { sourceOf } from '../lab/compile.js'
import { labFile, loadLab, OWN_GUIDE } from '../lab/labs.js'
import { lessonsIn, mayHaveLessons, readyLesson } from './lessons.js'
import { filesOf, labFiles } from './source-files.js'

type Item = Week['items'][number]

const ITEM = /^\s*(?:[-*+]|\d+\.)\s+(lesson|lab):\s*`?(.*?)`?\s*$/i
const MODULE = /(?<!\.(test|config|d))\.[cm]?[jt]s$/

/** Returns the lines of a Markdown file, without the section that only users of the command need. */
const linesOf = (path: string): string[] =>
  sourceOf(path)
    .replace(/^## In a terminal\b[^]*/m, '')
    .split(/\r\n?|\n/)

/**
 * @param path - an outline, or a folder. A folder without `course.md` is one list in the order of the names
 * @throws InputError if a caption is untrue, or if the page would contain a solution of the staff
 */
export async function readCourse(path: string): Promise<Course> {
  const outline = statOf(path)?.isDirectory() ? join(path, 'course.md') : path
  const reader = new Reader(dirname(outline))
  const course = outline === path || statOf(outline) ? await reader.outlined(outline) : await reader.listed()
  const items = course.weeks.flatMap((week) => week.items)
  if (items.length === 0)
    throw new InputError(
      path,
      'it has no lesson and no lab; an outline lists them as "- lesson: ./first.ts" and "- lab: paxos"',
    )
  const twice = items.find(
    ({ kind, name }, i) =>
      items.findIndex((one) => one.name === name && (one.kind === 'lab') === (kind === 'lab')) < i,
  )
  if (twice) throw new InputError(path, `two of its ${twice.kind}s have the name "${twice.name}"`)
  await reader.refuseSolutions()
  const hasLabs = items.some(({ kind }) => kind === 'lab')
  return { ...course, ...(hasLabs && { guide: linesOf(OWN_GUIDE).slice(1).join('\n') }) }
}

class Reader {
  /** The paths of the files that the page gets. */
  private readonly published = new Set<string>()
  /** The labs, by the code of the classes that solve them. */
  private readonly solutions = new Map<string, LabItem>()

  constructor(private readonly folder: string) {}

  async outlined(outline: string): Promise<Course> {
    if (statOf(outline) === undefined) throw new InputError('', `there is no file ${outline}`)
    const parts = [{ title: basename(resolve(this.folder)), text: '', items: [] as Item[] }]
    for (const [i, line] of linesOf(outline).entries()) {
      const [, level, title] = /^(##?)\s+(.*?)\s*$/.exec(line) ?? []
      const [, kind, name] = ITEM.exec(line) ?? []
      if (level === '#') parts[0].title = title
      else if (level) parts.push({ title, text: '', items: [] })
      else if (kind)
        parts.at(-1)!.items.push(...(await this.item(kind.toLowerCase(), name, `${outline}:${i + 1}`)))
      else parts.at(-1)!.text += `${line}\n`
    }
    const [{ title, text, items }, ...weeks] = parts
    return { title, text, weeks: [...(items.length > 0 ? [{ title: '', text: '', items }] : []), ...weeks] }
  }

  async listed(): Promise<Course> {
    const items: Item[] = []
    const order = new Intl.Collator('en', { numeric: true })
    for (const name of readdirSync(this.folder).sort(order.compare)) {
      const path = join(this.folder, name)
      if (name.startsWith('.')) continue
      if (statOf(join(path, 'lab.ts'))) items.push(await this.lab(join(path, 'lab.ts')))
      else if (MODULE.test(name) && mayHaveLessons([{ name, text: sourceOf(path), imports: {} }]))
        items.push(...(await this.lessons(path)))
    }
    return { title: basename(resolve(this.folder)), text: '', weeks: [{ title: '', text: '', items }] }
  }

  private async item(kind: string, name: string, place: string): Promise<Item[]> {
    const path = /^\.{1,2}[/\\]/.test(name) ? join(this.folder, name.replaceAll('\\', '/')) : undefined
    if (path !== undefined && statOf(path) === undefined) throw new InputError(place, `there is no ${path}`)
    if (kind === 'lab') return [await this.lab(labFile(path ?? name))]
    if (path === undefined) return [await readyLesson(name, place)]
    const items = await this.lessons(path)
    if (items.length === 0) throw new InputError(place, `${path} exports no lesson`)
    return items
  }

  private lessons(path: string): Promise<Item[]> {
    return lessonsIn(path, this.filesOf(path, this.folder))
  }

  private async lab(path: string): Promise<LabItem> {
    const [lab, folder] = [await loadLab(path), dirname(path)]
    const readme = join(folder, 'README.md')
    if (statOf(readme) === undefined)
      throw new InputError(path, 'the page of a lab needs its task in README.md')
    const first = join(folder, lab.file)
    const earlier = statOf(first) && (await this.labSolvedBy(first))
    const { files, lab: end } = earlier?.files ?? {}
    const solution = files?.slice(0, end) ?? this.filesOf(first, folder)
    const lines = linesOf(readme)
    const heading = /^#\s+(?:Lab:\s*)?(.*)/.exec(lines[0])?.[1]
    const title = heading ?? lab.summary
    const task = lines.slice(heading === undefined ? 0 : 1).join('\n')
    const item: LabItem = {
      ...{ kind: 'lab', name: lab.name, title: title[0].toUpperCase() + title.slice(1) },
      ...(earlier ? { continues: earlier.name, task: continuing(task, earlier, first) } : { task }),
      files: labFiles(solution, this.filesOf(path, folder)),
      stages: lab.stages.map(({ name, properties }) => ({
        name,
        properties: properties.map((one) => ({ name: one.name, points: one.points })),
      })),
    }
    const code = await solutionOf(lab, path)
    if (code !== undefined) this.solutions.set(code, item)
    return item
  }

  private filesOf(first: string, folder: string): SourceFile[] {
    return filesOf(first, (path) => {
      if (relative(folder, path).split(sep).includes('staff'))
        throw new InputError(
          first,
          `it imports ${relative('', path)}, so students would get that file; move what the page needs out of the folder "staff"`,
        )
      this.published.add(path)
    })
  }

  /** Returns the lab whose solution a file exports, among those that were read so far. */
  private async labSolvedBy(path: string): Promise<LabItem | undefined> {
    if (this.solutions.size === 0) return undefined
    const classes = Object.values(await loadModule(path, 'course')).filter((one) => typeof one === 'function')
    return classes.map((one) => this.solutions.get(String(one))).find(Boolean)
  }

  /** A file may contain the solution of one lab although another lab or a lesson imports it. */
  async refuseSolutions(): Promise<void> {
    for (const path of this.published) {
      const solved = await this.labSolvedBy(path)
      if (solved)
        throw new InputError(
          '',
          `the page would contain ${relative('', path)}, which is the staff's solution of the lab "${solved.name}"`,
        )
    }
  }
}

/** Returns the code of the class that solves a lab. @throws InputError if `lab.ts` or its imports contain it */
async function solutionOf({ staff }: Lab, path: string): Promise<string | undefined> {
  if (staff === undefined) return undefined
  if (/import\w*\(/i.test(String(staff))) return String((await staff()).solution)
  throw new InputError(
    path,
    `students get this file and its imports, so load the solution later: staff: () => import('./staff/index.js')`,
  )
}

/** Returns the task of a lab whose first solution must stay secret, because it solves an earlier lab. Only the types before its class are shown. */
function continuing(task: string, earlier: LabItem, first: string): string {
  const types =
    sourceOf(first).match(
      /^(?:\/\*\*(?:(?!\*\/)[^])*\*\/\r?\n)?(?:export )?(?:type|interface) .*(?:\r?\n[ }].*)*/gm,
    ) ?? []
  const note = `**The editor begins with your own solution of the lab "${earlier.title}".** Finish that lab first, and then add the fields and messages that are new here.`
  return `${note}\n${task}${types.length > 0 ? `\n## The types of this lab\n\n\`\`\`ts\n${types.join('\n\n')}\n\`\`\`\n` : ''}`
}
