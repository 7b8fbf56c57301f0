import { lesson } from 'seedbed/lab'
import type { Process } from 'seedbed'
import { HOP, transfer, twoBanks } from './systems.js'

export default lesson({ title: 'Two-phase commit: blocked', ...twoBanks }, async (sim, say) => {
  const roles = (): string =>
    sim.servers
      .slice(1)
      .map(({ process }) => (process as Process).toView!().role)
      .join(' ')
  sim.request('c1', transfer(3))
  await sim.advance(6 * HOP)
  await say(
    'Both participants have locked their records, and vote yes.',
    () => roles() === 'prepared prepared',
  )
  await sim.advance(HOP)
  await say('The coordinator decides to commit.', () => sim.messages({ type: 'decision' }).length === 2)
  for (const message of sim.messages({ type: 'decision' })) await sim.lose(message)
  sim.crash('n1')
  await sim.advance(HOP)
  await say(
    'It crashes. Only the client gets the decision.',
    () => roles() === 'prepared prepared' && sim.history[0].outcome === 'ok',
    { text: 'What do n2 and n3 do?', choices: ['commit', 'abort', 'wait'], answer: 'wait' },
  )
  await sim.nextTimer('n3')
  await say(
    'The prepared participants ask the coordinator. Its decision could be commit or abort.',
    () => sim.messages({ type: 'inquiry' }).length === 2,
  )
  await sim.advance(1200)
  await say(
    'They are blocked. Their records stay locked for as long as the coordinator is down.',
    () => roles() === 'prepared prepared',
  )
  sim.restart('n1')
  await sim.until(() => sim.messages({ type: 'decision' }).length === 2)
  await say(
    'The coordinator returns, reads its decision from the disk, and answers.',
    () => sim.node('n1').up && roles() === 'prepared prepared',
  )
  await sim.advance(HOP)
  await say('Only now do they commit and release their locks.', () => roles() === 'committed committed')
})
