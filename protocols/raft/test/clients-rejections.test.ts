import { at, type Check, Refusal, run, scenario, seconds } from 'seedbed'
import { kv, PlainRaft, raft, type RaftMessage, type RaftOptions } from 'seedbed/protocols/raft'
import { compacting } from '../options.js'
import type { StateMachine } from 'seedbed/protocols/state-machines'
import { integrity, logClient, replicatedLogInvariants } from 'seedbed/protocols/replicated-log'
import { describe, expect, it } from 'vitest'
import { command, matches, OneServer } from './one-server.js'

class Overdrawn extends Refusal {
  override readonly name = 'Overdrawn' as 'Refusal'
}

/** Counts its commands. It rejects `reject`, also as a read, and has a bug for `break`. */
function touchy(): StateMachine {
  let count = 0
  return {
    apply({ f }: { f: string }) {
      if (f === 'break') throw new TypeError('a bug')
      if (f === 'reject' || f === 'peek') throw new Overdrawn(`rejected at ${count}`)
      return ++count
    },
    isRead: ({ f }: { f: string }) => f === 'peek',
    snapshot: () => count,
    restore: (snapshot) => void (count = snapshot as number),
  }
}

function leader(options: Partial<RaftOptions> = {}, moreOfEnv = {}): OneServer {
  const one = new OneServer({ stateMachine: touchy, ...options }, moreOfEnv)
  one.elect()
  confirm(one)
  return one
}

const isAnswer = (message: RaftMessage): boolean => 'serial' in message

/** Lets a majority confirm the whole log and every round, and returns the answers to clients. */
function confirm(one: OneServer): RaftMessage[] {
  const reply = { ...matches(one.raft.currentTerm, one.raft.log.lastIndex), round: 99 } as RaftMessage
  return ['n2', 'n3'].flatMap((from) => one.hear(from, reply)).filter(isAnswer)
}

const carryOut = (one: OneServer, request: RaftMessage) => [
  ...one.hear('c1', request).filter(isAnswer),
  ...confirm(one),
]
const nested = (levels: number): unknown => (levels === 0 ? 1 : [nested(levels - 1)])

describe('a Raft command that the state machine rejects', () => {
  const refused = [{ type: 'refused', serial: 1, reason: 'rejected at 0' }]

  it('gets the same rejection on each retry, even after a snapshot and a restart', () => {
    const one = leader({ snapshotThreshold: 2 })
    expect(carryOut(one, command(1, { f: 'reject' }))).toEqual(refused)
    one.hear('c2', { type: 'clientRequest', client: 'c2', serial: 1, command: { f: 'add' } })
    confirm(one)
    expect(one.hear('c1', command(1, { f: 'reject' }))).toEqual(refused)
    one.elapse('snapshot')
    one.restart()
    one.elect()
    expect(one.hear('c1', command(1, { f: 'reject' }))).toEqual(refused)
  })

  it('returns the rejection to the client if it is a read that bypasses the log', () => {
    expect(carryOut(leader({ reads: 'readIndex' }), command(1, { f: 'peek' }))).toEqual(refused)
  })

  it('returns the rejection to the client if isRead throws it', () => {
    const isRead = () => touchy().apply({ f: 'reject' }) as boolean
    const one = leader({ reads: 'readIndex', stateMachine: () => ({ ...touchy(), isRead }) })
    expect(carryOut(one, command(1, { f: 'reject' }))).toEqual(refused)
  })
})

describe('a simulated Raft cluster', () => {
  const asking = (kinds: string[], checks: Check[] = []) =>
    scenario({
      name: 'rejections',
      servers: { count: 3, process: raft({ ...compacting, stateMachine: touchy }) },
      clients: {
        count: 2,
        process: logClient({ retry: [20, 40] }),
        workload: {
          probe: () => ({ f: 'add' }),
          draw: () =>
            Array.from({ length: 20 }, (_, i) => ({ at: 50 * i, input: { f: kinds[i % kinds.length] } })),
        },
      },
      faults: [at(300).crash('n1').lasting(200), at(600).crash('n2').lasting(200)],
      duration: seconds(2),
      checks,
    })

  it('records rejected commands as failed, and keeps serving other commands', async () => {
    const checks = [...replicatedLogInvariants, integrity(touchy)]
    for (const seed of [1, 2, 3]) {
      const { violations, history } = await run(asking(['add', 'reject'], checks), { seed })
      expect(violations).toEqual([])
      const ends = history.map(({ input, outcome }) => `${(input as { f: string }).f} ${outcome}`)
      expect(new Set(ends)).toEqual(new Set(['add ok', 'reject fail']))
    }
  })

  it('fails the run if the state machine throws a TypeError', async () => {
    const { verdict, violations } = await run(asking(['break']), { seed: 1 })
    expect(verdict).toBe('fail')
    expect(violations[0].message).toContain('a bug')
  })
})

describe('a Raft server in a production environment that tolerates errors', () => {
  it('still throws if the state machine has a bug in a logged command', () => {
    const one = leader({}, { survives() {} })
    expect(() => carryOut(one, command(1, { f: 'break' }))).toThrow('a bug')
  })

  it('reports a bug in an unlogged read, sends the client an error, and keeps serving', () => {
    const bugs: unknown[] = []
    const stateMachine = () => ({ ...touchy(), isRead: ({ f }: { f: string }) => f === 'break' })
    const one = leader({ reads: 'readIndex', stateMachine }, { survives: (bug: unknown) => bugs.push(bug) })
    expect(carryOut(one, command(1, { f: 'break' }))).toEqual([
      { type: 'failed', serial: 1, reason: 'a bug' },
    ])
    expect(bugs).toEqual([new TypeError('a bug')])
    expect(carryOut(one, command(2, { f: 'add' }))).toMatchObject([{ result: 1 }])
  })

  it('rejects a membership change without crashing if the server is a PlainRaft', () => {
    const sent: unknown[] = []
    const env = {
      id: 'n1',
      peers: [],
      survives() {},
      send: (_: string, message: unknown) => sent.push(message),
    }
    new PlainRaft(env as never).receive({ type: 'changeMembership', client: 'c1', serial: 1 }, 'c1')
    expect(sent).toMatchObject([{ type: 'refused', reason: expect.stringContaining('use raft()') as string }])
  })
})

describe('a Raft leader that validates client requests', () => {
  const valid = command(1, { f: 'add' })

  it.each([
    ['null', null],
    ['a string', 'put'],
    ['no serial number', { ...valid, serial: undefined }],
    ['an unknown client', { ...valid, client: 'c7' }],
    ['a message type that only servers send', { ...valid, type: 'appendEntries' }],
    ['a session that is nested too deeply', { ...valid, session: nested(62) }],
  ])('ignores a malformed request: %s', (_, message) => {
    const one = leader({ sessionTimeout: 1_000 })
    one.hear('c1', message as RaftMessage)
    expect(one.effects).toEqual([])
  })

  it.each([{ term: 9 }, { session: 'x'.repeat(2_000) }])(
    'ignores an extra term or an invalid session field (case %#)',
    (fields) => {
      const [one, other] = [leader({ sessionTimeout: 1_000 }), leader({ sessionTimeout: 1_000 })]
      one.hear('c1', { ...valid, ...fields } as RaftMessage)
      other.hear('c1', valid)
      expect(one.effects).toEqual(other.effects)
    },
  )

  it.each([
    [nested(57), 'the command is nested more than 56 levels deep'],
    ['€'.repeat(200), 'the command has 602 bytes; expected at most 500'],
  ])('rejects a command that is too deeply nested or too large (case %#)', (input, reason) => {
    const one = leader({ stateMachine: kv, maxMessageBytes: 1_000 })
    expect(one.hear('c1', command(1, input))).toEqual([{ type: 'refused', serial: 1, reason }])
  })

  it.each([{ add: ['n9'] }, { learn: ['n4', 'n4'] }, { remove: ['n9'] }, { add: 'n4' }, { remove: null }])(
    'rejects the invalid membership change %j',
    (change) => {
      const request = { type: 'changeMembership', client: 'c1', serial: 1, ...change } as RaftMessage
      const reason = `${Object.keys(change)[0]} must be a list of different servers among n1, n2, n3, n4, n5`
      const one = leader({ membership: 'joint', members: 3 })
      expect(one.hear('c1', request)).toEqual([{ type: 'refused', serial: 1, reason }])
    },
  )

  it('allows the removal of a member that is no longer in its list of servers', () => {
    const servers = ['n1', 'n2', 'n3', 'n4']
    const one = leader({ membership: 'single' }, { nodes: () => servers })
    servers.pop()
    one.hear('c1', { type: 'changeMembership', client: 'c1', serial: 1, remove: ['n4'] })
    expect(one.raft.members).toEqual(['n1', 'n2', 'n3'])
  })

  it('rejects registerClient if sessionTimeout is not set', () => {
    const answers = leader().hear('c1', { type: 'registerClient', client: 'c1', serial: 1 })
    expect(answers).toMatchObject([{ type: 'refused' }])
  })
})
