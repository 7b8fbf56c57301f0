import type { RoleChange, Trace, TraceEvent } from '../../../engine/trace/index.js'
import { abbreviate } from '../values.js'
import { buildRoleSpans, type Span } from './states.js'
import { describeEffect, familyOf, type Fault, type FaultFamily } from '../../../engine/faults/index.js'
import { isInstantFault } from '../../../engine/faults/fault.js'
import { getMessageContent, getMessageName, isSocketMessage } from '../messages.js'
import {
  findCitedOperations,
  getClientNode,
  findRecoveryProbes,
  formatOutcome,
  formatRequest,
} from '../operations.js'
import type { Operation } from '../../../checks/history/index.js'
import type { RunResult } from '../../../runs/run/index.js'
import { concealPart } from '../../../runs/secrets/conceal.js'

/** A note of a process, a start or a crash, at one time. */
export interface Mark {
  readonly node: number
  readonly at: number
  readonly kind: 'note' | 'leader' | 'start' | 'crash'
  readonly text: string
}

/**
 * Returns the periods in which nodes were down, were paused, or were the leader. The leader is read from the recorded state of the
 * processes. Without it, a node counts as the leader from the note of its election until it goes down or another one is elected.
 */
export function buildNodeSpans(
  events: readonly TraceEvent[],
  nodes: readonly string[],
  end: number,
  roles?: readonly RoleChange[],
): Span[] {
  const spans: Span[] = roles === undefined ? [] : buildRoleSpans(roles, nodes, end)
  const open = new Map<string, { from: number; text: string }>()
  const begin = (kind: Span['kind'], node: string, from: number, text: string): void => {
    if (!open.has(`${kind} ${node}`)) open.set(`${kind} ${node}`, { from, text })
  }
  const finish = (kind: Span['kind'], node: string, to: number): void => {
    const span = open.get(`${kind} ${node}`)
    if (span === undefined) return
    open.delete(`${kind} ${node}`)
    spans.push({ node: nodes.indexOf(node), from: span.from, to, kind, text: span.text })
  }
  for (const { kind, at, node, payload } of events) {
    if (node === undefined) continue
    if (kind === 'crash' || kind === 'exit') {
      finish('leads', node, at)
      finish('paused', node, at)
      begin('down', node, at, kind === 'crash' ? 'crashed' : `stopped: ${abbreviate(payload)}`)
    } else if (kind === 'start') finish('down', node, at)
    else if (kind === 'pause') begin('paused', node, at, 'paused')
    else if (kind === 'resume' && !payload) finish('paused', node, at)
    else if (kind === 'note' && roles === undefined) {
      const term = getElectionTerm(payload)
      if (term === undefined) continue
      for (const other of nodes) finish('leads', other, at)
      begin('leads', node, at, `leads term ${term}`)
    }
  }
  for (const key of [...open.keys()]) {
    const [kind, node] = key.split(' ') as [Span['kind'], string]
    finish(kind, node, end)
  }
  return spans
}

/** Returns notes, crashes, and all starts after the first. */
export function buildMarks(events: readonly TraceEvent[], nodes: readonly string[]): Mark[] {
  return events.flatMap(({ kind, at, node, payload }): Mark[] => {
    const lane = nodes.indexOf(node ?? '')
    if (lane < 0) return []
    if (kind === 'start' && payload !== 1) return [{ node: lane, at, kind: 'start', text: 'restarted' }]
    if (kind === 'crash') return [{ node: lane, at, kind: 'crash', text: 'crashed' }]
    if (kind === 'exit') return [{ node: lane, at, kind: 'crash', text: `stopped: ${abbreviate(payload)}` }]
    if (kind !== 'note') return []
    const { kind: name, data } = payload as { kind: string; data: unknown }
    const text = `${name}${data === undefined ? '' : ` ${abbreviate(data, 100)}`}`
    return [{ node: lane, at, kind: getElectionTerm(payload) === undefined ? 'note' : 'leader', text }]
  })
}

/** Returns the term of an election from its note. */
function getElectionTerm(payload: unknown): number | string | undefined {
  const { kind, data } = payload as { kind: string; data?: { term?: number; ballot?: number | string } }
  return kind === 'leader-elected' ? (data?.term ?? data?.ballot ?? '?') : undefined
}

/** A fault with its duration. */
export interface FaultBar {
  readonly from: number
  readonly to: number
  readonly family: FaultFamily | 'operators'
  readonly text: string
  /** The nodes that the fault names; empty for a fault of links. */
  readonly nodes: readonly string[]
  /** The sides of a partition. */
  readonly groups?: readonly (readonly string[])[]
  /** The servers outside, if this is the partition of the recovery phase. */
  readonly cutOff?: readonly string[]
}

function getBarFamily({ fault }: Fault): FaultBar['family'] {
  if (fault === 'custom') return 'nodes'
  return fault === 'operate' || fault === 'setting' ? 'operators' : familyOf(fault)
}

/** Returns the faults of a run, each from its injection to its end. */
export function buildFaultBars(events: readonly TraceEvent[], end: number): FaultBar[] {
  const ended = new Map<unknown, number>()
  const begun: { fault: Fault; from: number }[] = []
  for (const { kind, at, payload } of events) {
    if (kind !== 'fault') continue
    const over = (payload as { ended?: Fault }).ended
    if (over !== undefined) ended.set(over, at)
    else begun.push({ fault: payload as Fault, from: at })
  }
  return begun.map(({ fault, from }) => ({
    from,
    to: ended.get(fault) ?? (isInstantFault(fault) ? from : Math.min(fault.until ?? end, end)),
    family: getBarFamily(fault),
    text: describeEffect(fault),
    nodes: 'node' in fault ? [fault.node] : [],
    ...(fault.fault === 'partition' && { groups: fault.groups }),
  }))
}

/** Returns a bar for the servers that the recovery phase leaves cut off, to test that the others suffice. */
export function buildCutOffBar(trace: Trace, nodes: readonly string[], end: number): FaultBar[] {
  const { from = end, core = [] } = trace.processes.fairPhase ?? {}
  const outside = nodes.filter((id) => trace.processes.servers.has(id) && !core.includes(id))
  if (core.length === 0 || outside.length === 0 || from >= end) return []
  const text = `${outside.join(' ')} cut off, to test that ${core.join(' ')} suffice${core.length > 1 ? '' : 's'}`
  const groups = [outside, nodes.filter((id) => !outside.includes(id))]
  return [{ from, to: end, family: 'partitions', text, nodes: [], groups, cutOff: outside }]
}

/** A message, as an array to keep pages small. `arrived` is the time at which it arrived or was lost, and `lost` the reason of the loss. */
export type MessageTuple = readonly [
  sent: number,
  from: number,
  to: number,
  arrived: number,
  type: number,
  /** The index of its text. */
  text: number,
  lost?: string,
]

/** The text of a message. For a truncated text, its full length is added. */
export type MessageText = string | readonly [text: string, length: number]

/** The maximum lengths of one message and of all messages together. Beyond that total, messages are cut to a short preview. */
const MAX_MESSAGE_LENGTH = 10_000
const MAX_CHARACTERS = 1_500_000
const PREVIEW_LENGTH = 140

/** Returns the messages that arrived or were lost. Those nearest to a time have their full text. */
export function collectMessages(
  events: readonly TraceEvent[],
  nodes: readonly string[],
  moment: number,
  grader: readonly string[] = [],
): {
  lines: MessageTuple[]
  texts: MessageText[]
  types: string[]
  /** The number of each message on its link, as in the `losses` and `delays` of a plan. */
  numbers: number[]
  /** Returns the index of the message for a deliver or drop event. The event may come from a different excerpt of the trace. */
  messageOf: (arrival: TraceEvent | undefined) => number | undefined
} {
  const lanes = new Map(nodes.map((id, lane) => [id, lane]))
  const types = new Map<string, number>()
  const texts = new MessageTextPool()
  const arrivals = events.filter(
    ({ kind, cause, node, peer }) =>
      (kind === 'deliver' || kind === 'drop') &&
      cause !== undefined &&
      node !== peer &&
      !(grader.includes(node!) && grader.includes(peer!)) &&
      events[cause].kind === 'send',
  )
  const sentAt = ({ cause }: TraceEvent): number => events[cause!].at
  // The nearest messages come first, because they have priority for full texts.
  for (const arrival of [...arrivals].sort(
    (a, b) => Math.abs(sentAt(a) - moment) - Math.abs(sentAt(b) - moment),
  ))
    texts.add(events[arrival.cause!].payload)
  const lines = arrivals.map(({ kind, at, node, peer, cause, payload }): MessageTuple => {
    const sent = events[cause!]
    const type = internName(types, getMessageName(sent.payload))
    const line = [sent.at, lanes.get(peer!)!, lanes.get(node!)!, at, type, texts.add(sent.payload)] as const
    return kind === 'drop' ? [...line, String(payload)] : line
  })
  const keyOf = ({ kind, at, node, peer, n }: TraceEvent): string => `${kind} ${at} ${peer} ${node} ${n}`
  const indexes = new Map(arrivals.map((arrival, index) => [keyOf(arrival), index]))
  return {
    lines,
    texts: texts.all,
    types: [...types.keys()],
    numbers: arrivals.map(({ n = 0 }) => n),
    messageOf: (arrival) => arrival && indexes.get(keyOf(arrival)),
  }
}

function internName(names: Map<string, number>, name: string): number {
  const known = names.get(name)
  if (known !== undefined) return known
  names.set(name, names.size)
  return names.size - 1
}

/** Stores each text once, because a broadcast has the same text for all receivers. */
class MessageTextPool {
  readonly all: MessageText[] = []
  private readonly known = new Map<string, number>()
  private readonly indexByPayload = new Map<unknown, number>()
  private charactersLeft = MAX_CHARACTERS

  /** Adds a text. @returns its index */
  add(payload: unknown): number {
    const before = this.indexByPayload.get(payload)
    if (before !== undefined) return before
    const content = getMessageContent(payload)
    const whole = typeof content === 'string' ? content : (JSON.stringify(content) ?? '')
    const most = this.charactersLeft > 0 ? MAX_MESSAGE_LENGTH : PREVIEW_LENGTH
    const shown = whole.slice(0, most)
    const text = whole.length > most || isSocketMessage(payload) ? concealPart(shown) : shown
    const key = `${whole.length} ${text}`
    let number = this.known.get(key)
    if (number === undefined) {
      number = this.all.push(whole.length > most ? [text, whole.length] : text) - 1
      this.known.set(key, number)
      this.charactersLeft -= text.length
    }
    this.indexByPayload.set(payload, number)
    return number
  }
}

/** An operation of a client, as a bar. */
export interface OperationBar {
  /** The lane of the client. */
  readonly node: number
  readonly from: number
  /** Absent if it never ended. */
  readonly to?: number
  readonly outcome: 'ok' | 'fail' | 'info' | 'open'
  readonly text: string
  /** Whether the violation cites this operation. */
  readonly bad: boolean
  /** Whether it was started after all planned operations, only to test whether clients get responses. */
  readonly probe?: boolean
}

/** Returns bars for some of a run's operations. */
export function buildOperationBars(
  { history, plan, violations: [violation] }: RunResult,
  shown: readonly Operation[],
  nodes: readonly string[],
): OperationBar[] {
  const named = new Set(findCitedOperations(history, violation).map(({ id }) => id))
  const probes = findRecoveryProbes(history, plan)
  return shown.map((operation) => {
    const { id, process, invoked, completed, outcome = 'open' } = operation
    const { input, output } = operation as { input: unknown; output?: unknown }
    return {
      node: nodes.indexOf(getClientNode(process)),
      from: invoked,
      ...(completed !== undefined && { to: completed }),
      outcome,
      text: `${formatRequest(input)}${outcome === 'open' ? '' : ` ${outcome === 'ok' ? '' : '· '}${formatOutcome(outcome, output, input)}`}`,
      bad: named.has(id),
      ...(probes.has(operation) && { probe: true }),
    }
  })
}
