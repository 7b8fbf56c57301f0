import type { Check, Finding, NodeView } from 'seedbed'
import {
  committedOnQuorum,
  electionSafety,
  leaderAppendOnly,
  leaderCompleteness,
  logMatching,
  raftInvariants,
  stateMachineSafety,
  type LogEntry,
} from 'seedbed/protocols/raft'
import { commitIndexWithinLog } from '../invariants/commitment.js'
import { steadyLeader, votersWait } from '../invariants/leaders.js'
import { termMonotone } from '../invariants/terms.js'
import type { RaftView } from '../invariants/raft-view.js'
import { describe, expect, it } from 'vitest'

/** The state of a server, which a test sets and a check reads. */
interface Server extends Omit<NodeView, 'process' | 'incarnation'> {
  process: ReturnType<typeof state> | null
  incarnation: number
}

/** Three servers whose state a test sets by hand; every change is shown to one check. */
class Servers {
  readonly nodes = ['n1', 'n2', 'n3'].map((id): Server => ({
    id,
    role: 'server',
    up: true,
    process: state(),
    incarnation: 1,
    version: 0,
    readDisk: () => [],
  }))
  time = 0
  private readonly monitor

  constructor(check: Check) {
    this.monitor = check.monitor({ nodes: this.nodes, now: () => this.time })
  }

  set(id: string, change: Partial<ReturnType<typeof state>>): Finding {
    const node = this.node(id)
    node.process = { ...node.process!, ...change }
    return this.look(id)
  }

  send(from: string, body: unknown): void {
    this.monitor.sent!({ from, to: 'n3', kind: 'message', body })
  }

  look(id: string): Finding {
    return this.monitor.changed!(this.node(id) as NodeView)
  }

  restart(id: string, change: Partial<ReturnType<typeof state>> = {}): Finding {
    const node = this.node(id)
    node.process = null
    this.look(id)
    node.incarnation++
    node.process = { ...state(), ...change }
    return this.look(id)
  }

  private node(id: string) {
    return this.nodes.find((node) => node.id === id)!
  }
}

function state() {
  return {
    role: 'follower' as RaftView['role'],
    currentTerm: 1,
    commitIndex: 0,
    lastApplied: 0,
    log: { entries: [] as LogEntry[], snapshotIndex: 0, snapshotTerm: 0 },
    durableIndex: Infinity,
    durableTerm: undefined as number | undefined,
    configuration: undefined as RaftView['configuration'],
    leaderId: null as string | null,
    hearsLeader: false,
  }
}

/** A log: one entry of each term in turn; `command` tells entries of one index and term apart. */
function log(terms: number[], command = 1) {
  return {
    snapshotIndex: 0,
    snapshotTerm: 0,
    entries: terms.map((term, i) => ({
      index: i + 1,
      term,
      command: { client: 'c1', serial: command, input: null },
    })),
  }
}

describe('Raft invariants on custom log formats', () => {
  const entry = (term: number, command: unknown) => ({ term, command })
  /** Shows a leader's log before and after a change, in any form. */
  const leads = (check: Check, ...logs: unknown[]): Finding[] => {
    const servers = new Servers(check)
    return logs.map((log) => servers.set('n1', { role: 'leader', log: log as never }))
  }

  it('report the first difference between two long commands, regardless of field order', () => {
    const servers = new Servers(logMatching)
    const key = 'k'.repeat(80)
    servers.set('n1', { log: [entry(1, { key, op: 'put', value: 1 })] as never })
    expect(servers.set('n2', { log: [entry(1, { key, value: 2, op: 'put' })] as never })).toMatch(
      /\(first difference: `….*"value":2}` versus `….*"value":1}`\)$/,
    )
  })

  it('compare entries by value, including Maps and Sets', () => {
    const log = () => [entry(1, { put: new Map([['x', 1]]) }), entry(1, new Set([2]))]
    expect(leads(leaderAppendOnly, log(), [...log(), entry(1, 3)])).toEqual([undefined, undefined])
    expect(leads(leaderAppendOnly, log(), [entry(1, { put: new Map([['x', 2]]) }), log()[1]])[1]).toMatch(
      /no longer has the entry it had below index 2/,
    )
  })

  it('detect an entry that is overwritten in place', () => {
    const servers = new Servers(leaderAppendOnly)
    const log = [entry(1, 'a'), entry(1, 'b')]
    expect(servers.set('n1', { role: 'leader', log: log as never })).toBeUndefined()
    log.push(entry(1, 'c'))
    expect(servers.look('n1')).toBeUndefined()
    log[0] = entry(1, 'd')
    expect(servers.look('n1')).toMatch(/no longer has the entry it had below index 3/)
  })

  it.each([
    ['an array', [entry(1, 'a'), entry(2, 'b')]],
    ['an array with a placeholder', [entry(0, null), entry(1, 'a'), entry(2, 'b')]],
    ['an array whose placeholder has a command', [entry(0, 'noop'), entry(1, 'a'), entry(2, 'b')]],
    ['an array with a hole', [, entry(1, 'a'), entry(2, 'b')]], // eslint-disable-line no-sparse-arrays
    [
      'entries with an index',
      {
        entries: [
          { index: 1, ...entry(1, 'a') },
          { index: 2, ...entry(2, 'b') },
        ],
      },
    ],
    [
      'entries with the command in another field',
      [
        { term: 1, op: 'a' },
        { term: 2, op: 'b' },
      ],
    ],
    ['entries after a snapshot', { entries: [entry(2, 'b')], snapshotIndex: 1, snapshotTerm: 1 }],
    [
      'entries with lastIncludedIndex and lastIncludedTerm',
      { entries: [entry(2, 'b')], lastIncludedIndex: 1, lastIncludedTerm: 1 },
    ],
  ])('accept a log given as %s', (_name, log) => {
    const servers = new Servers(logMatching)
    servers.set('n2', { log: [entry(1, 'a'), entry(2, 'b')] as never })
    expect(servers.set('n1', { log: log as never })).toBeUndefined()
    servers.set('n2', { log: [entry(1, 'a'), entry(2, 'b'), entry(3, 'c')] as never })
    expect(servers.set('n3', { log: [entry(1, 'a'), entry(2, 'x')] as never })).toMatch(
      /at index 2 of term 2, n3 has "x" \(term 2\) where n2 has "b" \(term 2\)/,
    )
  })
})

describe('Raft invariants on a log whose first element has term 0', () => {
  const applied = (...entries: object[]) => ({
    log: entries as never,
    commitIndex: entries.length,
    lastApplied: entries.length,
  })
  const [first, second] = [
    { term: 0, command: 'voters' },
    { term: 1, command: 'a' },
  ]

  it('treat the element as a real entry once it is committed, also after a restart', () => {
    const servers = new Servers(stateMachineSafety)
    expect(servers.set('n1', applied(first))).toBeUndefined()
    expect(servers.restart('n1', applied(first, second))).toBeUndefined()
    expect(servers.set('n2', applied({ term: 0, command: 'others' }))).toContain('at index 1')
  })

  it.each([stateMachineSafety, commitIndexWithinLog])(
    'the check $name requires an explicit index if the element could be a placeholder',
    (check) => {
      expect(new Servers(check).set('n1', applied({ ...first, index: 1 }, second))).toBeFalsy()
      expect(new Servers(check).set('n1', applied(first, second))).toContain('give it index: 1')
    },
  )

  it.each([{ term: 0 }, { term: 0, command: null }, { ...first, index: 0 }])(
    'report a server that applies the placeholder %j',
    (one) => {
      expect(new Servers(stateMachineSafety).set('n1', applied(one))).toContain('beyond the end')
    },
  )
})

describe('Raft invariants', () => {
  it('election-safety reports a second leader of a term after the first has restarted', () => {
    const servers = new Servers(electionSafety)
    expect(servers.set('n1', { role: 'leader', currentTerm: 2 })).toBeUndefined()
    expect(servers.set('n2', { role: 'leader', currentTerm: 3 })).toBeUndefined()
    servers.restart('n1')
    expect(servers.set('n3', { role: 'leader', currentTerm: 2 })).toBe(
      'n1 and n3 were both elected leader in term 2',
    )
  })

  it('leader-append-only reports a leader that truncates its log, but not a follower', () => {
    const servers = new Servers(leaderAppendOnly)
    servers.set('n1', { log: log([1, 1]) })
    expect(servers.set('n1', { log: log([1]) })).toBeUndefined()
    servers.set('n1', { role: 'leader', log: log([1, 1]) })
    expect(servers.set('n1', { log: log([1]) })).toMatch(/no longer has the entry it had at index 2/)
  })

  it('log-matching also compares with entries that have since been deleted', () => {
    const servers = new Servers(logMatching)
    servers.set('n1', { log: log([1, 1, 2]) })
    servers.set('n1', { log: log([]) })
    expect(servers.set('n2', { log: log([1, 1, 2]) })).toBeUndefined()
    expect(servers.set('n3', { log: log([1, 2, 2]) })).toMatch(/same entry at index 3, of term 2/)
    expect(servers.set('n3', { log: log([1], 7) })).toMatch(/at index 1 of term 1, n3 has request 7 of c1/)
  })

  it('leader-completeness reports a later leader that lacks a committed entry', () => {
    const servers = new Servers(leaderCompleteness)
    servers.set('n1', { role: 'leader', currentTerm: 2, log: log([1, 2]), commitIndex: 2 })
    expect(servers.set('n2', { role: 'leader', currentTerm: 3, log: log([1, 2, 2]) })).toBeUndefined()
    expect(servers.set('n3', { role: 'leader', currentTerm: 4, log: log([1]) })).toBe(
      'n3 leads term 4 with nothing at index 2, where request 1 of c1 (term 2) had been committed in term 2',
    )
  })

  it('leader-completeness reports a commit of an entry that a leader of a higher term already lacks', () => {
    const servers = new Servers(leaderCompleteness)
    servers.set('n2', { role: 'leader', currentTerm: 3, log: log([3]) })
    expect(servers.set('n1', { role: 'leader', currentTerm: 2, log: log([1]), commitIndex: 1 })).toMatch(
      /n2 leads term 3/,
    )
  })

  it('state-machine-safety reports a server that applies a different entry after a restart', () => {
    const servers = new Servers(stateMachineSafety)
    servers.set('n1', { log: log([1, 1]), lastApplied: 2 })
    expect(servers.set('n2', { log: log([1, 1, 1]), lastApplied: 2 })).toBeUndefined()
    expect(servers.restart('n1', { log: log([1, 2]), lastApplied: 2 })).toMatch(
      /at index 2, n1 applied .* and n1 applied/,
    )
  })

  it('committed-on-quorum reports a committed entry that loses its majority in a restart', () => {
    const servers = new Servers(committedOnQuorum)
    const entries = log([1, 1])
    servers.set('n2', { log: entries })
    expect(servers.set('n1', { role: 'leader', log: entries, commitIndex: 2 })).toBeUndefined()
    expect(servers.restart('n2', { log: log([1]) })).toMatch(
      /committed at index 2, but is in the logs of only 1 of 3 servers/,
    )
  })

  it('committed-on-quorum counts entries that a server stored in the event in which it crashed', () => {
    const servers = new Servers(committedOnQuorum)
    const live = log([1])
    servers.set('n2', { log: live })
    live.entries.push(...log([1, 1]).entries.slice(1))
    servers.nodes[1].process = null
    servers.look('n2')
    expect(servers.set('n1', { role: 'leader', log: log([1, 1]), commitIndex: 2 })).toBeUndefined()
  })

  it('commit-index-within-log reports a commitIndex that decreases or exceeds the log, but lets a crash lose the last write', () => {
    const servers = new Servers(commitIndexWithinLog)
    expect(servers.set('n1', { commitIndex: 1 })).toMatch(/commitIndex 1, although its last log index is 0/)
    servers.set('n2', { log: log([1]), commitIndex: 1 })
    expect(servers.set('n2', { commitIndex: 0 })).toMatch(/reduced its commitIndex/)
    servers.set('n3', { log: log([1]), commitIndex: 1 })
    servers.set('n3', { log: log([1, 1]), commitIndex: 2 })
    expect(servers.restart('n3', { log: log([1]) })).toBeUndefined()
    expect(servers.restart('n3')).toMatch(/had committed up to 1, and after a restart its log ends at 0/)
  })

  it('term-monotone reports a lower term after a restart, but lets a crash lose the last write', () => {
    const servers = new Servers(termMonotone)
    servers.look('n1')
    for (const term of [4, 5]) {
      servers.send('n1', { term })
      servers.set('n1', { currentTerm: term })
    }
    expect(servers.restart('n1', { currentTerm: 4 })).toBeUndefined()
    expect(servers.restart('n1', { currentTerm: 3 })).toMatch(/in term 3 after a restart.* add durableTerm/)
  })

  it.each([
    ['a message without the term', { type: 'busy', to: 'n2' }, undefined, false],
    ['a message of the earlier term', { term: 1, index: 2 }, undefined, false],
    ['a nested term', { vote: { t: 2 } }, undefined, true],
    ['encoded data', new Uint8Array(4), undefined, true],
    ['encoded data, with an earlier durableTerm', new Uint8Array(4), 1, false],
    ['no message, with that durableTerm', undefined, 2, true],
    ['the term, with an earlier durableTerm', { term: 2 }, 1, true],
  ])('term-monotone decides whether a term must survive after %s', (_, body, durableTerm, mustSurvive) => {
    const servers = new Servers(termMonotone)
    servers.look('n1')
    servers.send('n1', body)
    servers.set('n1', { currentTerm: 2, durableTerm })
    servers.look('n1')
    expect(servers.restart('n1') !== undefined).toBe(mustSurvive)
  })

  describe('committed-on-quorum', () => {
    const log = { entries: [{ index: 1, term: 1, command: null }], snapshotIndex: 0, snapshotTerm: 0 }
    const committed = { log, commitIndex: 1 }

    it("counts a follower's commit, but not that of an initial entry", () => {
      expect(new Servers(committedOnQuorum).set('n2', committed)).toBeUndefined()
      const servers = new Servers(committedOnQuorum)
      servers.set('n1', { role: 'leader' })
      expect(servers.set('n2', committed)).toMatch(
        /only 1 of 3 servers\. If not all servers vote, add configuration/,
      )
    })

    it('accepts the voters from before the event, but no earlier ones', () => {
      const change = { ...committed, configuration: { voters: ['n1', 'n2'] } }
      const [atCommit, earlier] = [new Servers(committedOnQuorum), new Servers(committedOnQuorum)]
      for (const servers of [atCommit, earlier])
        servers.set('n1', { role: 'leader', configuration: { voters: ['n1'] } })
      expect(atCommit.set('n1', change)).toBeUndefined()
      earlier.set('n1', { configuration: change.configuration })
      expect(earlier.set('n1', change)).toMatch(/only 1 of 2 servers$/)
    })

    it.each([0, 1])('counts a member without a view only if it has sent messages: %i', (sentMessages) => {
      const servers = new Servers(committedOnQuorum)
      Object.assign(servers.nodes[1], { process: null, sentMessages })
      servers.look('n2')
      expect(servers.set('n1', { role: 'leader', ...committed }) === undefined).toBe(sentMessages > 0)
    })
  })

  it('steady-leader reports an election only while a majority hears from the leader', () => {
    const servers = new Servers(steadyLeader({ after: 100 }))
    servers.set('n1', { role: 'leader', leaderId: 'n1', currentTerm: 2 })
    servers.set('n2', { leaderId: 'n1', hearsLeader: true, currentTerm: 2 })
    expect(servers.set('n3', { role: 'candidate', currentTerm: 3 })).toBeUndefined()
    servers.time = 200
    expect(servers.set('n3', { role: 'candidate', currentTerm: 4 })).toMatch(/started an election in term 4/)
    servers.set('n2', { hearsLeader: false })
    expect(servers.set('n3', { role: 'candidate', currentTerm: 5 })).toBeUndefined()
  })

  it('count entries in a snapshot as stored, and still compare the entries after it', () => {
    const compacted = (terms: number[], snapshotIndex: number, snapshotTerm: number) => ({
      snapshotIndex,
      snapshotTerm,
      entries: log(terms).entries.map((entry) => ({ ...entry, index: entry.index + snapshotIndex })),
    })
    const quorum = new Servers(committedOnQuorum)
    quorum.set('n2', { log: compacted([], 2, 1) })
    expect(quorum.set('n1', { role: 'leader', log: log([1, 1]), commitIndex: 2 })).toBeUndefined()
    const safety = new Servers(stateMachineSafety)
    safety.set('n1', { log: log([1, 1, 2]), lastApplied: 3 })
    expect(safety.set('n2', { log: compacted([2], 2, 1), lastApplied: 3 })).toBeUndefined()
    expect(safety.set('n3', { log: compacted([1], 2, 1), lastApplied: 3 })).toMatch(/at index 3/)
    const matching = new Servers(logMatching)
    const conflicting = log([1, 1, 2])
    matching.set('n1', { log: conflicting })
    const { entries } = conflicting
    expect(
      matching.set('n1', { log: { entries: entries.slice(2), snapshotIndex: 2, snapshotTerm: 1 } }),
    ).toBeUndefined()
    matching.set('n2', { log: conflicting })
    expect(
      matching.set('n2', { log: { entries: entries.slice(2), snapshotIndex: 2, snapshotTerm: 2 } }),
    ).toMatch(/before it their logs differ: an entry of term 2 versus one of term 1/)
  })

  it('ignore client nodes', () => {
    for (const check of raftInvariants) {
      const monitor = check.monitor({ nodes: [], now: () => 0 })
      const place = { id: 'c1', role: 'client', incarnation: 1, version: 0 }
      const client = { ...place, up: true, process: {}, readDisk: () => [] }
      expect(monitor.changed?.(client)).toBeUndefined()
    }
  })
})

it.each([
  [150, undefined],
  [
    140,
    'n1 started an election 140 ms after it had voted for n2, and should have waited for at least 150 ms',
  ],
])(
  'the votersWait() check counts its 150 ms from the vote request, not from a delayed response (election at %i ms)',
  (election, message) => {
    let now = 0
    const place = { id: 'n1', role: 'server', incarnation: 1, version: 0 }
    const voter = { ...place, up: true, process: {}, readDisk: () => [], monotonic: () => now }
    const monitor = votersWait({ timeout: 150 }).monitor({ nodes: [voter], now: () => now })
    const toCandidate = { from: 'n1', to: 'n2', kind: 'message' } as const
    monitor.received!({ from: 'n2', to: 'n1', kind: 'message', body: { type: 'requestVote', term: 2 } })
    now = 100
    monitor.sent!({ ...toCandidate, body: { type: 'requestVoteReply', term: 2, voteGranted: true } })
    now = election
    monitor.sent!({ ...toCandidate, body: { type: 'requestVote', term: 3 } })
    expect((monitor.end!({ history: [], faults: {} }) as { message?: string }).message).toBe(message)
  },
)

it('the check that Raft voters wait accepts an early election if the clock ran fast when the timer was set', () => {
  let [now, own] = [0, 0]
  const place = { id: 'n1', role: 'server', incarnation: 1, version: 0 }
  const voter = { ...place, up: true, process: {}, readDisk: () => [], monotonic: () => own }
  const monitor = votersWait({ timeout: 150 }).monitor({ nodes: [voter], now: () => now })
  const toCandidate = { from: 'n1', to: 'n2', kind: 'message' } as const
  monitor.received!({ from: 'n2', to: 'n1', kind: 'message', body: { type: 'requestVote', term: 2 } })
  monitor.sent!({ ...toCandidate, body: { type: 'requestVoteReply', term: 2, voteGranted: true } })
  // The clock ran at 1.25 times its pace for the first 40 ms.
  ;[now, own] = [120, 130]
  monitor.sent!({ ...toCandidate, body: { type: 'requestVote', term: 3 } })
  expect(monitor.end!({ history: [], faults: {} })).not.toMatchObject({ verdict: 'fail' })
})
