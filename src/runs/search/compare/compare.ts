import type { OptionRule } from '../../../engine/input/parse-options.js'
import { run, type RunResult } from '../../run/index.js'
import { getFixedSettings } from '../../scenario/fixed-settings.js'
import { configure, type Parameters, type Scenario } from '../../scenario/index.js'
import { InputError } from '../../../engine/input/index.js'
import {
  functionRule,
  applyOptionRules,
  VARIANT_OPTION_RULES,
  optionalRule,
  requiredRule,
  runCountRule,
  signalRule,
  integerRule,
} from '../../run/option-rules.js'
import { checkScenario } from '../../scenario/scenario.js'
import { chosen, type Strategy } from '../../run/strategies/index.js'
import { StrategyRunner } from '../../run/run.js'
import type { Signal } from '../campaign.js'
import { type ConsistencyLevel, consistencyLevels } from './levels.js'
import { type Answered, measureRun, type Reach, type RunMeasures } from './measure-run.js'
import { instantiateScenario } from '../../run/scenario-instance.js'

/** The cost of an operation in the first seed, without faults and before the recovery phase. @public */
export interface Cost {
  /** The messages beyond those of a run without operations, divided by the operations that have begun. */
  readonly messages: number
  /** The median duration of the successful operations, ms. */
  readonly wait: number
}

/**
 * Measures the cost of operations. It runs a seed without faults twice, with and without client operations, so that heartbeats do not
 * count. The recovery phase is left out: it has requests of its own, and may disconnect servers.
 */
async function measureOperationCost(
  scenario: Scenario,
  seed: number,
  parameters: Parameters,
): Promise<Cost | undefined> {
  const options = { seed, parameters, trace: true, quiet: true }
  const { plan } = await run(scenario, { ...options, strategy: 'swarm', trace: false })
  const parts = scenario.options(configure(scenario, parameters))
  const { duration } = parts
  const faults = getFixedSettings(parts)
  const asking = await run(scenario, { ...options, plan: { operations: plan.operations, faults } })
  const idle = await run(scenario, { ...options, plan: { operations: [], faults } })
  // A run that has ended early does not show the cost of operations.
  const isCutShort = ({ verdict, virtualMs }: RunResult): boolean =>
    verdict !== 'pass' && virtualMs < duration
  if (asking.verdict === 'fail' || isCutShort(asking) || isCutShort(idle)) return undefined
  const begun = asking.history.filter(({ invoked }) => invoked < duration)
  const waits = begun
    .flatMap(({ outcome, invoked, completed }) =>
      outcome === 'ok' && completed! <= duration ? [completed! - invoked] : [],
    )
    .sort((a, b) => a - b)
  if (waits.length === 0) return undefined
  return {
    messages: (countSentMessages(asking, duration) - countSentMessages(idle, duration)) / begun.length,
    wait: (waits[(waits.length - 1) >> 1] + waits[waits.length >> 1]) / 2,
  }
}

function countSentMessages({ trace }: RunResult, before: number): number {
  let sent = 0
  for (const { kind, node, peer, at } of trace!) if (kind === 'send' && node !== peer && at < before) sent++
  return sent
}

/** Options of `compare`. @public */
export interface CompareOptions {
  /** The name of the parameter whose values are compared. */
  readonly by: string
  /** The parameter values to compare. Default: the choices that the scenario defines. */
  readonly values?: readonly Parameters[string][]
  /** The number of seeds for each value. */
  readonly seeds: number
  /** The first seed. Default: 0. */
  readonly from?: number
  /** The values of the scenario parameters that are not compared. */
  readonly parameters?: Parameters
  /** The strategy that generates faults. Default: `swarm`, which does not change the operations of the workload. */
  readonly strategy?: Strategy | string
  /** The maximum response time that counts as in time, ms. Default: 500. */
  readonly within?: number
  /** Called after each run with the number of completed runs, and awaited. */
  readonly onRun?: (runs: number) => void | Promise<void>
  readonly signal?: Signal
}

const COMPARE_OPTION_RULES: Record<keyof CompareOptions, OptionRule> = {
  by: requiredRule('the name of a parameter', (found) => typeof found === 'string'),
  values: optionalRule('an array of values', Array.isArray),
  seeds: runCountRule(1),
  from: integerRule(0),
  parameters: VARIANT_OPTION_RULES.parameters,
  strategy: VARIANT_OPTION_RULES.strategy,
  within: optionalRule(
    'a positive number of milliseconds',
    (found) => typeof found === 'number' && found > 0,
  ),
  onRun: functionRule,
  signal: signalRule,
}

/** The result of a scenario with one value of the parameter. @public */
export interface Side {
  readonly value: Parameters[string]
  readonly runs: number
  readonly passed: number
  readonly failed: number
  /** The number of runs that violated each check. Checks without violations are absent. */
  readonly violated: Readonly<Record<string, number>>
  /** The planned operations that succeeded in time, under faults, grouped by how many servers the client could reach. */
  readonly answered: Readonly<Partial<Record<Reach, Answered>>>
  /** For each consistency level, the number of runs that satisfied it (`kept`) and in which it could be checked (`judged`). */
  readonly levels: Readonly<
    Partial<Record<ConsistencyLevel, { readonly kept: number; readonly judged: number }>>
  >
  /** The successful reads among the planned operations; 0 if stale reads cannot be recognised. */
  readonly reads: number
  /** The age of each stale read, ms, in ascending order. */
  readonly stale: readonly number[]
  /** The cost of an operation; absent if no client got a response, or if a check is violated without any fault. */
  readonly cost?: Cost
  /** The example run to display. It has the same seed for each compared value. */
  readonly shown: RunMeasures
}

/** The results for all compared parameter values. @public */
export interface Comparison {
  readonly scenario: string
  readonly by: string
  readonly within: number
  readonly seeds: number
  readonly from: number
  readonly sides: readonly Side[]
}

/**
 * Runs a scenario with the same seeds for each value of one parameter, and measures what clients see: availability, consistency,
 * and the cost of an operation.
 *
 * @throws InputError for an unknown or invalid option
 *
 * @example
 * ```ts
 * import { compare } from 'seedbed/search'
 * import { paxosRegisters } from 'seedbed/scenarios'
 * const { sides } = await compare(paxosRegisters, { by: 'servers', values: [3, 5], seeds: 2 })
 * sides.map(({ passed }) => passed) // => [2, 2]
 * ```
 * @public
 */
export async function compare(scenario: Scenario, given: CompareOptions): Promise<Comparison> {
  checkScenario(scenario)
  const options = applyOptionRules('compare', given, COMPARE_OPTION_RULES)
  const { by, seeds, from = 0, within = 500, parameters = {} } = options
  const values = options.values ?? scenario.choices?.[by]
  if (values === undefined || values.length < 2)
    throw new InputError(by, `give two values or more to compare, such as ${by}=${scenario.parameters[by]},…`)
  const subjects = values.map((value) =>
    instantiateScenario(scenario, { parameters: { ...parameters, [by]: value } }),
  )
  const strategy = chosen(options.strategy ?? 'swarm')
  const runners = subjects.map(
    ({ parameters: set }) =>
      new StrategyRunner(() => instantiateScenario(scenario, { parameters: set }), strategy, true),
  )
  const measured: RunMeasures[][] = values.map(() => [])
  // Iterate over seeds first, so that an interrupted comparison has run the same seeds for each value.
  for (let run = 0; run < seeds && (run === 0 || !options.signal?.aborted); run++) {
    for (const [side, runner] of runners.entries()) {
      const result = await runner.run(from + run, { quiet: true })
      measured[side].push(measureRun(result, subjects[side].parts, within))
      await options.onRun?.(run * values.length + side + 1)
    }
  }
  const shown = findWorstRun(measured)
  const sides: Side[] = []
  for (const [side, { parameters: set }] of subjects.entries()) {
    const cost = await measureOperationCost(scenario, from, set)
    sides.push({
      value: set[by],
      ...sumMeasures(measured[side]),
      ...(cost && { cost }),
      shown: measured[side][shown],
    })
  }
  return { scenario: scenario.name, by, within, seeds, from, sides }
}

function sumMeasures(runs: readonly RunMeasures[]): Omit<Side, 'value' | 'cost' | 'shown'> {
  const answered: Partial<Record<Reach, Answered>> = {}
  const levels: Partial<Record<ConsistencyLevel, { kept: number; judged: number }>> = {}
  const violated: Record<string, number> = {}
  for (const one of runs) {
    for (const check of one.violated) violated[check] = (violated[check] ?? 0) + 1
    for (const reach of ['all', 'majority', 'minority'] as const) {
      const more = one.answered[reach]
      const { wanted, answered: sofar } = answered[reach] ?? { wanted: 0, answered: 0 }
      if (more) answered[reach] = { wanted: wanted + more.wanted, answered: sofar + more.answered }
    }
    for (const level of consistencyLevels) {
      const kept = one.levels[level]
      if (kept === undefined) continue
      const of = (levels[level] ??= { kept: 0, judged: 0 })
      of.judged++
      if (kept) of.kept++
    }
  }
  return {
    runs: runs.length,
    passed: runs.filter(({ verdict }) => verdict === 'pass').length,
    failed: runs.filter(({ verdict }) => verdict === 'fail').length,
    violated,
    answered,
    levels,
    reads: runs.reduce((sum, { reads }) => sum + reads, 0),
    stale: runs.flatMap(getStaleReadAges).sort((a, b) => a - b),
  }
}

const getStaleReadAges = ({ wanted }: RunMeasures): number[] => wanted.flatMap(({ behind }) => behind ?? [])

/** Returns the index of the run with the most stale reads and late responses, over all compared values. */
function findWorstRun(measured: readonly (readonly RunMeasures[])[]): number {
  const badOperations = (run: number): number =>
    measured.reduce((sum, { [run]: one }) => {
      const unanswered = one.wanted.filter(({ inTime }) => !inTime).length
      return sum + Math.min(unanswered, 20) + Math.min(2 * getStaleReadAges(one).length, 20)
    }, 0)
  return measured[0].reduce((best, _, run) => (badOperations(run) > badOperations(best) ? run : best), 0)
}
