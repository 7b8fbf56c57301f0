import { at, type Fault, type Written } from '../../engine/faults/index.js'
import { isHosting } from '../../engine/kernel/index.js'
import { drawPlan } from '../run/plan.js'
import { run } from '../run/run.js'
import { configure, type Mutant, type Parameters, type Scenario, serverIds } from '../scenario/index.js'
import { type Failure, failureOf } from './failure.js'

/** A disturbance of one node that every service should survive. */
interface Outage {
  readonly name: string
  /** Returns its faults. `time` is a quarter of the run, ms. */
  readonly faults: (node: string, time: number, others: readonly string[]) => readonly (Fault | Written)[]
}

/** The time that an outage lasts, ms. */
const LASTING = 2000

const outages: readonly Outage[] = [
  { name: 'is down at the start', faults: (node) => [at(0).fault('exit', { node, restartAfter: LASTING })] },
  {
    name: 'is killed and restarted',
    faults: (node, time) => [at(time).fault('exit', { node, restartAfter: 500 })],
  },
  {
    name: 'is stopped and restarted',
    faults: (node, time) => [at(time).fault('stop', { node, grace: 1000, restartAfter: 100 })],
  },
  { name: 'loses its machine', faults: (node, time) => [at(time).crash(node, { restartAfter: LASTING })] },
  {
    name: 'restarts with an empty disk',
    faults: (node, time) => [at(time).fault('new-disk', { node }).lasting(LASTING)],
  },
  {
    name: 'moves to another address',
    faults: (node, time) => [at(time).fault('new-address', { node, restartAfter: 500 })],
  },
  {
    name: 'has its connections reset',
    faults: (node, time) => [1, 2, 3].map((n) => at(n * time).fault('reset-connections', { node })),
  },
  {
    name: 'refuses connections',
    faults: (node, time) => [at(time).fault('refuse-connections', { node }).lasting(LASTING)],
  },
  {
    name: 'is cut off',
    faults: (node, time, others) =>
      others.length === 0 ? [] : [at(time).partition([node], others).lasting(LASTING)],
  },
  {
    name: 'answers slowly',
    faults: (node, time) => [
      { at: time, until: 3 * time, fault: 'latency', from: [node], extra: { model: 'constant', ms: 1000 } },
    ],
  },
  {
    name: 'cannot look up names',
    faults: (node, time) => [at(time).fault('dns-failure', { node }).lasting(LASTING)],
  },
  {
    name: 'has its clock set back',
    faults: (node, time) => [at(time).fault('clock-jump', { node, by: -60_000 })],
  },
  {
    name: 'has a slow disk',
    faults: (node, time) => [at(time).fault('disk-slow', { node, by: 200 }).lasting(LASTING)],
  },
]

/** The result of an outage of one node. @public */
export interface OutageResult {
  /** The outage, such as `is killed and restarted`. */
  readonly outage: string
  readonly node: string
  readonly verdict: 'pass' | 'fail' | 'undecided'
  /** Set if the outage has not affected the node, so that a pass says nothing. */
  readonly isNotApplied?: true
  /** Its failure file, unless the run passed. */
  readonly failure?: Failure
}

/**
 * Runs the standard outages of a scenario with programs: for each server and each outage, the requests of seed 0 without other faults. Returns an empty list for
 * other scenarios.
 *
 * @example
 * ```ts
 * import { runOutages } from 'seedbed/search'
 * import { raftKv } from 'seedbed/scenarios'
 * await runOutages(raftKv) // => []
 * ```
 * @public
 */
export async function runOutages(
  scenario: Scenario,
  options: {
    readonly parameters?: Parameters
    readonly mutant?: Mutant
    /** Ends the remaining runs. */
    readonly signal?: { readonly aborted: boolean }
    /** Called before each run. */
    readonly onRun?: (of: { readonly outage: string; readonly node: string }) => void
  } = {},
): Promise<readonly OutageResult[]> {
  const { mutant, signal, onRun } = options
  const parameters = configure(scenario, options.parameters ?? {})
  const parts = scenario.options(parameters)
  if (!isHosting(parts.servers.process)) return []
  const { operations } = drawPlan(parts, 0)
  const nodes = serverIds(parts)
  const results: OutageResult[] = []
  for (const outage of outages)
    for (const node of nodes) {
      if (signal?.aborted) return results
      onRun?.({ outage: outage.name, node })
      const others = nodes.filter((other) => other !== node)
      const faults = outage.faults(node, parts.duration / 4, others) as readonly Fault[]
      const plan = { faults: faults.filter((fault) => fault.at < parts.duration), operations }
      const kept = { seed: 0, parameters, plan, outsideModel: true, quiet: true, ...(mutant && { mutant }) }
      const { verdict, faults: counts } = await run(scenario, kept)
      const isNotApplied = Object.values(counts).every(({ effective }) => effective === 0)
      const failure =
        verdict === 'pass'
          ? undefined
          : failureOf(await run(scenario, { ...kept, trace: true }), scenario.name)
      results.push({
        outage: outage.name,
        node,
        verdict,
        ...(isNotApplied && { isNotApplied }),
        ...(failure && { failure }),
      })
    }
  return results
}
