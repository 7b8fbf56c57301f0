/** Adds the checks that follow from the options of a ready protocol, so that a scenario need not list them. */
import type { Check } from '../../checks/check/index.js'
import { copyCheck } from './conformance.js'
import { getTraits } from './factory-traits.js'
import type { ScenarioOptions } from './options.js'

/**
 * Fits the workload to the servers, and adds the checks that these imply. A check that the scenario lists itself takes precedence. It is
 * safe to call this again on a modified copy of the result.
 */
export function addImpliedChecks(given: ScenarioOptions): ScenarioOptions {
  const parts = (given.clients?.workload.fit?.(given) as ScenarioOptions | undefined) ?? given
  const before = new Map([...parts.checks, ...(parts.skippedRules ?? [])].map((check) => [check.name, check]))
  const isWanted = parts.defaultChecks !== false && !parts.listsAllChecks
  const own = removeImpliedChecks(parts)
  const implied = isWanted ? (getTraits(parts.servers.process).listImpliedChecks?.(own) ?? []) : []
  const added = implied.flatMap((check) => {
    // A conformance rule stays on or off, as the option `conformance` has selected it.
    const { isImplied, writtenFor } = before.get(check.name) ?? { isImplied: true }
    if (!isImplied) return []
    return copyCheck(check, { isImplied, sharesPhase: true, ...(writtenFor && { writtenFor }) })
  })
  return added.length === 0 ? own : { ...own, checks: [...own.checks, ...added] }
}

const isListed = ({ isImplied }: Check): boolean => !isImplied

export function removeImpliedChecks(parts: ScenarioOptions): ScenarioOptions {
  const { checks, skippedRules } = parts
  if (checks.every(isListed) && (skippedRules ?? []).every(isListed)) return parts
  return {
    ...parts,
    checks: checks.filter(isListed),
    ...(skippedRules && { skippedRules: skippedRules.filter(isListed) }),
  }
}
