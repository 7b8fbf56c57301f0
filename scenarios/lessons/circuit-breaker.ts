import { lesson } from 'seedbed/lab'
import { buy, HOP, shopAndBank } from './systems.js'

export default lesson({ title: 'A circuit breaker', ...shopAndBank }, async (sim, say) => {
  const state = (): string | undefined => sim.node('shop').process?.breaker.state.name
  const paid = await sim.ask('c1', buy)
  await say(
    'The breaker of the shop is closed, so its calls reach the bank.',
    () => paid === 'paid' && state() === 'closed',
  )
  sim.crash('bank')
  const late = await sim.ask('c1', buy)
  await say(
    'The bank crashes. The client waits 200 ms for an error.',
    () => late === 'timed out' && state() === 'closed',
  )
  await sim.ask('c1', buy)
  await say('The second failure in a row opens the breaker.', () => state() === 'open', {
    text: 'What does the next client get?',
    choices: ['a late error', 'an error at once'],
    answer: 'an error at once',
  })
  const rejected = await sim.ask('c2', buy)
  await say('The shop rejects it at once, and does not call the bank.', () => rejected === 'rejected at once')
  sim.restart('bank')
  await sim.advance(1000)
  const probe = sim.request('c1', buy)
  await sim.advance(HOP)
  await say(
    'A second later, the bank is back. The breaker is half-open, and lets one call through as a probe.',
    () => state() === 'half-open' && sim.messages({ to: 'bank' }).length === 1,
  )
  const other = sim.request('c2', buy)
  await sim.advance(HOP)
  await say(
    'Other calls are still rejected, so that they do not flood the bank.',
    () => sim.messages({ to: 'bank' }).length === 0 && state() === 'half-open',
  )
  await sim.advance(2 * HOP)
  await say(
    'The probe succeeds, and the breaker closes.',
    () => state() === 'closed' && probe.output === 'paid' && other.output === 'rejected at once',
  )
})
