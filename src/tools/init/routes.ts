import { basename } from 'node:path'
import { fieldsOf, isRecord, matchesIn, settingsIn, stringsIn } from './files.js'
import type { Hints } from './project.js'

/** A request that may succeed. */
export interface Route {
  readonly path: string
  /** The body of a POST request. */
  readonly body?: unknown
}

type Fields = Readonly<Record<string, unknown>>

/** Matches routes that visitors should not request again and again, and routes that show nothing of the service. */
const AVOIDED =
  /log-?out|sign-?out|shutdown|exit|kill|crash|delete|remove|reset|clear|flush|swagger|docs\b|metrics|favicon|\*/i
const USUAL = ['/health', '/healthz', '/api/health', '/status', '/ping', '/api', '/']
/** The largest number of guessed paths for one port. */
const MOST_GUESSES = 200

const joined = (...parts: readonly string[]): string =>
  `/${parts.join('/')}`.replace(/\/+/g, '/').replace(/(?<=.)\/$/, '')

/** Returns requests from the OpenAPI files, the health check and the code of a program, the most reliable first. */
export function routesOf(hints: Hints): Route[] {
  const files = hints.sources.files.filter((file) =>
    /^(.*[.-])?(openapi|swagger).*\.(json|ya?ml)$/i.test(basename(file)),
  )
  const health = [
    ...hints.healthCheck.matchAll(/(?:localhost|127\.0\.0\.1|0\.0\.0\.0)[^/\s]*(\/[\w/.-]*)/g),
  ].map(([, path]) => path)
  const body = guessedBody(hints)
  return [
    ...files.flatMap((file) => routesIn(settingsIn(file))),
    ...[...health, ...guessedPaths(hints, 'Get'), ...USUAL].map((path) => ({ path })),
    ...guessedPaths(hints, 'Post').map((path) => ({ path, body })),
  ]
}

/** Combines the paths and the prefixes that the code contains. Trying them shows which combinations exist. */
function guessedPaths({ sources, variables }: Hints, method: 'Get' | 'Post'): string[] {
  const found = (pattern: RegExp): string[] =>
    matchesIn(sources, pattern).map(([, path]) => joined(path.replace(/\$\{[^}]*version[^}]*\}/i, 'v1')))
  const isPlain = (path: string): boolean => /^[\w/.-]*$/.test(path) && !AVOIDED.test(path)
  const ends = found(
    new RegExp(
      String.raw`(?:\.(?:${method}|route|all)(?:<[^(]{0,200}>)?\(\s*|\b(?:url|path): *|\b(?:url|pathname) *[!=]==? *)['"\x60](\/[^'"\x60]*)`,
      'gi',
    ),
  ).filter(isPlain)
  const mounts = found(
    /(?:\.(?:use|route|basePath|prefix)\(\s*|\b(?:prefix|path) *[:=] *|setGlobalPrefix\(\s*)['"`]([^'"`]+)/g,
  ).filter(isPlain)
  const controllers = [...sources.code.values()].flatMap((text) => {
    const base = /@(?:Json)?Controller\((?:\s*\{[^}]*?path:)?\s*(?:['"`]([^'"`]*))?/.exec(text)
    const own = [...text.matchAll(/@(Get|Post)\(\s*(?:['"`]([^'"`]*)|\))/g)].filter(
      ([, word]) => word === method,
    )
    return base === null ? [] : own.map(([, , path = '']) => joined(base[1] ?? '', path))
  })
  // Next.js and @fastify/autoload take paths from the names of files.
  const ofFiles = sources.files.flatMap(
    (file) =>
      /.*\/(?:app|pages(?=\/api)|routes)((?:\/[\w-]+)+?)(?:\/(?:route|index))?(?:\.routes?)?\.[cm]?[jt]s$/
        .exec(file)
        ?.slice(1) ?? [],
  )
  const own = [...variables].flatMap(([name, value]) =>
    /(API|ROUTE|GLOBAL|URL)_PREFIX|BASE_PATH/.test(name) ? [joined(value)] : [],
  )
  const tops = [
    ...own,
    ...mounts.filter((path) => /^(\/api)?(\/v\d+)?$/.test(path)),
    '/api',
    '/v1',
    '/api/v1',
  ].filter(isPlain)
  const plain = [...new Set([...controllers, ...ends, ...mounts, ...ofFiles].filter(isPlain))]
  const below = (prefixes: readonly string[], paths: readonly string[]): string[] =>
    [...new Set(prefixes)]
      .slice(0, 30)
      .flatMap((prefix) => paths.slice(0, 40).map((path) => joined(prefix, path)))
  const mounted = below(mounts, [...new Set(ends)])
  return [...new Set([...plain, ...below(tops, plain), ...mounted, ...below(tops, mounted)])].slice(
    0,
    MOST_GUESSES,
  )
}

/** Returns a body with the fields that the code reads from bodies. */
function guessedBody({ sources }: Hints): Fields {
  const read = matchesIn(sources, /\{([\w\s,]{1,300})\}\s*=\s*[\w.]*\bbody\b|\.body\.(\w+)/g).flatMap(
    ([, list, one]) => (list ?? one).match(/\w+/g) ?? [],
  )
  const names = [
    ...new Set([
      ...read.filter((name) => !/ids?$|token/i.test(name)).slice(0, 12),
      ...(read.length > 0 ? [] : ['name', 'title']),
    ]),
  ]
  const logins = matchesIn(sources, /\b(username|email|password)\b/g).map(([name]) => name)
  return bodyWith([...names, ...logins])
}

/** Returns a body for each schema of Joi, zod or yup in the code. Such schemas may reject the fields of a guessed body. */
export function schemaBodies({ sources }: Hints): Fields[] {
  const lists = matchesIn(sources, /\.(?:object|keys)\(\{([^]{1,1500}?)\n\s*\}\)/g).map(([, fields]) =>
    [...fields.matchAll(/^\s*([a-z]\w*): *(?:Joi|z|yup)\b(?!.*(?:optional|object)\()/gm)]
      .map(([, name]) => name)
      .join(),
  )
  return [...new Set(lists)]
    .filter(Boolean)
    .slice(0, 12)
    .map((list) => bodyWith(list.split(',')))
}

function bodyWith(names: readonly string[]): Fields {
  const valueOf = (name: string): unknown =>
    /price|amount|quantity|count|^age$|stock/i.test(name)
      ? 1
      : /^(is[A-Z]|completed|done|published)/.test(name)
        ? true
        : textFor(name)
  return Object.fromEntries(names.map((name) => [name, valueOf(name)]))
}

/** Returns a text for a field. Each request needs its own value where values must be unique. */
function textFor(name: string): string {
  if (/e-?mail$/i.test(name)) return '{id}@example.com'
  return /password/i.test(name) ? 'Password-123!' : 'test-{id}'
}

/** Returns the GET and POST requests of an OpenAPI description, with the values of its examples. */
export function routesIn(description: Fields): Route[] {
  const resolved = (value: unknown): Fields => {
    const [reference] = stringsIn(fieldsOf(value).$ref)
    return fieldsOf(
      reference
        ?.split('/')
        .slice(1)
        .reduce<unknown>((at, key) => fieldsOf(at)[key], description) ?? value,
    )
  }
  const example = (given: unknown, name: string, depth: number): unknown => {
    const schema = resolved(given)
    if (schema.format === 'email') return textFor('email')
    if (/^(e-?mail|user_?name|login|slug)$/i.test(name)) return textFor(name)
    const stated = schema.example ?? schema.default ?? [schema.enum].flat()[0]
    // The example of a whole body also needs its own address in each request.
    if (isRecord(stated) && depth <= 4)
      return Object.fromEntries(
        Object.entries(stated).map(([key, one]) => [key, example({ example: one }, key, depth + 1)]),
      )
    if (stated !== undefined || depth > 4) return stated
    if (Array.isArray(schema.allOf)) return example(schema.allOf[0], name, depth + 1)
    if (schema.type === 'array') return [example(schema.items, name, depth + 1)]
    if (schema.type === 'boolean') return true
    if (schema.type === 'integer' || schema.type === 'number') return schema.minimum ?? 1
    if (schema.type === 'string')
      return schema.format === 'date-time' ? '2030-01-01T00:00:00Z' : textFor(name)
    const properties = fieldsOf(schema.properties)
    const names = schema.required === undefined ? Object.keys(properties) : stringsIn(schema.required)
    return Object.fromEntries(
      names.slice(0, 20).map((key) => [key, example(properties[key], key, depth + 1)]),
    )
  }
  const [server = ''] = stringsIn(description.basePath ?? fieldsOf([description.servers].flat()[0]).url)
  const base = server.replace(/^\w+:\/\/[^/]*/, '')
  return Object.entries(fieldsOf(description.paths)).flatMap(([written, item]): Route[] => {
    const path = joined(written.startsWith(base) ? '' : base, written.replace(/\{[^}]*\}/g, '1'))
    if (AVOIDED.test(path) || !/^[\w/.~-]*$/.test(path)) return []
    const { get, post } = fieldsOf(item)
    const json = fieldsOf(fieldsOf(resolved(fieldsOf(post).requestBody).content)['application/json'])
    const body =
      json.schema === undefined
        ? json.example
        : example(json.example === undefined ? json.schema : json, '', 0)
    return [...(get === undefined ? [] : [{ path }]), ...(body === undefined ? [] : [{ path, body }])]
  })
}
