// Prints the failed tests of the last runs, which a long log hides.
// Fails if a test ran in none of them, unless test/allowed-skips.txt lists it.
import { readRecords, unlistedSkips } from './test-records.mjs'

/** Prints a list of problems, if there are any. @param {string} title @param {string[]} lines */
function complain(title, lines) {
  if (lines.length === 0) return
  console.log([title, ...lines].join('\n'))
  process.exitCode = 1
}

const records = readRecords()
complain(
  'These tests were skipped. Make them run, or add each line with its reason to test/allowed-skips.txt:',
  unlistedSkips(records).map((name) => `${name} # REASON`),
)
complain(
  'These tests failed:',
  records.flatMap(({ file, failed }) => failed.map((text) => `${file} > ${text}`)).slice(0, 30),
)
