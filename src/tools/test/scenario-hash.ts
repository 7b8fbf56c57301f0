import { createHash } from 'node:crypto'
import type { Scenario } from 'seedbed'
import { OuterStateSnapshot } from '../../runs/search/reflection/outer-state.js'

const computeShortHash = (value: unknown): string =>
  createHash('sha256')
    .update(JSON.stringify(value, (_, one: unknown) => (typeof one === 'bigint' ? String(one) : one)))
    .digest('hex')
    .slice(0, 6)

/** Identifies a scenario independently of its name, by two hashes: one of the faults that it must tolerate, and one of its code. */
export function hashScenario(scenario: Scenario): string {
  const { faults, faultModel, story } = scenario.options(scenario.parameters)
  const outer = OuterStateSnapshot.earliest(scenario)
  const script = Object.values(story ?? {}).map(String)
  const claims = [typeof faults === 'function' ? faults.open : faults, faultModel, script]
  const values = outer?.values().filter(([name]) => name !== '.name')
  return `${computeShortHash(claims)}-${computeShortHash([outer?.sources(), values])}`
}
