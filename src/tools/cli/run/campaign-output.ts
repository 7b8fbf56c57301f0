import { campaign, type CampaignResult, ENOUGH_RUNS, neverReached, unjudged, unreached } from 'seedbed/search'
import { Exit } from '../exit-code.js'
import { colour, jsonText, print, printable } from '../output/print.js'
import {
  faultsTable,
  withRelativePaths,
  keptLines,
  operationsLines,
  softwareLines,
  thrownTable,
  timerLines,
  violationLines,
} from '../output/describe.js'
import { label } from '../output/layout.js'
import { DEFAULT_STATES } from '../../../runs/scenario/default-checks.js'
import { describeSkipped } from '../../../runs/scenario/index.js'
import { count, table } from '../output/table.js'
import { printResult } from '../supervised/known.js'
import { type Kept, keptJson } from '../../files/failure-files.js'
import { causeLines, causesJson, kindLines, kindsJson } from './kinds-output.js'
import { type Findings, newFindings } from '../../campaign/findings/findings.js'
import { findingLines, findingsJson, findingsVerdict } from './findings-output.js'
import { depthLines } from './depth-output.js'
import type { FoundFailures } from '../../campaign/found-failures.js'
import { type KeptOutage, outageLines } from './outages.js'
import type { Job } from './prepare.js'
import { type KeptSmokeTest, smokeFailureLines, smokeJson, smokeWarnings } from './smoke-test.js'
import { trafficLines } from './traffic-output.js'

/** How a campaign ended. */
export interface CampaignEnd {
  /** The requested number of seeds. Absent if only the budget limits it. */
  readonly seeds?: number
  /** How many runs were already in the journal. */
  readonly known: number
  /** The reason for the end. */
  readonly ended: 'seeds' | 'budget' | 'interrupt' | 'bail' | 'smoke-test'
  readonly wallMs: number
  /** The results of the standard outages, if they ran. */
  readonly outages?: readonly KeptOutage[]
  /** The causes of the failures, in a campaign of programs. */
  readonly findings?: Findings
  readonly addition?: Addition
}

/** Further results of a campaign, as text and as fields for `--json`. */
export interface Addition {
  readonly lines: readonly string[]
  readonly json: object
}

/** Returns the exit code of a campaign. One that did not run all requested seeds has not passed. */
export function exitOf(result: CampaignResult, { ended, seeds, findings }: CampaignEnd): Exit {
  if (result.failed > 0 || newFindings(findings).length > 0) return Exit.failed
  if (ended === 'interrupt') return Exit.interrupted
  if (unreached(result).length > 0) return Exit.failed
  if (result.undecided > 0 || unjudged(result).length > 0 || isCutShort(result, { ended, seeds }))
    return Exit.undecided
  return Exit.passed
}

/** Returns whether the budget was too small for the requested seeds. */
function isCutShort(
  { runs }: CampaignResult,
  { ended, seeds }: Pick<CampaignEnd, 'ended' | 'seeds'>,
): boolean {
  return ended === 'budget' && (seeds !== undefined || runs === 0)
}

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
export function campaignJson(
  job: Job,
  result: CampaignResult,
  { kept: ofSeeds, causes, exampleOf }: Pick<FoundFailures, 'kept' | 'causes' | 'exampleOf'>,
  course: CampaignEnd,
): string {
  const {
    scenario,
    from,
    runs,
    passed,
    failed,
    undecided,
    events,
    virtualMs,
    digests,
    faults,
    reached,
    operations,
    strategies,
    thrown,
  } = result
  const { parameters, mutant, strategy } = job.subject
  const { known, ended, wallMs } = course
  const smoke = countedSmokeTest(result)
  const kept = (seed: number, digest: string): Kept | undefined =>
    digest === smoke?.run?.digest ? smoke.kept : ofSeeds.get(seed)
  const fails = result.failures.filter(({ verdict }) => verdict === 'fail')
  const open = result.failures.filter(({ verdict }) => verdict === 'undecided')
  return jsonText({
    scenario,
    ...(mutant !== undefined && { mutant }),
    parameters,
    strategy,
    from,
    runs,
    passed,
    failed,
    undecided,
    events,
    virtualMs,
    wallMs,
    digests,
    faults,
    operations,
    reached,
    unreached: unreached(result),
    ...(unjudged(result).length > 0 && { unjudged: unjudged(result) }),
    ...(result.skippedRules && { skippedRules: result.skippedRules }),
    strategies,
    ...(result.situations && { situations: result.situations }),
    thrown,
    software: result.software,
    ...(result.traffic && { traffic: result.traffic }),
    ...(result.smokeTest && { smokeTest: smokeJson(result.smokeTest) }),
    ...(course.outages && {
      outages: course.outages.map(({ outage, node, verdict, file }) => ({ outage, node, verdict, file })),
    }),
    ...course.addition?.json,
    known,
    ended,
    interrupted: ended === 'interrupt',
    failures: fails.map(({ seed, digest, violations }) => {
      const { check, kind, message, at, node, place, stack } = violations[0]
      return { seed, check, kind, message, at, node, place, stack, ...keptJson(kept(seed, digest)) }
    }),
    kinds: kindsJson(result),
    ...(course.findings && findingsJson(course.findings, exampleOf)),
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

const MOST_LISTED = 20

/**
 * Returns the summary for people: faults, states, failures, and the verdict last, directly above the prompt.
 *
 * @param full - the failure to show in full
 */
export function campaignText(
  job: Job,
  result: CampaignResult,
  found: FoundFailures,
  course: CampaignEnd,
  full: Kept | undefined,
): string {
  const smoke = countedSmokeTest(result)
  // Its own checks replace the smoke test.
  const isMaelstrom = job.subject.reference.program !== undefined
  const seedFields = {
    ...result,
    failures: result.failures.filter(({ digest }) => digest !== smoke?.run?.digest),
  }
  return [
    ...outageLines(course.outages ?? []),
    faultsTable(result.faults),
    ...(result.thrown.length > 0 ? ['', thrownTable(result.thrown)] : []),
    ...stateLines(result),
    ...strategyLines(result),
    ...trafficLines(result.traffic, isMaelstrom ? [] : smokeWarnings(result.smokeTest)),
    '',
    ...operationsLines(result.operations, result.traffic),
    `${label('digests')}${result.digests}`,
    ...(exitOf(result, course) === Exit.passed ? depthLines(job, result) : []),
    ...(course.addition?.lines ?? []),
    ...softwareLines(result.software),
    ...(result.failed > 0 ? [] : timerLines(result.longTimers)),
    ...(result.skippedRules ? [`${label('skipped')}${describeSkipped(result.skippedRules)}`] : []),
    ...(course.findings
      ? findingLines(course.findings, found.exampleOf, full)
      : kindLines(job, seedFields, found, full)),
    ...causeLines(seedFields, found),
    ...undecidedLines(seedFields, found),
    ...endLines(result, course),
    ...(full === undefined ? firstFailure(seedFields) : ['', ...keptLines(full)]),
    ...(smoke === undefined ? [] : ['', ...smokeFailureLines(smoke)]),
    '',
    verdictLine(job, result, course),
  ].join('\n')
}

/** Returns the smoke test of a campaign if it is among its failures. */
function countedSmokeTest({ smokeTest, failures }: CampaignResult): KeptSmokeTest | undefined {
  const digest = smokeTest?.run?.digest
  const isCounted = failures.some((one) => one.digest === digest && one.strategy === undefined)
  return isCounted ? smokeTest : undefined
}

/** Prints the result of a campaign that its smoke test has ended, and writes the report of that run. */
export async function endAfterSmokeTest(job: Job, smokeTest: KeptSmokeTest, wallMs: number): Promise<Exit> {
  const { scenario, subject, report, json } = job
  const result = await campaign(scenario, { seeds: 0, parameters: subject.parameters, smokeTest })
  const course: CampaignEnd = { known: 0, ended: 'smoke-test', wallMs: Math.round(wallMs) }
  const word = smokeTest.verdict === 'fail' ? colour.red('failed') : colour.yellow('undecided')
  const lines = [
    ...trafficLines(result.traffic),
    '',
    ...smokeFailureLines(smokeTest),
    '',
    `${colour.bold(scenario.name)} · ${word} · the smoke test without faults did not pass, so no seed was run`,
  ]
  const text = json
    ? campaignJson(job, result, { kept: new Map(), causes: undefined, exampleOf: () => undefined }, course)
    : printable(lines.slice(1).join('\n'))
  const exit = exitOf(result, course)
  printResult(text, exit)
  if (report === undefined) return exit
  const { writeRunReport } = await import('./write-report.js')
  if ((await writeRunReport(report, job, smokeTest.run!)) && !json) print(`report to open: ${report}`)
  return exit
}

/** Describes the first failure while its failure file does not exist yet. */
function firstFailure({ failures }: CampaignResult): string[] {
  const failure = failures.find(({ verdict }) => verdict === 'fail')
  if (failure === undefined) return []
  return ['', ...violationLines(failure.violations[0]), `${label('seed')}${failure.seed}`]
}

/** Returns the failure that is shown in full: that of the worst cause, or else the one with the lowest seed that has a file. */
export function firstKept(
  { failures }: CampaignResult,
  { kept, exampleOf }: FoundFailures,
  { findings }: CampaignEnd,
): Kept | undefined {
  const worst = newFindings(findings).map(exampleOf).find(Boolean)
  if (worst !== undefined) return worst
  const seeds = failures.flatMap(({ seed, verdict }) => (verdict === 'fail' && kept.has(seed) ? [seed] : []))
  return seeds.length === 0 ? undefined : kept.get(Math.min(...seeds))
}

/** Lists why seeds are undecided, each reason once with its seeds and the file of the first one. */
function undecidedLines({ failures }: CampaignResult, { kept }: FoundFailures): string[] {
  const reasons = new Map<string, number[]>()
  for (const { seed, verdict, undecided } of failures) {
    if (verdict !== 'undecided') continue
    reasons.set(undecided[0], [...(reasons.get(undecided[0]) ?? []), seed])
  }
  return [...reasons].slice(0, MOST_LISTED).map(([reason, seeds]) => {
    const more = seeds.length > MOST_LISTED ? ` and ${count(seeds.length - MOST_LISTED)} more` : ''
    const which = `${seeds.length === 1 ? 'seed' : 'seeds'} ${seeds.slice(0, MOST_LISTED).join(', ')}${more}`
    const file = kept.get(seeds[0])?.file
    return `${label('undecided')}${which}: ${withRelativePaths(reason)}${file === undefined ? '' : ` · ${file}`}`
  })
}

function endLines(
  { runs, from, failed, silenced }: CampaignResult,
  { known, ended, seeds }: CampaignEnd,
): string[] {
  const after = `after ${count(runs)}${seeds === undefined ? '' : ` of ${count(seeds)}`} runs`
  const lines = [
    silenced > 0 && failed === 0 && `use --seed ${from} to see the console output of handlers`,
    known > 0 && `${count(known)} of these runs were already in the journal`,
    ended === 'interrupt' && `interrupted ${after}; these are the results so far`,
    ended === 'bail' && `ended by --bail ${after}`,
    ended === 'budget' && `the time limit of --budget was reached ${after}`,
  ]
  return lines.flatMap((line) => (line === false ? [] : ['', `  ${line}`]))
}

/** Returns a table of strategies with their failures, if there were several. */
function strategyLines({ strategies }: CampaignResult): string[] {
  const rows = Object.entries(strategies).map(([name, { runs, failures }]) => [name, runs, failures])
  return rows.length < 2 ? [] : ['', table(['strategy', 'runs', 'failures'], rows)]
}

function stateLines(result: CampaignResult): string[] {
  const states = Object.entries(result.reached)
  if (states.length === 0) return []
  const lines = ['', table(['state reached', 'in runs'], states)]
  const { optionalStates = [] } = result
  const unseen = neverReached(result).filter((name) => optionalStates.includes(name))
  if (unseen.length > 0)
    lines.push(
      '',
      `  ${colour.yellow(`not observed: ${unseen.join('; ')}`)}`,
      '  these states were written for the replaced processes, so yours need not reach them',
    )
  const missing = neverReached(result).filter((name) => !unseen.includes(name))
  // Few runs need not reach every state, so this advice would only distract from their failure.
  if (missing.length === 0 || (result.failed > 0 && result.runs < ENOUGH_RUNS)) return lines
  const verdict =
    result.runs >= ENOUGH_RUNS
      ? `the campaign did not test what it claims to. If your own servers cannot reach a state, list the others: variant(scenario, { sometimes })`
      : unjudged(result).length > 0
        ? 'a check had nothing to judge: compare its options with what the programs do, or run more seeds'
        : `${ENOUGH_RUNS} runs or more must reach every state`
  const defaults = missing.filter((name) => DEFAULT_STATES.includes(name))
  const byDefault = `  ${defaults.map((name) => `"${name}"`).join(' and ')}: required by default; \`defaultChecks: false\` turns this off`
  return [
    ...lines,
    '',
    `  ${colour.yellow(`never reached: ${missing.join('; ')}`)}`,
    `  ${verdict}`,
    ...(defaults.length > 0 ? [byDefault] : []),
  ]
}

function verdictLine(job: Job, result: CampaignResult, course: CampaignEnd): string {
  const { runs, failed, undecided, events, virtualMs, passed } = result
  const missing = unreached(result).length
  const idle = missing > 0 || failed > 0 ? 0 : unjudged(result).length
  const word =
    missing > 0 || exitOf(result, course) === Exit.failed
      ? colour.red('failed')
      : course.ended === 'interrupt'
        ? colour.yellow('interrupted')
        : undecided > 0 || idle > 0 || isCutShort(result, course)
          ? colour.yellow('undecided')
          : colour.green('passed')
  const mutant = job.mutant === undefined ? '' : ` with the mutant ${job.mutant.name}`
  const parts = [
    `${count(passed)} of ${count(runs)} runs passed`,
    ...(failed > 0 ? [`${count(failed)} failed`] : []),
    ...findingsVerdict(course.findings),
    ...(undecided > 0 ? [`${count(undecided)} undecided`] : []),
    ...(missing > 0 ? [`${missing} ${missing === 1 ? 'state' : 'states'} never reached`] : []),
    ...(idle > 0 ? [`${idle} ${idle === 1 ? 'check' : 'checks'} had nothing to judge`] : []),
  ]
  const seconds = Math.round(virtualMs / 1000)
  return (
    `${colour.bold(`${result.scenario}${mutant}`)} · ${word} · ${parts.join(', ')}\n` +
    `${count(events)} events, ${count(seconds)} s of virtual time in ${(course.wallMs / 1000).toFixed(1)} s`
  )
}
