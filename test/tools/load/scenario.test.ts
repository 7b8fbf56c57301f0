import { describe, expect, it } from 'vitest'
import { explorables, mutants, scenarios } from 'seedbed/scenarios'
import { families } from '../../../scenarios/families-by-name.js'
import { explorableNamed, mutantNamed, scenarioNamed } from '../../../scenarios/by-name.js'
import { loadScenario, settings } from '../../../src/tools/load/scenario.js'

it('all scenarios are listed with their folders in scenarios/names.json', async () => {
  const names: Record<string, string> = {}
  for (const [folder, load] of Object.entries(families))
    for (const { name } of (await load()).family.scenarios) names[name] = folder
  await expect(`${JSON.stringify(names, null, 2)}\n`).toMatchFileSnapshot('../../../scenarios/names.json')
})

it('each option that the summary of a scenario advises is valid for it', () => {
  const advised = scenarios.flatMap((scenario) =>
    Array.from(scenario.summary?.matchAll(/--(set|mutant) ([\w=-]+)/g) ?? [], (found) => ({
      scenario,
      found,
    })),
  )
  expect(advised.length).toBeGreaterThan(30)
  for (const {
    scenario,
    found: [, option, value],
  } of advised)
    if (option === 'set') settings(scenario, Object.fromEntries([value.split('=')]))
    else expect(mutants.map(({ name }) => name)).toContain(value)
})

describe('lookup by name on the command line', () => {
  it.each(scenarios.map((scenario) => [scenario.name, scenario] as const))(
    'finds the scenario %s',
    async (name, scenario) => {
      expect(await scenarioNamed(name)).toBe(scenario)
    },
  )

  it("finds each scenario's mutants, even if two protocols use the same mutant name", async () => {
    for (const mutant of mutants) expect(await mutantNamed(mutant.name, mutant.scenario)).toBe(mutant)
  })

  it("prefers a mutant of the scenario's own protocol family", async () => {
    expect(await mutantNamed('half-is-enough', 'paxos-two-majorities')).toMatchObject({
      family: 'paxos',
    })
    expect(await mutantNamed('half-is-enough', 'raft-kv')).toMatchObject({ family: 'raft' })
    expect(await mutantNamed('votes-twice', 'paxos-registers')).toMatchObject({ family: 'raft' })
  })

  it.each(explorables.map((explorable) => [explorable.name, explorable] as const))(
    'finds the model %s',
    async (name, explorable) => {
      expect(await explorableNamed(name)).toBe(explorable)
    },
  )

  it('finds nothing for a partial or unknown name', async () => {
    for (const name of ['raft', 'raft-kvs', 'constructor', ''])
      expect(await scenarioNamed(name)).toBeUndefined()
    expect(await explorableNamed('raft-kv')).toBeUndefined()
    expect(await mutantNamed('constructor', 'raft-kv')).toBeUndefined()
  })
})

it.each([
  ['2pc', 'The scenarios of two-phase-commit are: two-phase-commit, '],
  ['Paxos', 'The scenarios of paxos are: paxos-registers, paxos-two-majorities.'],
  ['circuit-breaker', 'The scenarios of circuit-breaker are: breaker-plain.'],
  ['raft-vk', 'did you mean "raft-kv"?'],
  ['qqqq', 'nor the path of a file. "seedbed list" shows all scenarios.'],
])('the error for the unknown scenario name "%s" suggests no unrelated names', async (name, hint) => {
  await expect(loadScenario({ name }, 'scenario')).rejects.toThrow(hint)
})
