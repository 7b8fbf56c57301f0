import { spawnSync } from 'node:child_process'
import { rmSync } from 'node:fs'
import { expect, it, onTestFinished } from 'vitest'
import { UserProject } from '../user-project.js'

it('jest runs programs from CommonJS without a flag, and loads their scenario once', async ({ skip }) => {
  if (spawnSync('jest', ['--version']).status !== 0) skip('jest is not in PATH')
  const project = new UserProject()
  onTestFinished(() => rmSync(project.folder, { recursive: true, force: true }))
  project.write('package.json', '{ "jest": { "transform": {} } }')
  project.write('member.js', `setTimeout(() => { throw new Error('broken') }, 100)`)
  project.write(
    'ticks.js',
    `require('node:fs').appendFileSync('loads.txt', 'loaded')
    const servers = require('seedbed/node').cluster('./member.js', { count: 1 })
    exports.ticks = require('seedbed').scenario({ name: 'ticks', servers, duration: 300, checks: [] })`,
  )
  project.write(
    'ticks.test.js',
    `// jsdom lacks these.
    delete globalThis.setImmediate; delete globalThis.MessageChannel
    const { run, scenario } = require('seedbed'), { assertPasses } = require('seedbed/test'), { ticks } = require('./ticks.js')
    jest.setTimeout(600_000)
    test('program', () => expect(assertPasses(ticks, { seeds: 1 })).rejects.toThrow('broken'))
    test('run', async () => require('node:fs').writeFileSync('digest.txt', (await run(ticks, { seed: 1 })).digest))
    test('protocol', () => run(scenario({ name: 'idle', servers: { count: 1, process: class { async start() {} } }, duration: 1, checks: [] }), { seed: 1 }))`,
  )
  expect((await project.shell('jest -i')).text).toContain('3 passed, 3 total')
  expect(project.read('loads.txt')).toBe('loaded')
  project.write(
    'plain.js',
    "require('seedbed').run(require('./ticks.js').ticks, { seed: 1 }).then(({ digest }) => console.log(digest))",
  )
  expect((await project.shell('node plain.js')).text).toContain(project.read('digest.txt'))
})

it('jest --detectOpenHandles formats no stacks for events, and finds the leaks of other tests', async ({
  skip,
}) => {
  if (spawnSync('jest', ['--version']).status !== 0) skip('jest is not in PATH')
  const project = new UserProject()
  onTestFinished(() => rmSync(project.folder, { recursive: true, force: true }))
  project.write('package.json', '{ "jest": { "transform": {} } }')
  project.write(
    'leaks.test.js',
    `const { cluster } = require('seedbed/node'), { scenario } = require('seedbed'), { assertPasses } = require('seedbed/test')
    const errors = require('node:vm').runInThisContext('Error'), format = errors.prepareStackTrace
    let formatted = 0
    const counting = errors.prepareStackTrace = (...given) => (formatted++, format(...given))
    const servers = cluster(() => void setInterval(() => {}, 1))
    jest.setTimeout(600_000)
    let simulation
    beforeAll(() => void (simulation = assertPasses(scenario({ name: 'ticks', servers, duration: 500, checks: [] }), { seeds: 1 })))
    test('start', async () => { while (errors.prepareStackTrace === counting) await new Promise(setImmediate) })
    test('during', () => void setInterval(function leakDuring() {}, 1000))
    test('end', async () => {
      await simulation
      expect(formatted).toBeLessThan(300)
      expect(errors.prepareStackTrace).toBe(counting)
    })
    test('after', () => void setInterval(function leakAfter() {}, 1000))`,
  )
  const { text } = await project.shell('jest --detectOpenHandles --forceExit')
  expect(text).toMatch(/4 passed, 4 total.*> +\d+ [^\n]*leakDuring.*> +\d+ [^\n]*leakAfter/s)
})
