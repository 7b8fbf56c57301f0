import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { run, scenario } from 'seedbed'
import { programs } from 'seedbed/node'

/** Runs one scene of programs/uses-workers.cjs. */
async function played(
  scene: string,
  seed = 1,
): Promise<{ lines: string[]; violations: string[]; digest: string }> {
  const file = fileURLToPath(new URL('programs/uses-workers.cjs', import.meta.url))
  const servers = programs({ app: file }, { args: [scene], restartAfter: 600, mayFail: true })
  const of = scenario({ name: 'workers', servers, duration: 500, checks: [] })
  const { trace, violations, digest } = await run(of, { seed, trace: true })
  const lines = [...trace!].filter(({ kind }) => kind === 'log').map(({ payload }) => String(payload))
  return { lines, violations: violations.map(({ message }) => message), digest }
}

describe('worker threads', () => {
  it('send their messages in an order that the seed decides', async () => {
    const orders = new Set<string>()
    for (let seed = 1; seed <= 12; seed++) orders.add((await played('race', seed)).lines.slice(0, 2).join())
    expect([...orders].sort()).toEqual(['a,b', 'b,a'])
    expect((await played('race')).digest).toBe((await played('race')).digest)
  })

  it('end with their program', async () => {
    const { lines, violations } = await played('exit')
    expect(lines.slice(0, 3)).toEqual(['tick', 'tick', 'exit'])
    expect(lines.filter((line) => line === 'tick')).toHaveLength(
      2 * lines.filter((line) => line === 'exit').length,
    )
    expect(violations).toEqual([])
  })

  it.each([
    ['worker blocks', /called Atomics\.wait \(.*a simulated worker cannot block/],
    ['needs a promise', /called Atomics\.wait \(.*simulated workers run no promises/],
    ['spins', /called Atomics\.load in a loop \(uses-workers\.cjs:\d+\)/],
  ])('refuse a wait that cannot be simulated: %s', async (scene, message) => {
    expect((await played(scene)).violations[0]).toMatch(message)
  })
})
