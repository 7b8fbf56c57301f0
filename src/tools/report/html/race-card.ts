import type { RunResult } from '../../../runs/run/index.js'
import { escapeHtml } from './escape.js'
import { formatMs } from './page.js'
import { findDatabaseRace } from '../trace-reader.js'

/** Returns the race between two database transactions that explains the violation, side by side. */
export function renderRaceCard(result: RunResult): string {
  const race = result.trace === null ? undefined : findDatabaseRace(result)
  if (race === undefined) return ''
  const titles = race.units.map(({ title }) => `<th>${escapeHtml(title)}</th>`).join('')
  const rows = race.steps.map(({ at, sql, outcome, side }) => {
    const who = `${side === 0 ? '' : ' class="second"'} data-who="${escapeHtml(race.units[side].client)}"`
    const cell = `<td${who}><code>${escapeHtml(sql)}</code>${outcome === '' ? '' : `<br><span class="sub">→ ${escapeHtml(outcome)}</span>`}</td>`
    const cells = side === 0 ? `${cell}<td></td>` : `<td></td>${cell}`
    return `<tr data-at="${at}" tabindex="0"><td class="number time">${formatMs(at)}</td>${cells}</tr>`
  })
  return `<p>${escapeHtml(race.text)}</p><table class="race"><tr><td></td>${titles}</tr>${rows.join('')}</table>`
}
