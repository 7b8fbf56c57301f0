/** Selects the runs for the test for shared state, and turns its result into a violation, a gap or a note. */
import type { Violation } from '../../../checks/check/index.js'
import { formatCount } from '../../../engine/input/format-count.js'
import type { Gap } from '../../../engine/input/gap.js'
import { getClusterMetadata } from '../../../engine/kernel/member-state.js'
import type { RunSummary } from '../../run/run-result.js'
import type { ScenarioInstance } from '../../run/scenario-instance.js'
import { countEffectiveFaults } from '../../scenario/default-checks.js'
import type { Outliving } from '../reflection/outer-state.js'
import { MAX_FUNCTIONS, MAX_OBJECTS } from '../reflection/reachable-state.js'
import {
  getServerState,
  listSharingServers,
  rememberLeftovers,
  type ServerState,
} from '../reflection/server-state.js'
import { CopiesExhausted, SeparateRuns } from './separate-runs.js'
import { findSharing, SHARED_STATE_CHECK, type Sharing, type SharingTrial } from './sharing.js'
import { StateCopies } from './state-copies.js'

/** The runs to compare. There are more if runs change a variable, because few seeds may depend on it. */
const USUAL_LIMITS = { runs: 6, events: 3_000 }
const EXTENDED_LIMITS = { runs: 40, events: 60_000 }
const MIN_RUNS = 2

const countRestarts = ({ faults }: RunSummary): number =>
  (faults.crash?.effective ?? 0) + (faults.exit?.effective ?? 0)

/** A run of the campaign. Its plan is only made if it is compared. */
export interface Candidate {
  readonly events: number
  toTrial(): Promise<SharingTrial>
}

/** @internal */
export interface SharedStateFindings {
  readonly violation?: Violation & { readonly seed: number }
  /** Whether the compared run also fails with separate variables. */
  readonly failsApart?: boolean
  readonly gaps?: readonly Gap[]
  /** Descriptions of the state that the test skipped because of its limits. */
  readonly notExamined?: readonly string[]
}

export class SharedStateTest {
  private readonly servers: number
  private readonly state: ServerState

  /** Create it before the runs, unless `recordServerState` has been called. */
  constructor(private readonly subject: ScenarioInstance) {
    this.state = getServerState(subject.scenario, subject.parameters)
    // Ready protocols and scenarios are tested with the package.
    this.servers = this.state.reachable?.hasUserCode === false ? 0 : listSharingServers(subject.parts).length
  }

  /** Returns the runs in the order of comparison: the first one, then in turn one with restarts and one without. */
  select(runs: readonly RunSummary[]): RunSummary[] {
    const hasFaults = runs.some(({ faults }) => countEffectiveFaults(faults) > 0)
    if ((this.servers === 1 && !hasFaults) || runs.length === 0) return []
    // The plan of a seed that ends in 9 needs further runs.
    const [first, ...later] = runs.filter(({ seed }, i) => i === 0 || seed % 10 !== 9)
    const restarting = later.filter((run) => countRestarts(run) > 0)
    const others = later.filter((run) => !restarting.includes(run))
    return [first, ...later.flatMap((_, i) => [restarting.at(i) ?? [], others.at(i) ?? []].flat())]
  }

  /** @param differsNow - returns whether a run depends on earlier runs */
  async compare(
    candidates: readonly Candidate[],
    differsNow: (trial: SharingTrial) => Promise<boolean>,
  ): Promise<SharedStateFindings> {
    if (candidates.length === 0 || this.servers === 0) return {}
    const { scenario, parameters } = this.subject
    const copies = new StateCopies(this.state)
    const runs = new SeparateRuns(scenario, parameters, copies)
    let [compared, events] = [0, 0]
    let doubtful: Sharing | undefined
    try {
      for (const candidate of candidates) {
        const limits = copies.changed.length > 0 ? EXTENDED_LIMITS : USUAL_LIMITS
        events += candidate.events
        if (compared >= (events > limits.events ? MIN_RUNS : limits.runs)) break
        const trial = await candidate.toTrial()
        const sharing = await findSharing(runs, trial)
        if (sharing !== undefined) rememberLeftovers(copies.changed)
        const isWhole = !this.state.reachable?.isPartial && copies.tooLarge.length === 0
        if (sharing && isWhole && (sharing.isReproduced || (await differsNow(trial))))
          return this.toViolation(sharing)
        if (doubtful && sharing) break
        doubtful ??= sharing
        compared++
      }
      return this.describeLimits(copies, doubtful)
    } catch (error) {
      if (error instanceof CopiesExhausted) return this.describeLimits(copies, doubtful, compared)
      return this.toGap(
        `the test for shared state has ended with an error: ${String((error as Error | null)?.message)}`,
      )
    } finally {
      copies.close()
    }
  }

  /**
   * @param doubtful - a difference that could also come from restoring only a part of the state
   * @param compared - the number of compared runs, if the budget has ended the test
   */
  private describeLimits(copies: StateCopies, doubtful?: Sharing, compared?: number): SharedStateFindings {
    if (doubtful !== undefined)
      return this.toGap(
        `seedbed may have restored only a part of the servers' variables, but it seems that ${this.toViolation(doubtful).violation!.message}`,
      )
    const { reachable } = this.state
    const tooLarge = [...copies.tooLarge, ...(reachable?.truncated ?? [])]
    const large = [...new Set(tooLarge.map(describeVariable))].slice(0, MAX_NAMED_VARIABLES)
    const notExamined = [
      reachable === undefined && 'shared modules, because this runtime has no inspector',
      reachable?.isPartial &&
        `shared state beyond the nearest ${formatCount(MAX_FUNCTIONS, 'function')} or ${formatCount(MAX_OBJECTS, 'object')}`,
      large.length > 0 && `shared state in ${large.join(', ')}, which is too large to restore`,
      compared !== undefined &&
        `shared state beyond ${formatCount(compared, 'run')}, because the servers change large objects`,
    ].filter((text) => typeof text === 'string')
    return notExamined.length > 0 ? { notExamined } : {}
  }

  private toGap(message: string): SharedStateFindings {
    return { gaps: [{ code: 'shared-state-untested', subject: this.subject.scenario.name, message }] }
  }

  private get isCluster(): boolean {
    return getClusterMetadata(this.subject.parts.servers.process) !== undefined
  }

  private toViolation({ seed, at, node, sentence, variables, ...sharing }: Sharing): SharedStateFindings {
    const names = [...new Set(variables.map(describeVariable))].slice(0, MAX_NAMED_VARIABLES)
    const what = names.length === 0 ? 'a variable outside the servers' : names.join(' or ')
    const message = [
      `${what} carries data ${sharing.isBetweenServers ? 'between servers' : 'across a crash'}: the run is different when each start of a server has its own`,
      sentence,
      `real servers share nothing but messages, so ${this.isCluster ? `keep that state in the member, or ${LOAD_MODULE_REMEDY}` : 'keep that state in fields of the process, or on its disk'}`,
      'only if an object stands for a service outside the servers, declare that where you create it: external(object)',
    ].join('\n')
    const place = { ...(at !== undefined && { at }), ...(node !== undefined && { node }) }
    return {
      violation: { check: SHARED_STATE_CHECK, message, ...place, seed },
      failsApart: sharing.failsApart,
    }
  }
}

const MAX_NAMED_VARIABLES = 3

export const LOAD_MODULE_REMEDY =
  "load its module in the function of cluster, instead of a static import or the option replace: const { Server } = await loadModule(() => import('./server.js'))"

function describeVariable({ name, file }: Outliving): string {
  const [, inPackage] = /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file ?? '') ?? []
  const place = inPackage === undefined ? file?.split(/[\\/]/).at(-1) : `the package ${inPackage}`
  return place ? `${name} of ${place}` : name
}
