import {
  type Comparison,
  consistencyLevels,
  type Reach,
  type RunMeasures,
  type Side,
  type Wanted,
} from '../../../runs/search/index.js'
import type { Operation } from '../../../checks/history/index.js'
import { formatThreeDigits } from '../../../engine/input/format-count.js'
import { describeMeasures } from '../comparison-legend.js'
import { formatPlain } from '../values.js'
import { escapeHtml } from './escape.js'
import { formatCount, renderPage } from './page.js'

/** One row of a comparison: a metric, with its value for each compared configuration. @public */
export interface Measure {
  readonly name: string
  readonly cells: readonly string[]
}

const REACHABILITY_LABELS: Readonly<Record<Reach, string>> = {
  all: 'answered, no partition',
  majority: 'answered, majority reached',
  minority: 'answered, minority reached',
}

/** Returns the compared properties. Those without a value on any side are omitted. @public */
export function measuresOf({ sides }: Comparison): Measure[] {
  const row = (name: string, cell: (side: Side) => string | undefined): Measure[] => {
    const cells = sides.map(cell)
    return cells.every((one) => one === undefined) ? [] : [{ name, cells: cells.map((one) => one ?? '–') }]
  }
  return [
    ...(['all', 'majority', 'minority'] as const).flatMap((reach) =>
      row(REACHABILITY_LABELS[reach], (side) => formatResponseRate(side, reach)),
    ),
    ...row('consistency', findStrongestLevel),
    ...row('stale reads', formatStaleReadRate),
    ...row('messages per operation', ({ cost }) => cost?.messages.toFixed(1)),
    ...row('time to answer', ({ cost }) => cost && `${formatThreeDigits(cost.wait)} ms`),
    ...(sides.every(({ passed, runs }) => passed === runs)
      ? []
      : row('runs passed', ({ passed, runs }) => `${passed} of ${runs}`)),
  ]
}

function formatResponseRate({ answered }: Side, reach: Reach): string | undefined {
  const of = answered[reach]
  return of && formatPercent(of.answered, of.wanted)
}

/** Returns the strongest consistency level that no run violated, or else the weakest that could be checked. */
function findStrongestLevel({ levels, runs }: Side): string | undefined {
  const checked = consistencyLevels.filter((one) => levels[one] !== undefined)
  const level = checked.find((one) => levels[one]!.kept === levels[one]!.judged)
  if (level === undefined)
    return checked.length === consistencyLevels.length ? 'none' : checked.map((one) => `not ${one}`).at(-1)
  const { judged } = levels[level]!
  return judged === runs ? level : `${level} (${judged} checked)`
}

function formatStaleReadRate({ reads, stale }: Side): string | undefined {
  if (reads === 0) return undefined
  return stale.length === 0 ? 'none' : formatPercent(stale.length, reads)
}

/** Formats a percentage. It is `0 %` or `100 %` only if the share is exactly that. */
function formatPercent(part: number, whole: number): string {
  const share = (100 * part) / whole
  const digits = share > 0 && share < 100 && (share < 1 || share > 99) ? 1 : 0
  const text = share.toFixed(digits)
  if (part > 0 && Number(text) === 0) return '< 0.1 %'
  return part < whole && Number(text) === 100 ? '> 99.9 %' : `${text} %`
}

/** Above this share of timed-out operations, the report lists availability as a disadvantage. */
const MAX_UNANSWERED_SHARE = 0.1

/** Describes the disadvantages of each side. @public */
export function givenUp({ sides, within }: Comparison): string[] {
  return sides.map((side) => {
    const lost = [
      ...describeLostAvailability(side, within),
      ...describeLostConsistency(side),
      ...describeViolatedChecks(side),
    ]
    return lost.length === 0 ? 'gives up nothing that these runs show' : `gives up ${lost.join(', and ')}`
  })
}

const REACHABILITY_PHRASES: Readonly<Record<Reach, string>> = {
  minority: 'where clients reach only a minority of the servers',
  majority: 'where clients reach a majority during a partition',
  all: 'without a partition',
}

function describeLostAvailability({ answered }: Side, within: number): string[] {
  for (const reach of ['minority', 'majority', 'all'] as const) {
    const { wanted, answered: had } = answered[reach] ?? { wanted: 0, answered: 0 }
    if (wanted - had <= MAX_UNANSWERED_SHARE * wanted) continue
    const missed = `${had === 0 ? 'none succeed' : `${formatPercent(wanted - had, wanted)} do not succeed`} within ${within} ms`
    return [`answers: ${missed} ${REACHABILITY_PHRASES[reach]}`]
  }
  return []
}

function describeLostConsistency({ reads, stale, levels }: Side): string[] {
  if (stale.length > 0)
    return [
      `consistency: ${formatPercent(stale.length, reads)} of all reads are stale, by up to ${formatDuration(stale.at(-1)!)}`,
    ]
  for (const level of consistencyLevels) {
    const { kept, judged } = levels[level] ?? { kept: 0, judged: 0 }
    if (kept < judged) return [`consistency: ${judged - kept} of ${judged} runs are not ${level}`]
  }
  return []
}

/** Returns the violated checks, the one with the most runs first. */
function describeViolatedChecks({ violated, runs }: Side): string[] {
  return Object.entries(violated)
    .sort(([, a], [, b]) => b - a)
    .map(([check, times]) => `${check}: violated in ${times} of ${runs} runs`)
}

const formatDuration = (ms: number): string =>
  ms < 1000 ? `${formatThreeDigits(ms)} ms` : `${formatThreeDigits(ms / 1000)} s`

const WIDTH = 620
const MARGIN = 34
const LANE_HEIGHT = 26
const TOP_MARGIN = 20

/**
 * Returns the report of a comparison as a page in one file. It contains the table, and the results of the clients on each side for the same
 * seed. @public
 */
export function comparisonReport(found: Comparison): string {
  const { scenario, by, sides, from } = found
  const [{ shown }] = sides
  const words = givenUp(found)
  const pictures = sides.map(
    ({ value, shown: run }, i) =>
      `<div><h3>${escapeHtml(String(value))}</h3><p class="sub">${escapeHtml(words[i])}</p><div class="card">${renderClientTimeline(run)}</div></div>`,
  )
  const body = `<h1>${escapeHtml(scenario)} by ${escapeHtml(by)}</h1>
<p class="sub">${formatCount(sides[0].runs, 'seed')} on each side, from seed ${from}</p>
${renderComparisonTable(found)}
<p class="sub">${describeMeasures(found).join('<br>')}</p>
<h2>What clients met in seed ${shown.seed}</h2>
<p class="sub legend"><span><i style="background:var(--good)"></i>answered in time</span><span><i style="background:var(--unsure)"></i>failed or late</span><span><i style="background:var(--bad)"></i>read what was out of date</span><span><i style="background:var(--cut)"></i>partition</span></p>
<div class="columns">${pictures.join('')}</div>`
  return renderPage(`${scenario} by ${by}`, body)
}

function renderComparisonTable(found: Comparison): string {
  const head = found.sides.map(({ value }) => `<th>${escapeHtml(String(value))}</th>`).join('')
  const rows = measuresOf(found).map(
    ({ name, cells }) =>
      `<tr><td>${escapeHtml(name)}</td>${cells.map((cell) => `<td>${escapeHtml(cell)}</td>`).join('')}</tr>`,
  )
  return `<div class="card" style="margin-top:20px"><table><tr><th></th>${head}</tr>${rows.join('')}</table></div>`
}

/** Draws one lane for each client, with a mark at the planned time of each operation. */
function renderClientTimeline({ wanted, cuts, duration }: RunMeasures): string {
  const clients = [...new Set(wanted.map(({ client }) => client))].sort()
  const height = TOP_MARGIN + clients.length * LANE_HEIGHT
  const x = (at: number): number => MARGIN + ((WIDTH - MARGIN - 4) * at) / duration
  const bands = cuts.map(
    ({ from, to }) =>
      `<rect class="cut" x="${x(from).toFixed(1)}" y="0" width="${(x(to) - x(from)).toFixed(1)}" height="${height}"/>`,
  )
  const times = Array.from({ length: 5 }, (_, i) => (i * duration) / 4).map(
    (at, i) =>
      `<text class="time" x="${x(at).toFixed(1)}" y="12" ${i === 0 ? '' : `style="text-anchor:${i === 4 ? 'end' : 'middle'}"`}>${at / 1000} s</text>`,
  )
  const lanes = clients.map((client, i) => {
    const y = TOP_MARGIN + i * LANE_HEIGHT + LANE_HEIGHT / 2
    const marks = wanted
      .filter((one) => one.client === client)
      .map((one) => renderOperationMark(one, x(one.at), y))
    return `<text x="4" y="${y + 4}">${escapeHtml(client)}</text><line class="lane" x1="${MARGIN}" x2="${WIDTH - 4}" y1="${y}" y2="${y}"/>${marks.join('')}`
  })
  return `<svg viewBox="0 0 ${WIDTH} ${height}" role="img" aria-label="what clients met">${bands.join('')}${times.join('')}${lanes.join('')}</svg>`
}

function renderOperationMark(one: Wanted, x: number, y: number): string {
  const { behind, inTime, operation } = one
  const colour = behind !== undefined ? 'bad' : inTime ? 'good' : 'unsure'
  return `<rect x="${(x - 1.5).toFixed(1)}" y="${y - 8}" width="3" height="16" fill="var(--${colour})"><title>${escapeHtml(describeResult(one, operation))}</title></rect>`
}

function describeResult({ at, behind }: Wanted, operation: Wanted['operation']): string {
  if (operation === undefined) return `${at} ms: never asked, the client was busy`
  const { input, output, outcome, completed } = operation as Operation<unknown, unknown>
  const ended =
    outcome === 'ok'
      ? `→ ${formatPlain(output, 60)} at ${completed} ms`
      : outcome === 'fail'
        ? 'failed'
        : 'no answer'
  const late = behind === undefined ? '' : `, out of date by ${Math.round(behind)} ms`
  return `${at} ms: ${formatPlain(input, 60)} ${ended}${late}`
}

/** The worst outcome of a client's operations in a time interval. @public */
export type Met = 'nothing' | 'answered' | 'unanswered' | 'stale'

/** The results of one client, by period. @public */
export interface Lane {
  readonly client: string
  readonly met: readonly Met[]
}

const OUTCOMES_BY_SEVERITY: readonly Met[] = ['nothing', 'answered', 'unanswered', 'stale']

/** Returns the results of each client in a number of equal periods. @public */
export function lanesOf({ wanted, duration }: RunMeasures, stretches: number): Lane[] {
  const lanes = new Map<string, Met[]>()
  for (const { client, at, inTime, behind } of wanted) {
    const met = lanes.get(client) ?? new Array<Met>(stretches).fill('nothing')
    lanes.set(client, met)
    const now: Met = behind !== undefined ? 'stale' : inTime ? 'answered' : 'unanswered'
    const stretch = Math.min(stretches - 1, Math.floor((at / duration) * stretches))
    if (OUTCOMES_BY_SEVERITY.indexOf(now) > OUTCOMES_BY_SEVERITY.indexOf(met[stretch])) met[stretch] = now
  }
  return [...lanes].sort(([a], [b]) => (a < b ? -1 : 1)).map(([client, met]) => ({ client, met }))
}

/** Returns for each period whether some nodes were cut off from others. @public */
export function cutIn({ cuts, duration }: RunMeasures, stretches: number): boolean[] {
  return Array.from({ length: stretches }, (_, i) => {
    const middle = ((i + 0.5) * duration) / stretches
    return cuts.some(({ from, to }) => from <= middle && middle < to)
  })
}
