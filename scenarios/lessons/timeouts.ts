import { lesson } from 'seedbed/lab'
import { retrying } from './first-systems.js'
import { buy, HOP } from './systems.js'

export default lesson({ title: 'Timeouts and retries', ...retrying(false) }, async (sim, say) => {
  const charges = (): number | undefined => sim.node('bank').process?.charges.value.length
  sim.request('c1', buy)
  await sim.advance(HOP)
  await say(
    'c1 buys something, so the shop asks the bank to charge its card. The shop will not wait for ever: it sets a timer of 200 ms. Such a limit is a timeout.',
    () => sim.messages({ to: 'bank' }).length === 1,
  )
  await sim.lose({ to: 'bank' })
  await say('The request is lost. The bank has charged nothing.', () => charges() === 0)
  await sim.nextTimer('shop')
  await say(
    'The timer runs out, and the shop sends its request again. This is a retry.',
    () => sim.messages({ to: 'bank' }).length === 1,
  )
  await sim.advance(HOP)
  await say(
    'This time the bank charges the card, and confirms it. The check at the top is green: there is one order and one charge.',
    () => charges() === 1,
  )
  await sim.lose({ to: 'shop' })
  await say(
    'Now the confirmation is lost. The shop sees the same as before: silence.',
    () => sim.messages().length === 0,
    { text: 'Does the shop know which message was lost?', choices: ['yes', 'no'], answer: 'no' },
  )
  await sim.nextTimer('shop')
  await say(
    'It cannot know. After a timeout, the request may or may not have been carried out. The shop retries again.',
    () => sim.messages({ to: 'bank' }).length === 1,
  )
  await sim.advance(3 * HOP)
  await say(
    'The bank takes the retry for a new request, and charges the card a second time. The check turns red.',
    () => charges() === 2,
  )
})
