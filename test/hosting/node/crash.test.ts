import { beforeAll, describe, expect, it } from 'vitest'
import { at, run, scenario, seconds, type Fault } from 'seedbed'
import { client, programs } from 'seedbed/node'

/** What a program finds of its past, asked after it has ended or crashed at 500 ms. */
async function found(
  node: 'first' | 'second',
  how: 'exit' | 'crash' | 'nothing',
): Promise<Record<string, unknown>> {
  const faults: Fault[] = how === 'crash' ? [at(500).crash('first').until(600)] : []
  const asked = [
    { at: 100, input: 'http://first/remember' },
    { at: 500, input: how === 'exit' ? 'http://first/exit' : 'http://second/' },
    { at: 3000, input: `http://${node}/` },
  ]
  const of = scenario({
    name: 'memories',
    servers: programs(
      { first: './programs/crash-memories.cjs', second: './programs/crash-memories.cjs' },
      { files: { '/etc/given': 'as it was given' } },
    ),
    clients: {
      count: 1,
      // A connection that was kept may have died with its other end.
      process: client(async (url: string) => (await fetch(url).catch(() => fetch(url))).json()),
      workload: { draw: () => asked, probe: () => 'http://second/' },
    },
    faults,
    duration: seconds(5),
    checks: [],
  })
  const { history, violations } = await run(of, { seed: 1 })
  expect(violations).toEqual([])
  return history.find(({ invoked }) => invoked === 3000)!.output as Record<string, unknown>
}

const memories = {
  'variables of modules': 'module',
  'what was put on the global object': 'global',
  'what was changed in modules of Node': 'patched',
  'open connections': 'connections',
  'files that were written': 'written',
  'files that were flushed': 'flushed',
  'files that the machine was given': 'given',
}

describe.each([
  [
    'lives on',
    'first',
    'nothing',
    ['module', 'global', 'patched', 'connections', 'written', 'flushed', 'given'],
  ],
  ['has exited and was started again', 'first', 'exit', ['written', 'flushed', 'given']],
  ['has crashed with its machine', 'first', 'crash', ['flushed', 'given']],
  ['is a neighbour', 'second', 'nothing', ['given']],
] as const)('a program that %s', (_, node, how, there) => {
  let now: Record<string, unknown>
  beforeAll(async () => {
    now = await found(node, how)
  })

  it.each(Object.entries(memories))('%s', (_what, name) => {
    expect(now[name]).toBe(there.includes(name as never))
  })
})
