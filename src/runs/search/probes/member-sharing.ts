/**
 * Tests whether the nodes (members) of a `cluster` scenario exchange data through module variables, which real processes could not do.
 * It compares a normal run with one in which each node gets its own copy of the mutated variables at every start. Other code does not
 * see what these extra runs change.
 */
import type { Violation } from '../../../checks/check/index.js'
import { formatGap, type Gap, mergeGaps } from '../../../engine/input/gap.js'
import { InputError } from '../../../engine/input/index.js'
import { createProcess, type Env } from '../../../engine/kernel/index.js'
import { type BatchHooks, runInOwnMacrotasks } from '../../../engine/kernel/macrotask.js'
import { getClusterMetadata, isHosted } from '../../../engine/kernel/member-state.js'
import { drawPlan, type Plan } from '../../run/plan.js'
import type { RunResult } from '../../run/run-result.js'
import { withExemption } from '../../run/run-record.js'
import { simulate } from '../../run/simulate.js'
import type { ScenarioInstance } from '../../run/scenario-instance.js'
import type { ScenarioOptions } from '../../scenario/index.js'
import { findDivergence } from './divergence.js'
import {
  ModuleState,
  type VariableLabel,
  type SavedValue,
  type RestorableVariable,
  type ClosureVariable,
} from './module-state.js'
import { SHARED_STATE_CHECK } from './sharing.js'
import { findDrawnVariables } from './import-values.js'
import { ScopeInspector } from '../reflection/scopes.js'

/**
 * Limits for the test for variables that nodes share: seeds run to find mutated variables (`probed`), seeds compared with and without
 * sharing, events in total and per run, and variables tested one by one to name the culprit.
 */
const SHARING_TEST_LIMITS = { probed: 2, compared: 30, events: 100_000, eventsOfRun: 10_000, named: 8 }

const CONSTANT_TEST_SEEDS = 5

/**
 * One private copy of the mutated module variables, such as that of one node. A missing entry means the value from the start of the
 * campaign.
 */
type SavedVariables = Map<RestorableVariable, SavedValue>

/** How module variables are shared in a run: one copy for all nodes, one per node, or a new one each time a node starts. */
type IsolationScope = 'all' | 'member' | 'start'

interface SharingTrial {
  readonly seed: number
  readonly plan: Plan
  readonly parts: ScenarioOptions
}

export class MemberSharingDetector implements BatchHooks {
  private readonly slots: RestorableVariable[] = []
  private readonly variables = new Map<string, ClosureVariable>()
  /** The variables that have changed, and that cannot be assigned from outside. */
  private unassignable: VariableLabel[] = []
  private isProbing = false
  private outside: SavedVariables = new Map()
  /** `common` holds the variable values that all nodes share in this run. `current` holds the private values of the node that ran last. */
  private common: SavedVariables = new Map()
  private current: SavedVariables = new Map()
  private separate: readonly RestorableVariable[] = []

  private constructor(
    private readonly subject: ScenarioInstance,
    private readonly state: ModuleState,
  ) {}

  /** Snapshots module state before a campaign's runs. Returns undefined unless a user function starts the servers. */
  static of(subject: ScenarioInstance): MemberSharingDetector | undefined {
    const { starts = [], sharedModules } = getClusterMetadata(subject.parts.servers.process) ?? {}
    const state = starts.length === 0 ? undefined : ModuleState.of(starts, sharedModules)
    return state && new MemberSharingDetector(subject, state)
  }

  get areAllServers(): boolean {
    const { process, count } = this.subject.parts.servers
    return getClusterMetadata(process)!.members.length === count
  }

  private get sharedKeys(): string[] {
    return getClusterMetadata(this.subject.parts.servers.process)!.sharedModules.map(([key]) => key)
  }

  private get remedy(): string {
    const keys = this.sharedKeys
    return `${keys.length > 0 ? `remove ${keys.join(' or ')} from the option replace, or ` : ''}${LOAD_MODULE_REMEDY}`
  }

  get hasSavedClock(): boolean {
    return this.state.hasSavedClock
  }

  /** The mutated variables that could not be tested. `find` must have run. */
  get gaps(): Gap[] {
    return [...this.unassignable, ...this.state.tooLarge].map((variable) => ({
      code: 'shared-state-untested',
      subject: variable.name,
      message: `members change ${describeVariable(variable)}. Whether that carries data between them could not be tested. To give each its own, ${this.remedy}`,
    }))
  }

  /** @throws InputError if members share a value that a module has drawn at its import. It may hide a bug, or fail correct code */
  async rejectDrawnValues(): Promise<void> {
    const { servers, untested } = this.subject.parts
    const { starts, loadPristine } = getClusterMetadata(servers.process)!
    // The values in the test's own file are meant to be shared.
    const ofTest = ScopeInspector.use((scopes) => starts.map((start) => scopes.closureOf(start).file))!
    const imported = this.state.data.filter(({ file }) => !ofTest.includes(file))
    const toGap = (variable: VariableLabel): Gap => ({
      code: 'value-drawn-at-import',
      subject: variable.name,
      message: `${describeVariable(variable)} comes from the clock or a random source when its module loads, so all members share one value. To give each its own, ${LOAD_MODULE_REMEDY}`,
    })
    const drawn = (await findDrawnVariables(imported, loadPristine)).filter(
      (variable) => mergeGaps([[toGap(variable)]], untested).length > 0,
    )
    if (drawn.length === 0) return
    const [used] = await this.state.listUsed(drawn, async () => {
      for (const trial of this.drawTrials([0, 1])) await this.run(trial, 'all')
    })
    if (used !== undefined) throw new InputError('cluster', formatGap(toGap(used)))
  }

  /** The advice to show if runs are not reproducible. It names the module variables that keep state between runs, so `find` must have run. */
  get advice(): string {
    const changed = [...this.slots, ...this.unassignable, ...this.state.tooLarge]
    const what =
      changed.length === 0
        ? 'a module or a package may keep'
        : formatVariablesWithVerb(changed, 'keeps', 'keep')
    return `${what} state from one run to the next. If that changes the runs of members, ${this.remedy}`
  }

  /** Returns the first seed whose run depends on a shared variable. */
  async find(seeds: readonly number[]): Promise<{ seed: number; violation: Violation } | undefined> {
    const trials = this.drawTrials(seeds.slice(0, SHARING_TEST_LIMITS.compared))
    await this.findSlots(trials.slice(0, SHARING_TEST_LIMITS.probed))
    let events = 0
    const endings: SavedVariables[] = []
    for (const trial of trials) {
      if (this.slots.length === 0 || events > SHARING_TEST_LIMITS.events || this.areConstants(endings)) break
      const shared = await this.run(trial, 'all')
      endings.push(this.common)
      events += shared.events
      if ((await this.run(trial, 'start')).digest === shared.digest) continue
      const violation = await this.violationIn(trial, shared.digest)
      if (violation !== undefined) return { seed: trial.seed, violation }
    }
    return undefined
  }

  /** Returns whether a plan still fails when each node has its own copy of the module variables. Call `find` first. */
  async failsApart(seed: number, plan: Plan): Promise<boolean> {
    return (await this.run({ seed, plan, parts: this.subject.parts }, 'start')).verdict === 'fail'
  }

  begins(): void {
    if (this.isProbing) this.slots.push(...this.state.takeChangedObjects())
    for (const slot of this.slots) swapVariable(slot, this.outside, this.valuesOf(slot))
  }

  ends(): void {
    // Look for changed variables after every batch of events, because a variable may have its old value again by the end of the run.
    if (this.isProbing) this.findChanges()
    for (const slot of this.slots) swapVariable(slot, this.valuesOf(slot), this.outside)
  }

  private drawTrials(seeds: readonly number[]): SharingTrial[] {
    const { story, ...own } = this.subject.parts
    // Run without checks and test scripts, because they may share variables with nodes on purpose, for example to collect results.
    const limits = { ...own.limits, events: SHARING_TEST_LIMITS.eventsOfRun }
    const parts = { ...own, ...story?.replaced, checks: [], sometimes: [], limits }
    // Draw with the checks, because a liveness check keeps the nemesis from killing servers that recovery needs.
    return seeds.map((seed) => ({ seed, parts, plan: drawPlan({ ...parts, checks: own.checks }, seed) }))
  }

  /** Returns whether the first runs with shared packages have all left the same values. Many packages compute a constant on first use. */
  private areConstants(endings: readonly SavedVariables[]): boolean {
    if (endings.length !== CONSTANT_TEST_SEEDS || this.sharedKeys.length === 0) return false
    return this.slots.every((slot) => {
      const now = slot.save()
      const values = endings.map((ending) => ending.get(slot) ?? slot.first)
      values[0].restore()
      const isConstant = !slot.first.isSame() && values.every((value) => value.isSame())
      now.restore()
      return isConstant
    })
  }

  private valuesOf(slot: RestorableVariable): SavedVariables {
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

  private async findSlots(trials: readonly SharingTrial[]): Promise<void> {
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
  private async violationIn(trial: SharingTrial, digest: string): Promise<Violation | undefined> {
    const shared = await this.run(trial, 'all', this.slots, true)
    const apart = await this.run(trial, 'start', this.slots, true)
    const divergence = findDivergence(shared.trace!, apart.trace!)
    if (shared.digest !== digest || divergence === undefined) return undefined
    const guilty: RestorableVariable[] = []
    for (const name of [...new Set(this.slots.map(describeVariable))].slice(0, SHARING_TEST_LIMITS.named)) {
      const own = this.slots.filter((slot) => describeVariable(slot) === name)
      if ((await this.run(trial, 'start', own)).digest !== digest) guilty.push(own[0])
    }
    const named = guilty.length > 0 ? guilty : this.slots
    const isBetween = (await this.run(trial, 'member')).digest !== digest
    const { at, node } = (divergence.one ?? divergence.other)!
    const message = [
      `${formatVariablesWithVerb(named, 'carries', 'carry')} data ${isBetween ? 'between members' : 'across a crash'}: the run is different when each start of a member has its own`,
      divergence.sentence,
      named.every(({ name }) => /^globalThis[.[]/.test(name))
        ? `members share the globals of the test. To give each its own, ${GLOBAL_REMEDY}`
        : `members share the modules of the test. To give each its own, ${this.remedy}`,
    ].join('\n')
    return { check: SHARED_STATE_CHECK, message, at, ...(node !== undefined && { node }) }
  }

  private run(
    { seed, plan, parts }: SharingTrial,
    owner: IsolationScope,
    separate = this.slots,
    trace = false,
  ): Promise<RunResult> {
    this.common = new Map()
    this.current = new Map()
    this.separate = owner === 'all' ? [] : separate
    const members = new Map<string, SavedVariables>()
    const made = (env: Env): object => {
      if (owner === 'start' || !members.has(env.id)) members.set(env.id, new Map())
      return this.withValues(createProcess(parts.servers.process, env), members.get(env.id)!)
    }
    const servers = { ...parts.servers, process: Object.assign(made, parts.servers.process) }
    const ofShared = this.subject.parts.story ? 'without-story' : 'altered-checks'
    const scenario = withExemption(this.subject.scenario, owner === 'all' ? ofShared : 'altered-system')
    const subject = { ...this.subject, scenario, parts: { ...parts, servers } }
    const options = { quiet: true, outsideModel: true, watchesClosely: true, placesOfCalls: true, trace }
    return runInOwnMacrotasks(() => simulate(subject, plan, seed, options), this)
  }

  /** Wraps a node's `act` method, through which all its code runs, so that the node's private variable values are swapped in first. */
  private withValues(process: object, values: SavedVariables): object {
    if (!isHosted(process)) return process
    const act = process.act.bind(process)
    const value = (work: () => unknown): unknown => {
      if (this.current !== values) for (const slot of this.separate) swapVariable(slot, this.current, values)
      this.current = values
      return act(work)
    }
    return Object.defineProperty(process, 'act', { value })
  }
}

/** Saves a variable's value in `from`, and restores its value from `to`. */
function swapVariable(slot: RestorableVariable, from: SavedVariables, to: SavedVariables): void {
  if (!(from.get(slot) ?? slot.first).isSame()) from.set(slot, slot.save())
  const next = to.get(slot) ?? slot.first
  if (!next.isSame()) next.restore()
}

const LOAD_MODULE_REMEDY =
  "replace the static import by a line in the function of cluster: const { Server } = await loadModule(() => import('./server.js'))"

const GLOBAL_REMEDY =
  'set it only in a module that each member loads with loadModule, and do not import that module in the test'

function describeVariable({ name, file }: VariableLabel): string {
  const [, inPackage] = /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file ?? '') ?? []
  const place = inPackage === undefined ? file?.split('/').at(-1) : `the package ${inPackage}`
  return place ? `${name} of ${place}` : name
}

const formatVariables = (all: readonly VariableLabel[]): string =>
  [...new Set(all.map(describeVariable))].slice(0, 3).join(', ')

const formatVariablesWithVerb = (all: readonly VariableLabel[], singular: string, plural: string): string =>
  `${formatVariables(all)} ${new Set(all.map(describeVariable)).size === 1 ? singular : plural}`
