/** Finds the steps without which a step of a figure would mislead. */
import { findOutageStart, isContinuation } from '../causes/select-steps.js'
import type { Message, TraceStep } from '../causes/steps.js'
import { type FaultPayload, getLife, isFirstStart, type Scene } from './scene.js'

/** The maximum number of earlier steps of a node that are searched for a quorum. */
const MAX_QUORUM_STEPS = 60

/** The maximum number of messages of one step that are drawn only because they belong to a broadcast, or are lost. */
export const MAX_COPIES = 8

/** Returns the step in which a handler began. */
export function findHandlerStart(last: TraceStep): TraceStep {
  let step = last
  while (!step.received && step.cause && step.cause.event.node === step.event.node && continuesCause(step))
    step = step.cause
  return step
}

/** Returns whether a step without a message goes on with the work of its cause, which a periodic timer does not. */
const continuesCause = (step: TraceStep): boolean =>
  isContinuation(step) ||
  step.event.kind === 'wake' ||
  (step.operation !== undefined && step.operation !== step && step.operation === step.cause?.operation)

/** Returns the step that has sent the request to which a step receives the response. */
export function findRequest({ event, received }: TraceStep): TraceStep | undefined {
  const request = received?.sender && findHandlerStart(received.sender).received?.sender
  return request?.event.node === event.node ? request : undefined
}

/** Returns the messages of the same kind that the sender of a message has sent to other nodes in the same step. */
export const listOtherCopies = ({ sender, name, to, isOfProgram }: Message): Message[] =>
  isOfProgram ? [] : (sender?.sent.filter((other) => other.name === name && other.to !== to) ?? [])

export class Dependencies {
  /** For each step, the last earlier step that has changed the role or the life of its node. */
  private readonly lastRole = new Map<TraceStep, TraceStep>()
  private readonly lastLife = new Map<TraceStep, TraceStep>()
  /** The step that ends an operation, an outage or a fault, by its first step. */
  private readonly endings = new Map<TraceStep, TraceStep>()
  /** For each step that sends requests, the first step that acts on a response. */
  private readonly decisive = new Map<TraceStep, TraceStep>()

  constructor(private readonly scene: Scene) {
    const roles = new Map<string | undefined, TraceStep>()
    const lives = new Map<string | undefined, TraceStep>()
    const faults = new Map<unknown, TraceStep>()
    for (const step of scene.steps) {
      const { node, kind, payload } = step.event
      if (kind === 'fault') faults.set(payload, step)
      if (roles.has(node)) this.lastRole.set(step, roles.get(node)!)
      if (lives.has(node)) this.lastLife.set(step, lives.get(node)!)
      const status = scene.statuses.get(step)
      if (isFirstStart(step)) continue
      if (status?.role !== undefined && !status.isMinor) roles.set(node, step)
      if (getLife(step) && scene.run.serverIds.has(node)) lives.set(node, step)
      const request = this.acts(step) ? findRequest(step) : undefined
      if (request && !this.decisive.has(request)) this.decisive.set(request, step)
      const begin =
        kind === 'fault' ? faults.get((payload as FaultPayload).ended) : (step.ends ?? findOutageStart(step))
      if (begin) this.endings.set(begin, step)
    }
  }

  /** Returns the earlier steps that make the lane of a step true: its role, whether it is down, and the start of its operation. */
  listContext(step: TraceStep): (TraceStep | undefined)[] {
    if (step.event.kind === 'fault') return []
    const status = this.scene.statuses.get(step)
    const hasRole = status?.role !== undefined && !status.isMinor
    const life = getLife(step) ? findOutageStart(step) : this.lastLife.get(step)
    return [hasRole || getLife(step) ? undefined : this.lastRole.get(step), life, step.ends]
  }

  /** Returns the step that ends the operation, the outage or the fault that a step begins. */
  findEnding(step: TraceStep): TraceStep | undefined {
    return this.endings.get(step)
  }

  /** Returns whether a step only gets a response after its node has acted on those of others, such as a vote beyond the majority. */
  isSurplus(step: TraceStep): boolean {
    const request = findRequest(step)
    const decisive = request && this.decisive.get(request)
    return decisive !== undefined && decisive.event.id < step.event.id && !this.acts(step)
  }

  /** Returns whether a step does more than to count a message, or to respond to it. */
  private acts(step: TraceStep): boolean {
    const { event, sent, ends } = step
    return (
      this.scene.statuses.get(step)?.isMinor === false ||
      ends !== undefined ||
      sent.some(({ to }) => to !== event.peer)
    )
  }

  /** Returns the step that has sent the message of a step, or the earlier part of its handler. */
  findCause(step: TraceStep): TraceStep | undefined {
    // A program exits after the step in which it has thrown.
    if (step.event.kind === 'exit' && step.previous?.event.at === step.event.at) return step.previous
    if (step.received)
      return this.scene.labelOf(step.received) === undefined ? undefined : step.received.sender
    return continuesCause(step) && step.cause?.event.node === step.event.node ? step.cause : undefined
  }

  /** Returns the earlier steps in which a node has received the same kind of message from other nodes, such as the other votes of a majority. */
  listQuorum(last: TraceStep): TraceStep[] {
    if (!last.received || last.received.isOfProgram || !this.acts(last)) return []
    const request = findRequest(last)
    const peers = new Set([last.event.peer])
    const quorum: TraceStep[] = []
    let step = last.previous
    for (let n = 0; step && step !== request && n < MAX_QUORUM_STEPS; step = step.previous, n++) {
      // Without a request, the quorum has been collected since the node's last action.
      if (request === undefined && (this.scene.statuses.has(step) || step.sent.length > 0)) break
      const isAlike = step.received?.name === last.received.name && findRequest(step) === request
      if (!isAlike || peers.has(step.event.peer)) continue
      peers.add(step.event.peer)
      quorum.push(step)
    }
    return quorum
  }
}
