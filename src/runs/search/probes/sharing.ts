import { createProcess, type Env } from '../../../engine/kernel/index.js'
import { listGlobalObjects } from '../../../engine/kernel/guard/test-globals.js'
import { isHosting } from '../../../engine/kernel/process.js'
import { drawPlan } from '../../run/plan.js'
import type { Plan, RunResult } from '../../run/index.js'
import { run } from '../../run/run.js'
import { configure, serverIds, type Parameters, type Scenario } from '../../scenario/index.js'
import { findDivergence } from './divergence.js'
import { OuterStateSnapshot, type Outliving } from '../reflection/outer-state.js'
import { replaceServerFactory } from '../../scenario/factory-traits.js'

export const SHARED_STATE_CHECK = 'shared-state'

/** Two servers that depend on variables they share. @internal */
export interface Sharing {
  readonly seed: number
  /** The names of two servers that affect each other through shared variables. */
  readonly nodes: readonly [string, string]
  /** The variables that change in a run. Some of them may have no effect. */
  readonly variables: readonly Outliving[]
  /** The virtual time at which the run first differs from one in which each server has its own variables, ms. */
  readonly at: number
  /** A message that describes the first event that differs between the runs with shared and with separate variables. */
  readonly sentence: string
}

/** Options of `findSharing`. @internal */
export interface SharingOptions {
  /** The seeds to run until one of them shows a difference. */
  readonly seeds: readonly number[]
  readonly parameters: Parameters
}

/** The number of events to compare in each run. If servers depend on a shared variable, a difference appears early. */
const MAX_EVENTS = 10_000
/** The total numbers of events and of module loads after which servers without a difference count as independent. */
const SHARING_LIMITS = { events: 200_000, loads: 150 }
/** The maximum number of module instances for servers. Additional servers share the instances of the first ones. */
const MAX_MODULE_INSTANCES = 8

/**
 * Checks whether servers depend on variables that they share, such as a Map beside their class. If a run changes such a variable, it is run again
 * with separate modules for each server. Caches, and counters that only checks read, also change but cause no difference.
 *
 * @param known - the scenario as it was loaded first; it is not run
 * @param load - loads the scenario again, with new instances of all modules of the user
 * @returns undefined when they do not depend on any
 * @internal
 */
export async function findSharing(
  known: Scenario,
  load: () => Promise<Scenario>,
  { seeds, parameters }: SharingOptions,
): Promise<Sharing | undefined> {
  const { servers: asked } = known.options(parameters)
  // Nothing can be shared with only one server, or between real programs, which each load their own copy of every module.
  if (asked.count < 2 || isHosting(asked.process)) return undefined
  const scenario = await load()
  const parts = scenario.options(configure(scenario, parameters))
  const servers = serverIds(parts)
  const outer = OuterStateSnapshot.take(scenario, parameters)
  const globals = listGlobalObjects().map(([key, value]) => [key, OuterStateSnapshot.of({ value })] as const)
  const runs = new ReloadingRunner(load, parameters)
  await runs.run(drawPlan(parts, seeds[0]), seeds[0], { scenario })
  runs.changedGlobals = globals.flatMap(([key, state]) => (state?.changed().length ? [key] : []))
  const variables = outer?.changed() ?? []
  if (outer !== undefined && variables.length === 0) return undefined
  for (const seed of seeds) {
    if (runs.events > SHARING_LIMITS.events || runs.loads > SHARING_LIMITS.loads) break
    const found = await compareSharedAndIsolated(runs, servers, drawPlan(parts, seed), seed)
    if (found !== undefined) return { seed, variables, ...found }
  }
  return undefined
}

/** Compares a run whose servers share their modules with one in which each has its own. */
async function compareSharedAndIsolated(
  runs: ReloadingRunner,
  servers: readonly string[],
  plan: Plan,
  seed: number,
): Promise<Pick<Sharing, 'nodes' | 'at' | 'sentence'> | undefined> {
  const apart = servers.map((_id, server) => server % MAX_MODULE_INSTANCES)
  const digest = async (groups?: readonly number[]): Promise<string> =>
    (await runs.run(plan, seed, { groups })).digest
  const shared = await digest()
  const own = await digest(apart)
  if (shared === own) return undefined
  const one = await runs.run(plan, seed, { trace: true })
  const other = await runs.run(plan, seed, { groups: apart, trace: true })
  // If the runs do not repeat, the difference proves nothing about sharing: a module may behave differently each time it is loaded.
  if (one.digest !== shared || other.digest !== own) return undefined
  const divergence = findDivergence(one.trace!, other.trace!)!
  const { at, node } = (divergence.one ?? divergence.other)!
  const first = Math.max(0, servers.indexOf(node ?? ''))
  for (const [second, group] of apart.entries()) {
    if (group === apart[first]) continue
    const paired = apart.map((of) => (of === group ? apart[first] : of))
    if ((await digest(paired)) !== own)
      return { nodes: [servers[first], servers[second]], at, sentence: divergence.sentence }
  }
  return undefined
}

interface ModuleInstanceOptions {
  /** The scenario to run. Default: a new instance. */
  readonly scenario?: Scenario
  /** A group number for each server. Servers of one group share their modules. Default: all servers and clients share them. */
  readonly groups?: readonly number[] | undefined
  readonly trace?: boolean
}

/** Runs plans without checks, because checks may depend on variables of their modules. */
class ReloadingRunner {
  /** The total number of events. */
  events = 0

  /** The number of times the modules were loaded. */
  loads = 0

  /** The globals whose objects a run changes. Each load must create its own, although the module may reuse one that exists. */
  changedGlobals: readonly (string | symbol)[] = []

  constructor(
    private readonly instance: () => Promise<Scenario>,
    private readonly parameters: Parameters,
  ) {}

  private async load(): Promise<Scenario> {
    this.loads++
    const before = this.changedGlobals.map((key) => [key, Reflect.get(globalThis, key) as unknown] as const)
    for (const [key] of before) Reflect.deleteProperty(globalThis, key)
    return this.instance().finally(() => {
      // Packages are not loaded again, so their globals must return.
      for (const [key, value] of before) if (!(key in globalThis)) Reflect.set(globalThis, key, value)
    })
  }

  async run(
    plan: Plan,
    seed: number,
    { scenario, groups = [], trace = false }: ModuleInstanceOptions,
  ): Promise<RunResult> {
    const { parameters } = this
    const main = scenario ?? (await this.load())
    const others = new Map<number, Scenario>()
    for (const group of groups) if (!others.has(group)) others.set(group, await this.load())
    const options: Scenario['options'] = (given) => {
      const parts = main.options(given)
      const factories = new Map([...others].map(([group, of]) => [group, of.options(given).servers.process]))
      const ids = serverIds(parts)
      const process = (env: Env) =>
        createProcess(factories.get(groups[ids.indexOf(env.id)]) ?? parts.servers.process, env)
      const servers = replaceServerFactory(parts.servers, process)
      return { ...parts, servers, checks: [], sometimes: [], limits: { events: MAX_EVENTS } }
    }
    const result = await run(
      { ...main, options },
      { seed, parameters, plan, outsideModel: true, trace, quiet: true },
    )
    this.events += result.events
    return result
  }
}
