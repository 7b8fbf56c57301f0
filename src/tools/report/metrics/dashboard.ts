import type { RunResult } from '../../../runs/run/index.js'
import { measureRun, chooseSampleInterval } from './measure-run.js'
import { getRunLabels, type OpenMetricsOptions } from './open-metrics.js'
import { toIsoDate } from './metric-family.js'
import { assertRunResult } from '../../../runs/search/result-arguments.js'

/** An alert rule. */
interface Alert {
  readonly name: string
  /** The condition in PromQL, for series with these labels. It is true while it returns a result. */
  readonly when: (labels: string) => string
  /** The time for which the condition must hold. */
  readonly lasts: string
  readonly summary: string
}

/** Selects a metric with these labels. */
const formatSelector = (metric: string, ...labels: readonly string[]): string => {
  const given = labels.filter((label) => label !== '')
  return given.length === 0 ? metric : `${metric}{${given.join(',')}}`
}

/** Returns the rate at which a counter grows per second, by run. */
const formatRateQuery = (metric: string, ...labels: readonly string[]): string =>
  `sum by (scenario, seed) (rate(${formatSelector(metric, ...labels)}[5s]))`

const alerts: readonly Alert[] = [
  {
    name: 'SeedbedCheckViolated',
    when: (labels) => `${formatSelector('seedbed_violations_total', labels)} > 0`,
    lasts: '0s',
    summary: 'The run has violated {{ $labels.check }}.',
  },
  {
    name: 'SeedbedNodeDown',
    when: (labels) => `${formatSelector('seedbed_node_up', labels)} == 0`,
    lasts: '1s',
    summary: '{{ $labels.node }} has been down for a second.',
  },
  {
    name: 'SeedbedOperationsFail',
    when: (labels) =>
      `${formatRateQuery('seedbed_operation_duration_seconds_count', labels, 'outcome!="ok"')} > 0.05 * ${formatRateQuery('seedbed_operation_duration_seconds_count', labels)}`,
    lasts: '1s',
    summary: 'More than 5 % of the operations that ended were not answered with ok.',
  },
  {
    name: 'SeedbedNoAnswers',
    when: (labels) =>
      `${formatRateQuery('seedbed_operations_started_total', labels)} >= 0 unless ${formatRateQuery('seedbed_operation_duration_seconds_count', labels, 'outcome="ok"')} > 0`,
    lasts: '2s',
    summary: 'No operation was answered with ok in the last 5 seconds.',
  },
  {
    name: 'SeedbedMessagesLost',
    when: (labels) =>
      `${formatRateQuery('seedbed_messages_lost_total', labels)} > 0.05 * ${formatRateQuery('seedbed_messages_sent_total', labels)}`,
    lasts: '1s',
    summary: 'More than 5 % of the messages are lost.',
  },
  {
    name: 'SeedbedQueueGrows',
    when: (labels) =>
      `deriv(${formatSelector('seedbed_service_queue_length', labels)}[5s]) > 1 and ${formatSelector('seedbed_service_queue_length', labels)} > 10`,
    lasts: '1s',
    summary: 'More requests reach {{ $labels.node }} than it can answer.',
  },
]

/** Returns alert rules for the metrics of runs, as a YAML file for Prometheus. @public */
export function alertRules(): string {
  const rules = alerts.map(({ name, when, lasts, summary }) =>
    [
      `      - alert: ${name}`,
      `        expr: ${quoteYaml(when(''))}`,
      `        for: ${lasts}`,
      `        annotations:`,
      `          summary: ${quoteYaml(summary)}`,
    ].join('\n'),
  )
  return `groups:\n  - name: seedbed\n    rules:\n${rules.join('\n')}\n`
}

const quoteYaml = (text: string): string => `'${text.replaceAll("'", "''")}'`

/** A panel of the dashboard: its title, and its queries by the names of their lines. */
interface Panel {
  readonly title: string
  /** The unit, as Grafana names it. */
  readonly unit: 'ops' | 's' | 'short'
  /** The metric that the panel needs. Without this metric, the panel is omitted. */
  readonly needs: string
  readonly queries: Readonly<Record<string, string>>
}

/**
 * Returns the panels for a run.
 *
 * @param labels - the labels that select the run, in PromQL
 * @param range - the period for rates, such as `4s`
 */
function createPanels(labels: string, range: string): Panel[] {
  const rate = (metric: string, more = ''): string => `rate(${metric}{${labels}${more}}[${range}])`
  const quantile = (share: number, by: string, metric: string, more = ''): string =>
    `histogram_quantile(${share}, sum by (${by}) (${rate(`${metric}_bucket`, more)}))`
  return [
    {
      title: 'Operations that ended, a second',
      unit: 'ops',
      needs: 'seedbed_operation_duration_seconds',
      queries: { '{{outcome}}': `sum by (outcome) (${rate('seedbed_operation_duration_seconds_count')})` },
    },
    {
      title: 'Time to answer',
      unit: 's',
      needs: 'seedbed_operation_duration_seconds',
      queries: {
        'half of the operations': quantile(0.5, 'le', 'seedbed_operation_duration_seconds', ',outcome="ok"'),
        '99 %': quantile(0.99, 'le', 'seedbed_operation_duration_seconds', ',outcome="ok"'),
      },
    },
    {
      title: 'Faults in force',
      unit: 'short',
      needs: 'seedbed_faults_in_force',
      queries: { '{{fault}}': `seedbed_faults_in_force{${labels}} > 0` },
    },
    {
      title: 'Nodes that are down',
      unit: 'short',
      needs: 'seedbed_node_up',
      queries: { '{{node}}': `1 - seedbed_node_up{${labels}} > 0` },
    },
    {
      title: 'Messages a second',
      unit: 'ops',
      needs: 'seedbed_messages_sent',
      queries: {
        sent: `sum(${rate('seedbed_messages_sent_total')})`,
        delivered: `sum(${rate('seedbed_messages_delivered_total')})`,
        lost: `sum(${rate('seedbed_messages_lost_total')})`,
      },
    },
    {
      title: 'Messages sent a second, by type',
      unit: 'ops',
      needs: 'seedbed_messages_sent',
      queries: { '{{type}}': `sum by (type) (${rate('seedbed_messages_sent_total')})` },
    },
    {
      title: 'Requests that reach a service, a second',
      unit: 'ops',
      needs: 'seedbed_service_requests',
      queries: { '{{node}}': `sum by (node) (${rate('seedbed_service_requests_total')})` },
    },
    {
      title: 'Response time of services, 99 %',
      unit: 's',
      needs: 'seedbed_service_response_time_seconds',
      queries: { '{{node}}': quantile(0.99, 'node, le', 'seedbed_service_response_time_seconds') },
    },
    {
      title: 'Requests in progress',
      unit: 'short',
      needs: 'seedbed_service_in_progress',
      queries: { '{{node}}': `seedbed_service_in_progress{${labels}}` },
    },
    {
      title: 'Requests that wait for their turn',
      unit: 'short',
      needs: 'seedbed_service_queue_length',
      queries: { '{{node}}': `seedbed_service_queue_length{${labels}}` },
    },
    {
      title: 'Disk writes a second',
      unit: 'ops',
      needs: 'seedbed_disk_writes',
      queries: { '{{node}}': `${rate('seedbed_disk_writes_total')} > 0` },
    },
    {
      title: 'Alerts whose condition holds',
      unit: 'short',
      needs: 'seedbed_node_up',
      queries: Object.fromEntries(alerts.map(({ name, when }) => [name, `count(${when(labels)})`])),
    },
  ]
}

/** The width of a panel. Grafana has 24 columns. */
const PANEL_WIDTH = 12
const PANEL_HEIGHT = 8

const datasource = { type: 'prometheus', uid: '${datasource}' }

/**
 * Returns a dashboard for the metrics of a run, as an object that Grafana imports as JSON. It opens at the time of the run, and its queries
 * select the run.
 *
 * @param options - the options of `toOpenMetrics`
 * @throws RangeError as `toOpenMetrics`
 * @public
 */
export function toDashboard(result: RunResult, options: OpenMetricsOptions = {}): object {
  assertRunResult('toDashboard', result)
  const families = measureRun(result)
  const { step = chooseSampleInterval(result.virtualMs, families) } = options
  const names = new Set(families.map(({ name }) => name))
  const labels = Object.entries(getRunLabels(result)).map(
    ([name, value]) => `${name}=${JSON.stringify(value)}`,
  )
  const panels = createPanels(labels.join(','), `${Math.max(4 * step, 1000)}ms`)
  return {
    uid: `seedbed-${result.digest}`,
    title: `${result.scenario}, seed ${result.seed}`,
    tags: ['seedbed'],
    timezone: 'utc',
    schemaVersion: 39,
    time: { from: toIsoDate(0), to: toIsoDate(result.virtualMs) },
    templating: {
      list: [{ name: 'datasource', label: 'Data source', type: 'datasource', query: 'prometheus' }],
    },
    panels: panels
      .filter(({ needs }) => names.has(needs))
      .map((panel, place) => panelToJson(panel, place, step)),
  }
}

function panelToJson({ title, unit, queries }: Panel, place: number, step: number): object {
  return {
    id: place + 1,
    type: 'timeseries',
    title,
    datasource,
    gridPos: {
      x: (place % 2) * PANEL_WIDTH,
      y: Math.floor(place / 2) * PANEL_HEIGHT,
      w: PANEL_WIDTH,
      h: PANEL_HEIGHT,
    },
    // Without this interval, Grafana requests fewer points than a short run has.
    interval: `${step}ms`,
    fieldConfig: { defaults: { unit, min: 0 }, overrides: [] },
    options: {
      legend: { displayMode: 'list', placement: 'bottom', showLegend: true },
      tooltip: { mode: 'multi' },
    },
    targets: Object.entries(queries).map(([legendFormat, expr], i) => ({
      refId: String.fromCharCode(65 + i),
      datasource,
      expr,
      legendFormat,
    })),
  }
}
