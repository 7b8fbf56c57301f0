import type { Env } from 'seedbed'

/** The messages between the shop and the bank. The lab sends and expects them in this form. */
export type Message =
  /** The shop calls the bank. */
  | { type: 'charge'; id: string; amount: number }
  /** The answers of the bank. Only `error` is a failure. */
  | { type: 'charged' | 'declined' | 'error'; id: string }

export type Outcome = 'paid' | 'declined' | 'error' | 'timeout' | 'rejected'

export class Shop {
  state: 'closed' | 'open' | 'half-open' = 'closed'
  /** The calls that wait for the bank, by id. Each has the function that answers its client. */
  waiting = new Map<string, (answer: { outcome: Outcome }) => void>()

  constructor(private readonly env: Env<Message>) {}

  /** A client's payment. The answer is `{ outcome }`: return it, or return a promise and resolve it later. */
  serve({ id, amount }: { id: string; amount: number }): unknown {
    // Wrong: the shop also calls a bank that fails all the time.
    this.env.send(this.env.peers[0], { type: 'charge', id, amount })
    // Wrong: if the bank is silent, the client waits for ever.
    return new Promise((answer) => this.waiting.set(id, answer))
  }

  /** Runs when a timer has run out that `this.env.setTimer(name, ms)` has set. */
  timeout(_name: string) {}

  receive({ type, id }: Message) {
    if (type === 'charged') this.endCall(id, 'paid')
    if (type === 'declined') this.endCall(id, 'declined')
    if (type === 'error') this.endCall(id, 'error')
  }

  endCall(id: string, outcome: Outcome) {
    const answer = this.waiting.get(id)
    if (answer === undefined) return
    this.waiting.delete(id)
    answer({ outcome })
  }
}
