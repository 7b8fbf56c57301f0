/** Tests whether servers depend on variables that they share, by comparing runs with shared and with separate contents. */
import { getClusterMetadata } from '../../../engine/kernel/member-state.js'
import type { RunResult } from '../../run/index.js'
import { OuterStateSnapshot, type Outliving } from '../reflection/outer-state.js'
import { findDivergence } from './divergence.js'
import type { SeparateRunOptions, SeparateRuns } from './separate-runs.js'

export const SHARED_STATE_CHECK = 'shared-state'

/** A run of the campaign. */
export type SharingTrial = Pick<RunResult, 'seed' | 'plan' | 'digest' | 'verdict'>

/** A run that is different if each start of a server has its own variables. */
export interface Sharing {
  readonly seed: number
  /** The virtual time and the node of the first difference. */
  readonly at: number | undefined
  readonly node: string | undefined
  /** A message that describes the first difference. */
  readonly sentence: string
  /** Whether the run also differs if a server keeps its variables in a crash. */
  readonly isBetweenServers: boolean
  /** The variables that seem to cause the difference. */
  readonly variables: readonly Outliving[]
  /** Whether the run fails with separate variables. */
  readonly failsApart: boolean
  /** Whether the initial contents give the campaign's run. If not, that depends on earlier runs, or on state that was not restored. */
  readonly isReproduced: boolean
}

type Outcome = Pick<RunResult, 'digest' | 'verdict'>

const isSame = (one: Outcome, other: Outcome): boolean =>
  one.digest === other.digest && one.verdict === other.verdict

/**
 * Runs a trial with a copy for each start of a server. Caches, loggers and counters for metrics cause no difference. Runs that do not repeat
 * are left to the test for determinism.
 */
export async function findSharing(runs: SeparateRuns, trial: SharingTrial): Promise<Sharing | undefined> {
  const apart = await runs.run(trial, 'start')
  if (isSame(apart, trial)) return undefined
  const fresh = await runs.run(trial, 'nobody')
  if (isSame(apart, fresh)) return undefined
  // Clients, checks and stories may share variables with servers on purpose, so they have another copy in both compared runs. A check that
  // reads such a variable may then end both runs before they differ.
  const options = { hasChecks: isSame(await runs.run(trial, 'all'), fresh) }
  const one = await runs.run(trial, 'all', { ...options, trace: true })
  const other = await runs.run(trial, 'start', { ...options, trace: true })
  if (isSame(one, other)) return undefined
  if (!isSame(one, await runs.run(trial, 'all', options))) return undefined
  if (!isSame(other, await runs.run(trial, 'start', options))) return undefined
  return {
    seed: trial.seed,
    ...describeDifference(one, other),
    isBetweenServers: !isSame(one, await runs.run(trial, 'server', options)),
    variables:
      (await findCause(runs, trial, options)) ?? (await findVariablesOfBuild(runs, trial, one, other)),
    failsApart: apart.verdict === 'fail',
    isReproduced: isSame(fresh, trial),
  }
}

/** The number of changed variables that are separated one by one. */
const MAX_TRIED_VARIABLES = 8

/** Returns the first variable whose separation alone changes the run, or else all changed ones. Undefined if the call of `build` is the cause. */
async function findCause(
  runs: SeparateRuns,
  trial: SharingTrial,
  options: SeparateRunOptions,
): Promise<Outliving[] | undefined> {
  const differs = async (name: string | undefined): Promise<boolean> => {
    const selected: SeparateRunOptions = { ...options, isSeparate: (slot) => slot.name === name }
    return !isSame(await runs.run(trial, 'all', selected), await runs.run(trial, 'start', selected))
  }
  if (await differs(undefined)) return undefined
  const { changed } = runs.copies
  for (const name of [...new Set(changed.map((slot) => slot.name))].slice(0, MAX_TRIED_VARIABLES))
    if (await differs(name)) return changed.filter((slot) => slot.name === name)
  return changed
}

/** The kinds of entries in a trace that are events of the simulator. */
const EVENT_KINDS = new Set(['start', 'deliver', 'timeout', 'wake', 'invoke', 'operate'])

/** Looks at the variables of servers near the first difference, and else at the end. A lock may be free again by then. */
async function findVariablesOfBuild(
  runs: SeparateRuns,
  trial: SharingTrial,
  one: RunResult,
  other: RunResult,
): Promise<Outliving[]> {
  const { index = other.trace!.length } = findDivergence(one.trace!, other.trace!) ?? {}
  const before = Array.from({ length: index }, (_, i) => other.trace!.get(i)).filter(({ kind }) =>
    EVENT_KINDS.has(kind),
  )
  for (const events of [before.length, one.events]) {
    let snapshot: OuterStateSnapshot | undefined
    const watch = (factory: object): void => {
      snapshot = OuterStateSnapshot.of(getClusterMetadata(factory)?.starts ?? [factory])
    }
    await runs.run(trial, 'all', { hasChecks: false, events, watch })
    const changed = snapshot?.changed() ?? []
    if (changed.length > 0) return changed
  }
  return []
}

function describeDifference(one: RunResult, other: RunResult): Pick<Sharing, 'at' | 'node' | 'sentence'> {
  const [violation] = other.verdict === one.verdict ? [] : other.violations
  if (violation !== undefined) {
    const { at, node, check, message } = violation
    return { at, node, sentence: `it then violates ${check}: ${message}` }
  }
  const divergence = findDivergence(one.trace!, other.trace!)
  const { at, node } = divergence?.one ?? divergence?.other ?? {}
  return { at, node, sentence: divergence?.sentence ?? `its verdict is then ${other.verdict}` }
}
