import { getStorageLabel } from '../../../engine/kernel/storage-event.js'
import type { ProcessFields } from '../../../engine/trace/process-log.js'
import { abbreviate, groupBy, formatPlain } from '../values.js'
import { truncateList } from './change-text.js'
import { getRootField } from './changes.js'
import { type Cycle, describeCycle } from './cycle.js'
import { type Effect, joinEffects } from './effects.js'
import type { Explanation } from './explanation.js'
import type { OpenRequest } from './open-requests.js'
import { MAX_FINAL_STATES } from './select-steps.js'
import { canShareRow, getMessageTitle } from './step-kinds.js'
import type { DetailLevel } from './detail-levels.js'
import { StepFormatter } from './step-text.js'
import type { SourceLine } from './source-lines.js'
import type { TraceStep } from './steps.js'
import { stripTimerSerial } from '../timer-names.js'

/** One entry of an explanation, as the terminal, the HTML report and diagrams show it. */
export interface Row {
  /** The virtual time, in ms. */
  readonly at: number
  /** Its node. Several nodes share a row if a broadcast has the same effect on them. A fault may have none. */
  readonly nodes: readonly string[]
  /** The message or timer of the step, such as `← n2 vote`. For a row without a step, the whole text. */
  readonly trigger: string
  /** The effects of the step, such as `term 2 → 3 · sends voted to n2`. */
  readonly change: string
  /** The parts of `change`, if the row is a step. */
  readonly effects?: readonly Effect[]
  /** The time at which its message was sent, in ms, if no row shows the sender. */
  readonly sentAt?: number | undefined
  readonly place?: SourceLine | undefined
  /** Whether the violation has occurred in this step. */
  readonly isViolating?: boolean
  /** Whether the row must not be shortened to fit a line. */
  readonly isKey?: boolean
  /** The step that the row describes. Absent for headings and for the final state of a process. */
  readonly step?: TraceStep
}

/** The maximum number of characters of a node's state. */
const MAX_STATE_LENGTH = { compact: 120, usual: 360, all: 360 }

/** The maximum length of the untruncated trigger, and of each effect, in the row of a key step. All effects together may be twice as long. */
const MAX_KEY_ROW_LENGTH = 300
const MAX_TIMERS = 4
const MAX_OPEN_REQUESTS = 3
/** The number of a node's last calls whose durations show how long a response may take. */
const RECENT_CALLS = 10

const createHeadingRow = (at: number, trigger: string): Row => ({ at, nodes: [], trigger, change: '' })

/**
 * Builds the rows of an explanation in chronological order. A liveness failure adds one iteration of the repeating steps. If no
 * single step caused the violation, the final node states follow.
 *
 * @param end - the end of the run, in ms
 */
export function buildRows(
  explanation: Explanation,
  end: number,
  detail: DetailLevel = explanation.hasAll ? 'uncut' : 'usual',
): Row[] {
  const { shown, past, hasAll } = explanation
  const round = hasAll ? [] : (explanation.cycle?.steps ?? [])
  const texts = new StepFormatter(explanation, [...shown, ...round], detail)
  const uncut = detail === 'usual' && new StepFormatter(explanation, [...shown, ...round], 'uncut')
  const rows = (steps: readonly TraceStep[]): Row[] =>
    buildStepRows(steps, explanation, texts).map((row) =>
      uncut && row.isKey ? expandRow(row, uncut, explanation) : row,
    )
  const steps = insertStoryCalls(rows(shown.filter((step) => !round.includes(step))), explanation)
  if (past.ends.length > 0) return insertRecoveryHeading(steps, explanation, past.ends.at(-1)!.event.at)
  return [
    ...insertRecoveryHeading(steps, explanation, end),
    ...(round.length === 0 ? [] : [createCycleHeading(explanation.cycle!), ...rows(round)]),
    ...buildFinalStateRows(
      explanation,
      (fields) =>
        detail === 'uncut' ? formatPlain(fields).slice(1, -1) : texts.state(fields, MAX_STATE_LENGTH[detail]),
      end,
    ),
  ]
}

/** Replaces the shortened trigger and effects of a key step by their full text, unless that is too long. */
function expandRow(row: Row, uncut: StepFormatter, { run }: Explanation): Row {
  const step = row.step!
  const trigger = uncut.trigger(step)
  const effects = uncut.listEffects(step)
  const change = joinEffects(effects)
  const fits =
    change.length <= 2 * MAX_KEY_ROW_LENGTH && effects.every(({ text }) => text.length <= MAX_KEY_ROW_LENGTH)
  // The summary of a policy's note is clearer than its data.
  const hasSummary = step.results.some((event) => run.policyNotes.textOf(event) !== undefined)
  return {
    ...row,
    ...(trigger.length <= MAX_KEY_ROW_LENGTH && { trigger }),
    ...(fits && !hasSummary && { effects, change }),
  }
}

const createCycleHeading = (cycle: Cycle): Row =>
  createHeadingRow(cycle.steps[0].event.at, `${describeCycle(cycle)}:`)

function buildStepRows(
  steps: readonly TraceStep[],
  { lineOf, past, keySteps }: Explanation,
  texts: StepFormatter,
): Row[] {
  const rows: Row[] = []
  for (const step of steps) {
    const { at, node } = step.event
    const isViolating = past.ends.includes(step)
    const isKey = keySteps.has(step)
    const before = rows.at(-1)
    if (
      before &&
      node !== undefined &&
      !isViolating &&
      !before.isViolating &&
      canShareRow(before.step!, step)
    )
      rows[rows.length - 1] = { ...before, nodes: [...before.nodes, node], ...(isKey && { isKey }) }
    else {
      const effects = texts.listEffects(step)
      const cells = {
        trigger: texts.trigger(step),
        change: joinEffects(effects),
        sentAt: texts.sendingTime(step),
        place: lineOf(step),
      }
      rows.push({ at, nodes: node === undefined ? [] : [node], ...cells, effects, step, isViolating, isKey })
    }
  }
  return rows
}

/** The maximum number of rows for the calls of a scripted `story`. */
const MAX_STORY_CALLS = 16

/** Inserts a heading row for each of the last calls made by a scripted `story`. */
function insertStoryCalls(rows: Row[], { trace, hasAll }: Explanation): Row[] {
  for (const { at, position, text } of trace.processes.story.slice(hasAll ? 0 : -MAX_STORY_CALLS)) {
    // Recorded event positions are invalid in a trace with gaps, so compare times there.
    const next = rows.findIndex(
      ({ step }) => step && (trace.gaps.length === 0 ? step.event.id >= position : step.event.at >= at),
    )
    rows.splice(next === -1 ? rows.length : next, 0, createHeadingRow(at, `▶ ${text()}`))
  }
  return rows
}

/** Inserts a row at the start of the recovery phase, if a fault ends there or servers stay cut off. */
function insertRecoveryHeading(rows: readonly Row[], { trace, run }: Explanation, until: number): Row[] {
  const { fairPhase } = trace.processes
  if (fairPhase === undefined || fairPhase.from >= until) return [...rows]
  const { from, core } = fairPhase
  const outside =
    core.length === 0 ? [] : trace.nodeIds().filter((id) => run.serverIds.has(id) && !core.includes(id))
  const cutOff =
    outside.length === 0
      ? ''
      : `, but ${outside.join(' ')} cannot reach the other servers from now on: they suffice, by servers.quorum`
  const endsFault = run.all.some(({ event }) => event.kind === 'fault' && event.at === from)
  if (cutOff === '' && !endsFault) return [...rows]
  const row = createHeadingRow(from, `the faults end${cutOff}`)
  return [...rows.filter(({ at }) => at < from), row, ...rows.filter(({ at }) => at >= from)]
}

/** Builds a row for each process with its final state, its last change and what it waits for. Nodes mentioned by the violation come first. */
function buildFinalStateRows(
  { run, trace, violation, isClock, past, openRequests }: Explanation,
  format: (fields: ProcessFields) => string,
  at: number,
): Row[] {
  if (!run.knowsFields) return []
  const words = new Set(violation.message.match(/[\w-]+/g))
  const asking = new Set([...past.named].map(({ event }) => event.node))
  const byNode = groupBy(run.all, ({ event }) => event.node)
  const changing = new Set(
    run.all.flatMap(({ changes }) =>
      changes.flatMap((change) => (isClock(change) ? [] : getRootField(change))),
    ),
  )
  const rankOf = (node: string): number => 2 * Number(words.has(node)) + Number(openRequests.has(node))
  return [...run.lastFields]
    .filter(([node]) => run.serverIds.has(node) || asking.has(node))
    .sort(([a], [b]) => rankOf(b) - rankOf(a))
    .slice(0, MAX_FINAL_STATES)
    .flatMap(([node, fields]) => {
      const own = byNode.get(node) ?? []
      const changesAny = Object.keys(fields).some((name) => changing.has(name))
      if (['crash', 'exit'].includes(own.at(-1)?.event.kind ?? ''))
        return [{ at, nodes: [node], trigger: 'final state: down', change: '' }]
      // Omit fields that only track the time, and constant ones, which are configuration. If nothing changes, that may be the failure.
      const held = Object.entries(fields).filter(
        ([name]) => changing.has(name) || words.has(name) || !changesAny,
      )
      const open = violation.waiting ? [] : (openRequests.get(node) ?? [])
      const parts = [
        ...describeOpenRequests(open),
        held.length > 0 && format(Object.fromEntries(held)),
        describeLastActivity(own, isClock),
        describePendingWork(own, open, trace.processes.timers.get(node) ?? [], at),
      ]
      return [{ at, nodes: [node], trigger: `final state: ${parts.filter(Boolean).join(' · ')}`, change: '' }]
    })
}

/** Says when a node has last changed its state, or else its disk. Storing the same value again changes nothing. */
function describeLastActivity(steps: readonly TraceStep[], isClock: Explanation['isClock']): string {
  const changing = steps.findLast(({ changes }) => changes.some((change) => !isClock(change)))
  if (changing) return `last changed at ${Math.round(changing.event.at)} ms`
  const writing = steps.findLast(({ writes }) => writes.some(({ changes }) => changes?.length !== 0))
  if (writing) return `last wrote new data at ${Math.round(writing.event.at)} ms`
  return `last acted at ${Math.round(steps.at(-1)?.event.at ?? 0)} ms`
}

/** Describes the oldest open request to each node. */
function describeOpenRequests(requests: readonly OpenRequest[]): readonly string[] {
  const texts = [...groupBy(requests, ({ message }) => message.to)].map(([to, [first, ...others]]) => {
    const { content, sentAt } = first.message
    const request = abbreviate(
      `${getMessageTitle(first.message)} ${formatPlain(content ?? {}, 60)}`.replace(/ {}$/, ''),
      80,
    )
    const more = others.length === 0 ? '' : ` (and ${others.length} more)`
    return `${first.needsResponse ? 'waits for' : 'got no response from'} ${to} since ${Math.round(sentAt)} ms: ${request}${more}`
  })
  return truncateList(texts, MAX_OPEN_REQUESTS)
}

function describePendingWork(
  steps: readonly TraceStep[],
  open: readonly OpenRequest[],
  timers: readonly string[],
  end: number,
): string {
  const since = steps.findLastIndex(({ event }) => event.kind === 'start')
  const calls = steps
    .slice(since)
    .flatMap(({ sent }) => sent)
    .filter(({ isCall }) => isCall)
  const call = calls.at(-1)
  // The last call may only be in flight, if earlier responses have taken as long.
  const isOpen =
    call !== undefined &&
    !open.some(({ message }) => message === call) &&
    call.reply?.arrival?.kind !== 'deliver' &&
    !calls
      .slice(-RECENT_CALLS)
      .some(
        ({ reply, sentAt }) =>
          reply?.arrival?.kind === 'deliver' && reply.arrival.at - sentAt > end - call.sentAt,
      )
  const unanswered = isOpen
    ? `got no reply from ${call.to} to its last call, ${call.name} ${formatPlain(call.content, 60)} · `
    : ''
  return `${unanswered}${timers.length === 0 ? 'has no timer set' : `waits for ${describeTimers(timers)}`}`
}

/** Describes pending timers. A hosted program's timers with the same duration are counted together. */
export function describeTimers(timers: readonly string[]): string {
  const texts = [...groupBy(timers, stripTimerSerial)].map(([name, { length }]) => {
    if (getStorageLabel(name) !== undefined) return 'its storage'
    return length === 1 ? `the timer ${name}` : `${length} timers ${name}`
  })
  return truncateList([...new Set(texts)], MAX_TIMERS).join(' and ')
}
