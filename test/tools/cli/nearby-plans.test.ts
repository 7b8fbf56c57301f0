import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ensure, run, scenario } from 'seedbed'
import { failureOf } from 'seedbed/search'
import { expect, onTestFinished, test, vi } from 'vitest'
import { tryNearby } from '../../../src/tools/cli/replay/nearby-plans.js'
import type { StoredFailure } from '../../../src/tools/files/stored-failures.js'

vi.mock(import('../../../src/tools/campaign/shrink-within.js'), async (original) => ({
  ...(await original()),
  shrinkWithin: () => Promise.reject(new Error('interrupted')),
}))

test('a nearby failure has its file before it is shrunk', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'seedbed-nearby-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const wrong = scenario({
    name: 'wrong',
    servers: { count: 1, process: class {} },
    duration: 1,
    checks: [ensure('never', () => false)],
  })
  const failure = failureOf(await run(wrong, { seed: 0, trace: true }), 'wrong')
  const stored = { file: join(folder, 'wrong.json'), failure, reference: { name: 'wrong' } } as StoredFailure

  await expect(tryNearby(stored, { scenario: wrong })).rejects.toThrow('interrupted')
  expect(readdirSync(folder)).toEqual(['wrong.nearby.json'])
})
