/** Finds the databases that a campaign of a service has not tested. */
import { expectationsOf } from './smoke/expectations.js'
import type { ScenarioOptions } from '../../runs/scenario/index.js'

const mark = Symbol.for('seedbed.server-definition')

/** The part of a `ServerDefinition` that says whether its server stores data. */
interface Defined {
  readonly [mark]?: {
    readonly name: string
    readonly data?: object
    readonly init?: { readonly database?: string }
  }
}

/**
 * Returns groups of servers, of each of which requests must reach one. Each kind of database is a group, because a standby gets no requests. Other
 * stores, such as Redis, count only without a database: beside one, they are often caches for few routes.
 */
export function databasesOf({ servers, checks }: ScenarioOptions): string[][] {
  const { optional, skip } = expectationsOf(checks)
  const { processes = {} } = servers.process as { readonly processes?: Record<string, Defined> }
  const stores = Object.entries(processes).flatMap(([node, { [mark]: definition }]) =>
    definition?.data || definition?.init?.database
      ? { node, kind: definition.init?.database && definition.name }
      : [],
  )
  const kinds = new Set(stores.map(({ kind }) => kind))
  if (kinds.size > 1) kinds.delete(undefined)
  const needed = skip ? [] : stores.filter(({ node }) => !optional.includes(node))
  return [...kinds].map((kind) => needed.flatMap((one) => (one.kind === kind ? one.node : [])))
}
