import { describeEffect } from '../../../engine/faults/index.js'
import { toOrdinal } from '../../../engine/faults/kinds/links.js'
import type { Plan, run as runOnce, RunResult } from '../../../runs/run/index.js'
import type { Mutant, Scenario } from '../../../runs/scenario/index.js'
import { excuseIdleChecks, findIdleReason } from '../../../runs/search/idle-checks.js'
import { createViolationMatcher } from '../../../runs/search/shrink/same-violation.js'
import { isCorrupted } from '../messages.js'
import { wrapWithIndent } from '../text/width.js'
import { abbreviate, groupBy, formatPlain } from '../values.js'
import type { Change } from './changes.js'
import { explainRun, type Explanation, splitIntoSteps } from './explanation.js'
import { detectClockFields, getMessageKind } from './step-kinds.js'
import { StepFormatter } from './step-text.js'
import type { TraceStep, Steps } from './steps.js'

/** The maximum number of reruns, one per removed fault. A plan with more faults is not shrunk enough for them to be informative. */
const MAX_EXPERIMENTS = 12
/** The maximum number of characters for the effects of a step. */
const MAX_EFFECTS_LENGTH = 100

/** The plan of a failure with one fault, delay, split or loss removed. */
interface Experiment {
  readonly without: string
  readonly plan: Plan
}

/**
 * Reruns a failure once without each fault, delay and loss. For each rerun that passes, describes where it diverges from the
 * failing run.
 *
 * @param run - the `run` export of `seedbed`. The command is bundled separately, and a second copy of the kernel would throw errors of other classes
 */
export async function describeFaultRemovals(
  result: RunResult,
  { scenario, mutant }: { readonly scenario: Scenario; readonly mutant?: Mutant | undefined },
  width: number,
  run: typeof runOnce,
): Promise<string[]> {
  const experiments = listExperiments(result.plan)
  const failing =
    experiments.length > 0 && experiments.length <= MAX_EXPERIMENTS ? explainRun(result) : undefined
  if (failing === undefined) return []
  const { seed, parameters } = result
  const options = {
    seed,
    parameters,
    trace: true,
    outsideModel: true,
    quiet: true,
    ...(mutant && { mutant }),
  }
  const lines: string[] = []
  for (const { without, plan } of experiments) {
    // Skip a plan that is now invalid: some faults depend on each other.
    const other = await run(scenario, { ...options, plan }).catch(() => undefined)
    if (other === undefined) continue
    const outcome =
      excuseIdleChecks(other, result.violations[0].check).verdict === 'pass'
        ? ['the run passes', describeDivergence(failing, other)].filter(Boolean).join('; ')
        : describeNonPassingRun(other, result)
    lines.push(...wrapWithIndent('', `${without}: ${outcome}`, width))
  }
  return lines
}

function listExperiments(plan: Plan): Experiment[] {
  const { faults, delays = [], losses = [], splits = [] } = plan
  const message = ({ link, n }: { link: string; n: number }): string =>
    `the ${toOrdinal(n + 1)} message from ${link.replace('>', ' to ')}`
  return [
    ...faults
      .toSorted((a, b) => a.at - b.at)
      .map((fault) => ({
        without: `"${describeEffect(fault)}" at ${fault.at} ms`,
        plan: { ...plan, faults: faults.filter((other) => other !== fault) },
      })),
    ...delays.map((delay) => ({
      without: `the delay of ${message(delay)}`,
      plan: { ...plan, delays: delays.filter((other) => other !== delay) },
    })),
    ...splits.map((split) => ({
      without: `the split write from ${split.link.replace('>', ' to ')}`,
      plan: { ...plan, splits: splits.filter((other) => other !== split) },
    })),
    ...losses.map((loss) => ({
      without: `the loss of ${message(loss)}`,
      plan: { ...plan, losses: losses.filter((other) => other !== loss) },
    })),
  ]
}

function describeNonPassingRun(other: RunResult, { violations: [own], plan }: RunResult): string {
  const { violations, undecided } = other
  if (violations.length === 0)
    return `the run is undecided: ${(findIdleReason(other, own.check) ?? undecided[0]).split('\n')[0]}`
  if (violations.some(createViolationMatcher(own, plan.operations))) return 'the run still fails'
  const [{ check }] = violations
  return `the run violates ${check}${check === own.check ? ` in another way: ${abbreviate(violations[0].message, MAX_EFFECTS_LENGTH)}` : ''}`
}

/**
 * Describes a step of a passing run at which it diverges from the failing one. The comparison only chooses that step: it is too
 * coarse to prove that something does not happen, or that the runs are alike.
 */
function describeDivergence(failing: Explanation, passing: RunResult): string | undefined {
  const other = splitIntoSteps(passing)
  const isOtherClock = detectClockFields(other.run.all)
  const isClock = (change: Change): boolean => failing.isClock(change) || isOtherClock(change)
  const end = failing.past.ends.at(-1)?.event.at ?? Infinity
  const firstAmong = (
    select: (steps: Steps) => Map<string | undefined, KeyedStep[]>,
  ): Difference | undefined => {
    const [here, there] = [failing.run, other.run].map(select)
    return [...new Set([...here.keys(), ...there.keys()])]
      .flatMap((node) => findFirstDifference(here.get(node) ?? [], there.get(node) ?? []) ?? [])
      .filter(({ step }) => step.event.at <= end)
      .sort((a, b) => a.step.event.at - b.step.event.at)
      .at(0)
  }
  // Fall back to comparing all received messages, because state on disk or in a closure shows no field changes.
  const first = firstAmong((steps) => groupEffectsByNode(steps, isClock)) ?? firstAmong(groupArrivalsByNode)
  const step = first?.isOnlyFailing ? findMovedArrival(first.step, other.run) : first?.step
  if (step === undefined) return undefined
  // Include the failing run's steps, so that truncated values keep the fields that differ from them.
  const texts = new StepFormatter({ ...other, isClock, isLate: () => false }, [...failing.shown, step])
  const describeArrival = (one: TraceStep): string => {
    const { event, received } = one
    if (received && !isCorrupted(event, other.trace)) return `${texts.message(received)} from ${event.peer}`
    return event.kind === 'timeout' && !one.resumes
      ? `its ${texts.trigger(one)}`
      : `to "${texts.trigger(one)}"`
  }
  const overtaken =
    first!.before && findArrival(first!.before, other.run.all.slice(other.run.all.indexOf(step) + 1))
  const order = overtaken === undefined ? '' : `, before ${describeArrival(overtaken)}`
  const effects = texts.effects({ ...step, writes: [], sent: step.sent.filter(({ isAnswer }) => isAnswer) })
  const gets = `${step.event.node} gets ${describeArrival(step)} at ${Math.round(step.event.at)} ms${order}`
  return effects === '' ? gets : `${gets} ⇒ ${abbreviate(effects, MAX_EFFECTS_LENGTH)}`
}

const getArrivalKey = ({ event, received }: TraceStep): string =>
  formatPlain([event.node, event.peer, received?.name, received?.content], 400)

/** Returns the first of some steps that gets the same message as a step of the other run. */
function findArrival(step: TraceStep, among: readonly TraceStep[]): TraceStep | undefined {
  const key = getArrivalKey(step)
  return among.find((one) => one.received && one.event.node === step.event.node && getArrivalKey(one) === key)
}

/** Returns the step of the other run in which a message that was sent at the same time arrives at another time. */
function findMovedArrival(step: TraceStep, { all }: Steps): TraceStep | undefined {
  const found = findArrival(
    step,
    all.filter(({ received }) => received?.sentAt === step.received?.sentAt),
  )
  return found?.event.at === step.event.at ? undefined : found
}

/** A step with a key that identifies its effect, regardless of its time. */
interface KeyedStep {
  readonly step: TraceStep
  readonly key: string
}

/** Returns the steps with an effect, by node. */
function groupEffectsByNode(
  { all, servers }: Steps,
  isClock: (change: Change) => boolean,
): Map<string | undefined, KeyedStep[]> {
  const seen = new Set<string>()
  const effects = all.flatMap((step) => {
    const { event, received, changes, results, logs, operation } = step
    if (!['deliver', 'timeout', 'wake'].includes(event.kind) || received?.isClosing) return []
    const changed = changes.filter((change) => !isClock(change)).map(({ path, kind }) => `${path} ${kind}`)
    const outcomes = results.map(({ kind, payload }) =>
      kind === 'complete' ? formatPlain(payload, 200) : kind,
    )
    const key = formatPlain([event.node, event.peer, received && getMessageKind(received), changed, outcomes])
    // A hosted program's state is invisible, so compare its messages instead. Repeated background messages count once.
    const isGossip = servers.has(event.node) && servers.has(event.peer)
    const isRequest = received?.isOfProgram && !isGossip && (operation !== undefined || !seen.has(key))
    seen.add(key)
    const isError = logs.some(({ severity }) => severity !== undefined)
    return changed.length + outcomes.length > 0 || isError || isRequest ? [{ step, key }] : []
  })
  return groupBy(effects, ({ step }) => step.event.node)
}

/** Returns the steps in which a message arrives, by node. */
function groupArrivalsByNode({ all }: Steps): Map<string | undefined, KeyedStep[]> {
  const arrivals = all.flatMap((step) =>
    step.received ? { step, key: `${step.event.peer} ${getMessageKind(step.received)}` } : [],
  )
  return groupBy(arrivals, ({ step }) => step.event.node)
}

/** The first step of a node at which the failing and the passing run diverge. */
interface Difference {
  readonly step: TraceStep
  readonly isOnlyFailing: boolean
  /** The step that precedes `step` in the failing run, if the runs differ in the order of the two. */
  readonly before?: TraceStep | undefined
}

function findFirstDifference(
  failing: readonly KeyedStep[],
  passing: readonly KeyedStep[],
): Difference | undefined {
  let i = 0
  while (i < failing.length && failing[i].key === passing[i]?.key) i++
  const here = failing.at(i)?.step
  const there = passing.at(i)?.step
  if (there === undefined || (here !== undefined && here.event.at < there.event.at))
    return here && { step: here, isOnlyFailing: true }
  const comesLater = findArrival(
    there,
    failing.slice(i + 1).map(({ step }) => step),
  )
  return { step: there, isOnlyFailing: false, before: comesLater ? here : undefined }
}
