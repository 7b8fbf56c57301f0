// Measures a user's wait in vitest and jest: a passing test, a failing one, and the first pass after the fix.
//
//   npm run build && npm run bench -- waiting
//     --with DIR    also measures the built checkout in this folder, in turns
//     --only NAME   selects a test
import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { root } from '../../scripts/entries.mjs'
import { projectWith } from '../flaws-project.mjs'

const { values } = parseArgs({ options: { with: { type: 'string' }, only: { type: 'string' } } })

const read = (/** @type {string} */ file) => readFileSync(root + file, 'utf8')
const readBlocks = (/** @type {string} */ page) => [
  ...(read(page).match(/(?<=^```typescript\n).*?(?=^```)/gms) ?? []),
]

const raft = read('examples/raft.ts')
const [elector, electorTest] = readBlocks('docs/tutorials/implementation.md')
const overHttp = read('bench/waiting/elector-http.cjs')

const VITEST = {
  command: [process.execPath, `${root}node_modules/vitest/vitest.mjs`, 'run', '--globals'],
  testFile: 'wait.test.ts',
}
const JEST = {
  command: ['jest', '--runInBand', '--config', '{"testRegex":"test.cjs$","transform":{}}'],
  testFile: 'wait.test.cjs',
}

const CASES = {
  readme: {
    ...VITEST,
    test: readBlocks('README.md').find((code) => code.includes('cluster(')) ?? '',
    file: 'raft.ts',
    correct: raft,
    buggy: raft.replace(
      "this.#submit({ type: 'get'",
      "this.role === 'leader' ? Promise.resolve(this.#data.get(key)) : $&",
    ),
  },
  tutorial: {
    ...VITEST,
    test: electorTest,
    file: 'elector.ts',
    correct: elector.replace('return true', 'await this.enter(term); $&'),
    buggy: elector,
  },
  'jest-http': {
    ...JEST,
    test: `const { cluster } = require('seedbed/node')
const { nemesis, scenario } = require('seedbed')
const { electionSafety } = require('seedbed/protocols/raft')
const { assertPasses } = require('seedbed/test')
const servers = cluster(async ({ loadModule, peers }) => (await loadModule('./elector.cjs')).start(peers))
const election = scenario({ name: 'election', servers, faults: nemesis(), duration: 2000, checks: [electionSafety] })
test('election', () => assertPasses(election), 600_000)`,
    file: 'elector.cjs',
    correct: overHttp,
    buggy: overHttp.replace('save(asked)', ''),
  },
}

const PRINT_USAGE = `
afterAll(() => {
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage()
  process.stdout.write(\`usage: \${((userCPUTime + systemCPUTime) / 1e6).toFixed(1)} s, \${Math.round(maxRSS / 1024)} MB\\n\`)
})`

/** Returns the CPU time and the peak memory of the process that runs the test. @param {string} cwd @param {typeof CASES.readme} one @param {'correct' | 'buggy'} version */
function measure(cwd, one, version) {
  writeFileSync(join(cwd, one.testFile), one.test + PRINT_USAGE)
  writeFileSync(join(cwd, one.file), one[version])
  const [program, ...args] = one.command
  const { status, stdout, stderr, error } = spawnSync(program, args, { cwd, encoding: 'utf8' })
  if (error !== undefined) return `skipped: ${program} is not in PATH`
  if (version === 'correct' ? status !== 0 : !stderr.includes(' violates '))
    throw new Error(`The ${version} version got the wrong verdict:\n${stdout}${stderr}`)
  return /usage: (.*)/.exec(stdout)?.[1]
}

console.log(`| test | green | red | first pass after the fix |\n${'|---'.repeat(4)}|`)
for (const [name, one] of Object.entries(CASES)) {
  if ((values.only ?? name) !== name) continue
  const projects = [values.with ?? [], root].flat().map(projectWith)
  const cells = /** @type {const} */ (['correct', 'buggy', 'correct']).map((version) =>
    projects.map((cwd) => measure(cwd, one, version)).join(' → '),
  )
  console.log(`| ${[name, ...cells].join(' | ')} |`)
}
