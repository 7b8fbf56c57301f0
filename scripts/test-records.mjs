// Reads and writes the records of test runs in build/test-runs/.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import escapeStringRegexp from 'escape-string-regexp'
import { root } from './entries.mjs'

/**
 * The record of one test file in one run of vitest. The lists have the full names of tests.
 *
 * @typedef {object} FileRecord
 * @property {string} file Its path from the root.
 * @property {string[]} ran
 * @property {string[]} skipped
 * @property {string[]} failed Each has its error.
 */

const RUNS = `${root}build/test-runs`

/** Replaces the record of the last run in this mode of vitest. @param {string} mode @param {FileRecord[]} files */
export function writeRun(mode, files) {
  mkdirSync(RUNS, { recursive: true })
  writeFileSync(`${RUNS}/${mode}.json`, JSON.stringify(files))
}

/** Returns the records of the last run in each mode. @returns {FileRecord[]} */
export const readRecords = () =>
  readdirSync(RUNS).flatMap(
    (name) => /** @type {FileRecord[]} */ (JSON.parse(readFileSync(`${RUNS}/${name}`, 'utf8'))),
  )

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
