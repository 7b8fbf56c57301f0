import { lesson } from 'seedbed/lab'
import { HOP, put, raftWith } from './systems.js'

export default lesson({ title: 'Raft: a log is repaired', ...raftWith(3, 2) }, async (sim, say) => {
  const [n1, n2, n3] = sim.servers
  const terms = (node: typeof n1): string | undefined =>
    node.process?.log.entries.map(({ term }) => term).join(' ')
  await sim.expire(n1, 'election')
  await sim.advance(4 * HOP)
  sim.request('c1', put(1))
  await sim.advance(HOP)
  await say(
    'n1 leads term 1. It appends x=1 to its log, and sends the entry to the others.',
    () => terms(n1) === '1' && terms(n2) === '',
  )
  await sim.advance(2 * HOP)
  await say(
    'A majority has the entry, so n1 commits it: its box is filled.',
    () => n1.process?.commitIndex === 1,
  )
  await sim.advance(HOP)
  sim.isolate(n1)
  sim.request('c1', put(2))
  await sim.advance(HOP)
  await say(
    'n1 is cut off. It appends x=2, but cannot commit it.',
    () => terms(n1) === '1 1' && n1.process?.commitIndex === 1,
  )
  await sim.expire(n2, 'election')
  await sim.advance(4 * HOP)
  await say(
    'n2 wins term 2. n1 does not know this, and still leads term 1.',
    () => n1.process?.role === 'leader' && n2.process?.role === 'leader',
  )
  await sim.ask('c2', put(3))
  await say(
    'n2 commits x=3. The logs now differ in their second entry.',
    () => terms(n3) === '1 2' && n2.process?.commitIndex === 2,
    { text: 'What happens to x=2?', choices: ['it follows x=3', 'it is deleted'], answer: 'it is deleted' },
  )
  sim.heal()
  await sim.expire(n2, 'heartbeat')
  await say(
    'The network heals. n2 sends n1 the entry that n1 has not confirmed.',
    () => sim.messages({ to: n1, type: 'appendEntries' }).length === 1,
  )
  await sim.advance(HOP)
  await say(
    'n1 sees the higher term, follows, and replaces x=2. No client was told that x=2 was stored.',
    () => terms(n1) === '1 2' && n1.process?.role === 'follower' && sim.history[1].outcome === undefined,
  )
})
