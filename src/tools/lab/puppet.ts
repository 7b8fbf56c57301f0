import type { Env, NodeId } from '../../engine/kernel/index.js'

/** A message that the server under test has sent. @public */
export type Said = Readonly<Record<string, any>>

/** A request of the script to another server. */
export type Order =
  | { readonly say: object }
  | { readonly forget: true }
  | { readonly next: readonly string[]; readonly within: number }

/** The kind of the note that ends a conversation with a broken rule. */
export const BROKEN = 'rule-broken'

/** Another server, which says what the script tells it. */
export class Puppet {
  private arrived: Said[] = []
  /** The calls of `next` that wait for a message, by the name of their timer. */
  private readonly waiting = new Map<
    string,
    { types: readonly string[]; answer: (said: Said | null) => void }
  >()
  private calls = 0
  /** Whether the server under test has used `env.call`, which gets no answer. */
  private isCalled = false

  constructor(
    private readonly env: Env,
    private readonly tested: NodeId,
  ) {}

  receive(message: Said | null): void {
    this.arrived.push(message ?? {})
    const call = [...this.waiting].find(([, { types }]) => types.includes(message?.type as string))
    if (call !== undefined) this.timeout(call[0])
  }

  timeout(name: string): void {
    const { types, answer } = this.waiting.get(name)!
    this.waiting.delete(name)
    this.env.cancelTimer(name)
    answer(this.take(types))
  }

  serve(order: Order, from: NodeId): unknown {
    this.isCalled ||= from === this.tested
    // A script that waits for no message leaves the form of messages to the solution.
    if (this.isCalled && (this.waiting.size > 0 || (from !== this.tested && 'next' in order)))
      this.env.note(BROKEN, {
        what: 'the lab expects messages that are sent with env.send, not with env.call',
      })
    if (from === this.tested) return new Promise(() => undefined)
    if ('next' in order) return this.take(order.next) ?? this.wait(order.next, order.within)
    if ('say' in order) this.env.send(this.tested, order.say)
    else this.arrived = []
    return null
  }

  private take(types: readonly string[]): Said | null {
    const index = this.arrived.findIndex(({ type }) => types.includes(type as string))
    return index < 0 ? null : this.arrived.splice(0, index + 1)[index]
  }

  private wait(types: readonly string[], within: number): Promise<Said | null> {
    const name = `next ${++this.calls}`
    this.env.setTimer(name, within)
    return new Promise((answer) => this.waiting.set(name, { types, answer }))
  }
}
