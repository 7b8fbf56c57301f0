import { escape } from './escape.js'
import type { ReportStep, Story } from './story-data.js'

type Texts = Pick<ReportStep, 'trigger' | 'change'>

const CONTROLS = `<input type="search" placeholder="Filter" aria-label="Filter steps"><label><input type="checkbox"> all steps</label>`
const HEAD = `<thead><tr>${['ms', 'node', 'trigger', 'change', 'source'].map((name) => `<th>${name}</th>`).join('')}</tr></thead>`

/**
 * Returns the table of the steps that led to the violation.
 *
 * @param all - the rows for the switch "all steps". Without them, the table has no switch and no filter
 * @param uncut - the selected rows with untruncated values, which the filter searches
 */
export function stepsCard(
  story: Story,
  all?: Pick<Story, 'steps' | 'omitted'>,
  uncut?: readonly Texts[],
): string {
  if (story.steps.length === 0 && all === undefined) return ''
  const title = story.violation === undefined ? 'What happened' : 'How it happened'
  const bodies = (all ? [story, all] : [story]).map(
    ({ steps, omitted = '' }, i) =>
      `<tbody data-note="${escape(omitted)}"${i === 0 ? '' : ' hidden'}>${steps.map((step, k) => formatRow(step, i === 0 ? uncut?.[k] : step)).join('')}</tbody>`,
  )
  return `<div class="steps"><div class="card"><div class="toolbar"><h2>${title}</h2><span class="sub" role="status">${escape(story.omitted ?? '')}</span>${all ? CONTROLS : ''}</div>
<div class="list"><table>${HEAD}${bodies.join('')}</table></div></div></div>`
}

function formatRow(step: ReportStep, uncut: Texts = step): string {
  const { at, nodes, trigger, change = '', source = '', ids = [], number, isOnChain, isViolating } = step
  const classes = [isOnChain && 'on-chain', isViolating && 'violated'].filter(Boolean).join(' ')
  const mark = isViolating ? '<i role="img" aria-label="violating step">✗</i>' : ''
  const badge = number === undefined ? '' : `<i class="number">${number}</i>`
  const names = nodes.map((node, i) => `<b data-step="${ids[i] ?? ''}">${escape(node)}</b>`).join(' ')
  const cells = [
    `<td class="time">${badge}${mark}${Math.round(at * 1000) / 1000}</td><td class="nodes">${names}</td>`,
    `<td class="trigger"${change === '' ? ' colspan="2"' : ''}><div>${escape(trigger)}</div></td>`,
    change === '' ? '' : `<td class="change"><div>${escape(change)}</div></td>`,
    `<td class="place">${escape(source)}</td>`,
  ]
  const isCut = uncut.trigger !== trigger || uncut.change !== step.change
  const searched = isCut ? ` data-uncut="${escape(`${uncut.trigger} ${uncut.change}`)}"` : ''
  return `<tr data-at="${at}" data-step="${ids.join(' ')}" tabindex="0" class="${classes}"${searched}>${cells.join('')}</tr>`
}
