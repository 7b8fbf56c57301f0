import {
  scenario,
  type Parameters,
  type ParametricScenario,
  type PlainScenario,
  type ScenarioOptions,
} from 'seedbed'
import { OWN_FILES } from './own-files.js'

/**
 * Defines a scenario of our own classes: all conformance rules judge them, and they must reach all states. Servers that replace them must
 * reach only the states that are marked with `guarantee`.
 */
export const ownScenario = definer({})

/**
 * Returns `ownScenario` for a family whose guarantees read disks. These guarantees do not judge servers that use only other files.
 */
export function ownScenarioOf(family: keyof typeof OWN_FILES): typeof ownScenario {
  return definer({ ownFiles: new RegExp(`^(${OWN_FILES[family]})$`) })
}

function definer(more: Pick<ScenarioOptions, 'ownFiles'>): typeof scenario {
  return (given: unknown) => {
    const definition = given as PlainScenario | ParametricScenario<Parameters>
    if (!('build' in definition)) return scenario(own({ ...definition, ...more }))
    return scenario({
      ...definition,
      build: (parameters) => own({ ...definition.build(parameters), ...more }),
    })
  }
}

function own<T extends ScenarioOptions>(parts: T): T {
  const sometimes = (parts.sometimes ?? []).map((state) => ({ kind: 'conformance', ...state }))
  return { ...parts, conformance: true, listsAllChecks: true, sometimes }
}
