import {
  kvWorkload,
  linearizable,
  nemesis,
  recovers,
  run,
  scenario,
  seconds,
  type Env,
  type ProcessFactory,
} from 'seedbed'
import { kv } from 'seedbed/check'
import { asRaft, raftClient, raftInvariants } from 'seedbed/protocols/raft'
import { raftSometimes } from '../sometimes.js'
import { describe, expect, it } from 'vitest'
import { studentsFields, StudentsRaft, studentsRaft, type Mistake } from './students-raft.js'

/** The conditions of a lab assignment: elections and replication with a bad network and no crashes. */
const lab = (server: ProcessFactory) =>
  scenario({
    name: 'lab',
    servers: { count: 5, process: server },
    clients: { count: 3, process: raftClient(), workload: kvWorkload({ keys: 2, operations: 15 }) },
    faults: nemesis({ only: ['partition', 'loss', 'duplicate', 'reorder', 'latency'] }),
    duration: seconds(6),
    checks: [...raftInvariants, linearizable(kv()), recovers({ within: seconds(15) })],
    sometimes: raftSometimes,
  })

async function firstViolation(server: ProcessFactory, seeds: number): Promise<string | undefined> {
  for (let seed = 0; seed < seeds; seed++) {
    const { violations } = await run(lab(server), { seed })
    if (violations.length > 0) return violations[0].check
  }
  return undefined
}

async function sentence(server: ProcessFactory): Promise<string> {
  const { verdict, violations } = await run(lab(server), { seed: 1 })
  expect(verdict).toBe('fail')
  expect(violations).toHaveLength(1)
  return violations[0].message
}

describe('asRaft with an independent Raft implementation', () => {
  it('passes a correct server, which reaches every state of raftSometimes', { tags: 'long' }, async () => {
    const reached = new Set<string>()
    for (let seed = 0; seed < 25; seed++) {
      const { verdict, violations, reached: here } = await run(lab(studentsRaft()), { seed })
      expect({ seed, verdict, violations }).toEqual({ seed, verdict: 'pass', violations: [] })
      for (const name of here) reached.add(name)
    }
    expect([...reached]).toEqual(expect.arrayContaining(raftSometimes.map(({ name }) => name)))
  })

  it.each<[Mistake, string]>([
    ['votes-twice', 'election-safety'],
    ['leader-rewrites-its-log', 'log-matching'],
    ['applies-too-much', 'commit-index-within-log'],
  ])('detects the bug %s with the check %s', async (mistake, check) => {
    expect(await firstViolation(studentsRaft(mistake), 60)).toBe(check)
  })
})

describe('asRaft with a missing or invalid field', () => {
  const server = (fields: Parameters<typeof asRaft<StudentsRaft>>[1]) => asRaft(StudentsRaft, fields)

  it('fails the run, and the message names the missing field and the code to add', async () => {
    expect(await sentence(StudentsRaft)).toBe(
      'n1 (StudentsRaft) has no field "role"; its fields are mistake, state, term, vote, entries, committed, applied, request, ' +
        'next, match, votes, store, answers, last. It must be "follower", "candidate" or "leader". ' +
        'Say where it is: asRaft(StudentsRaft, { role: (server) => server.state })',
    )
  })

  it('fails the run if a field has an invalid value, and states the expected form', async () => {
    expect(await sentence(server({ ...studentsFields, commitIndex: ({ committed }) => committed - 1 }))).toBe(
      'the "commitIndex" that asRaft finds in n1 (StudentsRaft) is -1; it must be an index that counts from 1, or 0 for none ' +
        '(add 1 to one that counts from 0).',
    )
    expect(await sentence(server({ ...studentsFields, log: () => new Map() as never }))).toBe(
      'the "log" that asRaft finds in n1 (StudentsRaft) is a Map; it must be an array of entries, or ' +
        '{ entries, snapshotIndex, snapshotTerm }.',
    )
    expect(await sentence(server({ ...studentsFields, entry: undefined }))).toMatch(
      /^entry 1 in the log of n\d \(StudentsRaft\) is an object with t, op, and has no number in "term"/,
    )
  })

  it('fails at the end of the run if a field stays undefined', async () => {
    class Late extends StudentsRaft {
      role?: string
      constructor(env: Env) {
        super(env)
      }
    }
    expect(await sentence(asRaft(Late, { ...studentsFields, role: ({ role }) => role }))).toBe(
      'to the end of the run, the "role" that asRaft finds in n1 (Late) is undefined; it must be "follower", "candidate" or "leader".',
    )
  })
})
