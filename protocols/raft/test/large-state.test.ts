import { at, constant, type Nemesis, run, scenario, seconds } from 'seedbed'
import { encodedSize } from '../../../src/engine/kernel/encoding.js'
import {
  type AppendEntries,
  type InstallSnapshot,
  kv,
  raft,
  raftInvariants,
  type RaftMessage,
  type RaftOptions,
} from 'seedbed/protocols/raft'
import { catchesUp, logClient } from 'seedbed/protocols/replicated-log'
import { describe, expect, it } from 'vitest'
import { appendEntries, command, conflicts, matches, OneServer } from './one-server.js'

function leader(options: Partial<RaftOptions> = {}): OneServer {
  const one = new OneServer(options)
  one.elect()
  return one
}

/** Appends a command, and returns the messages to n5. */
function put(one: OneServer, value: unknown, key = 'x'): RaftMessage[] {
  one.hear('c1', command(one.raft.log.lastIndex + 1, { f: 'put', key, value }))
  return toLast(one)
}

const toLast = ({ effects }: OneServer): RaftMessage[] =>
  effects.flatMap((effect) => ('to' in effect && effect.to === 'n5' ? [effect.message] : []))

/** Lets n2 and n3 confirm the whole log, and takes a snapshot if one is due. */
function commit(one: OneServer): void {
  for (const from of ['n2', 'n3']) one.hear(from, matches(one.raft.currentTerm, one.raft.log.lastIndex))
  one.elapse('snapshot')
}

function heartbeat(one: OneServer): RaftMessage[] {
  one.time += 50
  one.elapse('heartbeat')
  return toLast(one)
}

/** Passes messages between a leader and a new follower, which it knows as n5, until there are none. Returns those of the leader. */
function converse(one: OneServer, follower: OneServer): RaftMessage[] {
  const sent = heartbeat(one)
  for (const message of sent)
    for (const reply of follower.hear('n2', message)) sent.push(...one.hear('n5', reply))
  return sent
}

describe('a Raft leader with large entries', () => {
  const texts = ['a'.repeat(300), '€'.repeat(100), '"'.repeat(150), '😀'.repeat(70), '\u0001'.repeat(50), '']

  it.each([
    ['batches', {}],
    ['pipelined batches', { pipeline: 3 }],
    ['snapshot chunks', { snapshotThreshold: 1, snapshotChunk: 10_000 }],
  ])('keeps %s within maxMessageBytes', (_, options) => {
    const [one, follower] = [leader({ maxMessageBytes: 1_500, ...options }), new OneServer()]
    for (let i = 0; i < 36; i++) put(one, texts[Math.floor(i / 6)], `k${i}`)
    commit(one)
    const sent = converse(one, follower)
    expect(Math.max(...sent.map(encodedSize))).toBeLessThanOrEqual(1_500)
    expect(follower.raft.stateMachine.snapshot()).toEqual(one.raft.stateMachine.snapshot())
    expect(one.notes).not.toContain('pipeline-broken')
  })

  it('keeps messages within maxMessageBytes after another leader has replaced its entries with larger ones', () => {
    const one = leader({ maxMessageBytes: 1_500, maxEntriesPerMessage: 2 })
    for (let i = 0; i < 3; i++) put(one, i)
    const input = 'a'.repeat(900)
    const entries = [1, 2].map((index) => ({
      index,
      term: 2,
      command: { client: 'c2', serial: index, input },
    }))
    one.hear('n2', appendEntries({ term: 2, entries }))
    const term = one.elect()
    put(one, 1)
    expect(one.hear('n5', conflicts(term, 2, 1))).toMatchObject([{ entries: [{ index: 1 }] }])
  })

  it('sends at most 1 MiB of entries per message, but at least one entry', () => {
    const one = leader()
    for (const length of [11e5, 4e5, 4e5, 4e5]) put(one, 'a'.repeat(length))
    const follower = new OneServer()
    // The first entry has been repeated, so the leader waits for the answer to a probe.
    expect(converse(one, follower)).toMatchObject([{ entries: [] }])
    const sent = converse(one, follower) as AppendEntries[]
    expect(sent.map(({ entries }) => entries.length)).toEqual([1, 2, 1])
  })

  it.each([
    ['a large entry', ['a'.repeat(60_000)]],
    ['a large entry behind a small one', [1, 'a'.repeat(60_000)]],
  ])('resends %s with a heartbeat, but not with each new command', (_, values) => {
    const one = leader()
    for (const value of values) put(one, value)
    expect(put(one, 2)).toEqual([])
    expect(heartbeat(one)).toHaveLength(1)
  })

  it('does not resend a snapshot chunk with each new command', () => {
    const one = new OneServer({ snapshotThreshold: 1 })
    const input = { f: 'put', key: 'x', value: 'a'.repeat(60_000) }
    const entries = [{ index: 1, term: 1, command: { client: 'c2', serial: 1, input } }]
    one.hear('n2', appendEntries({ term: 1, entries, leaderCommit: 1 }))
    one.elapse('snapshot')
    const term = one.elect()
    one.hear('n5', conflicts(term, 1, 1))
    expect(put(one, 1)).toEqual([])
    const reply = { type: 'installSnapshotReply', term, lastIndex: 1, received: 1024, done: false } as const
    expect(one.hear('n5', reply)).toMatchObject([{ offset: 1024 }])
    expect(put(one, 2)).toEqual([])
  })
})

describe('a Raft snapshot', () => {
  it('preserves values that JSON lacks, such as bytes, bigints, NaN and undefined', () => {
    const value = [
      new Uint8Array([0, 255]),
      Buffer.from('a'),
      1n,
      NaN,
      -Infinity,
      -0,
      { a: undefined },
      '~n1',
    ]
    const one = leader({ snapshotThreshold: 1 })
    put(one, value)
    commit(one)
    one.restart()
    expect(one.raft.stateMachine.apply({ f: 'get', key: 'x' })).toStrictEqual(value)
  })

  it('in the old format restores strings that begin with the escape character ~ unchanged', () => {
    const data = '{"state":[["~u","~n1"]],"sessions":{"time":0,"latest":[]}}'
    const one = new OneServer()
    one.hear('n2', {
      type: 'installSnapshot',
      term: 1,
      lastIndex: 1,
      lastTerm: 1,
      offset: 0,
      data,
      done: true,
    })
    expect(one.raft.stateMachine.apply({ f: 'get', key: '~u' })).toBe('~n1')
  })

  it('is sent only if it is smaller than the entries that the follower lacks', () => {
    const one = leader({ snapshotThreshold: 1 })
    put(one, 'a'.repeat(60_000), 'large')
    commit(one)
    one.hear('n5', matches(1, 1))
    const typeAfter = (commands: number) => {
      for (let i = 0; i < commands; i++) {
        put(one, 'b'.repeat(10_000))
        commit(one)
      }
      return heartbeat(one)[0].type
    }
    expect([typeAfter(5), typeAfter(5)]).toEqual(['appendEntries', 'installSnapshot'])
  })
})

describe('a Raft leader that adds new members', () => {
  const abandoned = { type: 'clientReply', serial: 1, result: false }

  function joining(options: Partial<RaftOptions> = {}, add = ['n5']): OneServer {
    const one = leader({ membership: 'joint', members: 3, ...options })
    for (let i = 0; i < 3; i++) put(one, 'a'.repeat(1_000), `k${i}`)
    commit(one)
    one.hear('c9', { type: 'changeMembership', client: 'c9', serial: 1, add })
    return one
  }

  it('keeps waiting while a new member acknowledges snapshot chunks', () => {
    const one = joining({ snapshotThreshold: 1 })
    const [{ lastIndex }] = one.hear('n5', conflicts(1, 4, 1)) as InstallSnapshot[]
    for (const received of [1024, 2048]) {
      one.hear('n5', { type: 'installSnapshotReply', term: 1, lastIndex, received, done: false })
      expect(one.elapse('catchUp')).toEqual([])
    }
    expect(one.elapse('catchUp')).toEqual([abandoned])
  })

  it('waits for the slower of two new members only while it makes progress', () => {
    const one = joining({}, ['n4', 'n5'])
    one.hear('n4', matches(1, 4))
    for (const index of [1, 2]) {
      one.hear('n5', matches(1, index))
      expect(one.elapse('catchUp')).toEqual([])
    }
    const other = joining({}, ['n4', 'n5'])
    other.hear('n4', matches(1, 1))
    expect(other.elapse('catchUp')).toEqual([abandoned])
  })

  it('allows more than ten slow catch-up rounds while they become shorter', () => {
    const one = joining()
    const round = (commands: number) => {
      const target = one.raft.log.lastIndex
      for (let i = 0; i < commands; i++) put(one, i)
      one.elapse('catchUpRound')
      return one.hear('n5', matches(1, target))
    }
    for (let commands = 14; commands > 1; commands--) expect(round(commands)).not.toContainEqual(abandoned)
    expect(round(2)).toContainEqual(abandoned)
  })
})

describe('a restarted Raft follower on a network with a message size limit', () => {
  const LIMIT = 8_000
  const down: Nemesis = () => [at(0).crash('n3').lasting(1_700)]

  /** Two clients write values of 2 kB to 30 keys, every 20 ms, on a network with small messages. */
  const largeValues = (options: Partial<RaftOptions>, length: number) =>
    scenario({
      name: 'large-values',
      servers: { count: 3, process: raft({ stateMachine: kv, ...options }) },
      clients: {
        count: 2,
        process: logClient({ retry: [50, 100] }),
        workload: {
          probe: () => ({ f: 'get', key: 'k1' }),
          draw: ({ duration }) =>
            Array.from({ length: duration / 40 }, (_, i) => ({
              at: 40 * i,
              input: { f: 'put', key: `k${i % 30}`, value: `${i}é${'a'.repeat(2_000)}` },
            })),
        },
      },
      network: { latency: constant(3), maxMessageBytes: LIMIT },
      faults: down,
      duration: seconds(length),
      checks: [...raftInvariants, catchesUp({ within: seconds(2) })],
    })

  it("never catches up if the leader's batches exceed the limit", async () => {
    const { violations } = await run(largeValues({}, 2), { seed: 1 })
    expect(violations).toMatchObject([{ check: 'replicas-catch-up' }])
  })

  it.each([{}, { pipeline: 3 }, { snapshotThreshold: 10, snapshotChunk: 100_000 }])(
    'catches up if maxMessageBytes is set, with the options %j',
    async (options) => {
      const result = await run(largeValues({ maxMessageBytes: LIMIT, ...options }, 2), { seed: 1 })
      expect(result).toMatchObject({ verdict: 'pass', violations: [] })
    },
  )

  it('catches up with one snapshot, although the leader takes newer ones during the transfer', async () => {
    const options = { maxMessageBytes: LIMIT, snapshotThreshold: 5, snapshotChunk: 1_500 }
    const { violations, trace } = await run(largeValues(options, 3), { seed: 1, trace: true })
    const last = [...trace!].filter(
      ({ kind, payload }) => kind === 'send' && (payload as InstallSnapshot).done,
    )
    expect(violations).toEqual([])
    expect(new Set(last.map(({ payload }) => (payload as InstallSnapshot).lastIndex)).size).toBe(1)
  })
})
