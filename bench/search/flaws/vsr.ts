import { type Env, everyFaultBut, nemesis, type NodeId, scenario } from 'seedbed'
import { type Answer, clients, duration, isMajority, recovery as recovers, safety } from './common.js'
import { crash, drop, hold, operations, type Proof } from './proof.js'
import { type Message, type Of, Replica } from './vsr-replica.js'

type Saved = Pick<Replica, 'status' | 'view' | 'lastNormal' | 'log' | 'commitNumber'>

/**
 * A replica that keeps its state on disk.
 *
 * The flaw `transfer`: a replica that hears of a later view truncates its log to the commit number before it has the new state, as
 * section 5.2 says. A view change in between can lose an operation that it has acknowledged.
 */
class DurableReplica extends Replica {
  override start(): void {
    const saved = this.env.disk.recover<Saved>('state').at(-1)
    if (saved !== undefined) {
      const { commitNumber, ...state } = saved
      Object.assign(this, state)
      this.commit(commitNumber)
    }
    super.start()
  }

  protected save(): void {
    const { status, view, lastNormal, log, commitNumber } = this
    this.env.disk.replace('state', [{ status, view, lastNormal, log, commitNumber } satisfies Saved])
    this.env.disk.flush()
  }

  protected override onLaterView(view: number, primary: NodeId): void {
    if (!this.fixed) this.enter(view, this.log.slice(0, this.commitNumber))
    super.onLaterView(view, primary)
  }
}

/**
 * A replica that gets its state from the others after a crash (section 4.3). Its disk only counts its starts, for the nonce.
 *
 * The flaw `recovery`: the replica forgets that it has taken part in a view change, and recovers into the older view. The repair writes
 * each new view number to disk.
 */
class DisklessReplica extends Replica {
  nonce = 0
  /** The view number on disk. */
  savedView = 0
  readonly responses = new Map<NodeId, Of<'recoveryResponse'>>()

  get recovering(): boolean {
    return this.status === 'recovering'
  }

  override start(): void {
    const { disk } = this.env
    this.nonce = disk.recover('starts').length
    this.savedView = disk.recover<number>('view').at(-1) ?? 0
    if (this.nonce > 0) this.status = 'recovering'
    disk.append('starts', this.nonce)
    disk.flush()
    if (this.recovering) this.askForState()
    else super.start()
  }

  override timeout(name: string): void {
    if (name !== 'recovery') super.timeout(name)
    else if (this.recovering) this.askForState()
  }

  override receive(m: Message, from: NodeId): void {
    if (m.type === 'recoveryResponse') this.onRecoveryResponse(m, from)
    else if (m.type === 'recovery') this.onRecovery(m, from)
    else if (!this.recovering) super.receive(m, from)
  }

  protected save(): void {
    if (!this.fixed || this.view <= this.savedView) return
    this.env.disk.replace('view', [this.view])
    this.env.disk.flush()
    this.savedView = this.view
  }

  private askForState(): void {
    for (const peer of this.env.peers) this.env.send(peer, { type: 'recovery', nonce: this.nonce })
    this.env.setTimer('recovery', 100)
  }

  private onRecovery({ nonce }: Of<'recovery'>, from: NodeId): void {
    if (this.status !== 'normal') return
    const { view, commitNumber: commit } = this
    this.env.send(from, { type: 'recoveryResponse', view, nonce, log: this.leads ? this.log : null, commit })
  }

  private onRecoveryResponse(m: Of<'recoveryResponse'>, from: NodeId): void {
    if (!this.recovering || m.nonce !== this.nonce) return
    if (m.view >= (this.responses.get(from)?.view ?? 0)) this.responses.set(from, m)
    if (!isMajority(this.responses.size, this.env)) return
    const view = Math.max(...[...this.responses.values()].map((response) => response.view))
    const ofPrimary = this.responses.get(this.primaryOf(view))
    if (ofPrimary?.view !== view || ofPrimary.log === null) return
    if (view >= this.savedView) return this.follow(view, ofPrimary.log, ofPrimary.commit)
    // This replica has promised to leave that view, so it must not acknowledge anything in it.
    this.enter(view, ofPrimary.log)
    this.startViewChange(this.savedView)
  }
}

/** Without disks, the protocol tolerates one server of three that is down or has not recovered yet. */
export const oneDown = {
  ...everyFaultBut('byzantine', 'lying-flush', 'lost-record', 'corrupt-record'),
  mostDown: 1,
  isRecovering: (replica: { recovering: boolean }) => replica.recovering,
}

export default scenario({
  name: 'vsr',
  parameters: { bug: 'transfer', fixed: false },
  choices: { bug: ['transfer', 'recovery'] },
  build: ({ bug, fixed }) => {
    const Server = bug === 'transfer' ? DurableReplica : DisklessReplica
    return {
      servers: { count: 3, quorum: 2, process: (env: Env<Message | Answer>) => new Server(env, fixed) },
      clients,
      faults: nemesis(),
      duration,
      // A recovering replica needs answers from both others, so two servers alone need not make progress.
      ...(bug === 'transfer'
        ? { checks: [...safety, recovers] }
        : { checks: safety, defaultChecks: false, faultModel: oneDown }),
    }
  },
})

/**
 * n3 acknowledges two writes and does not learn that they are committed. n2 starts the next view; n3 hears of it, truncates its log, and
 * gets no new state. Then n3 starts a view with n1, and its empty log counts as the latest.
 */
export const transfer: Proof = {
  operations: operations(['c1', 500, 'a'], ['c2', 500, 'b'], ['c3', 2000, 'c']),
  faults: [
    hold('', 'n1', 'prepareOk', 490, 545),
    drop('n1', 'n3', 'commit', 490),
    drop('n1', 'n3', 'prepare', 540),
    drop('n2', '', 'startView', 0),
    drop('n2', '', 'newState', 0),
    drop('n2', 'n1', 'prepare', 0),
    drop('n2', '', 'doViewChange', 0),
  ],
  violates: 'agreement',
  seeds: [0, 1, 2],
}

/**
 * n2 begins a view change and restarts; n3 joins it and restarts. Both recover into the old view, where n1 and n3 commit a write. Then
 * their delayed messages let n2 start the new view without that write.
 */
export const recovery: Proof = {
  operations: operations(['c1', 1300, 'a'], ['c2', 2000, 'b']),
  faults: [
    drop('n1', 'n2', 'commit', 500, 810),
    drop('', 'n1', 'startViewChange', 0, 1500),
    hold('n2', 'n3', 'startViewChange', 500, 1000),
    crash('n2', 810),
    hold('n3', 'n2', 'startViewChange', 1000, 1400),
    hold('n3', 'n2', 'doViewChange', 1000, 1400),
    crash('n3', 1050),
    drop('n1', 'n2', '', 1290, 1500),
  ],
  violates: 'agreement',
  seeds: [0, 2, 4],
}
