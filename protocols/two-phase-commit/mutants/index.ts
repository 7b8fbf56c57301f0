import type { Mutant } from 'seedbed'
import { coordinatorMutants } from './coordinators.js'
import { participantMutants } from './participants.js'
import { presumptionMutants } from './presumptions.js'

/** Known bugs in two-phase commit. Each mutant changes a few lines. @internal */
export const twoPhaseMutants: readonly Mutant[] = [
  ...coordinatorMutants,
  ...participantMutants,
  ...presumptionMutants,
]
