import { type OutageResult, runOutages } from 'seedbed/search'
import { keepFailureAs } from '../files/failure-files.js'
import { label } from '../output/layout.js'
import { colour } from '../output/print.js'
import type { Progress } from '../output/progress.js'
import { quotedPath } from '../output/quoted.js'
import { table } from '../output/table.js'
import type { Job } from './prepare.js'
import { join } from 'node:path'

/** A standard outage, and its failure file if the service did not survive it. */
export interface KeptOutage extends OutageResult {
  readonly file?: string
}

/** Runs the standard outages and writes a failure file for each that the service does not survive. */
export async function keepOutages(
  job: Job,
  progress: Progress,
  signal: { readonly aborted: boolean },
): Promise<readonly KeptOutage[]> {
  const { scenario, subject, mutant, out } = job
  const results = await runOutages(scenario, {
    parameters: subject.parameters,
    ...(mutant && { mutant }),
    signal,
    onRun: ({ outage, node }) => progress.show(() => `standard outages: ${node} ${outage}`),
  })
  progress.clear()
  return results.map((result) => {
    const { outage, node, failure } = result
    if (failure === undefined) return result
    const path = join(out, `${scenario.name}-${node}-${outage.replaceAll(' ', '-')}.json`)
    const file = keepFailureAs(path, failure, subject.reference)
    return { ...result, ...(file !== undefined && { file }) }
  })
}

const words = { pass: 'ok', fail: 'fails', undecided: 'undecided' } as const

/** Returns a table with a row for each outage and a column for each node, and the commands that replay what failed. */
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
  const failed = results.flatMap(({ failure, file, node, outage }) =>
    failure === undefined || file === undefined
      ? []
      : [
          `${label('fails')}${node} ${outage}: ${failure.violation.message.split('\n')[0]}`,
          `${label('')}npx seedbed replay ${quotedPath(file)}`,
        ],
  )
  return [table(['a server', ...nodes], rows), ...failed, '']
}
