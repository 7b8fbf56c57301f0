import type { TraceEvent } from '../../../engine/trace/index.js'
import type { RunResult } from '../../../runs/run/index.js'
import { countShownSteps, explainRun, type Explanation } from '../causes/explanation.js'
import { type Row, buildRows } from '../causes/rows.js'
import { findLastChanges } from '../causes/select-steps.js'
import type { TraceStep } from '../causes/steps.js'
import { findCitedOperations } from '../operations.js'
import { abbreviate } from '../values.js'
import type { DiagramSteps } from './eventful-steps.js'
import { locateViolation } from './focus.js'
import type { InspectorData } from './inspected-data.js'
import { formatInteger } from './numbers.js'
import { parseStall } from './stall.js'
import type { ChainLink, DiagramData } from './story-data.js'

type FindMessageIndex = (arrival: TraceEvent | undefined) => number | undefined

/** The part of the diagram's data that explains the violation. */
export interface DiagramExplanation extends Required<Pick<DiagramData, 'violation' | 'moment'>> {
  steps(story: Pick<DiagramData, 'nodes' | 'end'>, messageOf: FindMessageIndex): DiagramSteps
}

/** Explains a run's violation for the diagram. Returns undefined if the run has none. */
export function explainForDiagram(result: RunResult): DiagramExplanation | undefined {
  const explanation = explainRun(result)
  if (explanation === undefined) return undefined
  return {
    ...placeViolation(explanation, result),
    steps: (story, messageOf) => buildDiagramSteps(explanation, story, messageOf),
  }
}

/** The maximum number of numbered steps on the chain, and of other numbered steps. More numbers would hide the arrows. */
const MAX_NUMBERED_STEPS = 10
/** The maximum number of causal edges to draw. In a token ring, for example, the chain spans the whole run. */
const MAX_LINKS = 1_000

/**
 * Returns the rows of an explanation and its causal chain, placed on the lanes and messages of the diagram.
 *
 * @param messageOf - returns the index of the message that arrives or is lost in an event, if the page has it
 */
function buildDiagramSteps(
  explanation: Explanation,
  { nodes, end }: Pick<DiagramData, 'nodes' | 'end'>,
  messageOf: FindMessageIndex,
): DiagramSteps {
  const { complete, shown } = explanation
  const shownCount = countShownSteps(explanation)
  const onChain = findCausalChain(explanation)
  const rows = buildRows(explanation, end)
  const onLanes = rows.flatMap(({ step }) => (step?.event.node === undefined ? [] : step))
  const others = onLanes.filter((step) => !onChain.has(step))
  const numbered = new Set([
    ...onLanes.filter((step) => onChain.has(step)).slice(-MAX_NUMBERED_STEPS),
    ...others
      .filter((step) => onLanes.length <= MAX_NUMBERED_STEPS || isNotableStep(step, explanation))
      .slice(-MAX_NUMBERED_STEPS),
  ])
  const numbers = onLanes.filter((step) => numbered.has(step))
  const steps = rows.map((row) => ({
    ...toTableRow(row, shown, onChain),
    ...(numbered.has(row.step!) && { number: numbers.indexOf(row.step!) + 1 }),
  }))
  const chain = [...onChain].sort((a, b) => a.event.id - b.event.id).slice(-MAX_LINKS)
  const arrivals = [
    ...[...chain, ...numbers].map(({ received }) => received?.arrival),
    ...numbers.flatMap(listDropEvents),
  ]
  return {
    steps,
    ...(shownCount < complete.length && {
      omitted: `${formatInteger(shownCount)} of ${formatInteger(complete.length)} steps are shown.`,
    }),
    chain: chain.flatMap((step) => createChainLink(step, nodes)),
    decisive: [...new Set(arrivals.flatMap((arrival) => messageOf(arrival) ?? []))],
  }
}

/** Converts a row to plain data. One row stands for all receivers of a broadcast, and any of them may be on the chain. */
function toTableRow(
  row: Row,
  shown: readonly TraceStep[],
  chain: ReadonlySet<TraceStep>,
): DiagramData['steps'][number] {
  const { at, nodes, trigger, change, place, isViolating, step } = row
  const nextStepOf = (node: string): TraceStep | undefined =>
    shown.find(({ event }) => event.node === node && event.id > step!.event.id)
  const steps = step && [step, ...nodes.slice(1).map((node) => nextStepOf(node) ?? step)]
  return {
    at,
    nodes,
    trigger,
    change,
    isViolating,
    source: place && `${place.file}:${place.line}`,
    ids: steps?.map(({ event }) => event.id),
    isOnChain: steps?.some((one) => chain.has(one)),
  }
}

/** Returns the rows of all steps of a failure that the inspector has, with the faults between them. */
export function listAllSteps(result: RunResult, { steps }: InspectorData): DiagramData['steps'] {
  const explanation = explainRun(result, { most: Infinity })!
  const ids = new Set(steps.map(({ id }) => id))
  const shown = explanation.shown.filter(({ event }) => event.node === undefined || ids.has(event.id))
  const chain = findCausalChain(explanation)
  return listUncutRows({ ...explanation, shown }, result.virtualMs).map((row) =>
    toTableRow(row, shown, chain),
  )
}

/** The maximum number of characters of a table with uncut values. Each message may contain a whole database. */
const MAX_CHARACTERS = 1_000_000

/** Returns rows with uncut values. If they are too large for a page, the longest cells are cut to an equal length. */
export function listUncutRows(explanation: Explanation, end: number): Row[] {
  const rows = buildRows(explanation, end, 'uncut')
  const lengths = rows.flatMap(({ trigger, change }) => [trigger.length, change.length]).sort((a, b) => a - b)
  let left = MAX_CHARACTERS
  for (const [i, length] of lengths.entries()) {
    const share = Math.floor(left / (lengths.length - i))
    if (length > share)
      return rows.map((row) => ({
        ...row,
        trigger: abbreviate(row.trigger, share),
        change: abbreviate(row.change, share),
      }))
    left -= length
  }
  return rows
}

/** Returns the causal chain. If the violation names one operation and has no step of its own, the chain leads to the end of that operation. */
function findCausalChain({ past, run, violation }: Explanation): ReadonlySet<TraceStep> {
  if (past.chain.size > 0 || parseStall(violation) !== undefined) return past.chain
  const chain = new Set(run.all.filter(({ ends }) => ends !== undefined && past.named.has(ends)))
  for (const { cause, event } of chain) if (cause && event.kind !== 'invoke') chain.add(cause)
  return chain
}

const listDropEvents = ({ sent }: TraceStep): TraceEvent[] =>
  sent.flatMap(({ arrival }) => (arrival?.kind === 'drop' ? arrival : []))

const isDisruption = (step: TraceStep): boolean =>
  ['fault', 'crash', 'exit', 'pause', 'operate'].includes(step.event.kind) || listDropEvents(step).length > 0

/** Returns whether a step deserves a number in the diagram: a fault, a restart, a lost or late message, or an operation that the violation cites. */
function isNotableStep(step: TraceStep, { past, isLate }: Explanation): boolean {
  const { event, received } = step
  if (isDisruption(step) || (event.kind === 'start' && event.payload !== 1)) return true
  return past.named.has(step) || (received !== undefined && isLate(received))
}

/** Returns the edge from a step's cause to the step. There is none for the start of an operation, or for a fault without a node. */
function createChainLink({ event, cause, received }: TraceStep, nodes: readonly string[]): ChainLink[] {
  if (cause === undefined || event.kind === 'invoke') return []
  const [from, to] = [cause, { event }].map((step) => nodes.indexOf(step.event.node ?? ''))
  return from < 0 || to < 0 ? [] : [[cause.event.at, from, received?.sentAt ?? event.at, to, event.at]]
}

/**
 * Returns the step to show first if no step has violated the check: the last fault or lost message before the recovery. Without one, it is
 * the last lasting change of a stuck system, or else the last step.
 */
export function findOpeningStep(explanation: Explanation): TraceStep | undefined {
  const { shown, violation, isStuck, trace } = explanation
  const until = parseStall(violation)?.from ?? (isStuck ? trace.processes.fairPhase!.from : Infinity)
  const lasting = isStuck ? findLastChanges(explanation) : []
  const before = shown.filter(({ event }) => event.at <= until)
  return before.findLast(isDisruption) ?? shown.findLast((step) => lasting.includes(step)) ?? before.at(-1)
}

/** Returns the violation with its place in the diagram, and the time to show first. */
function placeViolation(
  explanation: Explanation,
  { history, virtualMs: end }: RunResult,
): Required<Pick<DiagramData, 'violation' | 'moment'>> {
  const { violation, trace, past, isStuck } = explanation
  const { check, message } = violation
  const graded = trace.processes.grader.length > 0 && past.ends.at(0)?.event
  if (graded) return { violation: { check, message, at: graded.at, node: graded.node }, moment: graded.at }
  if ((isStuck || violation.at === undefined) && findCitedOperations(history, violation).length === 0) {
    const moment = findOpeningStep(explanation)?.event.at ?? parseStall(violation)?.from ?? end
    return { violation: { check, message, at: violation.at ?? end }, moment }
  }
  const place = locateViolation(violation, history, end)
  return { violation: { check, message, ...place }, moment: place.at }
}
