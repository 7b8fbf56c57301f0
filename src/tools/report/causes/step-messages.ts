import type { Trace, TraceEvent } from '../../../engine/trace/index.js'
import { isSocketMessage, getMessageContent, getMessageName, findSendEvent } from '../messages.js'
import type { DecodedTraffic } from '../trace-reader.js'
import { decodeContent, isNameless, openEnvelope } from './envelopes.js'
import { MessageFields } from './message-fields.js'
import type { Message, TraceStep } from './step-types.js'

interface Segment {
  readonly type: string
  readonly id: string
  /** Whether the segment goes from client to server. Absent in a datagram. */
  readonly up?: boolean
}

/** Links the steps that send messages to those that receive them. */
export class StepMessages {
  /** The messages, by the id of their send event. A TCP segment has one for each step that has written a part of it. */
  private readonly messages = new Map<number | undefined, Message[]>()
  /** The messages of hosted programs that are not yet in their sender's `sent` list. */
  private readonly unlisted = new Set<Message>()
  /** The ids of the send events whose segment or datagram has arrived. */
  private readonly arrived = new Set<number | undefined>()
  /** The arrival of the unanswered request of each connection. */
  private readonly requests = new Map<string, TraceEvent>()
  /** The id of the latest send event whose message has arrived, by link. */
  private readonly latestArrived = new Map<string, number>()
  private readonly calls = new Map<string, Message>()
  private readonly fields = new MessageFields()

  constructor(
    private readonly trace: Trace,
    private readonly wire: DecodedTraffic,
    private readonly ofEvent: readonly (TraceStep | undefined)[],
    private readonly hasPlannedSplits: boolean,
  ) {}

  send(sending: TraceEvent, sender: TraceStep): void {
    const { id, at, node, peer, payload } = sending
    const label = this.trace.processes.labels.get(payload)
    const { fields } = this
    const message = { ...toProtocolMessage(payload), label, fields, sender, to: peer!, sentAt: at, sending }
    fields.add(message)
    this.messages.set(id, [message])
    sender.sent.push(message)
    const call = (payload as { readonly id?: unknown } | null)?.id as number
    if (message.isCall) this.calls.set(`${node} ${call}`, message)
    const request = message.isAnswer ? this.calls.get(`${peer} ${call}`) : undefined
    if (request !== undefined) request.reply = message
  }

  sendOnSocket(sending: TraceEvent, name: string, sender: TraceStep): void {
    const { id, at, peer, payload } = sending
    const message = {
      ...toProgramMessage(payload as Segment, name, this.wire),
      sender,
      to: peer!,
      sentAt: at,
      sending,
    }
    this.messages.set(id, [...(this.messages.get(id) ?? []), message])
    this.unlisted.add(message)
  }

  /** Adds the messages that are still in transit, or that arrived together with those of other steps. */
  finish(): void {
    for (const message of this.unlisted) {
      message.receiver = this.ofEvent[message.arrival?.id ?? -1]
      message.sender!.sent.push(message)
    }
  }

  /** Returns the message that arrives or is lost in an event; undefined if the process does not notice the event. */
  arrive(event: TraceEvent): Message | undefined {
    const { kind, node, at } = event
    const sending = findSendEvent(event, this.trace)
    const { payload } = sending ?? event
    if (isSocketMessage(payload)) return this.arriveAtProgram(event, payload as Segment, sending?.id)
    const known = this.messages.get(sending?.id)?.[0]
    // The send event may be missing from a partial trace.
    if (known === undefined)
      return { ...toProtocolMessage(payload), sender: undefined, to: node!, sentAt: at, arrival: event }
    if (known.arrival?.kind === 'deliver') return { ...known, arrival: event, repeat: 'duplicate' }
    // A message is lost only if all its copies are.
    if (known.arrival === undefined || kind === 'deliver') known.arrival = event
    known.isOvertaken = this.isOvertaken(event, sending!.id)
    return known
  }

  /** Records the arrival of a message, and returns whether one that was sent later has arrived before it. */
  private isOvertaken({ kind, node, peer }: TraceEvent, sending: number): boolean {
    if (kind !== 'deliver') return false
    const latest = this.latestArrived.get(`${peer} ${node}`) ?? -1
    this.latestArrived.set(`${peer} ${node}`, Math.max(latest, sending))
    return latest > sending
  }

  /** Describes the arrival of a partial write, but only if the plan contains splits, or the program reacts by logging or exiting. */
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

  private arriveAtProgram(
    event: TraceEvent,
    segment: Segment,
    copy: number | undefined,
  ): Message | undefined {
    const { wire } = this
    const sending = segment.type === 'udp' ? copy : wire.firstSendingOf(event)
    const isDuplicate = this.arrived.has(sending)
    if (event.kind === 'deliver' && sending !== undefined) this.arrived.add(sending)
    const split = this.splitIn(event)
    const name = split ?? wire.textOf(event)
    if (name === undefined) return undefined
    const origin = this.originOf(event, segment.id, segment.up ?? true, sending)
    const message: Message = {
      ...toProgramMessage(segment, name, wire),
      isSplit: split !== undefined,
      repeat: isDuplicate ? 'duplicate' : wire.isRetransmission(copy) ? 'TCP retransmission' : undefined,
      sender: origin?.event.node === event.peer ? origin : undefined,
      to: event.node!,
      ...this.describeSending(event, sending, isDuplicate || segment.type === 'tcp fin'),
      arrival: event,
    }
    if (!isDuplicate) this.addToSender(message, sending)
    return message
  }

  /** @param isUnordered - whether its place among other messages means nothing, as for a duplicate or the end of a connection */
  private describeSending(
    arrival: TraceEvent,
    id: number | undefined,
    isUnordered: boolean,
  ): Pick<Message, 'sentAt' | 'sending' | 'isOvertaken'> {
    if (id === undefined) return { sentAt: arrival.at }
    const sending = this.trace.get(id)
    return { sentAt: sending.at, sending, isOvertaken: !isUnordered && this.isOvertaken(arrival, id) }
  }

  /** Adds a message to its sender's step. If it combines the writes of several steps, each step lists its own part. */
  private addToSender(message: Message, sending = -1): void {
    const arrival = message.arrival!
    const sendings = message.connection === undefined ? [sending] : this.wire.sendingsOf(arrival)
    const parts = [...new Set(sendings)].flatMap((id) => this.messages.get(id) ?? [])
    const isWhole = parts.every(({ sender }) => sender === this.ofEvent[sending])
    if (isWhole) message.sender?.sent.push(message)
    for (const part of parts)
      if (isWhole && !message.isSplit) this.unlisted.delete(part)
      else if (arrival.kind === 'drop') this.listLoss(part, arrival)
      else this.unlisted.add(Object.assign(part, { arrival }))
  }

  private listLoss(part: Message, arrival: TraceEvent): void {
    this.unlisted.delete(part)
    part.sender!.sent.push({ ...part, arrival })
  }

  /** Returns the step that has sent the data of a program. */
  private originOf(
    event: TraceEvent,
    connection: string,
    up: boolean,
    sending: number | undefined,
  ): TraceStep | undefined {
    // A server may respond to a blocked request, such as one for a lock, while it handles another. Attribute the response to the original request.
    const asked = up || !this.trace.formats.has(event.peer!) ? undefined : this.requests.get(connection)
    const origin =
      asked !== undefined && asked.id < sending! ? this.ofEvent[asked.id] : this.ofEvent[sending ?? -1]
    if (event.kind === 'deliver' && up) this.requests.set(connection, event)
    else if (event.kind === 'deliver') this.requests.delete(connection)
    return origin
  }
}

const toProgramMessage = (
  { id, up = true, type }: Segment,
  name: string,
  wire: DecodedTraffic,
): Omit<Message, 'sender' | 'to' | 'sentAt'> => ({
  name,
  chunk: wire.chunkOf(name),
  connection: id,
  isOfProgram: true,
  isAnswer: !up,
  isClosing: type === 'tcp fin' && !name.includes(';'),
})

export function toProtocolMessage(
  payload: unknown,
): Pick<Message, 'name' | 'content' | 'isAnswer' | 'isCall' | 'isOfProgram' | 'isForeign' | 'isTuple'> {
  const type = (payload as { readonly type?: unknown } | null)?.type
  const isCall = type === 'seedbed/request' || type === 'member/call'
  const isAnswer = type === 'seedbed/reply' || type === 'member/reply'
  const [name, content] = [getMessageName(payload), getMessageContent(payload)]
  const opened = isAnswer ? { name, content: decodeContent(content) } : openEnvelope(name, content)
  return {
    ...opened,
    isForeign: opened.name !== name || isNameless(name),
    isCall,
    isAnswer,
    isOfProgram: false,
  }
}
