// Prints the most expensive files of the last runs of the tests, and the failed tests, which a long log hides.
// Fails if a test ran in none of them, unless test/allowed-skips.txt lists it.
//   --store-times  writes test/cpu-seconds.txt instead. Files that did not run keep their times
import { existsSync } from 'node:fs'
import { root } from './entries.mjs'
import { readProgress, readRuns, readTimes, unlistedSkips, writeTimes } from './test-records.mjs'

const runs = readRuns()
const { short, long } = runs
if (short === undefined || long === undefined) {
  console.error('build/test-runs/ lacks a run of `npm test` or of `npm run test:long`.')
  console.error(readProgress(short === undefined ? 'short' : 'long'))
  process.exit(1)
}

/** @type {ReturnType<typeof readTimes>} */
const times = new Map([...short, ...long].map(({ file }) => [file, { short: 0, long: 0 }]))
for (const [file, time] of times) {
  time.short = short.find((one) => one.file === file)?.seconds ?? 0
  time.long = long.find((one) => one.file === file)?.seconds ?? 0
}

/** Prints a list of problems, if there are any. @param {string} title @param {string[]} lines */
function complain(title, lines) {
  if (lines.length === 0) return
  console.log([title, ...lines].join('\n'))
  process.exitCode = 1
}

if (process.argv.includes('--store-times')) {
  writeTimes(new Map([...readTimes(), ...times].filter(([file]) => existsSync(root + file))))
  console.log(`test/cpu-seconds.txt has new times of ${times.size} files.`)
} else {
  const totals = Array.from(times, ([file, time]) => ({ file, seconds: time.short + time.long }))
  const sum = totals.reduce((all, { seconds }) => all + seconds, 0)
  console.log(`The most expensive of ${totals.length} test files, which took ${sum.toFixed(0)} CPU seconds:`)
  for (const { file, seconds } of totals.sort((a, b) => b.seconds - a.seconds).slice(0, 10))
    console.log(`${seconds.toFixed(0).padStart(6)}  ${file}`)
  complain(
    'These tests were skipped. Make them run, or add each line with its reason to test/allowed-skips.txt:',
    unlistedSkips(Object.values(runs).flatMap((run) => run ?? [])).map((name) => `${name} # REASON`),
  )
  complain(
    'These files have long tests, but `npm run test:long` did not load them (see scripts/test-parts.mjs):',
    short.flatMap(({ file, leftOut }) =>
      leftOut > 0 && !long.some((one) => one.file === file) ? [file] : [],
    ),
  )
  complain(
    'These tests failed:',
    Object.values(runs)
      .flatMap((run = []) =>
        run.flatMap(({ file, failed = [] }) => failed.map((text) => `${file} > ${text}`)),
      )
      .slice(0, 30),
  )
}
