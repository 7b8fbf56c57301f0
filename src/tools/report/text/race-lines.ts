import type { RunResult } from '../../../runs/run/index.js'
import { brief } from '../values.js'
import { raceOf, type ShownRace } from '../trace-reader.js'

/** The width of the column with the time. */
const TIME = 12
const GAP = 2

/**
 * Returns the race between two database transactions that explains a violation: its name, and the statements and results of both, side by side. Returns an
 * empty list if there is none.
 *
 * @throws RangeError if the run has no trace
 * @public
 */
export function raceLines(result: RunResult, { width = 160 }: { readonly width?: number } = {}): string[] {
  const race = raceOf(result)
  return race === undefined ? [] : [race.text, ...sideBySide(race, width)]
}

function sideBySide({ units, steps }: ShownRace, width: number): string[] {
  const column = Math.floor((width - TIME - GAP) / 2)
  const line = (time: string, side: number, text: string): string =>
    `${time.padEnd(TIME)}${' '.repeat(side * (column + GAP))}${brief(text, column)}`
  const titles = units.map(({ title }) => brief(title, column).padEnd(column)).join(' '.repeat(GAP))
  return [
    `${' '.repeat(TIME)}${titles.trimEnd()}`,
    ...steps.flatMap(({ at, sql, outcome, side }) => [
      line(`${at.toFixed(1).padStart(8)} ms`, side, sql),
      ...(outcome === '' ? [] : [line('', side, `→ ${outcome}`)]),
    ]),
  ]
}
