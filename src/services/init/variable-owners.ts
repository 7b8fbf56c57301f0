import { addressIn, isAt, type Neighbour } from './addresses.js'
import type { Variables } from './env-files.js'
import { isDatabase, type Kind } from './kinds.js'
import { type Decision, endsWithWord, hasWord, isAmong } from './rules.js'
import { type Found, isNamedIn } from './servers.js'
import { OF_DATABASE, type Part } from './variable-names.js'

/** The surroundings of a program's variables. */
export interface Setting {
  readonly given: Variables
  readonly kinds: readonly Kind[]
  readonly servers: readonly Found[]
  readonly neighbours: readonly Neighbour[]
  readonly dependencies: readonly string[]
}

/** A variable that a file gives, or that the code reads. */
export interface Variable extends Setting {
  readonly name: string
  readonly words: readonly string[]
  readonly part: Part | undefined
  /** Empty if it is not given. */
  readonly value: string
}

/** The server that a variable describes. Null means none. */
export const OWNERS: readonly Decision<Variable, Found | null>[] = [
  {
    name: 'other-address',
    reason: 'The sender of mails, a link in them and the web page of a server are not its address.',
    decide({ words, part }) {
      const isOther =
        endsWithWord(
          words.slice(0, -1),
          'from sender ui web management admin public registry callback service',
        ) ||
        endsWithWord(words, 'mail-address email-address') ||
        hasWord(words, 'verify verification confirm confirmation reset')
      return isOther && (part === 'url' || part === 'host') ? null : undefined
    },
  },
  {
    name: 'other-port',
    reason: 'Servers have further ports for their web pages.',
    decide: ({ words, part }) =>
      part === 'port' && hasWord(words, 'client ui web http management console') ? null : undefined,
  },
  {
    name: 'server-in-name',
    reason: 'REDIS_HOST describes Redis.',
    decide: (variable) =>
      nearest(
        variable,
        variable.servers.filter(({ kind }) => isNamedIn(variable.name, kind)),
      ),
  },
  {
    name: 'database-in-name',
    reason: 'DB_HOST describes the database of the scenario, but SQLITE_DB and REDIS_DB do not.',
    decide(variable) {
      const { name, words, kinds, servers } = variable
      const isOfOther =
        hasWord(words, 'sqlite mssql elastic elasticsearch dynamo dynamodb influx influxdb') ||
        kinds.some((kind) => isNamedIn(name, kind))
      const databases = servers.filter(({ kind }) => isDatabase(kind))
      return hasWord(words, OF_DATABASE) && !isOfOther ? nearest(variable, databases) : undefined
    },
  },
  {
    name: 'server-at-address',
    reason: 'CACHE_HOST describes the server whose host or published port it has.',
    decide: (variable) =>
      isAmong(variable.part ?? '', 'url brokers host port')
        ? addressed(variable, variable.servers)
        : undefined,
  },
]

const nearest = (variable: Variable, servers: readonly Found[]): Found | undefined =>
  addressed(variable, servers) ?? servers[0]

/** Returns the server at the address that a variable gives, together with its related `_HOST` or `_PORT`. */
function addressed({ name, value, part, given }: Variable, servers: readonly Found[]): Found | undefined {
  const stem = /^(.*)(?:HOST(?:NAME)?|PORT)$/.exec(name)?.[1]
  const related = (ending: string): string | undefined =>
    stem === undefined ? undefined : given.get(stem + ending)
  const [host, port] = addressIn(part === 'port' ? (related('HOST') ?? '') : value)
  return servers.find((one) =>
    isAt(one, [host, port ?? (stem === undefined ? undefined : Number(related('PORT')))]),
  )
}
