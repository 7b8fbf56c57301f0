import { type Env, nemesis, type NodeId, scenario } from 'seedbed'
import { type Answer, clients, duration, recovery, safety } from './common.js'
import { cut, drop, operations, type Proof } from './proof.js'
import { type Log, type Message, Replica } from './vsr-replica.js'

type Saved = Pick<Replica, 'status' | 'view' | 'lastNormal' | 'log' | 'commitNumber'>

/**
 * A replica with its state on disk and with the client table of section 4.1. The table has the number of each client's latest request in
 * the log. The primary takes a request up to that number for a duplicate.
 *
 * The flaw `table`: the table keeps requests that a view change has removed from the log. If the replica becomes primary later, it ignores
 * every retry of such a request.
 */
class ClientTableReplica extends Replica {
  readonly clientTable = new Map<NodeId, number>()

  override start(): void {
    const saved = this.env.disk.recover<Saved>('state').at(-1)
    if (saved !== undefined) {
      const { commitNumber, ...state } = saved
      Object.assign(this, state)
      this.updateClientTable()
      this.commit(commitNumber)
    }
    super.start()
  }

  override receive(m: Message, from: NodeId): void {
    if (m.type === 'request' && this.leads && m.serial <= (this.clientTable.get(m.client) ?? -1))
      this.store.answer(m)
    else super.receive(m, from)
  }

  protected override enter(view: number, log: Log): void {
    if (this.fixed) this.clientTable.clear()
    super.enter(view, log)
  }

  protected save(): void {
    const { status, view, lastNormal, log, commitNumber } = this
    this.env.disk.replace('state', [{ status, view, lastNormal, log, commitNumber } satisfies Saved])
    this.env.disk.flush()
    this.updateClientTable()
  }

  private updateClientTable(): void {
    for (const { client, serial } of this.log)
      this.clientTable.set(client, Math.max(serial, this.clientTable.get(client) ?? -1))
  }
}

export default scenario({
  name: 'client-table',
  parameters: { bug: 'table', fixed: false },
  choices: { bug: ['table'] },
  build: ({ fixed }) => ({
    servers: {
      count: 3,
      quorum: 2,
      process: (env: Env<Message | Answer>) => new ClientTableReplica(env, fixed),
    },
    clients,
    faults: nemesis(),
    duration,
    checks: [...safety, recovery],
  }),
})

/**
 * n1 is cut off and logs a request of c1, which reaches no other server. n2 starts a view without that request, and n1 joins it. Then n2
 * fails for good, the view of n3 does not start, and n1 is primary again.
 */
export const table: Proof = {
  operations: operations(['c1', 600, 'a']),
  faults: [
    cut('n1', 'n2 n3', 500, 1500),
    cut('c1', 'n2 n3', 500),
    { fault: 'kill', node: 'n2', at: 2000 },
    drop('', 'n3', 'doViewChange', 2000),
  ],
  violates: 'recovers',
  seeds: [0, 1, 2],
}
