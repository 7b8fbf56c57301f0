import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { at, invariant, scenario } from 'seedbed'
import { recordFailure } from 'seedbed/search'
import { assertPasses } from 'seedbed/test'
import { keepRegression, readRegressions } from '../../../src/tools/files/regressions.js'
import { RegressionOwner } from '../../../src/tools/test/regression-owner.js'
import { TestFiles } from '../../../src/tools/test/test-files.js'
import { TimeLimit } from '../../../src/tools/test/time-limit.js'

const crashing = scenario({
  name: 'crashing',
  servers: { count: 2, process: class {} },
  faults: [...[10, 20, 30, 40].map((ms) => at(ms).pause('n2').lasting(5)), at(50).crash('n1')],
  duration: 100,
  checks: [
    invariant(
      'stays-up',
      () =>
        ({ id, up }) =>
          up ? undefined : `${id} went down`,
    ),
  ],
})

describe('a failing test', () => {
  const cwd = process.cwd()
  let file: string
  let printed: string[]
  const fail = () => expect(assertPasses(crashing, { file, report: false })).rejects.toThrow('stays-up')
  const stored = () =>
    readRegressions(file).map(({ shrinking, failure }) => [failure.plan.faults.length, shrinking])

  beforeEach(() => {
    process.chdir(mkdtempSync(join(tmpdir(), 'shrinking-')))
    writeFileSync((file = join(process.cwd(), 'a.test.js')), '')
    writeFileSync('package.json', '{}')
    printed = []
    vi.spyOn(process.stderr, 'write').mockImplementation(
      (text) => printed.push(`${stored().join(' ')}|${String(text)}`) > 0,
    )
  })
  afterEach(() => {
    vi.restoreAllMocks()
    process.chdir(cwd)
    rmSync(join(file, '..'), { recursive: true })
  })

  it('prints the violation and the replay command, and stores the failure, before it starts shrinking', async () => {
    await fail()
    expect(printed[0]).toBe('|seedbed: "crashing": seed 0 violates stays-up: n1 went down\n')
    expect(printed[1]).toMatch(/^5,true\|.*To replay it: /)
    expect(stored()).toEqual([[1, undefined]])
  })

  it('resumes shrinking that timed out in the previous run, and replaces the stored failure', async () => {
    const limit = vi.spyOn(TimeLimit.prototype, 'aborted', 'get').mockImplementation(() => printed.length > 1)
    await fail()
    expect(stored()).toEqual([[5, true]])
    limit.mockRestore()
    await fail()
    expect(stored()).toEqual([[1, undefined]])
  })

  async function storeInterrupted(digest?: string) {
    const failure = await recordFailure(crashing, { seed: 0 })
    keepRegression(file, {
      test: 'crashing',
      shrinking: true,
      failure: { ...failure, digest: digest ?? failure.digest },
    })
    return failure
  }

  it('keeps the whole plan of an interrupted run if the code has changed since', async () => {
    await storeInterrupted('0123456789abcdef')
    await fail()
    expect(stored()).toEqual([[5, undefined]])
  })

  it('restores the plan of an interrupted run if a smaller one is withdrawn', async () => {
    const failure = await storeInterrupted()
    const files = new TestFiles(
      new RegressionOwner(file, 'crashing', crashing, { id: '' }),
      () => undefined,
      true,
    )
    files.resumed = readRegressions(file)[0]
    for (const count of [3, 2]) {
      files.keepForNow(
        { ...failure, plan: { ...failure.plan, faults: failure.plan.faults.slice(-count) } },
        undefined,
      )
      expect(stored()).toEqual([[count, true]])
    }
    files.withdraw()
    expect(stored()).toEqual([[5, true]])
  })
})
