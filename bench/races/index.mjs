// Measures how many known bugs `findRaces` finds with default options, and what it reports in correct code. It needs PostgreSQL and MariaDB.
//
//   npm run bench -- races
//     --only NAME   searches one service, or the service that has this bug. It can be repeated
//     --quick       searches two services. It must find 10 of 10 bugs, and nothing in correct code
//     --with DIR    also measures the built checkout of seedbed in this folder
//     --cost        measures the CPU time for 20 and 200 routes instead
//
// To add a service, create a folder in services/ with these files:
//   - its programs, and an OpenAPI document or a .http file. Write ordinary data and requests, and never adapt them to the search;
//   - scenario.mjs, with the parameter `fixed` if it has bugs. `npx seedbed races` in this folder accepts it too;
//   - expected.json, with its bugs and correct patterns. expected.mjs describes the fields, and which findings count for a bug.
import { fork } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Command } from 'commander'
import { readServices } from './expected.mjs'
import { report } from './report.mjs'

const here = fileURLToPath(new URL('.', import.meta.url))

/**
 * Runs one search in its own process, because two builds cannot host programs in the same one.
 *
 * @param {string} folder - this folder, or a copy of it
 * @param {string} name
 * @param {'buggy' | 'fixed'} version
 * @returns {Promise<{ result: import('seedbed/races').RacesResult, cpuSeconds: number }>}
 */
function search(folder, name, version) {
  return new Promise((done, fail) => {
    fork(join(folder, 'search.mjs'), [join(folder, 'services', name), version])
      .on('message', done)
      .on('close', (code) =>
        fail(new Error(`The search of ${name} (${version}) has ended with code ${code}.`)),
      )
  })
}

/** @param {string} name @param {string} folder @param {import('./expected.mjs').Service[]} services */
async function measure(name, folder, services) {
  /** @type {import('./report.mjs').Build} */
  const build = { name, searches: [], cpuSeconds: 0 }
  for (const service of services) {
    console.error(`${name}: ${service.name}`)
    const buggy = service.bugs.length > 0 ? await search(folder, service.name, 'buggy') : undefined
    const fixed = await search(folder, service.name, 'fixed')
    build.searches.push({ service, fixed: fixed.result, ...(buggy && { buggy: buggy.result }) })
    build.cpuSeconds += fixed.cpuSeconds + (buggy?.cpuSeconds ?? 0)
  }
  return build
}

/**
 * Measures a copy of this folder in which `seedbed` is another checkout. All other packages stay the same.
 *
 * @param {string} checkout
 * @param {import('./expected.mjs').Service[]} services
 */
async function measureOther(checkout, services) {
  const parent = join(here, '../../build/bench')
  mkdirSync(parent, { recursive: true })
  const copy = mkdtempSync(join(parent, 'races-'))
  try {
    cpSync(here, copy, { recursive: true })
    writeFileSync(join(copy, 'package.json'), '{ "type": "module" }')
    mkdirSync(join(copy, 'node_modules'))
    symlinkSync(checkout, join(copy, 'node_modules/seedbed'))
    return await measure(basename(checkout), copy, services)
  } finally {
    rmSync(copy, { recursive: true })
  }
}

const command = new Command('npm run bench -- races')
  .option('--only <names...>', 'services or bugs')
  .option('--quick', 'the quick part')
  .option('--with <folder>', 'another built checkout')
  .option('--cost', 'the CPU time for 20 and 200 routes')
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
  .parse()
/** @type {{ only?: string[], quick?: true, with?: string, cost?: true }} */
const options = command.opts()

const all = readServices()
const namesOf = (/** @type {(typeof all)[number]} */ { name, bugs }) => [name, ...bugs.map((bug) => bug.name)]
const unknown = options.only?.find((name) => !all.flatMap(namesOf).includes(name))
if (unknown !== undefined)
  command.error(`--only: found "${unknown}"; expected one of ${all.flatMap(namesOf).join(', ')}`)
const other = options.with === undefined ? undefined : resolve(options.with)
if (other !== undefined && !existsSync(join(other, 'dist/races/index.js')))
  command.error(`--with: found "${other}"; expected a checkout with dist/races/index.js`)

if (options.cost) {
  if (Object.keys(options).length > 1) command.error('--cost: found other options; expected none')
  await import('./cost.mjs')
} else {
  const services = all.filter((service) =>
    options.only
      ? namesOf(service).some((name) => options.only?.includes(name))
      : !options.quick || service.isQuick,
  )
  const builds = [await measure('this', here, services)]
  if (other !== undefined) builds.push(await measureOther(other, services))
  console.log(report(builds))
}
