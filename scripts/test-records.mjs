// Reads and writes the records of test runs in build/test-runs/.
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import escapeStringRegexp from 'escape-string-regexp'
import { root } from './entries.mjs'

/**
 * The record of one test file in one run of vitest. The lists have the full names of tests.
 *
 * @typedef {object} FileRecord
 * @property {string} file Its path from the root.
 * @property {number} seconds Its CPU time on the reference machine, with its child processes. The time in which vitest compiles it is not included.
 * @property {string[]} ran
 * @property {string[]} skipped
 * @property {string[]} [failed] Each has its error.
 * @property {number} leftOut The number of its tests that belong to the other part.
 */

const RUNS = `${root}build/test-runs`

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

/** Returns the last run of each mode, the oldest first. @returns {Record<string, FileRecord[] | undefined>} */
export function readRuns() {
  const names = existsSync(RUNS) ? readdirSync(RUNS).filter((name) => name.endsWith('.json')) : []
  names.sort((a, b) => statSync(`${RUNS}/${a}`).mtimeMs - statSync(`${RUNS}/${b}`).mtimeMs)
  const read = (/** @type {string} */ name) =>
    /** @type {FileRecord[]} */ (JSON.parse(readFileSync(`${RUNS}/${name}`, 'utf8')))
  return Object.fromEntries(names.map((name) => [name.replace(/\.json$/, ''), read(name)]))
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
    return [new RegExp(`^${pattern.split('*').map(escapeStringRegexp).join('.*')}$`, 's')]
  })
  const named = (/** @type {'ran' | 'skipped'} */ kind) =>
    new Set(records.flatMap((record) => record[kind].map((name) => `${record.file} > ${name}`)))
  const ran = named('ran')
  // A suite that was skipped before it had tests has only its own name.
  const hasRun = (/** @type {string} */ name) => [...ran].some((one) => `${one} > `.startsWith(`${name} > `))
  return [...named('skipped')].filter((name) => !patterns.some((one) => one.test(name)) && !hasRun(name))
}
