// Measures the CPU time from the start of `simTest` to the explained failure, for the flaws of `bench -- campaigns`. `--with DIR` adds another built
// checkout. The test begins with the seed that fails first. `--whole` begins with seed 0 instead, and `--only NAME` selects a flaw; it may be repeated.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { root } from '../scripts/entries.mjs'
import { flawsIn, projectWith } from './flaws-project.mjs'

const { values } = parseArgs({
  options: {
    with: { type: 'string' },
    only: { type: 'string', multiple: true },
    whole: { type: 'boolean' },
  },
})

/** The first failing seed of each flaw, from the table of `bench -- campaigns`. */
const seeds = new Map(
  [...readFileSync(`${root}bench/measured/campaigns.md`, 'utf8').matchAll(/^\| (\w+) \| (\d+) ·/gm)].map(
    ([, name, seed]) => [name, Number(seed)],
  ),
)

/** Returns the CPU time of a test, s, and the parts of its plan. @param {string} project @param {string} file @param {string} name */
async function measured(project, file, name) {
  const options = {
    ...(values.whole ? { seeds: 'auto' } : { from: seeds.get(name), seeds: 1 }),
    parameters: { bug: name },
  }
  const test = `test-${name}.test.ts`
  writeFileSync(
    join(project, test),
    `import { writeFileSync } from 'node:fs'
import { simTest } from 'seedbed/vitest'
import { afterAll } from 'vitest'
import flawed from './${file}'
const before = process.cpuUsage()
simTest(flawed, ${JSON.stringify(options)})
afterAll(() => writeFileSync('cpu.json', JSON.stringify(process.cpuUsage(before))))`,
  )
  const env = { ...process.env, NO_COLOR: '1', NODE_EXTRA_CA_CERTS: undefined }
  const vitest = spawn(process.execPath, ['node_modules/vitest/vitest.mjs', 'run', test], {
    cwd: project,
    env,
  })
  let output = ''
  for (const stream of [vitest.stdout, vitest.stderr]) stream.on('data', (text) => (output += String(text)))
  await once(vitest, 'close')
  /** @param {string} path @returns {any} */
  const read = (path) => JSON.parse(readFileSync(resolve(project, path), 'utf8'))
  const failure = /^ +file +(.+)$/m.exec(output)?.[1]
  if (failure === undefined || !/^ +happened /m.test(output))
    throw new Error(`${name} has no explained failure:\n${output}`)
  /** @type {[NodeJS.CpuUsage, import('seedbed/search').Failure]} */
  const [{ user, system }, { plan }] = [read('cpu.json'), read(failure)]
  const lists = [plan.faults, plan.operations, plan.delays, plan.losses, plan.overrides]
  return {
    cpu: (user + system) / 1e6,
    parts: lists.reduce((sum, list) => sum + (list?.length ?? 0), 0),
  }
}

const projects = [values.with ?? [], root].flat().map(projectWith)
const sums = projects.map(() => ({ cpu: 0, parts: 0 }))
console.log('| flaw | CPU s | parts of the plan |\n|---|--:|--:|')

/** @param {string} name @param {typeof sums} results */
function printRow(name, results) {
  const cells = [results.map(({ cpu }) => cpu.toFixed(1)), results.map(({ parts }) => parts)]
  console.log(`| ${[name, ...cells.map((cell) => cell.join(' → '))].join(' | ')} |`)
}

for (const { name, file } of await flawsIn(projects[0])) {
  if (!seeds.has(name) || values.only?.includes(name) === false) continue
  const results = []
  for (const project of projects) results.push(await measured(project, file, name))
  for (const [i, { cpu, parts }] of results.entries())
    sums[i] = { cpu: sums[i].cpu + cpu, parts: sums[i].parts + parts }
  printRow(name, results)
}
printRow('all', sums)
