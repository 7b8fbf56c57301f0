// Equivalent programs get equal verdicts: in each spelling, form and interface, a correct system passes, and a broken one does not.
import { rmSync } from 'node:fs'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { root } from '../../../scripts/entries.mjs'
import { linkFolder } from '../../host.js'
import { V8_FLAGS } from '../../v8-flags.js'
import { warm } from '../command.js'
import { UserProject } from '../user-project.js'
import { type Spelling, SYSTEMS } from './equivalent/systems.js'

const member = (load: string): string => `
import { cluster, memberClient } from 'seedbed/node'
const servers = cluster(async ({ id, store, loadModule }) => {
  ${load}
  store.set('starts', (store.get('starts') ?? 0) + 1)
  const server = create(id, store.get('starts'))
  return { server, serve: (request) => server.serve(request) }
}, { count: 2 })
const target = memberClient({ at: 'any', call: 'serve' })
const state = ({ view }) => view.server`

/** Each form defines `servers`, the `target` of clients, and `state`. */
const FORMS = {
  process: (file: string) => `import { create } from '${file}'
class Server {
  constructor(env) { this.env = env }
  start() {
    const starts = new Durable(this.env, 'starts', 0)
    starts.set(starts.value + 1)
    this.server = create(this.env.id, starts.value)
  }
  serve(request) { return this.server.serve(request) }
}
const servers = { count: 2, process: Server }
const target = ['n1', 'n2']
const state = ({ server }) => server`,
  'static import': (file: string) => `import { create } from '${file}'${member('')}`,
  loadModule: (file: string) => member(`const { create } = await loadModule(() => import('${file}'))`),
}

const toScenario = (form: string, { request = "() => ({ f: 'go' })", checks = '[]' }: Spelling): string => `
import { at, callers, Durable, ensure, scenario } from 'seedbed'
${form}
const clients = callers(target, { count: 2, requests: 6, request: ${request} })
const subject = scenario({ name: 'subject', servers, clients, faults: [at(300).crash('n1').lasting(10)], duration: 600, checks: ${checks} })
`

const OPTIONS = '{ seeds: 3, shrink: 0, store: false, report: false }'

/** The scenario is in the test file, or in a module for the command. */
const INTERFACES = {
  simTest: `import { simTest } from 'seedbed/vitest'\nsimTest(subject, ${OPTIONS})`,
  assertPasses: `import { test } from 'vitest'\nimport { assertPasses } from 'seedbed/test'\ntest('a', () => assertPasses(subject, ${OPTIONS}))`,
  'fast-check': `import * as fc from 'fast-check'\nimport { test } from 'vitest'\nimport { holds, planFor } from 'seedbed/fast-check'
test('a', () => fc.assert(fc.asyncProperty(planFor(subject), holds), { numRuns: 100, seed: 1, endOnFailure: true }))`,
  command: 'export default subject',
}

/**
 * `simTest` gets each spelling: in every form for the first system, which depends on the form, and else in one form after the other. The
 * other interfaces get the last spelling, in the forms that share modules.
 */
const cells = Object.entries(SYSTEMS)
  .flatMap(([system, spellings], row) =>
    Object.keys(spellings).flatMap((spelling, i, all) =>
      (Object.keys(FORMS) as (keyof typeof FORMS)[]).flatMap((form, column) =>
        (Object.keys(INTERFACES) as (keyof typeof INTERFACES)[])
          .filter((way) =>
            way === 'simTest'
              ? row === 0 || column === (i + row) % 3
              : i === all.length - 1 && column < 2 && (row === 0 || column === row % 2),
          )
          .flatMap((way) => [false, true].map((isBroken) => ({ system, spelling, form, way, isBroken }))),
      ),
    ),
  )
  .map((cell, i) => ({ ...cell, file: `${cell.system}-${i}.${cell.way === 'command' ? 'js' : 'test.js'}` }))

let project: UserProject
const results = new Map<string, { passes: boolean; text: string }>()

beforeAll(async () => {
  project = new UserProject()
  linkFolder(`${root}node_modules/@swc`, `${project.folder}/node_modules/@swc`)
  for (const { system, spelling, form, way, isBroken, file } of cells) {
    const written = SYSTEMS[system][spelling](isBroken)
    project.write(`server-of-${file.replace('.test', '')}`, written.server)
    const servers = FORMS[form](`./server-of-${file.replace('.test', '')}`)
    project.write(file, toScenario(servers, written) + INTERFACES[way])
  }
  const test = { isolate: false, maxWorkers: 1, testTimeout: 300_000, execArgv: V8_FLAGS }
  project.write('vitest.config.js', `export default ${JSON.stringify({ test })}`)
  await project.shell(`node_modules/.bin/vitest run --reporter json --outputFile results.json`)
  for (const { name, status, message, assertionResults } of JSON.parse(project.read('results.json'))
    .testResults)
    results.set(name.split('/').at(-1), {
      passes: status === 'passed',
      text: message + assertionResults[0]?.failureMessages,
    })
  for (const { file } of cells.filter(({ way }) => way === 'command')) {
    const args = ['run', file, '--seeds', '3', '--no-shrink', '--workers', '1']
    const { code, stdout, stderr } = await warm(args, project.folder)
    results.set(file, { passes: code === 0, text: stdout + stderr })
  }
}, 1_200_000)
afterAll(() => rmSync(project.folder, { recursive: true, force: true }))

it.each(cells)('$system, $spelling, $form, $way, broken: $isBroken', ({ file, isBroken }) => {
  const { passes, text } = results.get(file)!
  expect(passes, text).toBe(!isBroken)
  // An error of the test would also be red.
  if (isBroken) expect(text).toMatch(/violate|undecided|untested|Property failed/)
})
