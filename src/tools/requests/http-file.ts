import { dirname, resolve } from 'node:path'
import { InputError, shown } from '../../engine/input/index.js'
import { envelopeOf } from './calls/written-graphql.js'
import { atLine, isInside, nameOf, parsed, sizeOf, textOf } from './documents.js'
import { fieldsOf, textIn } from './operation.js'
import { type Step, TRANSPORT_HEADERS, UPLOAD } from './steps.js'
import { hintsIn } from './variables.js'
import { LOCAL } from './words/files.js'

const REQUEST =
  /^(?:(GET|POST|PUT|PATCH|DELETE|HEAD|OPTIONS|GRAPHQL|[A-Z]{3,12}(?=\s+(?:https?:|\/|\{\{)))\s+(\S.*)|((?:https?:\/\/|\{\{|\/)\S*(?:\s+HTTP\/[\d.]+)?))$/i
const COMMENT = /^\s*(#|\/\/)/
/** Requests of other protocols. */
const FOREIGN = /^(WEBSOCKET|GRPC|GRAPHQL(?=\s+wss?:)|WS|MQTT|AMQP|SSE|curl|run|import)\s/

const FOREIGN_WRITE = /^(GRPC|curl[^]*\s(-X *(?!GET)\w|--request (?!GET)|-[dF]\b|--(data|json|form)))/
/** A request that has become part of the body of the one before it. */
const SWALLOWED = /^(POST|PUT|PATCH|DELETE) +((?:https?:|\/|\{\{)\S*)/

const DEFINITION = /^\s*@([^\s=]+)\s*=(.*)$/
const LABEL = /@name[\s=]+(\S+)/
/** A line that continues the URL. */
const MORE_URL = /^\s*[?&]|^\s+\/(?!\/)/
const HEADER = /^\s*([\w.-]+)\s*:(.*)$/
/** An empty line, or the beginning of JSON. */
const END_OF_HEADERS = /^\s*([[{](?!\{)|$)/
const INCLUSION = /^<@?\w*\s+(\S.*)$/
const TEXT_FILE = /\.(json|txt|csv|xml)$/i
/** A line that names a file for the answer, or a script that handles it. */
const REDIRECTION = /^(>>!?|<>|>) +\S/
const VERSION = /\sHTTP\/[\d.]+/
const SCRIPT_START = /^[<>]\s*\{%/

interface Line {
  readonly text: string
  readonly number: number
}

/**
 * Returns the requests of a file for the REST Client of VS Code or the HTTP Client of JetBrains.
 *
 * @param folder - the folder of the service. Bodies may come from files in it, or below the folder of the file.
 * @throws InputError when it is invalid
 */
export function readHttpFile(
  file: string,
  folder: string,
  environment: ReadonlyMap<string, string>,
): { steps: Step[]; notes: string[]; unsent: Map<string, string> } {
  const reader = new HttpFile(file, folder, new Map([...environmentNear(file), ...environment]))
  for (const { lines, script } of blocksOf(reader.name, textOf(file))) reader.read(lines, script)
  const { name, steps, notes, unsent } = reader
  if (steps.length === 0) throw new InputError(name, 'there is no request in it, such as "POST /orders"')
  return { steps, notes, unsent }
}

/** Reads the parts of a file. Its methods take the lines that they have read from the list. */
class HttpFile {
  readonly name: string
  readonly steps: Step[] = []
  readonly notes: string[] = []
  readonly unsent = new Map<string, string>()
  private readonly definitions = new Map<string, Line[]>()

  constructor(
    private readonly file: string,
    private readonly folder: string,
    private readonly environment: ReadonlyMap<string, string>,
  ) {
    this.name = nameOf(file)
  }

  read(lines: Line[], script: string): void {
    const label = this.preamble(lines)
    if (lines.length === 0) return
    const [{ text, number }] = lines
    if (FOREIGN.test(text.trim())) return this.skip(lines)
    const { method: verb, url } = this.request(lines)
    const headers = this.headers(lines)
    // JetBrains marks GraphQL by the method, and the REST Client by a header.
    const isGraphql = verb === 'GRAPHQL' || /^graphql$/i.test(headers.get('x-request-type') ?? '')
    const method = isGraphql ? 'POST' : verb
    if (isGraphql) headers.set('content-type', 'application/json').delete('x-request-type')
    const host = headers.get('host') ?? ''
    for (const key of TRANSPORT_HEADERS) headers.delete(key)
    const written = this.body(lines, headers.get('content-type') ?? '')
    const body = isGraphql ? envelopeOf(written) : written
    this.steps.push({
      place: `${this.name}, line ${number}`,
      name: label,
      method,
      url: (url.startsWith('/') && host !== '' ? `http://${host}` : '') + url.replace(VERSION, '').trim(),
      headers: Object.fromEntries(headers),
      body: body === '' || ['GET', 'HEAD'].includes(method) ? undefined : body,
      declared: (key) => {
        const all = this.definitions.get(key) ?? []
        return (all.findLast((one) => one.number < number) ?? all[0])?.text ?? this.environment.get(key)
      },
      hints: hintsIn(script),
    })
  }

  /** Keeps the variable that a line defines. Returns false if the line is neither a definition, nor a comment, nor empty. */
  private define({ text, number }: Line): boolean {
    const [, variable, value] = DEFINITION.exec(text) ?? []
    if (variable === undefined) return COMMENT.test(text) || text.trim() === ''
    if (!this.definitions.has(variable)) this.definitions.set(variable, [])
    this.definitions.get(variable)!.push({ text: value.trim(), number })
    return true
  }

  /** Reads the lines before a request, and returns its name. */
  private preamble(lines: Line[]): string | undefined {
    return takeWhile(lines, (line) => this.define(line))
      .filter(({ text }) => COMMENT.test(text))
      .map(({ text }) => LABEL.exec(text)?.[1])
      .findLast(Boolean)
  }

  private skip(lines: readonly Line[]): void {
    const first = lines[0].text.trim()
    this.notes.push(`${this.name}, line ${lines[0].number}: ${first.split(/\s/)[0]} is not used`)
    const whole = lines.map(({ text }) => text).join('\n')
    if (FOREIGN_WRITE.test(whole.trim()))
      this.unsent.set(first.slice(0, 100), 'only requests in the form of HTTP are sent')
  }

  private request(lines: Line[]): { method: string; url: string } {
    const { text, number } = lines.shift()!
    const [, verb = 'GET', target, bare] = REQUEST.exec(text.trim()) ?? []
    if ((target ?? bare) === undefined)
      throw atLine(
        this.name,
        number,
        `expected a request such as "POST /orders", found ${shown(text.slice(0, 60))}`,
      )
    const more = takeWhile(lines, (line) => MORE_URL.test(line.text)).map((line) => line.text.trim())
    return { method: verb.toUpperCase(), url: (target ?? bare) + more.join('') }
  }

  private headers(lines: Line[]): Map<string, string> {
    const headers = new Map<string, string>()
    for (const { text, number } of takeWhile(lines, (line) => !END_OF_HEADERS.test(line.text))) {
      const [, key, value] = HEADER.exec(text) ?? []
      if (key !== undefined) headers.set(key.toLowerCase(), value.trim())
      else if (!COMMENT.test(text))
        throw atLine(
          this.name,
          number,
          `expected a header, or an empty line before the body, found ${shown(text.slice(0, 60))}`,
        )
    }
    return headers
  }

  private body(lines: readonly Line[], type: string): string {
    const rest = lines.filter(({ text }) => !REDIRECTION.test(text))
    // People define variables after the request whose answer they use.
    while (rest.length > 0 && this.define(rest.at(-1)!)) rest.pop()
    const isMultipart = type.includes('multipart')
    const isFree = isMultipart || type.startsWith('text/')
    const kept = isFree ? rest : rest.filter(({ text }) => !COMMENT.test(text))
    for (const { text, number } of isFree || type.includes('http') ? [] : kept) {
      const [route] = SWALLOWED.exec(text) ?? []
      if (route !== undefined)
        this.unsent.set(route, `${this.name}, line ${number}: put a line with ### before it`)
    }
    const texts = kept.map((line) => this.included(line, isMultipart))
    if (!type.includes('urlencoded')) return texts.join('\n').trim()
    return texts.map((text) => text.trim().replace(' = ', '=').replace(/ &$/, '&')).join('')
  }

  /** Returns a line, or the content of the file that it names. */
  private included({ text, number }: Line, isMultipart: boolean): string {
    const path = INCLUSION.exec(text)?.[1].trim()
    if (path === undefined || path.endsWith('>')) return text
    const source = resolve(dirname(this.file), path)
    const isReadable = isInside(source, [dirname(this.file), this.folder]) && sizeOf(source) !== undefined
    if (isMultipart && (!isReadable || !TEXT_FILE.test(path))) return UPLOAD
    if (isReadable) return textOf(source)
    throw atLine(
      this.name,
      number,
      `there is no file ${shown(path)} in the folder of this file or of the service`,
    )
  }
}

/** Removes the first lines that pass a test, and returns them. */
function takeWhile(lines: Line[], test: (line: Line) => boolean): Line[] {
  const end = lines.findIndex((line) => !test(line))
  return lines.splice(0, end === -1 ? lines.length : end)
}

/** Splits a file at `###`, and takes the scripts out of each part. */
function blocksOf(name: string, whole: string): { lines: Line[]; script: string }[] {
  const blocks = [{ lines: [] as Line[], script: '' }]
  let opened: number | undefined
  for (const [i, text] of whole.split('\n').entries()) {
    const block = blocks.at(-1)!
    if (SCRIPT_START.test(text)) opened ??= i + 1
    if (opened !== undefined) block.script += `${text}\n`
    else if (text.trimStart().startsWith('###')) blocks.push({ lines: [], script: '' })
    else block.lines.push({ text, number: i + 1 })
    if (text.includes('%}')) opened = undefined
  }
  if (opened !== undefined) throw atLine(name, opened, 'this script does not end with %}')
  return blocks
}

/** Returns the variables of the local environment in `http-client.env.json` next to a file. */
function environmentNear(file: string): [string, string][] {
  const path = resolve(dirname(file), 'http-client.env.json')
  if (sizeOf(path) === undefined) return []
  const all = fieldsOf(parsed(nameOf(path), textOf(path)))
  const names = Object.keys(all).filter((key) => key !== '$shared')
  const chosen = all[names.find((key) => LOCAL.isIn(key)) ?? names[0]]
  return Object.entries({ ...fieldsOf(all.$shared), ...fieldsOf(chosen) }).map(([key, value]) => [
    key,
    textIn(value),
  ])
}
