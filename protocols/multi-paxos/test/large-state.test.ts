// @module-tag long
import { at, type Check, type Fault, run } from 'seedbed'
import { type MultiPaxosMessage, multiPaxosInvariants } from 'seedbed/protocols/multi-paxos'
import { catchesUp } from 'seedbed/protocols/replicated-log'
import { describe, expect, it } from 'vitest'
import { ballot, Bench, put } from './bench.js'
import { commands, operation, type Operation, serviceChecks } from './operation.js'

const maxMessageBytes = 1_000

/** Returns a workload of values that fill a message each. JSON needs several bytes for some of their characters. */
const writes = (count: number, every: number, keys = count) =>
  commands(every, (client) =>
    Array.from({ length: count }, (_, i) => ({
      f: 'put',
      key: `${client}.${i % keys}`,
      value: `${i}"€😀`.padEnd(400, 'x'),
    })),
  )

/** Runs a scenario that must pass, and returns the times of the messages of each type and of the notes of each kind. */
async function timesIn(parts: Operation, seed: number): Promise<Record<string, number[] | undefined>> {
  const times: Record<string, number[]> = {}
  const recorder: Check = {
    name: 'recorder',
    monitor(view) {
      const record = (name: string) => void (times[name] ??= []).push(view.now())
      return {
        sent: ({ body }) => record((body as MultiPaxosMessage).type),
        noted: ({ id }, kind) => record(`${id} ${kind}`),
      }
    },
  }
  const checks = [
    ...multiPaxosInvariants({ members: parts.options?.members ?? Infinity }),
    ...serviceChecks,
    catchesUp({ within: 20_000 }),
    recorder,
  ]
  const options = { maxMessageBytes, ...parts.options }
  expect((await run(operation({ ...parts, options, checks }), { seed })).violations).toEqual([])
  return times
}

describe.each([1, 2, 3])('Multi-Paxos with a message limit of 1000 bytes, seed %i', (seed) => {
  it.each([0, 10])(
    'a server catches up although chunks are lost, with snapshotThreshold %i',
    async (snapshotThreshold) => {
      const faults = [
        at(100).crash('n3').until(2_000),
        at(2_000).loss(0.2).until(4_000),
        at(2_000).duplicate(0.3).until(4_000),
      ]
      const times = await timesIn(
        { workload: writes(40, 30), options: { snapshotThreshold }, faults, duration: 4_000 },
        seed,
      )
      expect(times.piece!.length).toBeGreaterThan(20)
    },
  )

  it('a proposer collects promises that take longer than an election timeout', async () => {
    const faults: Fault[] = ['n1', 'n2', 'n3'].map((id) => at(3_500).crash(id).until(3_550))
    const times = await timesIn(
      { workload: writes(50, 10), clients: 2, faults, duration: 4_000, latency: 10 },
      seed,
    )
    // One transfer from each acceptor has about 100 pieces.
    expect(times.piece!.length).toBeLessThan(400)
  })

  it('a learner needs one snapshot, although the sender takes newer snapshots meanwhile', async () => {
    const options = { members: 2, snapshotThreshold: 5, catchUpLimit: 1 }
    const faults = [at(100).crash('n3').until(2_500)]
    const times = await timesIn({ workload: writes(130, 35, 40), options, faults, duration: 5_000 }, seed)
    expect(times['n3 snapshot-installed']).toHaveLength(1)
  })
})

describe('a large Multi-Paxos message', () => {
  const large = { client: 'c1', serial: 1, input: { f: 'put', key: 'x', value: 'x'.repeat(60_000) } }
  const head = { type: 'chosen', promised: ballot(1, 'n2'), slot: 1, values: [] } as const
  const offer = { type: 'offer', id: 7, head, characters: 0, items: 2 } as const
  const sendsAt = (bench: Bench, timer: string, type: string, intervals: number) =>
    Array.from({ length: intervals }, (_, i) => i + 1).filter(() =>
      bench.elapse(timer).some(([, sent]) => sent.type === type),
    )

  it('with a proposal is resent with backoff, and later only if the receiver has responded to a probe', () => {
    const bench = new Bench()
    bench.lead()
    bench.hear('c1', { ...put(1), command: large.input })
    expect(sendsAt(bench, 'heartbeat', 'accept', 7)).toEqual([2])
    bench.time += 50
    const [to, probe] = bench.elapse('heartbeat').find(([, { type }]) => type === 'fetch')!
    bench.hear(to, new Bench().hear('n2', probe)[0][1])
    expect(sendsAt(bench, 'heartbeat', 'accept', 20)).toEqual([8])
  })

  it('is fetched from one sender, until the sender has been silent for ten election timeouts', () => {
    const bench = new Bench()
    expect(bench.hear('n2', offer)).toEqual([['n2', { type: 'fetch', id: 7, offset: 0 }]])
    expect(bench.hear('n3', offer)).toEqual([])
    expect(bench.hear('n3', { type: 'heartbeat', ballot: ballot(2, 'n3'), chosenUpTo: 2 })).toEqual([])
    expect(sendsAt(bench, 'transfers', 'fetch', 70)).toEqual([2, 4, 8, 16, 24, 32, 40, 48, 56])
    expect(bench.hear('n3', offer)).toHaveLength(1)
  })

  it('is no longer fetched once its sender reports that it has lost it', () => {
    const bench = new Bench()
    const [[, gone]] = new Bench().hear('n2', { type: 'fetch', id: 7, offset: 0 })
    bench.hear('n2', offer)
    bench.hear('n2', gone)
    expect(bench.hear('n3', offer)).toHaveLength(1)
  })

  it('is discarded by its sender after a long time without a fetch request', () => {
    const bench = new Bench()
    bench.hear('n2', { ...head, values: [large] })
    const [[, offered]] = bench.hear('n3', { type: 'catchUp', from: 1 })
    const fetchAfter = (intervals: number) => {
      sendsAt(bench, 'transfers', '', intervals)
      return bench.hear('n3', { type: 'fetch', id: (offered as typeof offer).id, offset: 0 })[0][1]
    }
    expect([50, 50, 70].map(fetchAfter)).toMatchObject([
      { content: [large] },
      { content: [large] },
      { content: null },
    ])
  })

  it('that delays phase 1 is announced with "preparing", which makes a proposer with a lower ballot step down', () => {
    const bench = new Bench()
    bench.elapse('election')
    bench.hear('n2', { type: 'preparing', ballot: ballot(9, 'n2') })
    expect(bench.server).toMatchObject({ role: 'follower', promised: ballot(9, 'n2') })
  })

  it('with 200,000 votes in one promise does not overflow the stack', () => {
    const bench = new Bench()
    bench.elapse('election')
    bench.promise(
      'n2',
      Array.from({ length: 200_000 }, (_, i) => ({ slot: i + 1, ballot: ballot(0, 'n2'), value: null })),
    )
    bench.promise('n3')
    expect(bench.server.proposals.size).toBe(8)
  })
})

describe('a Multi-Paxos server with a large snapshot', () => {
  const chosen = { type: 'chosen', promised: ballot(1, 'n2') } as const

  function benchAfter(slots: number): Bench {
    const bench = new Bench({ maxMessageBytes, snapshotThreshold: 1, catchUpLimit: 1 })
    for (let slot = 1; slot <= slots; slot++) {
      const input = { f: 'put', key: `k${slot % 4}`, value: 'x'.repeat(400) }
      bench.hear('n2', { ...chosen, slot, values: [{ client: 'c1', serial: slot, input }] })
      bench.elapse('snapshot')
    }
    return bench
  }

  const answerFrom = (bench: Bench, from: number) => bench.hear('n3', { type: 'catchUp', from })[0][1]

  it('retains compacted values up to the size of the snapshot, and drops them when it installs another', () => {
    const bench = benchAfter(10)
    expect(answerFrom(bench, 8)).toMatchObject({ type: 'chosen', slot: 8, values: [{ serial: 8 }] })
    expect(answerFrom(bench, 4).type).toBe('offer')
    bench.hear('n2', { ...chosen, slot: 13, values: [], snapshot: benchAfter(12).server.snapshot! })
    expect(answerFrom(bench, 12).type).toBe('offer')
  })

  it('requests the next values at once while it catches up, but not after a duplicate response', () => {
    const learner = benchAfter(7)
    const answer = answerFrom(benchAfter(10), 8)
    expect(learner.hear('n2', answer)).toEqual([['n2', { type: 'catchUp', from: 9 }]])
    expect(learner.hear('n2', answer)).toEqual([])
  })
})
