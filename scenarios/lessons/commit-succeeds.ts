import { lesson } from 'seedbed/lab'
import type { Process } from 'seedbed'
import { HOP, transfer, twoBanks } from './systems.js'

export default lesson({ title: 'Two-phase commit: all say yes', ...twoBanks }, async (sim, say) => {
  const roles = (): string =>
    sim.servers
      .slice(1)
      .map(({ process }) => (process as Process).toView!().role)
      .join(' ')
  const moved = sim.request('c1', transfer(3))
  await sim.advance(3 * HOP)
  await say(
    'c1 wants to move 3 from savings on n2 to cash on n3. The coordinator hands out the work.',
    () => sim.messages({ type: 'work' }).length === 2,
  )
  await sim.advance(HOP)
  await say(
    'Each participant locks its record. No data has changed yet.',
    () => roles() === 'working working',
  )
  await sim.advance(HOP)
  await say(
    'In phase 1, the coordinator asks both whether they can commit.',
    () => sim.messages({ type: 'prepare' }).length === 2,
  )
  await sim.advance(HOP)
  await say(
    'Both write their changes to disk and vote yes. They are prepared, and may no longer abort alone.',
    () => roles() === 'prepared prepared',
    { text: 'How many votes does a commit need?', choices: ['one', 'all'], answer: 'all' },
  )
  await sim.deliver({ from: 'n2' })
  await say('One yes is not enough. The coordinator waits.', () => sim.messages({ from: 'n1' }).length === 0)
  await sim.advance(HOP)
  await say(
    'All have said yes. In phase 2, the coordinator writes "commit" to its disk, and announces it.',
    () => sim.messages({ type: 'decision' }).length === 2,
  )
  await sim.advance(HOP)
  await say(
    'Both apply their changes and release their locks.',
    () => roles() === 'committed committed' && moved.outcome === 'ok',
  )
})
