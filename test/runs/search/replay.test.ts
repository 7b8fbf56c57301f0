// @module-tag long
import { expect, it } from 'vitest'
import { invariant, run, scenario } from 'seedbed'
import { failureOf, replay } from 'seedbed/search'

it('replay reproduces the recorded violation even if a newly added check fails first', async () => {
  const downAt = (name: string, node: string) =>
    invariant(
      name,
      () =>
        ({ id, up }) =>
          id === node && !up ? `${id} is down` : undefined,
    )
  const crashing = (...checks: ReturnType<typeof downAt>[]) =>
    scenario({
      name: 'crashing',
      servers: { count: 3, process: class {} },
      faults: ['n1', 'n2'].map((node, i) => ({ fault: 'crash' as const, node, at: 10 + i })),
      duration: 100,
      checks,
    })
  const failure = failureOf(await run(crashing(downAt('old', 'n2')), { seed: 0, trace: true }), 'crashing')
  const again = await replay(failure, crashing(downAt('new', 'n1'), downAt('old', 'n2')))
  expect(again).toMatchObject({
    reproduced: true,
    later: { check: 'old' },
    result: { violations: [{ check: 'new' }] },
  })
  const fixed = await replay(failure, crashing(downAt('new', 'n1'), downAt('old', 'n3')))
  expect(fixed.reproduced).toBe(false)
})
