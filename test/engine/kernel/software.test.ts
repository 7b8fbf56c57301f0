import { expect, it } from 'vitest'
import { run, scenario, services } from 'seedbed'
import { parseFailure, recordFailure, replay } from 'seedbed/search'
import type { HostEnv } from '../../../src/engine/kernel/index.js'

/** A node that uses one of these versions of a program, and always fails. */
const using = (...available: string[]) =>
  scenario({
    name: 'versions',
    servers: services({
      db: (env: HostEnv) => ({
        start() {
          throw new Error(`uses ${env.choose(available)}`)
        },
      }),
    }),
    duration: 10,
    checks: [],
  })

it('a failure records the version of an installed program, and its replay requires the same major version', async () => {
  const recorded = await recordFailure(using('SQL 15.2', 'SQL 14.1'), { seed: 1 })
  expect(recorded.plan.software).toEqual({ db: 'SQL 15.2' })
  const messageWith = async (...available: string[]) =>
    (await replay(recorded, using(...available))).result.violations[0].message
  expect(await messageWith('SQL 17.1', 'SQL 15.2')).toContain('uses SQL 15.2')
  // Another minor version behaves in the same way.
  expect(await messageWith('SQL 17.1', 'SQL 15.4')).toContain('uses SQL 15.4')
  await expect(messageWith('SQL 17.1')).rejects.toThrow(
    'plan.software: this run needs SQL 15.2 for db; available: SQL 17.1',
  )
})

it('a failure of format 1 without a recorded program version replays with the last available one', async () => {
  const { plan, ...recorded } = await recordFailure(using('server', 'library'), { seed: 1 })
  const { software: _, ...old } = plan
  const failure = parseFailure(JSON.stringify({ ...recorded, version: 1, plan: old }))
  const { result } = await replay(failure, using('server', 'library'))
  expect(result.plan.software).toEqual({ db: 'library' })
  expect((await run(using('server', 'library'), { seed: 1 })).plan.software).toEqual({ db: 'server' })
})
