import type { CircuitBreakerOptions } from 'seedbed/protocols/circuit-breaker'
import { CallWindow, step, type BreakerEvent, type BreakerState } from '../transitions.js'
import { presets } from '../presets.js'

/** A breaker that the test drives one event at a time. */
class Bench {
  state: BreakerState
  at = 0

  constructor(private readonly options: CircuitBreakerOptions) {
    this.state = { name: 'closed', era: 0, window: new CallWindow(options.window) }
  }

  ask(): string {
    return this.move({ type: 'ask', at: this.at })
  }

  answer(type: 'success' | 'failure', era = this.state.era, slow = false): void {
    this.move({ type, at: this.at, era, slow })
  }

  /** Makes a call that is answered at once; the next one follows 10 ms later. */
  call(type: 'success' | 'failure', slow = false): void {
    if (['admit', 'probe'].includes(this.ask())) this.answer(type, this.state.era, slow)
    this.at += 10
  }

  /** Calls until it opens. Returns how many that took. */
  untilOpen(type: (n: number) => 'success' | 'failure', most = 2_000, slow = false): number | undefined {
    for (let n = 1; n <= most; n++) {
      this.call(type(n), slow)
      if (this.state.name === 'open') return n
    }
    return undefined
  }

  /** Opens the breaker and waits for `openFor`, so that the next call is a probe. */
  rested(): this {
    this.untilOpen(() => 'failure')
    this.at += this.options.openFor
    return this
  }

  private move(event: BreakerEvent): string {
    const { state, effect } = step(this.state, event, this.options)
    this.state = state
    return effect
  }
}

/** A preset, and how long its library waits for a call by default, ms. A call that takes longer has failed. */
interface Library {
  readonly options: CircuitBreakerOptions
  readonly timeout: number
}

const timeouts: Readonly<Record<string, number>> = { opossum: 10_000 }

/** Answers a call from before it opened while the breaker is half-open. A call that the library has given up has no such answer. */
const lateAnswer =
  (type: 'success' | 'failure') =>
  ({ options, timeout }: Library): string => {
    const bench = new Bench(options).rested()
    bench.ask()
    if (timeout >= options.openFor) bench.answer(type, 0)
    return bench.state.name
  }

const calls = (n: number | undefined): string => (n === undefined ? 'never' : `at call ${n}`)

const asksAtOnce = (bench: Bench, count: number): string => {
  const effects = Array.from({ length: count }, () => bench.ask())
  const admitted = effects.filter((effect) => effect === 'probe').length
  return `${admitted}; others ${effects.at(-1) === 'wait' ? 'wait' : 'rejected'}`
}

/** The rows of the comparison: a sequence of calls, and a function that returns its result for a library. */
export const sequences: readonly (readonly [string, (library: Library) => string])[] = [
  [
    'window',
    ({ options: { window } }) =>
      window.kind === 'count' ? `last ${window.size} calls` : `${window.ms / 1_000} s`,
  ],
  ['threshold', ({ options: { failureRate, strict } }) => `${strict ? '>' : '≥'} ${failureRate * 100} %`],
  ['every call fails: opens', ({ options }) => calls(new Bench(options).untilOpen(() => 'failure'))],
  [
    'every other call fails, a success first: opens',
    ({ options }) => calls(new Bench(options).untilOpen((n) => (n % 2 === 1 ? 'success' : 'failure'))),
  ],
  [
    'two of three fail: opens',
    ({ options }) => calls(new Bench(options).untilOpen((n) => (n % 3 === 1 ? 'success' : 'failure'))),
  ],
  [
    'ten calls under way, and they fail one by one: opens',
    ({ options }) => {
      const bench = new Bench(options)
      for (let n = 0; n < 10; n++) bench.ask()
      for (let n = 1; n <= 10; n++) {
        bench.answer('failure', 0)
        if (bench.state.name === 'open') return `at failure ${n}`
      }
      return 'never'
    },
  ],
  [
    'every call takes 90 s: opens',
    ({ options, timeout }) => {
      const slow = options.slow !== undefined && 90_000 > options.slow.ms
      return calls(
        new Bench(options).untilOpen(() => (timeout < 90_000 ? 'failure' : 'success'), 2_000, slow),
      )
    },
  ],
  ['stays open', ({ options: { openFor } }) => `${openFor / 1_000} s`],
  [
    'twenty calls when that is over: let through',
    ({ options }) => asksAtOnce(new Bench(options).rested(), 20),
  ],
  [
    'one probe succeeds: then',
    ({ options }) => {
      const bench = new Bench(options).rested()
      bench.ask()
      bench.answer('success')
      return bench.state.name
    },
  ],
  [
    'one probe fails: then',
    ({ options }) => {
      const bench = new Bench(options).rested()
      bench.ask()
      bench.answer('failure')
      return bench.state.name
    },
  ],
  ['half-open, a success from before: then', lateAnswer('success')],
  ['half-open, a failure from before: then', lateAnswer('failure')],
  [
    'no probe ever comes back: after an hour',
    ({ options }) => {
      const bench = new Bench(options).rested()
      for (let n = 0; n < 20; n++) bench.ask()
      bench.at += 3_600_000
      bench.ask()
      return bench.state.name
    },
  ],
  [
    'closed again, one failure: then',
    ({ options }) => {
      const bench = new Bench(options).rested()
      for (let n = 0; n < 20 && bench.state.name !== 'closed'; n++) bench.call('success')
      bench.call('failure')
      return bench.state.name
    },
  ],
]

/** The comparison, as a table: first the names of the presets, then a row for each sequence. */
export function comparison(): string[][] {
  const columns = Object.entries(presets)
  return [
    ['', ...columns.map(([name]) => `\`${name}\``)],
    ...sequences.map(([what, run]) => [
      what,
      ...columns.map(([name, options]) => run({ options, timeout: timeouts[name] ?? Infinity })),
    ]),
  ]
}
