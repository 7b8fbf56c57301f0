import { describe, expect, it } from 'vitest'
import { at, run, type Fault } from 'seedbed'
import { partitionedLog } from 'seedbed/protocols/partitioned-log'
import { consumerGroupsTransactions } from 'seedbed/scenarios'
import { ask, DELAY, KEY, poll, send } from './one-partition.js'

/** Disconnects a broker from all other nodes. */
const alone = (id: string, from: number, until: number): Fault =>
  at(from)
    .partition(
      [id],
      ['n1', 'n2', 'n3', 'n4', 'c1'].filter((other) => other !== id),
    )
    .until(until)

describe('a message', () => {
  it.each([
    ['all', 4],
    ['leader', 2],
  ] as const)('that waits for %s takes %i one-way delays', async (acks, delays) => {
    const { history } = await ask(
      [
        [200, send('finds the leader')],
        [400, send('a')],
      ],
      { acks },
    )
    expect(history[1].completed! - history[1].invoked).toBe(delays * DELAY)
  })

  it('gets the next offset and is returned by one poll', async () => {
    const { results } = await ask([
      [200, send('a')],
      [300, send('b')],
      [400, poll],
      [500, send('c')],
      [600, poll],
    ])
    expect(results).toEqual([
      0,
      1,
      [
        [0, 'a'],
        [1, 'b'],
      ],
      2,
      [[2, 'c']],
    ])
  })

  it('survives a crash of its leader, because the next leader has it', async () => {
    const faults = [at(300).crash('n2').until(2_500)]
    const { results, leaders } = await ask(
      [
        [200, send('a')],
        [700, send('b')],
        [900, poll],
      ],
      { faults },
    )
    expect(results).toEqual([
      0,
      1,
      [
        [0, 'a'],
        [1, 'b'],
      ],
    ])
    expect([...new Set(leaders)]).toEqual(['n2', 'n3'])
  })

  it('waits while too few replicas are in sync, and polls do not return it', async () => {
    const faults = [alone('n3', 300, 1_500), alone('n4', 300, 1_500)]
    const asked = [
      [200, send('a')],
      [700, send('b')],
      [1_100, poll],
      [2_000, poll],
    ] as const
    expect((await ask(asked, { faults })).results).toEqual([0, 'info', [[0, 'a']], []])
    expect((await ask(asked, { faults, minInSync: 1 })).results).toEqual([
      0,
      1,
      [
        [0, 'a'],
        [1, 'b'],
      ],
      [],
    ])
  })
})

describe('after a crash of the last replica in sync', () => {
  const faults = [alone('n3', 300, 1_000), alone('n4', 300, 1_000), at(900).crash('n2').until(2_200)]
  const asked = [
    [200, send('a')],
    [700, send('b')],
    [1_500, send('c')],
    [2_600, poll],
  ] as const

  it('the partition waits for it', async () => {
    const { results } = await ask(asked, { faults, minInSync: 1 })
    expect(results).toEqual([
      0,
      1,
      'info',
      [
        [0, 'a'],
        [1, 'b'],
      ],
    ])
  })

  it('an unclean election chooses another replica, and messages that it lacks are lost', async () => {
    const { results } = await ask(asked, { faults, minInSync: 1, uncleanElection: true })
    expect(results).toEqual([
      0,
      1,
      1,
      [
        [0, 'a'],
        [1, 'c'],
      ],
    ])
  })

  it('an operator can start an unclean election', async () => {
    const elect = (unclean: boolean): Fault => ({
      at: 1_200,
      fault: 'operate',
      node: 'n1',
      command: 'elect',
      given: { partition: KEY, to: 'n4', unclean },
    })
    const clean = await ask(asked, { minInSync: 1, faults: [...faults, elect(false)] })
    expect(clean.results).toEqual([
      0,
      1,
      'info',
      [
        [0, 'a'],
        [1, 'b'],
      ],
    ])
    const unclean = await ask(asked, { minInSync: 1, faults: [...faults, elect(true)] })
    expect(unclean.results).toEqual([
      0,
      1,
      1,
      [
        [0, 'a'],
        [1, 'c'],
      ],
    ])
    expect(unclean.leaders).toContain('n4')
  })
})

describe('options of partitionedLog', () => {
  it.each([
    [{ minInSync: 4, brokers: 3 }, /minInSync is 4, but there are 3 brokers/],
    [{ silence: 20 }, /silence is 20 ms; it must be above ping, which is 30 ms/],
    [{ commit: 'never' as never }, /commit must be .*, but got "never"/],
    [{ partitions: 0 }, /partitions/],
    [{ flushInterval: -1 }, /flushInterval must be .*, but got -1/],
  ])('%o are refused', (options, message) => {
    expect(() => partitionedLog(options)).toThrow(message)
  })
})

it('a consumer receives no uncommitted offset, because it would begin a transaction that never ends', async () => {
  const faults = [at(300).partition(['n2', 'n4'], ['n1', 'n3']).until(420)]
  const operations = [{ id: 1, client: 'c1', at: 200, input: { f: 'send', key: 'p1', value: 'a' } }]
  const plan = { faults, operations, duration: 420, calm: true }
  const { verdict, history } = await run(consumerGroupsTransactions, { seed: 149, plan })
  expect([verdict, history[0].outcome]).toEqual(['pass', 'ok'])
})
