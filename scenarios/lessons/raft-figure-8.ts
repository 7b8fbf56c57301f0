/** Figure 8 of the Raft paper with three servers, and its two endings. */
import type { Sim } from 'seedbed'
import { lesson } from 'seedbed/lab'
import { HOP, put, raftWith, termsOf } from './systems.js'

type Cluster = Sim<ReturnType<typeof raftWith>['scenario']>
type Server = Cluster['servers'][number]

async function elect(sim: Cluster, node: Server): Promise<void> {
  await sim.advance(0)
  do {
    await sim.expire(node, 'election')
    await sim.advance(2 * HOP)
  } while (node.process?.role !== 'leader')
}

async function writeAlone(sim: Cluster, client: string, node: Server, value: number): Promise<void> {
  await elect(sim, node)
  await sim.advance(2 * HOP)
  sim.request(client, put(value))
  await sim.advance(HOP)
  for (const message of sim.messages({ from: node })) await sim.lose(message)
}

export const overwritten = lesson(
  { title: 'Raft: a majority is not enough', ...raftWith(3, 2) },
  async (sim, say) => {
    const [n1, n2, n3] = sim.servers
    await writeAlone(sim, 'c1', n1, 1)
    await say(
      'Can an entry be lost although a majority has it? n1 leads term 1, and adds x=1 to its log. Its messages are lost.',
      () => termsOf(n1) === '1' && termsOf(n3) === '',
    )
    sim.crash(n1)
    await writeAlone(sim, 'c2', n2, 2)
    await say(
      'n1 crashes. n2 wins term 2, and adds x=2 at the same index. Its messages are lost too.',
      () => termsOf(n2) === '2' && termsOf(n3) === '',
    )
    sim.crash(n2)
    sim.restart(n1)
    await elect(sim, n1)
    await say(
      'n2 crashes. n1 returns, and wins term 3 with the vote of n3.',
      () => n1.process?.currentTerm === 3 && n3.process?.votedFor === 'n1',
    )
    await sim.until(() => Boolean(termsOf(n3)))
    await say(
      'n1 copies its old entry to n3. The entry keeps its term, t1. Two of three servers now have x=1.',
      () => termsOf(n1) === '1' && termsOf(n3) === '1',
      { text: 'May n1 commit x=1?', choices: ['yes', 'no'], answer: 'no' },
    )
    await sim.advance(HOP)
    await say(
      'It may not: the entry gets no ✓. A leader commits by counting copies only if the entry is from its own term. The next steps show why.',
      () => n1.process?.matchIndex.n3 === 1 && n1.process.commitIndex === 0,
    )
    sim.crash(n1)
    sim.restart(n2)
    await say(
      'n1 crashes, and n2 returns. A server votes only for a log that is at least as new as its own: the higher last term wins, and with equal terms the longer log.',
      () => !n1.up && termsOf(n2) === '2',
      { text: 'Can n2 get the vote of n3?', choices: ['yes', 'no'], answer: 'yes' },
    )
    await elect(sim, n2)
    await say(
      'The log of n2 ends with t2, and that of n3 with t1. So n3 votes for n2, which wins term 4.',
      () => n2.process?.currentTerm === 4 && termsOf(n3) === '1',
    )
    await sim.advance(3 * HOP)
    await say(
      'n2 overwrites x=1 on n3, although a majority had it. To commit it would have been wrong.',
      () => termsOf(n3) === '2',
    )
  },
)

export const safe = lesson(
  { title: 'Raft: when a majority is enough', ...raftWith(3, 3) },
  async (sim, say) => {
    const [n1, n2, n3] = sim.servers
    await writeAlone(sim, 'c1', n1, 1)
    sim.crash(n1)
    await writeAlone(sim, 'c2', n2, 2)
    sim.crash(n2)
    sim.restart(n1)
    await elect(sim, n1)
    await sim.until(() => Boolean(termsOf(n3)))
    await sim.advance(HOP)
    await say(
      'We return to the middle of the last lesson. n1 leads term 3. A majority has x=1 from term 1, but it is not committed, and n2 could still overwrite it.',
      () => termsOf(n3) === '1' && n1.process?.commitIndex === 0,
    )
    sim.request('c3', put(3))
    await sim.until(() => termsOf(n3) === '1 3')
    await say(
      'This time c3 writes x=3 before n1 crashes. The entry is from the term of the leader, and n3 saves it.',
      () => termsOf(n1) === '1 3',
      { text: 'Which entries can n1 commit?', choices: ['none', 'only x=3', 'both'], answer: 'both' },
    )
    await sim.advance(HOP)
    await say(
      'A majority has an entry of term 3, so n1 commits it. That commits all entries before it too.',
      () => n1.process?.commitIndex === 2,
    )
    await sim.advance(HOP)
    sim.crash(n1)
    sim.restart(n2)
    await sim.advance(0)
    // Its first attempt has term 3, which the others know already.
    await sim.expire(n2, 'election')
    await sim.advance(3 * HOP)
    await sim.expire(n2, 'election')
    await say(
      'n1 crashes. n2 returns, and asks for votes in term 4.',
      () => n2.process?.role === 'candidate',
      { text: 'Can n2 get the vote of n3?', choices: ['yes', 'no'], answer: 'no' },
    )
    await sim.advance(HOP)
    await say(
      'n3 refuses: its log ends with t3, and that of n2 only with t2. Every majority includes a server with the committed entries, so n2 cannot win with this log.',
      () => n3.process?.currentTerm === 4 && n3.process.votedFor === null,
    )
    await sim.advance(HOP)
    await elect(sim, n3)
    await sim.until(() => termsOf(n2) === '1 3')
    await say(
      'n3 wins term 5 instead, and repairs the log of n2. Both entries have survived, and will get their ✓ again with the next write.',
      () => n3.process?.currentTerm === 5 && termsOf(n2) === '1 3',
    )
  },
)
