import { expect, it } from 'vitest'
import { at, type Env, nemesis, run, scenario } from 'seedbed'
import { defaultFaultModel } from 'seedbed/faults'
import { campaign } from 'seedbed/search'

/** Fails if a clock has run more than 1 % fast or slow between two events. */
const withClocks = (limits: object) =>
  scenario({
    name: 'clocks',
    servers: {
      count: 2,
      process: (env: Env) => ({ start: () => env.setTimer('t', 50), timeout: () => env.setTimer('t', 50) }),
    },
    faults: nemesis({ only: ['clock-drift'] }),
    faultModel: { ...defaultFaultModel, ...limits },
    duration: 2000,
    checks: [
      {
        name: 'in-time',
        monitor(view) {
          const last = new Map<string, [number, number]>()
          return {
            changed(node) {
              const [[then, own], now] = [last.get(node.id) ?? [0, 0], view.now()]
              last.set(node.id, [now, node.monotonic!()])
              return Math.abs(node.monotonic!() - own - (now - then)) > 0.01 * (now - then) + 0.01
                ? 'too fast or slow'
                : undefined
            },
          }
        },
      },
    ],
  })

it('mostDrift bounds the clock drift in a campaign, and generated drifts come close to the bound', async () => {
  const within = await campaign(withClocks({ mostDrift: 0.01 }), { seeds: 40 })
  expect([within.passed, within.faults['clock-drift'].effective > 100]).toEqual([40, true])
  expect((await campaign(withClocks({ mostDrift: 0.012 }), { seeds: 40 })).failed).toBeGreaterThan(10)
})

it('a plan whose clock drift exceeds mostDrift is rejected unless outsideModel is set', async () => {
  const plan = { faults: [at(1).fault('clock-drift', { node: 'n1', rate: 1.02 }).until(9)], operations: [] }
  const of = withClocks({ mostDrift: 0.01 })
  await expect(run(of, { seed: 1, plan })).rejects.toThrow(
    'faults[0].rate must be within 0.01 of 1, but got 1.02',
  )
  expect((await run(of, { seed: 1, plan, outsideModel: true })).outsideModel).toEqual(['clock-drift'])
})

it('an invalid or misspelt mostDrift is rejected', () => {
  expect(() => withClocks({ mostDrift: 1.01 })).toThrow('such as 0.01 for 1 %')
  expect(() => withClocks({ maxDrift: 0.01 })).toThrow('did you mean "mostDrift"')
})
