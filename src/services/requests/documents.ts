import { hash } from 'node:crypto'
import { readFileSync, type Stats, statSync } from 'node:fs'
import { isAbsolute, relative, sep } from 'node:path'
import { type Document, isAlias, LineCounter, parseDocument, visit } from 'yaml'
import { assertJson } from '../../engine/input/json-text.js'
import { decodeText } from '../../engine/input/decode-text.js'
import { InputError } from '../../engine/input/index.js'

/** The sizes of the largest documents, in bytes. YAML is much slower to parse than JSON. */
const LARGEST = 10_000_000
const LARGEST_YAML = 5_000_000
const MAX_ROUTES = 2000
const DEEPEST = 100
/** The largest number of values in a document, with its aliases expanded. */
const MAX_VALUES = 1_000_000
const MAX_ALIASES = 2000

/** Returns the name of a file in messages. */
export const nameOf = (path: string): string => relative(process.cwd(), path).split(sep).join('/') || '.'

export const isInside = (file: string, folders: readonly string[]): boolean =>
  folders.map((folder) => relative(folder, file)).some((way) => !way.startsWith('..') && !isAbsolute(way))

export function statOf(path: string): Stats | undefined {
  try {
    return statSync(path)
  } catch {
    return undefined
  }
}

/** Returns the size of a file in bytes; undefined if the path is not that of a file. */
export function sizeOf(path: string): number | undefined {
  const stat = statOf(path)
  return stat?.isFile() ? stat.size : undefined
}

/**
 * Returns the text of a file, with `\n` as its line break.
 *
 * @throws InputError when it is missing, too large or no text
 */
export const textOf = (file: string, decode = decodeText): string =>
  decode(bytesOf(file), nameOf(file)).replace(/\r\n?/g, '\n')

/** @throws InputError when the file is missing or too large */
export function bytesOf(file: string, largest = LARGEST, what = 'a document'): Buffer {
  const size = sizeOf(file)
  if (size === undefined) throw new InputError(nameOf(file), 'there is no such file')
  refuseSize(nameOf(file), size, largest, what)
  try {
    return readFileSync(file)
  } catch (error) {
    throw new InputError(nameOf(file), `the file cannot be read (${(error as NodeJS.ErrnoException).code})`)
  }
}

function refuseSize(name: string, size: number, limit: number, what: string): void {
  const megabytes = (Math.ceil(size / 1e5) / 10).toFixed(1)
  if (size > limit) throw new InputError(name, `it has ${megabytes} MB; ${what} may have ${limit / 1e6} MB`)
}

export function refuseManyRoutes(name: string, count: number): void {
  if (count > MAX_ROUTES)
    throw new InputError(name, `it has ${count} requests; a document may have ${MAX_ROUTES}. Split it`)
}

export const atLine = (name: string, line: number, cause: string): InputError =>
  new InputError(`${name}, line ${line}`, cause)

/** Returns the number of the line that contains a position. */
export const lineAt = (text: string, position: number): number => text.slice(0, position).split('\n').length

/**
 * Returns the value of a text in JSON or YAML.
 *
 * @throws InputError when it is invalid, or beyond the limits of size and depth
 */
export function parsed(name: string, text: string): unknown {
  refuseSize(name, text.length, LARGEST, 'a document')
  const isJson = /^\s*[[{]/.test(text) && !/\.ya?ml$/i.test(name)
  const value = isJson ? fromJson(name, text) : fromYaml(name, text)
  refuseDepth(name, value)
  return value
}

export function fromJson(name: string, text: string): unknown {
  try {
    return JSON.parse(text)
  } catch (error) {
    assertJson(name, text, false)
    throw error
  }
}

function fromYaml(name: string, text: string): unknown {
  refuseSize(name, text.length, LARGEST_YAML, 'convert it to JSON, because YAML')
  const lineCounter = new LineCounter()
  const at = (position: number, cause: string): InputError =>
    atLine(name, lineCounter.linePos(position).line, cause)
  try {
    // The check for duplicate keys takes quadratic time.
    const options = { lineCounter, merge: true, uniqueKeys: false, prettyErrors: false } as const
    const document = parseDocument(text, { ...options, logLevel: 'error' })
    const [error] = document.errors
    if (error?.code === 'RESOURCE_EXHAUSTION') throw new RangeError()
    if (error !== undefined) throw at(error.pos[0], `this is not YAML: ${error.message}`)
    refuseAliases(document, at)
    return document.toJS({ maxAliasCount: -1 })
  } catch (error) {
    if (error instanceof InputError) throw error
    const isDeep = error instanceof RangeError
    throw new InputError(name, isDeep ? TOO_DEEP : `this is not YAML: ${(error as Error).message}`)
  }
}

/** Refuses aliases that contain themselves, or expand to too much. The parser's own limit refuses ordinary documents and names no line. */
function refuseAliases(document: Document, at: (position: number, cause: string) => InputError): void {
  const anchors = new Map<string, unknown>()
  const sizes = new Map<unknown, number>()
  let total = 0
  let aliases = 0
  visit(document, {
    Node(_, node, parents) {
      let size = 1
      if (isAlias(node)) {
        const target = anchors.get(node.source)
        const refuse = (cause: string): InputError => at(node.range![0], `the alias *${node.source} ${cause}`)
        if (target === undefined) throw refuse('has no anchor before it')
        if (parents.includes(target as never))
          throw refuse('is inside its own anchor; use $ref for recursion')
        if (++aliases > MAX_ALIASES) throw refuse(`is one too many; a document may have ${MAX_ALIASES}`)
        size = sizes.get(target)!
        if (total + size > MAX_VALUES) throw refuse(`expands the document to more than ${MAX_VALUES} values`)
      } else if (node.anchor !== undefined) {
        anchors.set(node.anchor, node)
        sizes.set(node, 1)
      }
      total += size
      for (const parent of parents) if (sizes.has(parent)) sizes.set(parent, sizes.get(parent)! + size)
    },
  })
}

const TOO_DEEP = `its values are nested more than ${DEEPEST} levels deep`

function refuseDepth(name: string, value: unknown, keys: string[] = []): void {
  if (typeof value !== 'object' || value === null) return
  if (keys.length >= DEEPEST) throw new InputError(`${name}, at ${keys.slice(0, 6).join('.')}…`, TOO_DEEP)
  for (const [key, one] of Object.entries(value)) {
    keys.push(key)
    refuseDepth(name, one, keys)
    keys.pop()
  }
}

/** Returns a short text that differs for different values. */
export const versionOf = (value: unknown): string => hash('sha1', JSON.stringify(value)).slice(0, 6)
