import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { run, type RunResult } from 'seedbed'
import { bank, mutants, raftKv, raftLateReplies } from 'seedbed/scenarios'
import { selectHistoryChecker, checkHistoryFile } from '../../../../src/tools/cli/check/check-files.js'
import { writeHistory } from '../../../../src/tools/cli/run/write-history.js'

const folder = mkdtempSync(join(tmpdir(), 'seedbed-written-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

async function verdictOf(result: RunResult, name: string, model: string): Promise<string> {
  const file = join(folder, name)
  writeHistory(file, result)
  return (await checkHistoryFile(selectHistoryChecker({ model }), file, { model })).verdict
}

it.each(['edn', 'json', 'jsonl'])(
  'a key-value history exported as .%s gets the same verdict from seedbed check as its run',
  async (ending) => {
    const mutant = mutants.find(({ name }) => name === 'applies-retries-again')
    expect(await verdictOf(await run(raftKv, { seed: 1 }), `ok.${ending}`, 'kv')).toBe('ok')
    let stale: RunResult
    let seed = 0
    do stale = await run(raftKv, { seed: seed++, mutant })
    while (stale.violations[0]?.check !== 'linearizable')
    expect(await verdictOf(stale, `stale.${ending}`, 'kv')).toBe('violation')
  },
)

it('the exported transaction history of a passing run passes seedbed check', async () => {
  expect(await verdictOf(await run(bank, { seed: 1 }), 'bank.edn', 'list-append')).toBe('ok')
})

it('an exported history gives a client a new process number after an unknown outcome', async () => {
  const result = await run(raftLateReplies, { seed: 1 })
  writeHistory(join(folder, 'all.json'), result)
  const events = JSON.parse(readFileSync(join(folder, 'all.json'), 'utf8')) as {
    process: number
    type: string
  }[]
  const gone = new Set<number>()
  for (const { process, type } of events) {
    expect(gone).not.toContain(process)
    if (type === 'info') gone.add(process)
  }
  expect(gone.size).toBeGreaterThan(0)
})
