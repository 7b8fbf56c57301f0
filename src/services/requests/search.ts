import { type Dirent, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { decodeConfiguration } from '../../engine/input/decode-text.js'
import { InputError } from '../../engine/input/index.js'
import { parsed, sizeOf, textOf } from './documents.js'
import { fieldsOf, jsonIn, type Operation } from './operation.js'
import type { Document } from './references.js'
import type { RequestOptions, Session } from './source.js'
import { DOCUMENT_MARK, DOCUMENT_PATH, SKIPPED } from './words/files.js'

/** The largest numbers of files that are listed, of files of each kind that are read, and of paths that are tried at one origin. */
const [MAX_LISTED, MAX_READ, MAX_PATHS] = [20_000, 2000, 40]
const USUAL = ['/openapi.json', '/swagger.json', '/api-docs.json', '/docs/json', '/swagger/json']
/** swagger-ui-express serves its document in this script. */
const SCRIPT = '/swagger-ui-init.js'
const SCRIPT_OPTIONS = /\b(?:var|let|const) options = (\{\n[^]*?\n\s*\});\n/
const VERSION_FIELD = /["']?(openapi|swagger)["']? *: *["']?\d/
const DATA_FILE = /(?<!lock|package|tsconfig)\.(json|ya?ml)$/i
export const SOURCE_FILE = /(?<![.-](test|spec|min|d|scenario))\.[cm]?[jt]s$/
/** A file with such a name is reported if it is too large to be read. */
const NAMED_AS_DOCUMENT = /(openapi|swagger|postman)[^/\\]*$/i

const isPage = (text: string): boolean => text.trimStart().startsWith('<')

/** Returns the files in a folder and below it, nearest first, without builds and installed packages. */
export function filesIn(folder: string): string[] {
  const entriesOf = (one: string): Dirent[] => {
    try {
      return readdirSync(one, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1))
    } catch {
      return []
    }
  }
  const folders = [folder]
  const files = [] as string[]
  for (const one of folders)
    for (const entry of files.length + folders.length < MAX_LISTED ? entriesOf(one) : [])
      if (!SKIPPED.test(entry.name)) (entry.isDirectory() ? folders : files).push(join(one, entry.name))
  return files
}

/** Returns the text by which a file is recognized. It allows invalid bytes, so that the file's reader reports them. */
export function textOrNothing(file: string, largest: number): string {
  try {
    return (sizeOf(file) ?? Infinity) > largest ? '' : textOf(file, decodeConfiguration)
  } catch {
    return ''
  }
}

export const isHttpFile = (file: string): boolean => /\.(http|rest)$/i.test(file)

/** Returns whether a file is a saved flow, whose requests are sent exactly as they are written. */
export const isFlow = (file: string): boolean =>
  isHttpFile(file) && /^# @flow\b/m.test(textOrNothing(file, 1e7))

/** Returns the files that look like OpenAPI documents, Postman collections or environments, or `.http` files. */
export function documentsAmong(files: readonly string[]): string[] {
  const settings = files.filter((file) => DATA_FILE.test(file)).slice(0, MAX_READ)
  const isHuge = (file: string): boolean => NAMED_AS_DOCUMENT.test(file) && (sizeOf(file) ?? 0) > 1e7
  return [
    ...settings.filter((file) => isHuge(file) || DOCUMENT_MARK.test(textOrNothing(file, 1e7))),
    ...files.filter((file) => isHttpFile(file) && !isFlow(file)),
  ]
}

/** Returns the texts of the source files that may serve a document. */
export const codeAmong = (files: readonly string[]): string[] =>
  files
    .filter((file) => SOURCE_FILE.test(file))
    .slice(0, MAX_READ)
    .map((file) => textOrNothing(file, 200_000))

/** Returns the paths at which a service may serve its OpenAPI document: those among its routes, the usual ones, and those in its code. */
export function documentPaths(
  operations: readonly Operation[],
  mounts: readonly string[],
  code: readonly string[],
): string[] {
  const routes = operations.filter(({ method, call }) => method === 'GET' && !call).map(({ path }) => path)
  const named = (paths: readonly string[]): string[] => paths.filter((path) => DOCUMENT_PATH.test(path))
  const inCode = named(code.flatMap((text) => text.match(/(?<=['"`])\/[\w./-]+(?=['"`])/g) ?? []))
  const pages = code.some((text) => /swagger-?ui/i.test(text)) ? [...named(mounts), ...mounts, ''] : []
  const all = [...named(routes), ...pages.map((path) => path + SCRIPT), ...USUAL, ...inCode]
  return [...new Set(all)].slice(0, MAX_PATHS)
}

/** The text of a document that the service has served. */
export interface Served {
  readonly url: string
  readonly status: number
  readonly text: string
}

export const holdsDocument = ({ status, text }: Served): boolean =>
  status === 200 && !isPage(text) && VERSION_FIELD.test(text)

/** Returns the answers to these URLs, or the first document of each origin. Runs in the simulation. */
export async function fetchDocuments(
  session: Session,
  wanted: { readonly urls: readonly string[] } | { readonly paths: readonly string[] },
  { headers = {} }: RequestOptions,
): Promise<Served[]> {
  const get = async (url: string): Promise<Served> => {
    const { status, text } = await session.send({
      route: `GET ${new URL(url).pathname}`,
      method: 'GET',
      url,
      headers,
    })
    return { url, status, text }
  }
  const served: Served[] = []
  if ('urls' in wanted) {
    for (const url of wanted.urls) served.push(await fetchNamed(url, session.origins, get))
    return served
  }
  for (const origin of session.origins)
    for (const path of wanted.paths) {
      const answer = await get(origin + path)
      if (holdsDocument(answer)) served.push(answer)
      if (holdsDocument(answer) || answer.status === 0) break
    }
  return served
}

/** Returns whether a URL is at an origin. `localhost` stands for each origin of the service. */
export const isAt = (url: string, origin: string): boolean =>
  ['localhost', '127.0.0.1'].includes(new URL(url).hostname) || new URL(url).origin === new URL(origin).origin

/** Returns the answer to a URL that the options name. */
async function fetchNamed(
  url: string,
  all: readonly string[],
  get: (url: string) => Promise<Served>,
): Promise<Served> {
  const { pathname, search } = new URL(url)
  const origins = all.filter((one) => isAt(url, one))
  let answer: Served = { url, status: -1, text: all.join(', ') }
  for (const one of origins) {
    if (!holdsDocument(answer)) answer = await get(one + pathname + search)
    // The URL may be that of the page that shows the document.
    for (const end of [SCRIPT, '-json', '/json']) {
      if (holdsDocument(answer) || answer.status >= 400 || answer.text.trimStart().startsWith('{')) break
      const other = await get(one + pathname.replace(/\/$/, '') + end)
      if (holdsDocument(other)) answer = other
    }
  }
  return answer
}

/** @throws InputError when the answer is no document */
export function documentIn({ url, status, text }: Served): Document {
  if (status === -1)
    throw new InputError(
      url,
      `only the simulated service is asked, at ${text || 'no address'}. Save other documents as files`,
    )
  if (status !== 200)
    throw new InputError(
      url,
      status === 0 ? 'the service does not answer' : `the service answers with status ${status}`,
    )
  if (isPage(text))
    throw new InputError(url, 'the service answers with a page; name the URL of its JSON or YAML')
  const options = SCRIPT_OPTIONS.exec(text.replaceAll('\r', ''))?.[1]
  if (!url.endsWith(SCRIPT) || options === undefined)
    return { name: url, value: parsed(url, text.replace(/^\uFEFF/, '')) }
  // The options after the document may contain functions.
  const json = jsonIn(options) === undefined ? `${options.split(/,\n\s*"customOptions"/)[0]}}` : options
  return { name: url, value: fieldsOf(parsed(url, json)).swaggerDoc }
}
