import { describe, expect, it } from 'vitest'
import {
  callers,
  callQuorum,
  type ClientEnv,
  type ClientProcess,
  type Env,
  run,
  scenario,
  services,
} from 'seedbed'
import { Lab } from '../../lab.js'

const ping = { type: 'ping' }
const options = { timeout: 5 }
/** The number of errors at which a loop gives up, so that a test fails instead of hanging. */
const ENDLESS = 1000

/** Crashes n1 after its first effect. Returns the number of errors that it has caught. */
async function errorsOf(loop: (env: Env, retries: () => boolean) => unknown): Promise<number> {
  let errors = 0
  const lab = new Lab({
    n1: (env) => ({
      start: () => env.setTimer('act', 10),
      timeout: () => loop(env, () => ++errors < ENDLESS) as Promise<void>,
    }),
    n2: () => ({ serve: () => 'pong', receive() {} }),
  })
  await lab.faults({ at: 5, fault: 'crash', node: 'n1', afterEffects: 1 }).run(100)
  const effects = (['send', 'write', 'flush', 'log', 'note'] as const).flatMap((kind) => lab.events(kind))
  expect(effects.filter(({ node }) => node === 'n1')).toHaveLength(1)
  expect(lab.disks.get('n1')!.peek('log')).toEqual([])
  expect(lab.uncaught).toEqual([])
  return errors
}

describe('a retry loop of a crashed process', () => {
  it.each<[string, number, (env: Env) => Promise<unknown>]>([
    ['a call', 1, (env) => env.call('n2', ping, options)],
    ['a quorum', 1, (env) => callQuorum(env, ['n2', 'n1'], ping, options)],
    ['a sleep', 1, (env) => env.sleep(1).then(() => env.send('n2', ping))],
    ['a sleep after a message', 33, (env) => (env.send('n2', ping), env.sleep(1))],
    ['a sleep after a write', 33, (env) => (env.disk.append('log', 1), env.disk.flush(), env.sleep(1))],
    ['its own promise', 33, (env) => (env.send('n2', ping), env.setTimer('t', 1), new Promise(() => {}))],
    [
      'a call whose request reads the clock',
      33,
      (env) => env.call('n2', [env.now(), env.random('id').next()], options),
    ],
  ])('terminates without further effects if it awaits %s', async (_name, errors, attempt) => {
    const loop = async (env: Env, retries: () => boolean): Promise<void> => {
      for (;;)
        try {
          await attempt(env)
        } catch {
          if (!retries()) return
        }
    }
    const recursion = (env: Env, retries: () => boolean): Promise<unknown> =>
      Promise.resolve(env)
        .then(attempt)
        .catch(() => undefined)
        .finally(() => retries() && recursion(env, retries))
    expect([await errorsOf(loop), await errorsOf(recursion)]).toEqual([errors, errors])
  })

  it.each<[string, (env: Env) => unknown]>([
    ['sends', (env) => (env.send('n2', ping), env.log('sent'), env.note('sent'))],
    ['writes', ({ disk }) => (disk.replace('log', [1, 2]), disk.truncate('log', 1), disk.flush())],
    ['reads back', ({ disk }) => (disk.append('log', 1), expect(disk.read('log')).toEqual([1]))],
  ])('ends if it is synchronous and %s', async (_name, attempt) => {
    const errors = await errorsOf((env, retries) => {
      for (;;)
        try {
          return attempt(env)
        } catch {
          if (!retries()) return undefined
        }
    })
    expect(errors).toBe(33)
  })

  it('terminates if its exit condition needs 40 caught errors', async () => {
    const errors = await errorsOf((env, retries) => {
      for (let left = 40, rounds = 0; left > 0 && rounds < 1e6; rounds++)
        try {
          env.disk.append('log', 1)
        } catch {
          retries()
          left--
        }
    })
    expect(errors).toBe(40)
  })

  it('leaves the pending client operation with an unknown outcome (info)', async () => {
    let errors = 0
    const client = (env: ClientEnv): ClientProcess => ({
      async invoke() {
        while (errors < ENDLESS)
          try {
            env.send('store', ping)
            return env.ok()
          } catch {
            errors++
          }
      },
    })
    const retrying = scenario({
      name: 'retrying',
      servers: services({ store: () => ({ receive() {} }) }),
      clients: callers(client, { count: 1, requests: 1, request: () => ping }),
      faults: [{ at: 0, fault: 'crash', node: 'c1', afterEffects: 1 }],
      duration: 1000,
      checks: [],
    })
    const { verdict, history } = await run(retrying, { seed: 1 })
    expect([verdict, history[0].outcome, errors]).toEqual(['pass', 'info', 33])
  })
})

it('a retry loop outside of handlers ends, and violates determinism', async () => {
  let errors = 0
  const loop = async (env: Env): Promise<void> => {
    await Promise.resolve()
    while (errors < ENDLESS)
      try {
        await env.sleep(1)
      } catch {
        errors++
      }
  }
  const servers = services({ poller: (env: Env) => ({ start: () => void loop(env) }) })
  const { violations } = await run(scenario({ name: 'stray', servers, duration: 100, checks: [] }), {
    seed: 1,
  })
  expect(violations[0].check).toBe('determinism')
  expect(errors).toBeLessThan(ENDLESS)
})
