import { relative, sep } from 'node:path'
import { BODIES } from './bodies.js'
import { matchesIn, type Sources } from './files.js'
import type { Hints } from './project.js'
import { isAvoided, pathOf, type Route } from './route.js'
import { collected, type Decision, hasWord, wordsIn } from './rules.js'

/** The largest number of guessed paths for one port. */
const MOST_GUESSES = 200

interface Search extends Hints {
  readonly method: 'Get' | 'Post'
  /** The paths that the code gives to handlers of this method, and those at which it mounts routers. */
  readonly ends: readonly string[]
  readonly mounts: readonly string[]
}

const MOUNT =
  /(?:\.(?:use|route|basePath|prefix)\(\s*|\b(?:prefix|path) *[:=] *|setGlobalPrefix\(\s*)['"`]([^'"`]+)/g
const HANDLER =
  /(?:\.(get|post|route|all)(?:<[^(]{0,200}>)?\(\s*|\b(?:url|path): *|\b(?:url|pathname) *[!=]==? *)['"`](\/[^'"`]*)/gi

/** Paths of the code, which may lack their prefix. */
export const PATHS: readonly Decision<Search, readonly string[]>[] = [
  {
    name: 'path-of-controller',
    reason: 'NestJS and routing-controllers join the path of a class and that of its method.',
    decide: ({ sources, method }) =>
      [...sources.code.values()].flatMap((text) => {
        const base = /@(?:Json)?Controller\((?:\s*\{[^}]*?path:)?\s*(?:['"`]([^'"`]*))?/.exec(text)
        const own = [...text.matchAll(/@(Get|Post)\(\s*(?:['"`]([^'"`]*)|\))/g)].filter(
          ([, word]) => word === method,
        )
        return base === null ? [] : own.map(([, , path = '']) => pathOf(base[1] ?? '', path))
      }),
  },
  {
    name: 'path-of-handler',
    reason: "Code calls app.get('/items'), or compares the URL of a request.",
    decide: ({ ends }) => ends,
  },
  {
    name: 'path-without-slash',
    reason: "AdonisJS writes router.get('items', handler), and router.resource('items', controller).",
    decide: ({ sources, method }) =>
      matchesIn(sources, /\b(?:router|Route)\s*\.(get|post|resource)\(\s*['"`](\w[^'"`]*)['"`]\s*,/g).flatMap(
        ([, word, path]) => (word === 'resource' || word === method.toLowerCase() ? pathOf(path) : []),
      ),
  },
  {
    name: 'path-of-router',
    reason: 'A router often answers at the path where it is mounted.',
    decide: ({ mounts }) => mounts,
  },
  {
    name: 'path-of-file',
    reason: 'Next.js and @fastify/autoload take paths from the names of files.',
    decide: ({ sources: { folder, files } }) =>
      files.flatMap(
        (file) =>
          /.*\/(?:app|pages(?=\/api)|routes)((?:\/[\w-]+)+?)(?:\/(?:route|index))?(?:\.routes?)?\.[cm]?[jt]s$/
            .exec(`/${relative(folder, file).replaceAll(sep, '/')}`)
            ?.slice(1) ?? [],
      ),
  },
]

/** Prefixes that all routes may have. */
export const PREFIXES: readonly Decision<Search, string[]>[] = [
  {
    name: 'prefix-of-variable',
    reason: 'Templates make the prefix a setting.',
    decide: ({ variables }) =>
      [...variables]
        .filter(([name]) =>
          hasWord(wordsIn(name), 'api-prefix route-prefix global-prefix url-prefix base-path'),
        )
        .map(([, value]) => pathOf(value)),
  },
  {
    name: 'prefix-of-version',
    reason: 'A router at /api/v2 holds the other routers.',
    decide: ({ mounts }) => mounts.filter((path) => /^(\/api)?(\/v\d+)?$/.test(path)),
  },
  {
    name: 'usual-prefix',
    reason: 'A prefix may be computed, or be set by the framework.',
    decide: () => ['/api', '/v1', '/api/v1'],
  },
]

/** Paths for GET, the most reliable first. */
export const READ_PATHS: readonly Decision<Hints, string[]>[] = [
  {
    name: 'path-of-health-check',
    reason: 'The health check of a container requests a route that needs no login.',
    decide: ({ healthCheck }) =>
      [...healthCheck.matchAll(/(?:localhost|127\.0\.0\.1|0\.0\.0\.0)[^/\s]*(\/[\w/.-]*)/g)].map(
        ([, path]) => path,
      ),
  },
  {
    name: 'paths-combined',
    reason: 'Trying shows which combinations of prefixes, routers and handlers exist.',
    decide: (hints) => guessedPaths(hints, 'Get'),
  },
  {
    name: 'usual-path',
    reason: 'Libraries add such routes, so the code does not name them.',
    decide: () => ['/health', '/healthz', '/api/health', '/status', '/ping', '/api', '/'],
  },
]

/** Returns requests from the health check and the code of a program, the most reliable first. */
export function guessedRoutes(hints: Hints): Route[] {
  const bodies = collected(BODIES, hints.sources)
  return [
    ...collected(READ_PATHS, hints).map((path) => ({ path })),
    ...guessedPaths(hints, 'Post').map((path) => ({ path, bodies })),
  ]
}

const isTried = (path: string): boolean => /^[\w/.-]*$/.test(path) && !isAvoided(path)

/** Returns the paths without parameters. A template for the version, as in `/${version}/items`, becomes `v1`. */
const triedAmong = (paths: readonly string[]): string[] => [
  ...new Set(paths.map((path) => pathOf(path.replace(/\$\{[^}]*version[^}]*\}/i, 'v1'))).filter(isTried)),
]

function endsIn(sources: Sources, method: string): string[] {
  const other = method === 'Get' ? 'post' : 'get'
  return triedAmong(
    matchesIn(sources, HANDLER).flatMap(([, word, path]) => (word?.toLowerCase() === other ? [] : [path])),
  )
}

function guessedPaths(hints: Hints, method: Search['method']): string[] {
  const ends = endsIn(hints.sources, method)
  const mounts = triedAmong(matchesIn(hints.sources, MOUNT).map(([, path]) => path))
  const search = { ...hints, method, ends, mounts }
  const [paths, prefixes] = [triedAmong(collected(PATHS, search)), triedAmong(collected(PREFIXES, search))]
  const below = (tops: readonly string[], rests: readonly string[]): string[] =>
    tops.slice(0, 30).flatMap((top) => rests.slice(0, 40).map((rest) => pathOf(top, rest)))
  const mounted = below(mounts, ends)
  return [...new Set([...paths, ...below(prefixes, paths), ...mounted, ...below(prefixes, mounted)])].slice(
    0,
    MOST_GUESSES,
  )
}
