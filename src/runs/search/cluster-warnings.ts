/** Warns about parts of a `cluster` that a campaign has not tested. */
import { appendWarningCode } from '../../engine/input/index.js'
import { type ClusterRole, getClusterMetadata } from '../../engine/kernel/member-state.js'
import { drawPlan } from '../run/plan.js'
import type { ScenarioOptions } from '../scenario/index.js'
import type { CampaignResult } from './campaign-result.js'

/** The number of plans that are searched for a command. The seeds of a short campaign may lack it by chance. */
const SAMPLED_PLANS = 50

/** Returns warnings about `versions` without a deployment, and `initial` without a join. */
export function listUnusedClusterOptions(parts: ScenarioOptions, result: CampaignResult): string[] {
  // A failing story may end before its commands.
  if (result.passed === 0 || result.failures.length > 0) return []
  const isUsed = (command: string, { names }: ClusterRole): boolean => {
    let isDrawn = false
    for (let seed = 0; seed < SAMPLED_PLANS; seed++)
      for (const fault of drawPlan(parts, seed).faults) {
        if (fault.fault !== 'operate' || fault.command !== command) continue
        if (names.includes(fault.node)) return true
        isDrawn ||= members.includes(fault.node)
      }
    // The commands of a story appear only in the counts, which do not name their nodes.
    return (!isDrawn || parts.story !== undefined) && `operate:${command}` in result.faults
  }
  const { roles = [], members = [] } = getClusterMetadata(parts.servers.process) ?? {}
  const warnings: string[] = []
  for (const role of roles) {
    const { names, versions, initial = names.length } = role
    if (versions !== undefined && !isUsed('deploy', role))
      warnings.push(
        `cluster.versions has no effect, so ${names.join(', ')} only ran "${versions[0]}". Add deployment('members') to the faults`,
      )
    if (initial < names.length && !isUsed('join', role))
      warnings.push(
        `cluster.initial leaves out ${names.slice(initial).join(', ')}, but no member ever joins. Add scaling('members', { between: [${initial}, ${names.length}] }) to the faults`,
      )
  }
  return warnings.map((text) => appendWarningCode('cluster-option-unused', text))
}

/** Returns a warning about an unusable `view` if the campaign reports a violation instead of it. */
export function listViewWarnings({ failed, passed, failures, smokeTest }: CampaignResult): string[] {
  if (failed === 0) return []
  const runs = [...failures, ...(smokeTest?.run ? [smokeTest.run] : [])]
  // A violation may end a run during the startup, when a view may still throw. Such a run counts only if the view never worked.
  const hasWorked = passed > 0 || smokeTest?.verdict === 'pass' || runs.some((run) => !run.viewProblem)
  const problem = runs.find((run) => run.viewProblem && (run.verdict !== 'fail' || !hasWorked))?.viewProblem
  return problem === undefined
    ? []
    : [appendWarningCode('unusable-view', `checks could not read the state of a member, because ${problem}`)]
}
