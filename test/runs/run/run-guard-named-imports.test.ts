import { randomInt, randomUUID } from 'node:crypto'
import { hrtime } from 'node:process'
import { expect, it } from 'vitest'
import { run, scenario } from 'seedbed'

it.each<[string, () => unknown]>([
  ['crypto.randomUUID()', () => randomUUID()],
  ['crypto.randomInt()', () => randomInt(5)],
  ['process.hrtime()', () => hrtime()],
])(
  'the determinism guard catches %s in a handler through a named import, and allows it outside handlers',
  async (call, use) => {
    const servers = { count: 1, process: () => ({ start: () => void use() }) }
    const careless = scenario({ name: 'careless', servers, duration: 10, checks: [] })
    const { violations } = await run(careless, { seed: 1 })
    expect(violations[0].message).toContain(`n1 called ${call} (run-guard-named-imports.test.ts:`)
    await use()
  },
)
