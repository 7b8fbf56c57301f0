import { expect, it } from 'vitest'
import { run, scenario } from 'seedbed'
import { programs } from 'seedbed/node'

it('lists long timers that never fired, except those that only keep the program running', async () => {
  const servers = programs({ app: './programs/long-timers.cjs' })
  const waiting = scenario({ name: 'waiting', servers, duration: 1000, checks: [] })
  const { longTimers = {} } = await run(waiting, { seed: 0 })
  expect(Object.entries(longTimers)).toEqual([[expect.stringMatching(/long-timers.cjs:1$/), false]])
})
