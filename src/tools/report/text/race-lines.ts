import type { RunResult } from '../../../runs/run/index.js'
import { abbreviate } from '../values.js'
import { findDatabaseRace, type DatabaseRace } from '../trace-reader.js'
import { concealData } from '../../../runs/secrets/conceal.js'
import { assertRunResult } from '../../../runs/search/result-arguments.js'

/** The width of the column with the time. */
const TIME_COLUMN_WIDTH = 12
const COLUMN_GAP = 2

/**
 * Returns the race between two database transactions that may explain a violation: its name, and the statements and results of both, side by side. Returns an
 * empty list if there is none. The race is marked as a possible cause: only tests and the command confirm it with further runs.
 *
 * @throws RangeError if the run has no trace
 * @public
 */
export function raceLines(result: RunResult, { width = 160 }: { readonly width?: number } = {}): string[] {
  assertRunResult('raceLines', result)
  const race = findDatabaseRace(result)
  return race === undefined ? [] : concealData([race.text, ...formatSideBySide(race, width)])
}

function formatSideBySide({ units, steps }: DatabaseRace, width: number): string[] {
  const column = Math.floor((width - TIME_COLUMN_WIDTH - COLUMN_GAP) / 2)
  const line = (time: string, side: number, text: string): string =>
    `${time.padEnd(TIME_COLUMN_WIDTH)}${' '.repeat(side * (column + COLUMN_GAP))}${abbreviate(text, column)}`
  const titles = units
    .map(({ title }) => abbreviate(title, column).padEnd(column))
    .join(' '.repeat(COLUMN_GAP))
  return [
    `${' '.repeat(TIME_COLUMN_WIDTH)}${titles.trimEnd()}`,
    ...steps.flatMap(({ at, sql, outcome, side }) => [
      line(`${at.toFixed(1).padStart(8)} ms`, side, sql),
      ...(outcome === '' ? [] : [line('', side, `→ ${outcome}`)]),
    ]),
  ]
}
