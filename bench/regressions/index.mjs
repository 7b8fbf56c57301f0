// Stores a failure of each flaw with a test. Then it runs the test's search with eight harmless edits, an incomplete fix and the repair.
//
//   npm run bench -- regressions
//     --only NAME   selects a flaw, `tuned`, `later` or `deep`. It can be repeated
//     --with DIR    also measures the built checkout in this folder, which has no deep search
//     --quick       leaves out the deep searches
//     --fixes       instead counts the correct and incomplete fixes after which a step of the failure no longer occurs
//     --stages      compares the stages of the search at equal CPU time instead
//     --cost        measures the CPU time of 50 fixed failures instead
import { execFileSync } from 'node:child_process'
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { buildSync } from 'esbuild'
import { createJiti } from 'jiti'
import { root } from '../../scripts/entries.mjs'
import { flawsIn, projectWith } from '../flaws-project.mjs'

/** @import { Case } from './cases.js' */
/** @import { Answers, Measured, Responses } from './measure.js' */

const { values } = parseArgs({
  options: {
    with: { type: 'string' },
    only: { type: 'string', multiple: true },
    cost: { type: 'boolean' },
    fixes: { type: 'boolean' },
    quick: { type: 'boolean' },
    stages: { type: 'boolean' },
  },
})
/** @type {typeof import('./cases.js')} */
const { tuned, later, deep, classes } = await createJiti(import.meta.url).import('./cases.ts')

/**
 * @typedef {Omit<Case, 'incomplete'> & Partial<Case> & { failing?: object, port?: true }} Subject
 * A flaw, perhaps with a known failing run. A `port` is the version of `bench/members/flaws`.
 */

/** Calls a function of measure.ts in a new process. @param {string} checkout @param {Subject} flaw @param {string} call @returns {unknown} */
function measured(checkout, { name, file, incomplete, failing, port }, call) {
  const cwd = projectWith(checkout)
  cpSync(import.meta.dirname, cwd, { recursive: true })
  /** @param {string} entry @param {string} outfile */
  const bundle = (entry, outfile) =>
    buildSync({
      absWorkingDir: cwd,
      entryPoints: [entry],
      outfile,
      bundle: true,
      format: 'esm',
      packages: 'external',
      tsconfigRaw: {},
    })
  // It imports a file of src/, so it is bundled from the checkout.
  bundle(join(import.meta.dirname, 'measure.ts'), 'measure.mjs')
  bundle(file, 'flawed.mjs')
  if (incomplete !== undefined) {
    const [from, to, patched = file] = incomplete
    const parts = readFileSync(join(cwd, patched), 'utf8').split(from)
    if (parts.length !== 2) throw new Error(`${patched} must have this text once: ${from}`)
    writeFileSync(join(cwd, patched), parts.join(to))
    bundle(file, 'patched.mjs')
  }
  const code = `import { ${call} } from './measure.mjs'
import * as all from './flawed.mjs'
${incomplete ? "import patched from './patched.mjs'" : 'const patched = undefined'}
const flawed = ${port ? `all.ports.find(({ ported }) => ported.name === '${name}').ported` : 'all.default'}
console.log(JSON.stringify(await ${call}('${name}', flawed, patched, ${checkout === root && !values.quick}, ${JSON.stringify(failing)})))`
  writeFileSync(join(cwd, 'main.mjs'), code)
  // Each test that passes prints a line before the result.
  const lines = execFileSync(process.execPath, ['main.mjs'], { cwd, encoding: 'utf8' }).trim().split('\n')
  return JSON.parse(lines.at(-1) ?? '')
}

/** Counts the failures of tests, and in brackets those with deep searches. @param {Answers[]} all */
const caught = (all) =>
  `${all.filter(([test]) => test === 'fails').length} (${all.filter((one) => one.includes('fails')).length}) of ${all.length}`

/** @param {string} name @param {Measured[]} results */
function printRow(name, results) {
  const edits = results.flatMap((one) => Object.entries(one.edits))
  const faulty = [...edits.map(([, answers]) => answers), ...results.map((one) => one.incomplete)]
  const returned = results.flatMap((one) => one.returned)
  const missed = edits.filter(([, [test]]) => test !== 'fails').map(([edit]) => edit)
  const cells = [
    name,
    caught(edits.map(([, answers]) => answers)),
    caught(results.map((one) => one.incomplete)),
    `${results.filter((one) => one.failsTest).length} of ${results.length}`,
    results.length === 1 ? results[0].repair.at(-1) : `${caught(results.map((one) => one.repair))} fail`,
    `${faulty.filter(([test]) => test === 'occurred again').length} (${faulty.filter(([, deep]) => deep === 'occurred again').length})`,
    `${returned.filter((one) => one === 'fails').length} of ${returned.length}`,
    results.length === 1 ? missed.join(', ') : '',
  ]
  console.log(`| ${cells.join(' | ')} |`)
}

/** @param {string} checkout */
function printTable(checkout) {
  console.log(
    `| flaw | edits that fail (with --nearby) | incomplete fix | with 100 seeds | repair | misses that "occurred again" | edits after a recorded repair | missed edits |\n${'|---'.repeat(8)}|`,
  )
  for (const [group, cases] of Object.entries({ tuned, later, deep })) {
    const chosen = cases.filter(
      ({ name }) => values.only?.some((one) => one === name || one === group) ?? true,
    )
    const results = chosen.map((flaw) => {
      const result = /** @type {Measured} */ (measured(checkout, flaw, 'measure'))
      printRow(flaw.name, [result])
      return result
    })
    if (results.length > 1) printRow(`**${group}**`, results)
  }
}

/** @param {string} checkout */
function printCost(checkout) {
  for (const flaw of [...tuned, ...later, ...deep].filter(({ name }) =>
    (values.only ?? ['readindex']).includes(name),
  )) {
    const [repaired, edited] = /** @type {number[]} */ (measured(checkout, flaw, 'cost'))
    console.log(
      `50 fixed failures of ${flaw.name}: ${repaired.toFixed(1)} CPU s; after a later edit: ${edited.toFixed(1)} CPU s`,
    )
  }
}

/** Returns the cases, the other flaws whose shrunk failure `bench -- steps` has stored, and the flaws as ordinary classes. */
async function listFixes() {
  /** @type {Subject[]} */
  const cases = [...tuned, ...later, ...deep]
  const runs = new Map(
    readFileSync(`${root}bench/steps/labels.jsonl`, 'utf8')
      .trim()
      .split('\n')
      .map((line) => /** @type {{ name: string, run?: { seed: number, plan: object } }} */ (JSON.parse(line)))
      .map(({ name, run }) => [name, run && { seed: run.seed, plan: run.plan }]),
  )
  const others = (await flawsIn(projectWith(root)))
    .map((flaw) => ({ ...flaw, failing: runs.get(`bench.${flaw.name}`) }))
    .filter(({ name, failing }) => failing && !cases.some((one) => one.name === name))
  const file = `${root}bench/members/flaws/scenarios.ts`
  /** @type {Subject[]} */
  const ports = classes.map((name) => ({ name, file, port: true }))
  return /** @type {Subject[]} */ ([...cases, ...others, ...ports])
}

/** @param {string} checkout */
async function printFixes(checkout) {
  console.log(`| flaw | repair | incomplete fix |\n${'|---'.repeat(3)}|`)
  const chosen = (await listFixes()).filter(({ name }) => values.only?.includes(name) ?? true)
  const results = chosen.map((flaw) => {
    const result = /** @type {Responses} */ (measured(checkout, flaw, 'fixes'))
    console.log(
      `| ${flaw.name}${flaw.port ? ' as a class' : ''} | ${result.repair} | ${result.incomplete ?? ''} |`,
    )
    return result
  })
  for (const response of ['fails', 'warns', 'passes']) {
    const counts = [results.map((one) => one.repair), results.flatMap((one) => one.incomplete ?? [])].map(
      (all) => `${all.filter((one) => one === response).length} of ${all.length}`,
    )
    console.log(`| **${response}** | ${counts.join(' | ')} |`)
  }
}

function printStages() {
  console.log(`| flaws | code | cases | further faults | similar plans | fresh seeds |\n${'|---'.repeat(6)}|`)
  for (const [group, cases] of Object.entries({ tuned, later, deep })) {
    const results = cases.map(
      (flaw) => /** @type {Record<string, boolean[][]>} */ (measured(root, flaw, 'stages')),
    )
    for (const code of ['incomplete', 'edits']) {
      const rows = results.flatMap((one) => one[code])
      const found = [0, 1, 2].map((stage) => rows.filter((row) => row[stage]).length)
      console.log(`| ${[group, code, rows.length, ...found].join(' | ')} |`)
    }
  }
}

for (const checkout of values.with === undefined ? [root] : [root, values.with]) {
  console.log(`\n${checkout === root ? 'This checkout' : 'The other checkout'}:\n`)
  if (values.cost) printCost(checkout)
  else if (values.fixes) await printFixes(checkout)
  else if (values.stages) printStages()
  else printTable(checkout)
}
