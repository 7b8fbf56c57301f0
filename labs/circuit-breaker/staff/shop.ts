import type { Env } from 'seedbed'
import type { Message, Outcome } from '../shop'

const TIMEOUT = 300
const PAUSE = 2000
const FAILURES = 3

export class Shop {
  state: 'closed' | 'open' | 'half-open' = 'closed'
  /** The number of failures in a row. */
  failures = 0
  /** The id of the probe that waits. */
  probe: string | null = null
  waiting = new Map<string, (answer: { outcome: Outcome }) => void>()

  constructor(protected readonly env: Env<Message>) {}

  serve({ id, amount }: { id: string; amount: number }): unknown {
    if (!this.mayCall()) return { outcome: 'rejected' }
    if (this.state === 'half-open') this.probe = id
    this.call(id, amount)
    return new Promise((answer) => this.waiting.set(id, answer))
  }

  mayCall() {
    return this.state !== 'open' && this.probe === null
  }

  call(id: string, amount: number) {
    this.env.send(this.env.peers[0], { type: 'charge', id, amount })
    this.env.setTimer(id, TIMEOUT)
  }

  timeout(name: string) {
    if (name === 'pause') this.state = 'half-open'
    else this.endCall(name, 'timeout')
  }

  receive({ type, id }: Message) {
    if (type === 'charged') this.endCall(id, 'paid')
    if (type === 'declined' || type === 'error') this.endCall(id, type)
  }

  endCall(id: string, outcome: Outcome) {
    const answer = this.waiting.get(id)
    if (answer === undefined) return
    this.waiting.delete(id)
    this.env.cancelTimer(id)
    answer({ outcome })
    if (this.counts(id)) this.count(outcome)
  }

  /** A call from before the breaker opened does not count. */
  counts(id: string) {
    return this.state === 'closed' || id === this.probe
  }

  count(outcome: Outcome) {
    this.probe = null
    if (outcome === 'paid' || outcome === 'declined') this.close()
    else if (this.state === 'half-open' || ++this.failures >= FAILURES) this.open()
  }

  close() {
    this.state = 'closed'
    this.failures = 0
  }

  open() {
    this.state = 'open'
    this.env.setTimer('pause', PAUSE)
  }
}
