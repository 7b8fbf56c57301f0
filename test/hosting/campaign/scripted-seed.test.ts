import { at, run, scenario } from 'seedbed'
import { programs } from 'seedbed/node'
import { expect, it } from 'vitest'
import type { CampaignContext } from '../../../src/tools/campaign/job.js'
import { checkForVacuousPass } from '../../../src/tools/campaign/smoke-test.js'

it.each([
  ['works with them', 'pass', 200, ''],
  ['ends with an error all the same', 'fail', 200, '1'],
  ['gets only errors', 'fail', 500, ''],
])('a seed whose program needs its written faults, and %s: %s', async (_, verdict, status, BROKEN) => {
  const scripted = scenario({
    name: 'scripted',
    servers: programs({
      app: { file: '../node/programs/moody.cjs', args: [JSON.stringify({ port: 80, status })] },
      test: {
        file: '../node/programs/expects-reset.cjs',
        env: { BROKEN },
        restartAfter: Infinity,
        mayExit: true,
      },
    }),
    ...{ faults: [at(500).fault('reset-connections', { node: 'app' })], duration: 1000, checks: [] },
  })
  const seed = await run(scripted, { seed: 0, quiet: true })
  expect(seed.verdict).toBe('pass')
  const job = { code: { scenario: scripted, parameters: {} }, listener: {} } as CampaignContext
  expect((await checkForVacuousPass(job, seed)).result.verdict).toBe(verdict)
})
