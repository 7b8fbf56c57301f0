import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { deflateRawSync } from 'node:zlib'
import axe from 'axe-core'
import type { Browser, BrowserContext, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { run, type Mutant } from 'seedbed'
import { runReport } from 'seedbed/report'
import { failureOf } from 'seedbed/search'
import { mutantNamed, scenarioNamed } from '../../scenarios/by-name.js'
import { shoot } from '../engine/live/shoot.js'
import type { Request } from '../engine/requests.js'
import { root } from '../../scripts/entries.mjs'
import { linkFolder } from '../../test/host.js'
import { writeStudioFolder } from '../../scripts/studio.mjs'
import { idle, installed, open, serve, startBrowser, studio } from './browser.js'

let browser: Browser
/** The pages share a context, because a new one costs seconds. The studio stores nothing in it. */
let context: BrowserContext

/** One scenario of each of ten families, with short runs. */
const scenarios = [
  ...['raft-leader-crash', 'lock-pause', 'commit-wait', 'registry-scale-down', 'two-phase-commit-blocked'],
  ...['shop', 'tcc-bookings', 'cached-store-replica', 'saga-orders', 'partitioned-log-last-replica'],
]

const SEEDS = 1
const EXPLORE = '#/explore'
/** A link to a short run, for tests that replace the first run. `EXPLORE` begins with a long one. */
const SHORT_RUN = `#${deflateRawSync(
  JSON.stringify({ format: 3, subject: { scenario: 'two-phase-commit-blocked', seed: 0 }, changes: [] }),
).toString('base64url')}`

/** Sends requests to the engine of the page, as the page does. */
async function answers<Answer>(page: Page, requests: readonly Request[]): Promise<Answer[]> {
  return page.evaluate(async (all) => {
    const bytes = Uint8Array.from(atob(document.getElementById('worker')!.textContent), (one) =>
      one.charCodeAt(0),
    )
    const text = await new Response(
      new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip')),
    ).text()
    const worker = new Worker(URL.createObjectURL(new Blob([text], { type: 'text/javascript' })))
    const found: Answer[] = []
    for (const request of all) {
      worker.postMessage(request)
      const { done, error } = await new Promise<{ done: Answer; error?: string }>((resolve) => {
        worker.onmessage = ({ data }) => resolve(data as { done: Answer; error?: string })
      })
      if (error !== undefined) throw new Error(error)
      found.push(done)
    }
    worker.terminate()
    return found
  }, requests as Request[])
}

/** Clicks a message that explains the violation, and then an entry of the menu. */
async function change(page: Page, message: RegExp, entry: string): Promise<void> {
  const place = await page.evaluate((source) => {
    const lines = [...document.querySelectorAll('#original .message.decisive')]
    const line = lines.find((one) => new RegExp(source).test(one.querySelector('title')!.textContent))!
    const { x, y, width, height } = line.querySelector('.wide')!.getBoundingClientRect()
    return [x + width / 2, y + height / 2]
  }, message.source)
  await page.mouse.click(place[0], place[1])
  await page.locator('#menu button', { hasText: entry }).first().click()
  await idle(page)
}

describe.skipIf(installed === undefined)('the studio in a browser', () => {
  beforeAll(async () => {
    browser = await startBrowser()
    context = await browser.newContext()
  })
  afterAll(() => browser?.close())

  it('runs ten families with the digests of Node', async () => {
    const { page, problems } = await open(context, studio + SHORT_RUN)
    const subjects = scenarios.flatMap((scenario) =>
      Array.from({ length: SEEDS }, (_, seed) => ({ scenario, seed })),
    )
    const inPage = await answers<{ digest: string }>(
      page,
      subjects.map((subject) => ({ kind: 'run', subject, changes: [] })),
    )
    const inNode: string[] = []
    for (const { scenario, seed } of subjects)
      inNode.push((await run((await scenarioNamed(scenario))!, { seed })).digest)
    expect(inPage.map(({ digest }) => digest)).toEqual(inNode)
    expect(new Set(inNode).size).toBe(subjects.length)
    expect(problems).toEqual([])
    await page.close()
  })

  it('finds a failure, and shows in three clicks which message decides it; a link shows the same', async () => {
    const { page, problems } = await open(context, studio + EXPLORE)
    await page.click('#search')
    expect(await idle(page)).toMatch(/^Seed 22 fails: linearizable/)
    expect(await page.locator('#original .chain .band').getAttribute('d')).toMatch(/^M/)
    const last = page.locator('#original .steps .on-chain').last()
    expect(await last.innerText()).toMatch(/c1\s[^]*clientReply/)
    await change(page, /clientRequest · c1 → n1/, 'lose it')
    const changed = page.locator('#changed')
    expect(await changed.locator('> h2').innerText()).toMatch(/passed/)
    expect(await changed.locator('.note').innerText()).toMatch(
      /^The runs are the same for \d+ events. Then: c1 → n1: clientRequest is lost at 24\d/,
    )
    const text = await changed.innerText()

    const shared = await open(context, page.url(), { width: 390, height: 844 })
    expect(await shared.page.locator('#changed').innerText()).toContain(text.split('\n')[1])
    expect(await shared.page.locator('.chip').innerText()).toBe(await page.locator('.chip').innerText())
    const wide = await shared.page.evaluate(() => document.documentElement.scrollWidth)
    expect(wide).toBeLessThanOrEqual(390)

    await page.click('.chip button')
    await idle(page)
    expect(await changed.isVisible()).toBe(false)
    expect([...problems, ...shared.problems]).toEqual([])
    await Promise.all([page.close(), shared.page.close()])
  })

  it('opens failure files and links in reports, and refuses another file with the reason', async () => {
    const scenario = (await scenarioNamed('two-phase-commit'))!
    const mutant = (await mutantNamed('majority-suffices')) as Mutant
    const result = await run(scenario, { seed: 1, mutant, trace: true })
    const { page, problems } = await open(context, studio + SHORT_RUN)
    const give = async (text: string, encoding: BufferEncoding = 'utf8') => {
      await page.setInputFiles('#file', {
        name: 'f.json',
        mimeType: 'application/json',
        buffer: Buffer.from(text, encoding),
      })
      return idle(page)
    }
    await give(`\uFEFF${JSON.stringify(failureOf(result, scenario.name), null, 2)}`, 'utf16le')
    expect(await page.locator('#original .digest').innerText()).toBe(result.digest)
    expect(await page.locator('#original').innerText()).toContain(result.violations[0].message)
    expect(await give('{"seedbed": "campaign"}')).toMatch(/^this is not a failure file/)

    const folder = mkdtempSync(join(tmpdir(), 'seedbed-report-'))
    writeFileSync(join(folder, 'report.html'), runReport(result, { studio }))
    await page.goto(`file://${folder}/report.html`)
    await page.click('#studio')
    await idle(page)
    expect(await page.locator('#original .digest').innerText()).toBe(result.digest)
    expect(problems).toEqual([])
    await page.close()
    rmSync(folder, { recursive: true })
  })

  it('loads less than 325 kB with Raft; code runs from the editor, and from a link after a confirmation', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'seedbed-studio-'))
    await writeStudioFolder(folder)
    const site = await serve(folder)
    const { page, problems } = await open(context, site.address + EXPLORE)
    expect(site.sent()).toBeLessThan(325_000)

    // A lesson is a story, whose code is loaded late.
    const play = { source: { lesson: 'messages-and-crashes' } }
    const film = await page.evaluate(
      async (request) => {
        const worker = new Worker('worker.js', { type: 'module' })
        worker.postMessage(request)
        const { data } = await new Promise<MessageEvent<unknown>>((resolve) => (worker.onmessage = resolve))
        worker.terminate()
        return data
      },
      { kind: 'film', play },
    )
    expect(film).toMatchObject({ done: { captions: (await shoot(play)).captions } })

    await page.click('#edit')
    await page.locator('.cm-content').fill(readFileSync(`${root}examples/stale-reads.ts`, 'utf8'))
    await page.fill('#seed', '22')
    await page.click('#run')
    await idle(page)
    await page.locator('#original > h2', { hasText: /^stale-reads, seed 22/ }).waitFor()
    const linked = await open(context, page.url())
    expect(await linked.page.locator('#original').innerText()).toBe('')
    expect(await linked.page.locator('.cm-content').innerText()).toContain('class StaleReads')
    await linked.page.click('#confirm button')
    await idle(linked.page)
    const digest = await page.locator('#original .digest').innerText()
    expect(await linked.page.locator('#original .digest').innerText()).toBe(digest)
    expect([...problems, ...linked.problems]).toEqual([])
    await Promise.all([page.close(), linked.page.close()])
    site.close()
    rmSync(folder, { recursive: true })
  })

  it('runs the named export of a module with imports, and shows all files of a link before it runs them', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'seedbed-studio-'))
    mkdirSync(join(folder, 'node_modules'))
    linkFolder(root, join(folder, 'node_modules/seedbed'))
    writeFileSync(join(folder, 'lamp.mts'), 'export class Lamp { isOn: boolean = true; start() {} }')
    writeFileSync(
      join(folder, 'lamps.mts'),
      `import { ensure, scenario } from 'seedbed'
import { Lamp } from './lamp.mts'
const parts = { servers: { count: 1, process: Lamp }, duration: 10 }
export default scenario({ ...parts, name: 'bright', checks: [] })
export const dark = scenario({ ...parts, name: 'night', checks: [ensure('is-off', ({ n1 }) => !n1.isOn)] })`,
    )
    const seedbed = (...args: string[]) =>
      spawnSync(process.execPath, [`${root}dist/cli/main.js`, ...args], { cwd: folder })
    seedbed('run', 'lamps.mts#dark', '--seed', '0', '--no-shrink')
    seedbed('studio', 'seedbed-failures/night-seed-0.json', '--no-open', '--out', 'page.html')
    const { page, problems } = await open(context, `file://${folder}/page.html`)
    await page.locator('#original .broken', { hasText: 'is-off' }).waitFor()
    await idle(page)
    expect(await page.innerText('#notice')).toBe('')
    await page.click('#share')
    await page.waitForURL(/#./)
    const linked = await open(context, studio + new URL(page.url()).hash)
    expect(await linked.page.innerText('#confirm')).toContain('export class Lamp')
    await linked.page.click('#confirm button')
    await linked.page.locator('#original .broken', { hasText: 'is-off' }).waitFor()
    expect([...problems, ...linked.problems]).toEqual([])
    await Promise.all([page.close(), linked.page.close()])
    rmSync(folder, { recursive: true })
  })

  it('shows names and messages as text', async () => {
    const nasty = '</script><img src=x onerror=alert(1)>'
    const code = `import { at, invariant, scenario, services } from 'seedbed'
const nasty = ${JSON.stringify(nasty)}
class Talker {
  constructor(env) { this.env = env }
  start() { this.env.note(nasty, { nasty }); this.env.send('b', { type: nasty }) }
  receive() { this.got = nasty }
}
export default scenario({
  name: 'nasty', servers: services({ a: Talker, b: Talker }), duration: 50,
  checks: [invariant('text', () => ({ process }) => (process?.got ? nasty : undefined))],
})`
    const { page, problems } = await open(context, studio + SHORT_RUN)
    await page.click('#edit')
    await page.locator('.cm-content').fill(code)
    await page.click('#run')
    expect(await idle(page)).toMatch(/ms\. Click/)
    expect(await page.locator('#original .broken').innerText()).toContain(nasty)
    expect(await page.locator('#original .steps').innerText()).toContain(nasty)
    await page.locator('#original .space-time').click()
    expect(await page.locator('img').count()).toBe(0)
    expect(problems).toEqual([])
    await page.close()
  })

  it('is used with the keyboard alone, and passes axe', async () => {
    const { page, problems } = await open(context, studio + EXPLORE)
    const press = async (selector: string, key = 'Enter') => {
      for (let i = 0; i < 80; i++) {
        await page.keyboard.press('Tab')
        if (await page.evaluate((wanted) => document.activeElement!.matches(wanted), selector)) break
      }
      await page.keyboard.press(key)
    }
    // The search begins with the seed that fails.
    await press('#seed', '2')
    await page.keyboard.press('2')
    await press('#search')
    await idle(page)
    await press('.space-time', '-')
    await page.keyboard.press('p')
    await press('[data-fault="crash"]')
    await idle(page)
    expect(await page.locator('.chip').innerText()).toMatch(/^n1: crash at /)
    await press('.messages .act')
    await idle(page)
    expect(await page.locator('.chip').count()).toBe(2)
    await page.addScriptTag({ content: axe.source })
    const { violations } = await page.evaluate(() => (globalThis as unknown as { axe: typeof axe }).axe.run())
    expect(violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`)).toEqual([])
    expect(problems).toEqual([])
    await page.close()
  })
})
