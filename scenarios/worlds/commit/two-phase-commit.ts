import { adapted } from 'seedbed'
import { Records } from 'seedbed/protocols/atomic-commit'
import { twoPhaseCommit, type TwoPhaseOptions } from 'seedbed/protocols/two-phase-commit'
import { twoPhaseMutants } from '../../../protocols/two-phase-commit/mutants/index.js'
import { explorable, type Explorable } from 'seedbed/explore'
import { commitSizes, commitWorld, variantsOf } from './commit-world.js'

/** Returns the processes of two-phase commit as a model, with the name of the scenario that runs them. */
function twoPhaseWorld(name: string, summary: string, options: Partial<TwoPhaseOptions> = {}): Explorable {
  const process = twoPhaseCommit({ resource: () => new Records(), ...options })
  return explorable({
    name,
    summary,
    parameters: commitSizes,
    variants: variantsOf(
      twoPhaseMutants.filter(({ scenario }) => scenario === name),
      (mistaken, sizes) => commitWorld({ name, process: adapted(process, mistaken), others: 1 }, sizes),
    ),
    model: (sizes) => commitWorld({ name, process, others: 1 }, sizes),
  })
}

const whole =
  'the processes of two-phase commit: one transaction, in every order of messages, timers and crashes'

/** One model for each presumption, and one in which participants ask each other. */
export const twoPhaseWorlds: readonly Explorable[] = [
  twoPhaseWorld('two-phase-commit', whole),
  twoPhaseWorld(
    'two-phase-commit-cooperative',
    'two-phase commit in which participants in doubt also ask each other',
    { cooperative: true },
  ),
  twoPhaseWorld(
    'two-phase-commit-presumed-nothing',
    'two-phase commit in which every outcome is acknowledged and then forgotten',
    { presumes: 'nothing' },
  ),
  twoPhaseWorld(
    'two-phase-commit-presumed-abort',
    'two-phase commit in which an unknown transaction counts as aborted',
    {
      presumes: 'abort',
    },
  ),
  twoPhaseWorld(
    'two-phase-commit-presumed-commit',
    'two-phase commit in which an unknown transaction counts as committed',
    {
      presumes: 'commit',
    },
  ),
]
