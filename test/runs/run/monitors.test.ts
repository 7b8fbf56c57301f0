import { describe, expect, it } from 'vitest'
import {
  always,
  eventually,
  invariant,
  leadsTo,
  never,
  run,
  scenario,
  sometimes,
  type Check,
  type Env,
  type Process,
  type Sometimes,
} from 'seedbed'
import { sometimesFault, type NodeView } from 'seedbed/check'
import { at, type Fault, type Written } from 'seedbed/faults'
import { constant } from 'seedbed/network'

/** Counts its own ticks. */
class Ticker implements Process {
  ticks = 0

  constructor(protected readonly env: Env) {}

  start(): void {
    this.env.setTimer('tick', 10)
  }

  timeout(): void {
    this.ticks++
    this.env.note('ticked', { ticks: this.ticks })
    this.env.setTimer('tick', 10)
  }
}

const ticking = (checks: Check[], states: Sometimes[] = [], faults: (Fault | Written)[] = []) =>
  scenario({
    name: 'ticking',
    servers: { count: 2, process: Ticker },
    duration: 100,
    checks,
    sometimes: states,
    faults,
  })

describe('an invariant', () => {
  const below = (most: number) =>
    invariant<Ticker>('below', () => ({ id, process }): string | void => {
      if (process !== null && process.ticks >= most) return `${id} has ticked ${process.ticks} times`
    })

  it('is evaluated after every event, and ends the run where it is violated', async () => {
    const result = await run(ticking([below(3)]), { seed: 1 })
    expect(result).toMatchObject({ verdict: 'fail', virtualMs: 30 })
    expect(result.violations).toEqual([
      { check: 'below', message: 'n1 has ticked 3 times', at: 30, node: 'n1' },
    ])
  })

  it('sees the result of a slow handler only once its flush completes, and never if a crash comes first', async () => {
    class Writer extends Ticker {
      override timeout(): void {
        this.env.disk.append('ticks', this.ticks)
        this.env.disk.flush()
        super.timeout()
      }
    }
    const onDisk = invariant<Writer>('on-disk', () => ({ id, process, readDisk }): string | void => {
      const safe = readDisk('ticks').length
      if (process === null && safe < seen[id]) return `${id} has lost what it went by`
      if (process !== null) seen[id] = Math.max(seen[id], process.ticks)
    })
    const seen: Record<string, number> = { n1: 0, n2: 0 }
    const slow = scenario({
      name: 'writing',
      servers: { count: 2, process: Writer },
      disk: { flush: constant(5) },
      duration: 100,
      checks: [onDisk],
      // n1 ticks at 10 ms and then every 15, and has written 5 ms later: the third time not.
      faults: [at(42).crash('n1')],
    })
    expect(await run(slow, { seed: 1 })).toMatchObject({ verdict: 'pass' })
    expect(seen).toEqual({ n1: 2, n2: 6 })
  })

  it('that holds lets the run go on to its end', async () => {
    expect(await run(ticking([below(11)]), { seed: 1 })).toMatchObject({
      verdict: 'pass',
      virtualMs: 100,
      violations: [],
    })
  })

  it('has fresh state in each run', async () => {
    const watched: number[] = []
    const counting = invariant('counting', () => {
      let events = 0
      return () => void watched.push(++events)
    })
    await run(ticking([counting]), { seed: 1 })
    const first = watched.splice(0)
    await run(ticking([counting]), { seed: 1 })
    expect(watched).toEqual(first)
    expect(first[0]).toBe(1)
  })

  it('is notified of a node that goes down, which then has no process', async () => {
    const seen: string[] = []
    const down = invariant<Ticker>('down', () => ({ id, up, process, incarnation }) => {
      if (id === 'n1') seen.push(`${up} ${process === null} ${incarnation}`)
    })
    await run(ticking([down], [], [at(15).crash('n1').until(55)]), { seed: 1 })
    expect([...new Set(seen)]).toEqual(['true false 1', 'false true 1', 'true false 2'])
  })
})

describe('a check', () => {
  it('can fail on an event emitted with env.note(), and the violation names the node', async () => {
    const noted: Check = {
      name: 'no-second-tick',
      monitor: () => ({
        noted: (_node: NodeView, kind, { ticks }: { ticks: number }) =>
          kind === 'ticked' && ticks > 1 ? 'ticked twice' : undefined,
      }),
    }
    expect((await run(ticking([noted]), { seed: 1 })).violations).toEqual([
      { check: 'no-second-tick', message: 'ticked twice', at: 20, node: 'n1' },
    ])
  })

  it.each([
    [[{ verdict: 'pass' }], 'pass'],
    [[{ verdict: 'pass' }, { verdict: 'undecided', reason: 'no idea' }], 'undecided'],
    [
      [
        { verdict: 'undecided', reason: 'no idea' },
        { verdict: 'fail', message: 'wrong' },
      ],
      'fail',
    ],
  ] as const)(
    'with an end() hook contributes to the verdict: the results %j give %s',
    async (ends, verdict) => {
      const checks = ends.map((result, i): Check => ({
        name: `end-${i}`,
        monitor: () => ({ end: () => result }),
      }))
      expect((await run(ticking(checks), { seed: 1 })).verdict).toBe(verdict)
    },
  )

  it('sees what is on the disks', async () => {
    class Writer implements Process {
      constructor(private readonly env: Env) {}
      start() {
        this.env.disk.append('log', 'safe')
        this.env.disk.flush()
        this.env.disk.append('log', 'unsafe')
      }
    }
    const seen: unknown[] = []
    const disks: Check = {
      name: 'disks',
      monitor: () => ({ changed: (node) => void seen.push([...node.readDisk('log')]) }),
    }
    await run(
      scenario({
        name: 'writing',
        servers: { count: 1, process: Writer },
        duration: 100,
        checks: [disks],
        faults: [at(10).crash('n1')],
      }),
      { seed: 1 },
    )
    expect(seen).toEqual([['safe', 'unsafe'], ['safe']])
  })
})

describe('a check that throws', () => {
  const boom = (): never => {
    throw new TypeError('boom')
  }
  const broken = (parts: ReturnType<Check['monitor']>): Check => ({ name: 'broken', monitor: () => parts })
  const message = expect.stringMatching(/^the check broken threw: TypeError: boom at monitors\.test\.ts:\d+$/)

  it('in its monitor factory makes run() reject with the name of the check', async () => {
    const check = { name: 'broken', monitor: boom }
    await expect(run(ticking([check]), { seed: 1 })).rejects.toThrow(
      'checks: broken threw before the run began: TypeError: boom',
    )
    await expect(run(ticking([], [check]), { seed: 1 })).rejects.toThrow(
      'sometimes: broken threw before the run began: TypeError: boom',
    )
  })

  it.each([
    ['noted', { noted: boom }, 10],
    ['changed', { changed: boom }, 0],
    ['changed, at a crash', { changed: ({ up }: NodeView) => (up ? undefined : boom()) }, 15],
  ])('in a hook (%s) is reported under its own name, and stops no process', async (_where, parts, time) => {
    const crash = at(15).fault('crash', { node: 'n1' })
    const { verdict, violations, trace } = await run(ticking([broken(parts)], [], [crash]), {
      seed: 1,
      trace: true,
    })
    expect(verdict).toBe('fail')
    expect(violations).toMatchObject([{ check: 'broken', message, at: time, node: 'n1' }])
    expect([...trace!].filter(({ kind }) => kind === 'exit')).toEqual([])
  })

  it.each([
    ['end', { end: boom }, 150],
    ['waits', { waits: boom }, 100],
  ])('in its %s() hook causes a violation that names no node', async (_where, parts, time) => {
    const { violations } = await run(ticking([{ ...broken(parts), fairPhase: 50 }]), { seed: 1 })
    expect(violations).toMatchObject([{ check: 'broken', message, at: time }])
    expect(violations[0].node).toBeUndefined()
  })

  it('is not called again', async () => {
    const both = broken({ noted: boom, changed: ({ process }) => ((process as Ticker).ticks > 0 ? 'late' : undefined) }) // prettier-ignore
    expect((await run(ticking([both]), { seed: 1 })).violations).toMatchObject([{ message }])
  })

  it.each([{ noted: boom }, { changed: boom }, { end: boom }])(
    'is also reported if it is a sometimes() coverage goal with the hooks %o',
    async (parts) => {
      const { violations } = await run(ticking([], [sometimes('broken', () => parts)]), { seed: 1 })
      expect(violations).toMatchObject([{ check: 'broken', message }])
    },
  )
})

describe('the return value of a check', () => {
  const found = (finding: unknown): Check => ({ name: 'mine', monitor: () => ({ changed: () => finding as string }) }) // prettier-ignore
  const said = (answer: unknown) => () => answer as boolean
  const answers = (end: unknown): Check => ({ name: 'mine', monitor: () => ({ end: () => end as { verdict: 'pass' } }) }) // prettier-ignore

  it('is not a violation if it is true, null, undefined or an empty string', async () => {
    const idle = invariant<Ticker>(
      'idle',
      () =>
        ({ process }) =>
          process !== null && process.ticks > 99 ? 'x' : undefined,
    )
    const checks = [
      idle,
      ...[true, null, undefined, ''].flatMap((nothing) => [found(nothing), answers(nothing)]),
    ]
    expect(await run(ticking(checks), { seed: 1 })).toMatchObject({ verdict: 'pass', virtualMs: 100 })
  })

  it('is a violation if it is a non-empty string, after an event or at the end', async () => {
    for (const check of [found('wrong'), answers('wrong')])
      expect((await run(ticking([check]), { seed: 1 })).violations).toMatchObject([{ check: 'mine', message: 'wrong' }]) // prettier-ignore
  })

  it.each([
    ['an object', found({ message: 'no' }), '{"message":"no"}'],
    ['a number', found(0), '0'],
    ['a promise', found(Promise.resolve()), 'a promise'],
    ['an unknown verdict', answers({ verdict: 'failed' }), '{"verdict":"failed"}'],
    ['a promise from a never() predicate', never('mine', said(Promise.resolve(false))), 'a promise'],
    [
      'a promise from a leadsTo() predicate',
      leadsTo('mine', said(Promise.resolve()), said(true)),
      'a promise',
    ],
  ])('causes an error that names the check if it is %s', async (_what, check, value) => {
    const message = `the check mine returned ${value}`
    await expect(run(ticking([check]), { seed: 1 })).rejects.toThrow(message)
  })

  it('causes an error if it is a promise from a sometimes() state', async () => {
    const state = sometimes('mine', () => ({ noted: said(Promise.resolve()) }))
    await expect(run(ticking([], [state]), { seed: 1 })).rejects.toThrow(
      'the check mine returned a promise, but checks must be synchronous; expected true or false (at 10 ms, on n1)',
    )
  })

  it('may be a falsy value in place of false for predicates', async () => {
    const checks = [always('named', said(true)), eventually('listed', said(true)), never('counted', said(0))]
    expect((await run(ticking(checks), { seed: 1 })).violations).toEqual([])
  })
})

describe('an uncaught error', () => {
  it.each([
    ['a plain handler', () => { throw new TypeError('boom') }], // prettier-ignore
    ['an async handler', async () => Promise.reject(new TypeError('boom'))],
  ])('in %s violates no-uncaught-errors', async (_what, start) => {
    const broken = scenario({
      name: 'broken',
      servers: { count: 1, process: () => ({ start }) },
      duration: 100,
      checks: [],
    })
    expect((await run(broken, { seed: 1 })).violations).toMatchObject([
      {
        check: 'no-uncaught-errors',
        message: expect.stringMatching(/^a handler of n1 threw TypeError: boom at monitors\.test\.ts:\d+$/),
        at: 0,
        node: 'n1',
        place: expect.stringMatching(/^monitors\.test\.ts:\d+$/),
      },
    ])
  })

  it('from a full disk stops the process without a violation', async () => {
    const full = scenario({
      name: 'full',
      servers: {
        count: 1,
        process: (env: Env) => ({
          start: () => env.setTimer('t', 20),
          timeout: () => env.disk.append('log', 1),
        }),
      },
      duration: 100,
      checks: [],
      faults: [at(10).fault('disk-full', { node: 'n1' })],
    })
    const result = await run(full, { seed: 1, trace: true })
    expect(result.verdict).toBe('pass')
    expect([...result.trace!].find(({ kind }) => kind === 'exit')).toMatchObject({
      payload: 'no space left on the disk to write to "log"',
    })
  })
})

describe('a sometimes() coverage goal', () => {
  const states = [
    sometimes('three ticks', () => ({ changed: ({ process }) => (process as Ticker | null)?.ticks === 3 })),
    sometimes('a note', () => ({ noted: (_node, kind) => kind === 'ticked' })),
    sometimes('a thousand ticks', () => ({
      changed: ({ process }) => (process as Ticker | null)?.ticks === 1000,
    })),
    sometimesFault('a crash', 'crash'),
    sometimesFault('a pause', 'pause'),
  ]

  it('is listed in result.reached only if the run reached it', async () => {
    const { reached } = await run(ticking([], states, [at(50).crash('n1'), at(60).pause('n1')]), { seed: 1 })
    expect([...reached].sort()).toEqual([
      'a crash',
      'a fault that touched something',
      'a note',
      'three ticks',
    ])
  })
})
