/** Publishes the texts of a course, and follows their links. */
import { realpathSync } from 'node:fs'
import { basename, dirname, isAbsolute, join, parse, relative, resolve, sep } from 'node:path'
import type { Token, Tokens } from 'marked'
import { tryDecodeUri } from '../../../engine/input/index.js'
import { statOf } from '../../files/write-whole.js'
import { ADDRESS, itemAddress, type Page, type Week } from '../../lab/page-data.js'
import { BUILT_IN_COURSE, BUILT_IN_GUIDE } from '../lab/labs.js'
import { EmbeddedFiles } from './embedded-files.js'
import { HtmlWriter, toPlainText, type LinkTarget, createWebLink } from './html-writer.js'
import { MarkdownFile } from './markdown-file.js'
import { readFrontMatterField } from './outline.js'

/** A published Markdown file. */
export interface CourseText {
  readonly writer: HtmlWriter
  readonly address: string
  /** The folder within which its links are followed. */
  readonly root: string
}

/** The position of a link in the course. A linked page inherits it from its first link inside a week, or else from its first link anywhere. */
export type LinkPosition = Pick<Page, 'next' | 'back' | 'isInWeek'>

/** Returns the segments of a path relative to a folder; undefined if it is outside the folder or in `node_modules`. */
function splitRelativePath(folder: string, path: string): string[] | undefined {
  const way = relative(folder, path)
  const names = way.split(sep)
  return isAbsolute(way) || names[0] === '..' || names.includes('node_modules') ? undefined : names
}

/** Returns the title of a task or a page, and its other tokens. */
export function splitTitle({ tokens }: MarkdownFile): { heading: Token | undefined; body: Token[] } {
  const first = tokens.find(({ type }) => type !== 'space' && type !== 'def')
  const heading = first?.type === 'heading' && first.depth === 1 ? first : undefined
  return { heading, body: tokens.filter((token) => token !== heading) }
}

/** Removes everything from the heading "In a terminal" on, which applies only to the command line. */
export function dropTerminalSection(tokens: readonly Token[]): readonly Token[] {
  const end = tokens.findIndex(({ type, raw }) => type === 'heading' && /^## In a terminal\b/.test(raw))
  return end < 0 ? tokens : tokens.slice(0, end)
}

export class CourseTexts {
  readonly embedded = new EmbeddedFiles()
  /** Maps each valid link target, given as a page address or as a real file path, to its page address. */
  private readonly addresses = new Map<string, string>()
  private readonly texts = new Map<string, CourseText>()
  private readonly linked: (CourseText & LinkPosition)[] = []
  private readonly anchors: { from: CourseText; token: Token; address: string; anchor: string }[] = []
  private readonly own = realpathSync(dirname(BUILT_IN_COURSE))
  private readonly folder: string

  /** @param lessons - the names of the lessons of this package, which every page can play */
  constructor(
    folder: string,
    lessons: readonly string[],
    private readonly notes: Set<string>,
  ) {
    this.folder = realpathSync(folder)
    for (const name of lessons) this.addItem({ kind: 'lesson', name })
    for (const address of [ADDRESS.index, ADDRESS.explore]) this.addresses.set(address, address)
    this.addresses.set(realpathSync(BUILT_IN_COURSE), ADDRESS.index)
  }

  /** Registers an item as a link target, under its address and the paths of its files. */
  addItem(item: Pick<Week['items'][number], 'kind' | 'name'>, ...paths: string[]): void {
    for (const key of [itemAddress(item), ...paths.map((path) => realpathSync(path))])
      if (!this.addresses.has(key)) this.addresses.set(key, itemAddress(item))
  }

  add(file: MarkdownFile, address: string, otherRoot = dirname(file.path)): CourseText {
    const path = realpathSync(file.path)
    // Links are followed only within the root. The built-in texts link to the manual, which is not part of a course.
    const root =
      [this.own, this.folder].find((one) => splitRelativePath(one, path)) ?? realpathSync(otherRoot)
    const text = { writer: new HtmlWriter(file), address, root }
    this.addresses.set(path, address)
    this.texts.set(address, text)
    return text
  }

  htmlOf(text: CourseText, tokens: readonly Token[], position: LinkPosition): string {
    return text.writer.htmlOf(tokens, (token) => {
      const target = this.targetOf(token, text, position)
      // Suppress warnings about the built-in texts, which the author of another course cannot fix.
      return typeof target === 'string' && text.root === this.own && this.folder !== this.own ? '' : target
    })
  }

  /** Publishes a Markdown file as a page, unless it is published already. Returns its address. */
  private pageOf(path: string, root: string, position: LinkPosition): string {
    const known = this.addresses.get(path)
    if (known !== undefined) return known
    this.embedded.count(path)
    const names = (splitRelativePath(root, path) ?? [basename(path)]).map(encodeURIComponent)
    const base = ADDRESS.page + names.join('/').replace(/\.\w+$/, '')
    let address = base
    for (let copy = 2; this.texts.has(address); copy++) address = `${base}-${copy}`
    this.linked.push({ ...this.add(new MarkdownFile(path, this.notes), address, root), ...position })
    return address
  }

  /** Returns the linked pages. Call it after all other texts are written. */
  pages(): Page[] {
    const pages: Page[] = []
    // The loop also visits the pages that it adds.
    for (const { writer, address, root, ...position } of this.linked) {
      const { file } = writer
      const { heading, body } = splitTitle(file)
      if (heading) writer.anchorOf(heading)
      const title = heading
        ? toPlainText(heading)
        : (readFrontMatterField(file, 'title') ?? parse(file.path).name)
      const tokens = root === this.own ? dropTerminalSection(body) : body
      const text = this.htmlOf({ writer, address, root }, tokens, { ...position, isInWeek: false })
      pages.push({ address, title, text, ...position })
    }
    for (const { from, token, address, anchor } of this.anchors)
      if (this.texts.get(address)?.writer.anchors.has(anchor) === false)
        from.writer.note(token.raw, `no heading has the anchor #${anchor}, so the link leads to the top`)
    return pages
  }

  private targetOf(token: Tokens.Link | Tokens.Image, text: CourseText, position: LinkPosition): LinkTarget {
    const href = token.href.replaceAll('&amp;', '&')
    const isPicture = token.type === 'image'
    if (isPicture && /^data:image\//i.test(href)) return { src: href }
    if (/^([a-z][\w+.-]*:|[/\\])/i.test(href)) {
      if (!isPicture && /^(https?:\/\/|mailto:|tel:)/i.test(href)) return createWebLink(href)
      return 'an address must be a relative path, or begin with https://, http://, mailto: or tel:'
    }
    if (!isPicture && href.startsWith('#/')) {
      const isKnown = this.addresses.has(href) || href.startsWith(ADDRESS.play)
      return isKnown ? { href } : 'the course has no such lesson or lab'
    }
    const [, name, fragment = ''] = /^([^#?]*)[^#]*(?:#(.*))?$/s.exec(href)!
    const path = resolve(dirname(text.writer.file.path), tryDecodeUri(name).replaceAll('\\', '/'))
    const found =
      name === '' && !isPicture ? { href: text.address } : this.fileAt(path, isPicture, text, position)
    if (typeof found === 'string' || fragment === '' || isPicture || 'download' in found) return found
    if (!found.href.startsWith('#/')) return { ...found, href: `${found.href}#${fragment}` }
    const anchor = tryDecodeUri(fragment).toLowerCase()
    this.anchors.push({ from: text, token, address: found.href, anchor })
    return { href: found.href + ADDRESS.anchor + encodeURIComponent(anchor) }
  }

  private fileAt(given: string, isPicture: boolean, text: CourseText, position: LinkPosition): LinkTarget {
    if (statOf(given) === undefined) return 'there is no such file'
    // Resolve symbolic links, so that they cannot bypass the folder checks below.
    const path = realpathSync(given)
    const ways = [relative(text.root, path), relative(dirname(text.writer.file.path), given)]
    if (ways.some((way) => way.toLowerCase().split(sep).slice(0, -1).includes('staff')))
      return 'it is in a folder "staff"'
    const href = isPicture ? undefined : this.addresses.get(path)
    // A page may be linked from both the introduction and a week. Its navigation follows the week.
    const page = this.linked.find((one) => one.address === href && !one.isInWeek)
    if (page && position.isInWeek) Object.assign(page, position)
    if (href !== undefined) return { href }
    const isTask = basename(path) === 'README.md'
    if (statOf(join(isTask ? dirname(path) : path, 'lab.ts'))) return 'the course does not list this lab'
    if (!statOf(path)!.isFile()) return 'it is not a file'
    if (isPicture) return this.embedded.picture(path)
    const root = [this.own, text.root].find((one) => splitRelativePath(one, path))
    if (root === undefined) return 'it is outside the folder of the course'
    if (/\.(md|markdown)$/i.test(path)) return { href: this.pageOf(path, root, position) }
    return root === this.own
      ? 'it is a file of seedbed'
      : (this.embedded.download(path) ?? this.beside(path, root))
  }

  private beside(path: string, root: string): LinkTarget {
    const names = splitRelativePath(root, path)!
    this.notes.add(`publish ${relative('', path)} beside the page, as ${names.join('/')}`)
    return createWebLink(names.map(encodeURIComponent).join('/'))
  }

  /** Publishes the guide of all labs as a page. Returns its address. */
  guide(position: LinkPosition): string {
    return this.pageOf(realpathSync(BUILT_IN_GUIDE), this.own, position)
  }
}
