import { escapeHtml } from './escape.js'
import type { ReportStep, DiagramData } from './story-data.js'

type RowTexts = Pick<ReportStep, 'trigger' | 'change'>

const CONTROLS_HTML = `<input type="search" placeholder="Filter" aria-label="Filter steps"><label><input type="checkbox"> all steps</label>`
const TABLE_HEAD_HTML = `<thead><tr>${['ms', 'node', 'trigger', 'change', 'source'].map((name) => `<th>${name}</th>`).join('')}</tr></thead>`

/**
 * Returns the table of the steps that led to the violation.
 *
 * @param all - the rows for the switch "all steps". Without them, the table has no switch and no filter
 * @param uncut - the selected rows with untruncated values, which the filter searches
 */
export function renderStepsCard(
  story: DiagramData,
  all?: Pick<DiagramData, 'steps' | 'omitted'>,
  uncut?: readonly RowTexts[],
): string {
  if (story.steps.length === 0 && all === undefined) return ''
  const title = story.violation === undefined ? 'What happened' : 'How it happened'
  const bodies = (all ? [story, all] : [story]).map(
    ({ steps, omitted = '' }, i) =>
      `<tbody data-note="${escapeHtml(omitted)}"${i === 0 ? '' : ' hidden'}>${steps.map((step, k) => formatRow(step, i === 0 ? uncut?.[k] : step)).join('')}</tbody>`,
  )
  return `<div class="steps"><div class="card"><div class="toolbar"><h2>${title}</h2><span class="sub" role="status">${escapeHtml(story.omitted ?? '')}</span>${all ? CONTROLS_HTML : ''}</div>
<div class="list"><table>${TABLE_HEAD_HTML}${bodies.join('')}</table></div></div></div>`
}

function formatRow(step: ReportStep, uncut: RowTexts = step): string {
  const { at, nodes, trigger, change = '', source = '', ids = [], number, isOnChain, isViolating } = step
  const classes = [isOnChain && 'on-chain', isViolating && 'violated'].filter(Boolean).join(' ')
  const mark = isViolating ? '<i role="img" aria-label="violating step">✗</i>' : ''
  const badge = number === undefined ? '' : `<i class="number">${number}</i>`
  const names = nodes.map((node, i) => `<b data-step="${ids[i] ?? ''}">${escapeHtml(node)}</b>`).join(' ')
  const cells = [
    `<td class="time">${badge}${mark}${Math.round(at * 1000) / 1000}</td><td class="nodes">${names}</td>`,
    `<td class="trigger"${change === '' ? ' colspan="2"' : ''}><div>${escapeHtml(trigger)}</div></td>`,
    change === '' ? '' : `<td class="change"><div>${escapeHtml(change)}</div></td>`,
    `<td class="place">${escapeHtml(source)}</td>`,
  ]
  const isCut = uncut.trigger !== trigger || uncut.change !== step.change
  const searched = isCut ? ` data-uncut="${escapeHtml(`${uncut.trigger} ${uncut.change}`)}"` : ''
  return `<tr data-at="${at}" data-step="${ids.join(' ')}" tabindex="0" class="${classes}"${searched}>${cells.join('')}</tr>`
}
