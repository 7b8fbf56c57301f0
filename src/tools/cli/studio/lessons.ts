/** Loads lessons, and tests their captions. */
import { parse, resolve } from 'node:path'
import { run, story } from 'seedbed'
import type { Lesson } from 'seedbed/lab'
import escapeStringRegexp from 'escape-string-regexp'
import { InputError, unknownWord } from '../../../engine/input/index.js'
import type { LessonItem, SourceFile } from '../../lab/page-data.js'
import { loadModule } from '../../load/module.js'
import { EMPTY_PLAN, withLiveChecks } from './live-checks.js'

export const loadBuiltInLessons = async (): Promise<Readonly<Record<string, Lesson>>> =>
  (await import('seedbed/scenarios/lessons')).lessons

/** @throws InputError if the package has no such lesson */
export async function loadBuiltInLesson(name: string, field: string): Promise<LessonItem> {
  const lessons = await loadBuiltInLessons()
  if (!Object.hasOwn(lessons, name))
    throw unknownWord(
      field,
      name,
      Object.keys(lessons),
      'a lesson of seedbed, nor a path that begins with ./',
    )
  return verifyLesson(lessons[name], name, name)
}

/** Returns whether a module or one of its imports uses lessons. Other modules are not run. */
export const mayHaveLessons = (files: readonly SourceFile[]): boolean =>
  files.some(({ text }) => /['"]seedbed\/(lab|scenarios\/lessons)['"]/.test(text))

/** Returns the lessons that a file exports, in the order of its text. @throws InputError if a caption is untrue */
export async function loadLessons(path: string, files: readonly SourceFile[]): Promise<LessonItem[]> {
  const exports = await loadModule(resolve(path), 'lesson')
  const position = (name: string): number =>
    files[0].text.search(new RegExp(`\\bexport\\b[^=;(]*?\\b${escapeStringRegexp(name)}\\b`))
  const found = Object.entries(exports)
    .filter(
      (entry): entry is [string, Lesson] =>
        typeof (entry[1] as Partial<Lesson> | undefined)?.play === 'function',
    )
    .filter(([, lesson], i, all) => all.findIndex(([, other]) => other === lesson) === i)
    .sort(([a], [b]) => position(a) - position(b))
  const items: LessonItem[] = []
  for (const [exported, lesson] of found) {
    const name = parse(path).name + (exported === 'default' ? '' : `-${exported}`)
    items.push({ ...(await verifyLesson(lesson, name, path)), module: { files, exported } })
  }
  return items
}

/** Plays a lesson as the studio does. It may violate checks on purpose, so they are left out. */
async function verifyLesson(lesson: Lesson, name: string, field: string): Promise<LessonItem> {
  const { title, scenario, mutant, isChallenge } = lesson
  const progress = { steps: 0, hasEnded: false }
  const unchecked = withLiveChecks(scenario, (check) => ({ name: check.name, monitor: () => ({}) }))
  const played = story(unchecked, async (sim) => {
    await lesson.play(sim, undefined, () => progress.steps++)
    progress.hasEnded = true
    throw new Error('the rest of this run is not shown')
  })
  const { violations, undecided } = await run(played, {
    seed: 0,
    plan: EMPTY_PLAN,
    quiet: true,
    outsideModel: true,
    ...(mutant && { mutant }),
  })
  const none = progress.steps === 0 ? 'it has no step: call say(caption, fact)' : undefined
  const reason = progress.hasEnded
    ? none
    : (violations.at(0)?.message ?? undecided.at(0) ?? 'it does not end')
  if (reason !== undefined) throw new InputError(field, `"${title}": ${reason}`)
  return { kind: isChallenge ? 'challenge' : 'lesson', name, title }
}
