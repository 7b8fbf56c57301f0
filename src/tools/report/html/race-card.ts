import type { RunResult } from '../../../runs/run/index.js'
import { escape } from './escape.js'
import { time } from './page.js'
import { raceOf } from '../trace-reader.js'

/** Returns the race between two database transactions that explains the violation, side by side. */
export function raceCard(result: RunResult): string {
  const race = result.trace === null ? undefined : raceOf(result)
  if (race === undefined) return ''
  const titles = race.units.map(({ title }) => `<th>${escape(title)}</th>`).join('')
  const rows = race.steps.map(({ at, sql, outcome, side }) => {
    const who = `${side === 0 ? '' : ' class="second"'} data-who="${escape(race.units[side].client)}"`
    const cell = `<td${who}><code>${escape(sql)}</code>${outcome === '' ? '' : `<br><span class="sub">→ ${escape(outcome)}</span>`}</td>`
    const cells = side === 0 ? `${cell}<td></td>` : `<td></td>${cell}`
    return `<tr data-at="${at}" tabindex="0"><td class="number time">${time(at)}</td>${cells}</tr>`
  })
  return `<p>${escape(race.text)}</p><table class="race"><tr><th></th>${titles}</tr>${rows.join('')}</table>`
}
