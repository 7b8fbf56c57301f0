import { escapeHtml } from '../../../tools/report/html/escape.js'
import { formatCount, renderPage, renderTile, renderVerdictBadge } from '../../../tools/report/html/page.js'
import { escapeUnprintable } from '../../../tools/report/text/safe-text.js'
import type { RaceFinding, RacesResult } from '../result.js'
import { compared, nameOfRequest } from './compared.js'
import {
  BLIND_SPOTS,
  breaksText,
  codeOf,
  type Commands,
  type CommandsById,
  headline,
  newFindings,
  outcomeOf,
  overview,
  requestsOf,
  shownSteps,
  statementOf,
  TITLES,
  untested,
} from './parts.js'

const MAX_STEPS = 30
const MAX_OUTPUT = 40
const LONGEST_TEXT = 2_000

const style = `
main { max-width: 1100px; overflow-wrap: anywhere }
.finding { border-left: 4px solid var(--bad); margin-top: 24px } .finding h2 { margin: 0 } .finding h2 + p { margin: 4px 0 0; font-size: 16px }
.finding h3 { margin-top: 22px } .facts th { width: 96px; padding-top: 3px; vertical-align: top } .facts td { border: 0 } .facts { margin-top: 10px }
.race { table-layout: fixed } .race td { padding: 4px 8px } .race th { padding-left: 8px } .race .gap { text-align: center; color: var(--soft) }
.decisive, .differs .own, pre mark { background: color-mix(in srgb, var(--bad) 13%, transparent); color: inherit }
.race td.decisive { box-shadow: inset 3px 0 var(--bad) } .race small { display: block; color: var(--bad); font-weight: 600 }
pre { font: 13px/1.55 ui-monospace, monospace; white-space: pre; margin: 6px 0 0; padding: 8px 10px; border: 1px solid var(--line); border-radius: 6px; background: var(--ground); overflow-x: auto }
pre mark { display: inline-block; min-width: 100% } pre i { color: var(--soft); font-style: normal; user-select: none }
.compared { table-layout: fixed } .compared td, .compared th { padding: 3px 8px; white-space: normal } .compared td + td { font: 13px/1.6 ui-monospace, monospace }
.compared .field td { border-top: 0 } .compared .field td:first-child { padding-left: 22px; color: var(--soft) } .compared .row td:first-child { font-weight: 650 }
.compared .differs td:first-child, .differs .own { color: var(--bad); font-weight: 650 } .copy { user-select: all } .list { margin: 16px 0 0; padding-left: 22px }
@media (max-width: 700px) {
  .race, .race tbody, .race tr, .race td { display: block } .race td.second { padding-left: 22px }
  .compared td, .compared th { padding: 3px 4px; font-size: 12px } .compared td + td { font-size: 12px } .compared .field td:first-child { padding-left: 10px } .facts th { width: 70px }
}`

/** Returns the result of a search as one HTML page without scripts. */
export function racesPage(result: RacesResult, commands: CommandsById = new Map()): string {
  const { scenario, verdict, share, counts, notes } = result
  const findings = newFindings(result)
  const accepted = result.findings.filter(({ isAccepted }) => isAccepted)
  const notTested = untested(result)
  const list = findings.map(({ summary }, i) => `<li><a href="#finding-${i + 1}">${text(summary)}</a></li>`)
  const body = [
    `<h1>Races in ${text(scenario)}${renderVerdictBadge(verdict)}</h1><p class="sub">${text(headline(result).join(' · '))}</p>`,
    '<div class="tiles">',
    renderTile(share.raced, `of ${formatCount(share.writing, 'writing route')} raced`),
    renderTile(notTested.length, 'routes not tested'),
    renderTile(counts.concurrent, 'concurrent trials'),
    renderTile(counts.interrupted, 'interrupted trials'),
    '</div>',
    findings.length > 1 ? `<ol class="list">${list.join('')}</ol>` : '',
    ...findings.map((finding, i) => findingCard(finding, i + 1, commands.get(finding.id) ?? {})),
    '<h2>The search</h2><div class="card">',
    facts(
      [...overview(result), ...notes.map((note) => ['note', note]), ['limits', BLIND_SPOTS]].map(
        ([heading, line]) => [heading, text(line)],
      ),
    ),
    '</div>',
    section(
      'Not tested',
      notTested.map(({ route, why, remedy }) => [
        route,
        remedy === undefined ? why : `${why} → ${remedy.advice}: ${remedy.line}`,
      ]),
    ),
    section(
      'Accepted findings',
      accepted.map(({ id, summary }) => [id, summary]),
    ),
  ]
  return renderPage(`Races in ${escapeUnprintable(scenario)}`, body.join('\n'), '', style)
}

function findingCard(finding: RaceFinding, number: number, { replay, script }: Commands): string {
  const { kind, summary, breaks, death, also, id } = finding
  const requests = requestsOf(finding).map(({ name, line, body }) => [
    name,
    code(line) + (body === undefined ? '' : `<br>${code(body)}`),
  ])
  const output = death?.output.flatMap((line) => line.split('\n')).slice(-MAX_OUTPUT) ?? []
  const copies = Object.entries({ replay, 'try it': script, id }).flatMap(([heading, line]) =>
    line === undefined ? [] : [[heading, `<code class="copy">${text(line)}</code>`]],
  )
  return [
    `<section class="card finding" id="finding-${number}"><h2>${number}. ${TITLES[kind]}</h2><p>${text(summary)}</p>`,
    facts([...requests, ...(finding.edits ?? []).map((edit) => ['edited', text(edit)])]),
    stepsTable(finding),
    source(finding),
    resultTable(finding),
    breaks === undefined ? '' : `<h3>Afterwards</h3>${code(breaksText(breaks))}`,
    death === undefined ? '' : `<h3>${text(`${death.node} has died`)}</h3>${text(death.reason)}`,
    output.length === 0 ? '' : `<pre>${output.map(text).join('\n')}</pre>`,
    facts([...(also.length === 0 ? [] : [['also', also.map(text).join('<br>')]]), ...copies]),
    '</section>',
  ].join('\n')
}

function stepsTable(finding: RaceFinding): string {
  if (finding.steps.length === 0) return ''
  const names = [0, 1].map((by) => nameOfRequest(by, finding.isInterrupted))
  const rows = shownSteps(finding, MAX_STEPS).map((step) => {
    if (typeof step === 'number')
      return `<tr><td class="gap" colspan="2">${formatCount(step, 'more statement')}</td></tr>`
    const { by, isDecisive, place } = step
    const outcome = outcomeOf(step, finding)
    const classes = [by > 0 && 'second', isDecisive && 'decisive'].filter(Boolean).join(' ')
    const content = [
      `<code title="${text(step.text)}">${text(statementOf(step, finding))}</code>`,
      outcome === undefined ? '' : `<br><span class="sub">→ ${text(outcome)}</span>`,
      isDecisive
        ? `<small>▶ ${place.length === 0 ? 'the decisive statement' : text(codeOf(finding, 0)?.places[0] ?? place[0])}</small>`
        : '',
    ]
    const cell = `<td class="${classes}" data-who="${names[Math.min(by, 1)]}">${content.join('')}</td>`
    return `<tr>${by === 0 ? `${cell}<td></td>` : `<td></td>${cell}`}</tr>`
  })
  return `<h3>Statements, in the order of execution</h3><table class="race"><tr><th>${names.join('</th><th>')}</th></tr>${rows.join('')}</table>`
}

function source(finding: RaceFinding): string {
  const found = codeOf(finding, 5)
  if (found === undefined) return ''
  const lines = found.lines.map(({ number, text: line, isDecisive }) => {
    const html = `<i>${String(number).padStart(4)}  </i>${text(line)}`
    return isDecisive ? `<mark>${html}</mark>` : html
  })
  return `<h3>Code</h3>${found.places.map(code).join(' ← ')}${lines.length === 0 ? '' : `<pre>${lines.join('\n')}</pre>`}`
}

function resultTable(finding: RaceFinding): string {
  const { labels, lines, moreRows } = compared(finding)
  const rows = lines.map(({ kind, name, cells, differs }) => {
    const values = cells.map((cell, i) => `<td${i === 0 ? ' class="own"' : ''}>${text(cell)}</td>`)
    return `<tr class="${kind}${differs ? ' differs' : ''}"><td>${differs ? '≠ ' : ''}${text(name)}</td>${values.join('')}</tr>`
  })
  const head = labels.map((label) => `<th>${text(label)}</th>`).join('')
  const more = moreRows > 0 ? `<p class="sub">${formatCount(moreRows, 'more row')}</p>` : ''
  return `<h3>The result, beside the correct results</h3><table class="compared"><tr><th></th>${head}</tr>${rows.join('')}</table>${more}`
}

/** Returns a table of headings with HTML. */
function facts(rows: readonly (readonly string[])[]): string {
  return `<table class="facts">${rows.map(([heading, html]) => `<tr><th>${heading}</th><td>${html}</td></tr>`).join('')}</table>`
}

function section(title: string, rows: readonly (readonly string[])[]): string {
  const lines = rows.map(
    ([name, about]) => `<tr><td style="width:40%">${code(name)}</td><td>${text(about)}</td></tr>`,
  )
  return rows.length === 0 ? '' : `<h2>${title}</h2><div class="card"><table>${lines.join('')}</table></div>`
}

function text(given: string): string {
  const short = given.length > LONGEST_TEXT ? `${given.slice(0, LONGEST_TEXT)}…` : given
  return escapeHtml(escapeUnprintable(short.replace(/\r?\n/g, ' ')))
}

const code = (given: string): string => `<code>${text(given)}</code>`
