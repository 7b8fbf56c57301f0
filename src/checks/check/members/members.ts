/** Finds the cluster members of a run and their states, for `oneLeader`, `agreeOnMembers`, `reachesAll` and `sameState`. */
import { invalidArgument, unknownWord } from '../../../engine/input/index.js'
import { UnusableCheck } from '../return-values.js'
import { optionWhere, parseOptions, type OptionRule } from '../../../engine/input/parse-options.js'
import type { CheckResult, NodeView, RunView } from '../check.js'
import { isHosted } from '../../../engine/kernel/member-state.js'

export interface MemberOptions {
  /** The names of the members, or `client` for all clients. Default: the members of a `cluster`, or else all servers. */
  readonly among?: readonly string[] | 'client'
  /** The time limit for members to recover after the faults, ms. Default: 30,000. */
  readonly within?: number
}

export const MEMBER_OPTION_RULES: Record<keyof MemberOptions, OptionRule> = {
  among: optionWhere(
    'a non-empty array of node names, or "client"',
    (value) => value === 'client' || (Array.isArray(value) && value.length > 0),
  ),
  within: optionWhere(
    'a positive number of milliseconds',
    (value) => typeof value === 'number' && value > 0 && value < Infinity,
  ),
}

/** Validates the arguments of a cluster check such as `oneLeader`, and returns its `within` option, ms. @throws InputError */
export function parseMemberTimeLimit(
  place: string,
  read: unknown,
  example: string,
  options: MemberOptions,
  more: Record<string, OptionRule> = {},
): number {
  if (typeof read !== 'function')
    throw invalidArgument(place, 'the first argument', `a function, such as ${example}`, read)
  parseOptions(place, options, { ...MEMBER_OPTION_RULES, ...more })
  return options.within ?? 30_000
}

export function selectMembers({ nodes }: RunView, { among }: MemberOptions): NodeView[] {
  const all = nodes.filter(({ twinOf }) => twinOf === undefined)
  if (typeof among !== 'object')
    return all.filter(({ role, isBeside }) => role === (among ?? 'server') && !isBeside)
  const names = all.map(({ id }) => id)
  const unknown = among.find((id) => !names.includes(id))
  if (unknown === undefined) return all.filter(({ id }) => among.includes(id))
  throw new UnusableCheck(
    `has an unknown name in among: ${unknownWord('', unknown, names, 'a node').message}`,
  )
}

/**
 * Returns the state that a check's callback gets for a node: the result of the cluster's `view` option, the exports of a Node.js
 * program, or else the process object. Undefined while the node is down or starting.
 */
export function getMemberState({ process }: NodeView): any {
  if (process === null) return undefined
  const program = process as object
  if (!isHosted(program)) return process
  return 'view' in program ? program.view : program.exports
}

/** Returns the members that run, and that can reach each other after the faults. */
export const listConnectedMembers = ({ fairPhase }: RunView, members: readonly NodeView[]): NodeView[] =>
  members.filter(({ id, role, up }) => up && (role !== 'server' || fairPhase!.core.includes(id)))

/** Returns an undecided result if the members cannot be compared at the end of the run; otherwise undefined. */
export function findUndecidedResult(
  check: string,
  run: RunView,
  members: readonly NodeView[],
  minMembers: 1 | 2 = 2,
): CheckResult | undefined {
  if (run.fairPhase === undefined) return createUndecidedResult(check, 'the run had no time without faults')
  const left = listConnectedMembers(run, members)
  if (run.fairPhase.core.length === 0)
    return createUndecidedResult(
      check,
      'fewer servers than the quorum were left. If members may be lost for good, set a smaller quorum',
    )
  if (left.length < minMembers)
    return createVacuousResult(
      check,
      minMembers === 1 ? 'no member was left' : 'fewer than two members were left',
    )
  const starting = left.find((member) => getMemberState(member) === undefined)
  return starting && createUndecidedResult(check, `${starting.id} had no state at the end`)
}

export const createUndecidedResult = (
  check: string,
  reason: string,
): CheckResult & { verdict: 'undecided' } => ({
  verdict: 'undecided',
  reason: `${check} judged nothing: ${reason}`,
})

/** Returns the result for a run with nothing to check. The test as a whole is undecided only if every seed has this result. */
export const createVacuousResult = (check: string, reason: string): CheckResult => ({
  ...createUndecidedResult(check, reason),
  isVacuous: true,
})

/** Formats the time since the end of the faults, for the end of a message. */
export function formatTimeSinceFaults(run: RunView): string {
  const { from, begun = from } = run.fairPhase!
  return `${Math.round(run.now() - begun) / 1000} s after the faults had ended`
}
