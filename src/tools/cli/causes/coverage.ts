import type { Profiler } from 'node:inspector'
import { Session } from 'node:inspector/promises'
import { type Check, run, type Scenario } from 'seedbed'
import { seedPlanner } from '../../../runs/search/internal.js'
import { cannotRun } from '../../files/bad-input.js'
import { loaded, type Subject } from '../../load/subject.js'
import { ScriptUnderTest } from './scripts.js'

/** A run to repeat. */
export interface RunToRepeat {
  readonly seed: number
  /** The time of the run's violation, in ms. Code that runs later cannot have caused it. */
  readonly until?: number | undefined
}

export interface CoverageTask extends Subject {
  readonly runs: readonly RunToRepeat[]
}

/** Maps each function that a run called to the start and end offsets of its unexecuted ranges. */
export type CoveredFunctions = Record<string, readonly (readonly [number, number])[]>

export interface BranchCoverage {
  readonly runs: readonly CoveredFunctions[]
  /** For each function, maps the offsets of its start and of its unexecuted ranges to source locations. */
  readonly places: Record<string, Record<number, string>>
}

/**
 * Repeats runs without their checks, and records which code under test each of them runs. It is called in a new process without V8's optimizer,
 * because V8 does not report all calls of optimized functions.
 */
export async function recordCoverage({ runs, ...subject }: CoverageTask): Promise<BranchCoverage> {
  const recorder = await CoverageRecorder.start()
  const { scenario, strategy, ...options } = await loaded(subject)
  const planOf = seedPlanner(scenario, { ...options, strategy })
  const all: CoveredFunctions[] = []
  // The first run is repeated, because it also loads modules.
  for (const { seed, until } of [runs[0], ...runs]) {
    const plan = await planOf(seed).catch(cannotRun(seed))
    await recorder.take()
    await run(disableChecks(scenario, until), { ...options, seed, plan, quiet: true }).catch(cannotRun(seed))
    all.push(await recorder.take())
  }
  return { runs: all.slice(1), places: await recorder.places() }
}

/**
 * Replaces the checks by stubs that only stop the run at `until`. Otherwise the code that reports a violation would be the top
 * suspect, because it runs in every failure.
 */
function disableChecks(scenario: Scenario, until = Infinity): Scenario {
  const idle = ({ name, fairPhase }: Check): Check => ({
    name,
    ...(fairPhase !== undefined && { fairPhase }),
    monitor: (view) => ({
      changed: () => (view.now() > until ? 'the violation has occurred' : undefined),
      waits: () => false,
    }),
  })
  return {
    ...scenario,
    options(parameters) {
      const parts = scenario.options(parameters)
      return { ...parts, checks: parts.checks.map(idle), sometimes: [] }
    },
  }
}

interface RecordedFunction {
  readonly script: ScriptUnderTest
  readonly scriptId: string
  readonly name: string
  readonly offsets: Set<number>
}

/** Reads the counters that V8 keeps for each function and branch. */
class CoverageRecorder {
  private readonly scripts = new Map<string, ScriptUnderTest | undefined>()
  private readonly functions = new Map<string, RecordedFunction>()

  private constructor(private readonly session: Session) {}

  /** Only code that is loaded after this call gets counters. */
  static async start(): Promise<CoverageRecorder> {
    const session = new Session()
    session.connect()
    await session.post('Profiler.enable')
    await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true })
    return new CoverageRecorder(session)
  }

  /** Returns the coverage collected since the previous call. */
  async take(): Promise<CoveredFunctions> {
    const { result } = await this.session.post('Profiler.takePreciseCoverage')
    return Object.fromEntries(result.flatMap((coverage) => Object.entries(this.callsIn(coverage))))
  }

  private callsIn({ url, scriptId, functions }: Profiler.ScriptCoverage): CoveredFunctions {
    if (!this.scripts.has(url)) this.scripts.set(url, ScriptUnderTest.at(url))
    const script = this.scripts.get(url)
    const calls: CoveredFunctions = {}
    if (script === undefined) return calls
    for (const { functionName: name, ranges } of functions) {
      const [{ startOffset: start, count: called }] = ranges
      if (called === 0) continue
      const key = `${url}:${start}`
      const skipped = ranges.filter(({ count }) => count === 0)
      const seen = this.functions.get(key) ?? { script, scriptId, name, offsets: new Set([start]) }
      for (const { startOffset } of skipped) seen.offsets.add(startOffset)
      this.functions.set(key, seen)
      calls[key] = skipped.map(({ startOffset, endOffset }) => [startOffset, endOffset])
    }
    return calls
  }

  async places(): Promise<BranchCoverage['places']> {
    await this.session.post('Debugger.enable')
    const places: BranchCoverage['places'] = {}
    for (const [key, { script, scriptId, name, offsets }] of this.functions) {
      const { scriptSource: code } = await this.session.post('Debugger.getScriptSource', { scriptId })
      const within = /^[\w$#]/.test(name) ? ` in ${name}` : ''
      places[key] = Object.fromEntries([...offsets].map((at) => [at, script.placeOf(code, at) + within]))
    }
    return places
  }
}
