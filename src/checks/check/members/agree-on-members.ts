import { formatValue } from '../../../engine/input/index.js'
import { wrapDataCallback, UnusableCheck, InvalidReturnValue } from '../return-values.js'
import { type Check, type NodeView, PASS, type RunView } from '../check.js'
import { canJudge } from '../check-coverage.js'
import { DefinitionSite } from '../definition-site.js'
import { isCollection, formatShortList } from '../values.js'
import {
  formatTimeSinceFaults,
  listConnectedMembers,
  type MemberOptions,
  selectMembers,
  findUndecidedResult,
  getMemberState,
  parseMemberTimeLimit,
} from './members.js'
import type { DeferredCall, FromScenario, NoCall } from '../inference.js'

const CHECK_NAME = 'agree-on-members'
const EXPECTED_RETURN_VALUE = 'an array or a Set of member names, such as ["n1", "n3"]'

/** @hidden See `DeferredCall`. */
export function agreeOnMembers<_>(...none: NoCall): DeferredCall
/**
 * Checks that membership lists converge `within` ms after the last effect of a fault. Each member must name all members that it can reach, and no member
 * that is down. It may name itself, and members that are still cut off.
 *
 * A member that has restarted or was paused must be named again. To prevent a vacuous pass, some member's list must lack another member
 * in at least one run.
 *
 * @param alive - gets a member's state (the result of the cluster's `view` option, or the process). Returns the names of the members
 * that it considers alive, such as `n2`
 * @throws InputError for an invalid option
 *
 * @example
 * ```ts
 * import { agreeOnMembers } from 'seedbed/check'
 * agreeOnMembers(({ peers }) => peers.filter(({ isUp }) => isUp).map(({ name }) => name)).name // => 'agree-on-members'
 * ```
 * @public
 */
export function agreeOnMembers<S = any>(
  alive: (state: S) => Iterable<string>,
  options?: MemberOptions,
): Check<FromScenario<'state', S>>
export function agreeOnMembers<S>(alive: (state: S) => Iterable<string>, options: MemberOptions = {}): Check {
  const within = parseMemberTimeLimit('agreeOnMembers', alive, '({ peers }) => peers', options)
  const ask = wrapDataCallback(alive, EXPECTED_RETURN_VALUE)

  function namesAt(member: NodeView, { nodes }: RunView): readonly string[] {
    const answer = ask(getMemberState(member) as S)
    if (!isCollection(answer)) throw new InvalidReturnValue(answer, EXPECTED_RETURN_VALUE)
    const names = [...answer]
    const unknown = names.findIndex((name) => !nodes.some(({ id }) => id === name))
    if (unknown === -1) return names
    throw new UnusableCheck(
      `returned ${formatValue(names[unknown])} for ${member.id}, which is no node; expected ${EXPECTED_RETURN_VALUE}`,
    )
  }

  const gap = canJudge(CHECK_NAME, 'a list that lacks a member', (run) => {
    const members = selectMembers(run, options)
    return {
      changed(node) {
        const names = members.includes(node) && getMemberState(node) !== undefined && namesAt(node, run)
        return names && members.some((other) => other !== node && !names.includes(other.id))
      },
    }
  })

  function mistakesOf(member: NodeView, run: RunView, members: readonly NodeView[]): string[] {
    const names = namesAt(member, run)
    const missing = listConnectedMembers(run, members).filter(
      (other) => other !== member && !names.includes(other.id),
    )
    const dead = members.filter(({ id, up }) => !up && names.includes(id))
    const text = (some: readonly NodeView[]): string => formatShortList(some.map(({ id }) => id))
    return [
      ...(missing.length > 0 ? [`${member.id} does not know that these are alive: ${text(missing)}`] : []),
      ...(dead.length > 0 ? [`${member.id} does not know that these are down: ${text(dead)}`] : []),
    ]
  }

  return {
    name: CHECK_NAME,
    origin: new DefinitionSite(alive),
    readsNodes: true,
    // Never ends the recovery phase early: the membership lists could agree only because nobody has noticed a fault yet.
    fairPhase: within,
    sharesPhase: true,
    reaches: [gap],
    monitor(run) {
      const members = selectMembers(run, options)
      return {
        end() {
          const obstacle = findUndecidedResult(CHECK_NAME, run, members)
          if (obstacle !== undefined) return obstacle
          const mistakes = listConnectedMembers(run, members).flatMap((member) =>
            mistakesOf(member, run, members),
          )
          if (mistakes.length === 0) return PASS
          return {
            verdict: 'fail',
            message: [
              `the lists of members were still incorrect ${formatTimeSinceFaults(run)}`,
              ...mistakes.slice(0, 5),
            ].join('\n'),
          }
        },
      }
    },
  }
}
