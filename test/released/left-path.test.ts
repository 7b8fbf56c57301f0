import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { mutants, scenarios } from 'seedbed/scenarios'
import { parseFailure } from 'seedbed/search'
import { searchNearby } from '../../src/runs/search/nearby/search.js'
import { expect, it, onTestFinished, vi } from 'vitest'
import { replayFile } from '../../src/tools/cli/replay/replay-file.js'
import { forwardKnown } from '../../src/tools/cli/supervised/known.js'
import { version } from '../../src/tools/system/own-package.js'

const read = (path: string) => parseFailure(readFileSync(new URL(path, import.meta.url), 'utf8'))

/** Writes a failure whose plan passes, and captures stdout. */
function leavingItsPath(writtenBy?: string) {
  const folder = mkdtempSync(join(tmpdir(), 'seedbed-left-'))
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true)
  onTestFinished(() => (write.mockRestore(), rmSync(folder, { recursive: true })))
  const failure = read('failures/two-phase-commit-majority-suffices-seed-1.json')
  const plan = { faults: [], operations: [], probes: false }
  writeFileSync(join(folder, 'old.json'), JSON.stringify({ ...failure, writtenBy, plan }))
  return { folder, write }
}

it.each([
  { writtenBy: undefined, exit: 1, says: /an earlier seedbed wrote .* proves no fix.* still fails/s },
  { writtenBy: '0.9.0', exit: 1, says: /seedbed 0\.9\.0 wrote .* still fails/s },
  { writtenBy: version(), exit: 0, says: /now all checks pass.*--nearby/s },
])('a run that leaves the path of version $writtenBy exits with $exit', async ({ writtenBy, exit, says }) => {
  const { folder, write } = leavingItsPath(writtenBy)
  expect(await replayFile(join(folder, 'old.json'), {})).toBe(exit)
  expect(write.mock.calls.join('')).toMatch(says)
  if (exit === 1)
    expect(JSON.parse(readFileSync(join(folder, 'old.nearby.json'), 'utf8')).writtenBy).toBe(version())
})

it('--json has an object for Ctrl-C at each stage of that search', async () => {
  const { folder } = leavingItsPath()
  const interim: unknown[] = []
  forwardKnown(({ text, exit }) => interim.push([exit, text && JSON.parse(text)]))
  onTestFinished(() => forwardKnown(() => undefined))
  await replayFile(join(folder, 'old.json'), { json: true })
  expect(interim).toMatchObject([
    [130, { interrupted: true }],
    [130, { interrupted: true }],
    [
      1,
      { interrupted: true, nearby: { answer: 'fails', failure: { file: join(folder, 'old.nearby.json') } } },
    ],
    // The command prints its result itself.
    [1, ''],
  ])
})

// 22554bad wrote these files. Today, Multi-Paxos takes a snapshot after each change of its members.
it.for(['new-acceptors-unasked', 'proposes-beyond-window'])(
  'a plan near the released failure of %s violates its check',
  async (name) => {
    const failure = read(`left-path/${name}.json`)
    const scenario = scenarios.find((one) => one.name === failure.scenario)!
    const { failed } = await searchNearby(
      failure,
      scenario,
      mutants.find((one) => one.name === name),
      { isDeep: true },
    )
    expect(failed?.violations[0].check).toBe(failure.violation.check)
  },
)
