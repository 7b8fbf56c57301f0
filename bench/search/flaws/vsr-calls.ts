import { callers, callQuorum, type Env, nemesis, type NodeId, type Process, scenario } from 'seedbed'
import { type Command, commands, orNull, StateMachine } from './calls.js'
import { duration, isMajority, reachedByMajority, safety } from './common.js'
import { crash, drop, hold, numbered, type Proof } from './proof.js'
import { oneDown } from './vsr.js'

const SERVERS = ['n1', 'n2', 'n3']
/** The period of the only timer, ms. */
const TICK = 50
/** The number of silent ticks after which a backup begins a view change. */
const PATIENCE = 8
const TIMEOUT = 100

type Log = readonly Command[]

/** The primary's log after the first `after` operations. With the whole log, it also starts a view. */
interface Prepare {
  readonly type: 'prepare'
  readonly view: number
  readonly after: number
  readonly suffix: Log
  readonly commit: number
}

interface DoViewChange {
  readonly type: 'doViewChange'
  readonly view: number
  readonly lastNormal: number
  readonly log: Log
}

/** The answer to a recovering replica. Only the primary sends its log. */
interface State {
  readonly view: number
  readonly log: Log | null
}

/**
 * Viewstamped Replication without a log on disk. Replication and recovery use calls, which make a nonce unnecessary.
 *
 * The flaw `recovery2`: a replica forgets that it has taken part in a view change, and recovers into the older view. The repair writes each
 * new view number to disk.
 */
class Replica implements Process {
  status: 'normal' | 'view-change' | 'recovering' = 'normal'
  view = 0
  lastNormal = 0
  log: Log = []
  silentTicks = 0
  readonly acknowledged = new Map<NodeId, number>()
  readonly reports = new Map<NodeId, DoViewChange>()
  readonly machine: StateMachine

  constructor(
    readonly env: Env,
    readonly fixed: boolean,
  ) {
    this.machine = new StateMachine(env)
  }

  get recovering(): boolean {
    return this.status === 'recovering'
  }

  get leads(): boolean {
    return this.status === 'normal' && SERVERS[this.view % SERVERS.length] === this.env.id
  }

  async start(): Promise<void> {
    const savedView = this.env.disk.recover<number>('view').at(-1)
    if (savedView === undefined) this.saveView()
    else await this.recover(savedView)
    this.env.setTimer('tick', TICK)
  }

  async timeout(): Promise<void> {
    this.env.setTimer('tick', TICK)
    if (this.leads) await this.replicate()
    else if (++this.silentTicks >= PATIENCE) this.startViewChange(this.view + 1)
  }

  serve(request: Command | Prepare | { type: 'recovery' }): Promise<string | null> | State | number {
    if ('f' in request) return this.execute(request)
    if (request.type === 'prepare') return this.onPrepare(request)
    if (this.status !== 'normal') throw new Error(`the status is ${this.status}`)
    return { view: this.view, log: this.leads ? this.log : null }
  }

  receive(m: DoViewChange | { type: 'startViewChange'; view: number }, from: NodeId): void {
    if (this.recovering || m.view < this.view) return
    if (m.view > this.view) this.startViewChange(m.view)
    if (this.status !== 'view-change') return
    const { view, lastNormal, log } = this
    // Of three replicas, this one and the sender are a majority.
    if (m.type === 'startViewChange')
      return this.env.send(SERVERS[view % SERVERS.length], { type: 'doViewChange', view, lastNormal, log })
    this.reports.set(from, m)
    if (!this.reports.has(this.env.id) || !isMajority(this.reports.size, this.env)) return
    const [best] = [...this.reports.values()].sort(
      (a, b) => b.lastNormal - a.lastNormal || b.log.length - a.log.length,
    )
    this.acknowledged.clear()
    this.enter(view, best.log)
  }

  private async recover(savedView: number): Promise<void> {
    const { env } = this
    this.status = 'recovering'
    for (;;) {
      const states =
        (await orNull(callQuorum<State>(env, env.peers, { type: 'recovery' }, { timeout: TIMEOUT }))) ?? []
      const view = Math.max(...states.map((state) => state.view))
      const log = states.find((state) => state.view === view && state.log !== null)?.log
      // A replica that has promised to leave a view must not acknowledge anything in it.
      if (log && view < savedView) {
        Object.assign(this, { lastNormal: view, log })
        return this.startViewChange(savedView)
      }
      if (log) return this.enter(view, log)
      await env.sleep(TICK)
    }
  }

  private async execute(command: Command): Promise<string | null> {
    if (!this.leads) throw new Error('not the primary')
    this.log = [...this.log, command]
    await this.replicate()
    return this.machine.resultOf(command)
  }

  private async replicate(): Promise<void> {
    await Promise.all(this.env.peers.map((peer) => this.replicateTo(peer)))
  }

  private async replicateTo(peer: NodeId): Promise<void> {
    const { view, acknowledged } = this
    const after = acknowledged.get(peer) ?? 0
    const prepare: Prepare = {
      type: 'prepare',
      view,
      after,
      suffix: this.log.slice(after),
      commit: this.machine.applied,
    }
    const length = await orNull(this.env.call<number>(peer, prepare, { timeout: TIMEOUT }))
    if (length === null || this.view !== view) return
    acknowledged.set(peer, length)
    this.commit(reachedByMajority(this.log.length, acknowledged, this.env))
  }

  /** Returns the number of operations that this replica has of the primary's log. */
  private onPrepare({ view, after, suffix, commit }: Prepare): number {
    if (this.recovering || view < this.view) throw new Error('not in this view')
    if (view > this.lastNormal && after > 0) return 0
    if (view > this.lastNormal) this.enter(view, suffix)
    const { log } = this
    if (after <= log.length) this.log = [...log, ...suffix.slice(log.length - after)]
    this.silentTicks = 0
    this.commit(commit)
    return this.log.length
  }

  private commit(upTo: number): void {
    const { machine, log } = this
    while (machine.applied < Math.min(upTo, log.length)) machine.apply(log[machine.applied])
  }

  private startViewChange(view: number): void {
    Object.assign(this, { view, status: 'view-change', silentTicks: 0 })
    this.reports.clear()
    if (this.fixed) this.saveView()
    for (const peer of this.env.peers) this.env.send(peer, { type: 'startViewChange', view })
  }

  private enter(view: number, log: Log): void {
    Object.assign(this, { view, lastNormal: view, log, status: 'normal', silentTicks: 0 })
    if (this.fixed) this.saveView()
  }

  /** The first record also tells a restart from the first start. */
  private saveView(): void {
    this.env.disk.replace('view', [this.view])
    this.env.disk.flush()
  }
}

export default scenario({
  name: 'vsr-calls',
  parameters: { bug: 'recovery2', fixed: false },
  choices: { bug: ['recovery2'] },
  build: ({ fixed }) => ({
    servers: { count: 3, quorum: 2, process: (env: Env) => new Replica(env, fixed) },
    clients: callers(SERVERS, { workload: commands, timeout: 250, retries: 2, pauseAfterError: 20 }),
    faults: nemesis(),
    faultModel: oneDown,
    duration,
    // A recovering replica needs answers from both others, so two servers alone need not make progress.
    checks: safety,
    defaultChecks: false,
  }),
})

/**
 * n2 begins a view change and restarts; n3 joins it and restarts. Both recover into the old view, where n1 and n3 commit a write. Then
 * their delayed messages let n2 start the new view without that write.
 */
export const recovery2: Proof = {
  operations: numbered(['c1', 1400, 'a'], ['c2', 2000, 'b']),
  faults: [
    drop('n1', 'n2', '', 500, 1000),
    drop('', 'n1', 'startViewChange', 0),
    hold('n2', 'n3', 'startViewChange', 500, 1200),
    crash('n2', 1000),
    hold('n3', 'n2', 'startViewChange', 1200, 1600),
    hold('n3', 'n2', 'doViewChange', 1200, 1600),
    crash('n3', 1250),
    drop('n1', 'n2', '', 1390, 1700),
  ],
  violates: 'agreement',
  seeds: [0, 2, 3],
}
