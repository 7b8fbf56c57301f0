import { describe, expect, it } from 'vitest'
import { at, run, scenario, type Fault, type NodeView } from 'seedbed'
import { constant } from 'seedbed/network'
import { primaryBackup, type PrimaryBackupOptions, type Replica } from 'seedbed/protocols/primary-backup'
import { logClient } from 'seedbed/protocols/replicated-log'
import { kv } from 'seedbed/protocols/state-machines'

interface Asked {
  readonly at: number
  readonly input: unknown
}

const DELAY = 2
const put = { f: 'put', key: 'k', value: 1 }
const get = { f: 'get', key: 'k' }

/** Runs one client with three copies, and returns the primary at the end. */
async function ask(
  asked: readonly Asked[],
  options: Omit<PrimaryBackupOptions, 'stateMachine'> = {},
  faults: readonly Fault[] = [],
) {
  const primaries: string[] = []
  const one = scenario({
    name: 'one-client',
    servers: { count: 4, process: primaryBackup({ stateMachine: kv, ...options }) },
    clients: {
      count: 1,
      process: logClient({ retry: [100, 100], timeout: 400 }),
      workload: { draw: () => asked, probe: () => get },
    },
    network: { latency: constant(DELAY) },
    faults,
    duration: 2_000,
    checks: [
      {
        name: 'who-is-primary',
        monitor: () => ({
          kinds: ['primary'],
          noted: ({ id }: NodeView<Replica>) => void primaries.push(id),
        }),
      },
    ],
    defaultChecks: false,
  })
  const { history, trace, violations } = await run(one, { seed: 1, trace: true })
  expect(violations).toEqual([])
  const results = history.map(({ outcome, output }) => (outcome === 'ok' ? output : outcome))
  return { history, results, trace: [...trace!], primaries }
}

describe('a request', () => {
  it.each([
    ['synchronous', 4],
    ['semi-synchronous', 4],
    ['asynchronous', 2],
  ] as const)('with %s backups takes %i one-way delays', async (replication, delays) => {
    // With the first request, the client learns which server is the primary.
    const { history } = await ask(
      [
        { at: 200, input: put },
        { at: 400, input: get },
      ],
      { replication },
    )
    const [, { invoked, completed }] = history
    expect(completed! - invoked).toBe(delays * DELAY)
  })

  it('takes 2n messages with n copies', async () => {
    const { trace } = await ask([
      { at: 200, input: put },
      { at: 400, input: get },
    ])
    const types = ['clientRequest', 'update', 'held', 'clientReply']
    const sent = trace.filter(
      ({ kind, at: ms, payload }) =>
        kind === 'send' && ms >= 400 && types.includes((payload as { type: string }).type),
    )
    expect(sent).toHaveLength(2 * 3)
  })
})

describe('an operator', () => {
  const failover = (ms: number, to: string) =>
    at(ms)
      .operate('n1', 'failover', { to })
      .until(ms + 1)

  it('makes another server the primary, and the data is there', async () => {
    const asked = [
      { at: 200, input: put },
      { at: 600, input: get },
    ]
    const { results, primaries } = await ask(asked, {}, [failover(400, 'n4')])
    expect(results).toEqual([null, 1])
    expect(primaries).toEqual(['n2', 'n4'])
  })

  it('cannot promote a server that is down', async () => {
    const faults = [at(100).crash('n4').lasting(1_500), failover(500, 'n4')]
    const { primaries } = await ask([{ at: 700, input: get }], {}, faults)
    expect(new Set(primaries)).toEqual(new Set(['n2']))
  })

  it('is waited for, where the view service may not replace a primary', async () => {
    const crash = at(300).crash('n2').lasting(1_500)
    const asked = [
      { at: 600, input: get },
      { at: 1_300, input: get },
    ]
    const byOperator = await ask(asked, { failover: 'operator' }, [crash, failover(1_100, 'n3')])
    expect(byOperator.results).toEqual(['info', null])
    const automatic = await ask(asked.slice(0, 1), {}, [crash])
    expect(automatic.results).toEqual([null])
  })
})

describe('what is not claimed', () => {
  it('that a write without an answer has not happened', async () => {
    // The primary has sent the write to its backups, and can send no answer.
    const faults = [
      at(305).partition(['c1'], ['n1', 'n2', 'n3', 'n4']).until(900),
      at(310).crash('n2').lasting(1_500),
    ]
    const { results } = await ask(
      [
        { at: 200, input: get },
        { at: 301, input: put },
        { at: 1_000, input: get },
      ],
      {},
      faults,
    )
    expect(results).toEqual([null, 'info', 1])
  })

  it('that writes go on while a backup is cut off from the primary alone', async () => {
    const { results } = await ask(
      [
        { at: 400, input: put },
        { at: 1_100, input: put },
      ],
      {},
      [at(300).partition(['n2'], ['n3']).until(1_000)],
    )
    expect(results).toEqual(['info', null])
  })
})

describe('without the view service', () => {
  const down = at(300).crash('n1').lasting(1_500)

  it('the present view goes on', async () => {
    const asked = [
      { at: 200, input: put },
      { at: 600, input: get },
    ]
    expect((await ask(asked, {}, [down])).results).toEqual([null, 1])
  })

  it('no server replaces a primary that dies', async () => {
    const faults = [down, at(400).crash('n2').lasting(1_400)]
    expect((await ask([{ at: 600, input: get }], {}, faults)).results).toEqual(['info'])
  })
})

describe('options of primaryBackup', () => {
  it.each([
    [{ ping: 200 }, /ping is 200 ms and silence 150 ms; ping must be above 0 and below silence/],
    [{ replication: 'sync' as never }, /replication must be one of "synchronous", /],
    [{ failover: 'manual' as never }, /failover must be one of "automatic", "operator"/],
    [{ logLength: 0 }, /logLength/],
  ])('%o are refused', (options, message) => {
    expect(() => primaryBackup({ stateMachine: kv, ...options })).toThrow(message)
  })
})
