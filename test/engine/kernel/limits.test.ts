import { describe, expect, it } from 'vitest'
import { LimitError, run, scenario, type ScenarioOptions } from 'seedbed'
import { Lab, silent, type Behaviour } from '../../lab.js'

/** Each message begets two. */
const flood: Behaviour = (env) => ({
  start: () => env.setTimer('go', 1),
  timeout: () => env.send(env.peers[0], { type: 'x' }),
  receive: (_message, from) => [0, 1].forEach(() => env.send(from, { type: 'x' })),
})

/** The same, with every error swallowed. */
const deafFlood: Behaviour = (env) => ({
  ...flood(env),
  receive(_message, from) {
    for (let i = 0; i < 2; i++) {
      try {
        env.send(from, { type: 'x' })
      } catch {
        continue
      }
    }
  },
})

const asyncFlood: Behaviour = (env) => ({
  ...flood(env),
  async receive(message, from) {
    await Promise.resolve()
    await flood(env).receive!(message, from)
  },
})

/** Passes one message on for ever. */
const forever: Behaviour = (env) => ({
  ...flood(env),
  receive: (_message, from) => env.send(from, { type: 'x' }),
})

const hoard: Behaviour = (env) => ({
  start() {
    for (let n = 0; ; n++) env.setTimer(`t${n}`, 1)
  },
})

const verdict = async (process: Behaviour, limits: ScenarioOptions['limits'], duration = 10_000) => {
  const limited = scenario({
    name: 'limited',
    servers: { count: 2, process },
    duration,
    checks: [],
    limits: limits!,
  })
  const { verdict, undecided, violations } = await run(limited, { seed: 1 })
  return { verdict, undecided, violations }
}

describe('run limits', () => {
  it.each([
    ['in a handler', flood],
    ['in a handler that swallows errors', deafFlood],
    ['in an asynchronous handler', asyncFlood],
    ['by timers', hoard],
  ])('limits.pending makes the run undecided when it is reached %s', async (_where, process) => {
    const { undecided, ...rest } = await verdict(process, { pending: 100 })
    expect(rest).toEqual({ verdict: 'undecided', violations: [] })
    expect(undecided).toEqual([
      expect.stringMatching(
        /^the limit of 100 messages and timers waiting at one moment was reached at [\d.]+ ms: raise limits.pending/,
      ),
    ])
  })

  it('limits.pending counts the messages queued for a paused node', async () => {
    const lab: Lab = new Lab(
      {
        n1: silent,
        n2: (env) => ({
          start: () => env.setTimer('t', 1),
          timeout: () => (env.send('n1', {}), env.setTimer('t', 1)),
        }),
      },
      { limits: { pending: 50 } },
    )
    lab.faults({ at: 0, fault: 'pause', node: 'n1' })
    await expect(lab.run(1000)).rejects.toThrow('the limit of 50 messages and timers waiting')
    expect(lab.world.now).toBeLessThan(60_000)
  })

  it('limits.events makes the run undecided when it is reached', async () => {
    const { verdict: found, undecided } = await verdict(forever, { events: 500 })
    expect(found).toBe('undecided')
    expect(undecided[0]).toMatch(
      /^the limit of 500 events handled was reached at [\d.]+ ms: raise limits.events/,
    )
  })

  it.each<[string, Behaviour, string]>([
    [
      'a timer without a delay',
      (env) => ({ start: () => env.setTimer('t', 0), timeout: () => env.setTimer('t', 0) }),
      'timer "t" of n1',
    ],
    [
      'messages to itself',
      (env) => ({ start: () => env.send(env.id, { type: 'x' }), receive: (m) => env.send(env.id, m) }),
      'message "x" from n1 to n1',
    ],
  ])('the error names the cause if virtual time stands still: %s', async (_what, loop, who) => {
    const lab = new Lab({ n1: loop, n2: forever }, { limits: { events: 5000 } })
    await expect(lab.run(1000)).rejects.toThrow(
      `the limit of 5000 events handled was reached at 0 ms, where virtual time stands still: look for an endless loop that takes no time. Most frequent at the end: ${who} (1000)`,
    )
  })

  it('the error names the most frequent messages', async () => {
    const { undecided } = await verdict(flood, { pending: 100 })
    expect(undecided[0]).toMatch(/Most frequent among them: message "x" from n\d to n\d \(\d+\), /)
    expect((await verdict(forever, { events: 500 })).undecided[0]).toMatch(
      /Most frequent at the end: message "x" from n\d to n\d \(\d+\), /,
    )
  })

  it('a growing message storm ends the run early by default, and its messages are named', async () => {
    // Each ms begins another message that is passed on for ever.
    const storm: Behaviour = (env) => ({
      ...forever(env),
      start: () => env.setTimer('go', 100),
      timeout: () => (env.send(env.peers[0], { type: 'x' }), env.setTimer('go', 1)),
    })
    const { verdict: found, undecided } = await verdict(storm, undefined)
    expect(found).toBe('undecided')
    expect(undecided[0]).toMatch(
      /^messages or timers multiply: of \d+ events up to [\d.]+ ms, half happened after [\d.]+ ms\. Look for .* set limits.events .* Most frequent at the end: message "x" from n\d to n\d/,
    )
    expect((await verdict(storm, { events: 5000 })).undecided[0]).toContain('the limit of 5000 events')
  })

  it('a long run with constantly high traffic passes by default', async () => {
    const { verdict: found } = await verdict(forever, undefined, 200_000)
    expect(found).toBe('pass')
  })

  it('a misspelt or negative limit is rejected', async () => {
    await expect(verdict(forever, { event: 5 } as object)).rejects.toThrow('did you mean "events"?')
    await expect(verdict(forever, { events: -1 })).rejects.toThrow(
      'scenario "limited": limits.events must be a positive number, but got -1',
    )
  })

  it('limits.virtualMs makes a longer run undecided before it starts', async () => {
    const { verdict: found, undecided } = await verdict(forever, { virtualMs: 500 }, 501)
    expect(found).toBe('undecided')
    expect(undecided[0]).toContain('the limit of 500 ms of virtual time was reached at 0 ms')
    expect((await verdict(forever, { virtualMs: 500 }, 500)).verdict).toBe('pass')
  })

  it('a LimitError has the name and value of the limit', async () => {
    const lab = new Lab({ n1: forever, n2: forever }, { limits: { events: 10 } })
    const error: unknown = await lab.run(1000).catch((error: unknown) => error)
    expect(error).toBeInstanceOf(LimitError)
    expect(error).toMatchObject({ limit: 'events', allowed: 10 })
  })
})
