/** Chooses the client load after the faults, and compares its success rate with that of a run without faults. */
import type { Violation } from '../../checks/check/index.js'
import { showValue } from '../../checks/check/values.js'
import type { Operation } from '../../checks/history/index.js'
import { withCode } from '../../engine/input/index.js'
import type { ScenarioOptions } from '../scenario/index.js'
import { furtherRequestsOf } from '../scenario/workload.js'
import { hostingOf } from './hosting.js'
import { ALL, type LoadOrder, NEEDS_ADDED_REQUESTS, type Successes, type Unrecovered } from './load.js'
import { type Outcome, withDoubt, withRemark } from './outcome.js'
import { type Attempt, retryOverdueChecks, type Variation } from './overdue-checks.js'
import { onceForSubject } from './once-for-subject.js'
import { drawPlan, fieldsOf, type Plan, planOf } from './plan.js'
import type { SimulationOptions } from './simulation-options.js'
import { type Subject, subjectOf } from './subject.js'
import { describeSuccesses } from './successes-over-time.js'

type Run = (subject: Subject, plan: Plan, seed: number, options: SimulationOptions) => Promise<Outcome>

/** The number of requests that are evaluated, and the minimum per request kind for a difference to count. */
const JUDGED = 64
const FEWEST = 12

/** The first seed that may have a steady load. Lower seeds give the same runs as in earlier releases, because tests often name them. */
const FIRST_SEED = 20

/** The system has not recovered if its success rate is below this fraction of the fault-free rate. */
const FAR = 0.75

const NOT_CHECKED_UNDER_LOAD = withCode(
  'load-unavailable',
  'recovers was not checked under load in some runs: the workload has no more requests, or the added requests exceeded a limit',
)

const EXHAUSTED_BY_LOAD = withCode(
  'load-exhausts-system',
  'recovers was not checked under load in some runs: the added requests also fail without faults, as they do when a stock is used up',
)

/** Returns whether the workload can generate additional requests. This is false for hosted programs, stories, and workloads without that support. */
const canGoOn = (parts: ScenarioOptions): boolean =>
  parts.clients !== undefined &&
  furtherRequestsOf(parts.clients.workload) !== undefined &&
  parts.story === undefined &&
  !hostingOf(parts).isCostly

const limitOf = ({ checks }: ScenarioOptions): number | undefined =>
  checks.find(({ recoversWithin, forbidsLoad }) => recoversWithin !== undefined && !forbidsLoad)
    ?.recoversWithin

/** Returns the field `load` for a plan that needs no steady load. */
export const leastLoad = (parts: ScenarioOptions): Plan['load'] =>
  canGoOn(parts) && parts.checks.some(({ mayNeedLoad }) => mayNeedLoad) ? 'if-needed' : undefined

/** Returns `plan.load` for a seed. About a quarter of the seeds have a steady load, but none whose coverage guides other seeds. */
export function loadOfSeed(parts: ScenarioOptions, seed: number): Plan['load'] {
  const turn = seed + Math.floor(seed / 20)
  const hasTurn = seed >= FIRST_SEED && seed % 10 >= 3 && turn % 3 === 0
  if (!hasTurn || !canGoOn(parts) || limitOf(parts) === undefined) return leastLoad(parts)
  return turn % 2 === 0 ? 'steady' : 'together'
}

/** Runs a plan with the load that it asks for. The plan also runs without load, so that added requests cannot hide a violation. */
export async function withLoad(
  subject: Subject,
  plan: Plan,
  seed: number,
  options: SimulationOptions,
  run: Run,
): Promise<Outcome> {
  const { scenario, parts } = subject
  const attempts: { readonly digest?: string; readonly variation: Variation }[] = []
  const attempt: Attempt = async (variation) => {
    const index = attempts.push({ variation }) - 1
    const outcome = await (index === 0
      ? run(subject, plan, seed, Object.assign({}, options, variation))
      : run(subjectOf(scenario, subject), plan, seed, {
          ...options,
          quiet: true,
          onStep: undefined,
          ...variation,
        }))
    attempts[index] = { variation, digest: outcome.digest }
    return outcome
  }
  const order = orderOf(parts, plan, 'before')
  const loaded = order && (await runUnderLoad({ subject, plan, seed, run, order }, attempt))
  // A violation during the faults precedes all added requests.
  if (typeof loaded === 'object' && loaded.verdict === 'fail' && !loaded.hasAddedRequests) return loaded
  const plain = await (parts.clients
    ? retryOverdueChecks(attempt, parts, orderOf(parts, plan, 'during'))
    : attempt({}))
  const outcome = loaded === undefined ? plain : combine(plain, loaded)
  // `observe` and `steering` keep the data of the last simulation, so the returned simulation must run last.
  if ((options.observe ?? options.steering) && attempts.at(-1)!.digest !== outcome.digest)
    await attempt(attempts.find(({ digest }) => digest === outcome.digest)!.variation)
  return outcome
}

/** Returns the outcome of a plan from its runs without and with added requests. A string is the warning of an inconclusive run. */
function combine(plain: Outcome, loaded: Outcome | string): Outcome {
  if (typeof loaded === 'string') return plain.verdict === 'pass' ? withDoubt(plain, loaded) : plain
  if (loaded.verdict === 'pass') return plain.verdict === 'fail' ? plain : loaded
  return plain.violations[0]?.check === loaded.violations[0].check
    ? loaded
    : withRemark(loaded, NEEDS_ADDED_REQUESTS)
}

interface LoadedRun {
  readonly subject: Subject
  readonly plan: Plan
  readonly seed: number
  readonly run: Run
  readonly order: LoadOrder
}

/** Runs a plan with a steady load after its faults. Returns a warning if the load makes the run inconclusive. */
async function runUnderLoad(loadedRun: LoadedRun, attempt: Attempt): Promise<Outcome | string> {
  const { subject, plan, run, order } = loadedRun
  const goal = await GOALS[order.together ? 'together' : 'steady']({ ...subject, order, run })
  // An error that does not depend on the added requests is thrown again by the run without them.
  const outcome = goal && (await attempt({ load: { ...order, goal } }).catch(() => undefined))
  if (outcome === undefined) return NOT_CHECKED_UNDER_LOAD
  const check = outcome.violations.at(0)?.check
  const needsBaseline =
    check === undefined ? outcome.unrecovered : check === 'recovers' && outcome.hasAddedRequests
  if (!needsBaseline) return conclusive(outcome)
  const baseline = await runWithoutFaults({ ...loadedRun, plan: withoutFaults(plan, outcome) })
  if (baseline === undefined) return NOT_CHECKED_UNDER_LOAD
  if (baseline.violations[0]?.check === 'recovers') {
    const violations = outcome.violations.slice(1)
    return violations.length > 0 ? { ...outcome, violations } : EXHAUSTED_BY_LOAD
  }
  return conclusive(check === undefined ? comparedWith(outcome, baseline.unrecovered, order.within) : outcome)
}

const conclusive = (outcome: Outcome): Outcome | string =>
  outcome.verdict === 'undecided' ? NOT_CHECKED_UNDER_LOAD : outcome

/** Runs a plan under load with `recovers` as its only check. Returns undefined if the workload has too few requests. */
function runWithoutFaults({ run, subject, plan, seed, order }: LoadedRun): Promise<Outcome | undefined> {
  const fresh = subjectOf(subject.scenario, subject)
  const checks = fresh.parts.checks.filter(({ recoversWithin }) => recoversWithin !== undefined)
  const unchecked = { ...fresh, parts: { ...fresh.parts, checks, sometimes: [] } }
  return run(unchecked, plan, seed, { quiet: true, outsideModel: true, load: order }).catch(() => undefined)
}

/** Returns a memoised function that measures a scenario's normal success rate, with seed 0 and no faults. A load may end when it nears that rate. */
const goalsOf = () =>
  onceForSubject(async ({ order, run, ...subject }: Subject & { order: LoadOrder; run: Run }) => {
    const plan = withoutFaults(drawPlan(subject.parts, 0), {})
    return (await runWithoutFaults({ run, subject, plan, seed: 0, order: { ...order, within: 0 } }))
      ?.unrecovered?.late
  })

const GOALS = { steady: goalsOf(), together: goalsOf() }

/** Returns the load of a plan; undefined if it has none. */
function orderOf(parts: ScenarioOptions, plan: Plan, when: LoadOrder['when']): LoadOrder | undefined {
  if (plan.load === undefined || !canGoOn(parts)) return undefined
  const within = when === 'before' ? limitOf(parts) : 0
  if (within === undefined || (when === 'before' && (plan.load === 'if-needed' || plan.probes === false)))
    return undefined
  const gap = parts.duration / furtherRequestsOf(parts.clients!.workload)!.count
  return { when, together: plan.load === 'together', gap, within, judged: JUDGED }
}

/** Returns a plan with the same requests and settings, and without faults. */
function withoutFaults(plan: Plan, { added = [], sent }: Pick<Outcome, 'added' | 'sent'>): Plan {
  const { faults, operations, duration, crowd, calm, chanceOf, startDate } = fieldsOf(plan)
  const settings = [...faults, ...added].filter(({ fault }) => fault === 'setting')
  return planOf({
    faults: settings,
    operations: sent ?? operations,
    duration,
    crowd,
    calm,
    chanceOf,
    startDate,
  })
}

/** Compares a load that missed the normal success rate with a fault-free run, and adds any resulting violation or warning to the outcome. */
function comparedWith(outcome: Outcome, calm: Unrecovered | undefined, within: number): Outcome {
  const load = outcome.unrecovered!
  const [own, usual] = [load, calm].map((one) => (one?.isCutShort ? one.early : one?.late))
  const kind = usual && missingKind(own!, usual)
  if (calm === undefined || kind === undefined) return outcome
  const requests = kind === ALL ? 'requests' : `requests with ${kind}`
  const ofRun = (successes: Successes): string => `${successes.of(kind).ok} of ${successes.of(kind).all}`
  // If the success rate also falls without faults, a resource may be exhausted, such as a shop's stock.
  if (load.isCutShort || calm.late.share(kind) < FAR * calm.early.share(kind)) {
    const why = load.isCutShort
      ? 'the load reached its request limit before the recovery deadline'
      : 'the success rate also falls without faults'
    const warning = `recovers cannot tell whether the system has recovered: fewer ${requests} succeed after the faults than without them, but ${why}`
    return withDoubt(outcome, withCode('recovery-inconclusive', warning))
  }
  const last = outcome.history.findLast(
    ({ outcome: end, completed = Infinity }) => end !== 'ok' && completed <= load.until,
  )
  const message = [
    `the system does not recover under load. ${within} ms after the faults had ended, ${ofRun(own!)} ${requests} succeeded. In a run without faults, ${ofRun(usual!)} did`,
    ...(last ? [describeLast(last)] : []),
  ].join('. ')
  const violation: Violation = {
    check: 'recovers',
    message: `${message}.\n${describeSuccesses(outcome.history, load.from, load.until)}`,
    details: { from: load.from, until: load.until, operations: last ? [last] : [] },
  }
  return { ...outcome, verdict: 'fail', violations: [violation, ...outcome.violations], undecided: [] }
}

/** Returns a request kind that no longer succeeds, or else `ALL` if the overall success rate is too low. */
export function missingKind(own: Successes, usual: Successes): string | undefined {
  const dead = usual.usualKinds(FEWEST).find((kind) => own.of(kind).all >= FEWEST && own.of(kind).ok === 0)
  if (dead !== undefined && own.share() > 0) return dead
  const a = own.of(ALL)
  const b = usual.of(ALL)
  if (Math.min(a.all, b.all) < FEWEST || own.share() >= FAR * usual.share()) return undefined
  // The difference must exceed four standard errors.
  const both = (a.ok + b.ok) / (a.all + b.all)
  const chance = Math.sqrt(both * (1 - both) * (1 / a.all + 1 / b.all))
  return usual.share() - own.share() > 4 * chance ? ALL : undefined
}

function describeLast({ process, outcome, output }: Operation): string {
  const reason = output === undefined ? '' : ` with ${showValue(output).slice(0, 80)}`
  return `The last one that failed, of ${String(process).split('.')[0]}, ended as "${outcome}"${reason}`
}
