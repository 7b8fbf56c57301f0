import type { Mutant, Scenario } from 'seedbed'
import type { Explorable } from 'seedbed/explore'
import type { Family } from '../protocols/family.js'
import { families } from './families-by-name.js'
import names from './names.json' with { type: 'json' }

// The command loads only the protocol or model that it runs. `seedbed/scenarios` loads all of them.

const specifications = () => import('seedbed/protocols/two-phase-commit/specification')

/** Loads models, by the first words of their names. */
const models: Readonly<Record<string, () => Promise<readonly Explorable[]>>> = {
  'tcommit-spec': async () => [(await specifications()).tcommitSpec],
  'two-phase-spec': async () => [(await specifications()).twoPhaseSpec],
  'two-phase-crashes': async () => [(await specifications()).twoPhaseCrashes],
  'paxos-spec': async () => [(await import('seedbed/protocols/paxos/specification')).paxosSpec],
  'single-copy-register': async () => [(await import('./worlds/registers.js')).singleCopyRegister],
  'abd-register': async () => [(await import('./worlds/registers.js')).abdRegisterWorld],
  'paxos-register': async () => [(await import('./worlds/registers.js')).paxosRegister],
  synod: async () => [(await import('./worlds/paxos.js')).synod],
  paxos: async () => [(await import('./worlds/paxos.js')).paxosWorld],
  raft: async () => [(await import('./worlds/raft.js')).raftWorld],
  zab: async () => [(await import('./worlds/zab.js')).zabWorld],
  'two-phase-commit': async () => (await import('./worlds/commit/two-phase-commit.js')).twoPhaseWorlds,
  'three-phase-commit': async () => [(await import('./worlds/commit/three-phase-commit.js')).threePhaseWorld],
  'paxos-commit': async () => [(await import('./worlds/commit/paxos-commit.js')).paxosCommitWorld],
}

/** Returns the scenario with this name, or undefined if there is none. */
export async function scenarioNamed(name: string): Promise<Scenario | undefined> {
  return named((await familyOf(name))?.scenarios, name)
}

/**
 * Returns the mutant with this name. Two families may have mutants with the same name: the family of `scenario` comes first, and
 * in it the mutant that belongs to this scenario.
 */
export async function mutantNamed(name: string, scenario?: string): Promise<Mutant | undefined> {
  const own = scenario === undefined ? undefined : await familyOf(scenario)
  const found = own?.mutants.filter((mutant) => mutant.name === name) ?? []
  if (found.length > 0) return found.find((mutant) => mutant.scenario === scenario) ?? found[0]
  return named((await import('./mutants.js')).mutants, name)
}

/** Returns the mutants of a scenario: those that it reveals come first, then the others of its family. */
export async function mutantsOf(scenario: string): Promise<readonly Mutant[]> {
  const { mutants = [] } = (await familyOf(scenario)) ?? {}
  const reveals = (mutant: Mutant): boolean => mutant.scenario === scenario
  return [...mutants.filter(reveals), ...mutants.filter((mutant) => !reveals(mutant))]
}

/** Returns the model with this name. */
export async function explorableNamed(name: string): Promise<Explorable | undefined> {
  return named(await beginningOf(name, models)?.(), name)
}

/** Returns the name of the protocol or system that has a scenario of the package. The breaker's is in the folder of its gateway. */
export const familyNameOf = (scenario: string): string =>
  scenario === 'breaker-plain' ? 'circuit-breaker' : names[scenario as keyof typeof names].replace(/.*\//, '')

async function familyOf(scenario: string): Promise<Family | undefined> {
  const folder = Object.hasOwn(names, scenario) ? names[scenario as keyof typeof names] : undefined
  return folder === undefined ? undefined : (await families[folder]()).family
}

/** Returns the value of the longest key with which the name begins. Only whole words count. */
function beginningOf<T>(name: string, table: Readonly<Record<string, T>>): T | undefined {
  const keys = Object.keys(table).filter((key) => `${name}-`.startsWith(`${key}-`))
  const [longest] = keys.sort((a, b) => b.length - a.length)
  return longest === undefined ? undefined : table[longest]
}

function named<T extends { readonly name: string }>(all: readonly T[] = [], name: string): T | undefined {
  return all.find((one) => one.name === name)
}
