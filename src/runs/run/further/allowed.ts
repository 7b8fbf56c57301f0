/** Decides which additional faults a scenario claims to tolerate. Any other fault could break correct code. */
import { combine, settingsIn, sourcesOf } from '../../../engine/faults/combine.js'
import { recordOf } from '../../../engine/faults/fault.js'
import { defaultFaultModel, type Fault, type Nemesis } from '../../../engine/faults/index.js'
import { rounded } from '../../../engine/faults/kinds/kind.js'
import { GOROUTINE_DELAYS } from '../../../engine/faults/kinds/settings.js'
import { Scope } from '../../../engine/faults/live/scope.js'
import { tooManyDown } from '../../../engine/faults/most-down.js'
import type { NemesisOptions } from '../../../engine/faults/nemesis.js'
import { clientIds, type ScenarioOptions, serverIds } from '../../scenario/index.js'
import { mostDownOf } from '../../scenario/node-ids.js'
import { allowsLiveFaults } from '../live-faults.js'
import { onceForSubject } from '../once-for-subject.js'
import { drawPlan, type PlannedOperation } from '../plan.js'
import { postponed } from '../story/plan-times.js'
import type { Trial } from '../trial.js'
import { observeUsage } from '../usage-run.js'
import { type Candidate, faultsAt, type Further } from './faults-at.js'
import { type Scale, Sizes } from './sizes.js'
import type { Step } from './steps.js'
import type { Survey } from './survey.js'

/** The number of seeds that are sampled to discover operator commands, `defineFault` faults and the faults of custom nemeses. */
const SAMPLED = 20

/** The maximum number of sampled faults of one kind that are tried at a step. */
const MOST_OF_KIND = 2

/** The scenario data needed to generate additional faults. */
export interface Surroundings {
  /** The scenario options. For a story with `furtherFaults`, they include the faults and workload that the story replaced. */
  readonly parts: ScenarioOptions
  readonly allowed: AllowedFaults
  readonly requests: Trial['requests']
}

/** Returns the data needed to generate additional faults. A story with `furtherFaults` needs no nemesis: the fault model then decides what is allowed. */
export const surroundingsOf = onceForSubject(async (subject): Promise<Surroundings> => {
  const { story } = subject.parts
  const parts = story?.furtherFaults ? { ...subject.parts, ...story.replaced } : subject.parts
  const trial = await observeUsage({ ...subject, parts })
  const allowed = new AllowedFaults(parts, trial, story?.furtherFaults ? {} : undefined)
  return { parts, allowed, requests: trial.requests }
})

/** The maximum number of a seed's operations from which additional requests are chosen. */
const MOST_REQUESTS = 500

/** Returns a seed's operations that may be rescheduled. Returns none if a check has a baseline run, which needs all operations in advance. */
export const movableOperations = (parts: ScenarioOptions, seed: number): readonly PlannedOperation[] =>
  parts.clients?.workload.keepsTimes || !allowsLiveFaults(parts)
    ? []
    : drawPlan({ ...parts, faults: [] }, seed).operations.slice(0, MOST_REQUESTS)

export class AllowedFaults {
  private readonly nemeses: readonly NemesisOptions[]
  private readonly scale: Scale
  private readonly drawn: readonly Further[]

  /** @param withoutNemesis - the options that apply if the scenario has no `nemesis()`. Default: only faults that the scenario generates are allowed */
  constructor(
    private readonly parts: ScenarioOptions,
    private readonly trial: Trial,
    withoutNemesis?: NemesisOptions,
  ) {
    const nemesis = typeof parts.faults === 'function' ? parts.faults : undefined
    const { builtIn = [] } = nemesis ?? {}
    this.nemeses = builtIn.length > 0 || withoutNemesis === undefined ? builtIn : [withoutNemesis]
    const { duration, network } = parts
    this.scale = { ...trial.requests, timers: trial.timers, duration, isFifo: network?.fifo === true }
    const mixing = sourcesOf(nemesis).filter((one) => typeof one === 'function' && one.mixes === true)
    this.drawn = mixing.length > 0 ? this.drawnBy(combine(mixing)) : []
  }

  /** Returns the additional faults that are allowed at a step, given the run's planned faults. */
  at(step: Step, planned: readonly Fault[], run: Survey): Candidate[] {
    const sizes = new Sizes(this.scale, run)
    const listed = this.nemeses.flatMap((options) =>
      faultsAt(step, this.scopeOf(options, []), sizes).flatMap(({ further, weight }) => {
        const admitted = admittedBy(this.scopeOf(options, planned), further)
        return admitted === undefined ? [] : { further: admitted, weight }
      }),
    )
    const drawn = this.drawnAt(step).filter((further) => this.hasRoomFor(further, planned))
    return [...listed, ...drawn.map((further) => ({ further, weight: 1 }))]
  }

  /** Returns the untried values of the settings that a run has read, unless the scenario fixes them. Goroutine delays are excluded: they belong to the schedule. */
  settingsOf({ untried }: Survey): Further[] {
    if (!allowsLiveFaults(this.parts)) return []
    const fixed = settingsIn(this.parts.faults).map(({ name }) => name)
    const varies = (name: string): boolean =>
      !fixed.includes(name) && !Object.values(GOROUTINE_DELAYS).some((delay) => name.startsWith(delay))
    return [...untried].flatMap(([name, choices]) =>
      varies(name) ? choices.map((choice): Further => [{ fault: 'setting', at: 0, name, ...choice }]) : [],
    )
  }

  /** Returns whether two individually allowed faults may be injected in the same run. */
  allowsBoth(first: Further, second: Further, planned: readonly Fault[]): boolean {
    const most = Math.min(...this.nemeses.map((options) => options.most ?? Infinity))
    const before = [...planned, ...first]
    const [one] = first
    const [other] = second
    if (one.fault === 'setting' && other.fault === 'setting' && one.name === other.name) return false
    return before.length + second.length <= most && this.hasRoomFor(second, before)
  }

  private hasRoomFor(further: Further, planned: readonly Fault[]): boolean {
    const mostDown = mostDownOf(this.parts)
    const servers = serverIds(this.parts)
    if (mostDown === Infinity || further.every(({ fault }) => !recordOf(fault).stopsNode)) return true
    return tooManyDown([...planned, ...further], mostDown, servers) === undefined
  }

  private scopeOf(options: NemesisOptions, planned: readonly Fault[]): Scope {
    const { parts, trial: usage } = this
    const { faultModel: model = defaultFaultModel, servers } = parts
    const nodes = { servers: serverIds(parts), clients: clientIds(parts), groups: servers.groups }
    const limited = { ...options, mostDown: mostDownOf(parts) }
    return new Scope(limited, { ...nodes, model, planned, usage, duration: Infinity, mostRestarts: Infinity })
  }

  /** Samples the faults of kinds that no `nemesis()` generates. Faults with the same kind and time form a group, such as a command to all servers. */
  private drawnBy(faults: Nemesis): Further[] {
    const { clients, ...parts } = this.parts
    const listed = new Set(this.nemeses.flatMap((options) => this.scopeOf(options, []).kinds))
    const isOther = ({ fault }: Fault): boolean =>
      !listed.has(fault) && fault !== 'setting' && !recordOf(fault).losesNode
    const idle = clients && { ...clients, workload: { ...clients.workload, draw: () => [] } }
    const groups = new Map<string, Fault[]>()
    for (let seed = 0; seed < SAMPLED; seed++)
      for (const fault of drawPlan({ ...parts, clients: idle, faults }, seed).faults.filter(isOther)) {
        const key = `${seed} ${fault.at} ${fault.fault}`
        groups.set(key, [...(groups.get(key) ?? []), postponed(fault, -fault.at)])
      }
    return [...groups.values()]
  }

  /** Returns the first sampled faults that affect the step's node, moved to the time of the step. */
  private drawnAt({ node, at }: Step): Further[] {
    const kinds = new Map<string, Further[]>()
    for (const further of this.drawn) {
      const [first] = further
      const kind =
        first.fault === 'operate' ? first.command : first.fault === 'custom' ? first.kind : first.fault
      const chosen = kinds.get(kind) ?? []
      if (chosen.length < MOST_OF_KIND && further.some((one) => !('node' in one) || one.node === node))
        kinds.set(kind, [...chosen, further.map((one) => postponed(one, rounded(at + 0.001)))])
    }
    return [...kinds.values()].flat()
  }
}

/** Returns the faults as the nemesis would generate them; undefined if the nemesis forbids any of them. */
function admittedBy(scope: Scope, further: Further): Further | undefined {
  const admitted = further.flatMap((fault) => scope.admit(fault) ?? [])
  return admitted.length < further.length ? undefined : admitted.map(withDowntime)
}

/** Extends a crash by its `restartAfter`, so that the fault's end does not shorten the downtime that the nemesis guarantees. */
const withDowntime = (fault: Fault): Fault =>
  fault.fault === 'crash' && fault.restartAfter !== undefined && fault.until !== undefined
    ? { ...fault, until: rounded(fault.until + fault.restartAfter) }
    : fault
