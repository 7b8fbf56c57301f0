import { lesson } from 'seedbed/lab'
import { HOP, put, raftWith } from './systems.js'

export default lesson({ title: 'Raft: Figure 8', ...raftWith(3, 2) }, async (sim, say) => {
  const [n1, n2, n3] = sim.servers
  const terms = (node: typeof n1): string | undefined =>
    node.process?.log.entries.map(({ term }) => term).join(' ')
  const elect = async (node: typeof n1): Promise<void> => {
    await sim.advance(0)
    do {
      await sim.expire(node, 'election')
      await sim.advance(2 * HOP)
    } while (node.process?.role !== 'leader')
  }
  const writeAlone = async (client: string, node: typeof n1, value: number): Promise<void> => {
    await elect(node)
    await sim.advance(2 * HOP)
    sim.request(client, put(value))
    await sim.advance(HOP)
    for (const message of sim.messages({ from: node })) await sim.lose(message)
  }
  await writeAlone('c1', n1, 1)
  await say(
    'n1 leads term 1 and appends x=1. Its messages are lost.',
    () => terms(n1) === '1' && terms(n3) === '',
  )
  sim.crash(n1)
  await writeAlone('c2', n2, 2)
  await say(
    'n1 crashes. n2 wins term 2 and appends x=2. Its messages are lost too.',
    () => terms(n2) === '2' && terms(n3) === '',
  )
  sim.crash(n2)
  sim.restart(n1)
  await elect(n1)
  await say(
    'n2 crashes. n1 returns, and wins term 3 with the vote of n3.',
    () => n1.process?.currentTerm === 3 && n3.process?.votedFor === 'n1',
  )
  await sim.until(() => terms(n3))
  await say(
    'n1 copies its old entry to n3. Two of three servers now have x=1.',
    () => terms(n1) === '1' && terms(n3) === '1',
    { text: 'Does n1 commit x=1?', choices: ['yes', 'no'], answer: 'no' },
  )
  await sim.advance(HOP)
  await say(
    'It does not. A leader counts copies only of entries from its own term. The next steps show why.',
    () => n1.process?.matchIndex.n3 === 1 && n1.process.commitIndex === 0,
  )
  sim.crash(n1)
  sim.restart(n2)
  await say('n1 crashes, and n2 returns with x=2 from term 2.', () => !n1.up && terms(n2) === '2', {
    text: 'Can n2 get the vote of n3?',
    choices: ['yes', 'no'],
    answer: 'yes',
  })
  await elect(n2)
  await say(
    'The last entry of n2 has the higher term, so its log counts as newer. It wins term 4.',
    () => n2.process?.currentTerm === 4 && terms(n3) === '1',
  )
  await sim.advance(3 * HOP)
  await say(
    'n2 overwrites x=1 on n3, although a majority had it. To commit it would have been wrong.',
    () => terms(n3) === '2',
  )
})
