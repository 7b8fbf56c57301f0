import { lesson } from 'seedbed/lab'
import { HOP, rolesOf, transfer, twoBanks } from './systems.js'

export default lesson({ title: 'Two-phase commit: one says no', ...twoBanks }, async (sim, say) => {
  const moved = sim.request('c1', transfer(3))
  await sim.advance(4 * HOP)
  await say(
    'c1 wants to move 3 again. Both participants have worked out their changes and locked their data, but only in memory.',
    () => rolesOf(sim) === 'working working',
  )
  await sim.advance(HOP / 2)
  sim.crash('n3')
  await say('n3 crashes, and its work is lost.', () => !sim.node('n3').up)
  sim.restart('n3')
  await sim.advance(HOP / 2)
  await say(
    'n3 restarts. The coordinator does not know of the crash, and asks both to prepare.',
    () => sim.messages({ type: 'prepare' }).length === 2,
    { text: 'How does n3 vote?', choices: ['yes', 'no'], answer: 'no' },
  )
  await sim.advance(HOP)
  await say(
    'n2 votes yes. n3 knows nothing of this transaction, so it cannot commit it, and votes no.',
    () => rolesOf(sim).startsWith('prepared') && sim.messages({ type: 'vote' }).length === 2,
  )
  await sim.advance(HOP)
  await say(
    'A single "no" is enough to abort. Unlike the one in the lab, this coordinator does not save an abort: it answers "abort" about any transaction that it does not know.',
    () => sim.messages({ to: 'n2', type: 'decision' }).length === 1,
  )
  await sim.advance(HOP)
  await say(
    'n2 throws its change away, and releases its lock. No data has changed on either server, and c1 gets the answer "failed".',
    () => rolesOf(sim).startsWith('aborted') && moved.outcome === 'fail',
  )
})
