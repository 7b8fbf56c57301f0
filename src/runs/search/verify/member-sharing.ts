/**
 * Tests whether cluster members depend on shared module state. It compares a normal run with one in which each member incarnation has its own
 * copy of the mutated variables. These runs have no other purpose, and other code does not see their changes.
 */
import type { Violation } from '../../../checks/check/index.js'
import { withCode } from '../../../engine/input/index.js'
import { createProcess, type Env } from '../../../engine/kernel/index.js'
import { type Batch, inOwnTurns } from '../../../engine/kernel/macrotask.js'
import { clusterOf, isHosted } from '../../../engine/kernel/member-state.js'
import { drawPlan, type Plan } from '../../run/plan.js'
import type { RunResult } from '../../run/run-result.js'
import { simulate } from '../../run/simulate.js'
import type { Subject } from '../../run/subject.js'
import type { ScenarioOptions } from '../../scenario/index.js'
import { divergenceOf } from './divergence.js'
import { ModuleState, type Named, type Saved, type Slot, type Variable } from './module-state.js'
import { SHARED_STATE } from './sharing.js'

/** Limits: the seeds that are run to find mutated variables, the seeds and events that are compared, and the variables that are tested individually. */
const MOST = { probed: 2, compared: 30, events: 100_000, eventsOfRun: 10_000, named: 8 }

/** One owner's copies of the mutated variables. A missing entry means the value from the start of the campaign. */
type Values = Map<Slot, Saved>

/** Who gets a separate copy of the variables: all members together, each member, or each member incarnation. */
type Owner = 'all' | 'member' | 'start'

interface Trial {
  readonly seed: number
  readonly plan: Plan
  readonly parts: ScenarioOptions
}

export class MemberSharing implements Batch {
  private readonly slots: Slot[] = []
  private readonly variables = new Map<string, Variable>()
  /** The variables that have changed, and that cannot be assigned from outside. */
  private unassignable: Named[] = []
  private isProbing = false
  private outside: Values = new Map()
  /** The variable values that all members share in the current run, and the values of the member that ran last. */
  private common: Values = new Map()
  private current: Values = new Map()
  private separate: readonly Slot[] = []

  private constructor(
    private readonly subject: Subject,
    private readonly state: ModuleState,
  ) {}

  /** Snapshots module state before a campaign's runs. Returns undefined unless a user function starts the servers. */
  static of(subject: Subject): MemberSharing | undefined {
    const { starts = [] } = clusterOf(subject.parts.servers.process) ?? {}
    const state = starts.length === 0 ? undefined : ModuleState.of(starts)
    return state && new MemberSharing(subject, state)
  }

  get areAllServers(): boolean {
    const { process, count } = this.subject.parts.servers
    return clusterOf(process)!.members.length === count
  }

  get hasSavedClock(): boolean {
    return this.state.hasSavedClock
  }

  /** A warning about the mutated variables that could not be tested, if there are any. */
  get warning(): string | undefined {
    const untested = [...this.unassignable, ...this.state.tooLarge]
    return untested.length === 0
      ? undefined
      : withCode(
          'shared-state-untested',
          `members change ${listOf(untested)}. Whether that carries data between them could not be tested. To be sure, ${REMEDY}`,
        )
  }

  /** The warning for runs that are not reproducible. Call `find` first. */
  get advice(): string {
    const changed = [...this.slots, ...this.unassignable, ...this.state.tooLarge]
    const what =
      changed.length === 0 ? 'a module or a package may keep' : subjectWith(changed, 'keeps', 'keep')
    return withCode(
      'module-keeps-state',
      `${what} state from one run to the next. If that changes the runs of members, ${REMEDY}`,
    )
  }

  /** Returns the first seed whose run depends on a shared variable. */
  async find(seeds: readonly number[]): Promise<{ seed: number; violation: Violation } | undefined> {
    const { story, ...own } = this.subject.parts
    // Omit checks and stories: they may share test variables with members, for example to collect results.
    const limits = { ...own.limits, events: MOST.eventsOfRun }
    const parts = { ...own, ...story?.replaced, checks: [], sometimes: [], limits }
    const trials = seeds.slice(0, MOST.compared).map((seed) => ({ seed, parts, plan: drawPlan(parts, seed) }))
    await this.findSlots(trials.slice(0, MOST.probed))
    let events = 0
    for (const trial of trials) {
      if (this.slots.length === 0 || events > MOST.events) break
      const shared = await this.run(trial, 'all')
      events += shared.events
      if ((await this.run(trial, 'start')).digest === shared.digest) continue
      const violation = await this.violationIn(trial, shared.digest)
      if (violation !== undefined) return { seed: trial.seed, violation }
    }
    return undefined
  }

  /** Returns whether a plan also fails if no member shares anything. Call `find` first. */
  async failsApart(seed: number, plan: Plan): Promise<boolean> {
    return (await this.run({ seed, plan, parts: this.subject.parts }, 'start')).verdict === 'fail'
  }

  begins(): void {
    if (this.isProbing) this.slots.push(...this.state.takeChangedObjects())
    for (const slot of this.slots) exchange(slot, this.outside, this.valuesOf(slot))
  }

  ends(): void {
    // A variable may return to its value before the end of a run.
    if (this.isProbing) this.findChanges()
    for (const slot of this.slots) exchange(slot, this.valuesOf(slot), this.outside)
  }

  private valuesOf(slot: Slot): Values {
    return this.separate.includes(slot) ? this.current : this.common
  }

  private findChanges(): Map<string, unknown> {
    this.slots.push(...this.state.takeChangedObjects())
    const values = new Map<string, unknown>()
    for (const [variable, value] of this.state.reassigned()) {
      const key = `${variable.file} ${variable.scope.depth} ${variable.name}`
      if (!this.variables.has(key)) this.variables.set(key, variable)
      values.set(key, value)
    }
    return values
  }

  private async findSlots(trials: readonly Trial[]): Promise<void> {
    const before = this.findChanges()
    const runAll = async (): Promise<void> => {
      for (const trial of trials) await this.run(trial, 'all')
    }
    this.isProbing = true
    await runAll().finally(() => (this.isProbing = false))
    if (this.variables.size === 0) return
    const slots = await this.state.slotsFor([...this.variables.values()], runAll)
    for (const [key, variable] of this.variables) {
      const slot = slots.get(variable)
      if (slot === undefined) this.unassignable.push(variable)
      else this.slots.push(slot)
      // Restore the variable, which the runs above have changed.
      slot?.assign(before.has(key) ? before.get(key) : variable.scope.first[variable.name])
    }
  }

  /** Describes the dependence on shared state as a violation; undefined if the runs differ for another reason, which the determinism rerun reports. */
  private async violationIn(trial: Trial, digest: string): Promise<Violation | undefined> {
    const shared = await this.run(trial, 'all', this.slots, true)
    const apart = await this.run(trial, 'start', this.slots, true)
    const divergence = divergenceOf(shared.trace!, apart.trace!)
    if (shared.digest !== digest || divergence === undefined) return undefined
    const guilty: Slot[] = []
    for (const name of [...new Set(this.slots.map(nameOf))].slice(0, MOST.named)) {
      const own = this.slots.filter((slot) => nameOf(slot) === name)
      if ((await this.run(trial, 'start', own)).digest !== digest) guilty.push(own[0])
    }
    const isBetween = (await this.run(trial, 'member')).digest !== digest
    const { at, node } = (divergence.one ?? divergence.other)!
    const message = [
      `${subjectWith(guilty.length > 0 ? guilty : this.slots, 'carries', 'carry')} data ${isBetween ? 'between members' : 'across a crash'}: the run is different when each start of a member has its own`,
      divergence.sentence,
      `members share the modules of the test. To give each its own, ${REMEDY}`,
    ].join('\n')
    return { check: SHARED_STATE, message, at, ...(node !== undefined && { node }) }
  }

  private run(
    { seed, plan, parts }: Trial,
    owner: Owner,
    separate = this.slots,
    trace = false,
  ): Promise<RunResult> {
    this.common = new Map()
    this.current = new Map()
    this.separate = owner === 'all' ? [] : separate
    const members = new Map<string, Values>()
    const made = (env: Env): object => {
      if (owner === 'start' || !members.has(env.id)) members.set(env.id, new Map())
      return this.withValues(createProcess(parts.servers.process, env), members.get(env.id)!)
    }
    const servers = { ...parts.servers, process: Object.assign(made, parts.servers.process) }
    const subject = { ...this.subject, parts: { ...parts, servers } }
    const options = { quiet: true, outsideModel: true, watchesClosely: true, placesOfCalls: true, trace }
    return inOwnTurns(() => simulate(subject, plan, seed, options), this)
  }

  /** Swaps in a member's variable values before each of its events. All member code runs inside `act`. */
  private withValues(process: object, values: Values): object {
    if (!isHosted(process)) return process
    const act = process.act.bind(process)
    const value = (work: () => unknown): unknown => {
      if (this.current !== values) for (const slot of this.separate) exchange(slot, this.current, values)
      this.current = values
      return act(work)
    }
    return Object.defineProperty(process, 'act', { value })
  }
}

/** Saves a variable's value in `from`, and restores its value from `to`. */
function exchange(slot: Slot, from: Values, to: Values): void {
  if (!(from.get(slot) ?? slot.first).isSame()) from.set(slot, slot.save())
  const next = to.get(slot) ?? slot.first
  if (!next.isSame()) next.restore()
}

const REMEDY =
  "replace the static import by a line in the function of cluster: const { Server } = await loadModule(() => import('./server.js'))"

function nameOf({ name, file }: Named): string {
  const [, inPackage] = /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file ?? '') ?? []
  const place = inPackage === undefined ? file?.split('/').at(-1) : `the package ${inPackage}`
  return place ? `${name} of ${place}` : name
}

const listOf = (all: readonly Named[]): string => [...new Set(all.map(nameOf))].slice(0, 3).join(', ')

const subjectWith = (all: readonly Named[], singular: string, plural: string): string =>
  `${listOf(all)} ${new Set(all.map(nameOf)).size === 1 ? singular : plural}`
