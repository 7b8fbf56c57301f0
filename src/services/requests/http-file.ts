import { isUtf8 } from 'node:buffer'
import { InputError, formatValue } from '../../engine/input/index.js'
import { envelopeOf } from './calls/written-graphql.js'
import { atLine, bytesOf, nameOf, textOf } from './documents.js'
import { append } from './operation.js'
import { headerName, Omissions, type ScriptedRequest, UPLOAD } from './steps.js'
import { sampleFor, type Upload } from './uploads.js'
import { type Program, programOf } from './written/expressions.js'
import { NamedFiles } from './written/files.js'

const REQUEST =
  /^(GET|POST|PUT|PATCH|DELETE|HEAD|OPTIONS|GRAPHQL|[A-Z]{3,12}(?=\s+(?:https?:|\/|\{\{)))\s+(\S.*)$/i
/** A URL without a method. Without a scheme, its host has a dot or a port, or a path follows it. */
const BARE_URL =
  /^(?:https?:\/\/|\/|(?=\{\{)|localhost\b|[\w-]+(?:\.\w|:\d|\/)|\[[\da-f:]+\])(?:\{\{.*?\}\}|(?!\{\{)\S)*(?:\s+HTTP\/[\d.]+)?$/i
const COMMENT = /^\s*(#|\/\/)/
/** Requests of other protocols. */
const FOREIGN = /^(WEBSOCKET|GRPC|GRAPHQL(?=\s+wss?:)|WS|MQTT|AMQP|SSE|curl|run|import)\s/

const FOREIGN_WRITE = /^(GRPC|curl[^]*\s(-X *(?!GET)\w|--request (?!GET)|-[dF]\b|--(data|json|form)))/
/** A request that has become part of the body of the one before it. */
const SWALLOWED = /^(POST|PUT|PATCH|DELETE) +((?:https?:|\/|\{\{)\S*)/

const DEFINITION = /^\s*@([^\s=]+)\s*=(.*)$/
const LABEL = /@name[ \t=]+(\S+)/g
/** A line that continues the URL. */
const MORE_URL = /^\s*[?&]|^\s+\/(?!\/)/
const HEADER = /^\s*((?:[\w.-]|\{\{[^{}]*\}\})+)\s*:(.*)$/
/** An empty line, the beginning of JSON, or a line that names a file. */
const END_OF_HEADERS = /^\s*([[{](?!\{)|$)|^<@?\w* +\S/
const INCLUSION = /^<@?\w*\s+(\S.*)$/
const TEXT_FILE = /\.(json|txt|csv|xml)$/i
const TEXT_TYPE = /json|xml|^text\/|urlencoded|graphql/
/** A line that names a script before the request, or one after it. */
const SCRIPT_FILE = /^([<>]) +(\S.*\.[cm]?js)\s*$/
/** A line that names a file for the answer, or a script that handles it. */
const REDIRECTION = /^(>>!?|<>|>) +\S/
const VERSION = /\sHTTP\/[\d.]+/
const SCRIPT_START = /^\s*([<>])\s*\{%/

interface Line {
  readonly text: string
  readonly number: number
}

/** The text between two `###`. */
interface Block {
  readonly lines: Line[]
  /** Its scripts, which are not among the lines. `side` is `<` before the request, and `>` after it. */
  readonly scripts: { readonly side: string; readonly number: number; text: string; isClosed: boolean }[]
}

/**
 * Returns the requests of a file for the REST Client of VS Code or the HTTP Client of JetBrains.
 *
 * @param folder - the folder of the service. Bodies may come from files in it, or below the folder of the file.
 * @throws InputError when it has no request that can be read
 */
export function readHttpFile(
  file: string,
  folder: string,
  environment: ReadonlyMap<string, string>,
): { steps: ScriptedRequest[]; notes: string[]; unsent: Map<string, string>; errors: InputError[] } {
  const reader = new HttpFile(file, folder, environment)
  for (const block of blocksOf(textOf(file))) reader.read(block)
  const { name, steps, notes, files, omissions } = reader
  if (steps.length === 0)
    throw omissions.errors.at(0) ?? new InputError(name, 'there is no request in it, such as "POST /orders"')
  return {
    steps,
    notes: [...omissions.notes, ...notes, ...files.notes(name)],
    unsent: omissions.unsent,
    errors: omissions.errors,
  }
}

/** Reads the parts of a file. Its methods take the lines that they have read from the list. */
class HttpFile {
  readonly name: string
  readonly steps: ScriptedRequest[] = []
  readonly notes: string[] = []
  readonly omissions = new Omissions()
  readonly files: NamedFiles
  private readonly definitions = new Map<string, Line[]>()

  constructor(
    file: string,
    folder: string,
    private readonly environment: ReadonlyMap<string, string>,
  ) {
    this.name = nameOf(file)
    this.files = new NamedFiles(file, folder)
  }

  read({ lines, scripts }: Block): void {
    const { comments, before } = this.preamble(lines)
    const after = lines.filter(({ text }) => SCRIPT_FILE.exec(text)?.[1] === '>')
    const rest = lines.filter(({ text }, i) => i === 0 || !REDIRECTION.test(text))
    // People define variables after the request whose answer they use.
    const end = rest.findLastIndex((line) => !isSilent(line)) + 1
    for (const line of rest.splice(end)) this.define(line)
    if (rest.length === 0) return
    if (FOREIGN.test(rest[0].text.trim())) return this.skip(rest)
    const steps = this.omissions.tried(rest[0].text.trim(), () => ({
      ...this.step(rest),
      comments,
      name: [...comments.matchAll(LABEL)].at(-1)?.[1],
      before: this.programs('<', scripts, before),
      after: this.programs('>', scripts, after),
    }))
    this.steps.push(...steps)
  }

  private programs(side: string, scripts: Block['scripts'], named: readonly Line[]): Program[] {
    const open = scripts.find(({ isClosed }) => !isClosed)
    if (open !== undefined) throw atLine(this.name, open.number, 'this script does not end with %}')
    const files = named.map(({ text, number }) => {
      const path = this.files.pathOf(SCRIPT_FILE.exec(text)![2])
      return { number, text: path && textOf(path) }
    })
    return [...scripts.filter((one) => one.side === side), ...files].flatMap(({ text, number }) => {
      // The names that it imports are unknown.
      const program = text === undefined ? undefined : programOf(text.replace(/^\s*import\b.*/gm, ''))
      const cause = text === undefined ? 'its file is missing' : 'it is not JavaScript'
      if (program === undefined)
        this.notes.push(`${this.name}, line ${number}: the script is not used, because ${cause}`)
      return program ?? []
    })
  }

  private step(lines: Line[]): Omit<ScriptedRequest, 'before' | 'after'> {
    const [{ number }] = lines
    const { method: verb, url } = this.request(lines)
    const headers = this.headers(lines)
    // JetBrains marks GraphQL by the method, and the REST Client by a header.
    const isGraphql = verb === 'GRAPHQL' || /^graphql$/i.test(headers.get('x-request-type') ?? '')
    const method = isGraphql ? 'POST' : verb
    if (isGraphql) headers.set('content-type', 'application/json').delete('x-request-type')
    const host = headers.get('host') ?? ''
    const { text: written, files } = this.body(lines, headers.get('content-type') ?? '')
    const body = isGraphql ? envelopeOf(written) : written === UPLOAD ? files[0] : written
    if (typeof body === 'object' && !headers.has('content-type')) headers.set('content-type', body.type)
    return {
      place: `${this.name}, line ${number}`,
      method,
      url: (url.startsWith('/') && host !== '' ? `http://${host}` : '') + url.replace(VERSION, '').trim(),
      headers: Object.fromEntries(headers),
      body: body === '' || ['GET', 'HEAD'].includes(method) ? undefined : body,
      files,
      isEnvelope: isGraphql,
      declared: (key) => {
        const all = this.definitions.get(key) ?? []
        return (all.findLast((one) => one.number < number) ?? all[0])?.text ?? this.environment.get(key)
      },
    }
  }

  /** Keeps the variable that a line defines. */
  private define({ text, number }: Line): void {
    const [, variable, value] = DEFINITION.exec(text) ?? []
    if (variable !== undefined) append(this.definitions, variable, { text: value.trim(), number })
  }

  /** Reads the lines before a request. Returns its comments, and the lines that name its scripts. */
  private preamble(lines: Line[]): { comments: string; before: Line[] } {
    const isScript = ({ text }: Line): boolean => SCRIPT_FILE.exec(text)?.[1] === '<'
    const taken = takeWhile(lines, (line) => isSilent(line) || isScript(line))
    for (const line of taken) this.define(line)
    const comments = taken.map(({ text }) => text).filter((text) => COMMENT.test(text))
    return { comments: comments.join('\n'), before: taken.filter(isScript) }
  }

  private skip(lines: readonly Line[]): void {
    const first = lines[0].text.trim()
    this.notes.push(`${this.name}, line ${lines[0].number}: ${first.split(/\s/)[0]} is not used`)
    const whole = lines.map(({ text }) => text).join('\n')
    if (FOREIGN_WRITE.test(whole.trim()))
      this.omissions.unsent.set(first.slice(0, 100), 'only requests in the form of HTTP are sent')
  }

  private request(lines: Line[]): { method: string; url: string } {
    const { text, number } = lines.shift()!
    const [, verb = 'GET', target = BARE_URL.exec(text.trim())?.[0]] = REQUEST.exec(text.trim()) ?? []
    if (target === undefined)
      throw atLine(
        this.name,
        number,
        `expected a request such as "POST /orders", found ${formatValue(text.slice(0, 60))}`,
      )
    const more = takeWhile(lines, (line) => MORE_URL.test(line.text)).map((line) => line.text.trim())
    return { method: verb.toUpperCase(), url: target + more.join('') }
  }

  private headers(lines: Line[]): Map<string, string> {
    const headers = new Map<string, string>()
    for (const { text, number } of takeWhile(lines, (line) => !END_OF_HEADERS.test(line.text))) {
      const [, key, value] = HEADER.exec(text) ?? []
      if (key !== undefined) headers.set(headerName(key), value.trim())
      else if (!COMMENT.test(text))
        throw atLine(
          this.name,
          number,
          `expected a header, or an empty line before the body, found ${formatValue(text.slice(0, 60))}`,
        )
    }
    return headers
  }

  private body(rest: readonly Line[], type: string): { text: string; files: Upload[] } {
    const isMultipart = type.includes('multipart')
    const isFree = isMultipart || type.startsWith('text/')
    const kept = isFree ? rest : rest.filter(({ text }) => !COMMENT.test(text))
    for (const { text, number } of isFree || type.includes('http') ? [] : kept) {
      const [route] = SWALLOWED.exec(text) ?? []
      if (route !== undefined)
        this.omissions.unsent.set(route, `${this.name}, line ${number}: put a line with ### before it`)
    }
    const parts = kept.map((line) => this.included(line, type))
    const texts = parts.map((part) => (typeof part === 'string' ? part : UPLOAD))
    const text = type.includes('urlencoded')
      ? texts.map((one) => one.trim().replace(' = ', '=').replace(/ &$/, '&')).join('')
      : texts.join('\n').trim()
    return { text, files: parts.filter((part) => typeof part !== 'string') }
  }

  /** Returns a line, or the content of the file that it names. Variables are replaced only in texts. */
  private included({ text, number }: Line, type: string): string | Upload {
    const name = INCLUSION.exec(text)?.[1].trim()
    if (name === undefined || name.endsWith('>')) return text
    const path = this.files.pathOf(name)
    const isPart = type.includes('multipart')
    const isText = text.startsWith('<@') || (isPart ? TEXT_FILE.test(name) : holdsText(name, path, type))
    if (path !== undefined && isText) return textOf(path)
    if (path !== undefined || isPart || (!isText && (sampleFor(name) ?? sampleFor(type))))
      return this.files.upload(name, type)
    throw atLine(
      this.name,
      number,
      `there is no file ${formatValue(name)} in the folder of this file or of the service`,
    )
  }
}

function holdsText(name: string, path: string | undefined, type: string): boolean {
  if (type !== '') return TEXT_TYPE.test(type)
  if (TEXT_FILE.test(name)) return true
  const bytes = path === undefined ? undefined : bytesOf(path)
  return bytes !== undefined && isUtf8(bytes) && !bytes.includes(0)
}

/** Returns whether a line is a definition, a comment, or empty. */
const isSilent = ({ text }: Line): boolean =>
  DEFINITION.test(text) || COMMENT.test(text) || text.trim() === ''

/** Removes the first lines that pass a test, and returns them. */
function takeWhile(lines: Line[], test: (line: Line) => boolean): Line[] {
  const end = lines.findIndex((line) => !test(line))
  return lines.splice(0, end === -1 ? lines.length : end)
}

/** Splits a file at `###`, and takes the scripts out of each part. */
function blocksOf(whole: string): Block[] {
  const blocks: Block[] = [{ lines: [], scripts: [] }]
  for (const [i, text] of whole.split('\n').entries()) {
    const { lines, scripts } = blocks.at(-1)!
    const [start = '', side] = SCRIPT_START.exec(text) ?? []
    if (side !== undefined) scripts.push({ side, number: i + 1, text: '', isClosed: false })
    const script = scripts.at(-1)
    if (text.trimStart().startsWith('###')) blocks.push({ lines: [{ text, number: i + 1 }], scripts: [] })
    else if (script === undefined || script.isClosed) lines.push({ text, number: i + 1 })
    else {
      script.text += `${text.slice(start.length).split('%}')[0]}\n`
      script.isClosed = text.includes('%}')
    }
  }
  return blocks
}
