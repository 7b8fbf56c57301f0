import { describe, expect, it } from 'vitest'
import { at, run, services, variant } from 'seedbed'
import { controllerManager, NodeLifecycle, rollingLimits } from 'seedbed/protocols/orchestrator'
import { orchestratorMutants } from '../mutants.js'
import { keptFailures } from '../../../test/families/kept-failures.js'
import { orchestratorControlPlaneOutage, orchestratorTimeTravel } from '../scenarios/index.js'

describe('a rolling update', () => {
  it.each([
    [{ replicas: 1 }, 1, 0],
    [{ replicas: 3 }, 1, 0],
    [{ replicas: 4 }, 1, 1],
    [{ replicas: 10 }, 3, 2],
    // The only pod is deleted before its successor starts: an outage.
    [{ replicas: 1, maxSurge: 0 }, 0, 1],
  ])('of %o has a surge of %i, and %i pods may be unavailable', (deployment, surge, unavailable) => {
    expect(rollingLimits(deployment)).toEqual({ surge, unavailable })
  })
})

describe('an operator that deletes by name', () => {
  it('deletes no volume in use if its first read is current', async () => {
    const mutant = orchestratorMutants.find(({ name }) => name === 'deletes-by-name')!
    const { seed, plan } = keptFailures('orchestrator').find((failure) => failure.mutant === mutant.name)!
    const violated = async (firstRead: string) => {
      const { violations } = await run(orchestratorTimeTravel, {
        seed,
        plan,
        mutant,
        parameters: { firstRead },
      })
      return violations.map(({ check }) => check)
    }
    expect(await violated('any')).toContain('live-volumes-are-kept')
    expect(await violated('current')).toEqual([])
  })
})

describe('a machine that is down for long', () => {
  const plan = { faults: [at(60_000).crash('node-1').until(600_000)], operations: [], duration: 600_000 }

  it('loses its pods, and a controller that keeps them is found', async () => {
    class NeverEvicts extends NodeLifecycle {
      protected override async evict(): Promise<void> {}
    }
    const keeps = controllerManager.with({ lifecycle: NeverEvicts })
    const keeping = variant(orchestratorControlPlaneOutage, {
      conformance: true,
      name: 'never-evicts',
      server: services.with({ 'controllers-1': keeps, 'controllers-2': keeps }),
    })
    const correct = await run(orchestratorControlPlaneOutage, { seed: 1, plan })
    expect(correct.violations).toEqual([])
    const { violations } = await run(keeping, { seed: 1, plan })
    expect(violations.map(({ check }) => check)).toEqual(['silent-machines-are-left'])
  })
})
