import { randomBytes } from 'node:crypto'
import { AsyncLocalStorage } from 'node:async_hooks'
import { readFile as readFileThen } from 'node:fs'
import { readFile, stat } from 'node:fs/promises'
import { setTimeout as sleepForReal } from 'node:timers/promises'
import { setTimeout as timerOfNode } from 'node:timers'
import { expect, it, vi } from 'vitest'
import type { ClientEnv, Env } from 'seedbed'
import { canUseLightGuard } from '../../../../src/engine/kernel/guard/index.js'
import { Lab, type Behaviour } from '../../../lab.js'

const FILE = import.meta.filename

/** What a close watch tells of these nodes, and whether a light one has suspected them. */
async function watchedTwice(
  make: () => Record<string, Behaviour>,
): Promise<{ told: string[]; suspected: boolean }> {
  const told: string[] = []
  const closely = new Lab(make(), {
    listener: { nondeterministic: (_node, sentence) => void told.push(sentence) },
  })
  await closely.run(50)
  await closely.world.guard.rest()
  const lightly = new Lab(make(), { watch: 'light' })
  await lightly.run(50)
  await lightly.world.guard.rest()
  await sleepForReal(5)
  return { told, suspected: lightly.world.guard.suspected }
}

const outside = new Promise<void>(() => {})

/** Each is asked of n1 when a message comes from n2. Whether it is also told where its promise is left to nobody. */
const acts: [what: string, act: (env: ClientEnv) => unknown][] = [
  ['calls Math.random', () => Math.random()],
  ['reads a real clock after a sleep', async (env) => (await env.sleep(3), Date.now())],
  ['reads a real clock after many awaits', async () => (await hops(70), performance.now())],
  ['reads a real clock in a microtask', () => queueMicrotask(() => void attempt(() => new Date()))],
  ['calls the global setTimeout', () => setTimeout(() => {}, 1)],
  ['calls setTimeout of node:timers', () => void timerOfNode(() => {}, 1)],
  ['awaits a real timer', () => sleepForReal(1)],
  ['starts a real timer without awaiting it', () => void sleepForReal(1)],
  ['reads a file', () => readFile(FILE)],
  ['reads a file, by callback', () => readFileThen(FILE, () => {})],
  ['calls stat after a sleep', async (env) => (await env.sleep(1), stat(FILE))],
  ['calls randomBytes', () => randomBytes(4, () => {})],
  ['waits for a promise of the host', () => outside],
  ['waits for a promise of the host after a sleep', async (env) => (await env.sleep(1), outside)],
  ['passes a promise of the host to Promise.all', (env) => Promise.all([env.sleep(1), outside])],
  ['passes a promise of the host to Promise.race', (env) => Promise.race([env.sleep(1), outside])],
  ['calls then on a promise of the host', () => outside.then(() => {})],
  ['uses env from a floating promise', (env) => void hops(50).then(() => env.send('n2', { type: 'y' }))],
]

/** These are innocent: neither watch has anything to say. */
const harmless: [what: string, act: (env: ClientEnv) => unknown][] = [
  ['does nothing', () => undefined],
  ['sleeps', (env) => env.sleep(2)],
  ['sleeps often', (env) => often(env, 60)],
  [
    'awaits many sleeps at once',
    (env) => Promise.all(Array.from({ length: 50 }, (_, n) => env.sleep(n % 7))),
  ],
  ['awaits an already resolved promise', () => constant],
  ['awaits a long chain of microtasks', () => hops(80)],
  ['formats a fixed date', () => new Date(0).toISOString()],
  ['rejects', () => Promise.reject(new Error('broken'))],
  ['throws', () => { throw new Error('broken') }], // prettier-ignore
  ['writes to the simulated disk', (env) => { env.disk.append('f', 1); return env.disk.flush() }], // prettier-ignore
]

const constant = Promise.resolve(1)

function attempt(act: () => unknown): void {
  try {
    act()
  } catch {
    // Told of all the same.
  }
}

async function hops(count: number): Promise<void> {
  for (let i = 0; i < count; i++) await Promise.resolve()
}

async function often(env: Env, count: number): Promise<void> {
  for (let i = 0; i < count; i++) await env.sleep(0.5)
}

const asked = (act: (env: ClientEnv) => unknown) => (): Record<string, Behaviour> => ({
  n1: (env) => ({ receive: () => act(env) as void }),
  n2: (env) => ({ start: () => env.send('n1', { type: 'x' }) }),
})

it.each(acts)('both the full and the light determinism guard flag a handler that %s', async (_what, act) => {
  const { told, suspected } = await watchedTwice(asked(act))
  expect(told.length).toBeGreaterThan(0)
  expect(suspected).toBe(true)
})

it.each(harmless)(
  'neither the full nor the light determinism guard flags a handler that %s',
  async (_what, act) => {
    expect(await watchedTwice(asked(act))).toEqual({ told: [], suspected: false })
  },
)

it('the determinism guards ignore timers that the console uses internally when a handler logs', async () => {
  const talk = vi.spyOn(console, 'debug').mockImplementation(() => {
    setTimeout(() => {}, 0)
    process.nextTick(() => {})
  })
  const verdict = await watchedTwice(asked(() => console.debug('x')))
  expect([verdict, talk.mock.calls.length]).toEqual([{ told: [], suspected: false }, 2])
  talk.mockRestore()
})

it('the light determinism guard flags a promise left over from another run', async () => {
  let leaked: Promise<void> | undefined
  const leaking: Record<string, Behaviour> = {
    n1: (env) => ({ start: () => (leaked ??= env.sleep(10_000)) }),
  }
  const suspected: boolean[] = []
  for (let n = 0; n < 2; n++) {
    const lab = await new Lab(leaking, { watch: 'light' }).run(20)
    suspected.push(lab.world.guard.suspected)
  }
  expect(suspected).toEqual([false, true])
})

it('the light determinism guard flags a rejected floating promise, without an unhandled rejection in the host', async () => {
  const escaped: unknown[] = []
  const onEscape = (error: unknown): void => void escaped.push(error)
  process.on('unhandledRejection', onEscape)
  const { suspected } = await watchedTwice(
    asked(() => void hops(3).then(() => { throw new Error('broken') })), // prettier-ignore
  )
  process.off('unhandledRejection', onEscape)
  expect([suspected, escaped]).toEqual([true, []])
})

it('the light determinism guard ignores concurrent activity of the host and of other simulations', async () => {
  const seen: unknown[] = []
  const timer = setInterval(() => seen.push(Date.now(), Math.random(), readFile(FILE)), 0)
  let over = false
  const beside = (async () => {
    while (!over) {
      await stat(FILE)
      seen.push(performance.now(), await readFile(FILE))
      await new Promise((resolve) => setImmediate(resolve))
      await hops(3)
    }
  })()
  const nodes: Record<string, Behaviour> = {
    n1: (env) => ({ start: () => often(env, 3_000) }),
    n2: (env) => ({ start: () => often(env, 1_000), receive: () => env.send('n3', {}) }),
    n3: (env) => ({ receive: async () => env.sleep(1) }),
  }
  const labs = [1, 2, 3].map((seed) => new Lab(nodes, { seed, watch: 'light' }))
  await Promise.all(labs.map((lab) => lab.run(2_000)))
  over = true
  clearInterval(timer)
  await beside
  expect(labs.map(({ world }) => world.guard.suspected)).toEqual([false, false, false])
  expect(seen.length).toBeGreaterThan(20)
})

it('canUseLightGuard is false while an AsyncLocalStorage is active, before Node 24', async () => {
  expect(canUseLightGuard()).toBe(true)
  const numbered = Number(process.versions.node.split('.')[0]) < 24
  const storage = new AsyncLocalStorage()
  await storage.run(1, async () => {
    await hops(1)
    expect(canUseLightGuard()).toBe(!numbered)
  })
  storage.disable()
})
