import type { Mutant, Parameters, Scenario } from 'seedbed'
import type { Strategy } from 'seedbed/search'

/** Everything that determines a run, except its seed. */
export interface CodeUnderTest {
  readonly scenario: Scenario
  readonly mutant?: Mutant
  readonly parameters: Parameters
  readonly strategy: Strategy | string
}
