import { formatValue } from '../../engine/input/index.js'
import type { HostEnv, NodeId } from '../../engine/kernel/index.js'
import type { Running } from '../machine/program.js'
import { Program } from '../machine/program.js'
import { formatLineSuffix, findProgramLine } from '../../engine/kernel/guard/index.js'
import { isSegment } from '../machine/tcp/segment.js'
import { isUdp } from '../machine/udp/datagram.js'
import { type Body, errorText, STARTER } from './messages.js'
import { written, type OutgoingMessage } from './client.js'
import { StartUp } from './start-up.js'

/** The names of the timers before the program runs. */
const SET_UP = 'set-up'
const LAUNCH = 'launch'

/**
 * A program that uses Maelstrom's protocol: each message is a line of its standard input or output. Only the bodies of messages are sent between nodes,
 * because the receiver knows the sender.
 */
export class MaelstromNode extends Program {
  readonly #known: readonly NodeId[]
  /** The first messages, such as `init`, that the program has not answered yet. It receives other requests after the last answer. */
  readonly #greetings: Body[]
  /** Messages that arrived before that. */
  readonly #early: { readonly body: Body; readonly from: NodeId }[] = []
  readonly #startUp: StartUp
  #hasSent = false
  /** The time for which its next greeting has waited for other nodes, ms. Undefined if it does not wait. */
  #waited: number | undefined

  constructor(env: HostEnv, running: Running, nodes: readonly NodeId[], greetings: readonly Body[]) {
    super(env, { ...running, input: true })
    this.#startUp = StartUp.of(env, nodes)
    this.#known = [...env.nodes('server'), ...env.nodes('client')]
    this.#greetings = greetings.map((body, i) => ({ ...body, msg_id: i + 1 }))
  }

  /** The type of the first message that the program has not answered yet, such as `init`. */
  get unanswered(): string | undefined {
    return this.#waited === undefined ? this.#greetings.at(0)?.type : undefined
  }

  override start(): Promise<void> {
    if (this.#startUp.isStaggered !== undefined) return this.#launchAfterDelay()
    // The run has just begun, and the first client starts after the nodes.
    this.#startUp.join(this.node)
    return this.act(() => this.effects.env.setTimer(SET_UP, 0))
  }

  override timeout(name: string): Promise<void> {
    if (name === SET_UP) return this.#launchAfterDelay()
    if (name !== LAUNCH) return super.timeout(name)
    this.resetUptime()
    return this.#launch()
  }

  override atEnd(): void {
    this.#startUp.leave(this.node)
    super.atEnd()
  }

  #launchAfterDelay(): Promise<void> {
    const delay = this.#startUp.delayOf(this.node)
    return delay === 0 ? this.#launch() : this.act(() => this.effects.env.setTimer(LAUNCH, delay))
  }

  #launch(): Promise<void> {
    const started = super.start()
    this.#hearSoon(this.#greetings[0], STARTER)
    return started
  }

  override receive(message: unknown, from: NodeId): Promise<void> {
    if (isSegment(message) || isUdp(message)) return super.receive(message, from)
    return this.act(() => {
      const body = message as Body
      // The program may call a service before it answers `init`.
      const isAwaited = body.in_reply_to !== undefined && this.#hasSent
      if (this.#greetings.length === 0 || isAwaited || (this.#waited ?? 0) > 0) this.#receiveBody(body, from)
      else this.#early.push({ body, from })
    })
  }

  override line(stream: 'stdout' | 'stderr', text: string, logged?: string): void {
    if (stream === 'stderr') return super.line(stream, text, logged)
    if (this.effects.over) return
    let message: OutgoingMessage
    try {
      message = written(text, this.node, this.#known)
    } catch (error) {
      return this.#wrong(`wrote${formatLineSuffix(findProgramLine())} ${(error as Error).message}`)
    }
    const { dest, body } = message
    if (dest === STARTER) this.#greeted(body)
    else {
      this.#hasSent = true
      this.effects.send(dest, body)
    }
  }

  #greeted(answer: Body): void {
    const [asked] = this.#greetings
    if (asked === undefined || this.#waited !== undefined || answer.in_reply_to !== asked.msg_id) return
    if (answer.type === 'error')
      return this.#wrong(`answered ${formatValue(asked.type)} with ${errorText(answer)}`)
    if (answer.type !== `${asked.type}_ok`)
      return this.#wrong(
        `answered ${formatValue(asked.type)} with ${formatValue(answer)}; expected ${asked.type}_ok`,
      )
    this.#greetings.shift()
    this.#startUp.answered(this.node)
    if (this.#greetings.length > 0) return this.#greetAfterOthers(asked.msg_id!, 0)
    this.#startUp.leave(this.node)
    this.#hearEarly()
  }

  /** Sends the next greeting when all nodes have answered `count` of them. The fixed interval keeps the nodes out of step. */
  #greetAfterOthers(count: number, waited: number): void {
    const startUp = this.#startUp
    this.#waited = startUp.holdsBack(count, waited) ? waited : undefined
    if (this.#waited === undefined) return this.#hearSoon(this.#greetings[0], STARTER)
    // All nodes have started by now. One of them may need an answer of this node for its `init`.
    if (waited > 0) this.#hearEarly()
    this.timers.after(startUp.spread, () => this.#greetAfterOthers(count, waited + startUp.spread))
  }

  #hearEarly(): void {
    for (const { body, from } of this.#early.splice(0)) this.#hearSoon(body, from)
  }

  /** Passes a message to the program in a separate event, because the program may still be writing an answer. */
  #hearSoon(body: Body, from: NodeId): void {
    this.timers.after(0, () => this.#receiveBody(body, from))
  }

  #receiveBody(body: Body, from: NodeId): void {
    this.input(`${JSON.stringify({ src: from, dest: this.node, body })}\n`)
  }

  #wrong(what: string): void {
    const error = new Error(`${this.node} ${what}`)
    // The stack trace contains only frames of this package.
    error.stack = String(error)
    this.dieOf(error)
  }
}
