import { type OutageResult, runOutages } from 'seedbed/search'
import { fitted, portfolio, portfolioOfPrograms } from '../../../runs/run/strategies/portfolio.js'
import { keepFailureAs } from '../../files/failure-files.js'
import type { FailedOutage } from '../../campaign/findings/findings.js'
import type { Recorded } from '../../campaign/story.js'
import { label } from '../output/layout.js'
import { colour } from '../output/print.js'
import type { Progress } from '../output/progress.js'
import { replayCommand } from '../../files/quoted.js'
import { table } from '../output/table.js'
import type { Job } from './prepare.js'
import { join } from 'node:path'

/** A standard outage, and its failure file if the service did not survive it. */
export interface KeptOutage extends OutageResult {
  readonly file?: string
  /** Its causes and its record, if it has failed and counts for the verdict. */
  readonly failed?: FailedOutage & { readonly recorded: Recorded }
}

/** The faults that seeds get from incidents, although the fault model does not name them. A failover is not among them, because many databases have none. */
const OF_INCIDENTS = ['cut-answers', 'close-connections', 'silence-connections', 'http-error', 'remove']

/** Returns whether the standard outages count for the verdict. A scenario that selects its faults does not claim to survive the others. */
export const countsOutages = ({ scenario, subject, accepted }: Job): boolean =>
  accepted !== undefined && fitted(portfolio, scenario.options(subject.parameters)) === portfolioOfPrograms

/** Returns the failed outages that count for the verdict. */
export const failedOutages = (results: readonly KeptOutage[] = []): FailedOutage[] =>
  results.flatMap(({ failed }) => failed ?? [])

/** Runs the standard outages and writes a failure file for each that the service does not survive. */
export async function keepOutages(
  job: Job,
  progress: Progress,
  signal: { readonly aborted: boolean },
): Promise<readonly KeptOutage[]> {
  const { scenario, subject, mutant, out } = job
  const failures = new Map<OutageResult, KeptOutage['failed']>()
  const counts = countsOutages(job)
  const results = await runOutages(scenario, {
    parameters: subject.parameters,
    ...(mutant && { mutant }),
    signal,
    onRun: ({ outage, node }) => progress.show(() => `standard outages: ${node} ${outage}`),
    async onFailed(result, run) {
      if (!counts || run.outsideModel.some((kind) => !OF_INCIDENTS.includes(kind))) return
      const { causesIn } = await import('../../campaign/findings/causes-in.js')
      const { recordOf } = await import('../../campaign/story.js')
      const { node, outage } = result
      const causes = await causesIn(run, scenario, mutant)
      failures.set(result, { node, outage, violations: run.violations, causes, recorded: recordOf(run) })
    },
  })
  progress.clear()
  return results.map((result) => {
    const { outage, node, failure } = result
    if (failure === undefined) return result
    const path = join(out, `${scenario.name}-${node}-${outage.replaceAll(' ', '-')}.json`)
    const file = keepFailureAs(path, failure, subject.reference)
    const failed = failures.get(result)
    return { ...result, ...(file !== undefined && { file }), ...(failed && { failed }) }
  })
}

const UNCOUNTED =
  "  These outages do not count for the verdict, because they are undecided or not among the scenario's faults:"

const words = { pass: 'ok', fail: 'fails', undecided: 'undecided' } as const

/** Returns a table with a row for each outage and a column for each node, and the commands that replay what the list of causes lacks. */
export function outageLines(results: readonly KeptOutage[]): string[] {
  if (results.length === 0) return []
  const nodes = [...new Set(results.map(({ node }) => node))]
  const rows = [...new Set(results.map(({ outage }) => outage))].map((outage) => [
    outage,
    ...nodes.map((node) => {
      const { verdict, isNotApplied } =
        results.find((one) => one.outage === outage && one.node === node) ?? {}
      if (verdict === undefined) return ''
      if (verdict === 'pass' && isNotApplied) return colour.dim('not applied')
      return verdict === 'pass' ? words.pass : colour.red(words[verdict])
    }),
  ])
  const others = results.flatMap(({ failed, file }) => (failed === undefined && file ? file : []))
  const replays = others.map((file, i) => `${label(i === 0 ? 'replay' : '')}${replayCommand(file)}`)
  return [table(['a server', ...nodes], rows), ...(others.length === 0 ? [] : [UNCOUNTED, ...replays]), '']
}
