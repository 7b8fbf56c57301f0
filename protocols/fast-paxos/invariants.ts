import { type Check, type RunView, type Sometimes } from 'seedbed'
import { readingInvariant } from 'seedbed/protocols/view'
import { type Acceptance, compareBallots } from 'seedbed/protocols/paxos'
import { agreement, majoritiesAnswered, validity } from '../paxos/invariants.js'
import { promisesKept, votesKept } from '../paxos/acceptor-invariants.js'
import { showBallot } from '../paxos/messages.js'
import { WrittenVotes } from '../paxos/paxos-view.js'
import { isFast, same } from './fast-paxos.js'
import { noted } from '../common/noted.js'
import { checkList, guarantee } from '../common/kinds.js'
import { attributed, laterStep, type Step } from '../common/late-findings.js'

/** The voters for a value under a ballot. */
interface Tally {
  readonly vote: Acceptance
  readonly voters: Set<string>
  /** The step of the last vote. */
  step?: Step
}

const show = ({ proposal: { client, id, value }, ballot }: Acceptance): string =>
  `${JSON.stringify(value)} (request ${id} of ${client}) under ballot ${showBallot(ballot)}`

/**
 * Checks that after a value is chosen, by a fast quorum in the fast round or by a majority in another one, all votes in
 * higher rounds are for it ("Fast Paxos", §2.2.1). In each classic round, all votes must be for one value.
 * @internal
 */
export const fastVotesSafe = guarantee(
  readingInvariant('fast-votes-safe', (run: RunView) => {
    const servers = run.nodes.filter(({ role }) => role === 'server').length
    const majority = Math.floor(servers / 2) + 1
    // Any two fast quorums and any majority have an acceptor in common.
    let fastQuorum = majority
    while (2 * fastQuorum + majority <= 2 * servers) fastQuorum++
    const enough = ({ vote }: Tally): number => (isFast(vote.ballot) ? fastQuorum : majority)
    const written = new WrittenVotes()
    const registers = new Map<string, Tally[]>()

    const conflict = (tallies: readonly Tally[], changed: Tally): string | undefined => {
      for (const other of tallies) {
        if (same(other.vote.proposal, changed.vote.proposal)) continue
        const order = compareBallots(other.vote.ballot, changed.vote.ballot)
        const [low, high] = order < 0 ? [other, changed] : [changed, other]
        if (order === 0 ? isFast(low.vote.ballot) : low.voters.size < enough(low)) continue
        const found = `${[...low.voters].join(', ')} have voted for ${show(low.vote)}, and ${[...high.voters].join(', ')} for ${show(high.vote)}`
        return attributed(run, found, laterStep(low.step, high.step))
      }
      return undefined
    }

    return (node): string | void => {
      for (const [register, { accepted: vote, step }] of written.update(node, run)) {
        const tallies = registers.get(register) ?? []
        registers.set(register, tallies)
        let tally = tallies.find(
          (one) =>
            compareBallots(one.vote.ballot, vote.ballot) === 0 && same(one.vote.proposal, vote.proposal),
        )
        if (tally === undefined) tallies.push((tally = { vote, voters: new Set() }))
        tally.voters.add(node.id)
        tally.step = laterStep(tally.step, step)
        const found = conflict(tallies, tally)
        if (found !== undefined) return `of ${register}, ${found}`
      }
    }
  }),
)

/** The safety properties of the paper, for every register. Each must hold after every event. @public */
export const fastPaxosInvariants: readonly Check[] = checkList([
  agreement,
  validity,
  fastVotesSafe,
  promisesKept,
  majoritiesAnswered,
  votesKept,
])

/** States that a campaign of Fast Paxos must reach to test it well. @internal */
export const fastPaxosSometimes: readonly Sometimes[] = [
  noted('a value chosen in the fast round', 'chosen-fast'),
  noted('a collision', 'collision'),
  noted("a proposer went on with another's value", 'value-adopted'),
]
