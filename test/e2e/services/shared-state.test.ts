import { existsSync, mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { root } from '../../../scripts/entries.mjs'
import { linkFolder } from '../../host.js'
import { UserProject } from '../user-project.js'

/** All cases run in one process. A line separates their outputs, and each has its own copy of `MODULES`. */
const SETTINGS = {
  'vitest.config.js': `export default {
    resolve: { alias: { '@lock': process.cwd() + '/lock.js' } },
    test: { isolate: false, maxWorkers: 1, testTimeout: 300_000, disableConsoleIntercept: true, setupFiles: 'heading.js' },
  }`,
  'heading.js': `import { expect } from 'vitest'
    for (const print of [console.log, console.error]) print('== ' + expect.getState().testPath)`,
}

const MODULES = {
  'lock.js': 'let holder\nexport const claim = (id) => (holder ??= id)',
  'vote.js': 'export class Vote { constructor(term) { this.term = term } }',
  'drawn.js':
    'const timeout = 150 + Math.floor(Math.random() * 150), unused = Math.random()\nexport const read = () => timeout',
  'audit.js': "import fs from 'node:fs'\nexport const audit = () => fs.writeFileSync('connected', '')",
  'audited.js':
    "import { audit } from './audit.js'\nconst id = Math.random()\nexport const read = () => (audit(), id)",
  'logged.js': 'const id = Math.random()\nexport const read = () => (console.log(id), 200)',
  'config.js': 'export const SEED = Math.random()',
  'configured.js': "import { SEED } from './config.js'\nexport const read = () => 100 + SEED",
  'database.js': "import fs from 'node:fs'\nfs.writeFileSync('connected', '')\nexport const query = () => 2",
  'shop.js': "import { query } from './database.js'\nexport const sell = () => query()",
}

const toTest = (head: string, start: string, more = ''): string => `
import { test, vi } from 'vitest'
import { ensure, external, scenario } from 'seedbed'
import { cluster } from 'seedbed/node'
import { assertPasses } from 'seedbed/test'
${head}
test('a', () => {
  const build = () => {
    const bank = external({ total: 0 })
    return { servers: cluster(${start}), duration: 100, checks: [], ${more} }
  }
  return assertPasses(scenario({ name: 'a', build }), { seeds: 2, store: false })
})`

/** Returns a test whose check fails for the value that `read` of a module returns. */
const toFailingTest = (module: string, head = '', more = ''): string =>
  toTest(
    `import { read } from './${module}'\n${head}`,
    "({ note }) => (note('value', read()), { value: read() })",
    `checks: [ensure('small', ({ n1 }) => n1.view.value < 0)], ${more}`,
  ).replace('checks: [], ', '')

const toScriptedTests = (holder: string): string => `
import { expect } from 'vitest'
import { scenario } from 'seedbed'
import { simTest } from 'seedbed/vitest'
import { claim } from './lock.js'
const process = ({ id, note }) => ({ start: () => note('holder', ${holder}) })
const lock = scenario({ name: 'lock', servers: { count: 2, process }, duration: 100, checks: [] })
const options = { seeds: 2, store: false }
simTest('waits', lock, options, async (sim) => expect(await sim.advance(5)).toBeUndefined())
simTest.each([10, 20])('waits %d ms', () => lock, options, (sim, ms) => sim.advance(ms))`

/** Each case has a test file, its result and its output, which begins with the status of each test. */
const CASES: Record<string, [test: string, passes: boolean, output: RegExp]> = {
  'a variable behind an alias of the runner': [
    toTest("import { claim } from '@lock'", "({ id, note }) => note('holder', claim(id))"),
    false,
    /violates shared-state: holder of lock.js carries data between servers/,
  ],
  'a variable in scripted tests': [
    toScriptedTests('claim(id)'),
    false,
    /^failed failed failed\n[^]*violates shared-state/,
  ],
  'scripted tests without one': [toScriptedTests('id'), true, /^passed passed passed\n(?![^]*not examined)/],
  'an external service': [
    toTest('', "({ note }) => note('total', ++bank.total)"),
    true,
    /no violation(?![^]*not examined)/,
  ],
  'numbered log lines': [
    toTest('let line = 0', '() => console.log(++line)'),
    true,
    /no violation(?![^]*not examined)/,
  ],
  'messages that are instances of a class': [
    toTest(
      "import { Vote } from './vote.js'",
      "({ peers, send, onMessage, note }) => (onMessage((message) => note('is vote', message instanceof Vote)), send(peers[0], new Vote(1)))",
    ),
    true,
    /no violation(?![^]*not examined)/,
  ],
  'a failure that depends on a value from the import': [
    toFailingTest('drawn.js'),
    false,
    /is undecided[^]*timeout comes from the clock or a random source[^]*value-drawn-at-import:timeout/,
  ],
  'such a value that another module exports': [
    toFailingTest('configured.js'),
    false,
    /is undecided[^]*value-drawn-at-import:SEED/,
  ],
  'such a value that is allowed': [
    toFailingTest('drawn.js', '', "untested: ['value-drawn-at-import:timeout']"),
    false,
    /a violates small/,
  ],
  'such a value that is only logged': [toFailingTest('logged.js'), false, /a violates small/],
  'such a value beside a mocked import': [
    toFailingTest('audited.js', "vi.mock('./audit.js', () => ({ audit() {} }))"),
    false,
    /a violates small(?![^]*has a mock)/,
  ],
  'a mocked function with side effects that a process calls': [
    toTest("import { audit } from './audit.js'\nvi.mock('./audit.js', () => ({ audit() {} }))", '').replace(
      'cluster()',
      '{ count: 2, process: () => ({ start: audit }) }',
    ),
    true,
    /no violation(?![^]*not examined)/,
  ],
  'a mocked module with side effects': [
    toTest(
      "import { query } from './database.js'\nvi.mock('./database.js', () => ({ query: () => 1 }))",
      "({ note }) => note('row', query())",
    ),
    true,
    /no violation(?![^]*not examined)/,
  ],
  'a variable beside a mocked module': [
    toTest(
      "import { query } from './database.js'\nimport { claim } from './lock.js'\nvi.mock('./database.js', () => ({ query: () => 1 }))",
      "({ id, note }) => note('holder', query() + claim(id))",
    ),
    false,
    /violates shared-state: holder of lock.js/,
  ],
  'a mock of doMock that members do not get': [
    toTest(
      "vi.doMock('./database.js', () => ({ query: () => 1 }))",
      "({ loadModule }) => loadModule('./shop.js')",
    ),
    false,
    /"\.\/database.js", which .*shop.js imports, has a mock that members do not get/,
  ],
  'a mock that programs do not get': [
    toTest("vi.mock('./database.js', () => ({ query: () => 1 }))", "'./shop.js'"),
    false,
    /"\.\/database.js", which .*shop.js imports, has a mock that programs do not get/,
  ],
}

const cases = Object.entries(CASES).map(([name, [test, passes, output]], i) => ({
  name,
  test,
  passes,
  output,
  folder: `case-${i}`,
}))

let project: UserProject
let outputs: string[]
beforeAll(async () => {
  project = new UserProject()
  linkFolder(`${root}node_modules/@swc`, `${project.folder}/node_modules/@swc`)
  for (const [file, text] of Object.entries({ ...SETTINGS, ...MODULES })) project.write(file, text)
  for (const { folder, test } of cases) {
    mkdirSync(join(project.folder, folder))
    for (const [file, text] of Object.entries({ ...MODULES, 'a.test.js': test }))
      project.write(`${folder}/${file}`, text)
  }
  const { text } = await project.shell(
    'node_modules/.bin/vitest run --reporter json --outputFile results.json',
  )
  outputs = text.split(/^== /m)
})
afterAll(() => rmSync(project.folder, { recursive: true, force: true }))

it.each(cases.map((one) => [one.name, one] as const))(
  'the test for shared state handles %s',
  (_, { folder, passes, output }) => {
    const isOwn = (path: string): boolean => path.startsWith(`${project.folder}/${folder}/`)
    const { status, assertionResults: tests } = JSON.parse(project.read('results.json')).testResults.find(
      ({ name }: any) => isOwn(name),
    )
    const printed = outputs.filter(isOwn)
    expect(printed).toHaveLength(2)
    const statuses = tests.map((test: any) => test.status).join(' ')
    const text = [statuses, ...printed, ...tests.flatMap((test: any) => test.failureMessages)].join('\n')
    expect(text).toMatch(output)
    expect(status === 'passed', text).toBe(passes)
    expect(existsSync(join(project.folder, 'connected'))).toBe(false)
  },
)

it('the test for shared state works in a plain script', async () => {
  project.write(
    'script.js',
    `import { scenario } from 'seedbed'
    import { judgeCampaign } from 'seedbed/campaign'
    import { claim } from './lock.js'
    const servers = { count: 2, process: ({ id, note }) => ({ start: () => note('holder', claim(id)) }) }
    const { reasons } = await judgeCampaign(scenario({ name: 'a', servers, duration: 100, checks: [] }), { seeds: 2 })
    console.log(reasons[0].message)`,
  )
  expect((await project.shell('node script.js')).text).toContain('violates shared-state')
})
