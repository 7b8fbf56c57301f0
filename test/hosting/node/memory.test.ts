import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { expect, it } from 'vitest'
import { invariant, run, scenario, seconds } from 'seedbed'
import { programs } from 'seedbed/node'

setFlagsFromString('--expose-gc')
const collect = runInNewContext('gc') as () => void

it.each([
  ['resources that a program leaves open', 'leaves-connections.cjs'],
  ['subscriptions, listeners and optimised code of a program', 'leaves-references.cjs'],
])('%s do not keep it in memory', async (_, file) => {
  const lives = new Map<number, WeakRef<object>>()
  const look = invariant<{ exports?: object }>('looks', () => ({ process, incarnation }) => {
    if (process?.exports !== undefined) lives.set(incarnation, new WeakRef(process.exports))
  })
  const leaving = scenario({
    name: 'leaving',
    servers: programs({ leaving: { file: `./programs/${file}`, mayFail: true } }),
    duration: seconds(5),
    checks: [look],
  })
  await run(leaving, { seed: 1 })
  for (let i = 0; i < 4; i++) {
    await new Promise((resolve) => setTimeout(resolve, 10))
    collect()
  }
  expect(lives.size).toBeGreaterThan(3)
  expect([...lives.values()].filter((life) => life.deref() !== undefined)).toHaveLength(0)
})
