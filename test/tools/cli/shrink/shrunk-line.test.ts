import { afterEach, expect, it, vi } from 'vitest'
import { ShrinkProgressDisplay } from '../../../../src/tools/cli/shrink/shrunk-line.js'

afterEach(() => {
  vi.restoreAllMocks()
})

it('without a terminal, shrinking prints its progress at most every ten seconds', () => {
  let now = 0
  vi.spyOn(performance, 'now').mockImplementation(() => now)
  const written: unknown[] = []
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => written.push(text) > 0)
  const terminal = Object.getOwnPropertyDescriptor(process.stderr, 'isTTY')
  Object.defineProperty(process.stderr, 'isTTY', { value: false, configurable: true })
  const shrinking = new ShrinkProgressDisplay()
  for (let runs = 1; runs <= 25; runs++) {
    now = 1_000 * runs
    shrinking.show({ runs, size: { faults: 1, operations: 40 - runs, decisions: 0 } })
  }
  if (terminal === undefined) delete (process.stderr as { isTTY?: boolean }).isTTY
  else Object.defineProperty(process.stderr, 'isTTY', terminal)
  expect(written).toEqual([
    'shrinking · 10 runs · 1 fault, 30 operations\n',
    'shrinking · 20 runs · 1 fault, 20 operations\n',
  ])
})
