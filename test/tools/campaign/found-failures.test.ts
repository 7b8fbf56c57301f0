import type { RunSummary } from 'seedbed/search'
import { expect, it, vi } from 'vitest'
import { FoundFailures } from '../../../src/tools/campaign/found-failures.js'
import type { Job } from '../../../src/tools/cli/run/prepare.js'
import type { Executor } from '../../../src/tools/campaign/threads/tasks.js'

it('a failure is reported as soon as its run ends, even while lower seeds still run', () => {
  const job = { scenario: { name: 'shop' } } as Job
  const listener = { onFound: vi.fn(), onKept: vi.fn(), onShrinking: vi.fn() }
  const found = new FoundFailures(job, {} as Executor, 0, { aborted: false }, listener)
  const violations = [{ check: 'sold-once', message: 'a book was sold twice' }]
  found.look({ seed: 4, verdict: 'pass', violations: [] } as unknown as RunSummary)
  found.look({ seed: 5, verdict: 'fail', violations } as unknown as RunSummary)
  expect(listener.onFound.mock.calls).toEqual([[{ scenario: 'shop', seed: 5, violation: violations[0] }]])
})
