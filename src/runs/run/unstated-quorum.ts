/** The rule for identical servers whose quorum nothing states: if they recover together, but not with a majority, the test is undecided. */
import type { Gap } from '../../engine/input/gap.js'
import { getClusterMetadata } from '../../engine/kernel/member-state.js'
import { getMajority, getStatedQuorum } from '../scenario/factory-traits.js'
import { type ScenarioOptions, serverIds } from '../scenario/index.js'
import { createPlan, getPlanFields } from './plan.js'
import { PlanRuns } from './plan-runs.js'
import { type RunOutcome, toRunResult } from './run-outcome.js'
import { renewInstance } from './scenario-instance.js'
import type { PlanExecutor, PlannedRun } from './under-load.js'

/** Returns the groups of three or more servers with the same code whose quorum nothing states. */
export function listGroupsWithoutQuorum(parts: ScenarioOptions): (readonly string[])[] {
  if (getStatedQuorum(parts.servers) !== undefined) return []
  const roles = getClusterMetadata(parts.servers.process)?.roles ?? [{ names: serverIds(parts) }]
  return roles
    .filter(({ names, quorum, initial }) => names.length >= 3 && (quorum ?? initial) === undefined)
    .map(({ names }) => names)
}

/** @param absent - the servers of the group without which `check` has failed */
export function createQuorumGap(
  { servers }: ScenarioOptions,
  group: readonly string[],
  absent: readonly string[],
  check: string,
): Gap {
  const place = getClusterMetadata(servers.process) ? 'the options of their cluster' : 'servers'
  const message = [
    `the check ${check} fails if ${absent.join(' and ')} ${absent.length > 1 ? 'stay' : 'stays'} away after the faults, and nothing states how many of the ${group.length} servers are needed`,
    `If a majority must suffice, add to ${place}: quorum: ${getMajority(group.length)}`,
    `If all are needed, or a particular one such as a fixed primary, add: quorum: ${group.length}`,
  ].join('\n')
  return { code: 'quorum-not-stated', subject: group[0], message }
}

type RetryContext = PlannedRun & { readonly run: PlanExecutor }

/** Runs a plan without the faults of the servers that it has lost for good. Returns undefined if that shows nothing. */
async function runWithoutLoss(
  { subject, plan, seed, run }: RetryContext,
  outcome: RunOutcome,
): Promise<RunOutcome | undefined> {
  // A script would make the same moves again.
  if (subject.parts.story !== undefined) return undefined
  const fields = getPlanFields(toRunResult(subject, plan, seed, outcome).plan)
  const faults = fields.faults.filter(
    (fault) => !('node' in fault && outcome.lostServers!.includes(fault.node)),
  )
  const planned = { subject: renewInstance(subject), plan: createPlan({ ...fields, faults }), seed }
  const control = await run(
    { ...planned, runs: new PlanRuns() },
    { quiet: true, outsideModel: true, cutOff: [] },
  )
  return control.lostServers?.length || control.overdue?.load ? undefined : control
}

/**
 * Returns an outcome as undecided if a liveness check has failed only because some servers stayed away, and nothing states their quorum.
 * Members of a cluster all recover by default, so `testMajorities` tests them instead.
 *
 * @param runWithAll - runs the plan again, and lets all servers recover
 */
export async function retryWithAllServers(
  context: RetryContext,
  outcome: RunOutcome,
  runWithAll: () => Promise<RunOutcome>,
): Promise<RunOutcome> {
  const { subject, plan, runs } = context
  const { parts, mutant } = subject
  const lacksServers = ({ violations, absentServers = [], faultsEnded = 0 }: RunOutcome): boolean =>
    absentServers.length > 0 &&
    violations.every(
      ({ check, at = Infinity }) =>
        at >= faultsEnded && parts.checks.some((one) => one.name === check && one.fairPhase && !one.isSafety),
    )
  // A mutant is compared with its scenario, which shows how many servers are needed.
  if (outcome.verdict !== 'fail' || mutant !== undefined || !lacksServers(outcome)) return outcome
  const [group] = getClusterMetadata(parts.servers.process) ? [] : listGroupsWithoutQuorum(parts)
  if (group === undefined || plan.legacy?.includes('majority-by-default')) return outcome
  const [{ check }] = outcome.violations
  const withAll = await (outcome.lostServers?.length ? runWithoutLoss(context, outcome) : runWithAll())
  if (withAll?.violations[0]?.check === check) return outcome
  runs.exemptAll((one) => one.verdict === 'fail' && lacksServers(one), 'outside-scenario')
  const gap = createQuorumGap(parts, group, outcome.absentServers!, check)
  // Like a run whose check had nothing to judge, it lets the campaign go on, which may still find a violation.
  return runs.conclude({
    ...outcome,
    verdict: 'undecided',
    violations: [],
    undecided: [gap.message],
    vacuousChecks: [check],
    idleReasons: outcome.violations.map((one) => [one.check, gap.message]),
    gaps: [...(outcome.gaps ?? []), gap],
  })
}
