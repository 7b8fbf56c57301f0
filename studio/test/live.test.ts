// @module-tag long
import { spawn, spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import axe from 'axe-core'
import type { Browser, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { lessons } from 'seedbed/scenarios/lessons'
import { root } from '../../scripts/entries.mjs'
import { installed, startBrowser, studio } from './browser.js'
import { linkFolder } from '../../test/host.js'

let browser: Browser
let page: Page
let folder: string
const errors: string[] = []

const idle = () => page.waitForSelector('main[aria-busy=false]', { timeout: 200_000 })

async function open(address: string) {
  await page.goto('about:blank')
  await page.goto(address)
  await idle()
}

async function choose(selector: string, entry: string) {
  await page.locator(selector).first().click()
  await page.locator('dialog button', { hasText: entry }).first().click()
  await idle()
}

async function save(entry: string, name: string) {
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    choose('button:text-is("keep")', entry),
  ])
  await download.saveAs(join(folder, name))
  return join(folder, name)
}

/** Starts the command, and opens its page. */
async function watch(...args: string[]) {
  const child = spawn(process.execPath, [`${root}dist/cli/main.js`, 'studio', '--no-open', ...args], {
    cwd: folder,
    env: { ...process.env, TMPDIR: folder },
  })
  onTestFinished(() => void child.kill())
  let text = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (data) => (text += String(data)))
  await expect.poll(() => text, { timeout: 60_000 }).toMatch(/\.html/)
  await open(`file://${/\/[^\s/]\S*\.html/.exec(text)![0]}`)
}

/** Lists what a class could not read. It runs in the page. */
function flaws() {
  const { scrollWidth, scrollHeight } = document.documentElement
  const found = scrollWidth > innerWidth || scrollHeight > innerHeight ? ['the page scrolls'] : []
  if (/\{"|\[object|undefined/.test(document.querySelector('main')!.textContent)) found.push('raw data')
  for (const one of document.querySelectorAll('main *'))
    if (one.textContent !== '' && parseFloat(getComputedStyle(one).fontSize) < 14)
      found.push(`small: ${one.textContent}`)
  const boxes = [...document.querySelectorAll('.stage > button, .words > p, .bar > *')]
  for (const [i, one] of boxes.entries())
    for (const other of boxes.slice(0, i)) {
      const [a, b] = [one.getBoundingClientRect(), other.getBoundingClientRect()]
      if (a.left + 1 < b.right && b.left + 1 < a.right && a.top + 1 < b.bottom && b.top + 1 < a.bottom)
        found.push(`${one.textContent} covers ${other.textContent}`)
    }
  return found
}

const names = Object.keys(lessons).filter((name) => !lessons[name].isChallenge)

describe.skipIf(installed === undefined)('the live view in a browser', () => {
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'seedbed-live-'))
    mkdirSync(join(folder, 'node_modules'))
    linkFolder(root, join(folder, 'node_modules/seedbed'))
    browser = await startBrowser()
    page = await browser.newPage({ viewport: { width: 1280, height: 720 }, reducedMotion: 'reduce' })
    page.setDefaultTimeout(120_000)
    page.on('pageerror', ({ message }) => errors.push(message))
  })
  afterEach(() => expect(errors.splice(0)).toEqual([]))
  afterAll(async () => {
    await browser?.close()
    rmSync(folder, { recursive: true })
  })

  // A lesson with an untrue caption shows an error instead of its steps.
  it.each(names)('plays %s to its end by keyboard, and every step can be read', async (name) => {
    await open(`${studio}#/lessons/${name}`)
    const text = await page.innerText('main')
    const steps = Number(/step 1 of (\d+)/.exec(text)?.[1])
    expect(steps, text).toBeLessThanOrEqual(25)
    for (let step = 1; step <= steps; step++) {
      await page.locator('#place', { hasText: `step ${step} of` }).waitFor()
      expect(await page.evaluate(flaws), `step ${step}`).toEqual([])
      await page.keyboard.press('ArrowRight')
    }
    const broken = await page.locator('.check.broken').allInnerTexts()
    expect(broken).toEqual(name === 'raft-stale-read' ? ['✕ linearizable'] : [])
  })

  it('lets a viewer take over, draw a partition, play on, and heal it', async () => {
    await open(`${studio}#/lessons/raft-election`)
    await page.click('text=take over')
    await idle()
    await page.mouse.move(100, 340)
    await page.mouse.down()
    await page.mouse.move(750, 340)
    await page.mouse.up()
    await page.locator('.cut').nth(1).waitFor()
    await choose('[data-node=n2]', 'election timer')
    await page.click('#toggle')
    await page.locator('[data-node=n2] .role', { hasText: 'leader' }).waitFor()
    await page.click('#toggle')
    await page.click('button:text-is("heal")')
    await idle()
    expect(await page.locator('.cut').count()).toBe(0)
  })

  it('keeps a double vote as a link, a page, and a test that only the correct Raft passes', async () => {
    await open(studio)
    await page.click('text=Break Raft')
    await page.click('button:text-is("hint")')
    await page.getByText(/^Hint: /).waitFor()
    for (const node of ['n1', 'n2']) await choose(`[data-node=${node}]`, 'election timer')
    for (const way of ['n1→n3', 'n2→n3', 'n3→n1', 'n3→n2'])
      await choose(`.message:has-text("${way}")`, 'deliver')
    expect(await page.innerText('.check.broken')).toBe('✕ election-safety')
    await page.evaluate(axe.source)
    const { violations } = await page.evaluate(() => (globalThis as unknown as { axe: typeof axe }).axe.run())
    expect.soft(violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`)).toEqual([])

    const test = readFileSync(await save('as a test', 'flawed.test.ts'), 'utf8')
    const offline = await save('offline page', 'play.html')
    await choose('button:text-is("keep")', 'copy a link')
    for (const address of [page.url(), `file://${offline}`]) {
      await open(address)
      expect(await page.innerText('.caption')).toMatch(/^Solved/)
    }

    writeFileSync(join(folder, 'correct.test.ts'), test.replace(/^ +mutant,.*\n/m, ''))
    // As in a project that has installed seedbed, vitest does not transform it.
    writeFileSync(
      join(folder, 'vitest.config.mjs'),
      'export default { test: { server: { deps: { external: [/dist/] } } } }',
    )
    const { stdout } = spawnSync(
      process.execPath,
      [`${root}node_modules/vitest/vitest.mjs`, 'run', '--reporter=tap-flat'],
      { cwd: folder, encoding: 'utf8' },
    )
    expect(stdout).toMatch(/^ok \d - correct/m)
    expect(stdout).toMatch(/^not ok \d - flawed[^]*election-safety/m)
  })

  it('plays the lesson of the guide, shows its text as text, and refuses an untrue caption', async () => {
    const nasty = '</script><img src=x>'
    const code = /```ts\n([^]*?)```/.exec(readFileSync(`${root}docs/guides/lessons.md`, 'utf8'))![1]
    writeFileSync(join(folder, 'lesson.ts'), code.replace('leads.', nasty))
    await watch('lesson.ts')
    expect(await page.innerText('main')).toContain(nasty)
    expect(await page.locator('img').count()).toBe(0)
    writeFileSync(join(folder, 'lesson.ts'), code.replace('!==', '==='))
    await page.getByText('step 2 is not true of the run').waitFor()
  })

  it('shows a solution that fails, and its passing run after the file is saved', async () => {
    const solution = (granted: string) => `export class Raft {
      constructor(env) { this.env = env }
      receive({ type, term }, from) {
        if (type !== 'requestVote') return
        this.vote ??= from
        this.env.send(from, { type: 'vote', term, granted: ${granted} })
      }
    }`
    writeFileSync(join(folder, 'raft.ts'), solution('true'))
    await watch('raft.ts', '--lab', 'raft-elections', '--only', 'one vote in a term')
    expect(await page.innerText('main')).toContain('✕ Failed')
    writeFileSync(join(folder, 'raft.ts'), solution('this.vote === from'))
    await page.getByText('✓ Passed').waitFor()
  })
})
