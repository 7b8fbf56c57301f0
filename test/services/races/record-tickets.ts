import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { delimiter, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { onTestFinished } from 'vitest'
import { root } from '../../../scripts/entries.mjs'
import { startBrowser } from '../../chromium.js'

export const mongod = (process.env.PATH ?? '')
  .split(delimiter)
  .map((folder) => join(folder, 'mongod'))
  .find((path) => existsSync(path))

export const PASSWORD = 'correct horse & 7 batteries'

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  await once(server.close(), 'close')
  return port
}

function start(program: string, args: readonly string[], env: Record<string, string> = {}): void {
  const child = spawn(program, args, { env: { ...process.env, ...env }, stdio: 'ignore' })
  const ended = once(child, 'exit')
  onTestFinished(async () => void (child.kill('SIGKILL'), await ended))
}

/** Starts `examples/recording` in plain Node with a real MongoDB for one test, and returns its address. */
export async function startTickets(folder: string): Promise<string> {
  const [database, port] = [await freePort(), await freePort()]
  mkdirSync(folder, { recursive: true })
  start(mongod!, ['--bind_ip', '127.0.0.1', '--port', String(database), '--nounixsocket', '--dbpath', folder])
  const MONGODB_URI = `mongodb://127.0.0.1:${database}/tickets?heartbeatFrequencyMS=500`
  start(process.execPath, [`${root}examples/recording/server.js`], {
    MONGODB_URI,
    HOST: '127.0.0.1',
    PORT: String(port),
  })
  const address = `http://127.0.0.1:${port}`
  while (
    !(await fetch(`${address}/style.css`).then(
      ({ ok }) => ok,
      () => false,
    ))
  )
    await sleep(100)
  return address
}

/** Signs up and books a ticket in Chromium, which writes a recording. */
export async function recordTickets(address: string, path: string): Promise<void> {
  const browser = await startBrowser()
  try {
    const context = await browser.newContext({ recordHar: { path } })
    const page = await context.newPage()
    await page.goto(address)
    await page.fill('[name=email]', 'ann@example.com')
    await page.fill('[name=password]', PASSWORD)
    await page.click('text=Sign up')
    await page.click('text=Book Hamlet')
    await page.waitForSelector('text=Your ticket')
    await context.close()
  } finally {
    await browser.close()
  }
}
