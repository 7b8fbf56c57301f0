/** Turns the tokens of one Markdown file into HTML. */
import { Marked, Renderer, type Token, type Tokens } from 'marked'
import { escapeHtml } from '../../report/html/escape.js'
import { getChildTokens, type MarkdownFile } from './markdown-file.js'

type Attributes = Readonly<Record<string, string>>

/** The HTML attributes of a link or image, or the reason why it is rendered as plain text. An empty reason gives no warning. */
export type LinkTarget = Attributes | string

export type LinkResolver = (token: Tokens.Link | Tokens.Image) => LinkTarget

export const createWebLink = (href: string): Attributes => ({ href, target: '_blank', rel: 'noreferrer' })

const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', nbsp: '\u00A0' }

/** Returns the words of a token, without Markdown. */
export function toPlainText(token: Token): string {
  const children = getChildTokens(token)
  if (children.length > 0) return children.map(toPlainText).join('')
  const text = ((token as Tokens.Text).text as string | undefined) ?? ' '
  return token.type === 'text'
    ? text.replaceAll(/&(\w+);/g, (all, name: string) => ENTITIES[name] ?? all)
    : text
}

const formatAttributes = (values: Attributes): string =>
  Object.entries(values)
    .map(([name, value]) => ` ${name}="${escapeHtml(value)}"`)
    .join('')

export class HtmlWriter {
  /** The anchors of the headings so far. */
  readonly anchors = new Set<string>()

  constructor(readonly file: MarkdownFile) {}

  /** Adds the anchor that GitHub gives to a heading, and returns it. */
  anchorOf(heading: Token): string {
    const base = toPlainText(heading)
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{M}\p{N} _-]/gu, '')
      .replaceAll(' ', '-')
    let anchor = base
    for (let copy = 1; this.anchors.has(anchor); copy++) anchor = `${base}-${copy}`
    this.anchors.add(anchor)
    return anchor
  }

  htmlOf(tokens: readonly Token[], resolve: LinkResolver): string {
    const renderer = new Renderer()
    const plain = renderer.text.bind(renderer)
    const inline = (inner: Token[]): string => renderer.parser.parseInline(inner)
    const targetOf = (token: Tokens.Link | Tokens.Image): Attributes | undefined => {
      const target = resolve(token)
      if (typeof target !== 'string') return { ...target, ...(token.title && { title: token.title }) }
      if (target !== '') this.note(token.raw, `${token.href.slice(0, 200)} is not published: ${target}`)
      return undefined
    }
    renderer.heading = (token) => {
      // Demote `h1` to `h2`, because the page has its own title.
      const level = Math.max(2, token.depth)
      return `<h${level} data-anchor="${escapeHtml(this.anchorOf(token))}">${inline(token.tokens)}</h${level}>\n`
    }
    renderer.link = (token) => {
      const target = targetOf(token)
      return target ? `<a${formatAttributes(target)}>${inline(token.tokens)}</a>` : inline(token.tokens)
    }
    renderer.image = (token) => {
      const alt = token.text && toPlainText(token)
      if (/^https?:\/\//i.test(token.href)) {
        this.note(
          token.raw,
          `the page loads nothing from the web, so the picture ${token.href} becomes a link`,
        )
        return `<a${formatAttributes(createWebLink(token.href))}>${escapeHtml(alt || token.href)}</a>`
      }
      const target = targetOf(token)
      return target ? `<img${formatAttributes({ ...target, alt })}>` : escapeHtml(alt)
    }
    renderer.checkbox = ({ checked }) => (checked ? '☑ ' : '☐ ')
    renderer.text = (token) => {
      const tag = 'tokens' in token ? null : /<(img|a|iframe|video|audio|svg)\s/i.exec(token.raw)
      if (tag) this.note(token.raw, `HTML stays text; write <${tag[1]}> as a link or a picture of Markdown`)
      return plain(token)
    }
    // Code and tables may scroll, so the keyboard must reach them.
    return new Marked().parser([...tokens], { renderer }).replaceAll(/<(pre|table)>/g, '<$1 tabindex="0">')
  }

  note(part: string, text: string): void {
    this.file.note(this.file.offsetOf(part), text)
  }
}
