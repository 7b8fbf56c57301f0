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

it('a timer of a member that no long run fires is a gap, unless it is cleared', async () => {
  const gapsOf = async (start: () => void) => {
    const member = scenario({
      name: 'member',
      servers: cluster(start, { count: 1 }),
      duration: 100,
      checks: [],
    })
    return (await judgeCampaign(member, { seeds: 3 })).reasons.map(({ gap }) => gap?.subject)
  }
  const idle = () => void process.uptime()
  const WEEK = 604_800_000
  expect(await gapsOf(() => void setTimeout(idle, 3_600_000))).toEqual([])
  expect(await gapsOf(() => void setTimeout(idle, WEEK))).toEqual(['long-timers.test.ts:days'])
  expect(await gapsOf(() => clearTimeout(setTimeout(idle, WEEK)))).toEqual([])
  const watchdog = () => {
    let timer: NodeJS.Timeout | undefined
    setInterval(() => {
      clearTimeout(timer)
      timer = setTimeout(idle, WEEK)
    }, 20)
  }
  expect(await gapsOf(watchdog)).toEqual(['long-timers.test.ts:days'])
})
