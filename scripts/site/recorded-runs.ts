import { createHash } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import type { Parameters, Plan } from 'seedbed'
import type { RunSpec } from '../../src/tools/report/picture/link.js'
import { root } from '../entries.mjs'
import type { Example } from './examples.js'

/** The run that the link of an example opens, and its result. */
export interface RecordedRun {
  readonly verdict: 'pass' | 'fail' | 'undecided'
  /** The name of the violated check. */
  readonly check?: string
  /** Absent for runs that the tests of a family check. */
  readonly digest?: string
  readonly seed: number
  readonly parameters?: Parameters
  /** The plan of a shrunk failure. */
  readonly plan?: Plan
}

const file = `${root}scripts/site/recorded-runs.json`

/** Returns the recorded runs by the names of their examples. */
export const recordedRuns = (): Record<string, RecordedRun> =>
  JSON.parse(readFileSync(file, 'utf8')) as Record<string, RecordedRun>

/** Writes one run per line. */
export function writeRecordedRuns(runs: Record<string, RecordedRun>): void {
  const lines = Object.keys(runs)
    .sort()
    .map((name) => `${JSON.stringify(name)}: ${JSON.stringify(runs[name])}`)
  writeFileSync(file, `{\n${lines.join(',\n')}\n}\n`)
}

/** Returns a name that changes with everything that decides the run. */
export function nameOf({ scenario, code, mutant, parameters = {}, from, seeds, shrinks }: Example): string {
  const subject = scenario ?? `code ${createHash('sha256').update(code!).digest('hex').slice(0, 12)}`
  const changes = Object.entries(parameters).map(([key, value]) => `${key}=${String(value)}`)
  const range = seeds === 1 ? `seed ${from}` : `seeds ${from} to ${from + seeds - 1}`
  return [subject, ...changes, ...(mutant ? [mutant] : []), range, ...(shrinks ? [] : ['not shrunk'])].join(
    ', ',
  )
}

/** Returns what the studio runs. */
export const subjectOf = (
  { scenario = 'code', code, mutant }: Example,
  { seed, parameters, plan }: Pick<RecordedRun, 'seed' | 'parameters' | 'plan'>,
): RunSpec => ({
  scenario,
  seed,
  ...(code !== undefined && { code }),
  ...(mutant !== undefined && { mutant }),
  ...(parameters && { parameters }),
  ...(plan && { plan }),
})
