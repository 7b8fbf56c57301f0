import { describe, expect, it } from 'vitest'
import {
  callers,
  type Check,
  type ClientEnv,
  constant,
  type Env,
  eventually,
  type NodeId,
  recovers,
  run,
  scenario,
  type ScenarioOptions,
  settles,
} from 'seedbed'
import type { Moment } from 'seedbed/check'
import type { Fault } from 'seedbed/faults'

const delayBy = (ms: number): Fault => ({ at: 5, until: 50, fault: 'latency', extra: constant(ms) })
const common = { name: 'effects', network: { latency: constant(5) }, duration: 1000 }

describe('liveness deadlines', () => {
  const greeter = (env: Env) => ({
    isGreeted: false,
    start: () => env.setTimer('greet', 10),
    timeout: () => void (env.id === 'n1' && env.send('n2', 'hello')),
    receive() {
      this.isGreeted = true
    },
  })
  const play = (faults: Fault[], check: Check, parts: Partial<ScenarioOptions> = {}) =>
    run(
      scenario({
        ...common,
        servers: { count: 2, quorum: 2, process: greeter },
        faults,
        checks: [check],
        ...parts,
      }),
      { seed: 1 },
    )
  const within = 100
  const idle: Check = { name: 'idle', fairPhase: within, monitor: () => ({}) }

  it.each<[string, number, Fault[], Partial<ScenarioOptions>?]>([
    ['no fault', 1000, []],
    ['a delayed message', 27_015, [delayBy(27_000)]],
    ['a slow handler', 1510, [{ at: 5, fault: 'slow', node: 'n2', by: 1500 }]],
    ['a message to a killed server', 1000, [delayBy(27_000), { at: 100, fault: 'kill', node: 'n2' }]],
    ['a delay of an hour', 1000, [delayBy(3_600_000)]],
    ['a delay beyond limits.virtualMs', 1000, [delayBy(27_000)], { limits: { virtualMs: 5000 } }],
    ['a delay beyond limits.events', 1000, [delayBy(27_000)], { limits: { events: 50 } }],
  ])('in a run with %s are measured from %d ms', async (_, from, faults, parts) => {
    expect(await play(faults, idle, parts)).toMatchObject({ verdict: 'pass', virtualMs: from + within })
  })

  it('are extended until a delayed message arrives, and no further', async () => {
    const greeted = (id: string) =>
      play(
        [delayBy(27_000)],
        settles('greeted', (all) => all[id].isGreeted, { within }),
      )
    expect((await greeted('n2')).verdict).toBe('pass')
    const { violations, virtualMs } = await greeted('n1')
    expect(virtualMs).toBe(27_115)
    expect(violations[0].message).toContain('The last effect of a fault ended at 27015 ms')
  })

  it('are extended for a delayed message without extra client requests, which could hide an unflushed batch', async () => {
    const batcher = (env: Env) => ({
      ...greeter(env),
      requests: 0,
      serve() {
        return ++this.requests
      },
    })
    const isFull = ({ nodes }: Moment) => nodes.some(({ process }) => process.requests >= 50)
    const { verdict } = await play([delayBy(27_000)], eventually('flushes', isFull, { within }), {
      servers: { count: 2, quorum: 2, process: batcher },
      clients: callers('n1', { count: 1, requests: 10, request: () => 'write' }),
    })
    expect(verdict).toBe('fail')
  })

  it.each([
    [100, 'pass'],
    [5, 'fail'],
  ])('of %d ms make eventually() %s if a restarted server needs 15 ms', async (limit, expected) => {
    const isGreeted = ({ nodes }: Moment) => nodes.some(({ process }) => process.isGreeted)
    const faults = ['n1', 'n2'].map((node): Fault => ({ at: 500, fault: 'crash', node }))
    const { verdict } = await play(faults, eventually('greets', isGreeted, { within: limit }))
    expect(verdict).toBe(expected)
  })

  it('are not extended by a delayed message if all conditions already hold', async () => {
    const check = settles('quiet', ({ n1 }) => !n1.isGreeted, { within })
    expect(await play([delayBy(27_000)], check)).toMatchObject({ verdict: 'pass', virtualMs: 1100 })
  })
})

describe('client backoff in the recovery phase', () => {
  const play = (accepts: (now: number, requests: number) => boolean, ...checks: Check[]) => {
    const server = (env: Env) => {
      let requests = 0
      return { receive: (_: unknown, from: NodeId) => env.send(from, accepts(env.now(), ++requests)) }
    }
    const client = (env: ClientEnv) => ({
      invoke: () => env.send('n1', 'ask'),
      receive: (isOk: boolean) => (isOk ? env.ok() : env.fail('open')),
    })
    const clients = { count: 1, process: client, workload: { draw: () => [], probe: () => null } }
    return run(scenario({ ...common, servers: { count: 1, process: server }, clients, checks }), { seed: 1 })
  }

  it('sends few requests to a server that never recovers', async () => {
    const { verdict, history } = await play(() => false)
    expect(verdict).toBe('fail')
    expect(history.length).toBeLessThan(400)
  })

  it('still sends enough requests to close a circuit breaker that needs 300 of them', async () => {
    expect((await play((_, requests) => requests > 300)).verdict).toBe('pass')
  })

  it('notices a recovery 20 ms before the deadline, also if another check has a later one', async () => {
    const checks = [recovers({ within: 20_000 }), settles('later', () => true, { within: 60_000 })]
    expect((await play((now) => now >= 20_980, ...checks)).verdict).toBe('pass')
    expect((await play((now) => now >= 21_000, ...checks)).verdict).toBe('fail')
  })
})
