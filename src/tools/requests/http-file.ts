import { dirname, resolve } from 'node:path'
import { InputError, shown } from '../../engine/input/index.js'
import { atLine, isInside, nameOf, parsed, sizeOf, textOf } from './documents.js'
import { fieldsOf, textIn } from './operation.js'
import { type Step, UPLOAD } from './script.js'
import { hintsIn } from './variables.js'

const REQUEST =
  /^(?:(GET|POST|PUT|PATCH|DELETE|HEAD|OPTIONS|[A-Z]{3,12}(?=\s+(?:https?:|\/|\{\{)))\s+(\S.*)|((?:https?:\/\/|\{\{|\/)\S*(?:\s+HTTP\/[\d.]+)?))$/i
const COMMENT = /^\s*(#|\/\/)/
/** Requests of other protocols. */
const FOREIGN = /^(WEBSOCKET|GRPC|GRAPHQL|WS|MQTT|AMQP|SSE|curl|run|import)\s/

const FOREIGN_WRITE =
  /^(GRPC|GRAPHQL[^]*\bmutation\b|curl[^]*\s(-X *(?!GET)\w|--request (?!GET)|-[dF]\b|--(data|json|form)))/
/** A request that has become part of the body of the one before it. */
const SWALLOWED = /^(POST|PUT|PATCH|DELETE) +((?:https?:|\/|\{\{)\S*)/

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
  const name = nameOf(file)
  const outer = new Map([...environmentNear(file), ...environment])
  const definitions = new Map<string, Line[]>()
  const steps: Step[] = []
  const notes: string[] = []
  const unsent = new Map<string, string>()
  const included = ({ text, number }: Line, isMultipart: boolean): string => {
    const path = /^<@?\w*\s+(\S.*)$/.exec(text)?.[1].trim()
    if (path === undefined || path.endsWith('>')) return text
    const source = resolve(dirname(file), path)
    const isReadable = isInside(source, [dirname(file), folder]) && sizeOf(source) !== undefined
    if (isMultipart && (!isReadable || !/\.(json|txt|csv|xml)$/i.test(path))) return UPLOAD
    if (isReadable) return textOf(source)
    throw atLine(name, number, `there is no file ${shown(path)} in the folder of this file or of the service`)
  }
  for (const { lines, script } of blocksOf(name, textOf(file))) {
    let at = 0
    let label: string | undefined
    for (; at < lines.length; at++) {
      const { text, number } = lines[at]
      const [, variable, value] = /^\s*@([^\s=]+)\s*=(.*)$/.exec(text) ?? []
      if (variable !== undefined) {
        if (!definitions.has(variable)) definitions.set(variable, [])
        definitions.get(variable)!.push({ text: value.trim(), number })
      } else if (COMMENT.test(text)) label = /@name[\s=]+(\S+)/.exec(text)?.[1] ?? label
      else if (text.trim() !== '') break
    }
    if (at === lines.length) continue
    const { text: first, number } = lines[at++]
    if (FOREIGN.test(first.trim())) {
      notes.push(`${name}, line ${number}: ${first.trim().split(/\s/)[0]} is not used`)
      if (
        FOREIGN_WRITE.test(
          lines
            .slice(at - 1)
            .map(({ text }) => text)
            .join('\n')
            .trim(),
        )
      )
        unsent.set(first.trim().slice(0, 100), 'only requests in the form of HTTP are sent')
      continue
    }
    const [, verb = 'GET', target, bare] = REQUEST.exec(first.trim()) ?? []
    if ((target ?? bare) === undefined)
      throw atLine(
        name,
        number,
        `expected a request such as "POST /orders", found ${shown(first.slice(0, 60))}`,
      )
    let url = target ?? bare
    while (/^\s*[?&]|^\s+\/(?!\/)/.test(lines[at]?.text ?? '')) url += lines[at++].text.trim()
    const headers = new Map<string, string>()
    for (; at < lines.length && !/^\s*([[{](?!\{)|$)/.test(lines[at].text); at++) {
      const { text } = lines[at]
      const [, key, value] = /^\s*([\w.-]+)\s*:(.*)$/.exec(text) ?? []
      if (key !== undefined) headers.set(key.toLowerCase(), value.trim())
      else if (!COMMENT.test(text))
        throw atLine(
          name,
          lines[at].number,
          `expected a header, or an empty line before the body, found ${shown(text.slice(0, 60))}`,
        )
    }
    const host = headers.get('host') ?? ''
    for (const key of ['host', 'content-length', 'accept-encoding', 'connection']) headers.delete(key)
    const type = headers.get('content-type') ?? ''
    const rest = lines.slice(at).filter(({ text }) => !/^(>>!?|<>|>) +\S/.test(text))
    // People define variables after the request whose answer they use.
    while (rest.length > 0 && /^\s*(#|\/\/|@[^\s=]+\s*=|$)/.test(rest.at(-1)!.text)) {
      const line = rest.pop()!
      const [, variable, value] = /^\s*@([^\s=]+)\s*=(.*)$/.exec(line.text) ?? []
      if (variable !== undefined)
        definitions.set(variable, [...(definitions.get(variable) ?? []), { ...line, text: value.trim() }])
    }
    const isMultipart = type.includes('multipart')
    const kept =
      isMultipart || type.startsWith('text/') ? rest : rest.filter(({ text }) => !COMMENT.test(text))
    for (const line of isMultipart || /^text\/|http/.test(type) ? [] : kept) {
      const [route] = SWALLOWED.exec(line.text) ?? []
      if (route !== undefined)
        unsent.set(route, `${name}, line ${line.number}: put a line with ### before it`)
    }
    const texts = kept.map((line) => included(line, isMultipart))
    const body = (
      type.includes('urlencoded')
        ? texts.map((text) => text.trim().replace(/ = /, '=').replace(/ &$/, '&')).join('')
        : texts.join('\n')
    ).trim()
    const method = verb.toUpperCase()
    steps.push({
      place: `${name}, line ${number}`,
      name: label,
      method,
      url:
        (url.startsWith('/') && host !== '' ? `http://${host}` : '') +
        url.replace(/\sHTTP\/[\d.]+/, '').trim(),
      headers: Object.fromEntries(headers),
      body: body === '' || /^(GET|HEAD)$/.test(method) ? undefined : body,
      declared(key) {
        const all = definitions.get(key) ?? []
        return (all.findLast((one) => one.number < number) ?? all[0])?.text ?? outer.get(key)
      },
      hints: hintsIn(script),
    })
  }
  if (steps.length === 0) throw new InputError(name, 'there is no request in it, such as "POST /orders"')
  return { steps, notes, unsent }
}

/** Splits a file at `###`, and takes the scripts out of each part. */
function blocksOf(name: string, whole: string): { lines: Line[]; script: string }[] {
  const blocks = [{ lines: [] as Line[], script: '' }]
  let opened: number | undefined
  for (const [i, text] of whole.split('\n').entries()) {
    const block = blocks.at(-1)!
    if (/^[<>]\s*\{%/.test(text)) opened ??= i + 1
    if (opened !== undefined) block.script += `${text}\n`
    else if (/^\s*###/.test(text)) blocks.push({ lines: [], script: '' })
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
  const chosen = all[names.find((key) => /local|dev|test/i.test(key)) ?? names[0]]
  return Object.entries({ ...fieldsOf(all.$shared), ...fieldsOf(chosen) }).map(([key, value]) => [
    key,
    textIn(value),
  ])
}
