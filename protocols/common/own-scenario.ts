import {
  scenario,
  type Parameters,
  type ParametricScenario,
  type PlainScenario,
  type Scenario,
  type ScenarioOptions,
} from 'seedbed'
import { OWN_FILES } from './own-files.js'

/**
 * Defines a scenario of our own classes: all conformance rules judge them, and they must reach all states. Servers that replace them must
 * reach only the states that are marked with `guarantee`.
 */
export function ownScenario<const P extends Parameters>(
  definition: PlainScenario | ParametricScenario<P>,
): Scenario {
  if (!('build' in definition)) return scenario(own(definition))
  return scenario({ ...definition, build: (parameters: P) => own(definition.build(parameters)) })
}

/**
 * Returns `ownScenario` for a family whose guarantees read disks. These guarantees do not judge servers that use only other files.
 */
export function ownScenarioOf(family: keyof typeof OWN_FILES): typeof ownScenario {
  const ownFiles = new RegExp(`^(${OWN_FILES[family]})$`)
  return (definition) =>
    ownScenario(
      'build' in definition
        ? { ...definition, build: (parameters) => ({ ...definition.build(parameters), ownFiles }) }
        : { ...definition, ownFiles },
    )
}

function own<T extends ScenarioOptions>(parts: T): T {
  const sometimes = (parts.sometimes ?? []).map((state) => ({ kind: 'conformance', ...state }))
  return { ...parts, conformance: true, sometimes }
}
