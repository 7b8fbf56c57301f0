/** The old writers of a node. Each failover leaves one behind, at the address that the node had before. */
import type { HostEnv, NodeId } from '../../engine/kernel/index.js'
import { CRASH_SIGNAL } from '../../engine/kernel/host-env.js'

export interface OldWriter {
  readonly address: string
  readonly is: 'read-only' | 'away'
  /** The replicas of the node. They follow the new writer, so they keep their connections. */
  readonly replicas: readonly NodeId[]
}

/** The part of a server that a failover uses. */
interface Writer {
  /** Returns why it cannot fail over in this way, if it cannot. */
  refusesFailover?(old: OldWriter['is']): string | undefined
  /** The nodes that replicate it. */
  readonly replicaNodes?: readonly string[]
  /** Makes the connections of the old writer read-only, and ends those that have work under way. */
  demote?(): void
}

export const NO_WRITER = 'expected a node that runs postgres(), mysql() or redis()'

/** Returns the server of a process. One that runs as a program has it as its exports. */
export const writerOf = (process: object): Writer => ('exports' in process ? process.exports : process) ?? {}

const KEY = 'old writers'
const NONE: readonly OldWriter[] = []

/** Returns the old writers of a node, oldest first. A machine that has crashed in this event still flushes its connections, and then finds none. */
export function oldWritersOf(env: Pick<HostEnv, 'belongingsOf'>, node: NodeId): readonly OldWriter[] {
  try {
    return (
      (env.belongingsOf(node).get(KEY) as { readonly all?: readonly OldWriter[] } | undefined)?.all ?? NONE
    )
  } catch (error) {
    if (error !== CRASH_SIGNAL) throw error
    return NONE
  }
}

/** Leaves an old writer behind, and gives the node a new address. */
export function addOldWriter(env: HostEnv, writer: OldWriter): void {
  const all = [...oldWritersOf(env, env.id), writer]
  const belonging = { all, release() {} }
  env.belongingsOf(env.id).set(KEY, belonging)
  env.move()
}

/** Returns the end of the id of a new connection: the number of the writer at this address. The first writer has none. */
export function writerSuffix(env: HostEnv, node: NodeId, address: string | undefined): string {
  const all = oldWritersOf(env, node)
  const old = all.findIndex((writer) => writer.address === address)
  const number = old < 0 ? all.length : old
  return number === 0 ? '' : `_${number}`
}

/** Returns the old writer to which the connection with this id leads, if it does. */
export function oldWriterOf(env: Pick<HostEnv, 'belongingsOf'>, id: string): OldWriter | undefined {
  const [, client, server, number = 0] = /^(.*):\d+>(.*):\d+ [^_]*(?:_(\d+))?$/.exec(id)!
  const writer = oldWritersOf(env, server).at(Number(number))
  return client === server || writer?.replicas.includes(client) ? undefined : writer
}
