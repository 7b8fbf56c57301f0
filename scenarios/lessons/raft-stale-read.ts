import { lesson } from 'seedbed/lab'
import { raftMutants } from '../../protocols/raft/mutants/index.js'
import { get, HOP, LINEARIZABLE, named, put, raftWith } from './systems.js'

export default lesson(
  {
    title: 'Raft: a stale read',
    ...raftWith(3, 2),
    views: ['logs', 'history'],
    checks: LINEARIZABLE,
    mutant: named(raftMutants, 'reads-from-memory'),
  },
  async (sim, say) => {
    const [n1, n2] = sim.servers
    await sim.expire(n1, 'election')
    await sim.advance(4 * HOP)
    await sim.ask('c1', put(1))
    await say(
      'n1 leads, and x=1 is committed. This Raft has a mistake: a leader answers a read at once, without asking any other server.',
      () => n1.process?.commitIndex === 1,
    )
    sim.isolate(n1)
    await sim.expire(n2, 'election')
    await sim.advance(4 * HOP)
    await say(
      'n1 is cut off from the other servers, but not from clients. n2 wins the next election. Now both believe that they lead.',
      () => n1.process?.role === 'leader' && n2.process?.role === 'leader',
    )
    await sim.ask('c2', put(2))
    await say('c2 writes x=2. n2 commits it, and confirms it.', () => n2.process?.commitIndex === 2)
    const read = sim.request('c1', get)
    await say('Afterwards, c1 reads x from n1.', () => sim.messages({ from: 'c1', to: n1 }).length === 1, {
      text: 'What does c1 get?',
      choices: ['1', '2', 'no answer'],
      answer: '1',
    })
    await sim.advance(HOP)
    await say(
      'n1 answers at once. A correct leader first commits an entry of its own term, and notes its commitIndex. It answers when a majority has then confirmed that it still leads, and it has applied its log up to there.',
      () => sim.messages({ from: n1, type: 'clientReply' }).length === 1,
    )
    await sim.advance(HOP)
    await say(
      'c1 reads 1 after x=2 was confirmed. No single copy of x could do that, so the check turns red.',
      () => read.output === 1,
    )
  },
)
