import { randomInt } from 'node:crypto'
import * as timers from 'node:timers'
import { describe, expect, it } from 'vitest'
import type { Env, ProcessFactory } from 'seedbed'
import { explore, PlainStyleError, walk, worldModel, type WorldModelOptions } from 'seedbed/explore'

const exploring = (process: ProcessFactory, more: Partial<WorldModelOptions> = {}) => {
  const model = worldModel({
    name: 'lab',
    servers: { count: 2, process },
    budgets: { timers: { tick: 1 } },
    properties: [],
    ...more,
  })
  return explore(model)
}

/** Says hello to its peer when it starts, and does something with what it hears. */
class Greeter {
  constructor(protected readonly env: Env) {}
  start(): void {
    for (const peer of this.env.peers) this.env.send(peer, { type: 'hello', list: [1] })
  }
}

it('a process with an inherited copy of its env has the same states', () => {
  const copy = <T extends object>(whole: T): T => Object.create(whole)
  class Counter extends Greeter {
    receive(): void {
      this.env.disk.append('heard', 1)
    }
  }
  const { verdict, states } = exploring(Counter)
  expect(states).toBeGreaterThan(1)
  const copying = (env: Env) => new Counter(Object.assign(copy(env), { disk: copy(env.disk) }))
  expect(exploring(copying)).toMatchObject({ verdict, states })
})

describe('explore() throws a PlainStyleError for a process', () => {
  it.each<[string, ProcessFactory, RegExp]>([
    [
      'a private field',
      class extends Greeter {
        #count = 0
        receive() {
          if (++this.#count > 1) this.env.log('again')
        }
      },
      /^n1 cannot be explored: the process has the private field #count/,
    ],
    [
      'closures',
      (env: Env) => {
        let count = 0
        return { start: () => env.setTimer('tick', 1), timeout: () => void count++ }
      },
      /^n1 cannot be explored: its field "start" is a function made for this process alone, a closure/,
    ],
    [
      'a closure in a field of a class',
      class extends Greeter {
        state = { log: () => this.env.log('x') }
      },
      /its field "state.log" is a function made for this process alone/,
    ],
    [
      'a promise that a handler returns',
      class extends Greeter {
        async receive() {}
      },
      /^n2 cannot be explored: one of its handlers returns a promise/,
    ],
    [
      'sleep',
      class extends Greeter {
        receive() {
          void this.env.sleep(1)
        }
      },
      /it sleeps; set a named timer instead/,
    ],
    [
      'a call, though the process swallows the exception',
      class extends Greeter {
        receive() {
          try {
            void this.env.call('n2', {}, { timeout: 1 })
          } catch {
            return
          }
        }
      },
      /it makes a call; send a message instead/,
    ],
    [
      'a random number',
      class extends Greeter {
        receive() {
          this.env.random('jitter').next()
        }
      },
      /it draws from its random stream "jitter"; list the values .* in the option "random"/,
    ],
    [
      'the clock',
      class extends Greeter {
        receive() {
          this.env.now()
        }
      },
      /it reads its clock.*the option "now"/,
    ],
    [
      'a promise in a field',
      class extends Greeter {
        waiting: unknown = null
        receive() {
          this.waiting = Promise.resolve()
        }
      },
      /its field "waiting" is a Promise/,
    ],
    [
      'a date deep in a field',
      class extends Greeter {
        seen = new Map<string, unknown>()
        receive() {
          this.seen.set('last', [new Date(0)])
        }
      },
      /its field "seen.last.0" is a Date/,
    ],
    [
      'a getter in a field',
      class extends Greeter {
        view = {}
        receive() {
          Object.defineProperty(this.view, 'size', { enumerable: true, get: () => 1 })
        }
      },
      /its field "view.size" is computed/,
    ],
  ])('that uses %s', (_what, process, message) => {
    expect(() => exploring(process)).toThrow(PlainStyleError)
    expect(() => exploring(process)).toThrow(message)
  })

  it('whose handler depends on a variable outside its state', () => {
    let heard = 0
    class Counting extends Greeter {
      count = 0
      receive() {
        this.count = ++heard
      }
    }
    expect(() => exploring(Counting)).toThrow(
      /^n2 cannot be explored: the same event in the same state had two different results/,
    )
  })

  it('that shares a Map with other processes', () => {
    const shared = new Map<string, number>()
    class Sharing extends Greeter {
      readonly known = shared
    }
    expect(() => exploring(Sharing)).toThrow(/its field "known" is a Map that all processes share/)
  })
})

describe('isolation of explored states', () => {
  it('mutating a received message is an uncaught error', () => {
    class Scribbler extends Greeter {
      receive(message: { list: number[] }) {
        message.list.push(2)
      }
    }
    const { violations } = exploring(Scribbler)
    expect(violations.map(({ property, path }) => [property, path.length])).toEqual([
      ['no-uncaught-errors', 1],
    ])
  })

  it('mutating an options object that all processes share is an uncaught error', () => {
    const options = { retries: 3 }
    class Spender extends Greeter {
      readonly options = options
      receive() {
        this.options.retries--
      }
    }
    expect(exploring(Spender).violations[0]?.property).toBe('no-uncaught-errors')
    expect(options.retries).toBe(3)
  })

  it('a property cannot mutate the process state', () => {
    class Holder extends Greeter {
      list: string[] = []
      seen = new Set<string>()
      receive(_message: unknown, from: string) {
        this.list.push(from)
        this.seen.add(from)
      }
    }
    const holds = (touch: (holder: Holder) => void) => () =>
      exploring(Holder, {
        properties: [
          {
            name: 'touches',
            holds: ({ nodes }) => (nodes.forEach(({ process }) => touch(process as Holder)), true),
          },
        ],
      })
    expect(holds(({ list }) => list.push('x'))).toThrow(TypeError)
    expect(holds(({ seen }) => seen.add('x'))).toThrow(/snapshot of a process is read-only/)
    expect(holds(({ list, seen }) => void [...list, ...seen])).not.toThrow()
  })

  it('two references to one object remain aliases in a copied state', () => {
    class Twice extends Greeter {
      one: string[] = []
      other = this.one
      receive(_message: unknown, from: string) {
        this.one.push(from)
      }
    }
    const { violations, states } = exploring(Twice, {
      properties: [
        {
          name: 'alias',
          holds: ({ nodes }) =>
            nodes.every(({ process }) => (process as Twice).one.length === (process as Twice).other.length),
        },
      ],
    })
    expect([violations, states]).toEqual([[], 4])
  })
})

describe('code that an exploration cannot follow', () => {
  const swallow = (call: () => unknown): void => {
    try {
      call()
    } catch {
      // The exploration must fail anyway.
    }
  }
  const sendLater = async (send: () => void): Promise<void> => {
    await Promise.resolve()
    send()
  }

  // Each deferred callback would throw, and so fail this file, if it ran unobserved.
  it.each<[RegExp, (send: () => void) => unknown]>([
    [/creates a promise \(snapshots.test.ts:\d+\)/, sendLater],
    [/creates a promise/, (send) => Promise.resolve().then(send)],
    [/calls queueMicrotask/, (send) => queueMicrotask(send)],
    [/calls process.nextTick/, (send) => process.nextTick(send)],
    [/calls setTimeout.*env.setTimer/, (send) => setTimeout(send)],
    [/starts a real timer/, (send) => timers.setInterval(send, 1)],
    [/starts a real timer/, (send) => timers.setImmediate(send)],
    [/calls Date.now.*the option "now"/, () => Date.now()],
    [/calls Math.random.*the option "random"/, () => swallow(Math.random)],
    [/crypto.randomInt/, () => randomInt(2)],
  ])('is an error in handlers, constructors, clients and models: %s', async (message, use) => {
    const act = (env: Env): void => void use(() => env.send('n1', 'late'))
    class InHandler extends Greeter {
      receive() {
        act(this.env)
      }
    }
    class InConstructor {
      constructor(env: Env) {
        act(env)
      }
    }
    class Client extends Greeter {
      override start() {}
      invoke() {
        act(this.env)
      }
    }
    expect(() => exploring(InHandler)).toThrow(message)
    expect(() => exploring(InConstructor)).toThrow(message)
    expect(() => exploring(class {}, { clients: { process: Client, operations: [[1]] } })).toThrow(
      /^c1 cannot/,
    )
    const model = {
      name: 'own',
      properties: [],
      initial: () => [0],
      successors: () => void use(() => {}),
      key: Number,
      describeAction: String,
      describeState: () => [],
    }
    expect(() => explore(model)).toThrow(/^the model "own" cannot be explored/)
    expect(() => walk(model, { seed: 1 })).toThrow(PlainStyleError)
    await new Promise((resolve) => setTimeout(resolve, 2))
  })

  it('does not include output, given dates, or the callbacks of the caller', () => {
    class Printing extends Greeter {
      receive() {
        process.stdout.write('')
        void new Date(0)
      }
    }
    expect(exploring(Printing).verdict).toBe('pass')
    const counter = {
      name: 'counter',
      properties: [],
      initial: () => [0],
      successors: (n: number, visit: (action: string, next: number) => void) => visit('up', (n + 1) % 1100),
      key: Number,
      describeAction: String,
      describeState: () => [],
    }
    const times: number[] = []
    expect(explore(counter, { onProgress: () => void times.push(Date.now()) }).verdict).toBe('pass')
    expect(times).toHaveLength(1)
  })
})

describe('state outside of enumerable fields and entries', () => {
  /** Explores three ticks that each call `count`, and returns the verdict on "the third has not happened". */
  const countTo3 = <S>(create: () => S, count: (state: S) => number, symmetry = false) => {
    class Ticking {
      state = create()
      isDone = false
      constructor(private readonly env: Env) {}
      start() {
        this.env.send(this.env.id, 'tick')
      }
      receive() {
        if (count(this.state) === 3) this.isDone = true
        else this.env.send(this.env.id, 'tick')
      }
    }
    const model = worldModel({
      name: 'ticks',
      servers: { count: 2, process: Ticking },
      interchangeable: [['n1', 'n2']],
      properties: [{ name: 'running', holds: ({ nodes }) => !(nodes[0].process as Ticking).isDone }],
    })
    return explore(model, { symmetry }).violations.map(({ property }) => property)
  }

  const bases: (new (length?: any) => object)[] = [Map, Set, Array, Uint8Array, Float64Array, Object]
  it.each(bases)('is copied and compared for a subclass of %o', (Base) => {
    class Subclass extends Base {
      increment(key: PropertyKey): number {
        return ++(this as any)[key]
      }
    }
    for (const [key, enumerable] of [
      ['n', true],
      ['n', false],
      [Symbol('n'), true],
    ] as const) {
      const create = () =>
        Object.defineProperty(new Subclass(), key, { value: 0, enumerable, writable: true })
      for (const symmetry of [false, true])
        expect(countTo3(create, (state) => state.increment(key), symmetry)).toEqual(['running'])
    }
  })

  it('is copied without the methods of a subclass', () => {
    class Adding extends Map<string, number> {
      override set(key: string, n: number) {
        return super.set(key, (this.get(key) ?? 0) + n + 1)
      }
    }
    expect(
      countTo3(
        () => new Adding(),
        (map) => map.set('n', 0).get('n')!,
      ),
    ).toEqual(['running'])
    expect(
      countTo3(
        () => Buffer.from([0]),
        (bytes) => ++bytes[0],
      ),
    ).toEqual(['running'])
  })

  it('is an error if it cannot be copied', () => {
    class Private extends Set {
      #n = 0
      next = 0
      count() {
        return ++this.#n
      }
    }
    expect(() =>
      countTo3(
        () => Object.freeze(new Private()),
        (one) => one.count(),
      ),
    ).toThrow(/private field #n/)
    for (const create of [
      () => new WeakMap(),
      () => Object.freeze(new Date(0)),
      () => [].values(),
      () => /a/g,
    ])
      expect(() => countTo3<object>(create, () => 0)).toThrow(
        /its field "state" is an? (WeakMap|Date|Array Iterator|RegExp)/,
      )
    const createViews = (bytes = new Uint8Array(2)) => [bytes, bytes.subarray(1)]
    expect(() => countTo3(createViews, () => 0)).toThrow(/shares its memory/)
    const counts = new WeakMap<object, number>()
    const count = (key: object): number => counts.set(key, (counts.get(key) ?? 0) + 1).get(key)!
    expect(() => countTo3(() => ({}), count)).toThrow(/a copy of the process behaves differently/)
  })

  it('may be a cache in a WeakMap', () => {
    const limits = new WeakMap<object, number>()
    const count = (state: { n: number }): number =>
      Math.min(++state.n, limits.get(state) ?? limits.set(state, 3).get(state)!)
    expect(countTo3(() => ({ n: 0 }), count)).toEqual(['running'])
  })
})
