import type { MachineResource } from '../../../engine/kernel/host-env.js'
import type { Effects } from '../../machine/effects.js'

/** A connection to a server, and the connections that hold the lock for which it waits. */
interface LockingClient {
  readonly id: number
  /** The node of the client, and its local port. */
  readonly node: string
  readonly port: number
  readonly blockers: readonly number[]
}

const LOCKS = 'seedbed/locks'

interface Locks extends MachineResource {
  clients(): readonly LockingClient[]
}

/** Lets reports name the holders of a server's locks. Each incarnation calls it. `clients` is called only if a program waits for the server. @internal */
export function reportLocks(effects: Effects, clients: Locks['clients']): void {
  const locks: Locks = { release() {}, clients: () => (effects.over ? [] : clients()) }
  effects.env.belongingsOf(effects.env.id).set(LOCKS, locks)
}

/** Returns the clients for whose locks a client waits. Clients are written as `node:port`. */
export function holdersOf(client: string, ofServer: ReadonlyMap<string, MachineResource>): string[] {
  const all = (ofServer.get(LOCKS) as Locks | undefined)?.clients() ?? []
  const nameOf = ({ node, port }: LockingClient): string => `${node}:${port}`
  const { blockers = [] } = all.find((one) => nameOf(one) === client) ?? {}
  return all.filter(({ id }) => blockers.includes(id)).map(nameOf)
}
