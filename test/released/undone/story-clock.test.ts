import { expect, it } from 'vitest'
import { run, scenario, story } from 'seedbed'

const withServer = (process: () => object) =>
  scenario({ name: 'idle', servers: { count: 1, process }, duration: 100, checks: [] })

it.each([
  ['Date.now()', () => Date.now()],
  ['new Date()', () => new Date().getTime()],
  ['performance.now()', () => performance.now()],
  ['process.hrtime.bigint()', () => Number(process.hrtime.bigint())],
])('a story that measures its time with %s passes with a warning', async (call, now) => {
  const timed = story(
    withServer(() => ({ start() {} })),
    async (sim) => {
      const begun = now()
      await sim.advance(10)
      expect(now() - begun).not.toBeNaN()
    },
  )
  expect(await run(timed, { seed: 1 })).toMatchObject({
    verdict: 'pass',
    doubts: [expect.stringContaining(`the story called ${call} (story-clock.test.ts`)],
  })
})

it('a process that a story restarts may not read the clock', async () => {
  let isRestarted = false
  const restarting = story(
    withServer(() => ({ start: () => void (isRestarted && Date.now()) })),
    async (sim) => {
      sim.crash('n1')
      isRestarted = true
      sim.restart('n1')
      await sim.advance(10)
    },
  )
  expect((await run(restarting, { seed: 1 })).violations).toMatchObject([{ check: 'determinism' }])
})
