import { hasWord, type Listing, listOf, wordsIn } from './rules.js'

/** A request that may succeed. */
export interface Route {
  readonly path: string
  /** Its operation of GraphQL or procedure of tRPC, such as `mutation buy`. */
  readonly call?: string
  /** With its question mark. */
  readonly query?: string
  readonly headers?: Readonly<Record<string, string>>
  /** The bodies of a POST request, the most likely first. */
  readonly bodies?: readonly unknown[]
  /** Whether its description asks for a form. Visitors send only JSON, which many such routes accept too. */
  readonly isForm?: boolean
}

/** Words of paths that visitors do not request. */
export const AVOIDED: readonly Listing[] = [
  {
    name: 'route-that-ends',
    reason: 'Visitors repeat their requests, so these would end the program or a login again and again.',
    list: 'logout log-out signout sign-out shutdown shut-down exit kill crash',
  },
  {
    name: 'route-that-deletes',
    reason: 'Even a GET request may delete the data that other requests need.',
    list: 'delete remove reset clear flush',
  },
  {
    name: 'route-about-service',
    reason: 'These routes succeed without any work of the service.',
    list: 'swagger docs apidocs metrics favicon',
  },
]

/** Words that are often joined to a verb. */
export const JOINED_OBJECTS: readonly Listing[] = [
  {
    name: 'verb-with-object',
    reason: 'Paths such as /flushall and /resetdb have no separator.',
    list: 'all db database data cache user users account password',
  },
]

export function isAvoided(path: string): boolean {
  const ends = listOf(JOINED_OBJECTS).split(' ')
  const words = wordsIn(path)
  const verbs = words.flatMap((word) =>
    ends.filter((end) => word.endsWith(end)).map((end) => word.slice(0, -end.length)),
  )
  return hasWord(words, listOf(AVOIDED)) || verbs.some((verb) => hasWord([verb], listOf(AVOIDED)))
}

/** Joins the parts of a path. */
export const pathOf = (...parts: readonly string[]): string =>
  `/${parts
    .flatMap((part) => part.split('/'))
    .filter(Boolean)
    .join('/')}`
