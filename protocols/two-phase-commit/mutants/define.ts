import type { Records } from 'seedbed/protocols/atomic-commit'
import { twoPhaseCommit, type TwoPhaseClasses } from '../two-phase-commit.js'
import { mutantsOf } from '../../common/mutants-of.js'

/**
 * Creates a mutant of two-phase commit: the servers of its scenario (default: `two-phase-commit`), with a mistake in one
 * of their classes, or in their records.
 */
export const mutant = mutantsOf(
  'two-phase-commit',
  'two-phase-commit',
  (classes: TwoPhaseClasses, records?: typeof Records) =>
    twoPhaseCommit.with(classes, records && { resource: () => new records() }),
)
