/** Finds the members of a run and their states. All checks of members use this file. */
import { unknownWord } from '../../../engine/input/index.js'
import { assertFunction, UnusableCheck } from '../answers.js'
import { assertOptions, type OptionRule } from '../assert-options.js'
import type { CheckResult, NodeView, RunView } from '../check.js'
import { isHosted } from '../../../engine/kernel/member-state.js'

export interface MemberOptions {
  /** The names of the members, or `client` for all clients. Default: the members of a `cluster`, or else all servers. */
  readonly among?: readonly string[] | 'client'
  /** The time that members have after the faults, ms. Default: 30,000. */
  readonly within?: number
}

const RULES: Record<keyof MemberOptions, OptionRule> = {
  among: [
    'a list of nodes, or "client"',
    (value) => value === 'client' || (Array.isArray(value) && value.length > 0),
  ],
  within: ['a number of ms above 0', (value) => typeof value === 'number' && value > 0 && value < Infinity],
}

/** Checks the arguments of a check, and returns its time limit. @throws InputError */
export function timeLimitOf(
  place: string,
  read: unknown,
  example: string,
  options: MemberOptions,
  more: Record<string, OptionRule> = {},
): number {
  assertFunction(place, read, example)
  assertOptions(place, options, { ...RULES, ...more })
  return options.within ?? 30_000
}

export function membersIn({ nodes }: RunView, { among }: MemberOptions): NodeView[] {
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

/** Returns the view of a cluster's member, the exports of another program, or the process; undefined while it is down or starts. */
export function stateOf({ process }: NodeView): any {
  if (process === null) return undefined
  const program = process as object
  if (!isHosted(program)) return process
  return 'view' in program ? program.view : program.exports
}

/** Returns the members that run, and that can reach each other after the faults. */
export const connected = ({ fairPhase }: RunView, members: readonly NodeView[]): NodeView[] =>
  members.filter(({ id, role, up }) => up && (role !== 'server' || fairPhase!.core.includes(id)))

/** Returns the result of a check that cannot compare the members at the end of a run; undefined if it can. */
export function obstacleIn(
  check: string,
  run: RunView,
  members: readonly NodeView[],
  minMembers: 1 | 2 = 2,
): CheckResult | undefined {
  if (run.fairPhase === undefined) return undecided(check, 'the run had no time without faults')
  const left = connected(run, members)
  if (run.fairPhase.core.length === 0)
    return undecided(
      check,
      'fewer servers than the quorum were left. If members may be lost for good, set a smaller quorum',
    )
  if (left.length < minMembers)
    return vacuous(check, minMembers === 1 ? 'no member was left' : 'fewer than two members were left')
  const starting = left.find((member) => stateOf(member) === undefined)
  return starting && undecided(check, `${starting.id} had no state at the end`)
}

export const undecided = (check: string, reason: string): CheckResult & { verdict: 'undecided' } => ({
  verdict: 'undecided',
  reason: `${check} judged nothing: ${reason}`,
})

/** Returns the result of a run that gave a check nothing to check. A campaign is undecided only if all its runs have it. */
export const vacuous = (check: string, reason: string): CheckResult => ({
  ...undecided(check, reason),
  isVacuous: true,
})

/** Returns the time since the end of the faults, as the end of a sentence. */
export const afterFaults = (run: RunView): string =>
  `${Math.round(run.now() - run.fairPhase!.from) / 1000} s after the faults had ended`
