import { type Env, type Process, type ProcessFactory, RandomStream } from '../../../engine/kernel/index.js'
import { findNondeterministicCall } from '../../../engine/kernel/guard/saved-calls.js'
import { getClusterMetadata } from '../../../engine/kernel/member-state.js'
import { createProcess } from '../../../engine/kernel/process.js'
import {
  type Mutant,
  type Parameters,
  type Scenario,
  type ScenarioOptions,
  applyMutant,
} from '../../scenario/index.js'
import type { Plan, RunResult } from '../../run/index.js'
import { checkScenario } from '../../scenario/scenario.js'
import { run, type RunOptions } from '../../run/run.js'
import { describeFirstDifference, type Divergence, findDivergence } from './divergence.js'
import { outlives } from './confirm.js'
import { OuterStateSnapshot, type Outliving } from '../reflection/outer-state.js'
import { SharedStateDetector } from './shared-objects.js'
import { getHosting } from '../../run/hosting.js'
import { replaceServerFactory } from '../../scenario/factory-traits.js'

/** A random number that a process has drawn. */
interface RandomDraw {
  readonly node: string
  /** The name of the stream in the process. */
  readonly stream: string
  readonly n: number
  readonly incarnation: number
}

/** Records the random numbers that each process draws, in the order of the whole run. */
class RandomDrawLog {
  readonly draws: RandomDraw[] = []
  /**
   * The `env` objects of processes, which the search for shared objects skips. Their prototypes are included, to recognise proxies of
   * them.
   */
  readonly environments = new WeakSet<object>()
  private readonly incarnations = new Map<string, number>()

  /** Returns the scenario options with processes whose random draws are recorded. Nothing else differs. */
  watched(parts: ScenarioOptions): ScenarioOptions {
    const { servers, clients } = parts
    return {
      ...parts,
      servers: replaceServerFactory(servers, this.factory(servers.process)),
      ...(clients && { clients: { ...clients, process: this.factory(clients.process) } }),
    }
  }

  private factory(of: ProcessFactory): ProcessFactory {
    const watched = (env: Env): Process => {
      const incarnation = (this.incarnations.get(env.id) ?? 0) + 1
      this.incarnations.set(env.id, incarnation)
      const logged = new Set<RandomStream>()
      const { draws } = this
      const unlogged = env.random.bind(env)
      const random = (name: string): RandomStream => {
        const stream = unlogged(name)
        if (logged.has(stream)) return stream
        logged.add(stream)
        stream.next = () => {
          draws.push({ node: env.id, stream: name, n: stream.drawn, incarnation })
          return RandomStream.prototype.next.call(stream)
        }
        return stream
      }
      // A process may wrap its environment in a proxy. A proxy must return the original value of a field that cannot change, so the field
      // stays writable.
      Object.defineProperty(env, 'random', { value: random, configurable: true, writable: true })
      this.environments
        .add(env)
        .add(env.disk)
        .add(Object.getPrototypeOf(env) as object)
      return createProcess(of, env)
    }
    // Copy the properties of the original process factory. Checks need its cluster metadata to skip a node that is still starting.
    return getClusterMetadata(of)?.starts.length ? Object.assign(watched, of) : watched
  }
}

/** Describes the first draw that only one of two runs made. */
function describeDifferingDraw(one: readonly RandomDraw[], other: readonly RandomDraw[]): string | undefined {
  for (let i = 0; i < Math.max(one.length, other.length); i++) {
    const a = one[i]
    const b = other[i]
    if (a !== undefined && b !== undefined && describeDraw(a) === describeDraw(b)) continue
    const drawn = (draw: RandomDraw | undefined): string =>
      draw === undefined ? 'nothing more' : describeDraw(draw)
    return `their draws part, too: the first drew ${drawn(a)}, the second ${drawn(b)}`
  }
  return undefined
}

function describeDraw({ node, stream, n, incarnation }: RandomDraw): string {
  const restartText = incarnation === 1 ? '' : ` after restart ${incarnation - 1}`
  return `number ${n} of ${node}'s stream "${stream}"${restartText}`
}

/** Options of `verifyRun`: the options of `run` that determine the run. @public */
export interface VerifyOptions {
  readonly seed: number
  readonly parameters?: Parameters
  readonly strategy?: RunOptions['strategy']
  readonly plan?: Plan
  readonly mutant?: Mutant
  readonly outsideModel?: boolean
}

/** Whether a run depends only on its seed. @public */
export interface Verification {
  readonly deterministic: boolean
  /** The reasons why the run is not deterministic, the clearest first. */
  readonly reasons: readonly string[]
  /** The first difference between the two runs, if there is one. */
  readonly divergence?: Divergence
  /** The first run, with a trace. */
  readonly result: RunResult
}

/**
 * Tests whether a seed is deterministic: runs it twice, with another seed in between, and compares all events. It reports differences,
 * state that nodes share, and forbidden calls such as `Date.now()` in handlers, even through a reference saved before the run.
 *
 * @throws InputError for an invalid seed, parameter or plan
 *
 * @example
 * ```ts
 * import { verifyRun } from 'seedbed/search'
 * import { shop } from 'seedbed/scenarios'
 * const { deterministic } = await verifyRun(shop, { seed: 7 })
 * deterministic // => true
 * ```
 * @public
 */
export async function verifyRun(scenario: Scenario, options: VerifyOptions): Promise<Verification> {
  checkScenario(scenario)
  const { result, shared, divergence, differences } = await runTwice(scenario, options)
  const isSuspected =
    differences.length > 0 ||
    (OuterStateSnapshot.latest(scenario, options.parameters)?.reachesSaved === true &&
      !getHosting(scenario.options(result.parameters)).isIsolated)
  const call = isSuspected
    ? await findNondeterministicCall(() => run(scenario, { ...options, quiet: true }))
    : undefined
  const reasons = [
    ...result.violations.flatMap(({ check, message }) => (check === 'determinism' ? message : [])),
    ...(call?.byHandler ? [call.sentence] : []),
    ...shared.sentences,
    ...differences,
  ]
  return { deterministic: reasons.length === 0, reasons, ...(divergence && { divergence }), result }
}

/** The first of two runs of a seed, and how the second one differs. */
interface ComparedRuns extends InstrumentedRun {
  readonly divergence: Divergence | undefined
  readonly differences: readonly string[]
}

/** Runs a seed twice with a trace, the second time after a run of another seed. */
export async function runTwice(scenario: Scenario, options: VerifyOptions): Promise<ComparedRuns> {
  const outer = OuterStateSnapshot.latest(scenario, options.parameters)
  const one = await runInstrumented(scenario, options)
  await run(scenario, { ...options, seed: pickOtherSeed(options.seed), quiet: true })
  const two = await runInstrumented(scenario, options)
  const divergence = findDivergence(one.result.trace!, two.result.trace!)
  return {
    ...one,
    divergence,
    differences: describeDifferences(one, two, divergence, () => outer?.changed() ?? []),
  }
}

interface InstrumentedRun {
  readonly result: RunResult
  readonly log: RandomDrawLog
  readonly shared: SharedStateDetector
}

async function runInstrumented(
  scenario: Scenario,
  { mutant, ...options }: VerifyOptions,
): Promise<InstrumentedRun> {
  const log = new RandomDrawLog()
  const shared = new SharedStateDetector(log.environments)
  const watched: Scenario = {
    ...scenario,
    options(parameters) {
      const own = scenario.options(parameters)
      const parts = log.watched(mutant ? applyMutant(own, mutant) : own)
      return { ...parts, checks: [...parts.checks, shared.check()] }
    },
  }
  const result = await run(watched, { ...options, trace: true, quiet: true })
  return { result: mutant ? { ...result, mutant: mutant.name } : result, log, shared }
}

/** Returns the reason why two runs of one seed differ. */
function describeCause(outliving: readonly Outliving[]): string {
  return outliving.length > 0
    ? outlives(outliving)
    : 'something outlives a run (a variable outside of its processes), or is decided by more than the seed'
}

/** Describes the difference between two runs of one seed. */
function describeDifferences(
  one: InstrumentedRun,
  two: InstrumentedRun,
  divergence: Divergence | undefined,
  outliving: () => readonly Outliving[],
): string[] {
  const plans = describeFirstDifference(toPlainJson(one.result.plan), toPlainJson(two.result.plan))
  if (plans !== undefined)
    return [`the seed does not decide the plan: ${plans}; the nemesis or the workload draws from elsewhere`]
  if (divergence !== undefined) {
    const draws = describeDifferingDraw(one.log.draws, two.log.draws)
    return [
      [divergence.sentence, ...(draws === undefined ? [] : [draws]), describeCause(outliving())].join('; '),
    ]
  }
  const verdicts = describeFirstDifference(pickVerdictFields(one.result), pickVerdictFields(two.result))
  if (verdicts !== undefined) {
    const left = outliving()
    const why = left.length === 0 ? '' : `: ${outlives(left)}`
    return [`the same events are judged differently: ${verdicts}; a check is at fault${why}`]
  }
  return []
}

function pickVerdictFields({ verdict, violations, reached }: RunResult): unknown {
  return toPlainJson({
    verdict,
    violations: violations.map(({ check, message }) => ({ check, message })),
    reached,
  })
}

function toPlainJson(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value))
}

function pickOtherSeed(seed: number): number {
  return seed === 0 ? 1 : seed - 1
}
