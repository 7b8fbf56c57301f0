import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { gzipSync } from 'node:zlib'
import type { BrowserContext, Page } from 'playwright-core'
import { root } from '../../scripts/entries.mjs'

export { findProgram, fullBrowser, installed, startBrowser } from '../../test/chromium.js'

export const studio = `file://${root}dist/studio/studio.html`

/** Opens a page, and records its errors and every request to another server. */
export async function open(context: BrowserContext, address: string, size = { width: 1280, height: 900 }) {
  const page = await context.newPage()
  await page.setViewportSize(size)
  const problems: string[] = []
  page.on('pageerror', ({ message }) => problems.push(message))
  page.on('request', (request) => {
    const isOwn = request.url().startsWith(new URL('.', address).href)
    if (!isOwn && !/^(file|blob|data):/.test(request.url())) problems.push(`a request for ${request.url()}`)
  })
  await page.goto(address)
  await idle(page)
  return { page, problems }
}

/** Waits until the studio has finished its work. */
export async function idle(page: Page): Promise<string> {
  const isIdle = () =>
    document.getElementById('stop')!.hidden &&
    !/^(loading|running|searching)/.test(document.getElementById('status')!.textContent)
  // By default, Playwright asks in every animation frame, and Chromium draws each of these frames.
  await page.waitForFunction(isIdle, null, { polling: 100, timeout: 200_000 })
  return page.locator('#status').innerText()
}

/** Serves a folder on the loopback interface. `sent` returns the size of all files that were requested, compressed. */
export async function serve(folder: string) {
  const sizes = new Map<string, number>()
  const server = createServer(({ url = '/' }, response) => {
    const path = url === '/' ? '/index.html' : url
    const file = readFileSync(folder + path)
    sizes.set(path, gzipSync(file).length)
    response.setHeader('content-type', path.endsWith('.html') ? 'text/html' : 'text/javascript')
    response.end(file)
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return {
    address: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    sent: () => [...sizes.values()].reduce((sum, size) => sum + size, 0),
    close: () => server.close(),
  }
}
