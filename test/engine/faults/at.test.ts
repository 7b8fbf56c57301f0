import { describe, expect, it } from 'vitest'
import { at, run, scenario, type ScenarioOptions } from 'seedbed'
import { combine, type Nemesis, onlyFaults, readFaults } from 'seedbed/faults'

const runWith = (parts: Partial<ScenarioOptions>) =>
  run(
    scenario({ name: 'idle', servers: { count: 3, process: class {} }, duration: 100, checks: [], ...parts }),
    { seed: 0 },
  )

const node = 'n1'
const ofMachines = [
  at(10).fault('exit', { node }),
  at(10).fault('stop', { node, grace: 10 }),
  at(10).fault('reset-connections', { node }),
  at(10).fault('refuse-connections', { node }),
  at(10).fault('dns-failure', { node }),
  at(10).fault('new-address', { node }),
  at(10).fault('bad-certificate', { node, problem: 'expired' }),
]
const others = [at(10).fault('new-disk', { node }), at(10).twins(node, ['n2'], ['n3'])]

describe('a fault scheduled with at()', () => {
  it.each([...ofMachines, ...others])(
    'is injected in a scenario without a fault model: $fault',
    async (fault) => {
      expect((await runWith({ faults: [fault] })).faults[fault.fault].injected).toBe(1)
    },
  )

  it.each(ofMachines)(
    'of the machine-level kind $fault is injected even if the fault model excludes it',
    async (fault) => {
      const { faults, outsideModel } = await runWith({ faults: [fault], faultModel: onlyFaults('loss') })
      expect(faults[fault.fault].injected).toBe(1)
      expect(outsideModel).toEqual([fault.fault])
    },
  )

  it.each(others)(
    'of the kind $fault is rejected with a hint if the fault model excludes it',
    async (fault) => {
      await expect(runWith({ faults: [fault], faultModel: onlyFaults('loss') })).rejects.toThrow(
        "name it in the scenario's faultModel",
      )
    },
  )

  it('may name a group as the client of a connection', () => {
    const nodes = { servers: ['db', 'web1', 'web2'], clients: [], groups: { web: ['web1', 'web2'] } }
    expect(
      readFaults([at(10).fault('close-connections', { node: 'db', client: 'web' })], nodes, 100),
    ).toEqual([
      { fault: 'close-connections', at: 10, node: 'db', client: 'web1' },
      { fault: 'close-connections', at: 10, node: 'db', client: 'web2' },
    ])
  })

  it('is plain data in the plan, also if a nemesis returns it', async () => {
    const own = (() => [at(10).crash(node)]) as unknown as Nemesis
    for (const faults of [own, combine([own])])
      expect((await runWith({ faults })).plan.faults[0].until).toBeUndefined()
  })
})
