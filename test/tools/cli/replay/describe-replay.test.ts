import { assert, expect, it, vi } from 'vitest'
import { run, scenario } from 'seedbed'
import { failureOf, replay } from 'seedbed/search'
import { printReplay } from '../../../../src/tools/cli/replay/describe-replay.js'

const holding = (holds: boolean) =>
  scenario({
    name: 'title',
    servers: { count: 1, process: () => ({ start: () => assert(holds) }) },
    duration: 10,
    checks: [],
  })

it('replay does not print "passed" if a search of similar plans is still to follow', async () => {
  const failure = failureOf(await run(holding(false), { seed: 0, trace: true }), 'title')
  const again = await replay(failure, holding(true))
  const printed = (goesOn: boolean): string => {
    const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true)
    printReplay(failure, again, false, goesOn)
    const text = write.mock.calls.map(([chunk]) => String(chunk)).join('')
    write.mockRestore()
    return text
  }
  expect(printed(true)).not.toMatch(/passed|checks pass/)
  expect(printed(false)).toContain('passed')
})
