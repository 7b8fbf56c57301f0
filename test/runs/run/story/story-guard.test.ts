// oxlint-disable typescript/no-misused-promises -- these stories forget to await
import assert from 'node:assert'
import { AsyncLocalStorage } from 'node:async_hooks'
import { stat } from 'node:fs'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { callers, run, scenario, services, type Sim, story } from 'seedbed'

const echo = scenario({
  name: 'echo',
  servers: services({ a: () => ({ serve: (request: number) => request }) }),
  clients: callers('a', { count: 2, request: () => 1 }),
  duration: 100,
  checks: [],
})
type Script = (sim: Sim) => unknown

const violationsOf = async (script: Script, guard = true) =>
  (await run(story(echo, script), { seed: 1, guard })).violations
const rejecting = async () => assert.fail('lost')

describe.each(['light', 'close'])('a scripted test under the determinism guard (mode: %s)', (watch) => {
  // A storage that tracks promises rules out the light watch, as node:test does.
  const storage = new AsyncLocalStorage()
  beforeAll(() => void (watch === 'close' && storage.run(1, () => undefined)))
  afterAll(() => storage.disable())

  it.each<[string, Script]>([
    ['called Math.random()', (sim) => (sim.loseAll(() => Math.random() < 0), sim.ask('c1', 1))],
    ['called setTimeout()', () => new Promise((resolve) => setTimeout(resolve, 1)).catch(() => undefined)],
    ['started work on real files', (sim) => (stat('.', () => undefined), sim.advance(1))],
  ])('violates determinism if it has %s', async (what, script) => {
    const [{ check, message }, ...others] = await violationsOf(script)
    expect([check, message.replace(/:\d+/, ''), others]).toEqual([
      'determinism',
      expect.stringContaining(`the story ${what} (story-guard.test.ts), which the seed does not decide`),
      [],
    ])
  })

  it('may assert, print and format stacks while other code reads real clocks', async () => {
    const log = vi.spyOn(console, 'log').mockImplementation(() => void Date.now())
    const { prepareStackTrace: before } = Error
    Error.prepareStackTrace = function prepareStackTrace(error) {
      return `${String(error)} ${Math.random()}`
    }
    let isOver = false
    const other = (): void => void (isOver || (Date.now(), setImmediate(other)))
    other()
    const violations = await violationsOf(async (sim) => {
      assert.throws(() => assert.deepStrictEqual(new Date(0), new Date(1)))
      await expect(sim.until(() => (console.log(sim.now), false), { within: 5 })).rejects.toThrow('5 ms')
      console.log(new Error('shown').stack)
    }).finally(() => {
      isOver = true
      Error.prepareStackTrace = before
      log.mockRestore()
    })
    expect(violations).toEqual([])
  })

  it.each<[string, Script]>([
    [
      'forEach',
      (sim) => (sim.clients.forEach(async (one) => (await sim.ask(one, 1), rejecting())), sim.advance(500)),
    ],
    ['the last line', (sim) => sim.advance(1).then(() => void rejecting())],
    ['a condition', (sim) => sim.until(() => (void rejecting(), false))],
    ['a filter', (sim) => (sim.hold(() => (void rejecting(), false)), sim.ask('c1', 1))],
    ['a helper that the story waits for', () => new Promise((resolve) => void rejecting().then(resolve))],
  ])('fails on an unhandled rejection in %s', async (_, script) => {
    expect(await violationsOf(script)).toMatchObject([
      { check: 'story', message: expect.stringMatching(/lost at story-guard\.test\.ts:\d+$/) },
    ])
  })
})

it('a scripted test that asserts and prints runs only once per seed', async () => {
  const log = vi.spyOn(console, 'log').mockImplementation(() => process.nextTick(String))
  await violationsOf(async (sim) => {
    await expect(sim.ask('c1', 1)).resolves.toBe(1)
    console.log('once')
  })
  expect(log.mock.calls).toEqual([['once']])
  log.mockRestore()
})

it('with guard: false, a scripted test may call Math.random, but still fails on an unhandled rejection', async () => {
  expect(await violationsOf(() => Math.random(), false)).toEqual([])
  expect(await violationsOf(() => void rejecting(), false)).toMatchObject([{ check: 'story' }])
})
