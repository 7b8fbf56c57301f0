/** Keeps the steps of a figure while it grows. Each step brings what it depends on, and optional steps must not tangle the arrows. */
import type { Message, TraceStep } from '../causes/steps.js'
import { Dependencies } from './dependencies.js'
import { getSource, type Scene } from './scene.js'

interface Limits {
  /** The number of messages that the causes of a step are followed back. */
  readonly depth: number
  /** The maximum number of arrows afterwards. Default: any. */
  readonly most?: number
  /** The maximum number of other arrows that each new arrow may cross. Default: any. */
  readonly crossings?: number
}

export class Selection {
  readonly steps = new Set<TraceStep>()
  /** The messages whose sending and arrival are both selected, and the lost ones. */
  readonly messages: Message[] = []
  /** The order of the lanes, on which crossings depend. */
  lanes: readonly string[] = []
  private readonly inPeriod: ReadonlySet<TraceStep>
  private readonly dependencies: Dependencies

  constructor(private readonly scene: Scene) {
    this.inPeriod = new Set(scene.steps)
    this.dependencies = new Dependencies(scene)
  }

  /** Adds some steps with their dependencies, or nothing if that exceeds a limit. Returns whether they are selected. */
  add(seeds: readonly TraceStep[], { depth, most = Infinity, crossings }: Limits): boolean {
    const added = this.close(seeds, depth)
    const messages = this.listNewMessages(added)
    if (messages.length > 0 && this.messages.length + messages.length > most) return false
    if (crossings !== undefined && messages.some((one) => this.countCrossings(one) > crossings)) return false
    for (const step of added) this.steps.add(step)
    for (const message of messages) this.messages.push(message)
    return true
  }

  /** Returns the steps that some steps need and that are not yet selected, with themselves. */
  private close(seeds: readonly TraceStep[], depth: number): Set<TraceStep> {
    const { dependencies } = this
    const depths = new Map<TraceStep, number>()
    const queue = seeds.map((step): [TraceStep | undefined, number] => [step, depth])
    for (const [step, left] of queue) {
      if (!step || !this.inPeriod.has(step) || (depths.get(step) ?? -1) >= left) continue
      if (this.steps.has(step) && !seeds.includes(step)) continue
      depths.set(step, left)
      // The context of a step comes with the message that has caused it, and with its quorum.
      for (const other of dependencies.listContext(step)) queue.push([other, Math.min(2, depth)])
      const cost = step.received ? 1 : 0
      if (left < cost) continue
      queue.push([dependencies.findCause(step), left - cost])
      if (this.acts(step))
        for (const other of dependencies.listQuorum(step)) queue.push([other, Math.min(2, left)])
    }
    return new Set([...depths.keys()].filter((step) => !this.steps.has(step)))
  }

  /** Returns whether a step does more than to count a response, or to respond itself. */
  private acts(step: TraceStep): boolean {
    const { event, sent, ends } = step
    const status = this.scene.statuses.get(step)
    return status?.isMinor === false || ends !== undefined || sent.some(({ to }) => to !== event.peer)
  }

  private listNewMessages(added: ReadonlySet<TraceStep>): Message[] {
    const has = (step: TraceStep | undefined): boolean => added.has(step!) || this.steps.has(step!)
    const messages = [...added].flatMap(({ received, sent }) => [
      ...(received && has(received.sender) ? [received] : []),
      ...sent.filter(({ receiver, arrival }) => arrival?.kind === 'drop' || this.steps.has(receiver!)),
    ])
    return messages.filter((message) => this.scene.labelOf(message) !== undefined)
  }

  /** Counts the selected arrows that a message would cross if time were drawn to scale. */
  private countCrossings(message: Message): number {
    const [left, right, timeAt] = this.toLine(message)
    return this.messages.filter((other) => {
      if (other.sender === message.sender || other.arrival?.kind === 'drop') return false
      const [otherLeft, otherRight, otherTimeAt] = this.toLine(other)
      const [a, b] = [Math.max(left, otherLeft), Math.min(right, otherRight)]
      return a < b && (timeAt(a) - otherTimeAt(a)) * (timeAt(b) - otherTimeAt(b)) < 0
    }).length
  }

  private toLine(message: Message): [left: number, right: number, timeAt: (lane: number) => number] {
    const [from, to] = [getSource(message), message.to].map((node) => this.lanes.indexOf(node))
    const start = message.sender?.event.at ?? message.sentAt
    const slope = ((message.arrival?.at ?? start) - start) / (to - from)
    return [Math.min(from, to), Math.max(from, to), (lane) => start + slope * (lane - from)]
  }
}
