import { existsSync, readFileSync } from 'node:fs'
import { writeWhole } from '../../src/tools/files/write-whole.js'
import type { Measurement, Search } from './tasks.js'

export const RANGES = 5
/** The distance between the first seeds of two ranges. */
export const APART = 1_000_000
/** The number of ranges that decides the median. */
const MAJORITY = (RANGES + 1) / 2

/** The ranges of seeds, and the CPU seconds that each may take. */
export interface Method {
  readonly from: number
  readonly limit: number
}

export const STANDARD: Method = { from: APART, limit: 60 }

/** The state of the measurements of one flaw with one strategy. */
export interface Cell {
  /** The ranges in which a run failed within the limit. */
  readonly found: readonly Measurement[]
  readonly missed: number
  /** The range to measure next; absent if the median is decided. */
  readonly next?: Search
  /** Absent while ranges are missing, and if the median is over the limit. */
  readonly median?: { readonly seconds: number; readonly runs: number }
}

const isSame = (a: Search, b: Search): boolean =>
  a.flaw === b.flaw && a.strategy === b.strategy && a.from === b.from

/** Evaluates the measurements of a flaw. A search that gave up before this limit counts as not measured. */
export function cellOf(all: readonly Measurement[], flaw: string, strategy: string, method: Method): Cell {
  const found: Measurement[] = []
  const missing: Search[] = []
  let missed = 0
  for (let k = 0; k < RANGES; k++) {
    const search = { flaw, strategy, from: method.from + k * APART }
    const known = all.find((measurement) => isSame(measurement, search))
    if (known !== undefined && known.check !== null && known.seconds <= method.limit) found.push(known)
    else if (known !== undefined && known.seconds >= method.limit) missed++
    else missing.push(search)
  }
  if (missed >= MAJORITY) return { found, missed }
  if (missing.length > 0) return { found, missed, next: missing[0] }
  // Missed ranges count as longer than all others.
  const medianOf = (field: 'seconds' | 'runs'): number =>
    found.map((measurement) => measurement[field]).sort((a, b) => a - b)[MAJORITY - 1]
  return { found, missed, median: { seconds: medianOf('seconds'), runs: medianOf('runs') } }
}

export function readMeasurements(file: string): readonly Measurement[] {
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Measurement[]) : []
}

export function writeMeasurements(file: string, measurements: readonly Measurement[]): void {
  const keyOf = ({ strategy, flaw }: Search): string => `${strategy} ${flaw}`
  const sorted = measurements.toSorted((a, b) =>
    keyOf(a) === keyOf(b) ? a.from - b.from : keyOf(a) < keyOf(b) ? -1 : 1,
  )
  writeWhole(file, `${JSON.stringify(sorted, null, 2)}\n`)
}

/** Stores a measurement in place of an earlier one of the same range. */
export function keepMeasurement(file: string, measurement: Measurement): void {
  writeMeasurements(file, [
    ...readMeasurements(file).filter((known) => !isSame(known, measurement)),
    measurement,
  ])
}
