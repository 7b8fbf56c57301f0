import { advise } from '../../../tools/files/advise.js'
import { formatLabel } from '../../../tools/cli/output/layout.js'
import { colour } from '../../../tools/cli/output/print.js'
import { formatTable } from '../../../tools/cli/output/table.js'
import type { SavedOutage } from '../../../tools/campaign/findings.js'

const UNCOUNTED =
  "  These outages do not count for the verdict, because they are undecided or not among the scenario's faults:"

const words = { pass: 'ok', fail: 'fails', undecided: 'undecided' } as const

/** Returns a table with a row for each outage and a column for each node, and the commands that replay what the list of causes lacks. */
export function outageLines(results: readonly SavedOutage[]): string[] {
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
  const replays = others.map((file, i) => `${formatLabel(i === 0 ? 'replay' : '')}${advise.replay(file)}`)
  return [
    formatTable(['a server', ...nodes], rows),
    ...(others.length === 0 ? [] : [UNCOUNTED, ...replays]),
    '',
  ]
}
