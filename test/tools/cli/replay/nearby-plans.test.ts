import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ensure, run, scenario } from 'seedbed'
import { failureOf } from 'seedbed/search'
import { expect, onTestFinished, test } from 'vitest'
import { tryNearbyPlans } from '../../../../src/tools/cli/replay/nearby-plans.js'
import type { StoredFailure } from '../../../../src/tools/files/stored-failures.js'

test('replay --nearby writes the file of a new failure before shrinking it', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'seedbed-nearby-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  let hadFile = false
  const never = (): boolean => ((hadFile ||= existsSync(join(folder, 'wrong.nearby.json'))), false)
  const wrong = scenario({
    name: 'wrong',
    servers: { count: 1, process: class {} },
    duration: 1,
    checks: [ensure('never', never)],
  })
  const failure = failureOf(await run(wrong, { seed: 0, trace: true }), 'wrong')
  const stored = { file: join(folder, 'wrong.json'), failure, reference: { name: 'wrong' } } as StoredFailure

  const nothing = () => Promise.resolve(undefined)
  await tryNearbyPlans(stored, { scenario: wrong, accepted: nothing, runFirst: nothing }, { records: true })
  expect(hadFile).toBe(true)
})
