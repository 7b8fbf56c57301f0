import type { CircuitBreakerOptions } from 'seedbed/protocols/circuit-breaker'

/** How a call ends: with a result of this code, or with an error. */
export type Ending =
  | 'ok'
  | 'failed'
  | 'cancelled'
  | 'unavailable'
  | 'rejected'
  | 'deadline-exceeded'
  | 'throws'

interface Entry {
  readonly at: number
  readonly type: 'asked' | 'success' | 'failure'
  readonly slow?: boolean
}

/** The contract in the README. It keeps every call in a list, and compares rates as whole percentages. */
export class Model {
  state = 'closed'
  now = 0
  /** The starts, ends and rejections of calls, in order. */
  readonly events: string[] = []
  readonly cancelled = new Set<number>()
  waiting: number[] = []
  private changes = 0
  private since = 0
  private window: Entry[] = []
  private probes: Entry[] = []
  private placesTaken = 0
  private readonly running = new Map<number, { changes: number; began: number }>()

  constructor(private readonly options: CircuitBreakerOptions) {}

  call(id: number): void {
    const { openFor, probes, halfOpenFor, whileProbing } = this.options
    if (this.state === 'disabled') return this.start(id)
    if (this.state === 'forced-open') return void this.events.push(`${id} circuit-open`)
    if (this.state === 'open' && this.now >= this.since + openFor) this.become('half-open')
    const isFull = this.state === 'half-open' && this.placesTaken === probes
    if (isFull && halfOpenFor !== 0 && this.now >= this.since + halfOpenFor) this.become('open')
    else if (isFull && whileProbing === 'wait') return void this.waiting.push(id)
    this.window.push({ at: this.now, type: 'asked' })
    if (this.state === 'open' || isFull) this.events.push(`${id} circuit-open`)
    else this.start(id)
    if (isFull && this.state === 'open') this.wake()
  }

  end(id: number, ending: Ending): void {
    const { changes, began } = this.running.get(id)!
    const { lateAnswers, slow } = this.options
    const [before, isLate] = [this.changes, changes !== this.changes]
    this.events.push(`${id} ${ending}`)
    if (ending === 'cancelled') {
      if (isLate || this.state !== 'half-open') return
      this.placesTaken--
      return this.wake()
    }
    const type = ending === 'ok' || ending === 'failed' ? 'success' : 'failure'
    if (isLate && (lateAnswers === 'ignored' || (lateAnswers === 'failures-counted' && type !== 'failure')))
      return
    this.count({ at: this.now, type, slow: this.now - began > (slow?.ms ?? Infinity) })
    if (this.changes !== before) this.wake()
  }

  byHand(command: 'forceOpen' | 'disable' | 'reset'): void {
    this.become({ forceOpen: 'forced-open', disable: 'disabled', reset: 'closed' }[command])
    this.window = []
    this.wake()
  }

  private count(answer: Entry): void {
    const { judgesSuccesses, minimumCalls, probes, probesJudged, keepsWindow } = this.options
    const failed = answer.type === 'failure'
    if (this.state === 'open' && this.options.lateAnswers === 'decisive') return this.countWhileOpen(answer)
    if (this.state !== 'closed' && this.state !== 'half-open') return
    this.window.push(answer)
    if (this.state === 'closed') {
      const { window } = this.options
      const minimum = Math.min(minimumCalls, window.kind === 'count' ? window.size : Infinity)
      if ((failed || judgesSuccesses) && this.isTooMuch(this.recent(), minimum)) this.become('open')
      return
    }
    this.probes.push(answer)
    if (failed && probesJudged === 'each') return this.become('open')
    const isEarly = probesJudged === 'by-rate-at-minimum' && this.probes.length >= minimumCalls
    if (this.probes.length < probes && !isEarly) return
    if (probesJudged !== 'each' && this.isTooMuch(withAsks(this.probes), 1)) return this.become('open')
    this.become('closed')
    if (!keepsWindow) this.window = []
  }

  private countWhileOpen(answer: Entry): void {
    this.window.push(answer)
    if (this.now < this.since + this.options.openFor) return
    this.become(answer.type === 'failure' ? 'open' : 'closed')
    if (this.state === 'closed' && !this.options.keepsWindow) this.window = []
  }

  private recent(): Entry[] {
    const { window } = this.options
    if (window.kind === 'count')
      return withAsks(this.window.filter(({ type }) => type !== 'asked').slice(-window.size))
    const bucketOf = (at: number): number => Math.floor((at * window.buckets) / window.ms)
    return this.window.filter(({ at }) => bucketOf(this.now) - bucketOf(at) < window.buckets)
  }

  private isTooMuch(entries: readonly Entry[], minimum: number): boolean {
    const { rateOf, strict, failureRate, slow } = this.options
    const calls = entries.filter(({ type }) => (type === 'asked') === (rateOf === 'asked')).length
    const reaches = ({ length }: readonly Entry[], rate: number): boolean =>
      length > 0 && 100 * length >= Math.round(100 * rate) * calls + (strict ? 1 : 0)
    if (calls < minimum) return false
    if (
      slow !== undefined &&
      reaches(
        entries.filter((one) => one.slow),
        slow.rate,
      )
    )
      return true
    return reaches(
      entries.filter(({ type }) => type === 'failure'),
      failureRate,
    )
  }

  private start(id: number): void {
    this.placesTaken++
    this.running.set(id, { changes: this.changes, began: this.now })
    this.events.push(`${id} starts`)
  }

  private become(state: string): void {
    this.state = state
    this.changes++
    this.since = this.now
    this.probes = []
    this.placesTaken = 0
  }

  private wake(): void {
    for (const id of this.waiting.splice(0))
      if (this.cancelled.has(id)) this.events.push(`${id} cancelled`)
      else this.call(id)
  }
}

/** Returns answers together with their calls. */
const withAsks = (answers: readonly Entry[]): Entry[] =>
  answers.flatMap((answer) => [{ at: answer.at, type: 'asked' }, answer])
