import type { Plan, RunResult } from 'seedbed'
import { mutants, scenarios } from 'seedbed/scenarios'
import { rerunWithStates } from '../../src/tools/campaign/rerun-with-states.js'

/** Returns the shrunk failure that `seedbed demo` shows. */
export function runDemo(): Promise<RunResult> {
  const subject = scenarios.find(({ name }) => name === 'raft-stale-reads')!
  const mutant = mutants.find(({ name, family }) => family === 'raft' && name === 'reads-without-round')!
  const plan: Plan = {
    faults: [{ at: 100, fault: 'partition', shape: 'custom', groups: [['n1'], ['n2', 'n3', 'n4', 'n5']] }],
    operations: [
      { id: 1, client: 'c3', at: 200, input: { f: 'put', key: 'k0', value: 'a' } },
      { id: 2, client: 'c1', at: 240, input: { f: 'get', key: 'k0' } },
    ],
    duration: 248,
    chanceOf: 2,
    calm: true,
  }
  return rerunWithStates({ scenario: subject, mutant }, { seed: 22, parameters: {}, plan })
}
