import { type ClientEnv, type ClientProcess, type NodeId } from 'seedbed'
import { ask } from '../service/remote.js'
import type { Json, KvCommand } from 'seedbed/protocols/state-machines'
import { unsupportedOperation } from '../common/operations.js'
import { checkServerKnows } from '../common/unknown-command.js'
import type { Committed, CommitWaitRequest } from './messages.js'

/** How long a client waits for an answer, ms. */
export const PATIENCE = 400

/** The number of attempts for a transaction. */
const ATTEMPTS = 3

/** Returns the server of a key. @internal */
export function serverOf(key: string, servers: readonly NodeId[]): NodeId {
  const sum = [...key].reduce((total, letter) => total + letter.charCodeAt(0), 0)
  return servers[sum % servers.length]
}

/** Reads keys by snapshots, and changes them by transactions. It needs no clock. @public */
export class CommitWaitClient implements ClientProcess<never, KvCommand> {
  constructor(protected readonly env: ClientEnv) {}

  invoke(command: KvCommand, id: number): Promise<void> {
    return command?.f === 'get' ? this.read(command.key) : this.transact(command, `${this.env.id}.${id}`)
  }

  /** Reads a key. Any server can choose the timestamp. Reads of several keys at the same timestamp form one snapshot. */
  protected async read(key: string): Promise<void> {
    checkKey({ f: 'get', key })
    const any = this.env.random('server').pick(this.servers)
    const at = await this.ask<number>(any, { type: 'time' })
    if (at === undefined) return this.env.fail(`${any} did not say the time`)
    const value = await this.ask<Json>(serverOf(key, this.servers), { type: 'read', key, at })
    if (value === undefined) return this.env.fail('the read was not answered')
    this.env.note('snapshot-read', { key, at, value })
    this.env.ok(value)
  }

  protected async transact(command: KvCommand, transaction: string): Promise<void> {
    checkKey(command)
    this.env.note('began', { transaction })
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const server = serverOf(command.key, this.servers)
      let committed: Committed | undefined
      try {
        committed = await this.ask<Committed>(server, { type: 'commit', transaction, command })
      } catch (error) {
        checkServerKnows('CommitWaitClient', command, error)
        throw error
      }
      if (committed === undefined) continue
      this.env.note('acknowledged', { transaction, timestamp: committed.timestamp })
      return this.env.ok(committed.result)
    }
    this.env.info('the transaction was not answered')
  }

  private get servers(): readonly NodeId[] {
    return this.env.nodes('server')
  }

  private ask<R>(to: NodeId, request: CommitWaitRequest): Promise<R | undefined> {
    return ask<R>(this.env, to, request, PATIENCE)
  }
}

/** Rejects a command that has no server. The server checks its name, because a subclass may add commands. */
function checkKey(command: KvCommand): void {
  if (typeof command?.key !== 'string')
    throw unsupportedOperation(
      'CommitWaitClient',
      command,
      "get, put, append, cas and delete, such as { f: 'get', key: 'k' }",
    )
}
