import { lesson } from 'seedbed/lab'
import { HOP, raftWith } from './systems.js'

export default lesson({ title: 'Raft: an election', ...raftWith(3, 1) }, async (sim, say) => {
  const [n1, n2, n3] = sim.servers
  await sim.advance(600)
  await say('Three followers hear no leader. Each has an election timer that runs down.', () =>
    sim.servers.every(({ process }) => process?.role === 'follower'),
  )
  await sim.expire(n1, 'election')
  await say(
    'The timer of n1 runs out. It begins term 1, votes for itself, and asks the others.',
    () => n1.process?.votedFor === 'n1' && sim.messages({ type: 'requestVote' }).length === 2,
  )
  await sim.advance(HOP)
  await say(
    'n2 and n3 have not yet voted in term 1, so both say yes.',
    () => [n2, n3].every(({ process }) => process?.votedFor === 'n1'),
    { text: 'How many answers does n1 need?', choices: ['one', 'both'], answer: 'one' },
  )
  await sim.deliver({ from: n2 })
  await say(
    'One is enough: with its own vote, n1 has two of three. It leads, and tells the others.',
    () => n1.process?.role === 'leader' && sim.messages({ from: n3 }).length === 1,
  )
  await sim.advance(HOP)
  await say('Each message of the leader restarts the election timers of its followers.', () =>
    [n2, n3].every(({ process }) => process?.leaderId === 'n1'),
  )
  await sim.advance(HOP)
  sim.crash(n1)
  await sim.advance(900)
  await say('n1 crashes. Nothing restarts the timers now.', () => !n1.up && sim.messages().length === 0, {
    text: 'Can two servers elect a leader?',
    choices: ['yes', 'no'],
    answer: 'yes',
  })
  await sim.expire(n2, 'election')
  await say(
    'The timer of n2 runs out. It begins term 2.',
    () => n2.process?.role === 'candidate' && n2.process.currentTerm === 2,
  )
  await sim.advance(2 * HOP)
  await say(
    'n3 has a new vote in the new term. Two of three are a majority, so n2 leads.',
    () => n2.process?.role === 'leader' && n3.process?.votedFor === 'n2',
  )
})
