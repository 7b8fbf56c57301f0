/** Reads a Markdown file of a course into tokens, without its front matter and its comments. */
import { readFileSync } from 'node:fs'
import { relative } from 'node:path'
import { getDefaults, Lexer, type Token, Tokenizer, type Tokens } from 'marked'
import { decodeText } from '../../../engine/input/decode-text.js'
import { InputError } from '../../../engine/input/index.js'
import { statOf } from '../../files/write-whole.js'

/** The parser recurses for each level, and its time can grow with the square of a paragraph's length. */
const PARSER_LIMITS = { bytes: 1_000_000, levels: 20, paragraph: 10_000 }

const FRONT_MATTER = /^\s*---[ \t]*\n(?=(?:#.*\n|\n)*["']?[\w-]+["']?[ \t]*:)([^]*?\n)(?:---|\.\.\.)[ \t]*$/my

/** Treats HTML as plain text, so that a tag does not hide the Markdown after it. */
class NoHtmlTokenizer extends Tokenizer {
  override html = (): undefined => undefined
  override tag = (): undefined => undefined
}

class LimitedLexer extends Lexer {
  private level = 0

  constructor(private readonly refuse: (text: string, problem: string) => never) {
    super({ ...getDefaults(), tokenizer: new NoHtmlTokenizer() })
  }

  override blockTokens(text: string, tokens?: Token[], isClipped?: boolean): Lexer['tokens'] {
    return this.nested(text, () => super.blockTokens(text, tokens, isClipped) as Lexer['tokens'])
  }

  override inlineTokens(text: string, tokens?: Token[]): Token[] {
    const { length } = text.replaceAll(/data:image\/[\w+;,/=]+/g, '')
    if (length > PARSER_LIMITS.paragraph)
      this.refuse(
        text,
        `this paragraph has ${length} characters; at most ${PARSER_LIMITS.paragraph} are allowed`,
      )
    return this.nested(text, () => super.inlineTokens(text, tokens))
  }

  private nested<T>(text: string, read: () => T): T {
    if (this.level++ > PARSER_LIMITS.levels)
      this.refuse(text, `quotes, lists or emphasis are nested more than ${PARSER_LIMITS.levels} levels deep`)
    const result = read()
    this.level--
    return result
  }
}

/** Returns the tokens directly within a token. */
export function getChildTokens(token: Token): Token[] {
  if (token.type === 'list') return (token as Tokens.List).items
  if (token.type !== 'table') return (token as Tokens.Generic).tokens ?? []
  const { header, rows } = token as Tokens.Table
  return [header, ...rows].flat().flatMap((cell) => cell.tokens)
}

export class MarkdownFile {
  readonly tokens: readonly Token[]
  /** The YAML at the beginning of the file. */
  readonly frontMatter: string
  /** The text without front matter and comments. */
  text: string
  /** The original line number of each line of `text`. */
  private lines: number[]
  private readonly definitions: Lexer['tokens']['links']

  /**
   * @param notes - collects warnings for the course's author
   * @throws InputError beyond a limit
   */
  constructor(
    readonly path: string,
    private readonly notes: Set<string>,
  ) {
    const size = statOf(path)?.size ?? 0
    if (size > PARSER_LIMITS.bytes)
      throw new InputError(this.name, `it has ${size} bytes; at most ${PARSER_LIMITS.bytes} are allowed`)
    this.text = decodeText(readFileSync(path), this.name).replaceAll(/\r\n?/g, '\n')
    this.lines = this.text.split('\n').map((_, i) => i + 1)
    const [front = '', yaml = ''] = new RegExp(FRONT_MATTER).exec(this.text) ?? []
    this.frontMatter = yaml
    this.remove([[0, front.length]])
    this.removeComments()
    const tokens = this.lexer().lex(this.text)
    this.tokens = tokens
    this.definitions = tokens.links
  }

  private get name(): string {
    return relative('', this.path)
  }

  /** Returns the tokens of a part of the file. It can use the file's reference links. */
  tokensOf(part: string): Token[] {
    const lexer = this.lexer()
    Object.assign(lexer.tokens.links, this.definitions)
    return lexer.lex(part)
  }

  /** Returns the first offset in `text` with the first line of a part. Tokens have no positions. */
  offsetOf(part: string, from = 0): number {
    return Math.max(from, this.text.indexOf(part.trim().split('\n', 1)[0], from))
  }

  /** Returns `file:line`. */
  placeAt(offset: number): string {
    return `${this.name}:${this.lines[this.text.slice(0, offset).split('\n').length - 1]}`
  }

  note(offset: number, text: string): void {
    this.notes.add(`${this.placeAt(offset)}: ${text}`)
  }

  private lexer(numbers = /$^/g): Lexer {
    return new LimitedLexer((part, problem) => {
      throw new InputError(this.placeAt(this.offsetOf(part.replaceAll(numbers, ''))), problem)
    })
  }

  /** Removes HTML comments up to `-->`, as a browser does. Markdown would end an inline comment at the next list or empty line, and publish the rest. */
  private removeComments(): void {
    // An unclosed code fence inside a comment makes later comments look like code, so repeat until none is left.
    for (let round = 0; round <= PARSER_LIMITS.levels; round++) {
      const comments: [number, number][] = []
      for (const start of this.commentStarts()) {
        if (start < (comments.at(-1)?.[1] ?? 0)) continue
        const end = this.text.indexOf('-->', start + 2)
        if (end < 0) this.note(start, 'this comment has no "-->", so the rest of the file is not published')
        comments.push([start, end < 0 ? this.text.length : end + 3])
      }
      if (comments.length === 0) return
      this.remove(comments)
    }
    throw new InputError(
      this.name,
      `more than ${PARSER_LIMITS.levels} comments contain a code block without an end`,
    )
  }

  /** Returns the offsets of each `<!--` that is neither code nor escaped. */
  private commentStarts(): number[] {
    const starts = new Set<number>()
    const numbered = this.text.replaceAll(/(?<!\\)<!--/g, (start, offset: number) => {
      starts.add(offset)
      return `${start}\0${offset}\0`
    })
    if (starts.size === 0) return []
    const numbers = /\0(\d+)\0/g
    const visit = (token: Token): void => {
      if (token.type !== 'code' && token.type !== 'codespan') return getChildTokens(token).forEach(visit)
      for (const [, offset] of token.raw.matchAll(numbers)) starts.delete(Number(offset))
    }
    this.lexer(numbers).lex(numbered).forEach(visit)
    return [...starts]
  }

  /** Removes parts of the text, which are given in order as offsets. */
  private remove(parts: readonly (readonly [number, number])[]): void {
    const lines = [this.lines[0]]
    let text = ''
    let line = 0
    let from = 0
    for (const [start, end] of [...parts, [this.text.length, this.text.length]]) {
      const kept = this.text.slice(from, start)
      for (let breaks = kept.split('\n').length - 1; breaks > 0; breaks--) lines.push(this.lines[++line])
      line += this.text.slice(start, end).split('\n').length - 1
      text += kept
      from = end
    }
    this.text = text
    this.lines = lines
  }
}
