import type { Check, Sometimes } from '../../checks/check/index.js'
import { InputError, invalidValue, formatValue, unknownWord } from '../../engine/input/index.js'
import type { ScenarioOptions } from './options.js'
import { SKIPPED_FILE_SEPARATOR } from './disk-layout-filter.js'

/** Returns whether a check or `sometimes` state is a conformance rule, which is specific to one implementation. */
export const isConformanceRule = ({ kind }: Check | Sometimes): boolean => kind === 'conformance'

/**
 * Selects the conformance rules (checks of one implementation's internals) that apply to a scenario's processes. The other rules move from
 * `checks` to `skippedRules`, and their `sometimes` states become optional.
 *
 * An active rule is bound to the current processes. It is therefore skipped once `variant` or a copy of the options replaces them.
 *
 * @param field - the name of the option, for errors
 * @throws InputError if the option is invalid, or names a check that is not a conformance rule of the scenario
 */
export function selectConformanceRules(
  { conformance, ...parts }: ScenarioOptions,
  field: string,
): ScenarioOptions {
  const all = [...parts.checks, ...(parts.skippedRules ?? [])]
  validateConformance(field, conformance, all)
  if (![...all, ...(parts.sometimes ?? [])].some(isConformanceRule)) return parts
  const processes = [parts.servers.process, parts.clients?.process]
  const fits = ({ writtenFor = processes }: Check | Sometimes): boolean =>
    processes.every((process, i) => process === writtenFor[i])
  const judges = (rule: Check): boolean =>
    typeof conformance === 'boolean' ? conformance : (conformance?.includes(rule.name) ?? fits(rule))
  const stateOf = (state: Sometimes): Sometimes => {
    if (!isConformanceRule(state)) return state
    // A rule's coverage goals stay optional for another implementation, which can follow every rule and still never reach those states.
    return fits(state) ? copyCheck(state, { writtenFor: processes }) : copyCheck(state, { isOptional: true })
  }
  const tied = (rule: Check): Check => {
    const reaches = rule.reaches?.map((state) => stateOf(copyCheck(state, { kind: 'conformance' })))
    return copyCheck(rule, { writtenFor: processes, ...(reaches && { reaches }) })
  }
  const checks = all.filter((check) => !isConformanceRule(check) || judges(check))
  const skipped = all.filter(({ name }) => !checks.some((check) => check.name === name))
  return {
    ...parts,
    checks: keepRecoveryDuration(skipped, checks).map((check) =>
      isConformanceRule(check) ? tied(check) : check,
    ),
    skippedRules: skipped.map((rule) => copyCheck(rule, { writtenFor: [] })),
    ...(parts.sometimes && { sometimes: parts.sometimes.map(stateOf) }),
  }
}

/**
 * Keeps the fault-free final phase as long as the skipped checks would have made it, so that a saved plan gives the same events with and
 * without them.
 */
function keepRecoveryDuration(skipped: readonly Check[], checks: readonly Check[]): readonly Check[] {
  const longest = (some: readonly Check[]): number =>
    Math.max(0, ...some.map(({ fairPhase = 0 }) => fairPhase))
  const before = longest(skipped)
  const now = longest(checks)
  if (before <= now) return checks
  return checks.map((check) => (check.fairPhase === now ? copyCheck(check, { fairPhase: before }) : check))
}

/** Copies a check, and overrides some fields. A check may be a class instance, whose methods a spread would lose. */
export function copyCheck<T extends Check | Sometimes>(original: T, fields: Partial<Check & Sometimes>): T {
  return { ...original, name: original.name, monitor: original.monitor.bind(original), ...fields }
}

function validateConformance(field: string, choice: unknown, checks: readonly Check[]): void {
  if (choice === undefined || typeof choice === 'boolean') return
  if (!Array.isArray(choice))
    throw invalidValue(field, 'true, false or an array of conformance rule names', choice)
  const rules = checks.filter(isConformanceRule).map(({ name }) => name)
  for (const name of choice as string[]) {
    if (rules.includes(name)) continue
    if (checks.some((check) => check.name === name))
      throw new InputError(
        field,
        `${formatValue(name)} is a guarantee, which is always checked. List only conformance rules here.`,
      )
    if (rules.length === 0)
      throw new InputError(field, `found ${formatValue(name)}, but the scenario has no conformance rules`)
    throw unknownWord(field, name, rules, 'a conformance rule of the scenario')
  }
}

/** Returns the skipped checks that are guarantees, and no conformance rules. */
export const listSkippedGuarantees = (skipped: readonly string[]): string[] =>
  skipped.filter((entry) => entry.includes(SKIPPED_FILE_SEPARATOR))

/** Returns a line that names the skipped checks, and says how to enable them. */
export function describeSkipped(skipped: readonly string[]): string {
  const rules = skipped.filter((entry) => !entry.includes(SKIPPED_FILE_SEPARATOR))
  const guarantees = listSkippedGuarantees(skipped)
  if (guarantees.length === 0) return describeRules(rules)
  const count = guarantees.length === 1 ? '1 guarantee' : `${guarantees.length} guarantees`
  const line = `${count}, because the servers use other files: ${guarantees.join(', ')}`
  return rules.length === 0 ? line : `${line}; and ${describeRules(rules)}`
}

function describeRules(rules: readonly string[]): string {
  const [count, them] =
    rules.length === 1 ? ['1 conformance rule', 'it'] : [`${rules.length} conformance rules`, 'them']
  return `${count}, written for other processes: ${rules.join(', ')}. To apply ${them}, add \`conformance: true\` to the variant or scenario`
}
