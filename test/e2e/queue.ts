// Starts Redis, campaigns and workers. Each process ends with the test that has started it.
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { onTestFinished, vi } from 'vitest'
import { root } from '../../scripts/entries.mjs'
import { V8_FLAGS } from '../v8-flags.js'

export const hasRedis = spawnSync('redis-server', ['--version']).status === 0
if (!hasRedis) console.warn('The tests of queues are skipped, because redis-server is not installed.')

export const until = (condition: () => unknown) => vi.waitUntil(condition, { timeout: 120_000, interval: 20 })

function start(program: string, args: string[], cwd: string) {
  const child = spawn(program, args, {
    cwd,
    env: { ...process.env, NO_COLOR: '1', SEEDBED_PATIENCE: '2000' },
  })
  const code = once(child, 'close').then(([code]) => code as number)
  async function kill(): Promise<void> {
    child.kill('SIGKILL')
    await code
  }
  onTestFinished(kill)
  const started = { stdout: '', stderr: '', child, code, kill }
  for (const name of ['stdout', 'stderr'] as const)
    child[name].setEncoding('utf8').on('data', (text: string) => (started[name] += text))
  return started
}

/** Starts the command of the working tree, because the packed library has no optional packages. */
export const startCommand = (args: string[], cwd: string) =>
  start(process.execPath, [...V8_FLAGS, join(root, 'dist/cli/main.js'), ...args], cwd)

export async function freePort(): Promise<number> {
  const free = createServer().listen(0, '127.0.0.1')
  await once(free, 'listening')
  const { port } = free.address() as AddressInfo
  await once(free.close(), 'close')
  return port
}

/** Starts an empty Redis server, and waits until it is ready. */
export async function startRedis(port: number, cwd: string) {
  const server = start('redis-server', ['--bind', '127.0.0.1', '--port', String(port), '--save', ''], cwd)
  await until(() => server.stdout.includes('Ready to accept'))
  return server
}
