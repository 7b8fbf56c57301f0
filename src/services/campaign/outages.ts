import { type OutageResult, runOutages } from 'seedbed/search'
import { drawsIncidents, fitted, portfolio } from '../../runs/run/strategies/portfolio.js'
import { type FailedOutage, isAccepted } from './findings/findings.js'
import type { CampaignJob, Examination } from '../../tools/campaign/job.js'
import type { Recorded } from '../../tools/campaign/story.js'

/** A standard outage, and its failure file if the service did not survive it. */
export interface KeptOutage extends OutageResult {
  readonly file?: string
  /** Its causes and its record, if it has failed and counts for the verdict. */
  readonly failed?: FailedOutage & { readonly recorded: Recorded }
}

/** The faults that seeds get from incidents, although the fault model does not name them. A failover is not among them, because many databases have none. */
const OF_INCIDENTS = ['cut-answers', 'close-connections', 'silence-connections', 'http-error', 'remove']

/** Returns whether the standard outages count for the verdict. A scenario that selects its faults does not claim to survive the others. */
export const countsOutages = ({ code, accepted }: Examination): boolean =>
  accepted !== undefined && drawsIncidents(fitted(portfolio, code.scenario.options(code.parameters)))

/** Returns the failed outages that count for the verdict. */
export const failedOutages = (results: readonly KeptOutage[] = []): FailedOutage[] =>
  results.flatMap(({ failed }) => failed ?? [])

/** Returns whether one of these outages is the failure at which the campaign stops. */
export const endsAtOutage = ({ stopsAt, accepted }: Examination, failed: readonly FailedOutage[]): boolean =>
  stopsAt === 'failure' && failed.some((one) => !isAccepted(one, accepted!.ids))

/** Runs the standard outages and writes a failure file for each that the service does not survive. */
export async function keepOutages(job: CampaignJob): Promise<readonly KeptOutage[]> {
  const { scenario, parameters, mutant } = job.code
  const failures = new Map<OutageResult, NonNullable<KeptOutage['failed']>>()
  const counts = countsOutages(job)
  const results = await runOutages(scenario, {
    parameters,
    shard: job.shard,
    ...(mutant && { mutant }),
    signal: {
      get aborted() {
        return job.signal.aborted || endsAtOutage(job, [...failures.values()])
      },
    },
    onRun: (of) => job.listener.onOutage?.(of),
    async onFailed(result, run) {
      if (!counts || run.outsideModel.some((kind) => !OF_INCIDENTS.includes(kind))) return
      const { causesIn } = await import('./findings/causes-in.js')
      const { recordOf } = await import('../../tools/campaign/story.js')
      const { node, outage } = result
      const causes = await causesIn(run, scenario, mutant)
      failures.set(result, { node, outage, violations: run.violations, causes, recorded: recordOf(run) })
    },
  })
  return results.map((result) => {
    const { outage, node, failure } = result
    if (failure === undefined) return result
    const file = job.files?.keep(failure, `${node}-${outage.replaceAll(' ', '-')}`)
    const failed = failures.get(result)
    return { ...result, ...(file !== undefined && { file }), ...(failed && { failed }) }
  })
}
