import type { Trace, TraceEvent } from '../../../engine/trace/index.js'
import type { ProcessSnapshot } from '../../../engine/trace/process-log.js'
import { isOfConnection, messageContent, messageName, sentIn } from '../messages.js'
import { type Change, changesOf } from './changes.js'
import { DiskContents, type Write } from './disk-contents.js'
import { LogEntries, type LogEntry } from './log-entries.js'
import { PolicyNotes } from './policy-notes.js'
import type { Wire } from '../trace-reader.js'
import { getStorageLabel } from '../../../engine/kernel/storage-event.js'

/** A message between two steps. For a program, it is a whole request or answer, and not a segment. */
export interface Message {
  readonly sender: TraceStep | undefined
  readonly to: string
  /** Its type. For a program, its whole text. */
  readonly name: string
  readonly content?: unknown
  readonly isOfProgram: boolean
  /** Whether it is the reply to a call, or data from the server of a connection. */
  readonly isAnswer: boolean
  readonly isCall?: boolean
  /** The connection of a program's message. */
  readonly connection?: string
  /** Whether it is only the first part of a write. */
  readonly isSplit?: boolean
  /** Whether it only closes a connection. */
  readonly isClosing?: boolean
  /** The reply to a call. */
  reply?: Message
  readonly sentAt: number
  /** The event of its arrival or its loss. Absent if the run ended first. */
  arrival?: TraceEvent
  receiver?: TraceStep
}

/** One call of a process: what reached it, what it changed, and what it sent. A fault is a step without a process. */
export interface TraceStep {
  /** The event with which it begins. */
  readonly event: TraceEvent
  /** The step that sent its message or set its timer. */
  readonly cause: TraceStep | undefined
  /** The step of the same node before it. */
  readonly previous: TraceStep | undefined
  /** The step in which a client began the operation that has caused it. */
  operation: TraceStep | undefined
  /** The number of operations that are under way. */
  readonly open: number
  /** The first step of the operation that it ends. */
  ends?: TraceStep | undefined
  readonly received: Message | undefined
  changes: readonly Change[]
  /** The fields of its process after it, if it has changed them. */
  fields?: ProcessSnapshot['fields']
  readonly writes: Write[]
  /** Its calls of `env` that have ended with an error, such as `writes log (refused: the disk is full)`. */
  refusals?: readonly string[]
  /** Notes, and the outcomes of operations. */
  readonly results: TraceEvent[]
  readonly logs: LogEntry[]
  readonly sent: Message[]
  /** The hosts that its program has looked up in vain for the first time. */
  unknownHosts?: readonly string[]
}

interface Segment {
  readonly type: string
  readonly id: string
  /** Absent in a datagram. */
  readonly up?: boolean
}

/** The kinds of events that are part of the step that has caused them. */
const EFFECTS = new Set<TraceEvent['kind']>(['send', 'drop', 'write', 'flush', 'note', 'log', 'complete'])

/** The time for which a process may work on a step or wait for its disk, ms. */
const SOON = 20

/** The notes of SQL servers that repeat what their messages say, and those that only the checks of this package read. */
const REDUNDANT_NOTE = /^seedbed\/|^(?:postgres|mysql)\/(?:statement|waits|committed)$/

/** The name of the timer that starts the code of a member. */
const MEMBER_START = 'to start'

/** Returns whether a timer only continues a program, or starts the code of a member. */
const isInternalTimer = (name: unknown, cause: TraceStep | undefined): boolean =>
  /^of 0 ms/.test(String(name)) || (name === MEMBER_START && cause?.event.kind === 'start')

/** Divides the events of a run into steps. */
export class Steps {
  /** The steps in the order of time. */
  readonly all: TraceStep[] = []
  /** The nodes that host a program or a server for programs. */
  readonly hosts = new Set<string | undefined>()
  /** The nodes that are no clients. */
  readonly serverIds: ReadonlySet<string | undefined>
  /** Those of them that are servers, such as a database. */
  readonly servers: ReadonlySet<string | undefined>
  /** Whether all changes of fields are known. They are not in a very long run. */
  readonly knowsFields: boolean
  /** The fields of each process at the end of the run. */
  readonly lastFields = new Map<string, ProcessSnapshot['fields']>()
  readonly policyNotes: PolicyNotes
  /** The step of each event. An event that a program does not notice has the step that has led to it. */
  private readonly ofEvent: (TraceStep | undefined)[] = []
  /** The operation of each client that has not ended. */
  private readonly open = new Map<string | undefined, TraceStep>()
  private readonly last = new Map<string | undefined, TraceStep>()
  private readonly current = new Map<string | undefined, TraceStep>()
  private readonly messages = new Map<number, Message>()
  /** The fields of each process before its current step. */
  private readonly fieldsBefore = new Map<string, ProcessSnapshot['fields'] | undefined>()
  /** The arrival of the unanswered request of each connection. */
  private readonly requests = new Map<string, TraceEvent>()
  private readonly calls = new Map<string, Message>()
  private readonly disks = new DiskContents()
  private readonly flushing = new Set<TraceStep | undefined>()
  private readonly logs: LogEntries

  constructor(
    private readonly trace: Trace,
    private readonly wire: Wire,
    private readonly hasPlannedSplits = false,
  ) {
    this.logs = new LogEntries(trace)
    this.policyNotes = new PolicyNotes(trace)
    this.serverIds = trace.processes.servers
    this.servers = new Set(trace.formats.keys())
    for (const { kind, node, payload } of trace)
      if (kind === 'send' && isOfConnection(payload)) this.hosts.add(node)
    // The positions of snapshots do not apply to an excerpt with gaps.
    const snapshots = trace.gaps.length === 0 ? trace.processes.snapshots : []
    this.knowsFields = trace.gaps.length === 0 && trace.processes.isComplete
    let next = 0
    for (const event of trace) {
      this.add(event)
      if (trace.gaps.length === 0) this.addFromCode(event)
      for (; snapshots[next]?.position === event.id + 1; next++) this.addChanges(snapshots[next])
    }
  }

  /** Returns the step that contains an event. */
  stepOf(eventId: number): TraceStep | undefined {
    return this.ofEvent[eventId]
  }

  private addFromCode(event: TraceEvent): void {
    const lookup = this.trace.processes.lookups.get(event.id + 1)
    const asking = lookup && this.current.get(lookup.node)
    if (asking) asking.unknownHosts = [...(asking.unknownHosts ?? []), ...lookup.hosts]
    for (const { node, attempt, reason } of this.trace.processes.refusals.get(event.id + 1) ?? []) {
      const refused = this.current.get(node)
      if (refused)
        refused.refusals = [...new Set([...(refused.refusals ?? []), `${attempt} (refused: ${reason})`])]
    }
    for (const { node, text } of this.trace.processes.printed.get(event.id + 1) ?? [])
      this.current.get(node)?.logs.push({ event, text, severity: undefined })
  }

  private add(event: TraceEvent): void {
    if (this.trace.processes.grader.includes(event.node!))
      return void ((event.kind === 'deliver' || event.kind === 'drop') && this.arrive(event))
    // After a lost write, the last recorded content is no longer that of the disk.
    if (event.kind === 'crash' && (event.payload as { readonly lost?: unknown[] } | undefined)?.lost?.length)
      this.disks.forget(event.node)
    const cause = event.cause === undefined ? undefined : this.ofEvent[event.cause]
    const step = EFFECTS.has(event.kind) ? this.addEffect(event, cause) : this.begin(event, cause)
    this.ofEvent[event.id] = step
    if (step?.event.node === event.node && step !== undefined) this.current.set(event.node, step)
  }

  private begin(event: TraceEvent, cause: TraceStep | undefined): TraceStep | undefined {
    const { kind, node } = event
    const received = kind === 'deliver' ? this.arrive(event) : undefined
    const continued = received === undefined ? this.continued(event, cause) : this.continuedBy(received)
    if (continued !== undefined) return continued
    const previous = node === undefined ? undefined : this.last.get(node)
    const step: TraceStep = {
      event,
      cause: received?.sender ?? cause,
      previous,
      operation: undefined,
      open: this.open.size,
      received,
      changes: [],
      writes: [],
      results: [],
      logs: [],
      sent: [],
    }
    step.operation = kind === 'invoke' ? step : this.operationOf(step)
    if (kind === 'invoke') this.open.set(node, step)
    if (received !== undefined) received.receiver = step
    this.all.push(step)
    this.last.set(node, step)
    return step
  }

  /** Returns the operation of a step's cause. The timer of a protocol's server has none, because any step may set it anew. */
  private operationOf({ event, cause }: TraceStep): TraceStep | undefined {
    if (event.kind === 'deliver') return this.ofEvent[this.wire.causeOf(event) ?? -1]?.operation
    const isOwn = event.kind === 'wake' || this.hosts.has(event.node) || !this.serverIds.has(event.node)
    const operation = cause?.operation
    return isOwn && this.open.get(operation?.event.node) === operation ? operation : undefined
  }

  /** Returns the step that an event only continues: no time has passed for the process, or it has waited for its disk or its sockets. */
  private continued(
    { kind, node, at, payload }: TraceEvent,
    cause = this.last.get(node),
  ): TraceStep | undefined {
    if (kind === 'deliver') return cause
    if (kind !== 'timeout' && kind !== 'wake') return undefined
    if (getStorageLabel(payload) !== undefined) return this.continuedByStorage(node, cause)
    // The timers of a server only take the time of its work.
    if (this.servers.has(node) || isInternalTimer(payload, cause)) return cause
    if (this.hosts.has(node)) return /^of /.test(String(payload)) ? undefined : cause
    const isNext = kind === 'wake' && this.last.get(node) === cause
    return isNext && (at === cause?.event.at || this.flushing.has(cause)) ? cause : undefined
  }

  /** Once the storage calls of a node overlap with its other steps, each gets its own step, because their order may be the race. */
  private continuedByStorage(node: TraceEvent['node'], cause: TraceStep | undefined): TraceStep | undefined {
    return this.last.get(node) === cause && getStorageLabel(cause?.event.payload) === undefined
      ? cause
      : undefined
  }

  /** Returns the step that a message continues, if its process has sent it to itself in that step. */
  private continuedBy(message: Message): TraceStep | undefined {
    const { sender, to, arrival } = message
    const last = this.last.get(to)
    if (sender === undefined || sender !== last || message.isOfProgram || last.event.at !== arrival!.at)
      return undefined
    if (sender.sent.includes(message)) sender.sent.splice(sender.sent.indexOf(message), 1)
    return last
  }

  private addEffect(event: TraceEvent, cause: TraceStep | undefined): TraceStep | undefined {
    const { kind, node, payload } = event
    if (kind === 'drop') return void this.arrive(event)
    if (kind === 'send' && isOfConnection(payload)) return cause
    const step = this.ownerOf(event, cause)
    if (step === undefined) return undefined
    if (kind === 'flush') this.flushing.add(step)
    else if (kind === 'send') this.send(event, step)
    else if (kind === 'write') this.write(payload as Write, step)
    else if (kind === 'log') step.logs.push(...[this.logs.of(event) ?? []].flat())
    else if (kind === 'complete' || !this.isRedundant(event)) step.results.push(event)
    if (kind !== 'complete') return step
    step.ends = this.open.get(node)
    this.open.delete(node)
    return step
  }

  /** Returns the step of an effect. A note or a log line is a step of its own if it comes much later, or if an excerpt lacks its cause. */
  private ownerOf(event: TraceEvent, cause: TraceStep | undefined): TraceStep | undefined {
    const last = this.last.get(event.node)
    const step = cause?.event.node === event.node ? cause : last
    const isReport = event.kind === 'log' || (event.kind === 'note' && !this.isRedundant(event))
    if (!isReport || (step !== undefined && event.at - step.event.at <= SOON)) return step
    return last?.event.at === event.at ? last : this.begin(event, cause)
  }

  private isRedundant({ at, node, payload }: TraceEvent): boolean {
    const { kind } = payload as { readonly kind: string }
    return REDUNDANT_NOTE.test(kind) || (this.servers.has(node) && (at === 0 || kind === 'view'))
  }

  private send({ id, at, node, peer, payload }: TraceEvent, sender: TraceStep): void {
    // A host sends messages to itself to order its own work.
    if (node === peer && this.hosts.has(node)) return
    const message = { ...protocolMessage(payload), sender, to: peer!, sentAt: at }
    this.messages.set(id, message)
    sender.sent.push(message)
    const call = (payload as { readonly id?: unknown } | null)?.id as number
    if (message.isCall) this.calls.set(`${node} ${call}`, message)
    const request = message.isAnswer ? this.calls.get(`${peer} ${call}`) : undefined
    if (request !== undefined) request.reply = message
  }

  /** Returns the message that arrives or is lost in an event; undefined if the process does not notice the event. */
  private arrive(event: TraceEvent): Message | undefined {
    const { kind, node, peer, at, cause = -1, payload } = event
    const sent = sentIn(event, this.trace) ?? payload
    if (isOfConnection(sent)) return this.arriveAtProgram(event, sent)
    const known = this.messages.get(cause)
    if (known === undefined && (kind === 'drop' || (node === peer && this.hosts.has(node)))) return undefined
    // The network may duplicate a message, and an excerpt may lack its sending.
    if (known === undefined || known.arrival !== undefined)
      return { ...protocolMessage(sent), sender: undefined, to: node!, sentAt: at, ...known, arrival: event }
    known.arrival = event
    return known
  }

  /** Describes the first part of a write, if the plan names splits, or the program logs or ends because of a part without a whole message. */
  private splitIn(event: TraceEvent): string | undefined {
    const split = this.wire.splitIn(event)
    if (split === undefined || this.hasPlannedSplits) return split
    const kinds = this.wire.textOf(event) === undefined ? ['log', 'exit'] : ['exit']
    for (let id = event.id + 1; id < this.trace.length; id++) {
      const { at, node, kind } = this.trace.get(id)
      if (at > event.at || (node === event.node && kind === 'deliver')) break
      if (node === event.node && kinds.includes(kind)) return split
    }
    return undefined
  }

  private arriveAtProgram(event: TraceEvent, segment: unknown): Message | undefined {
    const split = this.splitIn(event)
    const name = split ?? this.wire.textOf(event)
    if (name === undefined) return undefined
    const sending = this.wire.firstSendingOf(event)
    const { id: connection, up = true, type } = segment as Segment
    const origin = this.originOf(event, connection, up, sending)
    const sender = origin?.event.node === event.peer ? origin : undefined
    const sentAt = sending === undefined ? event.at : this.trace.get(sending).at
    const kinds = { isOfProgram: true, isAnswer: !up, isClosing: type === 'tcp fin' && !name.includes(';') }
    const message = {
      ...kinds,
      connection,
      isSplit: split !== undefined,
      sender,
      to: event.node!,
      name,
      sentAt,
      arrival: event,
    }
    sender?.sent.push(message)
    return message
  }

  /** Returns the step that has sent the data of a program. */
  private originOf(
    event: TraceEvent,
    connection: string,
    up: boolean,
    sending: number | undefined,
  ): TraceStep | undefined {
    // A server answers a request that has waited, such as one for a lock, in the step of another request.
    const asked = up || !this.servers.has(event.peer) ? undefined : this.requests.get(connection)
    const origin =
      asked !== undefined && asked.id < sending! ? this.ofEvent[asked.id] : this.ofEvent[sending ?? -1]
    if (event.kind === 'deliver' && up) this.requests.set(connection, event)
    else if (event.kind === 'deliver') this.requests.delete(connection)
    return origin
  }

  private write(write: Write, step: TraceStep): void {
    const { node } = step.event
    // The files of programs and servers consist of pages and bytes. Their messages show the content.
    if (this.hosts.has(node)) return
    const described = this.disks.apply(node, write)
    if (described !== undefined) step.writes.push(described)
  }

  private addChanges({ node, fields }: ProcessSnapshot): void {
    const before = this.lastFields.get(node)
    const step = this.current.get(node)
    this.lastFields.set(node, fields)
    if (step === undefined) return
    if (step.fields === undefined) this.fieldsBefore.set(node, before)
    step.fields = fields
    const from = this.fieldsBefore.get(node)
    if (from !== undefined) step.changes = changesOf(from, fields)
  }
}

function protocolMessage(
  payload: unknown,
): Pick<Message, 'name' | 'content' | 'isAnswer' | 'isCall' | 'isOfProgram'> {
  const type = (payload as { readonly type?: unknown } | null)?.type
  const isCall = type === 'seedbed/request' || type === 'member/call'
  const isAnswer = type === 'seedbed/reply' || type === 'member/reply'
  return {
    name: messageName(payload),
    content: messageContent(payload),
    isCall,
    isAnswer,
    isOfProgram: false,
  }
}
