/** Decides which additional faults a scenario claims to tolerate. Any other fault could break correct code. */
import { combine, listSettingFaults, listFaultSources } from '../../../engine/faults/combine.js'
import { getFaultSpec } from '../../../engine/faults/fault.js'
import { defaultFaultModel, type Fault, type Nemesis } from '../../../engine/faults/index.js'
import { roundToThousandths } from '../../../engine/faults/kinds/kind.js'
import { GOROUTINE_DELAYS } from '../../../engine/faults/kinds/settings.js'
import { FaultScope } from '../../../engine/faults/live/scope.js'
import { findTooManyDown } from '../../../engine/faults/most-down.js'
import type { NemesisOptions } from '../../../engine/faults/nemesis.js'
import { clientIds, type ScenarioOptions, serverIds } from '../../scenario/index.js'
import { getMaxServersDown } from '../../scenario/node-ids.js'
import { canAddFaultsDuringRun } from '../live-faults.js'
import { memoiseByScenario } from '../memoise-by-scenario.js'
import { drawPlan, type PlannedOperation } from '../plan.js'
import { shiftFault } from '../story/plan-times.js'
import type { TrialRunProfile } from '../trial-profile.js'
import { profileTrialRun } from '../trial-run.js'
import { type WeightedFault, listFaultsAtStep, type ExtraFault } from './step-faults.js'
import { type ScenarioTiming, FaultDurations } from './fault-durations.js'
import type { NodeStep } from './steps.js'
import type { RunObservations } from './survey.js'

/**
 * The number of seeds whose fault plans are generated to collect examples of user-defined faults: operator commands, `defineFault` faults
 * and the faults of custom nemeses.
 */
const SAMPLED_SEEDS = 20

/** The maximum number of user-defined faults of one kind that are tried at each injection point. */
const MAX_FAULTS_PER_KIND = 2

/** The scenario data needed to generate additional faults. */
export interface ExtraFaultContext {
  /** The scenario options. A scripted test replaces the random faults and workload; if it sets `furtherFaults`, they are restored here. */
  readonly parts: ScenarioOptions
  readonly allowed: AllowedFaults
  readonly requests: TrialRunProfile['requests']
}

/**
 * Returns the data needed to generate additional faults. A scripted test with the option `furtherFaults` needs no nemesis: the fault model
 * then decides what is allowed.
 */
export const getExtraFaultContext = memoiseByScenario(async (subject): Promise<ExtraFaultContext> => {
  const { story } = subject.parts
  const parts = story?.furtherFaults ? { ...subject.parts, ...story.replaced } : subject.parts
  const trial = await profileTrialRun({ ...subject, parts })
  const allowed = new AllowedFaults(parts, trial, story?.furtherFaults ? {} : undefined)
  return { parts, allowed, requests: trial.requests }
})

/** The maximum number of generated client operations that are available to a rerun with additional faults. */
const MAX_REQUESTS = 500

/**
 * Returns the seed's client operations, for a rerun to send at times of its own choice. Returns none if the workload fixes its times, or if
 * a check needs all operations in advance for a comparison run.
 */
export const getReschedulableRequests = (parts: ScenarioOptions, seed: number): readonly PlannedOperation[] =>
  parts.clients?.workload.keepsTimes || !canAddFaultsDuringRun(parts)
    ? []
    : drawPlan({ ...parts, faults: [] }, seed).operations.slice(0, MAX_REQUESTS)

export class AllowedFaults {
  private readonly nemeses: readonly NemesisOptions[]
  private readonly scale: ScenarioTiming
  private readonly drawn: readonly ExtraFault[]

  /** @param withoutNemesis - the options that apply if the scenario has no `nemesis()`. Default: only faults that the scenario generates are allowed */
  constructor(
    private readonly parts: ScenarioOptions,
    private readonly trial: TrialRunProfile,
    withoutNemesis?: NemesisOptions,
  ) {
    const nemesis = typeof parts.faults === 'function' ? parts.faults : undefined
    const { builtIn = [] } = nemesis ?? {}
    this.nemeses = builtIn.length > 0 || withoutNemesis === undefined ? builtIn : [withoutNemesis]
    const { duration, network } = parts
    this.scale = { ...trial.requests, timers: trial.timers, duration, isFifo: network?.fifo === true }
    const mixing = listFaultSources(nemesis).filter((one) => typeof one === 'function' && one.mixes === true)
    this.drawn = mixing.length > 0 ? this.drawnBy(combine(mixing)) : []
  }

  /** Returns the faults that may be injected at one step of a node, in addition to the `planned` ones. */
  at(step: NodeStep, planned: readonly Fault[], run: RunObservations): WeightedFault[] {
    const sizes = new FaultDurations(this.scale, run)
    const listed = this.nemeses.flatMap((options) =>
      listFaultsAtStep(step, this.scopeOf(options, []), sizes).flatMap(({ further, weight }) => {
        const admitted = admitFaults(this.scopeOf(options, planned), further)
        return admitted === undefined ? [] : { further: admitted, weight }
      }),
    )
    const drawn = this.drawnAt(step).filter((further) => this.hasRoomFor(further, planned))
    return [...listed, ...drawn.map((further) => ({ further, weight: 1 }))]
  }

  /**
   * Returns one plan entry for each untried value of each setting (a seed-chosen configuration value) that the run has read. Skips settings
   * that the scenario fixes, and goroutine delays, which are part of scheduling.
   */
  settingsOf({ untried }: RunObservations): ExtraFault[] {
    if (!canAddFaultsDuringRun(this.parts)) return []
    const fixed = listSettingFaults(this.parts.faults).map(({ name }) => name)
    const varies = (name: string): boolean =>
      !fixed.includes(name) && !Object.values(GOROUTINE_DELAYS).some((delay) => name.startsWith(delay))
    return [...untried].flatMap(([name, choices]) =>
      varies(name) ? choices.map((choice): ExtraFault => [{ fault: 'setting', at: 0, name, ...choice }]) : [],
    )
  }

  /** Returns whether two individually allowed faults may be injected in the same run. */
  allowsBoth(first: ExtraFault, second: ExtraFault, planned: readonly Fault[]): boolean {
    const most = Math.min(...this.nemeses.map((options) => options.most ?? Infinity))
    const before = [...planned, ...first]
    const [one] = first
    const [other] = second
    if (one.fault === 'setting' && other.fault === 'setting' && one.name === other.name) return false
    return before.length + second.length <= most && this.hasRoomFor(second, before)
  }

  private hasRoomFor(further: ExtraFault, planned: readonly Fault[]): boolean {
    const mostDown = getMaxServersDown(this.parts)
    const servers = serverIds(this.parts)
    if (mostDown === Infinity || further.every(({ fault }) => !getFaultSpec(fault).stopsNode)) return true
    return findTooManyDown([...planned, ...further], mostDown, servers) === undefined
  }

  private scopeOf(options: NemesisOptions, planned: readonly Fault[]): FaultScope {
    const { parts, trial: usage } = this
    const { faultModel: model = defaultFaultModel, servers } = parts
    const nodes = { servers: serverIds(parts), clients: clientIds(parts), groups: servers.groups }
    const limited = { ...options, mostDown: getMaxServersDown(parts) }
    return new FaultScope(limited, {
      ...nodes,
      model,
      planned,
      usage,
      duration: Infinity,
      mostRestarts: Infinity,
    })
  }

  /**
   * Collects examples of user-defined faults, by generating the plans of several seeds and dropping the kinds that the built-in `nemesis()`
   * covers. Faults with the same kind and time stay together, such as a command to all servers.
   */
  private drawnBy(faults: Nemesis): ExtraFault[] {
    const { clients, ...parts } = this.parts
    const listed = new Set(this.nemeses.flatMap((options) => this.scopeOf(options, []).kinds))
    const isOther = ({ fault }: Fault): boolean =>
      !listed.has(fault) && fault !== 'setting' && !getFaultSpec(fault).losesNode
    const idle = clients && { ...clients, workload: { ...clients.workload, draw: () => [] } }
    const groups = new Map<string, Fault[]>()
    for (let seed = 0; seed < SAMPLED_SEEDS; seed++)
      for (const fault of drawPlan({ ...parts, clients: idle, faults }, seed).faults.filter(isOther)) {
        const key = `${seed} ${fault.at} ${fault.fault}`
        groups.set(key, [...(groups.get(key) ?? []), shiftFault(fault, -fault.at)])
      }
    return [...groups.values()]
  }

  /** Returns a few examples of each user-defined fault kind that affect the step's node, rescheduled to just after the step. */
  private drawnAt({ node, at }: NodeStep): ExtraFault[] {
    const kinds = new Map<string, ExtraFault[]>()
    for (const further of this.drawn) {
      const [first] = further
      const kind =
        first.fault === 'operate' ? first.command : first.fault === 'custom' ? first.kind : first.fault
      const chosen = kinds.get(kind) ?? []
      if (chosen.length < MAX_FAULTS_PER_KIND && further.some((one) => !('node' in one) || one.node === node))
        kinds.set(kind, [...chosen, further.map((one) => shiftFault(one, roundToThousandths(at + 0.001)))])
    }
    return [...kinds.values()].flat()
  }
}

/** Returns the faults as the nemesis would generate them; undefined if the nemesis forbids any of them. */
function admitFaults(scope: FaultScope, further: ExtraFault): ExtraFault | undefined {
  const admitted = further.flatMap((fault) => scope.admit(fault) ?? [])
  return admitted.length < further.length ? undefined : admitted.map(extendCrashByRestartDelay)
}

/** Extends a crash by its `restartAfter`, so that the fault's end does not shorten the downtime that the nemesis guarantees. */
const extendCrashByRestartDelay = (fault: Fault): Fault =>
  fault.fault === 'crash' && fault.restartAfter !== undefined && fault.until !== undefined
    ? { ...fault, until: roundToThousandths(fault.until + fault.restartAfter) }
    : fault
