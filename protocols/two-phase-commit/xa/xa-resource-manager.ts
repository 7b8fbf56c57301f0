import type { Disk } from 'seedbed'
import type { Executed, Outcome, Prepared, Resource } from 'seedbed/protocols/atomic-commit'
import { WriteAheadLog } from '../../atomic-commit/write-ahead-log.js'
import type { Json } from 'seedbed/protocols/state-machines'
import { heuristicCode, type XaCode, type XaRecord, type XaState, type Xid, xidKey } from './codes.js'

interface XaBranch {
  readonly xid: Xid
  state: XaState
  changes: Json
  /** The heuristic outcome, if the branch ended without its transaction manager. */
  heuristic: Outcome | null
}

/**
 * A resource that a transaction manager accesses through XA (X/Open CAE Specification, "Distributed Transaction
 * Processing: The XA Specification", 1991). A branch is started, works, ends, and is prepared, committed or rolled
 * back. After a crash, `recover` lists the branches in doubt. A heuristic decision may end a branch in doubt. The
 * transaction manager learns of this when it decides, until it calls `forget`.
 *
 * @example
 * ```ts
 * import { Records } from 'seedbed/protocols/atomic-commit'
 * import { XaResourceManager } from 'seedbed/protocols/two-phase-commit'
 * const disk = { recover: () => [], append() {}, flush() {} }
 * const rm = new XaResourceManager(disk, new Records())
 * const xid = { global: 't1', branch: 'b1' }
 * rm.start(xid)
 * rm.execute(xid, { add: { a: 3 } })
 * rm.end(xid)
 * const codes = [rm.prepare(xid), rm.commit(xid), rm.commit(xid)]
 * codes // => ['XA_OK', 'XA_OK', 'XAER_NOTA']
 * ```
 * @public
 */
export class XaResourceManager {
  private readonly branches = new Map<string, XaBranch>()
  /** The global transactions for which the log has a prepared branch, including ended ones. */
  readonly preparedTransactions = new Set<string>()
  protected readonly log: WriteAheadLog<XaRecord>

  /** @param resource - a new resource: `open` restores its content */
  constructor(
    disk: Pick<Disk, 'recover' | 'append' | 'flush'>,
    readonly resource: Resource,
  ) {
    this.log = new WriteAheadLog(disk, 'xa')
  }

  /** xa_open: restores the state from disk after each start. */
  open(): void {
    this.log.open((record) => this.redo(record))
  }

  /** The incarnation number: how often the resource manager has been opened. */
  get life(): number {
    return this.log.life
  }

  /** Returns the heuristic outcome of a branch; null if there is none. */
  heuristicOf(xid: Xid): Outcome | null {
    return this.branches.get(xidKey(xid))?.heuristic ?? null
  }

  /** Returns the state of a branch; null if it does not exist. */
  stateOf(xid: Xid): XaState | null {
    return this.branches.get(xidKey(xid))?.state ?? null
  }

  /** Returns the changes that a branch has prepared and not ended, and which hold locks; null if there are none. */
  changesOf(xid: Xid): Json {
    const branch = this.branches.get(xidKey(xid))
    return branch?.state === 'prepared' ? branch.changes : null
  }

  /** xa_start: assigns the following work to this branch. */
  start(xid: Xid): XaCode {
    if (this.branches.has(xidKey(xid))) return 'XAER_DUPID'
    this.branches.set(xidKey(xid), { xid, state: 'active', changes: null, heuristic: null })
    return 'XA_OK'
  }

  /** Executes work in an active branch. After rejected work, the branch can only be rolled back. */
  execute(xid: Xid, work: Json): Executed | XaCode {
    const branch = this.branches.get(xidKey(xid))
    if (branch === undefined) return 'XAER_NOTA'
    if (branch.state !== 'active') return 'XAER_PROTO'
    const executed: Executed = this.resource.execute(xidKey(xid), work)
    if (!executed.ok) branch.state = 'rollback-only'
    return executed
  }

  /** xa_end: ends the work in a branch. */
  end(xid: Xid): XaCode {
    return this.in(xid, ['active', 'rollback-only'], (branch) => {
      if (branch.state === 'rollback-only') return 'XA_RBROLLBACK'
      branch.state = 'idle'
      return 'XA_OK'
    })
  }

  /** xa_prepare: after XA_OK, the branch can be committed or rolled back, even after a crash. */
  prepare(xid: Xid): XaCode {
    return this.in(xid, ['idle', 'rollback-only'], (branch) => {
      if (branch.state === 'rollback-only') return this.undo(branch, 'XA_RBROLLBACK')
      const prepared: Prepared = this.resource.prepare(xidKey(xid))
      if (prepared.vote !== 'yes') {
        this.branches.delete(xidKey(xid))
        return prepared.vote === 'no' ? 'XA_RBROLLBACK' : 'XA_RDONLY'
      }
      this.persist({ type: 'prepared', xid, changes: prepared.changes })
      this.preparedTransactions.add(xid.global)
      branch.state = 'prepared'
      branch.changes = prepared.changes
      return 'XA_OK'
    })
  }

  /**
   * xa_commit. With `onePhase` (TMONEPHASE), commits a branch that is not prepared and is the only one of its
   * transaction.
   */
  commit(xid: Xid, { onePhase = false }: { readonly onePhase?: boolean } = {}): XaCode {
    const from = onePhase ? ['idle', 'rollback-only'] : ['prepared', 'heuristically-completed']
    return this.in(xid, from as XaState[], (branch) => {
      if (branch.heuristic !== null) return heuristicCode(branch.heuristic)
      return onePhase ? this.commitInOnePhase(branch) : this.complete(branch, 'commit')
    })
  }

  /** xa_rollback: rolls back a branch, or returns its heuristic outcome. */
  rollback(xid: Xid): XaCode {
    return this.in(xid, ['idle', 'rollback-only', 'prepared', 'heuristically-completed'], (branch) => {
      if (branch.heuristic !== null) return heuristicCode(branch.heuristic)
      return branch.state === 'prepared' ? this.complete(branch, 'abort') : this.undo(branch, 'XA_OK')
    })
  }

  /**
   * xa_recover: returns the branches that are prepared, or that a heuristic decision ended and `forget` has not
   * removed.
   */
  recover(): Xid[] {
    const known: readonly XaState[] = ['prepared', 'heuristically-completed']
    return [...this.branches.values()].flatMap(({ xid, state }) => (known.includes(state) ? [xid] : []))
  }

  /** xa_forget: removes a branch after the transaction manager has recorded its heuristic outcome. */
  forget(xid: Xid): XaCode {
    return this.in(xid, ['heuristically-completed'], () => {
      this.persist({ type: 'forgotten', xid })
      this.branches.delete(xidKey(xid))
      return 'XA_OK'
    })
  }

  /**
   * Ends a branch in doubt without its transaction manager, for an operator or after a timeout. Its records are free
   * again, but atomicity may be violated.
   */
  decideHeuristically(xid: Xid, outcome: Outcome): XaCode {
    return this.in(xid, ['prepared'], (branch) => {
      this.persist({ type: 'heuristic', xid, outcome })
      this.applyHeuristic(branch, outcome)
      return 'XA_OK'
    })
  }

  /** Writes a record to disk before the change becomes visible. */
  protected persist(record: XaRecord): void {
    this.log.force(record)
  }

  private in(xid: Xid, states: readonly XaState[], act: (branch: XaBranch) => XaCode): XaCode {
    const branch = this.branches.get(xidKey(xid))
    if (branch === undefined) return 'XAER_NOTA'
    return states.includes(branch.state) ? act(branch) : 'XAER_PROTO'
  }

  private undo({ xid, state }: XaBranch, code: XaCode): XaCode {
    if (state === 'idle') this.resource.rollback(xidKey(xid))
    this.branches.delete(xidKey(xid))
    return code
  }

  private commitInOnePhase(branch: XaBranch): XaCode {
    const { xid } = branch
    if (branch.state === 'rollback-only') return this.undo(branch, 'XA_RBROLLBACK')
    const prepared: Prepared = this.resource.prepare(xidKey(xid))
    this.branches.delete(xidKey(xid))
    if (prepared.vote !== 'yes') return prepared.vote === 'no' ? 'XA_RBROLLBACK' : 'XA_OK'
    this.persist({ type: 'one-phase', xid, changes: prepared.changes })
    this.resource.commit(xidKey(xid), prepared.changes)
    return 'XA_OK'
  }

  private complete(branch: XaBranch, outcome: Outcome): XaCode {
    this.persist({ type: 'ended', xid: branch.xid, outcome })
    this.carryOut(branch, outcome)
    this.branches.delete(xidKey(branch.xid))
    return 'XA_OK'
  }

  private carryOut({ xid, changes }: XaBranch, outcome: Outcome): void {
    if (outcome === 'commit') this.resource.commit(xidKey(xid), changes)
    else this.resource.rollback(xidKey(xid))
  }

  private applyHeuristic(branch: XaBranch, outcome: Outcome): void {
    this.carryOut(branch, outcome)
    branch.state = 'heuristically-completed'
    branch.heuristic = outcome
  }

  private redo(record: XaRecord): void {
    const { xid } = record
    const key = xidKey(xid)
    if (record.type === 'prepared') {
      const { changes } = record
      this.resource.recover(key, changes)
      this.preparedTransactions.add(xid.global)
      this.branches.set(key, { xid, state: 'prepared', changes, heuristic: null })
    } else if (record.type === 'one-phase') {
      this.resource.recover(key, record.changes)
      this.resource.commit(key, record.changes)
    } else if (record.type === 'heuristic') this.applyHeuristic(this.branches.get(key)!, record.outcome)
    else {
      if (record.type === 'ended') this.carryOut(this.branches.get(key)!, record.outcome)
      this.branches.delete(key)
    }
  }
}
