import { setImmediate } from 'node:timers/promises'
import { afterAll, expect, it } from 'vitest'
import { run, variant, type Env, type Process, type RunResult, type Scenario } from 'seedbed'
import { createProcess } from 'seedbed/kernel'
import { getTraits } from '../../src/runs/scenario/factory-traits.js'
import { explainMissingStates, fewest, keepSeeds, seedsToTry } from './telling-seeds.js'

/** Returns the scenario with servers that report each call of their environment. */
function reporting(scenario: Scenario, report: (call: string) => void): Scenario {
  const { servers } = scenario.options(scenario.parameters)
  const server = (env: Env): Process =>
    createProcess(
      servers.process,
      new Proxy(env, {
        get(target, name: keyof Env) {
          const value = target[name]
          if (typeof value !== 'function') return value
          return (...given: never[]) => {
            report(`${env.id}: ${name}`)
            return (value as (...given: never[]) => unknown).apply(target, given)
          }
        },
      }),
    )
  // The history marks the commands that this trait recognizes.
  const { isOperatorCommand } = getTraits(servers.process)
  return variant(scenario, { server: Object.assign(server, { isOperatorCommand }), conformance: true })
}

/** Runs one seed, and expects that no server uses its environment after the end of the run. */
async function runAlone(scenario: Scenario, seed: number): Promise<RunResult> {
  let over = false
  const afterwards: string[] = []
  const reported = reporting(scenario, (call) => void (over && afterwards.push(call)))
  const alone = await run(reported, { seed })
  over = true
  for (let n = 0; n < 20; n++) await setImmediate()
  expect(afterwards).toEqual([])
  return alone
}

/**
 * Tests each scenario with few runs: two seeds must pass, and one of them must give the same run twice. More stored seeds run only until
 * every required state has been reached. All scenarios but the first have the tag `long`.
 */
export function promises(folder: string, scenarios: readonly Scenario[]): void {
  const kept = new Map<string, readonly number[]>()
  afterAll(() => keepSeeds(kept))

  for (const scenario of scenarios) {
    const { name } = scenario
    const tags = scenario === scenarios[0] ? [] : 'long'
    it(
      `the scenario ${name} passes, reaches its required states, and is deterministic for a seed`,
      { tags },
      async () => {
        const { sometimes = [] } = scenario.options(scenario.parameters)
        const missing = new Set(sometimes.map((state) => state.name))
        const reachedBy = new Map<number, readonly string[]>()
        const judge = (seed: number, { verdict, violations, undecided, reached }: RunResult): void => {
          expect({ seed, verdict, violations, undecided }).toMatchObject({ verdict: 'pass' })
          reachedBy.set(seed, reached)
          for (const state of reached) missing.delete(state)
        }

        const [seed, other, ...more] = seedsToTry(name)
        const alone = await runAlone(scenario, seed)
        const [again, beside] = await Promise.all(
          [seed, other].map((one) =>
            run(scenario, { seed: one, trace: one === seed && scenario === scenarios[0] }),
          ),
        )
        expect(again.plan).toEqual(alone.plan)
        expect(again.digest).toBe(alone.digest)
        expect(again.history).toEqual(alone.history)
        expect(beside.digest).not.toBe(alone.digest)
        judge(seed, again)
        judge(other, beside)
        for (const next of more) {
          if (missing.size === 0) break
          judge(next, await run(scenario, { seed: next }))
        }
        expect([...missing], explainMissingStates(folder, name)).toEqual([])
        kept.set(name, fewest(reachedBy))
      },
    )
  }
}
