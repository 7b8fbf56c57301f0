/** Finds the title, the weeks and the listed lessons and labs in the tokens of `course.md`. */
import { distance } from 'fastest-levenshtein'
import type { Token, Tokens } from 'marked'
import { parseDocument } from 'yaml'
import { InputError } from '../../../engine/input/index.js'
import { getChildTokens, type MarkdownFile } from './markdown-file.js'

/** A line such as `- lab: paxos`. */
export interface OutlineEntry {
  readonly kind: string
  readonly name: string
  /** The location of the entry, as `file:line`. */
  readonly place: string
}

/** The introduction or a week. */
export interface Section {
  readonly heading: Tokens.Heading | undefined
  readonly parts: (Token | OutlineEntry)[]
}

export const isEntry = (part: Token | OutlineEntry): part is OutlineEntry => 'place' in part

export const isPath = (name: string): boolean => /^\.{1,2}[/\\]/.test(name)

const ENTRY_PATTERN = /^\s*(?:[-*+]|\d+[.)])\s+(lesson|challenge|lab):(.*)$/i

/** Words that an author may use for an entry. */
const ENTRY_KEYWORDS = ['lesson', 'challenge', 'lab', 'laboratory', 'exercise', 'assignment', 'homework']

/** Matches a line that resembles an entry: a keyword followed by names, with any bullet or separator. */
const LOOSE_ENTRY_PATTERN =
  /^(?:[-+•–]|\d+[.)])?\s*(?:\[[ x]\]\s*)?([a-z]+)(?: \d+)?(?:\s*[:=：–-]\s*|\s+)(\S.*)$/i

/** Returns one string field of the front matter. Other lines are not parsed, because they may be meant for another tool. */
export function readFrontMatterField(
  { frontMatter, path }: MarkdownFile,
  field: 'id' | 'title',
): string | undefined {
  const line = new RegExp(`^["']?${field}["']?[ \\t]*:.*(?:\\n[ \\t]+\\S.*)*`, 'm').exec(frontMatter)?.[0]
  if (line === undefined) return undefined
  // The failsafe schema parses a value such as 2024.10 as a string.
  const value = parseDocument(line, { schema: 'failsafe' }).get(field)
  if (typeof value === 'string' && value.trim() !== '') return value.trim()
  if (field === 'title') return undefined
  throw new InputError(
    path,
    `its front matter has "${line}", but the id must be a string such as "systems-101"`,
  )
}

export class Outline {
  /** The introduction, whose heading is the title of the course, and then the weeks. */
  readonly sections: readonly Section[]
  /** The position in the text of the file up to which it has been read. */
  private offset = 0

  /** @param isItem - tells whether a name is that of a lesson or a lab */
  constructor(
    readonly file: MarkdownFile,
    private readonly isItem: (name: string) => boolean,
  ) {
    const title = file.tokens.find((token): token is Tokens.Heading => getHeadingDepth(token) === 1)
    const sections: Section[] = [{ heading: title, parts: [] }]
    for (const token of file.tokens) {
      const start = (this.offset = file.offsetOf(token.raw, this.offset))
      if (getHeadingDepth(token) > 2) sections.at(-1)!.parts.push(...this.partsOf(token))
      else if (token !== title) sections.push({ heading: token as Tokens.Heading, parts: [] })
      this.offset = Math.max(this.offset, start + token.raw.trim().length)
    }
    this.sections = sections
  }

  private partsOf(token: Token): (Token | OutlineEntry)[] {
    if (token.type === 'list') return this.partsOfList(token as Tokens.List)
    const lines = token.raw.split('\n')
    // Directly after a paragraph, Markdown does not recognise a list that is indented or numbered from above 1.
    const first = isParagraph(token) ? lines.findIndex((line) => this.entryIn(line)) : -1
    if (first < 0) return this.checked(token)
    return [...this.partsIn(lines.slice(0, first)), ...this.beginningWithEntry(lines.slice(first))]
  }

  /** Splits a list at its entries. The other items stay lists, with their numbers. */
  private partsOfList(list: Tokens.List): (Token | OutlineEntry)[] {
    const parts: (Token | OutlineEntry)[] = []
    let open: Tokens.List | undefined
    for (const [i, item] of list.items.entries()) {
      const [first] = item.raw.split('\n', 1)
      const inner = this.entryIn(first)
        ? this.beginningWithEntry([first, ...item.text.split('\n').slice(1)])
        : item.tokens.flatMap((token) => this.partsOf(token))
      const end = inner.some(isEntry) ? inner.findIndex(isEntry) : inner.length
      if (end > 0 || inner.length === 0) {
        if (open === undefined) parts.push((open = { ...list, items: [], start: Number(list.start) + i }))
        open.items.push({ ...item, tokens: inner.slice(0, end) as Token[] })
      }
      if (end < inner.length) open = undefined
      parts.push(...inner.slice(end))
    }
    return parts
  }

  private beginningWithEntry([first, ...others]: readonly string[]): (Token | OutlineEntry)[] {
    this.offset = this.file.offsetOf(first.replace(/^\s*\S+\s+/, '').split('\t')[0], this.offset)
    const entry = { ...this.entryIn(first)!, place: this.file.placeAt(this.offset++) }
    // Text below an entry belongs to it, however far it is indented.
    const indent = new RegExp(`^${/^[ \t]*/.exec(others[0] ?? '')![0]}`)
    return [entry, ...this.partsIn(others.map((line) => line.replace(indent, '')))]
  }

  private partsIn(lines: readonly string[]): (Token | OutlineEntry)[] {
    return this.file.tokensOf(lines.join('\n')).flatMap((token) => this.partsOf(token))
  }

  private entryIn(line: string): Omit<OutlineEntry, 'place'> | undefined {
    const match = ENTRY_PATTERN.exec(line)
    if (match === null) return undefined
    const kind = match[1].toLowerCase()
    const name = match[2].trim().replaceAll(/^`|`$/g, '')
    // Older outlines have "- Challenge: …" as text.
    return kind !== 'challenge' || this.isItem(name) ? { kind, name } : undefined
  }

  /** Warns about each line of a text token that looks like a mistyped entry. Returns the token unchanged. */
  private checked(token: Token): Token[] {
    const isIndented = (token as Tokens.Code).codeBlockStyle === 'indented'
    if (!isParagraph(token) && !isIndented) for (const child of getChildTokens(token)) this.checked(child)
    else
      for (const line of token.raw.split('\n')) {
        const problem = this.mistakeIn(line, isIndented)
        if (problem !== undefined) this.file.note(this.file.offsetOf(line, this.offset), problem)
      }
    return [token]
  }

  private mistakeIn(line: string, isIndented: boolean): string | undefined {
    const plain = line.replaceAll(/[*`]|\b_+|_+\b/g, '').trim()
    const [, word = '', rest = ''] = LOOSE_ENTRY_PATTERN.exec(plain) ?? []
    const names = rest.replace(/\.$/, '').split(/,\s*| and /)
    if (/^challenge: *[a-z]+(-\w+)+$/i.test(plain) && !this.isItem(rest))
      return `"${plain}" stays text, because seedbed has no challenge "${rest}"`
    const isKind = ENTRY_KEYWORDS.some((kind) => distance(kind, word.toLowerCase()) <= 2)
    if (!isKind || !names.every(this.isItem)) return undefined
    return isIndented
      ? `"${plain}" is indented, so it is a code block; to list ${names[0]}, remove the indentation`
      : `"${plain}" stays text; to list ${names[0]}, begin a line with "- lesson: ", "- challenge: " or "- lab: " and one name`
  }
}

const isParagraph = ({ type }: Token): boolean => type === 'paragraph' || type === 'text'

const getHeadingDepth = (token: Token): number =>
  token.type === 'heading' ? (token as Tokens.Heading).depth : Infinity
