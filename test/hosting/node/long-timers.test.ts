import { expect, it } from 'vitest'
import { run, scenario } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import { cluster, programs } from 'seedbed/node'

it('lists long timers that never fired, except those that only keep the program running', async () => {
  const servers = programs({ app: './programs/long-timers.cjs' })
  const waiting = scenario({ name: 'waiting', servers, duration: 1000, checks: [] })
  const { longTimers = {} } = await run(waiting, { seed: 0 })
  expect(Object.entries(longTimers)).toEqual([[expect.stringMatching(/long-timers.cjs:1$/), false]])
})

it('a long timer of a member is a gap, unless it is cleared', { tags: 'long' }, async () => {
  const gapsOf = async (start: () => void) => {
    const member = scenario({
      name: 'member',
      servers: cluster(start, { count: 1 }),
      duration: 100,
      checks: [],
    })
    return (await judgeCampaign(member, { seeds: 3 })).reasons.map(({ gap }) => gap?.subject)
  }
  expect(await gapsOf(() => void setTimeout(console.log, 500))).toEqual([
    expect.stringMatching(/^long-timers.test.ts:\d+$/),
  ])
  expect(await gapsOf(() => clearTimeout(setTimeout(console.log, 500)))).toEqual([])
})
