import type { Model, Property, Visit } from 'seedbed/explore'

/** The states of a resource manager. @internal */
export const Rm = { working: 0, prepared: 1, committed: 2, aborted: 3 } as const
/** @internal */
export type RmState = (typeof Rm)[keyof typeof Rm]

const RM_STATE_NAMES = Object.keys(Rm)

/** Describes the states of all resource managers, such as `r1 prepared, r2 working`. */
export function describeRms(rms: readonly RmState[]): string {
  return rms.map((rm, i) => `${formatRmName(i)} ${RM_STATE_NAMES[rm]}`).join(', ')
}

export function formatRmName(rm: number): string {
  return `r${rm + 1}`
}

/** Packs the states of all resource managers into two bits each. */
export function packRms(rms: readonly RmState[]): number {
  let packed = 0
  for (let i = 0; i < rms.length; i++) packed = packed * 4 + rms[i]
  return packed
}

interface WithRms {
  readonly rms: readonly RmState[]
}

/**
 * AC1: no resource manager has committed if another has aborted. `TCConsistent` in the specification of transaction
 * commit.
 */
export const agreement: Property<WithRms> = {
  name: 'agreement',
  kind: 'always',
  holds: ({ rms }) => !(rms.includes(Rm.committed) && rms.includes(Rm.aborted)),
}

/**
 * Some transactions commit and some abort. Otherwise, a specification that never decides would satisfy all properties.
 */
export const allCommit: Property<WithRms> = {
  name: 'all-commit',
  kind: 'sometimes',
  holds: ({ rms }) => rms.every((rm) => rm === Rm.committed),
}

export const allAbort: Property<WithRms> = {
  name: 'all-abort',
  kind: 'sometimes',
  holds: ({ rms }) => rms.every((rm) => rm === Rm.aborted),
}

/** @internal */
export interface TCommitState {
  readonly rms: readonly RmState[]
}

/** @internal */
export interface TCommitAction {
  readonly type: 'Prepare' | 'DecideCommit' | 'DecideAbort'
  readonly rm: number
}

/**
 * Transaction commit, independent of a protocol: resource managers work, prepare, and commit or abort together. J. Gray
 * and L. Lamport, _Consensus on Transaction Commit_, 2006, section 2.
 *
 * @example
 * ```ts
 * import { explore } from 'seedbed/explore'
 * import { TCommit } from 'seedbed/protocols/two-phase-commit/specification'
 * explore(new TCommit(3)).states // => 34
 * ```
 * @public
 */
export class TCommit implements Model<TCommitState, TCommitAction> {
  readonly name = 'tcommit-spec'
  readonly properties: readonly Property<TCommitState>[] = [agreement, allCommit, allAbort]

  /** @param n - the number of resource managers */
  constructor(readonly n: number) {}

  initial(): TCommitState[] {
    return [{ rms: new Array<RmState>(this.n).fill(Rm.working) }]
  }

  successors(state: TCommitState, visit: Visit<TCommitState, TCommitAction>): void {
    for (let rm = 0; rm < this.n; rm++) {
      this.prepare(state, rm, visit)
      this.decide(state, rm, visit)
    }
  }

  protected prepare({ rms }: TCommitState, rm: number, visit: Visit<TCommitState, TCommitAction>): void {
    if (rms[rm] === Rm.working) visit({ type: 'Prepare', rm }, { rms: rms.with(rm, Rm.prepared) })
  }

  protected decide(state: TCommitState, rm: number, visit: Visit<TCommitState, TCommitAction>): void {
    const { rms } = state
    if (rms[rm] === Rm.prepared && this.canCommit(state))
      visit({ type: 'DecideCommit', rm }, { rms: rms.with(rm, Rm.committed) })
    if ((rms[rm] === Rm.working || rms[rm] === Rm.prepared) && this.notCommitted(state))
      visit({ type: 'DecideAbort', rm }, { rms: rms.with(rm, Rm.aborted) })
  }

  protected canCommit({ rms }: TCommitState): boolean {
    return rms.every((rm) => rm === Rm.prepared || rm === Rm.committed)
  }

  protected notCommitted({ rms }: TCommitState): boolean {
    return rms.every((rm) => rm !== Rm.committed)
  }

  key({ rms }: TCommitState): number {
    return packRms(rms)
  }

  canonical({ rms }: TCommitState): TCommitState {
    return { rms: rms.toSorted((one, other) => one - other) }
  }

  /**
   * Returns whether two steps commute. A decision depends on all resource managers, so it conflicts with the opposite
   * decision.
   */
  independent(one: TCommitAction, other: TCommitAction): boolean {
    if (one.rm === other.rm) return false
    return one.type === 'Prepare' || other.type === 'Prepare' || one.type === other.type
  }

  describeAction({ type, rm }: TCommitAction): string {
    return `${type}(${formatRmName(rm)})`
  }

  describeState({ rms }: TCommitState): string[] {
    return [describeRms(rms)]
  }
}
