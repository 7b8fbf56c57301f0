import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { root } from '../../../scripts/entries.mjs'
import { linkFolder } from '../../host.js'
import { UserProject } from '../user-project.js'

function createProject(files: Record<string, string>): UserProject {
  const project = new UserProject()
  onTestFinished(() => rmSync(project.folder, { recursive: true, force: true }))
  linkFolder(`${root}node_modules/@swc`, `${project.folder}/node_modules/@swc`)
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(join(project.folder, file, '..'), { recursive: true })
    project.write(file, text)
  }
  return project
}

const testOf = (runner: string, servers: string, check: string, more = ''): string => `
import { test } from '${runner}'
import { ensure, scenario } from 'seedbed'
import { cluster } from 'seedbed/node'
import { assertPasses } from 'seedbed/test'
${more}
const checks = [ensure('small', ({ n1 }) => ${check})]
const untested = ['check-sees-no-change:small']
test('a', { timeout: 100_000 }, () =>
  assertPasses(scenario({ name: 'a', servers: ${servers}, duration: 50, checks, untested }), { seeds: 1, store: false }))`

const LOADED = "cluster(async ({ loadModule }) => ({ ...(await loadModule('./server.cjs')).default }))"

describe('watch mode', { timeout: 200_000 }, () => {
  it.each([
    ['vitest', ['node_modules/vitest/vitest.mjs', '--watch']],
    ['node:test', ['--test', '--watch', 'a.test.js']],
  ])('of %s reacts to a file that a member has required indirectly', async (runner, args) => {
    const project = createProject({
      'a.test.js': testOf(runner, LOADED, 'n1.view.limit < 5'),
      'server.cjs': "exports.limit = require('./limit.json')",
      'limit.json': '1',
    })
    const env = { PATH: process.env.PATH, NO_COLOR: '1' }
    const child = spawn(process.execPath, args, { cwd: project.folder, env })
    let text = ''
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (part: string) => (text += part))
    try {
      await vi.waitFor(() => expect(text).toMatch(/Waiting for file changes|^(✔|ok 1 -) /m), 90_000)
      project.write('limit.json', '9')
      await vi.waitFor(() => expect(text).toContain('violates small'), 90_000)
    } finally {
      child.kill()
      await once(child, 'close')
    }
  })
})

it("V8's coverage keeps the counts of blocks after a test has used the inspector", async () => {
  const project = createProject({
    'a.test.js': testOf('node:test', LOADED, 'n1.view.limit < 5', "import { get } from './get.js'\nget(1)"),
    'get.js': "export function get(n) { if (n > 1) { throw new Error('never') } return n }",
    'server.cjs': 'exports.limit = 1',
  })
  expect((await project.shell('node a.test.js', { NODE_V8_COVERAGE: 'v8' })).code).toBe(0)
  const scripts = readdirSync(join(project.folder, 'v8')).flatMap(
    (file) => JSON.parse(project.read(`v8/${file}`)).result,
  )
  const get = scripts.find(({ url }) => url.endsWith('/get.js')).functions.at(-1)
  expect(get.ranges.map(({ count }: { count: number }) => count)).toEqual([1, 0])
}, 100_000)

it('an installed package with the name of a built-in module is no alias, but an alias of that name is one', async () => {
  const project = createProject({
    'a.test.js': testOf('vitest', LOADED, 'n1.view.limit < 5'),
    'server.cjs': "exports.limit = require('events').defaultMaxListeners - 9",
    'node_modules/events/package.json': '{ "name": "events" }',
    'node_modules/events/index.js': '',
    'fake.js': '',
    'alias.config.js': "export default { resolve: { alias: { events: process.cwd() + '/fake.js' } } }",
  })
  expect((await project.shell('node_modules/.bin/vitest run')).code).toBe(0)
  project.write('server.cjs', "exports.limit = require('events').defaultMaxListeners")
  const { text } = await project.shell('node_modules/.bin/vitest run --config alias.config.js')
  expect(text).toMatch(/violates small.*also has an error.*has an alias in the test runner/s)
}, 100_000)

it('the command reports a violation in full, and then the error of a later seed', async () => {
  const project = createProject({
    'late.js': `import { ensure, scenario } from 'seedbed'
const process = (env) => ({ isRare: env.random('a').next() < 0.1 })
const checks = [ensure('drawn', ({ n1 }) => (n1.isRare ? 7 : 'a usual number'))]
export default scenario({ name: 'late', servers: { count: 1, process }, duration: 10, checks })`,
  })
  const { code, text } = await project.shell('node_modules/.bin/seedbed run late.js --seeds 100 --workers 1')
  expect(text).toMatch(/seedbed replay .*late-seed-0/)
  expect(text).toContain('returned 7')
  expect(code).toBe(2)
}, 100_000)
