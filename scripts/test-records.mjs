// Reads and writes the records of test runs in build/test-runs/, and the table of CPU times in test/cpu-seconds.txt.
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { root } from './entries.mjs'

/**
 * The record of one test file in one run of vitest. The lists have the full names of tests.
 *
 * @typedef {object} FileRecord
 * @property {string} file Its path from the root.
 * @property {number} seconds Its CPU time, with its child processes. The time in which vitest compiles it is not included.
 * @property {string[]} ran
 * @property {string[]} skipped
 * @property {string[]} [failed] Each has its error.
 * @property {number} leftOut The number of its tests that belong to the other part.
 */

const RUNS = `${root}build/test-runs`
const TABLE = `${root}test/cpu-seconds.txt`

/** The time that is assumed for a file that the table lacks, CPU seconds. */
const USUAL_SECONDS = 5

/** Replaces the record of the last run in this mode of vitest. @param {string} mode @param {FileRecord[]} files */
export function writeRun(mode, files) {
  mkdirSync(RUNS, { recursive: true })
  writeFileSync(`${RUNS}/${mode}.json`, JSON.stringify(files))
}

/** Replaces the progress report of the run in this mode. @param {string} mode @param {string[]} lines */
export function writeProgress(mode, lines) {
  mkdirSync(RUNS, { recursive: true })
  writeFileSync(`${RUNS}/${mode}.txt`, lines.join('\n'))
}

/** Returns the last progress report in this mode, which remains if a timeout kills the run. @param {string} mode */
export const readProgress = (mode) =>
  existsSync(`${RUNS}/${mode}.txt`) ? readFileSync(`${RUNS}/${mode}.txt`, 'utf8') : ''

/** Returns the last run of each mode. @returns {Record<string, FileRecord[] | undefined>} */
export function readRuns() {
  const names = existsSync(RUNS) ? readdirSync(RUNS).filter((name) => name.endsWith('.json')) : []
  const read = (/** @type {string} */ name) =>
    /** @type {FileRecord[]} */ (JSON.parse(readFileSync(`${RUNS}/${name}`, 'utf8')))
  return Object.fromEntries(names.map((name) => [name.replace(/\.json$/, ''), read(name)]))
}

/** Returns the CPU seconds of each file of the table: of its tests in `npm test`, and of the others. */
export function readTimes() {
  const rows = readFileSync(TABLE, 'utf8').matchAll(/^(\S+) ([\d.]+) ([\d.]+)\r?$/gm)
  return new Map(Array.from(rows, ([, file, short, long]) => [file, { short: +short, long: +long }]))
}

/** @param {ReturnType<typeof readTimes>} times */
export function writeTimes(times) {
  const rows = Array.from(
    times,
    ([file, { short, long }]) => `${file} ${short.toFixed(1)} ${long.toFixed(1)}`,
  )
  const head =
    '# The CPU seconds of each file in `npm test` and in `npm run test:long`. After these commands, `npm run test:times` writes this table.'
  writeFileSync(TABLE, `${[head, ...rows.sort()].join('\n')}\n`)
}

/**
 * Returns a function that gives the expected CPU seconds of a file.
 *
 * @param {import('./test-parts.mjs').Part} [part] - by default, all its tests count
 * @returns {(file: string) => number}
 */
export function expectedSeconds(part, times = readTimes()) {
  return (file) => {
    const known = times.get(file)
    if (known === undefined) return USUAL_SECONDS
    return part === undefined ? known.short + known.long : known[part]
  }
}

/**
 * Returns the tests that were skipped and ran in no other run, as `file > suite > test`.
 *
 * @param {FileRecord[]} records
 * @param {string} allowed - the text of test/allowed-skips.txt
 */
export function unlistedSkips(records, allowed = readFileSync(`${root}test/allowed-skips.txt`, 'utf8')) {
  const patterns = allowed.split(/\r?\n/).flatMap((line) => {
    if (/^(#|$)/.test(line)) return []
    const [, pattern] = /^(\S.*?) # \S/.exec(line) ?? []
    if (pattern === undefined)
      throw new Error(`test/allowed-skips.txt: found "${line}"; expected "PATTERN # REASON"`)
    return [new RegExp(`^${pattern.replaceAll(/[$()+.?[\\\]^{|}]/g, '\\$&').replaceAll('*', '.*')}$`, 's')]
  })
  const named = (/** @type {'ran' | 'skipped'} */ kind) =>
    new Set(records.flatMap((record) => record[kind].map((name) => `${record.file} > ${name}`)))
  const ran = named('ran')
  // A suite that was skipped before it had tests has only its own name.
  const hasRun = (/** @type {string} */ name) => [...ran].some((one) => `${one} > `.startsWith(`${name} > `))
  return [...named('skipped')].filter((name) => !patterns.some((one) => one.test(name)) && !hasRun(name))
}
