import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { basename, dirname, extname, join, relative } from 'node:path'
import {
  type Application,
  Converter,
  DefaultTheme,
  DocumentReflection,
  KindRouter,
  type NavigationElement,
  type NormalizedPath,
  PageEvent,
  type ProjectReflection,
  type Reflection,
} from 'typedoc'
import { root } from '../entries.mjs'
import { SITE } from './markdown.js'

/** Returns the path of the file or folder that a page shows, relative to the root. */
function sourceOf(page: Reflection): string | undefined {
  const path = page.isDocument() ? page.project.files.getReflectionPath(page) : undefined
  return path && relative(root, path)
}

/** Gives each page the path of its file: `docs/faults.html`, `protocols/raft.html`. */
class Router extends KindRouter {
  protected override getIdealBaseName(page: Reflection): string {
    const source = sourceOf(page)
    return source?.replace(/(\/README)?\.md$/, '') ?? super.getIdealBaseName(page)
  }
}

class Theme extends DefaultTheme {
  /** Lists the pages in the order of docs/README.md, then all others by folder. */
  override buildNavigation(project: ProjectReflection): NavigationElement[] {
    const pages = (project.documents ?? []).map((page) => ({ page, source: sourceOf(page)! }))
    const element = (page: Reflection): NavigationElement => ({
      text: page.name,
      path: this.router.getFullUrl(page),
    })
    const inFolder = (text: string, pattern: RegExp): NavigationElement => ({
      text,
      children: pages
        .filter(({ source }) => pattern.test(source))
        .map(({ page }) => element(page))
        .sort((a, b) => (a.text < b.text ? -1 : 1)),
    })
    const parts = partsOfIndex().map(({ title, files }) => ({
      text: title,
      children: files.flatMap((file) =>
        pages.flatMap(({ page, source }) => (source === file ? [element(page)] : [])),
      ),
    }))
    return [
      ...parts,
      inFolder('Protocols', /^protocols\//),
      inFolder('Whole systems', /^scenarios\//),
      inFolder('Examples', /^examples\//),
      { text: 'API reference', children: (project.children ?? []).map(element) },
    ]
  }
}

/** Returns the sections of docs/README.md that are lists of pages, with the files that they link to. */
function partsOfIndex(): { title: string; files: string[] }[] {
  const lists = readFileSync(`${root}docs/README.md`, 'utf8').matchAll(/^## (.+)\n\n((?:- .*\n)+)/gm)
  return Array.from(lists, ([, title, list]) => ({
    title,
    files: Array.from(list.matchAll(/\]\(([^)#]+\.md)\)/g), ([, file]) => join('docs', file)),
  }))
}

/** Shows the files of a program that the documentation links to, and those that it names. */
function addSources(project: ProjectReflection): void {
  for (const path of [...project.files.getMediaPaths()]) {
    if (!existsSync(path) || !(statSync(path).isDirectory() || /\.(ts|js|cjs|sql|json)$/.test(path))) continue
    const name = relative(root, path)
    const text = filesOf(path)
      .map(
        (file) =>
          `## ${basename(file)}\n\n\`\`\`${extname(file).slice(1)}\n${readFileSync(file, 'utf8').trimEnd()}\n\`\`\`\n`,
      )
      .join('\n')
    const page = new DocumentReflection(name, project, [{ kind: 'text', text: `# ${name}\n\n${text}` }], {})
    project.addChild(page)
    project.registerReflection(page, undefined, path)
  }
}

function filesOf(path: string): string[] {
  if (statSync(path).isDirectory())
    return readdirSync(path, { recursive: true, encoding: 'utf8' })
      .filter((name) => /\.(ts|js|cjs)$/.test(name) && !name.includes('node_modules'))
      .map((name) => join(path, name))
  const named = [...readFileSync(path, 'utf8').matchAll(/'\.\/([\w.-]+)'/g)].map(([, name]) =>
    join(dirname(path), name),
  )
  return [...new Set([path, ...named.filter((file) => existsSync(file))])]
}

/** Titles, addresses and navigation of the site, as a plugin of TypeDoc. */
export function siteTheme(app: Application): void {
  app.renderer.defineRouter('site', Router)
  app.renderer.defineTheme('site', Theme)
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }) => {
    for (const entry of project.children ?? []) {
      project.files.registerReflectionPath(`${root}docs/api/${entry.name}.md` as NormalizedPath, entry)
      entry.name = entry.name === 'index' ? 'seedbed' : `seedbed/${entry.name}`
    }
    for (const page of project.documents ?? []) {
      const title = /^# (.+)$/m.exec(page.content.map(({ text }) => text).join(''))
      if (title !== null) page.name = title[1].replaceAll('`', '')
      // The tool that writes the changelog gives it the name of the package as its title.
      if (sourceOf(page) === 'CHANGELOG.md') page.name = 'Changelog'
    }
    addSources(project)
  })
  app.renderer.on(PageEvent.END, (page) => {
    const up = '../'.repeat(page.url.split('/').length - 1)
    page.contents = page.contents?.replaceAll(`"${SITE}`, `"${up}`)
  })
}
