import { type CampaignResult, type FailureKind, groupFailures } from 'seedbed/search'
import { truncate } from '../../../engine/input/short-text.js'
import { type FoundFailures, MAX_FAILURE_KINDS } from '../../campaign/found-failures.js'
import type { SavedFailure } from '../../campaign/saved-failure.js'
import { advise } from '../../files/advise.js'
import type { Cause } from '../causes/find-causes.js'
import { colour } from '../output/print.js'
import { formatCount, formatThousands } from '../output/table.js'
import { formatPlanSize } from '../shrink/shrunk-line.js'
import type { RunJob } from './prepare.js'

/** The limits on the message length and on the number of seeds printed for each kind of failure. */
const MAX_MESSAGE_LENGTH = 100
const MAX_LISTED_SEEDS = 10

/** Returns the kinds of failures, the most frequent first. */
function rankFailureKinds({ failures }: CampaignResult): FailureKind[] {
  // During a campaign, failures are listed in the order in which their runs ended.
  const inOrder = [...failures].sort((one, other) => one.seed - other.seed)
  return [...groupFailures(inOrder)].sort((one, other) => other.seeds.length - one.seeds.length)
}

/** Returns the field `kinds` of `--json`. */
export function failureKindsToJson(result: CampaignResult): object[] {
  return rankFailureKinds(result).map(({ violation: { check, message, place }, seeds }) => ({
    check,
    message,
    place,
    seeds,
  }))
}

/**
 * Lists the kinds of failures, each with its frequency, its seeds and its smallest plan. A single failure needs no list.
 *
 * @param full - the failure that is shown in full below, with its message
 */
export function formatFailureKinds(
  { out }: RunJob,
  result: CampaignResult,
  { kept }: Pick<FoundFailures, 'kept'>,
  full: SavedFailure | undefined,
): string[] {
  if (result.failed < 2) return []
  const kinds = rankFailureKinds(result)
  const files = [...kept.values()].filter(({ file }) => file !== undefined).length
  const stored = files === result.failures.length ? 'all' : `${files} of them`
  return [
    '',
    `  ${formatThousands(result.failed)} failures of ${kinds.length === 1 ? 'one kind' : `${formatThousands(kinds.length)} kinds`}` +
      (files === 0 ? '' : `; ${stored} ${files === 1 ? 'is' : 'are'} in ${out}`),
    ...kinds
      .slice(0, MAX_FAILURE_KINDS)
      .flatMap((kind) => formatFailureKind(kind, result.runs, kept.get(kind.seeds[0]), full)),
    ...formatOmittedCount(kinds.length, 'kind'),
  ]
}

/** Returns the field `causes` of `--json`. */
export function causesToJson(causes: readonly Cause[]): object[] {
  return causes.map(({ suspect, failures }) => ({
    suspect: suspect ?? null,
    checks: countByCheck(failures),
    seeds: failures.map(({ seed }) => seed),
  }))
}

/** Lists the groups of failures, each with its frequency, its suspect line, its seeds and its smallest plan. */
export function formatCauses(
  { failed }: CampaignResult,
  causes: readonly Cause[] | undefined,
  { kept }: Pick<FoundFailures, 'kept'>,
): string[] {
  if (causes === undefined) return []
  const examined = causes.reduce((sum, { failures }) => sum + failures.length, 0)
  const which = `${examined < failed ? 'the first ' : ''}${formatCount(examined, 'failure')}`
  return [
    '',
    `  ${causes.length === 1 ? 'one group' : `${formatThousands(causes.length)} groups`} of ${which}, by suspect line`,
    ...causes.slice(0, MAX_FAILURE_KINDS).flatMap((cause) => formatCause(cause, kept)),
    ...formatOmittedCount(causes.length, 'group'),
  ]
}

function formatCause({ suspect, failures }: Cause, kept: FoundFailures['kept']): string[] {
  const seeds = failures.map(({ seed }) => seed)
  const stored = seeds.flatMap((seed) => kept.get(seed) ?? [])
  const example = stored.find(({ shrunk }) => shrunk !== undefined) ?? stored.at(0)
  const also =
    suspect?.ofPassing === undefined
      ? ''
      : ` · also in ${formatPercent(suspect.ofPassing)} of the passing runs`
  const title = suspect === undefined ? 'no code stands out' : `${colour.bold(suspect.place)}${also}`
  const checks = Object.entries(countByCheck(failures)).map(
    ([check, runs]) => `${check} ${formatThousands(runs)}`,
  )
  return formatEntry(title, checks.join(', '), seeds, example)
}

/** Counts the failures of each check. */
function countByCheck(failures: Cause['failures']): Record<string, number> {
  const checks = new Map<string, number>()
  for (const { violations } of failures)
    checks.set(violations[0].check, (checks.get(violations[0].check) ?? 0) + 1)
  return Object.fromEntries([...checks].sort(([, one], [, other]) => other - one))
}

function formatOmittedCount(all: number, what: string): string[] {
  const more = all - MAX_FAILURE_KINDS
  return more > 0 ? [`  and ${formatCount(more, `rarer ${what}`)}, which --json lists`] : []
}

function formatPercent(share: number): string {
  return `${Number((100 * share).toPrecision(2))} %`
}

function formatFailureKind(
  { violation, seeds }: FailureKind,
  runs: number,
  kept: SavedFailure | undefined,
  full: SavedFailure | undefined,
): string[] {
  const { check, message } = kept?.shrunk?.failure.violation ?? violation
  const title = `${colour.bold(check.replaceAll('\n', '\\n'))} · ${formatPercent(seeds.length / runs)} of the runs`
  return formatEntry(title, seeds[0] === full?.failure.seed ? 'described below' : message, seeds, kept)
}

function formatEntry(
  title: string,
  text: string,
  seeds: readonly number[],
  kept: SavedFailure | undefined,
): string[] {
  const [line] = text.split('\n', 1)
  const left = seeds.length - MAX_LISTED_SEEDS
  const listed = `${seeds.slice(0, MAX_LISTED_SEEDS).join(' ')}${left > 0 ? ` and ${formatThousands(left)} more` : ''}`
  const file = kept?.shrunk?.file ?? kept?.file
  const size = kept?.shrunk === undefined ? '' : `${formatPlanSize(kept.shrunk.after)}: `
  const details = [
    truncate(line, MAX_MESSAGE_LENGTH),
    colour.dim(`${seeds.length === 1 ? 'seed' : 'seeds'} ${listed}`),
    ...(file === undefined ? [] : [`${size}${advise.replay(file)}`]),
  ]
  return [
    `${formatThousands(seeds.length).padStart(8)} ×  ${title}`,
    ...details.map((detail) => `${''.padEnd(12)}${detail}`),
  ]
}
