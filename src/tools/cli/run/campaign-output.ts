import { type CampaignResult, ENOUGH_RUNS, neverReached, unjudged, unreached } from 'seedbed/search'
import { DEFAULT_COVERAGE_GOALS } from '../../../runs/scenario/default-checks.js'
import { describeSkipped } from '../../../runs/scenario/index.js'
import type { Reason } from '../../../runs/search/verdict.js'
import type { CampaignOutcome } from '../../campaign/judge.js'
import type { SavedFailure } from '../../campaign/saved-failure.js'
import { SHARED_STATE_CHECK } from '../../../runs/search/verify/sharing.js'
import type { Cause } from '../causes/find-causes.js'
import { EXIT_OF, Exit } from '../exit-code.js'
import { MIN_SEED_WITHOUT_STACK_TRACES } from '../../../runs/run/stack-sampling.js'
import { keptJson } from '../files/keep-failures.js'
import {
  verdictWord,
  faultsTable,
  keptLines,
  operationsLines,
  softwareLines,
  thrownTable,
  timerLines,
  violationLines,
} from '../output/describe.js'
import { label } from '../output/layout.js'
import { colour, jsonText } from '../output/print.js'
import { amount, count, table, wrapped } from '../output/table.js'
import { depthLines } from './depth-output.js'
import { causeLines, causesJson, kindLines, kindsJson } from './kinds-output.js'
import type { Job } from './prepare.js'
import { reasonLines, smokeFailureLines, smokeJson } from './smoke-test.js'
import { collectCampaignWarnings } from '../../../runs/search/campaign-warnings.js'
import { withRelativePaths } from '../../files/relative-paths.js'
import { trafficLines, warningLines } from './warning-lines.js'
import { extension } from '../extension.js'
import type { SavedOutage } from '../../campaign/findings.js'
import { describeKnownFailures } from '../../campaign/known-failures.js'
import { countKeptRuns } from '../../../runs/search/campaign-result.js'

/** The outcome of a campaign, with the results of extra analyses such as `--causes`. */
export interface Shown extends CampaignOutcome {
  readonly causes?: readonly Cause[] | undefined
  readonly addition?: Addition | undefined
}

/** Further results of a campaign, as text and as fields for `--json`. */
export interface Addition {
  readonly lines: readonly string[]
  readonly json: object
}

export const exitOf = ({ verdict, ended }: CampaignOutcome): Exit =>
  verdict === 'undecided' && ended === 'interrupt' ? Exit.interrupted : EXIT_OF[verdict]

const ofKind = ({ reasons }: CampaignOutcome, kind: Reason['kind']): Reason[] =>
  reasons.filter((one) => one.kind === kind)

/** Returns the progress of a campaign as a line that fits a terminal. */
export function progressLine(partial: CampaignResult, seeds: number | undefined, elapsedMs: number): string {
  const { runs, events, virtualMs, failed, faults } = partial
  const perSecond = (amount: number): string => short((amount * 1000) / elapsedMs)
  const effective = Object.values(faults).reduce((sum, fault) => sum + fault.effective, 0)
  return (
    `${count(runs)}${seeds === undefined ? '' : `/${count(seeds)}`} runs · ${failed} failed · ${perSecond(runs)} runs/s · ${perSecond(events)} events/s · ` +
    `${short(virtualMs / 1000)} s virtual · ${short(effective)} faults`
  )
}

/** Returns a number in at most five characters: 940, 12k, 3.4M. */
function short(value: number): string {
  if (value < 1000) return String(Math.round(value))
  const [scaled, unit] = value < 1e6 ? [value / 1000, 'k'] : [value / 1e6, 'M']
  return `${scaled < 10 ? scaled.toFixed(1) : Math.round(scaled)}${unit}`
}

/** Returns the campaign as a JSON object on one line. */
export function campaignJson(job: Job, shown: Shown): string {
  const { result, verdict, causes, smoke, known, ended, wallMs } = shown
  const { scenario, from, runs, passed, failed, undecided, events, virtualMs, digests } = result
  const { faults, reached, operations, strategies, thrown } = result
  const { parameters, mutant, strategy } = job.subject
  const { kept: ofSeeds, exampleOf } = shown.found
  const kept = (seed: number, digest: string): SavedFailure | undefined =>
    digest === smoke?.run?.digest ? smoke.kept : ofSeeds.get(seed)
  const fails = result.failures.filter(({ verdict }) => verdict === 'fail')
  const open = result.failures.filter(({ verdict }) => verdict === 'undecided')
  return jsonText({
    scenario,
    ...(mutant !== undefined && { mutant }),
    verdict,
    verdictReasons: shown.reasons,
    seed: fails.find(({ violations }) => violations[0].check === SHARED_STATE_CHECK)?.seed,
    parameters,
    strategy,
    from,
    runs,
    passed,
    failed,
    undecided,
    discarded: result.discarded,
    events,
    virtualMs,
    wallMs,
    digests,
    faults,
    operations,
    reached,
    unreached: unreached(result),
    ...(unjudged(result).length > 0 && { unjudged: unjudged(result) }),
    ...(result.unknownFields && { unknownFields: result.unknownFields }),
    ...(result.skippedRules && { skippedRules: result.skippedRules }),
    offer: result.offer,
    strategies,
    ...(result.situations && { situations: result.situations }),
    ...(result.tried && { furtherFaults: result.tried }),
    thrown,
    software: result.software,
    ...(result.traffic && { traffic: result.traffic }),
    ...(result.smokeTest && { smokeTest: smokeJson(result.smokeTest) }),
    ...(shown.outages.length > 0 && {
      outages: shown.outages.map(({ outage, node, verdict, file }) => ({ outage, node, verdict, file })),
    }),
    ...shown.addition?.json,
    known: known.length,
    ended,
    interrupted: ended === 'interrupt',
    failures: fails.map(({ seed, digest, violations }) => {
      const { check, kind, message, at, node, place, stack } = violations[0]
      return { seed, check, kind, message, at, node, place, stack, ...keptJson(kept(seed, digest)) }
    }),
    kinds: kindsJson(result),
    knownFailures: shown.acceptedCounts,
    ...(shown.findings && extension()?.findingsJson(shown.findings, exampleOf)),
    ...(causes && { causes: causesJson(causes) }),
    ...(open.length > 0 && {
      reasons: open.map(({ seed, digest, undecided: [reason] }) => ({
        seed,
        reason,
        file: kept(seed, digest)?.file ?? null,
      })),
    }),
  })
}

const MAX_LISTED = 20

/** Formats the human-readable summary. A violation comes first, and the verdict last, directly above the prompt. */
export function campaignText(job: Job, shown: Shown): string {
  const { result, smoke, ended, verdict } = shown
  const hasViolation = result.failed > 0 || ofKind(shown, 'outage').length > 0
  // For hosted programs, the table of responses by route shows whether the requests work at all.
  const hasStatistics = job.stats || (job.hasPrograms && !hasViolation)
  const lines =
    ended === 'smoke-test'
      ? [
          ...trafficLines(result.traffic),
          '',
          ...smokeFailureLines(smoke!),
          '',
          `${colour.bold(result.scenario)} · ${verdictWord(verdict)} · the smoke test without faults did not pass, so no seed was run`,
        ]
      : [
          ...(hasStatistics ? tableLines(job, shown) : []),
          ...(hasStatistics || !hasViolation ? summaryLines(job, shown) : []),
          ...violationsOf(job, shown),
          '',
          ...(hasStatistics ? [] : outageLines(shown.outages.filter((one) => one.verdict !== 'pass'))),
          ...noticeLines(job, shown),
          ...endLines(job, shown),
          '',
          verdictLine(job, shown),
        ]
  return lines.filter((line, i) => line !== '' || lines[i - 1]).join('\n')
}

const outageLines = (outages: readonly SavedOutage[]): string[] => extension()?.outageLines(outages) ?? []

function tableLines(job: Job, { result, outages }: Shown): string[] {
  const states = Object.entries(result.reached)
  const isSample = !job.hasPrograms && result.from + result.runs > MIN_SEED_WITHOUT_STACK_TRACES
  return [
    ...outageLines(outages),
    faultsTable(result.faults),
    ...(result.thrown.length > 0 ? ['', thrownTable(result.thrown, isSample)] : []),
    ...(states.length > 0 ? ['', table(['state reached', 'in runs'], states)] : []),
    ...strategyLines(result),
    ...(extension()?.answerLines(result.traffic) ?? []),
    '',
  ]
}

function summaryLines(job: Job, { result, verdict, addition }: Shown): string[] {
  return [
    ...operationsLines(result.operations, result.traffic),
    `${label('digests')}${result.digests}`,
    ...(verdict === 'pass' ? depthLines(job, result) : []),
    ...(addition?.lines ?? []),
    ...softwareLines(result.software),
  ]
}

function violationsOf(job: Job, shown: Shown): string[] {
  const { result, findings, found, worst, smoke } = shown
  const ofSeeds = {
    ...result,
    failures: result.failures.filter(({ digest }) => digest !== smoke?.run?.digest),
  }
  return [
    ...(findings
      ? extension()!.findingLines(findings, found.exampleOf, worst)
      : kindLines(job, ofSeeds, found, worst)),
    ...causeLines(result, shown.causes, found),
    ...(worst === undefined ? firstFailure(ofSeeds) : ['', ...keptLines(worst)]),
    ...(smoke === undefined ? [] : ['', ...smokeFailureLines(smoke)]),
    '',
    ...undecidedLines(ofSeeds, found),
  ]
}

/** Returns the warnings, and what the campaign has left untested. */
function noticeLines(job: Job, shown: Shown): string[] {
  const { result } = shown
  const isMaelstrom = job.subject.reference.program !== undefined
  return [
    ...warningLines(collectCampaignWarnings(result, isMaelstrom)),
    ...(result.failed > 0 ? [] : timerLines(result.longTimers)),
    ...(result.offer === undefined ? [] : [`${label('new')}${result.offer}`]),
    ...(result.replacesRecovers
      ? [
          `${label('skipped')}recovers, because ${result.replacesRecovers} has a recovery phase. To keep it, list it in the checks`,
        ]
      : []),
    ...(result.skippedRules ? [`${label('skipped')}${describeSkipped(result.skippedRules)}`] : []),
    ...[
      ...ofKind(shown, 'unreached-database'),
      ...ofKind(shown, 'unknown-field'),
      ...ofKind(shown, 'idle-story'),
    ].flatMap(({ message }) => reasonLines(wrapped(message.split(' '), 88).join('\n'))),
    ...stateLines(shown),
    ...knownFailureLines(job, shown),
  ]
}

function knownFailureLines(
  { accepted }: Job,
  { acceptedCounts = {}, regressions = [], result }: Shown,
): string[] {
  const known = describeKnownFailures(acceptedCounts, result.runs).flatMap((text) =>
    text.split('\n').map((line, i) => label(i === 0 ? 'known' : '') + line),
  )
  return [
    ...known,
    ...(known.length > 0 ? [`${label('')}accepted in ${accepted!.file}`] : []),
    ...regressions.flatMap(({ message }) =>
      wrapped(message.replace('\n', '. ').split(' '), 88).map(
        (line, i) => label(i === 0 ? 'worse' : '') + line,
      ),
    ),
  ]
}

/** Describes the first failure while its failure file does not exist yet. */
function firstFailure({ failures }: CampaignResult): string[] {
  const failure = failures.find(({ verdict }) => verdict === 'fail')
  if (failure === undefined) return []
  return ['', ...violationLines(failure.violations[0]), `${label('seed')}${failure.seed}`]
}

/** Lists why seeds are undecided, each reason once with its seeds and the file of the first one. */
function undecidedLines({ failures }: CampaignResult, { kept }: CampaignOutcome['found']): string[] {
  const reasons = new Map<string, number[]>()
  for (const { seed, verdict, undecided } of failures) {
    if (verdict !== 'undecided') continue
    reasons.set(undecided[0], [...(reasons.get(undecided[0]) ?? []), seed])
  }
  return [...reasons].slice(0, MAX_LISTED).map(([reason, seeds]) => {
    const more = seeds.length > MAX_LISTED ? ` and ${count(seeds.length - MAX_LISTED)} more` : ''
    const which = `${seeds.length === 1 ? 'seed' : 'seeds'} ${seeds.slice(0, MAX_LISTED).join(', ')}${more}`
    const file = kept.get(seeds[0])?.file
    return `${label('undecided')}${which}: ${withRelativePaths(reason)}${file === undefined ? '' : ` · ${file}`}`
  })
}

function endLines({ bail }: Job, { result, known, ended, seeds }: Shown): string[] {
  const { runs, from, failed, silenced } = result
  const after = `after ${count(runs)}${seeds === undefined ? '' : ` of ${count(seeds)}`} runs`
  const lines = [
    silenced > 0 && failed === 0 && `use --seed ${from} to see the console output of handlers`,
    known.length > 0 && `${count(known.length)} of these runs were already in the journal`,
    ended === 'interrupt' && `interrupted ${after}; these are the results so far`,
    ended === 'bail' && bail && `ended by --bail ${after}`,
    ended === 'budget' && `the time limit of --budget was reached ${after}`,
  ]
  return lines.flatMap((line) => (line === false ? [] : ['', `  ${line}`]))
}

/** Returns a table of strategies with their failures, if there were several. */
function strategyLines({ strategies }: CampaignResult): string[] {
  const rows = Object.entries(strategies).map(([name, { runs, failures }]) => [name, runs, failures])
  return rows.length < 2 ? [] : ['', table(['strategy', 'runs', 'failures'], rows)]
}

function stateLines(shown: Shown): string[] {
  const { result } = shown
  const lines: string[] = []
  const { optionalStates = [] } = result
  const unseen = neverReached(result).filter((name) => optionalStates.includes(name))
  if (unseen.length > 0)
    lines.push(
      '',
      `  ${colour.yellow(`not observed: ${unseen.join('; ')}`)}`,
      '  these states were written for the replaced processes, so yours need not reach them',
    )
  const missing = neverReached(result).filter((name) => !unseen.includes(name))
  // A short campaign need not reach every state, so this advice would only distract from its failure.
  if (missing.length === 0 || (result.failed > 0 && result.runs < ENOUGH_RUNS)) return lines
  const verdict =
    ofKind(shown, 'unreached-state').length > 0
      ? `the campaign did not test what it claims to. If your own servers cannot reach a state, list the others: variant(scenario, { sometimes })`
      : ofKind(shown, 'idle-check').length > 0
        ? 'a check had nothing to judge: compare its options with what the programs do, or run more seeds'
        : `a whole campaign of ${ENOUGH_RUNS} runs or more must reach every state`
  const defaults = missing.filter((name) => DEFAULT_COVERAGE_GOALS.includes(name))
  const byDefault = `  ${defaults.map((name) => `"${name}"`).join(' and ')}: required by default; \`defaultChecks: false\` turns this off`
  return [
    ...lines,
    '',
    `  ${colour.yellow(`never reached: ${missing.join('; ')}`)}`,
    `  ${verdict}`,
    ...(defaults.length > 0 ? [byDefault] : []),
  ]
}

function verdictLine(job: Job, shown: Shown): string {
  const { result } = shown
  const { runs, failed, undecided, events, virtualMs, passed } = result
  const missing = ofKind(shown, 'unreached-state').length
  const idle = ofKind(shown, 'idle-check').length + ofKind(shown, 'unknown-field').length
  const databases = ofKind(shown, 'unreached-database').length
  const word = exitOf(shown) === Exit.interrupted ? colour.yellow('interrupted') : verdictWord(shown.verdict)
  const mutant = job.mutant === undefined ? '' : ` with the mutant ${job.mutant.name}`
  const known = shown.acceptedCounts ? countKeptRuns(result) - passed - failed - undecided : 0
  const parts = [
    `${count(passed)} of ${count(runs)} runs passed`,
    ...(failed > 0 ? [`${count(failed)} failed`] : []),
    ...(known > 0 ? [`${count(known)} with known failures only`] : []),
    ...(extension()?.findingsVerdict(shown.findings) ?? []),
    ...(undecided > 0 ? [`${count(undecided)} undecided`] : []),
    ...(result.discarded ? [`${count(result.discarded)} discarded`] : []),
    ...(missing > 0 ? [`${missing} ${missing === 1 ? 'state' : 'states'} never reached`] : []),
    ...(idle > 0 ? [`${idle} ${idle === 1 ? 'check' : 'checks'} had nothing to judge`] : []),
    ...(databases > 0 ? [`${amount(databases, 'database')} never reached`] : []),
  ]
  const seconds = Math.round(virtualMs / 1000)
  return (
    `${colour.bold(`${result.scenario}${mutant}`)} · ${word} · ${parts.join(', ')}\n` +
    `${count(events)} events, ${count(seconds)} s of virtual time in ${(shown.wallMs / 1000).toFixed(1)} s`
  )
}
