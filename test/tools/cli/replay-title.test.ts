import { assert, expect, it, vi } from 'vitest'
import { run, scenario } from 'seedbed'
import { failureOf, replay } from 'seedbed/search'
import { printReplay } from '../../../src/tools/cli/replay/describe-replay.js'

const lines = vi.hoisted((): string[] => [])
vi.mock('../../../src/tools/cli/output/print.js', async (original) => ({
  ...(await original<object>()),
  print: (line = '') => lines.push(line),
}))

const holding = (holds: boolean) =>
  scenario({
    name: 'title',
    servers: { count: 1, process: () => ({ start: () => assert(holds) }) },
    duration: 10,
    checks: [],
  })

it('a replay claims no pass if a search follows it', async () => {
  const failure = failureOf(await run(holding(false), { seed: 0, trace: true }), 'title')
  const again = await replay(failure, holding(true))
  printReplay(failure, again, false, true)
  expect(lines.join('\n')).not.toContain('pass')
  printReplay(failure, again, false, false)
  expect(lines.join('\n')).toContain('passed')
})
