import { describe, expect, it } from 'vitest'
import {
  at,
  run,
  scenario,
  type Fault,
  type MessageView,
  type RunEnd,
  type RunView,
  type TraceEvent,
} from 'seedbed'
import { linearizable, register } from 'seedbed/check'
import { constant } from 'seedbed/network'
import { abdInvariants, abdRegister, type AbdOptions } from 'seedbed/protocols/abd-register'
import {
  RegisterClient,
  registerClient,
  type RegisterClientOptions,
  type RegisterMessage,
} from 'seedbed/protocols/register'
import { requestsAreAnswered } from '../invariants.js'

interface Asked {
  readonly client: string
  readonly at: number
  /** A value to write; a read has none. */
  readonly write?: number | string
}

interface Setting extends AbdOptions {
  readonly client?: RegisterClientOptions
  readonly clients?: typeof RegisterClient
  readonly faults?: readonly Fault[]
}

const DELAY = 2

/** Clients of three servers: c1 begins with n1, c2 with n2, and each next request goes to the next server. */
async function ask(
  asked: readonly Asked[],
  { client = { retry: null, timeout: 400 }, clients, faults = [], ...options }: Setting = {},
) {
  const one = scenario({
    name: 'a-register',
    servers: { count: 3, process: abdRegister(options) },
    clients: {
      count: 3,
      process: registerClient(client, clients),
      workload: {
        draw: (site) =>
          asked
            .filter((one) => one.client === site.client)
            .map(({ at: ms, write }) => ({
              at: ms,
              input: write === undefined ? { f: 'read' } : { f: 'write', value: write },
            })),
        probe: () => ({ f: 'read' }),
      },
    },
    network: { latency: constant(DELAY) },
    faults,
    duration: 1_000,
    checks: [...abdInvariants, linearizable(register())],
    defaultChecks: false,
  })
  const { history, trace, violations } = await run(one, { seed: 1, trace: true })
  const took = history.map(({ invoked, completed }) => (completed! - invoked) / DELAY)
  const results = history.map(({ outcome, output }) => (outcome === 'ok' ? output : outcome))
  return { results, took, trace: [...trace!], violated: violations.map(({ check }) => check) }
}

const sent = (trace: readonly TraceEvent[], type: string): number =>
  trace.filter(({ kind, payload }) => kind === 'send' && (payload as { type: string }).type === type).length

describe('a register through majorities', () => {
  it('takes two rounds for a write and for a read, and four messages to each other replica', async () => {
    const { results, took, trace } = await ask([
      { client: 'c1', at: 10, write: 7 },
      { client: 'c2', at: 100 },
    ])
    expect(results).toEqual([undefined, 7])
    expect(took).toEqual([6, 6])
    for (const type of ['query', 'held', 'store', 'stored']) expect(sent(trace, type)).toBe(2 * 2)
  })

  it('takes one round for a read of a value at a majority, with `oneRoundReads`', async () => {
    const { results, took } = await ask(
      [
        { client: 'c1', at: 10, write: 7 },
        { client: 'c2', at: 100 },
      ],
      { oneRoundReads: true },
    )
    expect(results).toEqual([undefined, 7])
    expect(took).toEqual([6, 4])
  })

  it('answers while a majority is up, and not otherwise', async () => {
    const { results } = await ask(
      [
        { client: 'c1', at: 100, write: 7 },
        { client: 'c1', at: 500, write: 8 },
      ],
      { faults: [at(50).crash('n3').until(1_000), at(450).crash('n1').until(1_000)] },
    )
    expect(results).toEqual([undefined, 'info'])
  })

  it('keeps a value after a crash of all servers', async () => {
    const crashes = ['n1', 'n2', 'n3'].map((node) => at(100).crash(node).lasting(100))
    const { results } = await ask(
      [
        { client: 'c1', at: 10, write: 7 },
        { client: 'c2', at: 300 },
      ],
      { faults: crashes },
    )
    expect(results).toEqual([undefined, 7])
  })

  it('shows an abandoned write when its server is back', async () => {
    const faults = [at(12).partition(['n1', 'c1'], ['n2', 'n3']).until(500), at(15).crash('n1').until(550)]
    const { results, violated } = await ask(
      [
        { client: 'c1', at: 5, write: 7 },
        { client: 'c2', at: 100 },
        { client: 'c2', at: 600 },
      ],
      { faults },
    )
    expect(results).toEqual(['info', null, 7])
    expect(violated).toEqual([])
  })

  it('cannot be used as a counter: one of two concurrent increments is lost', async () => {
    const { results, violated } = await ask([
      { client: 'c1', at: 10 },
      { client: 'c2', at: 10 },
      { client: 'c1', at: 100, write: 1 },
      { client: 'c2', at: 100, write: 1 },
      { client: 'c3', at: 200 },
    ])
    expect(results).toEqual([null, null, undefined, undefined, 1])
    expect(violated).toEqual([])
  })

  it('writes a value twice if a client sends it to a second server, and replaces a newer one', async () => {
    const late = at(0).rule({ from: 'n1', to: 'c1', type: 'putOk', action: 'drop' }).until(900)
    const { results, violated } = await ask(
      [
        { client: 'c1', at: 10, write: 'old' },
        { client: 'c3', at: 30 },
        { client: 'c2', at: 50, write: 'new' },
        { client: 'c3', at: 80 },
        { client: 'c3', at: 200 },
      ],
      { client: { retry: 100, timeout: 400 }, faults: [late] },
    )
    expect(results).toEqual([undefined, 'old', undefined, 'new', 'old'])
    expect(violated).toEqual(['linearizable'])
  })

  it('carries out a repeated write once, even if an earlier write of the client ends late', async () => {
    class StayingClient<M = RegisterMessage> extends RegisterClient<M> {
      protected override sendRequest(): void {
        const { turn } = this
        super.sendRequest()
        this.turn = turn
      }
    }
    const late = at(0).rule({ type: 'held', to: 'n1', action: 'delay', ms: 20 }).until(10)
    const { results } = await ask(
      [
        { client: 'c1', at: 0, write: 'late' },
        { client: 'c1', at: 18, write: 'in time' },
        { client: 'c2', at: 200 },
      ],
      { client: { retry: 1, timeout: 14 }, clients: StayingClient, faults: [late] },
    )
    expect(results).toEqual(['info', undefined, 'late'])
  })

  it('rejects an invalid time', () => {
    expect(() => abdRegister({ resend: 0 })).toThrow(
      'resend must be a positive, finite number of milliseconds',
    )
  })
})

it.each([
  ['a write that arrives after a later write of its client', 'pass', 'c1 put 2', 'c1 put 1'],
  ['a write that arrives after a later read', 'fail', 'c1 get 2', 'c1 put 1'],
  ['a write that arrives after a write of another client', 'fail', 'c2 put 2', 'c1 put 1'],
  ['a read that arrives after a later write', 'fail', 'c1 put 2', 'c1 get 1'],
  ['the latest write', 'fail', 'c1 put 1', 'c1 put 2'],
  ['a later write with a lower id', 'fail', 'c1 put 9', 'c1 put 1'],
])('requests-are-answered judges no response to %s as: %s', (what, verdict, answered, ignored) => {
  let now = 0
  const monitor = requestsAreAnswered.monitor({
    nodes: [],
    now: () => now,
    fairPhase: { core: ['n1'], from: 0, length: 2_000 },
  } satisfies RunView)
  const [first, second] = [answered, ignored].map((request): MessageView => {
    const [from, type, id] = request.split(' ')
    return { from, to: 'n1', body: { type, id: Number(id) } } as MessageView
  })
  for (const message of what.includes('arrives after') ? [second, first] : [first, second])
    monitor.sent!(message)
  monitor.received!(first)
  const { type, id } = first.body
  monitor.sent!({ from: 'n1', to: first.from, body: { type: `${type}Ok`, id } } as MessageView)
  monitor.received!(second)
  now = 3_000
  expect(monitor.end!({} as RunEnd)).toMatchObject({ verdict })
})
