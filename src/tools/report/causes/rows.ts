import { cycleOf } from './cycle.js'
import { brief, plain } from '../values.js'
import { fieldOf } from './changes.js'
import type { Explanation } from './explanation.js'
import { grouped } from './repeats.js'
import { type Detail, StepTexts } from './step-text.js'
import type { SourceLine } from './source-lines.js'
import type { Step } from './steps.js'

/** One entry of an explanation, as the terminal, the HTML report and diagrams show it. */
export interface Row {
  /** ms of virtual time. */
  readonly at: number
  /** Its node. Several nodes share a row if a broadcast has the same effect on them. A fault may have none. */
  readonly nodes: readonly string[]
  /** What has reached the node, such as `← n2 vote`. A row that is no step of a node has its whole text here. */
  readonly trigger: string
  /** What the node has done, such as `term 2 → 3 · sends voted to n2`. */
  readonly change: string
  readonly place?: SourceLine | undefined
  /** Whether the violation has occurred in this step. */
  readonly isViolating?: boolean
  /** Absent for the end of the faults, for a cycle, and for the state of a process at the end of the run. */
  readonly step?: Step
}

/** The largest number of processes whose state is shown, and the number of characters for each. */
const MOST_STATES = 5
const OF_STATE = 360

/**
 * Returns the rows of an explanation: its steps, and for a violation at the end of the run the state of the processes. A failure of liveness begins
 * with that state and with one turn of its cycle.
 */
export function rowsOf(explanation: Explanation, end: number): Row[] {
  const { shown, past, isStuck } = explanation
  const texts = new StepTexts(explanation, shown, detailOf(explanation))
  const ending = isStuck
    ? [...stateRows(explanation, new StepTexts(explanation, shown), end), ...cycleRows(explanation, end)]
    : []
  const steps = withFairPhase(
    withStory(stepRows(explanation, texts), explanation),
    explanation,
    past.ends.at(-1)?.event.at ?? end,
  )
  if (ending.length > 0)
    return [...ending, { at: 0, nodes: [], change: '', trigger: 'how it came to this:' }, ...steps]
  return past.ends.length > 0 ? steps : [...steps, ...stateRows(explanation, texts, end)]
}

/** The numbers of steps from which a list is brief: in the list, and in the run. */
const LONG_LIST = 20
const LONG_RUN = 33

function detailOf({ shown, folding, hasAll }: Explanation): Detail {
  if (hasAll) return 'all'
  return shown.length >= LONG_LIST && folding.listed.length >= LONG_RUN ? 'brief' : 'usual'
}

function cycleRows(explanation: Explanation, end: number): Row[] {
  const { folding, trace, run } = explanation
  const cycle = cycleOf(folding.listed, trace.processes.fairPhase!.from, end, run.serverIds)
  if (cycle === undefined) return []
  const { steps, omitted, period } = cycle
  const texts = new StepTexts(explanation, steps)
  const more = omitted === 0 ? '' : `, without ${omitted} further kinds`
  return [
    {
      at: steps[0].event.at,
      nodes: [],
      change: '',
      trigger: `such steps recur until the end; one turn of ${Math.round(period)} ms${more}:`,
    },
    ...steps.map((step) => ({
      at: step.event.at,
      nodes: [step.event.node!],
      trigger: texts.trigger(step),
      change: texts.effects(step),
      place: explanation.lineOf(step),
    })),
  ]
}

function stepRows(explanation: Explanation, texts: StepTexts): Row[] {
  const { shown, folding } = explanation
  const series = grouped(folding.repeats, ([, first]) => first)
  const isShown = new Set(shown)
  const rows: Row[] = []
  for (const step of shown) {
    const { at, node } = step.event
    const again = (series.get(step) ?? []).map(([one]) => one).filter((one) => !isShown.has(one))
    const last = folding.lastSteps.has(step) ? ` (the last step of ${node})` : ''
    const before = rows.at(-1)
    if (before !== undefined && node !== undefined && isAlike(before.step!, step)) {
      rows[rows.length - 1] = { ...before, nodes: [...before.nodes, node] }
      continue
    }
    const change = `${texts.effects(step)}${repetition(step, again, texts, explanation)}${last}`
    rows.push({
      at,
      nodes: node === undefined ? [] : [node],
      trigger: texts.trigger(step),
      change,
      step,
      place: explanation.lineOf(step),
      isViolating: explanation.past.ends.includes(step),
    })
  }
  return rows
}

/** Returns whether one broadcast or command has the same effect on two nodes. */
function isAlike(a: Step, b: Step): boolean {
  const textOf = ({ event, received, changes, writes, refusals, results, logs, sent }: Step): string =>
    plain(
      [
        received === undefined ? [event.kind, event.at, event.payload] : [received.name, received.content],
        [changes, writes, refusals, results.map(({ payload }) => payload), logs.map(({ text }) => text)],
        sent.map(({ name, content, to, arrival }) => [name, content, to, arrival?.kind]),
      ],
      COMPARED,
    )
  const isSoon = b.event.at - a.event.at < 2
  return (
    a.event.node !== b.event.node &&
    a.event.kind !== 'invoke' &&
    a.cause === b.cause &&
    isSoon &&
    textOf(a) === textOf(b)
  )
}

/** The number of characters by which two steps are compared. */
const COMPARED = 4_000

/** The largest number of characters of the last log line of a series. */
const OF_LINE = 80

/** Says how often a step is repeated, and what the last repetition changes. */
function repetition(first: Step, again: readonly Step[], texts: StepTexts, { folding }: Explanation): string {
  const last = again.at(-1)
  if (last === undefined) return ''
  const counters = last.changes.filter((change) => typeof change.to === 'number' && !folding.isClock(change))
  const line = last.logs.find(({ text }, i) => text !== first.logs[i]?.text)
  const news = [texts.changes(counters), line && `logs ${brief(line.text, OF_LINE)}`].filter(Boolean)
  const state = news.length === 0 ? '' : `; last: ${news.join(' · ')}`
  const senders = new Set(again.map(({ event }) => event.peer).filter((peer) => peer !== first.event.peer))
  const others =
    senders.size === 0 || first.received === undefined ? '' : `, from ${[...senders].join(' and ')} too`
  const when = `${Math.round(last.event.at)} ms${others}`
  return again.length === 1
    ? ` (again at ${when}${state})`
    : ` (${again.length + 1} times until ${when}${state})`
}

/** The largest number of calls of a story that are shown. */
const MOST_CALLS = 16

/** Inserts the last calls of a story. */
function withStory(rows: Row[], { trace, hasAll }: Explanation): Row[] {
  for (const { at, position, text } of trace.processes.story.slice(hasAll ? 0 : -MOST_CALLS)) {
    // The positions do not apply to an excerpt with gaps.
    const next = rows.findIndex(
      ({ step }) => step && (trace.gaps.length === 0 ? step.event.id >= position : step.event.at >= at),
    )
    rows.splice(next === -1 ? rows.length : next, 0, { at, nodes: [], change: '', trigger: `▶ ${text()}` })
  }
  return rows
}

/** Inserts the beginning of the fair phase, if faults last until then. */
function withFairPhase(rows: readonly Row[], { trace, run }: Explanation, until: number): Row[] {
  const { fairPhase } = trace.processes
  if (fairPhase === undefined || fairPhase.from >= until) return [...rows]
  const { from, core } = fairPhase
  const outside =
    core.length === 0 ? [] : trace.nodeIds().filter((id) => run.serverIds.has(id) && !core.includes(id))
  const cutOff =
    outside.length === 0 ? '' : `, but ${outside.join(' ')} cannot reach the other servers from now on`
  const endsFault = run.all.some(({ event }) => event.kind === 'fault' && event.at === from)
  if (cutOff === '' && !endsFault) return [...rows]
  const row = { at: from, nodes: [], change: '', trigger: `the faults end${cutOff}` }
  return [...rows.filter(({ at }) => at < from), row, ...rows.filter(({ at }) => at >= from)]
}

/** Describes what each process holds at the end, when that last changed, and what it waits for. Those that the violation names come first. */
function stateRows(
  { run, trace, violation, folding, past }: Explanation,
  texts: StepTexts,
  at: number,
): Row[] {
  if (!run.knowsFields) return []
  const words = new Set(violation.message.match(/[\w-]+/g))
  const asking = new Set([...past.named].map(({ event }) => event.node))
  const byNode = grouped(run.all, ({ event }) => event.node)
  const changing = new Set(
    run.all.flatMap(({ changes }) =>
      changes.flatMap((change) => (folding.isClock(change) ? [] : fieldOf(change))),
    ),
  )
  return [...run.lastFields]
    .filter(([node]) => run.serverIds.has(node) || asking.has(node))
    .sort(([a], [b]) => Number(words.has(b)) - Number(words.has(a)))
    .slice(0, MOST_STATES)
    .flatMap(([node, fields]) => {
      const own = byNode.get(node) ?? []
      if (['crash', 'exit'].includes(own.at(-1)?.event.kind ?? ''))
        return [{ at, nodes: [node], change: '', trigger: 'is down' }]
      // Fields that no process ever changes are settings, and clock fields only show the time.
      const held = Object.entries(fields).filter(([name]) => changing.has(name))
      const last = own.findLast(
        (step) => step.changes.some((change) => !folding.isClock(change)) || step.writes.length > 0,
      )
      const parts = [
        held.length > 0 && `holds ${texts.state(Object.fromEntries(held), OF_STATE)}`,
        last === undefined
          ? `last acted at ${Math.round(own.at(-1)?.event.at ?? 0)} ms`
          : `last changed at ${Math.round(last.event.at)} ms`,
        waiting(own, trace.processes.timers.get(node) ?? []),
      ]
      return [{ at, nodes: [node], change: '', trigger: parts.filter(Boolean).join(' · ') }]
    })
}

function waiting(steps: readonly Step[], timers: readonly string[]): string {
  const since = steps.findLastIndex(({ event }) => event.kind === 'start')
  const call = steps
    .slice(since)
    .flatMap(({ sent }) => sent)
    .findLast(({ isCall }) => isCall)
  const isOpen = call !== undefined && call.reply?.arrival?.kind !== 'deliver'
  const unanswered = isOpen
    ? `got no reply from ${call.to} to its last call, ${call.name} ${plain(call.content, 60)} · `
    : ''
  return `${unanswered}${timers.length === 0 ? 'has no timer set' : `waits for the timer ${timers.slice(0, 4).join(', ')}`}`
}
