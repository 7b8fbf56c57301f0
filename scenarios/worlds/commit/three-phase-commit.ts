import { adapted, type ProcessFactory } from 'seedbed'
import { Records } from 'seedbed/protocols/atomic-commit'
import { threePhaseCommit } from 'seedbed/protocols/three-phase-commit'
import { threePhaseMutants } from '../../../protocols/three-phase-commit/mutants.js'
import { explorable, type ModelVariant, type Sizes } from 'seedbed/explore'
import { type CommitSize, commitSizes, commitWorld, variantsOf } from './commit-world.js'

const name = 'three-phase-commit'

const correct = threePhaseCommit({ resource: () => new Records() })

/** Returns a world in which messages are always faster than timers. The protocol assumes this of the network. */
const inTime = (mistaken: ProcessFactory | undefined, sizes: Sizes<CommitSize>) =>
  commitWorld(
    {
      name,
      process: adapted(correct, mistaken),
      others: 1,
      timing: 'synchronous',
      timers: { 'terminate/*': {} },
    },
    sizes,
  )

/** The correct processes in a network that breaks this assumption: a message may take longer than a timer. */
const timeoutTooShort: ModelVariant<CommitSize> = {
  name: 'timeout-too-short',
  summary: threePhaseMutants.find((mutant) => mutant.name === 'timeout-too-short')!.summary,
  violates: 'deciders-agree',
  parameters: { patience: 1, inquiries: 1 },
  model: (sizes) => commitWorld({ name, process: correct, others: 1, timers: { 'terminate/*': {} } }, sizes),
}

/** The processes of three-phase commit. No timer fires before all messages have arrived. */
export const threePhaseWorld = explorable({
  name,
  summary:
    'the processes of three-phase commit: one transaction, messages faster than timers, crashes anywhere',
  parameters: commitSizes,
  variants: [timeoutTooShort, ...variantsOf(threePhaseMutants, inTime)],
  model: (sizes) => inTime(undefined, sizes),
})
