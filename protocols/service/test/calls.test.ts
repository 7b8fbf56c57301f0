import { afterAll, describe, expect, it } from 'vitest'
import { type ClientEnv, constant, type Env, type Process, run, variant } from 'seedbed'
import { createProcess } from 'seedbed/kernel'
import { Context, failure, remote, type Result, Service } from 'seedbed/protocols/service'
import { type Behaviour, Lab } from '../../../test/lab.js'
import { readFile } from 'node:fs/promises'
import { sagaOrders } from 'seedbed/scenarios'
import { ownServer } from '../../../test/own-server.js'

/** Answers after so many ms, or not at all. */
class Echo extends Service {
  readonly seen: string[] = []

  async after({ ms, word }: { ms: number; word: string }, context: Context) {
    await context.sleep(ms)
    this.seen.push(`${word} ${context.ended?.code ?? 'wanted'}`)
    return word
  }

  refuse(_input: null) {
    return failure('failed', 'out of stock')
  }

  breakDown(_input: null): string {
    throw new Error('no disk')
  }

  left(_input: null, context: Context) {
    return context.remaining
  }
}

const shown = (result: Result<unknown>) => (result.ok ? result.value : `${result.code}: ${result.reason}`)

/** n1 does this at its start, with the service on n2, and says what comes of it. */
async function asked(
  ask: (echo: ReturnType<typeof remoteEcho>, env: ClientEnv) => Promise<Result<unknown>>,
  timeout = 100,
  server: Behaviour = (env) => new Echo(env),
): Promise<Lab> {
  const lab: Lab = new Lab({
    n1: (env) => ({
      start: async () => lab.say('n1', shown(await ask(remoteEcho(env, timeout), env))),
    }),
    n2: server,
  })
  return lab.run(1000)
}
const remoteEcho = (env: Env, timeout: number) => remote<Echo>(env, 'n2', { timeout })

/** As a program without types may call it. */
const untyped = (echo: object) =>
  echo as Readonly<Record<string, (input: unknown, context: Context) => Promise<Result<unknown>>>>

describe('a call of a service', () => {
  it('returns a value over the network', async () => {
    const lab = await asked((echo, env) => echo.after({ ms: 10, word: 'hello' }, Context.background(env)))
    expect(lab.said).toEqual(['12 n1: hello'])
  })

  it('fails the run if the method has a bug', async () => {
    const lab = await asked((echo, env) => echo.after(null as never, Context.background(env)))
    expect(lab.uncaught).toEqual([expect.any(TypeError)])
    expect(lab.said).toEqual(['100 n1: deadline-exceeded: deadline-exceeded'])
  })

  it.each<
    [string, (echo: ReturnType<typeof remoteEcho>, context: Context) => Promise<Result<unknown>>, string]
  >([
    ['a no of the service', (echo, context) => echo.refuse(null, context), '2 n1: failed: out of stock'],
    ['a handler that throws', (echo, context) => echo.breakDown(null, context), '2 n1: internal: no disk'],
    [
      'no answer in time',
      (echo, context) => echo.after({ ms: 500, word: 'late' }, context),
      '100 n1: deadline-exceeded: deadline-exceeded',
    ],
    [
      'a method that is not there',
      (echo, context) => untyped(echo).vanish(null, context),
      '2 n1: unavailable: there is no method "vanish"',
    ],
    [
      'what is no method of the service',
      (echo, context) => untyped(echo).serve(null, context),
      '2 n1: unavailable: there is no method "serve"',
    ],
    [
      'a field of the service',
      (echo, context) => untyped(echo).seen(null, context),
      '2 n1: unavailable: there is no method "seen"',
    ],
  ])('has %s as a value', async (_what, ask, said) => {
    const lab = await asked((echo, env) => ask(echo, Context.background(env)))
    expect(lab.said).toEqual([said])
    expect(lab.uncaught).toEqual([])
  })

  it('sends nothing if the deadline has already passed', async () => {
    const lab = await asked(async (echo, env) => {
      const context = Context.background(env).within(5)
      await env.sleep(10)
      return echo.after({ ms: 0, word: 'x' }, context)
    })
    expect(lab.said).toEqual(['10 n1: deadline-exceeded: deadline-exceeded'])
    expect(lab.events('send')).toEqual([])
  })

  it('takes no longer than the remaining time of its context', async () => {
    const lab = await asked((echo, env) => echo.left(null, Context.background(env).within(40)))
    expect(lab.said).toEqual(['2 n1: 40'])
  })

  it('that is cancelled returns at once, and the server gets the cancellation', async () => {
    let service: Echo | undefined
    const lab = await asked(
      async (echo, env) => {
        const context = Context.background(env).within(90)
        const answer = echo.after({ ms: 50, word: 'x' }, context)
        await env.sleep(10)
        context.cancel('changed my mind')
        return answer
      },
      100,
      (env) => (service = new Echo(env)),
    )
    expect(lab.said).toEqual(['10 n1: cancelled: changed my mind'])
    expect(service!.seen).toEqual(['x cancelled'])
  })

  it.each([
    ['answered', 0, '2 n1: x'],
    ['given up', 500, '20 n1: deadline-exceeded: '],
  ])('that has been %s is not cancelled any more', async (_how, ms, said) => {
    const lab = await asked(async (echo, env) => {
      const context = Context.background(env)
      const answer = await echo.after({ ms, word: 'x' }, context)
      context.cancel()
      return answer
    }, 20)
    expect(lab.said).toEqual([expect.stringContaining(said)])
    const types = lab.events('send').map(({ payload }) => (payload as { type: string }).type)
    expect(types).not.toContain('service/cancel')
  })

  it('is not cancelled by a message from an earlier incarnation of its node', async () => {
    const lab: Lab = new Lab({
      n1: (env) => ({
        async start() {
          const context = Context.background(env)
          const answer = remoteEcho(env, 100).after({ ms: 50, word: 'x' }, context)
          env.sleep(5).then(
            () => lab.world.now < 10_000 && context.cancel(),
            () => undefined,
          )
          lab.say('n1', shown(await answer))
        },
      }),
      n2: (env) => new Echo(env),
    })
    // The cancellation of the first incarnation arrives at 26 ms, when the first request of the second one is running.
    lab.faults({ at: 5, until: 6, fault: 'latency', extra: constant(20) }).crash(6, 'n1', 10)
    await lab.run(1000)
    expect(lab.said).toEqual(['5 n1: cancelled: cancelled', '62 n1: x'])
  })
})

describe('a deadline', () => {
  /** n1 asks n2, which asks n3 after some work of its own. */
  class Front extends Service {
    private readonly back = remote<Echo>(this.env, 'n3', { timeout: 1_000 })

    async through(_input: null, context: Context) {
      await this.env.sleep(30)
      return this.back.left(null, context)
    }
  }

  it('is passed on: a call within a request has the remaining time', async () => {
    const lab: Lab = new Lab({
      n1: (env) => ({
        async start() {
          const front = remote<Front>(env, 'n2', { timeout: 100 })
          lab.say('n1', shown(await front.through(null, Context.background(env))))
        },
      }),
      n2: (env) => new Front(env),
      n3: (env) => new Echo(env),
    })
    await lab.run(1000)
    expect(lab.said).toEqual(['34 n1: 70'])
  })

  it('is kept by the monotonic clock: a jump of the wall clock has no effect', async () => {
    const lab: Lab = new Lab({
      n1: (env) => ({
        async start() {
          const context = Context.background(env).within(100)
          await env.sleep(50)
          lab.say('n1', context.remaining)
        },
      }),
    })
    await lab.faults({ at: 10, fault: 'clock-jump', node: 'n1', by: 5_000 }).run(1000)
    expect(lab.said).toEqual(['50 n1: 50'])
  })
})

describe('a service under load', () => {
  const many = (options: ConstructorParameters<typeof Service>[1], count: number, timeout = 1_000) => {
    class Slow extends Service {
      async work(n: number) {
        return n
      }
    }
    const lab: Lab = new Lab({
      n1: (env) => ({
        async start() {
          const slow = remote<Slow>(env, 'n2', { timeout })
          const ask = async (n: number) => lab.say('n1', shown(await slow.work(n, Context.background(env))))
          await Promise.all(Array.from({ length: count }, (_, n) => ask(n)))
        },
      }),
      n2: (env) => new Slow(env, options),
    })
    return lab.run(5_000)
  }

  it('handles as many requests at once as allowed, and the others in the order of arrival', async () => {
    const { said } = await many({ concurrency: 2, serviceTime: constant(10) }, 5)
    expect(said).toEqual(['12 n1: 0', '12 n1: 1', '22 n1: 2', '22 n1: 3', '32 n1: 4'])
  })

  it('rejects requests when its queue is full', async () => {
    const { said } = await many({ concurrency: 1, queue: 1, serviceTime: constant(10) }, 4)
    expect(said).toEqual(['2 n1: rejected: queue-full', '2 n1: rejected: queue-full', '12 n1: 0', '22 n1: 1'])
  })

  it('handles the newest request first with `lifo`', async () => {
    const { said } = await many({ concurrency: 1, serviceTime: constant(10), discipline: 'lifo' }, 4)
    expect(said).toEqual(['12 n1: 0', '22 n1: 3', '32 n1: 2', '42 n1: 1'])
  })

  it('drops requests whose callers no longer wait, unless `shedExpired` is false', async () => {
    const options = { concurrency: 1, serviceTime: constant(10) }
    const shedding = await many(options, 8, 25)
    const stubborn = await many({ ...options, shedExpired: false }, 8, 25)
    const ends = (lab: Lab) =>
      lab
        .events('send')
        .filter(({ node }) => node === 'n2')
        .map(({ at }) => at)
    expect(ends(shedding).at(-1)).toBeLessThan(40)
    expect(ends(stubborn).at(-1)).toBe(81)
  })
})

it('a context has ended if its remaining time is only a rounding error', () => {
  let now = 0.1
  const context = Context.background({ uptime: () => now } as Env).within(0.2)
  now = 0.3 - 1e-13
  expect(context.remaining).toBe(0)
  expect(context.ended?.code).toBe('deadline-exceeded')
})

const server = await ownServer()
afterAll(() => {
  server.close()
  expect(server.connections()).toBe(0)
})

describe('a service that awaits a promise from outside of its run', () => {
  it.each<[string, () => Promise<unknown>, RegExp]>([
    [
      'a real timer',
      () => new Promise((resolve) => setTimeout(resolve, 1)),
      /called setTimeout\(\).*: use env\.setTimer/,
    ],
    ['a real file', () => readFile('package.json'), /work on real files with readFile\(\).*: use env\.disk/],
    ['a socket', () => fetch(`http://${server.address}`), /called fetch\(\).*: use env\.send or env\.call/],
  ])('fails its run, which names %s', async (_what, outside, sentence) => {
    const { servers } = sagaOrders.options(sagaOrders.parameters)
    const straying = (env: Env): Process => {
      const process = createProcess(servers.process, env)
      const serve = process.serve?.bind(process)
      return Object.assign(process, {
        async serve(request: unknown, from: string) {
          await outside()
          return serve?.(request, from)
        },
      })
    }
    const { violations } = await run(variant(sagaOrders, { server: straying }), { seed: 15 })
    expect(violations[0]).toMatchObject({ check: 'determinism', message: expect.stringMatching(sentence) })
  })
})
