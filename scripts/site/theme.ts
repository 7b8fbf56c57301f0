import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { basename, dirname, extname, join, relative } from 'node:path'
import {
  type Application,
  Converter,
  DefaultTheme,
  DocumentReflection,
  IndexEvent,
  JSX,
  KindRouter,
  PageEvent,
  type ProjectReflection,
  type Reflection,
  Slugger,
} from 'typedoc'
import { root } from '../entries.mjs'
import { layout, sourceOf } from './layout.js'
import { SITE } from './markdown.js'

/** Gives each page the path of its file: `docs/reference/faults.html`, `protocols/raft.html`. */
class Router extends KindRouter {
  protected override getIdealBaseName(page: Reflection): string {
    // Some hosts would confuse `docs/api/index.html` with `docs/api.html`.
    const source = sourceOf(page)?.replace('api/index', 'api/seedbed')
    return source?.replace(/(\/README)?\.md$/, '') ?? super.getIdealBaseName(page)
  }

  override getFullUrl(target: Reflection): string {
    return target instanceof Section
      ? `${super.getFullUrl(target.parent!)}#${target.anchor}`
      : super.getFullUrl(target)
  }
}

class Theme extends DefaultTheme {
  override defaultLayoutTemplate = (page: PageEvent<Reflection>) =>
    JSX.createElement(JSX.Raw, { html: layout(this.getRenderContext(page), page) })
}

/** A heading and its text, as a result of the search. */
class Section extends DocumentReflection {
  anchor = ''
}

/** Returns the short names in a text, such as CI, Go and S3, in the form in which the page searches for them. */
const markShortWords = (text: string): string =>
  (text.match(/\b([A-Z][A-Z\d]|Go|fs|pg|ws)\b/g) ?? []).map((word) => `_${word}_`).join(' ')

/** Splits a page at its headings, so that the search leads to the right place. */
function sectionsOf(page: DocumentReflection): Section[] {
  // The short sections of the reference and of the contents would otherwise precede every guide.
  const source = sourceOf(page)!
  const relevanceBoost = source.startsWith('docs/guides/')
    ? 1.3
    : /^docs\/(?!api|README)/.test(source)
      ? 1
      : 0.4
  const slugger = new Slugger({ lowercase: true })
  const texts = page.content
    .map(({ text }) => text)
    .join('')
    .replace(/^```[^]*?^```$/gm, (code) => code.replace(/^#/gm, ''))
    .replace(/\]\(.*?\)|<a id.*?a>/g, ']')
    .split(/^#+ /m)
  return texts.slice(1).map((text) => {
    const title = text.split('\n', 1)[0].replace(/[`[\]\\]/g, '')
    // lunr splits words only at spaces and hyphens.
    const section = new Section(
      title,
      page,
      [{ kind: 'text', text: text.replace(/[^\p{L}\p{N}_.]+/gu, ' ') }],
      {},
    )
    return Object.assign(section, { anchor: slugger.slug(title), relevanceBoost })
  })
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

/** Titles, addresses, layout and search of the site, as a plugin of TypeDoc. */
export function siteTheme(app: Application): void {
  app.renderer.defineRouter('site', Router)
  app.renderer.defineTheme('site', Theme)
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }) => {
    for (const page of project.documents ?? []) {
      const title = /^# (.+)$/m.exec(page.content.map(({ text }) => text).join(''))
      if (title !== null) page.name = title[1].replaceAll('`', '')
      // The tool that writes the changelog gives it the name of the package as its title.
      if (sourceOf(page) === 'CHANGELOG.md') page.name = 'Changelog'
    }
    addSources(project)
  })
  app.renderer.on(IndexEvent.PREPARE_INDEX, (index) => {
    index.searchResults = index.searchResults.flatMap((page) =>
      page.isDocument() && sourceOf(page)!.endsWith('.md') ? sectionsOf(page) : [],
    )
    ;(index.searchResults as Section[]).forEach(({ name, content, parent }, i) => {
      const text = content.map((part) => part.text).join('')
      index.searchFields[i] = {
        page: parent!.name,
        shortTitle: markShortWords(name),
        short: markShortWords(text),
      }
    })
    // Few titles have a short name, and lunr lowers the score of a field that is longer than its average.
    Object.assign(index.searchFieldWeights, { page: 5, shortTitle: 1000, short: 5 })
  })
  app.renderer.on(PageEvent.END, (page) => {
    const up = '../'.repeat(page.url.split('/').length - 1)
    page.contents = page.contents?.replaceAll(`"${SITE}`, `"${up}`)
  })
}
