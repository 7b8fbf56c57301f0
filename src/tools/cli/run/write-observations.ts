import { extname } from 'node:path'
import { run, type RunResult } from 'seedbed'
import {
  alertRules,
  serviceLaws,
  toDashboard,
  toOpenMetrics,
  toTraces,
  type ServiceLaws,
} from 'seedbed/report'
import { formatThreeDigits } from '../../../engine/input/format-count.js'
import type { ScenarioAndMutant } from '../../campaign/rerun-with-states.js'
import { isDevice, writeWhole } from '../../files/write-whole.js'
import { tryWrite } from '../files/unwritten.js'
import { colour } from '../output/print.js'
import { formatTable } from '../output/table.js'
import type { TelemetryFiles } from './output-files.js'

/** Runs the plan of a result again with a full trace. */
export function rerunWithTrace(
  { scenario, mutant }: ScenarioAndMutant,
  { seed, parameters, plan }: RunResult,
): Promise<RunResult> {
  const options = { seed, parameters, plan, outsideModel: true, quiet: true, trace: true }
  return run(scenario, { ...options, ...(mutant && { mutant }) })
}

/**
 * Writes the metrics of a traced run, with a dashboard and alert rules, and its traces.
 *
 * @returns lines that name the files. If a file cannot be written, the command reports this at the end
 */
export function writeTelemetry({ metrics, traces }: TelemetryFiles, result: RunResult): string[] {
  const lines: string[] = []
  const write = (option: string, path: string, what: string, text: () => string): void => {
    if (tryWrite(option, path, () => writeWhole(path, text()))) lines.push(`${what}: ${path}`)
  }
  if (metrics !== undefined) {
    tryWrite('--metrics', metrics, () => {
      const laws = serviceLaws(result).filter(({ responseTime }) => responseTime > 0)
      if (laws.length > 0) lines.push(formatQueueingTable(laws), '')
    })
    write('--metrics', metrics, 'metrics', () => toOpenMetrics(result))
    if (!isDevice(metrics)) {
      const stem = metrics.slice(0, metrics.length - extname(metrics).length)
      write('--metrics', `${stem}.dashboard.json`, 'dashboard for Grafana', () =>
        formatJson(toDashboard(result)),
      )
      write('--metrics', `${stem}.rules.yml`, 'alert rules', alertRules)
    }
  }
  if (traces !== undefined) write('--traces', traces, 'traces', () => formatJson(toTraces(result)))
  return lines
}

const formatJson = (value: object): string => `${JSON.stringify(value, null, 1)}\n`

/** Returns a table of the busiest services, with measured values and those predicted by queueing theory. */
function formatQueueingTable(laws: readonly ServiceLaws[]): string {
  const busiest = [...laws]
    .sort((a, b) => b.present.measured - a.present.measured)
    .slice(0, MAX_LISTED_SERVICES)
  const rows = busiest.map(({ node, throughput, serviceTime, responseTime, expected, working, present }) => [
    node,
    formatThreeDigits(throughput),
    formatThreeDigits(serviceTime),
    formatThreeDigits(responseTime),
    expected === undefined ? '' : expected === Infinity ? 'no end' : formatThreeDigits(expected),
    formatThreeDigits(working.measured),
    formatThreeDigits(working.law),
    formatThreeDigits(present.measured),
    formatThreeDigits(present.law),
  ])
  const head = ['service', 'X /s', 'S ms', 'R ms', 'M/M/c', 'at work', 'X·S', 'present', 'X·R']
  const legend = [
    'X throughput · S service time · R response time',
    'M/M/c R for Poisson arrivals · X·S and X·R predict the column to their left',
  ]
  return [formatTable(head, rows), ...legend.map((line) => `  ${colour.dim(line)}`)].join('\n')
}

const MAX_LISTED_SERVICES = 10
