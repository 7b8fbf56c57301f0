// @module-tag long
import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { dirname, join } from 'node:path'
import { Redis } from 'ioredis'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { parse } from 'yaml'
import { root } from '../../scripts/entries.mjs'
import { folder, objects, warm } from './command.js'

const hasRedis = spawnSync('redis-server', ['--version']).status === 0
if (!hasRedis) console.warn('The tests of queues are skipped, because redis-server is not installed.')

// The packed library has no optional packages, so these tests use the build of the working tree.
const main = join(root, 'dist/cli/main.js')
const folders = [folder(), folder(), folder()]
const [here, there, changed] = folders
const started: ChildProcess[] = []
afterAll(() => {
  for (const child of started) child.kill('SIGKILL')
  for (const path of folders) rmSync(path, { recursive: true, force: true })
})

const until = (condition: () => unknown) => vi.waitUntil(condition, { timeout: 120_000, interval: 20 })
const recipe = (name: string) => parse(readFileSync(join(root, 'examples/campaigns', name), 'utf8'))

function start(program: string, args: string[], cwd: string, env = {}) {
  const child = spawn(program, args, {
    cwd,
    env: { ...process.env, NO_COLOR: '1', SEEDBED_PATIENCE: '2000', ...env },
  })
  started.push(child)
  const told = { stdout: '', stderr: '', child, code: once(child, 'close').then(([code]) => code as number) }
  for (const name of ['stdout', 'stderr'] as const)
    child[name].setEncoding('utf8').on('data', (text: string) => (told[name] += text))
  return told
}
const seedbed = (args: string[], cwd: string) => start(process.execPath, [main, ...args], cwd)

it('--queue names a wrong address without its password, wrong options and missing packages', async () => {
  const said = async (...args: string[]) => {
    const { code, stderr } = await warm(['run', 'pings.ts', '--queue', ...args], here)
    return [code, stderr]
  }
  expect(await said('http://me:secret@127.0.0.1')).toEqual([
    2,
    expect.stringContaining('"http://…@127.0.0.1" is not an address such as redis://'),
  ])
  expect(await said('redis://127.0.0.1', '--shard', '1/2')).toEqual([
    2,
    expect.stringContaining('--shard: cannot be used with --queue'),
  ])
  expect(await said('redis://127.0.0.1')).toEqual([
    2,
    expect.stringContaining('npm install --save-dev bullmq ioredis'),
  ])
})

it('the recipes with shards run each seed once', async () => {
  const { strategy, steps } = recipe('matrix.yml').jobs.seeds
  const { run } = steps.find(({ run }: any) => run?.includes('seedbed'))
  const matrix = strategy.matrix.shard.map((shard: number) =>
    run
      .replace('${{ matrix.shard }}', shard)
      .replace('${{ strategy.job-total }}', strategy.matrix.shard.length),
  )
  const { completions, template } = recipe('job.yaml').spec
  const [shell, flag, line] = template.spec.containers[0].command
  const pods = Array.from({ length: completions }, (_, index) => {
    const env = { ...process.env, JOB_COMPLETION_INDEX: String(index) }
    return spawnSync(shell, [flag, line.replace(/^exec/, 'echo')], { env, encoding: 'utf8' }).stdout.trim()
  })
  for (const commands of [matrix, pods]) {
    const parts = []
    for (const command of commands) {
      const args = command
        .replace(/.*seedbed run raft-kv --seeds \d+/, 'run pings.ts --seeds 8')
        .replace('--workers 2', '--workers 1')
      const [{ from, passed }] = objects(await warm([...args.split(' '), '--json'], here))
      parts.push(`${from}+${passed}`)
    }
    expect(parts).toEqual(['0+2', '2+2', '4+2', '6+2'])
  }
})

describe.skipIf(!hasRedis)('a queue', () => {
  let port: number
  let url: string
  let server: ReturnType<typeof start>
  async function startRedis() {
    server = start('redis-server', ['--bind', '127.0.0.1', '--port', String(port), '--save', ''], here)
    await until(() => server.stdout.includes('Ready to accept'))
  }
  /** Returns the arguments of a service of the recipe for Docker Compose. */
  const composed = (service: string): string[] =>
    recipe('compose.yaml')
      .services[service].command.replace('redis://redis:6379', url)
      .replace(/raft-kv --seeds \d+/, 'service.ts')
      .split(' ')
      .slice(1)

  beforeAll(async () => {
    const free = createServer().listen(0, '127.0.0.1')
    await once(free, 'listening')
    port = (free.address() as AddressInfo).port
    await once(free.close(), 'close')
    url = `redis://127.0.0.1:${port}`
    for (const path of folders) {
      writeFileSync(join(path, 'service.ts'), `export { default } from './pings.js'\n`)
    }
    appendFileSync(join(changed, 'pings.ts'), '// changed\n')
  })

  it('gives the results of one machine, although workers and Redis fail and the user leaves', async () => {
    const unreachable = seedbed(['campaigns', '--queue', url], here)
    expect(await unreachable.code).toBe(2)
    expect(unreachable.stderr).toContain(`Redis at 127.0.0.1:${port} cannot be used`)
    await startRedis()
    const asked = ['--set', 'limit=70', '--seeds', '25', '--from', '3', '--shrink-for', '5m', '--json']
    const first = seedbed([...composed('campaign'), ...asked], here)
    const other = seedbed(composed('worker'), changed)
    await until(() => first.stderr.includes('refuses the campaign: pings.ts differs'))
    expect(other.stderr).toContain('refused, because pings.ts differs')
    first.child.kill('SIGINT')
    expect(await first.code).toBe(130)

    const second = seedbed([...composed('campaign'), ...asked], there)
    await until(() => second.stderr.includes('is in the queue already'))
    server.child.kill('SIGKILL')
    await server.code
    await startRedis()

    // This worker takes the first job and never finishes it, like one that is killed.
    const redis = new Redis(url, { maxRetriesPerRequest: null })
    const [, id] = /campaign (\w+) is/.exec(second.stderr)!
    const { Worker } = await import('bullmq')
    const dead = new Worker(id, null, { connection: redis, prefix: 'seedbed', lockDuration: 500 })
    const taken = await vi.waitUntil(() => dead.getNextJob('token', { block: false }), { timeout: 120_000 })
    expect(taken.data).toEqual({ from: 3, seeds: 7 })
    await dead.close()

    const worker = seedbed(composed('worker'), here)
    expect(await second.code).toBe(1)
    const [alone] = objects(await warm(['run', 'service.ts', ...asked, '--workers', '1'], here))
    expect(alone.failures[0].shrunk.minimal).toBe(true)
    expect({ ...JSON.parse(second.stdout), wallMs: 0 }).toEqual({ ...alone, wallMs: 0 })
    expect(await redis.hlen('seedbed:campaigns')).toBe(0)
    redis.disconnect()
    for (const { child, code } of [worker, other]) {
      child.kill('SIGKILL')
      await code
    }
    expect(other.stderr).not.toContain('working on')
  })

  describe('with files that only some seeds use', () => {
    const shop = {
      'package.json': '{}',
      'shop.ts': `import { scenario } from 'seedbed'
import { programs } from 'seedbed/node'
export default scenario({ name: 'shop', servers: programs({ shop: './shop.cjs' }), duration: 50, checks: [] })`,
      'shop.cjs': `setInterval(() => {}, 1000)
try { require(__dirname + '/optional.cjs') } catch {}
if (Math.random() < 0.2 && require('./policy.cjs') + require('retries') + JSON.parse(require('fs').readFileSync('limit.json')) === 3)
  throw new Error('charged twice')`,
      'policy.cjs': 'module.exports = 1',
      'limit.json': '1',
      'node_modules/retries/package.json': '{ "version": "1.0.0" }',
      'node_modules/retries/index.js': 'module.exports = 1',
    }
    function project(changes: Record<string, string> = {}): string {
      const path = folder()
      folders.push(path)
      for (const [name, text] of Object.entries({ ...shop, ...changes })) {
        mkdirSync(dirname(join(path, name)), { recursive: true })
        writeFileSync(join(path, name), text)
      }
      return path
    }
    const asked = ['run', 'shop.ts', '--seeds', '20', '--no-shrink', '--no-outages', '--json']
    const worker = (path: string) => seedbed(['worker', '--queue', url, '--workers', '1'], path)

    async function discards(changes: Record<string, string>, refusal: string) {
      if (server === undefined) await startRedis()
      const own = project()
      const [alone] = objects(await warm([...asked, '--workers', '1'], own))
      expect(alone.failures[0].seed).toBeGreaterThan(0)
      const wrong = worker(project(changes))
      const watcher = seedbed([...asked, '--queue', url], own)
      await until(() => wrong.stderr.includes('refused') || watcher.child.exitCode !== null)
      expect(wrong.stderr).toContain(refusal)
      expect(watcher.stderr).toContain('these results are discarded')
      const right = worker(project())
      expect(await watcher.code).toBe(1)
      expect({ ...JSON.parse(watcher.stdout), wallMs: 0 }).toEqual({ ...alone, wallMs: 0 })
      for (const { child } of [wrong, right]) child.kill('SIGKILL')
    }

    it('discards the results of a worker with other data, and the worker then refuses', () =>
      discards({ 'limit.json': '0' }, 'limit.json differs'))

    it('does so for other code', () => discards({ 'policy.cjs': 'module.exports = 0' }, 'policy.cjs differs'))

    it('does so for another version of a package', () =>
      discards(
        {
          'node_modules/retries/package.json': '{ "version": "2.0.0" }',
          'node_modules/retries/index.js': 'module.exports = 0',
        },
        'the campaign needs retries 1.0.0, and this is retries 2.0.0',
      ))

    it('is one campaign in every copy of the project', async () => {
      if (server === undefined) await startRedis()
      for (const state of ['has started', 'is in the queue already']) {
        const watcher = seedbed([...asked, '--from', '100', '--queue', url], project())
        await until(() => watcher.stderr.includes('campaign'))
        watcher.child.kill('SIGKILL')
        expect(watcher.stderr).toContain(state)
      }
    })
  })
})
