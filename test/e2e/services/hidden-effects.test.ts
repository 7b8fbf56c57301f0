import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { root } from '../../../scripts/entries.mjs'
import { linkFolder } from '../../host.js'
import { UserProject } from '../user-project.js'

const project = new UserProject()
linkFolder(`${root}node_modules/@swc`, `${project.folder}/node_modules/@swc`)
afterAll(() => rmSync(project.folder, { recursive: true, force: true }))

/** Returns code that logs each of its runs on the real disk, also after it has loaded. */
const toLogging = (name: string): string => `import { appendFileSync } from 'node:fs'
import { execSync } from 'node:child_process'
const log = new URL('effects.log', import.meta.url)
appendFileSync(log, '${name} writes\\n')
void import('node:fs/promises').then(({ appendFile }) => appendFile(log, '${name} writes later\\n'))
try { execSync('echo ${name} starts a process >> effects.log', { cwd: new URL('.', import.meta.url) }) } catch {}
`

const FILES = {
  'mailer.js': `${toLogging('the mocked module')}export const send = () => 1`,
  'store.js': `${toLogging('a module')}import { send } from './mailer.js'
    const metrics = { added: 0 }, LIMIT = 100
    export class Counter { count = 0; add() { metrics.added++; send(); return Math.min(LIMIT, ++this.count) } }`,
  'scenario.js': `${toLogging('the scenario')}import { callers, ensure, nemesis, scenario } from 'seedbed'
    import { cluster, memberClient } from 'seedbed/node'
    import { Counter } from './store.js'
    export const counting = (most) => scenario({
      name: 'counting',
      servers: cluster(() => new Counter(), { count: 2 }),
      clients: callers(memberClient({ at: 'any' }), { request: () => ({ f: 'add' }) }),
      faults: nemesis(),
      duration: 200,
      checks: [ensure('few', ({ n1 }) => n1.view.count <= most)],
    })
    export const green = counting(1000), red = counting(0)`,
  'scenario.green.accepted-causes.txt': '',
}

const HEADS = {
  vitest: "import { test, vi } from 'vitest'\nvi.mock('./mailer.js', () => ({ send: () => 1 }))",
  'node:test':
    "import { mock, test } from 'node:test'\nmock.module('./mailer.js', { namedExports: { send: () => 1 } })",
}

const COMMANDS = {
  vitest: 'node_modules/.bin/vitest run --maxWorkers 1',
  'node:test': 'node --experimental-test-module-mocks',
}

const toTest = (head: string): string => `${toLogging('the test file')}${head}
import assert from 'node:assert'
import 'seedbed/node'
import { assertPasses } from 'seedbed/test'
const { green, red } = await import('./scenario.js')
const options = { seeds: 3, shrink: 0, report: false }
test('a pass', { timeout: 100_000 }, () => assertPasses(green, options))
test('a failure', { timeout: 100_000 }, () => assert.rejects(assertPasses(red, { ...options, name: 'red' }), /violates few/))
test('line coverage', { timeout: 100_000 }, () =>
  assert.rejects(assertPasses(green, { ...options, name: 'lines', lines: true }), /"\\.\\/mailer.js", which .*store.js imports, has a mock/))`

it.each(['vitest', 'node:test'] as const)(
  'in %s, each file acts once, and a mocked one never',
  async (runner) => {
    const folder = runner.replace(':', '-')
    mkdirSync(join(project.folder, folder))
    for (const [file, text] of Object.entries({ ...FILES, 'a.test.js': toTest(HEADS[runner]) }))
      project.write(`${folder}/${file}`, text)
    const { code, text } = await project.shell(`${COMMANDS[runner]} ${folder}/a.test.js`)
    expect(code, text).toBe(0)
    const expected = ['a module', 'the scenario', 'the test file'].flatMap((name) =>
      ['starts a process', 'writes', 'writes later'].map((effect) => `${name} ${effect}`),
    )
    expect(project.read(`${folder}/effects.log`).trim().split('\n').sort()).toEqual(expected)
    expect(readdirSync(join(project.folder, folder)).filter((file) => !(file in FILES))).toEqual([
      'a.test.js',
      'a.test.js.seedbed.json',
      'effects.log',
    ])
    expect(existsSync(join(project.folder, 'effects.log'))).toBe(false)
  },
)
