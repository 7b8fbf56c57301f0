import { execFile } from 'node:child_process'
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { getDefaultHighWaterMark } from 'node:stream'
import { fileURLToPath } from 'node:url'
import { parseArgs, promisify } from 'node:util'

/**
 * Checks that scenarios with hosted programs have the same digests for the same seeds: in new processes, after other seeds, in threads, under
 * vitest and on other versions of Node, each by its number or the path of its binary. `npm run bench -- programs [--seeds 100] [--nodes 22,24] [scenario …]`
 */
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seeds: { type: 'string', default: '100' },
    batch: { type: 'string', default: '10' },
    nodes: { type: 'string', default: '20,22,24,26' },
  },
})
const root = fileURLToPath(new URL('..', import.meta.url))
const examples = [
  'shop',
  'visits',
  'events',
  'orders-db',
  'parcels',
  'shipping',
  'receipts',
  'albums',
  'operator',
  'mongodb/orders',
].map((name) => `${root}examples/${name.includes('/') ? name : `${name}/${name}`}.scenario.ts`)
const scenarios = positionals.length > 0 ? positionals.map((file) => resolve(file)) : examples
const folder = `${root}build/programs`
const command = `${root}dist/cli/main.js`
const seeds = Number(values.seeds)
const batch = Number(values.batch)
/** The number of seeds that run before the first compared one. */
const BEFORE = 50

/** Gives other versions of Node the size of stream buffers of this one. A run may depend on it. */
const SAME_DEFAULTS = `--import=data:text/javascript,import stream from 'node:stream'; stream.setDefaultHighWaterMark(false, ${getDefaultHighWaterMark(false)})`

const start = promisify(execFile)
const options = { cwd: root, maxBuffer: 2 ** 28 }

/**
 * Returns the digests of seeds from the journal of the command.
 *
 * @param {string} file
 * @param {number} from
 * @param {number} count
 */
async function run(file, from, count, { node = process.execPath, workers = 1 } = {}) {
  const journal = `${folder}/journal`
  rmSync(journal, { force: true })
  const range = ['--from', from, '--seeds', count, '--workers', workers, '--resume', journal]
  const given = [SAME_DEFAULTS, command, 'run', file, ...range, '--no-shrink', '--out', `${folder}/failures`]
  // Failures have digests too.
  await start(node, given.map(String), options).catch(({ code, stderr }) => {
    if (code !== 1) throw new Error(`${given.join(' ')}: ${stderr}`)
  })
  return digestsIn(journal)
}

/**
 * @param {string} journal
 * @returns {Map<number, string>}
 */
const digestsIn = (journal) =>
  new Map(
    readFileSync(journal, 'utf8')
      .split('\n')
      .filter((line) => line.startsWith('{"seed":'))
      .map((line) => /** @type {{ seed: number, digest: string }} */ (JSON.parse(line)))
      .map(({ seed, digest }) => [seed, digest]),
  )

/** @param {string} file */
async function inBatches(file) {
  /** @type {Map<number, string>} */
  const digests = new Map()
  for (let from = BEFORE; from < BEFORE + seeds; from += batch)
    for (const [seed, digest] of await run(file, from, Math.min(batch, BEFORE + seeds - from)))
      digests.set(seed, digest)
  return digests
}

/** @param {string} file */
async function underVitest(file) {
  const journal = `${folder}/vitest.journal`
  writeFileSync(
    `${folder}/digests.test.mjs`,
    `import { writeFileSync } from 'node:fs'
import { it } from 'vitest'
import { seedRunner } from 'seedbed/search'
import scenario from ${JSON.stringify(file)}
it('runs', async () => {
  const runSeed = seedRunner(scenario)
  const lines = []
  for (let seed = ${BEFORE}; seed < ${BEFORE + seeds}; seed++)
    lines.push(JSON.stringify({ seed, digest: (await runSeed(seed)).digest }))
  writeFileSync(${JSON.stringify(journal)}, lines.join('\\n'))
}, 3_600_000)
`,
  )
  // Vitest must not transform the package, as in projects of users.
  const config = 'export default { test: { server: { deps: { external: [/\\/dist\\//] } } } }'
  writeFileSync(`${folder}/vitest.config.mjs`, config)
  const vitest = `${root}node_modules/vitest/vitest.mjs`
  await start(process.execPath, [vitest, 'run', '--root', folder], options)
  return digestsIn(journal)
}

/**
 * Returns the path of a version of Node, which npx downloads if it is not there.
 *
 * @param {string} version
 */
async function nodeOf(version) {
  if (version.includes('/')) return version
  const print = 'console.log(process.execPath)'
  return (await start('npx', ['-y', `node@${version}`, '-e', print], options)).stdout.trim()
}

/** @type {Record<string, (file: string) => Promise<Map<number, string>>>} */
const ways = {
  'after 50 others': (file) => run(file, 0, BEFORE + seeds),
  '4 workers': (file) => run(file, BEFORE, seeds, { workers: 4 }),
  vitest: underVitest,
}
for (const version of values.nodes.split(',').filter(Boolean))
  ways[`Node ${version}`] = async (file) => run(file, BEFORE, seeds, { node: await nodeOf(version) })

mkdirSync(folder, { recursive: true })
console.log(`of ${seeds} seeds, how many are as in new processes of ${batch} seeds each`)
let differing = 0
for (const file of scenarios) {
  console.log(`\n${file.replace(root, '')}`)
  const expected = await inBatches(file)
  for (const [way, digests] of Object.entries(ways)) {
    const found = await digests(file)
    const others = [...expected].filter(([seed, digest]) => found.get(seed) !== digest).map(([seed]) => seed)
    differing += others.length
    const which =
      others.length === 0 ? '' : `  not ${others.slice(0, 8).join(' ')}${others.length > 8 ? ' …' : ''}`
    console.log(`  ${way.padEnd(16)} ${String(expected.size - others.length).padStart(4)}${which}`)
  }
}
process.exitCode = differing === 0 ? 0 : 1
