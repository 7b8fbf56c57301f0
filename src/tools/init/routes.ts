/** Guesses routes from the text of a program whose table of routes cannot be read, such as one without a framework. */
import { BODIES } from './bodies.js'
import { matchesIn } from './files.js'
import type { Hints } from './project.js'
import { isAvoided, pathOf, type Route } from './route.js'
import { collected, type Decision } from './rules.js'

/** The largest number of guessed paths for one port. */
const MOST_GUESSES = 200

const MOUNT =
  /(?:\.(?:use|route|basePath|prefix)\(\s*|\b(?:prefix|path) *[:=] *|setGlobalPrefix\(\s*)['"`]([^'"`]+)/g
const HANDLER =
  /(?:\.(get|post|route|all)(?:<[^(]{0,200}>)?\(\s*|\b(?:url|path): *|\b(?:url|pathname) *[!=]==? *)['"`](\/[^'"`]*)/gi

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
    reason: 'Trying shows which combinations of routers and handlers exist.',
    decide: (hints) => guessedPaths(hints, 'get'),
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
    ...guessedPaths(hints, 'post').map((path) => ({ path, bodies })),
  ]
}

const isTried = (path: string): boolean => /^[\w/.-]*$/.test(path) && !isAvoided(path)

/** Returns the paths without parameters. A template for the version, as in `/${version}/items`, becomes `v1`. */
const triedAmong = (paths: readonly string[]): string[] => [
  ...new Set(paths.map((path) => pathOf(path.replace(/\$\{[^}]*version[^}]*\}/i, 'v1'))).filter(isTried)),
]

function guessedPaths({ sources }: Hints, method: 'get' | 'post'): string[] {
  const other = method === 'get' ? 'post' : 'get'
  const ends = triedAmong(
    matchesIn(sources, HANDLER).flatMap(([, word, path]) => (word?.toLowerCase() === other ? [] : [path])),
  )
  const mounts = triedAmong(matchesIn(sources, MOUNT).map(([, path]) => path))
  const mounted = mounts.slice(0, 30).flatMap((top) => ends.slice(0, 40).map((rest) => pathOf(top, rest)))
  return [...new Set([...ends, ...mounts, ...mounted])].slice(0, MOST_GUESSES)
}
