// The options of tests, and the commands that work inside a test. `.ci/run runners` tries other runners and versions.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { warm } from './command.js'
import { attachDebugger } from './debugger.js'
import { UserProject } from './user-project.js'

const PRICES = `import { callers, scenario, services } from 'seedbed'
import { eachAnswer } from 'seedbed/check'
export const prices = (price, field = 'cents', name = 'prices') => scenario({
  name,
  servers: services({ till: class { serve(input) { return price(input[field].valueOf()) } } }),
  clients: callers('till', { count: 1, requests: 3, request: ({ n }) => ({ [field]: n - 1 }) }),
  duration: 1000,
  checks: [eachAnswer('right-price', ({ input, output }) => (output === input[field] ? undefined : 'charged ' + output))],
})
export const [right, wrong] = [(cents) => cents, (cents) => cents || 100]
`
const IMPORTS = `import { assertPasses } from 'seedbed/test'\nimport { prices, right, wrong } from './prices.js'\n`
const VITEST = `${IMPORTS}import { simTest } from 'seedbed/vitest'\nimport { expect, test } from 'vitest'\n`
const NODE = `${IMPORTS}import { test } from 'node:test'\n`
const STORED = 'a.test.js.seedbed.json'

let project: UserProject
beforeEach(() => (project = new UserProject()).write('prices.js', PRICES))
afterEach(() => rmSync(project.folder, { recursive: true, force: true }))
const sh = (command: string) => project.shell(`PATH="$PWD/node_modules/.bin:$PATH"; ${command}`)
/** Runs `seedbed` without a process of its own. The test runner that it starts is still a new one. */
async function seedbed(line: string) {
  const { code, stdout, stderr } = await warm(line.split(' '), project.folder, { CI: '1' })
  return { code, text: stdout + stderr }
}
const ends = (code: number, text: string | RegExp) => ({ code, text: expect.stringMatching(text) })
const lines = () => JSON.parse(project.read(STORED)).regressions
const inNode = (call: string) => project.write('a.test.js', `${NODE}test('a', () => assertPasses(${call}))`)

let storedOnce: string | undefined

/** Stores the failure that `node a.test.js` finds for `prices(wrong)`. */
async function storeFailure(): Promise<void> {
  if (storedOnce === undefined) {
    inNode('prices(wrong)')
    expect(await sh('node a.test.js')).toEqual(ends(1, 'charged 100'))
    storedOnce = project.read(STORED)
  }
  project.write(STORED, storedOnce)
}

it("the CLI replays, shrinks and debugs a test's failure with vitest's configuration and mocks, and runs no other test", async () => {
  project.write('price.js', "export { right as default } from './prices.js'")
  project.write(
    'setup.js',
    "import { vi } from 'vitest'\nvi.mock('./price.js', () => ({ default: () => 100 }))\n",
  )
  project.write('sim.js', "export default { test: { setupFiles: 'setup.js' } }")
  const other = "test('other', () => process.getBuiltinModule('fs').appendFileSync('calls', 'x'))"
  const tests = (timeout: number) =>
    `${VITEST}import price from './price.js'\n${other}\ntest('a (b)', () => assertPasses(prices(price), { report: false }), ${timeout})`
  project.write('a.test.js', tests(0))
  expect(await sh('vitest run -c sim.js')).toEqual(ends(1, 'charged 100'))
  expect(lines()[0].runner).toEqual({ name: 'vitest', config: './sim.js', title: 'a (b)' })
  // The work of the command may take longer than the test.
  project.write('a.test.js', tests(1))
  expect(await sh('cd seedbed-failures && seedbed shrink *.json --out ../small.json')).toEqual(
    ends(0, 'shrunk'),
  )
  const { reproduced } = JSON.parse((await seedbed('replay small.json --json --report a.html')).text)
  expect([reproduced, project.read('a.html').includes('right-price'), project.read('calls')]).toEqual([
    true,
    true,
    'x',
  ])
  const args = ['--inspect-port=0', 'node_modules/.bin/seedbed', 'replay', STORED, '--break=till@15.5']
  const child = spawn(process.execPath, args, { cwd: project.folder, stdio: ['ignore', 'ignore', 'pipe'] })
  const stops = attachDebugger(child)
  expect([await once(child, 'close'), stops]).toEqual([[1, null], ['beforeStep']])
  project.write('setup.js', "throw new Error('no database')")
  expect(await seedbed(`replay ${STORED}`)).toEqual(
    ends(2, /vitest has ended without a result.*no database/s),
  )
})

it("seedbed replay restores Node's import conditions, but rejects stored commands, flags and paths outside the project", async () => {
  project.write(
    'package.json',
    '{ "type": "module", "imports": { "#price": { "source": "./new.js", "default": "./old.js" } } }',
  )
  project.write('old.js', "export { right as default } from './prices.js'")
  project.write('new.js', "export { wrong as default } from './prices.js'")
  project.write(
    'a.test.js',
    `${NODE}import price from '#price'\ntest('a', () => assertPasses(prices(price), { report: false }))`,
  )
  await sh('node -C source --test a.test.js')
  expect(await seedbed(`replay ${STORED}`)).toEqual(ends(1, 'reproduced: same digest'))
  const [line] = lines()
  for (const [field, value] of Object.entries({
    name: 'sh',
    flags: ['-e'],
    folder: '..',
    import: ['data:text/javascript,'],
    features: ['eval'],
  })) {
    project.write(
      STORED,
      JSON.stringify({ regressions: [{ ...line, runner: { name: 'node', [field]: value } }] }),
    )
    expect(await seedbed(`replay ${STORED}`)).toEqual(ends(2, new RegExp(`runner.*${field}`)))
  }
})

it('a passing replay is not recorded as a fix if the test ran with arguments that cannot be stored', async () => {
  inNode('prices(process.argv[2] ? wrong : right), { report: false }')
  await sh('node a.test.js wrong')
  expect(await seedbed(`replay ${STORED} --nearby`)).toEqual(ends(3, 'SEEDBED_NEARBY=1'))
  expect(lines()[0].fixed).toBeUndefined()
})

it.each([
  ['a program has called the runner', 'node run.js'],
  ['the npm script sets a variable', 'npm test'],
])('a passing replay is not recorded as a fix if %s', async (_, command) => {
  project.write('package.json', '{ "type": "module", "scripts": { "test": "SOURCE=1 vitest run" } }')
  project.write(
    'run.js',
    "import { startVitest } from 'vitest/node'\nawait startVitest('test', [], { run: true, env: { SOURCE: '1' } })",
  )
  project.write(
    'a.test.js',
    `${VITEST}simTest(prices(process.env.SOURCE ? wrong : right), { report: false })`,
  )
  expect(await sh(command)).toEqual(ends(1, /replay +run this test again with SEEDBED_REPLAY=/))
  expect(await seedbed(`replay ${STORED} --nearby`)).toEqual(ends(3, 'SEEDBED_NEARBY=1'))
  expect(lines()[0].fixed).toBeUndefined()
})

it('a test offers seedbed replay if its npm script sets only harmless environment variables', async () => {
  const test = 'NODE_ENV=test TZ=UTC NODE_OPTIONS=--no-warnings node a.test.js'
  project.write('package.json', JSON.stringify({ type: 'module', scripts: { test } }))
  inNode('prices(wrong), { report: false }')
  expect(await sh('npm test')).toEqual(ends(1, 'npx seedbed replay'))
})

it('seedbed replay finds the failing test among several with the same name', async () => {
  await storeFailure()
  project.write(
    'a.test.js',
    `${NODE}for (const price of [right, wrong]) test('a', () => assertPasses(prices(price)))`,
  )
  expect(await seedbed(`replay ${STORED}`)).toEqual(ends(1, /^prices · seed 0 · failed/))
})

it('seedbed replay reports an outdated plan, and --nearby replaces it with one in the new request format', async () => {
  await storeFailure()
  inNode("prices(wrong, 'amount')")
  expect(await seedbed(`replay ${STORED}`)).toEqual(ends(3, /outdated\n.*no longer has requests \{cents\}/))
  expect(await seedbed(`replay ${STORED} --nearby`)).toEqual(ends(1, 'still fails'))
  const byField = lines().map(({ failure, retired, runner }: any) => [
    Object.keys(failure.plan.operations[0].input)[0],
    [retired, runner.name],
  ])
  expect(Object.fromEntries(byField)).toEqual({ cents: [true, 'node'], amount: [undefined, 'node'] })
})

it('seedbed adopt writes the same entry as the test itself, even from a workspace root and through a helper function', async () => {
  project.write('package.json', '{ "type": "module", "workspaces": ["shop"] }')
  project.write(
    'simulate.js',
    `${IMPORTS}export const simulate = () => assertPasses(prices(wrong), { report: false })`,
  )
  project.write('a.test.js', '')
  mkdirSync(join(project.folder, 'shop'))
  project.write('shop/package.json', '{ "type": "module" }')
  project.write('shop/a.test.js', "import { simulate } from '../simulate.js'\nawait simulate()")
  await sh(`cd shop; node a.test.js; mv seedbed-failures ../downloads; mv ${STORED} ../own`)
  await sh('seedbed adopt downloads/*.json')
  expect(project.read(`shop/${STORED}`)).toBe(project.read('own'))
})

it("simTest supports skip, only, each, budget, timeout and store: false, and keeps vitest's JSON report valid", async () => {
  project.write(
    'only.test.js',
    `${VITEST}simTest.only('only', prices(right), { seeds: 1 })\nsimTest('not only', prices(wrong))`,
  )
  project.write(
    'a.test.js',
    `${VITEST}import { raftKv } from 'seedbed/scenarios'
simTest.skip('skip', prices(wrong))
simTest.each(['right', 'wrong'])('each %s', (row) => prices({ right, wrong }[row]), { seeds: 2, store: false })
simTest.each([{ servers: 99999 }])('servers $servers', raftKv)
simTest.each([7])('story %i', () => prices(right), { seeds: 1 }, async (sim, cents) => void expect(await sim.ask('c1', { cents })).toBe(7))
simTest('budget', prices(right), { budget: 2000 })
simTest('small budget', prices(right), { seeds: 1e6, budget: 1 })
simTest('timeout', prices(right), { seeds: 1e6, timeout: 500 })
test('runner', () => assertPasses(prices(right), { seeds: 1e6 }), 500)
test('later', () => new Promise((resolve) => setTimeout(resolve, 500)))`,
  )
  const { text } = await sh('vitest run --allowOnly --reporter=json 2>errors')
  const tests = JSON.parse(text).testResults.flatMap((file: any) => file.assertionResults)
  const said = Object.fromEntries(tests.map((one: any) => [one.title, one.failureMessages[0] ?? one.status]))
  expect(said).toMatchObject({
    only: 'passed',
    'not only': 'skipped',
    skip: 'skipped',
    'each right': 'passed',
    'each wrong': expect.stringContaining('run this test again with SEEDBED_SEED=0'),
    'servers 99999': expect.stringMatching(/servers.*99999/),
    'story 7': 'passed',
    budget: 'passed',
    'small budget': expect.stringContaining('set the option `budget`'),
  })
  // On a busy machine, the runner ends the test first.
  expect(said.timeout + project.read('errors')).toMatch(/after \d+ of 1000000 runs\n.*`timeout` of simTest/)
  expect(said.runner + project.read('errors')).toContain('the third argument of test()')
  expect(readdirSync(project.folder).filter((name) => name.includes('seedbed'))).toEqual([])
})

it('simTest with lines: true asks for a module, instead of loading the test file again', async () => {
  project.write('a.test.js', `${VITEST}simTest(prices((cents) => cents), { seeds: 1, lines: true })`)
  expect(await sh('vitest run')).toEqual(ends(1, 'lines: needs a module that exports the scenario'))
})

it('seedbed replay and shrink do not run the code after a failing assertPasses', async () => {
  project.write(
    'a.test.js',
    `${IMPORTS}await assertPasses(prices(wrong), { report: false })\nprocess.getBuiltinModule('fs').writeFileSync('approved', '')`,
  )
  expect(await sh('node a.test.js')).toEqual(ends(1, 'charged 100'))
  expect(await seedbed(`replay ${STORED}`)).toEqual(ends(1, 'charged 100'))
  expect(await seedbed('shrink seedbed-failures/prices-seed-0.json --out small.json')).toEqual(
    ends(0, 'small.json'),
  )
  expect(readdirSync(project.folder)).not.toContain('approved')
})

it('a stored failure of assertPasses is not reported as orphaned in a file that also uses simTest', async () => {
  project.write(
    'a.test.js',
    `${VITEST}test('a', () => assertPasses(prices(wrong), { report: false }), 0)\nsimTest('b', prices(right), { seeds: 1 })`,
  )
  const { code, text } = await sh('vitest run')
  expect([code, lines().length, text.includes('not a test of this file')]).toEqual([1, 1, false])
})

it('seedbed replay stops a test runner with an open handle, and its child process, after the last test', async () => {
  await storeFailure()
  const start = `${NODE}import { spawn } from 'node:child_process'
import { setTimeout } from 'node:timers/promises'
spawn(process.execPath, ['-e', 'setInterval(() => fs.appendFileSync("beats", "x"), 20)'])
await test('a', () => {})\n`
  project.write('a.test.js', `${start}await setTimeout(3500)\ntest('a', () => assertPasses(prices(wrong)))`)
  const replayed = await sh(`seedbed replay ${STORED}`)
  expect(replayed).toEqual(ends(1, 'charged 100'))
  expect(replayed.text).not.toContain('was stopped')
  project.write('a.test.js', start)
  expect(await sh(`seedbed replay ${STORED}`)).toEqual(ends(2, 'without a result'))
  expect((await sh('rm beats && sleep 0.3 && test ! -e beats')).code).toBe(0)
})

it('the studio opens the failure of a test whose scenario a module exports, and otherwise says why it cannot', async () => {
  project.write(
    'tills.js',
    `import { prices, right, wrong } from './prices.js'
export default prices(right)
export const [named, guessed] = [1, 2].map((cents) => prices((price) => price || cents, 'cents', 'till' + cents))`,
  )
  project.write(
    'a.test.js',
    `${VITEST}import { guessed, named } from './tills.js'
const options = { seeds: 1, workers: 1, report: false }
simTest(named, { ...options, module: './tills.js' })
test('guessed', () => assertPasses(guessed, options))
test('inline', () => assertPasses(prices(wrong), options))`,
  )
  expect(await sh('vitest run')).toEqual(ends(1, 'charged 2'))
  const studio = (file: string) => seedbed(`studio ${file} --no-open --out page.html`)
  const open = async (file: string) => {
    expect(await studio(file)).toEqual(ends(0, 'page to open'))
    const { failure, origin } = JSON.parse(/id="given">(.*?)<\/script>/.exec(project.read('page.html'))![1])
    return [
      JSON.parse(failure).violation.message,
      origin.exported,
      origin.files.map(({ name }: { name: string }) => name),
    ]
  }
  const files = ['tills.js', 'prices.js']
  expect(await open('seedbed-failures/till1-seed-0.json')).toEqual([
    expect.stringContaining('charged 1'),
    'named',
    files,
  ])
  const several = await studio(STORED)
  expect(several).toEqual(ends(2, 'has 3 failures; '))
  project.write(
    STORED,
    JSON.stringify({
      ...JSON.parse(project.read(STORED)),
      regressions: lines().filter((line: object) => JSON.stringify(line).includes('till2')),
    }),
  )
  expect(await open(STORED)).toEqual([expect.stringContaining('charged 2'), 'guessed', files])
  const inline = await studio('seedbed-failures/prices-seed-0.json')
  expect(inline).toEqual(ends(2, 'because no module exports the scenario'))
  expect(await seedbed(/npx seedbed (replay .*html)/.exec(inline.text)![1])).toEqual(
    ends(1, 'report to open: run.html'),
  )
})

it('the studio rejects the failure of a test that only a mock causes', async () => {
  project.write('price.js', "export { right as default } from './prices.js'")
  project.write(
    'till.js',
    "import price from './price.js'\nimport { prices } from './prices.js'\nexport default prices(price)",
  )
  const mock = "import { vi } from 'vitest'\nvi.mock('./price.js', () => ({ default: () => 100 }))"
  project.write(
    'a.test.js',
    `${VITEST}import till from './till.js'\n${mock}\nsimTest(till, { report: false })`,
  )
  await sh('vitest run')
  expect(await seedbed(`studio ${STORED} --no-open`)).toEqual(ends(2, 'which till.js imports, has a mock'))
})
