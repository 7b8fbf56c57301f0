import type { Violation } from '../../checks/check/index.js'
import type { RunSummary } from '../run/run-result.js'
import { createViolationMatcher } from './shrink/same-violation.js'

/** Failed runs that show the same bug, as far as their violations tell. @public */
export interface FailureKind {
  /** The violation of the first of these runs. */
  readonly violation: Violation
  /** Their seeds, in the order in which they were given. */
  readonly seeds: readonly number[]
}

interface MutableFailureKind extends FailureKind {
  readonly seeds: number[]
  readonly includes: (other: Violation) => boolean
}

/** The maximum number of failure groups per check and source line. Without a limit, each message that contains a name would form its own group. */
const MAX_KINDS_PER_CHECK = 4

/** Groups failed runs by similar violations, one run at a time. Each group (kind) probably shows one bug. @internal */
export class FailureKinds {
  /** The groups of similar failures, in the order in which they first occurred. */
  readonly all: FailureKind[] = []
  private readonly bySource = new Map<string, MutableFailureKind[]>()

  /** Adds a failed run. Returns whether it is the first of its kind. */
  add({ seed, violations: [violation] }: Pick<RunSummary, 'seed' | 'violations'>): boolean {
    const { check, finding, place } = violation
    const source = JSON.stringify([check, place])
    const kinds = this.bySource.get(source) ?? []
    const short = {
      check,
      message: getFirstStatement(finding ?? violation.message),
      ...(finding && { finding }),
    }
    const known = kinds.find((kind) => kind.includes(short)) ?? kinds[MAX_KINDS_PER_CHECK - 1]
    if (known !== undefined) {
      known.seeds.push(seed)
      return false
    }
    const kind = { violation, seeds: [seed], includes: createViolationMatcher(short) }
    this.bySource.set(source, [...kinds, kind])
    this.all.push({ violation, seeds: kind.seeds })
    return true
  }
}

/** Returns the beginning of a message that says what is wrong, without the evidence after a colon or in later sentences. */
export function getFirstStatement(message: string): string {
  const [line] = message.slice(0, 1_000).split('\n', 1)
  // Cut at the first `:`, `;` or `.` after at least four words. The minimum skips prefixes such as `TypeError:` and `n1:`.
  return /^(?:\S+ ){3,}?\S+?(?=[:;.] )/.exec(line)?.[0] ?? line
}

/**
 * Groups failed runs by their first violation. Runs are of one kind if the same check reports them in nearly the same words, and an error
 * comes from the same line. Numbers, quoted text and the evidence after the first statement may differ. Other verdicts are ignored.
 *
 * One bug can break several checks, and several bugs can break one check in the same way. So run the campaign again after each fix.
 *
 * @returns the kinds, in the order in which they first occur
 * @example
 * ```ts
 * import { campaign, groupFailures } from 'seedbed/search'
 * import { mutants, raftElections } from 'seedbed/scenarios'
 * const mutant = mutants.find(({ name }) => name === 'votes-twice')
 * const { failures } = await campaign(raftElections, { seeds: 3, mutant })
 * groupFailures(failures).map(({ violation }) => violation.check) // => ['election-safety']
 * ```
 * @public
 */
export function groupFailures(runs: Iterable<RunSummary>): readonly FailureKind[] {
  const kinds = new FailureKinds()
  for (const run of runs) if (run.verdict === 'fail') kinds.add(run)
  return kinds.all
}
