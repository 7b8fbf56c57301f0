import { formatCount } from '../../../engine/input/format-count.js'
import type { Operation } from '../../../checks/history/index.js'
import { Excerpt, type Gap, type TraceEvent } from '../../../engine/trace/index.js'
import { brief, nearest } from '../values.js'
import { logText } from '../text/log-text.js'
import type { RunResult } from '../../../runs/run/index.js'
import { isOfGrader } from '../messages.js'
import { namedOperations } from '../operations.js'
import { focusAt, focusOf, momentsOf } from './focus.js'
import { faultsOf, marksOf, messagesOf, operationsOf, spansOf } from './story-events.js'
import { statesOf } from './states.js'
import type { Missing, NoteLine, Story } from './story-data.js'
import { eventfulSteps } from './eventful-steps.js'
import type { Explained } from './story-steps.js'

/** Returns the data of a long run that the page omits: messages in the gaps of the excerpt, and operations far from the shown time. */
function missingFrom(
  gaps: readonly Gap[],
  history: readonly Operation[],
  shown: readonly Operation[],
  end: number,
): Missing[] {
  const messages = gaps.filter((gap) => gap.messages > 0)
  return [
    ...messages.map(({ from, to, messages: count }) => ({ from, to, what: formatCount(count, 'message') })),
    ...missingOperations(history, shown, end),
  ]
}

/** Returns the parts of a history of which no operation is shown. */
function missingOperations(
  history: readonly Operation[],
  shown: readonly Operation[],
  end: number,
): Missing[] {
  if (shown.length === history.length) return []
  const kept = new Set(shown)
  const stretches: { from: number; to: number; count: number }[] = []
  let open = false
  for (const operation of history) {
    if (kept.has(operation)) {
      open = false
      continue
    }
    const { invoked: from, completed: to = end } = operation
    const last = stretches.at(-1)
    if (last !== undefined && (open || from <= last.to)) {
      last.to = Math.max(last.to, to)
      last.count++
    } else stretches.push({ from, to, count: 1 })
    open = true
  }
  return stretches.map(({ from, to, count }) => ({ from, to, what: formatCount(count, 'operation') }))
}

const MAX_LINES = 2_000

/** Returns notes and log lines in order. If there are very many, only those nearest to a time are returned. */
function linesOf(
  events: readonly TraceEvent[],
  nodes: readonly string[],
  moment: number,
): { readonly lines: readonly NoteLine[]; readonly left: number } {
  const all = events.flatMap(({ kind, at, node = '', payload }): NoteLine[] => {
    if (kind === 'log') return [[at, nodes.indexOf(node), logText(payload)]]
    if (kind !== 'note') return []
    const { kind: name, data } = payload as { kind: string; data?: unknown }
    return [[at, nodes.indexOf(node), `${name}${data === undefined ? '' : ` ${brief(data, 300)}`}`]]
  })
  if (all.length <= MAX_LINES) return { lines: all, left: 0 }
  const after = all.findIndex(([at]) => at > moment)
  const last = Math.min(all.length, Math.max(MAX_LINES, (after < 0 ? all.length : after) + MAX_LINES / 4))
  return { lines: all.slice(last - MAX_LINES, last), left: all.length - MAX_LINES }
}

/** The maximum number of events to draw. A longer run is reduced to an excerpt. */
const MAX_EVENTS = 24_000

const MAX_OPERATIONS = 2_000

const MAX_SPANS = 2_000

/**
 * Returns the data for the diagram of a run that has a trace.
 *
 * @param bad - the explanation of its violation. The studio loads that code only for a run that fails
 */
export function storyOf(result: RunResult, bad: Explained | undefined, around?: number): Story {
  const { trace, virtualMs: end, violations, states } = result
  if (trace === null)
    throw new RangeError('the report of a run needs its trace: run(scenario, { seed, trace: true })')
  const opening = bad && around === undefined && bad.moment < bad.violation.at ? [bad.moment] : []
  const held =
    trace.length > MAX_EVENTS ? Excerpt.of(trace, [...opening, ...momentsOf(result, around)]) : trace
  const { grader } = trace.processes
  const history = grader.length > 0 ? [] : result.history
  const all = [...held]
  const events = all.filter((event) => event.kind === 'start' || !isOfGrader(event, grader))
  const nodes = nodesOf(events)
  const [violation] = violations
  const focus =
    bad && around === undefined
      ? focusAt(result, bad.moment, bad.moment < bad.violation.at)
      : focusOf(result, around)
  const middle = (focus.from + focus.to) / 2
  const moment = around === undefined ? (bad?.moment ?? middle) : Math.min(around, end)
  const distance = (start: number, until = end): number =>
    start > moment ? start - moment : until < moment ? moment - until : 0
  const messageLines = messagesOf(all, nodes, moment, grader)
  const noted = linesOf(events, nodes, moment)
  const linesInGaps = held.gaps.reduce((sum, { lines }) => sum + lines, 0)
  const named = new Set(namedOperations(history, violation))
  const asked = nearest(history, MAX_OPERATIONS, (operation) =>
    named.has(operation) ? -1 : distance(operation.invoked, operation.completed),
  )
  const operations = operationsOf(result, asked, nodes)
  const tests = operations.flatMap(({ probe, from }) => (probe === true ? [from] : []))
  const story = {
    nodes,
    end,
    messages: messageLines.lines,
    numbers: messageLines.numbers,
    texts: messageLines.texts,
    types: messageLines.types,
    spans: nearest(spansOf(events, nodes, end, states?.roles), MAX_SPANS, (span) =>
      distance(span.from, span.to),
    ),
    marks: marksOf(events, nodes),
    faults: faultsOf(events, end),
    operations,
    asked: history.length,
    lines: noted.lines,
    linesLeft: noted.left + linesInGaps,
    missing: missingFrom(held.gaps, history, asked, end),
    ...(states && { states: statesOf(states, nodes, end) }),
    ...(bad && { violation: bad.violation }),
    ...(tests.length > 0 && { recovery: Math.min(...tests) }),
    moment,
    focus: [focus.from, focus.to] as const,
  }
  const steps = bad?.steps(story, messageLines.messageOf) ?? eventfulSteps(story)
  return { ...story, ...steps }
}

/** Returns the nodes in start order. Nodes that only start, such as clients without operations, are omitted. */
function nodesOf(events: readonly TraceEvent[]): readonly string[] {
  const all = new Set<string>()
  const active = new Set<string>()
  for (const { kind, node } of events) {
    if (node === undefined) continue
    all.add(node)
    if (kind !== 'start') active.add(node)
  }
  return active.size === 0 ? [...all] : [...all].filter((node) => active.has(node))
}
