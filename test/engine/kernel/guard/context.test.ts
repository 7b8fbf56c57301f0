import { expect, it } from 'vitest'
import { run, scenario, type Env } from 'seedbed'
import type * as Context from '../../../../src/engine/kernel/guard/context.js'

it('outsideHandlers exempts code from the determinism guard, even if imported from a second copy of the module', async () => {
  const copy = '../../../../src/engine/kernel/guard/context.js?copy'
  const { outsideHandlers } = (await import(copy)) as typeof Context
  const start = (env: Env) => ({
    start() {
      outsideHandlers(() => clearTimeout(setTimeout(() => undefined, 1)))
      env.note('started', {})
    },
  })
  const of = scenario({ name: 'copies', servers: { count: 1, process: start }, duration: 10, checks: [] })
  expect((await run(of, { seed: 1 })).violations).toEqual([])
})
