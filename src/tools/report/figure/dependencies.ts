/** Finds the steps without which a step of a figure would mislead. */
import { findOutageStart, isContinuation } from '../causes/select-steps.js'
import type { TraceStep } from '../causes/steps.js'
import { getLife, isFirstStart, type Scene } from './scene.js'

/** The maximum number of earlier steps of a node that are searched for a quorum. */
const MAX_QUORUM_STEPS = 60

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

export class Dependencies {
  /** For each step, the last earlier step that has changed the role or the life of its node. */
  private readonly lastRole = new Map<TraceStep, TraceStep>()
  private readonly lastLife = new Map<TraceStep, TraceStep>()
  /** The step that ends an operation or an outage, by its first step. */
  private readonly endings = new Map<TraceStep, TraceStep>()

  constructor(private readonly scene: Scene) {
    const roles = new Map<string | undefined, TraceStep>()
    const lives = new Map<string | undefined, TraceStep>()
    for (const step of scene.steps) {
      const { node } = step.event
      if (roles.has(node)) this.lastRole.set(step, roles.get(node)!)
      if (lives.has(node)) this.lastLife.set(step, lives.get(node)!)
      const status = scene.statuses.get(step)
      if (isFirstStart(step)) continue
      if (status?.role !== undefined && !status.isMinor) roles.set(node, step)
      if (getLife(step) && scene.run.serverIds.has(node)) lives.set(node, step)
      const begin = step.ends ?? findOutageStart(step)
      if (begin) this.endings.set(begin, step)
    }
  }

  /** Returns the steps that make the lane of a step true: its role, whether it is down, and both ends of an operation or an outage. */
  listContext(step: TraceStep): TraceStep[] {
    const isFault = step.event.kind === 'fault'
    const before = isFault ? [] : [this.lastRole.get(step), this.lastLife.get(step)]
    return [...before, step.ends, findOutageStart(step), this.endings.get(step)].filter(
      (one) => one !== undefined,
    )
  }

  /** Returns the step that has sent the message of a step, or the earlier part of its handler. */
  findCause(step: TraceStep): TraceStep | undefined {
    if (step.received)
      return this.scene.labelOf(step.received) === undefined ? undefined : step.received.sender
    return continuesCause(step) && step.cause?.event.node === step.event.node ? step.cause : undefined
  }

  /** Returns the earlier steps in which a node has received the same kind of message from other nodes, such as the other votes of a majority. */
  listQuorum(last: TraceStep): TraceStep[] {
    if (!last.received || last.received.isOfProgram) return []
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
