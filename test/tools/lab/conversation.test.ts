import type { Env, ProcessFactory } from 'seedbed'
import { conversation, judge, type Part, type Property } from 'seedbed/lab'
import { expect, it } from 'vitest'

const property = (part: Part): Property => ({ name: 'part', points: 1, rule: '', seeds: 1, ...part })

/** A server that does these things for each message. Its answer to a client is what it finds on its disk. */
const doing =
  (...effects: ('a' | 'b' | 'flush' | 'confirm')[]): ProcessFactory =>
  (env: Env) => ({
    receive(_message: unknown, from: string) {
      for (const effect of effects)
        if (effect === 'confirm') env.send(from, { type: 'stored' })
        else if (effect === 'flush') env.disk.flush()
        else env.disk.append('data', effect)
    },
    serve: () => env.disk.recover('data').join(''),
  })

const storesBoth = property({
  test: conversation(async ({ crashDuring, send, next, said, ask, broken }) => {
    await crashDuring(async () => {
      await send('n2', { type: 'store' })
      if ((await next('n2', 'stored', 20)) === undefined) broken('n1 does not confirm')
    })
    const allowed = said().length > 0 ? ['ab'] : ['ab', '']
    const found = await ask({})
    if (!allowed.includes(found)) broken(`n1 has "${found}"`)
  }),
})

it.each([
  [['a', 'b', 'flush', 'confirm'], undefined],
  [['a', 'b', 'flush'], 'n1 does not confirm'],
  [['a', 'b', 'confirm'], 'n1 has ""'],
  [['a', 'b', 'confirm', 'flush'], 'n1 has ""; it crashed within a method'],
  [['a', 'flush', 'b', 'flush', 'confirm'], 'n1 has "a"; it crashed within a method'],
] as const)(
  "crashDuring() tries a crash after each of the server's effects %j, and reports: %s",
  async (effects, expected) => {
    const { verdict, message } = await judge(storesBoth, doing(...effects))
    expect({ verdict, message }).toEqual({
      verdict: expected === undefined ? 'pass' : 'fail',
      message: expected,
    })
  },
)

it('crashDuring does not crash at effects that precede its callback, even at the same time', async () => {
  const ticking: ProcessFactory = (env: Env) => ({
    start: () => env.setTimer('tick', 10),
    timeout: () => env.send('n2', { type: 'tick' }),
  })
  const test = conversation(async ({ sleep, said, crashDuring, broken }) => {
    await sleep(10)
    await crashDuring(() => sleep(5))
    if (said().length !== 1) broken('the tick is missing')
  })
  expect((await judge(property({ test }), ticking)).verdict).toBe('pass')
})

it('a lab conversation rejects crashDuring combined with the option "crash"', async () => {
  const test = conversation(({ crashDuring, sleep }) => crashDuring(() => sleep(1)), { crash: 50 })
  await expect(judge(property({ test }), doing())).rejects.toThrow(
    'call crashDuring once, without the option crash',
  )
})

it('a lab property with publicSeeds ignores the secret grading seeds', async () => {
  const test = conversation(({ broken }) => broken('always'))
  const seedOf = () => 77
  expect((await judge(property({ test }), doing(), { seedOf })).seed).toBe(77)
  expect((await judge(property({ test, publicSeeds: true }), doing(), { seedOf })).seed).toBe(0)
})

it('a lab solution may use env.call unless the test script waits for its messages', async () => {
  const calling: ProcessFactory = (env: Env) => ({
    start: () => env.call<void>('n2', { next: 1 }, { timeout: 5 }).catch(() => undefined),
  })
  const verdictOf = async (script: Parameters<typeof conversation>[0]) =>
    (await judge(property({ test: conversation(script) }), calling)).message
  expect(await verdictOf(({ sleep }) => sleep(20))).toBeUndefined()
  expect(await verdictOf(async ({ next }) => void (await next('n2', 'ping')))).toContain('not with env.call')
})
