import { type HostEnv, InputError } from 'seedbed'
import { defineServer, option, type Server, type ServerOption, shown } from 'seedbed/server'
import { mongodbData } from './data.js'
import { mongodbMessages } from './describe.js'
import { MongodbNode } from './mongodb-node.js'

/** Options of `mongodb`. Names, meanings and defaults are those of MongoDB's configuration. @public */
export interface MongodbOptions {
  /** The port on which the server listens. Default: 27017. */
  readonly port?: number
  /** The password of all users, for programs that log in. No command requires a login. Default: none, so a login fails. */
  readonly password?: string
  /** The nodes of its replica set, including this one: `['db-1', 'db-2', 'db-3']`. The first one is the first primary. Default: this node alone. */
  readonly members?: readonly string[]
  /** The name of the replica set. With `false`, the server has none: no transactions, no change streams, and an answer before the write is on disk. Default: `rs0`. */
  readonly replSetName?: string | false
  /** The time between two flushes of the journal, ms. A crash loses the writes since the last one, unless their write concern prevents it. Default: 100. */
  readonly commitIntervalMs?: number
  /** The time without a primary after which a member calls an election, ms. Default: 10,000. */
  readonly electionTimeoutMillis?: number
  /** The time between two heartbeats of the primary, ms. Default: 2,000. */
  readonly heartbeatIntervalMillis?: number
}

/**
 * Returns a node that runs a simulated MongoDB server. Programs connect with the official driver or with mongoose. The server behaves like MongoDB 8, in virtual
 * time, with transactions, change streams and retryable writes.
 *
 * A plan may make a primary hand over its role: `at(2000).operate('db-1', 'step-down')`.
 *
 * @throws InputError when an option is unknown or its value is invalid
 *
 * @example
 * ```ts
 * import { programs } from 'seedbed/node'
 * import { mongodb } from 'seedbed/mongodb'
 * const members = ['db-1', 'db-2', 'db-3']
 * const servers = programs(Object.fromEntries(members.map((name) => [name, mongodb({ members })])))
 * servers.count // => 3
 * ```
 * @public
 */
export const mongodb: Server<MongodbOptions> = defineServer({
  name: 'mongodb',
  options: {
    port: option.port(27_017),
    password: option.other<string | undefined>(undefined, 'a text', (text) => typeof text === 'string'),
    members: option.other<readonly string[] | undefined>(
      undefined,
      'a list of different nodes, such as ["db-1", "db-2", "db-3"]',
      (members) =>
        Array.isArray(members) &&
        members.length > 0 &&
        members.every((name) => typeof name === 'string') &&
        new Set(members).size === members.length,
    ),
    replSetName: option.other<string | false>(
      'rs0',
      'a name or false',
      (name) => name === false || (typeof name === 'string' && name !== ''),
    ),
    commitIntervalMs: interval(100),
    electionTimeoutMillis: interval(10_000),
    heartbeatIntervalMillis: interval(2000),
  },
  prepare({ replSetName, ...others }) {
    if (replSetName === false && others.members !== undefined)
      throw new InputError(
        'mongodb.members',
        'a server without a replica set has no members: remove one of the two options',
      )
    const ports: Readonly<Record<string, number>> = {}
    return { ...others, replSetName: replSetName === false ? undefined : replSetName, ports }
  },
  join: (settings, _node, ports) => ({ ...settings, ports }),
  create(env, { members = [env.id], ports, ...settings }) {
    checkMembers(env, members)
    return new MongodbNode(env, { ...settings, members, portOf: (node) => ports[node] ?? settings.port })
  },
  messages: mongodbMessages,
  data: mongodbData,
  env: (host) => ({
    MONGODB_URI: `mongodb://${host}/app`,
    MONGO_URI: `mongodb://${host}/app`,
    MONGO_URL: `mongodb://${host}/app`,
    MONGODB_URL: `mongodb://${host}/app`,
    MONGODB_HOST: host,
  }),
})

function interval(ms: number): ServerOption<number> {
  return option.other(
    ms,
    'a number of ms above 0',
    (given) => typeof given === 'number' && given > 0 && given < Infinity,
  )
}

function checkMembers(env: HostEnv, members: readonly string[]): void {
  if (!members.includes(env.id))
    throw new InputError(
      'mongodb.members',
      `${shown(members)} does not contain the node itself, ${shown(env.id)}`,
    )
  const unknown = members.find((name) => !env.nodes('server').includes(name))
  if (unknown !== undefined)
    throw new InputError(
      'mongodb.members',
      `there is no node ${shown(unknown)}: use ${env.nodes('server').join(', ')}`,
    )
}
