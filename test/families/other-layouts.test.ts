import { describe, expect, it } from 'vitest'
import { createProcess, run, variant, type Env, type Scenario } from 'seedbed'
import { mutants, sagaOrders, streamLateData } from 'seedbed/scenarios'

/** Returns the scenario with its own servers, which `change` may alter before they start. */
function withServers(of: Scenario, change: (create: (env: Env) => any, env: Env) => object): Scenario {
  const { process } = of.options(of.parameters).servers
  return variant(of, { server: (env: Env) => change((given) => createProcess(process, given), env) })
}

const short = { seed: 1, parameters: { seconds: 2 } }

describe('guarantees follow the settings of the servers', () => {
  it.each([250, 1000])('with windows of %i ms', async (size) => {
    const resized = withServers(streamLateData, (create, env) => {
      const task = create(env)
      return env.id === 'windows' ? Object.assign(task, { options: { ...task.options, size } }) : task
    })
    expect((await run(resized, { seed: 1 })).violations).toEqual([])
  })

  it('with a step timeout that some round trips exceed', async () => {
    const hasty = withServers(sagaOrders, (create, env) => {
      const server = create(env)
      return Object.assign(server, { settings: { ...server.settings, stepTimeout: 15 } })
    })
    for (const seed of [1, 2]) expect((await run(hasty, { seed })).violations).toEqual([])
  })

  it('but not with a step timeout that no round trip meets', async () => {
    const { server } = mutants.find(({ name }) => name === 'saga-impatient')!
    const { violations } = await run(variant(sagaOrders, { server }), short)
    expect(violations).toMatchObject([{ check: 'aborted-only-for-cause' }])
  })
})
