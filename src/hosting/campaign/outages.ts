import { type OutageResult, runOutages } from 'seedbed/search'
import { exemptRun, withExemption } from '../../runs/run/run-record.js'
import { isAccepted } from './findings/findings.js'
import type { FailedOutage, SavedOutage } from '../../tools/campaign/findings.js'
import { drawsIncidents } from '../runs/portfolio.js'
import type { OutageJob } from '../../tools/campaign/hooks.js'

/** The faults that seeds get from incidents, although the fault model does not name them. A failover is not among them, because many databases have none. */
const OF_INCIDENTS = ['cut-answers', 'close-connections', 'silence-connections', 'http-error', 'remove']

/** Returns whether the standard outages count for the verdict. */
export const countsOutages = ({ code, accepted }: Pick<OutageJob, 'code' | 'accepted'>): boolean =>
  accepted !== undefined && drawsIncidents(code.scenario.options(code.parameters))

/** Returns whether one of these outages is the failure at which the campaign stops. */
const endsAtOutage = ({ stopsAt, accepted }: OutageJob, failed: readonly FailedOutage[]): boolean =>
  stopsAt === 'failure' && failed.some((one) => !isAccepted(one, accepted!.ids))

/** Runs the standard outages and writes a failure file for each that the service does not survive. */
export async function keepOutages(
  job: OutageJob,
): Promise<{ outages: SavedOutage[]; endsCampaign: boolean }> {
  const { scenario, parameters, mutant } = job.code
  const failures = new Map<OutageResult, NonNullable<SavedOutage['failed']>>()
  const files = new Map<OutageResult, string | undefined>()
  const fileOf = (result: OutageResult): string | undefined => {
    const { outage, node, failure } = result
    if (failure !== undefined && !files.has(result))
      files.set(result, job.files?.keep(failure, `${node}-${outage.replaceAll(' ', '-')}`))
    return files.get(result)
  }
  const counts = countsOutages(job)
  const results = await runOutages(withExemption(scenario, counts ? undefined : 'outside-scenario'), {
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
      // Ctrl-C may end the command during a later outage.
      fileOf(result)
      if (!counts || run.outsideModel.some((kind) => !OF_INCIDENTS.includes(kind)))
        return exemptRun(scenario, run, 'outside-scenario')
      if (run.verdict !== 'fail') return
      exemptRun(scenario, run, 'reported')
      const { causesIn } = await import('./findings/causes-in.js')
      const { createFailureRecord } = await import('../../tools/campaign/failure-record.js')
      const { node, outage } = result
      const causes = await causesIn(run, scenario, mutant)
      failures.set(result, {
        node,
        outage,
        violations: run.violations,
        causes,
        recorded: createFailureRecord(run),
      })
    },
  })
  const outages = results.map((result): SavedOutage => {
    const file = fileOf(result)
    const failed = failures.get(result)
    return { ...result, ...(file !== undefined && { file }), ...(failed && { failed }) }
  })
  return { outages, endsCampaign: endsAtOutage(job, [...failures.values()]) }
}
