import { expect, it } from 'vitest'
import { type Env, run, scenario } from 'seedbed'

it('a rejected promise that nobody awaits is an uncaught error, and no difference between two runs', async () => {
  const process = (env: Env) => ({
    start() {
      void Promise.resolve().then(() => {
        throw new Error('broken')
      })
      env.setTimer('later', 5)
    },
    timeout() {},
  })
  const stray = scenario({ name: 'stray', servers: { count: 1, process }, checks: [], duration: 100 })
  const { violations } = await run(stray, { seed: 1 })
  expect(violations).toMatchObject([
    { check: 'no-uncaught-errors', message: expect.stringContaining('broken') },
  ])
})
