import type { RunResult, RunVerdict } from '../../../runs/run/index.js'
import type { Parameters } from '../../../runs/scenario/index.js'
import type { CampaignResult, RunSummary } from '../../../runs/search/index.js'
import { type Reason, getVerdictReasons, deriveVerdict } from '../../../runs/search/verdict.js'
import { screenStyle } from '../picture/screen-style.js'
import { abbreviate } from '../values.js'
import { escapeHtml } from './escape.js'
import {
  formatCount,
  renderFaultsTable,
  formatInteger,
  renderPage,
  reportScript,
  renderStatesTable,
  renderStrategiesTable,
  renderTile,
  renderVerdictBadge,
} from './page.js'
import { renderRunSection } from './run-report.js'

const WIDTH = 1240
const HEIGHT = 110
const MAX_BARS = 310
const VERDICT_SEVERITY: Record<RunVerdict, number> = { pass: 0, undecided: 1, fail: 2 }

/**
 * Returns a chart with one bar for each seed. The height is the number of events, and the colour is the verdict. If there are many seeds,
 * several share a bar with the worst verdict.
 */
function renderSeedsChart(summaries: readonly RunSummary[]): string {
  const inOrder = [...summaries].sort((a, b) => a.seed - b.seed)
  const size = Math.max(1, Math.ceil(inOrder.length / MAX_BARS))
  const groups = Array.from({ length: Math.ceil(inOrder.length / size) }, (_, i) =>
    inOrder.slice(i * size, (i + 1) * size),
  )
  const bars = groups.map((group) => {
    const events = group.reduce((sum, run) => sum + run.events, 0) / group.length
    const worst = group.reduce((a, b) => (VERDICT_SEVERITY[b.verdict] > VERDICT_SEVERITY[a.verdict] ? b : a))
    return { events, verdict: worst.verdict, first: group[0].seed, last: group.at(-1)!.seed }
  })
  const most = Math.max(1, ...bars.map(({ events }) => events))
  const step = WIDTH / bars.length
  const drawn = bars.map(({ events, verdict, first, last }, i) => {
    const height = Math.max(2, (events / most) * (HEIGHT - 4))
    const seeds = first === last ? `seed ${first}` : `seeds ${first} to ${last}`
    return (
      `<rect class="bar-${verdict}" x="${(i * step).toFixed(1)}" y="${(HEIGHT - height).toFixed(1)}" ` +
      `width="${Math.max(0.8, step - Math.min(2, step * 0.2)).toFixed(2)}" height="${height.toFixed(1)}">` +
      `<title>${seeds}: ${verdict}, ${formatInteger(events)} events</title></rect>`
    )
  })
  const label = `events of ${formatInteger(summaries.length)} runs, by seed`
  return `<div class="card"><svg viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img" aria-label="${label}">${drawn.join('')}</svg>
<p class="sub">${label}; the highest has ${formatInteger(most)}</p></div>`
}

/** @internal */
export interface ListedCause {
  readonly ids: readonly string[]
  readonly runs: number
  readonly isAccepted: boolean
}

/** The data for the report of a campaign. @public */
export interface CampaignStory {
  readonly result: CampaignResult
  /** All runs of the campaign. */
  readonly summaries: readonly RunSummary[]
  readonly parameters: Parameters
  readonly mutant?: string
  /** One run with a trace, which the report describes in detail. */
  readonly story?: RunResult
  /** Whether that run has the shrunk plan. */
  readonly shrunk?: boolean
  /** The command that writes a report of only that run, as for `runReport`. */
  readonly command?: string
  /** The address of the studio, as for `runReport`. */
  readonly studio?: string
  /** Whether the page contains source code, as for `runReport`. */
  readonly source?: boolean | undefined
  /** The reasons of `judgeCampaign`, which determine the verdict. Default: those that `result` shows. */
  readonly reasons?: readonly Reason[]
  /** The causes of the failed seeds and standard outages of programs. @internal */
  readonly causes?: readonly ListedCause[]
}

/**
 * Returns the report of a campaign as a page in one file. It contains the faults and strategies, the results, and the details of one run.
 * @public
 */
export function campaignReport({
  result,
  summaries,
  parameters,
  mutant,
  story,
  shrunk,
  command,
  studio,
  source,
  causes = [],
  reasons = getVerdictReasons(result),
}: CampaignStory): string {
  const {
    scenario,
    from,
    runs,
    passed,
    failed,
    undecided,
    events,
    virtualMs,
    reached,
    faults,
    digests,
    operations,
    strategies,
  } = result
  const verdict = deriveVerdict(reasons)
  const set = Object.entries(parameters).map(([key, value]) => `${key}=${value}`)
  const seeds =
    runs === 0
      ? 'no seeds'
      : runs === 1
        ? `seed ${formatInteger(from)}`
        : `seeds ${formatInteger(from)} to ${formatInteger(from + runs - 1)}`
  // Violations and outages need no card, because the featured run and the tables show them.
  const cards = reasons
    .filter(({ kind }) => kind !== 'violation' && kind !== 'outage')
    .map(
      ({ verdict, message }) =>
        `<div class="card broken"><b>${verdict === 'fail' ? 'never reached' : 'undecided'}</b><p>${escapeHtml(message)}</p></div>`,
    )
  const heading = `<h1>${escapeHtml(scenario)}${renderVerdictBadge(verdict)}</h1>
<p class="sub">${[escapeHtml(seeds), ...(mutant === undefined ? [] : [`with the mutant <b>${escapeHtml(mutant)}</b>`]), ...(set.length === 0 ? [] : [escapeHtml(set.join(' '))])].join(' · ')}</p>`
  const options = {
    source,
    ...(command !== undefined && { command }),
    ...(studio !== undefined && { studio }),
  }
  // These reasons may be the only cause of the verdict, so they come before the run.
  const body = `${story === undefined ? heading + cards.join('') : renderRunSection(story, heading + describeFeaturedRun(story, result, shrunk) + cards.join(''), options)}
<div class="tiles" id="campaign">
${renderTile(runs, runs === 1 ? 'run' : 'runs')}${renderTile(passed, 'passed')}${renderTile(failed, 'failed')}${renderTile(undecided, 'undecided')}
${renderTile(events, 'events')}${renderTile(`${formatInteger(virtualMs / 1000)} s`, 'virtual time')}${renderTile(operations.ok, 'operations answered')}
</div>
${renderCausesTable(causes)}
<h2>Runs</h2>
${summaries.length === 0 ? '' : renderSeedsChart(summaries)}
<p class="sub">digest of all seeds in order <span class="digest">${escapeHtml(digests)}</span></p>
${renderFailuresTable(result)}
<div class="columns"><div><h2>Faults</h2>${renderFaultsTable(faults)}</div>
<div><h2>States reached</h2>${renderStatesTable(reached, runs)}
${Object.keys(strategies).length < 2 ? '' : `<h2>Strategies</h2>${renderStrategiesTable(strategies, runs)}`}</div></div>`
  return renderPage(
    `${scenario}, ${formatCount(runs, 'run')}`,
    body,
    story === undefined ? '' : reportScript,
    story && screenStyle,
  )
}

function renderCausesTable(causes: readonly ListedCause[]): string {
  if (causes.length === 0) return ''
  const rows = causes.map(
    ({ ids, runs, isAccepted }) =>
      `<tr><td class="number">${runs}</td><td>${isAccepted ? 'accepted' : 'new'}</td><td>${ids.map(escapeHtml).join('<br>')}</td></tr>`,
  )
  const head = '<tr><th class="number">runs</th><th>state</th><th>ids</th></tr>'
  return `<h2>Causes</h2><div class="card"><table>${head}${rows.join('')}</table></div>`
}

const MAX_FAILURES = 100
/** The maximum number of characters of a message in the table. The details above it and the failure files contain full messages. */
const MAX_MESSAGE_LENGTH = 160

function renderFailuresTable({ failures }: CampaignResult): string {
  if (failures.length === 0) return ''
  const rows = failures
    .slice(0, MAX_FAILURES)
    .map(({ seed, violations: [violation], undecided: [reason] }) => {
      const what =
        violation === undefined ? ['undecided', reason ?? ''] : [violation.check, violation.message]
      return `<tr><td class="number">${seed}</td><td>${escapeHtml(what[0])}</td><td>${escapeHtml(abbreviate(what[1], MAX_MESSAGE_LENGTH))}</td></tr>`
    })
  const more =
    failures.length > MAX_FAILURES ? `<p class="sub">and ${failures.length - MAX_FAILURES} more</p>` : ''
  const head = '<tr><th class="number">seed</th><th>check</th><th>what happened</th></tr>'
  return `<h2>Failures</h2><div class="card"><table>${head}${rows.join('')}</table>${more}</div>`
}

/** Says which run of the campaign the first screen shows, and links to the totals below it. */
function describeFeaturedRun(story: RunResult, { runs, failed }: CampaignResult, shrunk = false): string {
  const first = `the first that failed${shrunk ? ', shrunk' : ''}`
  const why = story.verdict === 'fail' ? first : `the most eventful of them (${story.verdict})`
  return `<a href="#campaign">${formatInteger(failed)} of ${formatCount(runs, 'run')} failed</a><p>Seed ${story.seed}, ${why}</p>`
}
