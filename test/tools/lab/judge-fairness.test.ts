import type { Env, MessageView, ProcessFactory } from 'seedbed'
import { judge, propertiesOf, type Lab, type Part } from 'seedbed/lab'
import { expect, it } from 'vitest'
import broadcast from '../../../labs/broadcast/lab.js'
import breaker from '../../../labs/circuit-breaker/lab.js'
import deliver from '../../../labs/deliver-once/lab.js'
import paxos from '../../../labs/paxos/lab.js'
import backup from '../../../labs/primary-backup/lab.js'
import elections from '../../../labs/raft-elections/lab.js'
import log from '../../../labs/raft-log/lab.js'
import snapshots from '../../../labs/raft-snapshots/lab.js'
import store from '../../../labs/raft-store/lab.js'
import shards from '../../../labs/shards/lab.js'
import commit from '../../../labs/two-phase-commit/lab.js'
import { Server as Sender } from '../../../labs/deliver-once/staff/deliver.js'
import { paxosRules } from '../../../labs/paxos/grader/rules.js'
import { Raft as Snapshots } from '../../../labs/raft-snapshots/staff/raft.js'
import { createSeedSource } from '../../../src/tools/cli/lab/seeds.js'
import { Server as OneByOne } from './fixtures/correct-one-by-one.js'
import { Server as PresumedAbort } from './fixtures/correct-presumed-abort.js'
import { Raft as Resends } from './fixtures/correct-resends.js'
import { Paxos as ToItself } from './fixtures/correct-to-itself.js'
import { inBatches } from './fixtures/in-batches.js'
import { lateDuplicates } from './fixtures/late-duplicates.js'
import { Server as InquiryWhileOpen } from './fixtures/wrong-inquiry-while-open.js'
import { Raft as SavesAfterSend } from './fixtures/wrong-saves-after-send.js'
import { judgeMistake } from './lost-property.js'

/** Returns a property or a part with at most so many seeds for each test. */
const shortened = <P extends Part>(part: P, most: number): P => ({
  ...part,
  ...(part.seeds !== undefined && { seeds: Math.min(part.seeds, most) }),
  test: typeof part.test === 'function' ? part.test : part.test.map((one) => shortened(one, most)),
})

async function lostBy(server: ProcessFactory, lab: Lab, seeds: number): Promise<string[]> {
  const lost: string[] = []
  for (const property of propertiesOf(lab)) {
    const { verdict, message } = await judge(shortened(property, seeds), server, { explain: false })
    if (verdict !== 'pass') lost.push(`${property.name}: ${message}`)
  }
  return lost
}

it.each([
  { lab: elections, server: SavesAfterSend, loses: 'remembers its vote', why: 'it crashed within a method' },
  { lab: commit, server: InquiryWhileOpen, loses: 'all decide alike', why: 'both to commit and to abort' },
])(
  'the faulty lab solution $server.name fails the property $loses with each of ten grading secrets',
  async ({ lab, server, loses, why }) => {
    const property = propertiesOf(lab).find(({ name }) => name === loses)!
    for (let n = 0; n < 10; n++)
      expect(
        (await judge(property, server, { seedOf: createSeedSource(`secret ${n}`), explain: false })).message,
      ).toContain(why)
  },
)

it.each([
  { lab: elections, server: Resends, style: 'repeats its requests for votes' },
  { lab: commit, server: OneByOne, style: 'asks one participant after the other' },
  { lab: commit, server: PresumedAbort, style: 'uses presumed abort' },
  { lab: paxos, server: ToItself, style: 'sends to itself' },
])('a correct lab solution that $style gets all points', async ({ lab, server }) => {
  expect(await lostBy(server, lab, 6)).toEqual([])
})

it.each([2, 5000])('a correct sender that repeats after %i ms gets the points of senders', async (ms) => {
  class Repeating extends Sender {
    override deliver(id: string) {
      super.deliver(id)
      this.env.setTimer(id, ms)
    }
  }
  const stages = deliver.stages.filter(({ name }) => name === 'senders')
  expect(await lostBy(Repeating, { ...deliver, stages }, 1)).toEqual([])
})

it.each([
  { promised: true, finding: undefined },
  { promised: false, finding: 'a promise for ballot 7 reports "old" with ballot 2, and n1 proposes "own"' },
])(
  'the Paxos lab lets a proposer reuse its own unsent value only if a majority had promised (promised: $promised)',
  ({ promised, finding }) => {
    const nodes = ['n1', 'n2', 'n3'].map((id) => ({ id, role: 'server' }))
    const monitor = paxosRules.monitor({ nodes } as never)
    const message = (from: string, body: object) =>
      ({ from, to: from === 'n1' ? 'n2' : 'n1', body }) as MessageView
    const old = { ballot: 2, value: 'old' }
    monitor.sent!(message('n2', { type: 'prepare', ballot: 2 }))
    monitor.sent!(message('n2', { type: 'accepted', ...old }))
    monitor.sent!(message('n1', { type: 'prepare', ballot: 4 }))
    if (promised) monitor.received!(message('n3', { type: 'promise', ballot: 4, accepted: null }))
    monitor.sent!(message('n1', { type: 'prepare', ballot: 7 }))
    monitor.received!(message('n2', { type: 'promise', ballot: 7, accepted: old }))
    expect(monitor.sent!(message('n1', { type: 'accept', ballot: 7, value: 'own' }))).toBe(finding)
  },
)

it('the Paxos lab reports two values accepted by majorities, even if no learner sees them', () => {
  const nodes = ['n1', 'n2', 'n3'].map((id) => ({ id, role: 'server' }))
  const monitor = paxosRules.monitor({ nodes } as never)
  const accepts = (from: string, ballot: number, value: string) =>
    monitor.sent!({
      from,
      to: from === 'n1' ? 'n2' : 'n1',
      body: { type: 'accepted', ballot, value },
    } as MessageView)
  expect([accepts('n1', 1, 'A'), accepts('n2', 1, 'A'), accepts('n2', 2, 'B')].filter(Boolean)).toEqual([])
  expect(accepts('n3', 2, 'B')).toMatch(/^two values are chosen/)
})

/** Returns a Raft that ignores or refuses candidates while it leads, and for 150 ms after a message of its leader (§6). */
const loyal = (refuses: boolean) =>
  class extends Snapshots {
    private heard = -Infinity

    override receive(message: Parameters<Snapshots['receive']>[0], from: string) {
      const { env, currentTerm: term } = this
      if (message.type === 'appendEntries' && message.term >= term) this.heard = env.uptime()
      const hasLeader = this.state === 'leader' || env.uptime() < this.heard + 150
      if (message.type !== 'requestVote' || !hasLeader) super.receive(message, from)
      else if (refuses) env.send(from, { type: 'vote', term, granted: false })
    }
  }

it.each([false, true])(
  'the Raft labs accept a server that denies votes while it hears from a leader (sends a rejection: %s)',
  async (refuses) => {
    const voters = log.stages.filter(({ name }) => name === 'voters')
    const stages = [...elections.stages.filter(({ name }) => name !== 'all servers'), ...voters]
    expect(await lostBy(loyal(refuses), { ...log, stages }, 1)).toEqual([])
  },
)

class ConfirmsWhileItLeads extends Snapshots {
  override apply(index: number) {
    const client = this.waiting.get(index)
    if (client !== undefined && this.state === 'leader') client.term = this.entryAt(index).term
    super.apply(index)
  }
}

class ConfirmsWithSnapshots extends Snapshots {
  override restore() {
    super.restore()
    for (const [index, { answer }] of this.waiting) if (index <= this.lastApplied) answer({ result: null })
  }
}

it.each([
  { lab: log, server: ConfirmsWhileItLeads, loses: 'answers when a majority has stored the command' },
  { lab: store, server: ConfirmsWhileItLeads, loses: 'does not confirm a replaced command' },
  { lab: snapshots, server: ConfirmsWithSnapshots, loses: 'installs a snapshot' },
])(
  'the lab $lab.name detects that $server.name acknowledges an overwritten command',
  async ({ lab, server, loses }) => {
    const property = propertiesOf(lab).find(({ name }) => name === loses)!
    expect((await judge(property, server, { explain: false })).message).toContain('confirms it to its client')
  },
)

const labs = [deliver, breaker, broadcast, backup, paxos, elections, log, store, snapshots, commit, shards]

it.each(labs)('the lab $name accepts a solution that works in batches', async (lab) => {
  const { solution } = await lab.staff!()
  expect(await lostBy(inBatches(20)(solution as never), lab, 8)).toEqual([])
})

/** Sends each message to itself first, together with a draft of it, and passes it on when it arrives. */
const throughItself =
  (Solution: any): ProcessFactory =>
  (env: Env) => {
    const send = env.send.bind(env)
    env.send = (to, message) => {
      if (message.type?.startsWith('seedbed/') === true) return send(to, message)
      send(env.id, { type: message.type })
      send(env.id, { ...message, outgoing: { to, message } })
    }
    const server = new Solution(env)
    const receive = server.receive.bind(server)
    server.receive = (message: any, from: string) =>
      from === env.id
        ? message.outgoing && send(message.outgoing.to, message.outgoing.message)
        : receive(message, from)
    return server
  }

it.each(labs)('the lab $name accepts a solution that sends messages to itself', async (lab) => {
  const { solution } = await lab.staff!()
  // The first property is a conversation, and the last parts of the last one run all servers.
  const all = propertiesOf(lab).filter(({ name }) => !name.startsWith('keeps the rules of'))
  const last = all.at(-1)!
  // Few seeds lead to a second election.
  const seeds = lab === elections ? 8 : 3
  const properties = [all[0], { ...last, test: Array.isArray(last.test) ? last.test.slice(-3) : last.test }]
  expect(
    await lostBy(throughItself(solution), { ...lab, stages: [{ name: '', properties }] }, seeds),
  ).toEqual([])
})

it.each(labs)('the lab $name fails solutions that treat a late duplicate as new', async (lab) => {
  const { solution } = await lab.staff!()
  for (const [what, loses, change] of lateDuplicates[lab.name]) {
    const { verdict, message } = await judgeMistake(lab, what, loses, change(solution as never))
    expect
      .soft({ what, verdict, message })
      .toEqual({ what, verdict: 'fail', message: expect.not.stringMatching(/Error\b/) })
  }
})

it.each(labs)(
  'each faulty sample solution of the lab $name fails all the properties listed for it',
  async (lab) => {
    const { mistakes } = await lab.staff!()
    const kept: string[] = []
    for (const [mistake, { server, loses }] of Object.entries(mistakes))
      for (const property of propertiesOf(lab).filter(({ name }) => loses.includes(name)))
        if ((await judge(property, server, { explain: false })).verdict === 'pass')
          kept.push(`${mistake}: ${property.name}`)
    expect(kept).toEqual([])
  },
)
