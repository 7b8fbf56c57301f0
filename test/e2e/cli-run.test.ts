import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { lacksUnix } from '../host.js'
import { failing, folder, objects, seedbed, struckAt, text, warm } from './command.js'

const cwd = folder()
afterAll(() => rmSync(cwd, { recursive: true, force: true }))

const quick = (args: readonly string[]) => warm(args, cwd)

it('in CI, a failed campaign names a command that needs only the seed', async () => {
  const args = [
    'run',
    'work-queue-stalled',
    '--set',
    'tolerated=false',
    '--from',
    '5',
    '--seeds',
    '2',
    '--no-shrink',
  ]
  const { stdout } = await warm([...args, '--workers', '1', '--out', 'in-ci'], cwd, { CI: '1' })
  const [, command] = /^ +rerun +npx seedbed (.*)$/m.exec(stdout)!
  expect(command).toMatch(/^run work-queue-stalled --seed [56] --set tolerated=false$/)
  const again = await warm([...command.split(' '), '--no-shrink', '--out', 'in-ci'], cwd)
  expect([again.code, again.stdout]).toEqual([1, expect.stringContaining('effects-recorded-once')])
})

describe('seedbed run --seed', () => {
  it.concurrent('prints all details of one run', async () => {
    const { code, stdout } = await warm(['run', 'raft-kv', '--seed', '7'], cwd)
    expect(code).toBe(0)
    expect(stdout).toMatch(/^raft-kv · seed 7 · passed$/m)
    expect(stdout).toMatch(/digest {4}[0-9a-f]{16}/)
    expect(stdout).toMatch(/fault +injected +effective/)
    expect(stdout).toMatch(/states reached: \d of \d/)
    expect(Math.max(...stdout.split('\n').map((line) => line.length))).toBeLessThanOrEqual(80)
  })

  it.concurrent('prints the same digest each time, and the documented JSON fields', async () => {
    const args = ['run', 'raft-kv', '--seed', '7', '--json']
    const [one, two] = await Promise.all([seedbed(args, cwd), warm(args, cwd)])
    const [first] = objects(one)
    const [second] = objects(two)
    expect(first).toMatchObject({
      scenario: 'raft-kv',
      seed: 7,
      runs: 1,
      passed: 1,
      failed: 0,
      undecided: 0,
      failures: [],
    })
    expect(first.digest).toMatch(/^[0-9a-f]{16}$/)
    expect(first.events).toBeGreaterThan(1000)
    for (const count of Object.values(first.faults))
      expect(count).toEqual({ injected: expect.any(Number), effective: expect.any(Number) })
    expect({ ...first, wallMs: 0 }).toEqual({ ...second, wallMs: 0 })
  })

  it.concurrent('prints the check, time, node, plan and replay command of a failure', async () => {
    const { code, stdout } = await quick(failing('one', '--seed', '3'))
    expect(code).toBe(1)
    expect(stdout).toMatch(
      /violated {2}few-pings\n +n\d received more than 5 pings\n +when +at [\d.]+ ms, on n\d/,
    )
    expect(stdout).toMatch(/plan {6}/)
    expect(stdout).toMatch(/file {6}one\/pings-seed-3\.json\n/)
    expect(stdout).toMatch(/replay {4}npx seedbed replay one\/pings-seed-3\.min\.json/)
    expect(readdirSync(join(cwd, 'one')).sort()).toEqual(['pings-seed-3.json', 'pings-seed-3.min.json'])
  })

  it.concurrent('distinguishes undecided runs from passed ones', async () => {
    const args = ['run', 'pings.ts', '--seed', '1', '--set', 'events=20']
    const { code, stdout } = await quick(args)
    expect(code).toBe(3)
    expect(stdout).toMatch(/undecided/)
    expect(stdout).not.toMatch(/passed/)
    const [result] = objects(await quick([...args, '--json']))
    expect(result).toMatchObject({
      passed: 0,
      failed: 0,
      undecided: 1,
      reasons: [expect.stringContaining('limit of 20 events')],
    })
  })

  it.concurrent("sends the scenario's own output to stderr with --json", async () => {
    const printed = await seedbed(['run', 'pings.ts', '--seed', '1', '--set', 'talk=true', '--json'], cwd)
    expect(objects(printed)).toHaveLength(1)
    expect(printed.stderr).toContain('a scenario talks')
  })
})

describe('seedbed run --seeds', () => {
  it.concurrent('has the same verdicts and digests with any number of threads', async () => {
    const campaign = async (workers: string) => {
      const args = ['run', 'pings.ts', '--seeds', '24', '--from', '10', '--set', 'limit=70', '--json']
      const [result] = objects(await quick([...args, '--workers', workers, '--out', `by-${workers}`]))
      const failures = JSON.stringify(result.failures).replaceAll(`by-${workers}/`, '')
      return { ...result, failures, wallMs: 0 }
    }
    const [one, two] = await Promise.all([campaign('1'), campaign('2')])
    expect(one).toMatchObject({ runs: 24, from: 10, interrupted: false })
    expect(one.failed).toBeGreaterThan(0)
    expect(one.passed).toBeGreaterThan(0)
    expect(two).toEqual(one)
    // Of all failures, the first is shrunk.
    const [first, ...others] = JSON.parse(one.failures)
    expect(first.shrunk).toMatchObject({ minimal: true })
    for (const other of others) expect(other.shrunk).toBeUndefined()
    expect(readdirSync(join(cwd, 'by-1')).sort()).toEqual(readdirSync(join(cwd, 'by-2')).sort())
    for (const file of readdirSync(join(cwd, 'by-1')))
      expect(text(cwd, 'by-1', file)).toBe(text(cwd, 'by-2', file))
  })

  it.concurrent('writes at most 20 failure files, but counts all failures', async () => {
    const printed = await quick(failing('many', '--seeds', '30', '--json', '--workers', '1', '--no-shrink'))
    const [{ failed, failures }] = objects(printed)
    expect(printed.code).toBe(1)
    expect(failed).toBe(30)
    expect(failures).toHaveLength(30)
    expect(failures.filter(({ file }: { file: string | null }) => file === null)).toHaveLength(10)
    expect(readdirSync(join(cwd, 'many')).filter((name) => !name.endsWith('.min.json'))).toHaveLength(20)
  })

  it.concurrent('is undecided when a required state was never reached, and names it', async () => {
    // A thousand further seeds run, so each must be tiny.
    writeFileSync(
      join(cwd, 'moon.mjs'),
      `import { scenario, sometimes } from 'seedbed'
      const states = [sometimes('the moon was reached', () => ({}))]
      export default scenario({ name: 'moon', servers: { count: 1, process: class {} }, duration: 10, checks: [], sometimes: states })`,
    )
    const { code, stdout } = await warm(['run', 'moon.mjs', '--seeds', '5', '--workers', '1'], cwd)
    expect(code).toBe(3)
    expect(stdout).toContain("untested: ['unreached-state:the moon was reached']")
    expect(stdout).toMatch(/\d further seeds ran[^]*5 of 5 runs passed, 1 gap/)
  })

  it('ends after Ctrl-C, and keeps and reports the failures found so far', async ({ skip }) => {
    skip(lacksUnix('signals'))
    const args = ['--workers', '1', '--seeds', '100000', '--json']
    const env = { NODE_OPTIONS: `--require "${join(import.meta.dirname, 'fixtures/long-grace.cjs')}"` }
    const quiet = await seedbed(['run', 'pings.ts', '--set', 'interruptAt=13', ...args], cwd, env)
    expect(quiet.code).toBe(130)
    const [result] = objects(quiet)
    expect(result.interrupted).toBe(true)
    expect(result.runs).toBeLessThan(20)
    expect(result.passed).toBe(result.runs)

    const found = await seedbed(failing('stopped', '--set', 'interruptAt=13', ...args), cwd, env)
    expect(found.code).toBe(1)
    const [{ failures, runs }] = objects(found)
    expect(runs).toBeLessThan(20)
    expect(failures.every(({ file }: { file: string }) => existsSync(join(cwd, file)))).toBe(true)
    expect(readdirSync(join(cwd, 'stopped')).filter((name) => !name.endsWith('.json'))).toEqual([])
  })

  it('prints its JSON after Ctrl-C in a first run that never ends', async ({ skip }) => {
    skip(lacksUnix('signals'))
    writeFileSync(
      join(cwd, 'stuck.mjs'),
      `import { writeSync } from 'node:fs'
      import { scenario } from 'seedbed'
      // The steps of evaluated code are not counted.
      class Stuck { start() { writeSync(2, 'looping'); eval('for (;;);') } }
      export default scenario({ name: 'stuck', servers: { count: 1, process: Stuck }, duration: 10, checks: [] })`,
    )
    const printed = await struckAt(/looping/, ['run', 'stuck.mjs', '--seeds', '5', '--json'], cwd, 'SIGINT')
    expect(printed.code).toBe(130)
    expect(objects(printed)).toMatchObject([
      { verdict: 'undecided', interrupted: true, runs: 0, failures: [] },
    ])
  })

  it.concurrent('prints tables within 80 columns, without colour codes if colours are off', async () => {
    const { stdout } = await quick(['run', 'pings.ts', '--seeds', '10', '--workers', '1'])
    expect(stdout).toMatch(/10 of 10 runs passed/)
    expect(Math.max(...stdout.split('\n').map((line) => line.length))).toBeLessThanOrEqual(80)
    expect(stdout).not.toContain('\u001b[')
  })

  it.concurrent("selects one of a file's scenarios with file#export", async () => {
    writeFileSync(
      join(cwd, 'two.ts'),
      "import pings from './pings.ts'\nexport const a = pings\nexport const b = { ...pings, name: 'b' }",
    )
    const [result] = objects(await quick(['run', 'two.ts#b', '--seed', '1', '--json']))
    expect(result.scenario).toBe('b')
  })

  it.concurrent.each(['a.mjs', 'a.cjs', 'a.js', 'a.mts'])(
    'loads a scenario from the file %s',
    async (name) => {
      const body =
        "scenario({ name: 'idle', servers: { count: 1, process: class {} }, duration: 10, checks: [] })"
      const source =
        /c?js$/.test(name) && !name.endsWith('.mjs')
          ? `const { scenario } = require('seedbed')\nmodule.exports = ${body}`
          : `import { scenario } from 'seedbed'\nexport default ${body}`
      writeFileSync(join(cwd, name), source)
      expect((await warm(['run', name, '--seed', '1'], cwd)).stdout).toMatch(/idle · seed 1 · passed/)
    },
  )

  it.concurrent('loads CommonJS that was compiled from ESM', async () => {
    const source = `Object.defineProperty(exports, '__esModule', { value: true })
      const { scenario } = require('seedbed')
      exports.default = scenario({ name: 'idle', servers: { count: 1, process: class {} }, duration: 10, checks: [] })`
    writeFileSync(join(cwd, 'compiled.cjs'), source)
    const { stdout } = await warm(['run', 'compiled.cjs', '--seed', '1'], cwd)
    expect(stdout).toMatch(/idle · seed 1 · passed/)
  })
})
