import { describe, expect, it } from 'vitest'
import { constant } from 'seedbed/network'
import { at, run, scenario, services, type HostEnv, type ProcessFactory, type ScenarioOptions } from 'seedbed'

/** What two processes noted, as `ms node: what`. */
async function noted(
  processes: Record<string, (env: HostEnv) => object>,
  { faults = [], duration = 100 }: Partial<ScenarioOptions> = {},
): Promise<string[]> {
  const servers = services(processes as Record<string, ProcessFactory>)
  const of = scenario({
    name: 'hosts',
    servers,
    duration,
    faults,
    checks: [],
    network: { latency: constant(1) },
  })
  const { trace, violations } = await run(of, { seed: 1, trace: true })
  expect(violations).toEqual([])
  return [...trace!].flatMap(({ kind, at: ms, node, payload }) =>
    kind === 'note' ? [`${ms} ${node}: ${JSON.stringify((payload as { data: unknown }).data)}`] : [],
  )
}

const silent = () => ({})

describe('a process that hosts programs (HostEnv)', () => {
  it('has its atRest() hook called after each event, once its promises have settled', async () => {
    const said = await noted({
      a: (env) => {
        env.hosts({ atRest: () => env.note('says', 'at rest') })
        return {
          async start() {
            await env.sleep(5)
            env.note('says', 'awake')
          },
        }
      },
    })
    expect(said).toEqual(['0 a: "at rest"', '5 a: "awake"', '5 a: "at rest"'])
  })

  it('can register objects with extra properties, which are not mistaken for hooks', async () => {
    const own = { restore: () => 'restored', labelOfTimer: () => 'labelled', startProblem: 'a problem' }
    const said = await noted({
      a: (env) => {
        env.hosts({ atEnd() {}, ...own })
        env.belongingsOf('a').set('files', { release() {}, inaccuracy: 'some', warning: 'some' } as never)
        return { start: () => env.note('says', 'hello') }
      },
    })
    expect(said).toEqual(['0 a: "hello"'])
  })

  it('has its atEnd() hook called at a crash and at the end of the run, where its effects are ignored', async () => {
    const over: string[] = []
    await noted(
      {
        a: (env) => {
          env.hosts({
            atEnd() {
              over.push(`${env.id} is over`)
              env.note('says', 'too late')
            },
          })
          return {}
        },
        b: (env) => ({
          start: () => env.hosts({ atEnd: () => void over.push('b is over') }),
        }),
      },
      { faults: [at(10).crash('a').until(20)] },
    )
    expect(over).toEqual(['a is over', 'a is over', 'b is over'])
  })

  it('restarts after exit() with restartAfter, and whileDown() responds to messages in between', async () => {
    const said = await noted({
      a: (env) => ({
        start() {
          env.note('says', env.disk.read('log').length)
          env.setTimer('exit', 10)
        },
        receive() {},
        timeout() {
          env.disk.append('log', 'exit')
          env.disk.flush()
          if (env.disk.read('log').length > 1) return
          env.exit('done', { restartAfter: 20, whileDown: (message) => ({ refused: message }) })
          env.note('says', 'never')
        },
      }),
      b: (env) => ({
        start: () => [5, 15, 40].forEach((ms) => env.setTimer(`${ms}`, ms)),
        timeout: (name: string) => env.send('a', name),
        receive: (message: unknown) => env.note('got', message),
      }),
    })
    expect(said).toEqual(['0 a: 0', '17 b: {"refused":"15"}', '30 a: 1'])
  })

  it('does not restart after exit() while a fault keeps its node down', async () => {
    const exits = (env: HostEnv) => ({
      start: () => (env.note('says', 'up'), env.setTimer('exit', 10)),
      timeout: () => env.exit('done', { restartAfter: 10 }),
    })
    expect(
      await noted({ a: exits, b: silent }, { faults: [at(15).crash('a').until(50)], duration: 55 }),
    ).toEqual(['0 a: "up"', '50 a: "up"'])
  })

  it('may call Math.random and Date.now without a determinism violation', async () => {
    const said = await noted({
      a: (env) => ({
        async start() {
          env.hosts({})
          await env.sleep(2)
          env.note('says', [Math.random() < 1, Date.now() > 0, new Date() > new Date(0)])
        },
      }),
    })
    expect(said).toEqual(['2 a: [true,true,true]'])
  })

  it('has its uncaught() hook called for exceptions and rejections, and the rest of the event still runs', async () => {
    const said = await noted({
      a: (env) => ({
        async start() {
          env.hosts({ uncaught: (error, origin) => env.note('caught', `${origin}: ${error as string}`) })
          process.nextTick(() => {
            throw 'in a tick' // eslint-disable-line @typescript-eslint/only-throw-error
          })
          process.nextTick(() => env.note('says', 'the tick after'))
          void Promise.reject('rejected') // eslint-disable-line @typescript-eslint/prefer-promise-reject-errors
          await Promise.resolve()
        },
      }),
    })
    expect(said).toEqual([
      '0 a: "uncaughtException: in a tick"',
      '0 a: "the tick after"',
      '0 a: "unhandledRejection: rejected"',
    ])
  })

  it('keeps unflushed writes after exit(), but loses them in a later machine crash', async () => {
    const counts = (env: HostEnv) => ({
      start() {
        env.note('says', env.disk.read('log').length)
        env.disk.append('log', 'a line')
        env.setTimer('exit', 10)
      },
      timeout: () => env.exit('done', { restartAfter: 10 }),
    })
    expect(
      await noted({ a: counts, b: silent }, { faults: [at(35).crash('a').until(37)], duration: 38 }),
    ).toEqual(['0 a: 0', '20 a: 1', '37 a: 0'])
  })
})

describe('byte arrays in messages and records', () => {
  it('are copied, so sender, receivers and disk do not share mutations', async () => {
    const bytes = new Uint8Array([1, 2, 3])
    const said = await noted({
      a: (env) => ({
        start() {
          env.disk.append('blocks', { bytes })
          env.send('b', { bytes })
          env.send('c', { bytes })
          bytes[0] = 9
          env.note('kept', [...env.disk.read<{ bytes: Uint8Array }>('blocks')[0].bytes])
          env.disk.read<{ bytes: Uint8Array }>('blocks')[0].bytes[1] = 9
          env.note('kept', [...env.disk.read<{ bytes: Uint8Array }>('blocks')[0].bytes])
          bytes[0] = 1
        },
      }),
      ...Object.fromEntries(
        ['b', 'c'].map((id) => [
          id,
          (env: HostEnv) => ({
            receive(message: { bytes: Uint8Array }) {
              message.bytes[2]++
              env.note('got', [...message.bytes])
            },
          }),
        ]),
      ),
    })
    expect(said).toEqual(['0 a: [1,2,3]', '0 a: [1,2,3]', '1 b: [1,2,4]', '1 c: [1,2,4]'])
  })

  it('are part of the digest', async () => {
    const digestOf = async (byte: number) => {
      const servers = services({
        a: (env: HostEnv) => ({ start: () => env.send('b', new Uint8Array([byte])) }),
        b: silent,
      })
      return (await run(scenario({ name: 'bytes', servers, duration: 10, checks: [] }), { seed: 1 })).digest
    }
    expect(await digestOf(1)).toBe(await digestOf(1))
    expect(await digestOf(1)).not.toBe(await digestOf(2))
  })
})
