/** Tests of saved work and of the editor. They share the browser and the server of course.test.ts. */
import { readFileSync } from 'node:fs'
import type { Browser, BrowserContext, Page } from 'playwright-core'
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest'

interface Site {
  browser(): Browser
  address(): string
  write(files: Record<string, string>): void
  /** Returns the page of a course. */
  publish(outline: string): Promise<string>
}

const LAB = '#/labs/circuit-breaker'
const OUTLINE = '\n- lesson: timeouts\n- lab: circuit-breaker\n'
/** Its last line has a comment, because the editor may indent a typed line that has only a brace. */
const THROWS = `export class Shop {
  constructor(env) { this.env = env }
  serve() {
    this.env.send(this.env.peers[0], { type: 'charge', id: 'a', amount: [[[[new Map()]]]] })
  }
} // Shop`

const code = (page: Page) => page.innerText('.cm-content')
const status = (page: Page) => page.innerText('[role=status]')
const idle = (page: Page) => page.waitForSelector('main[aria-busy=false]')
const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true })
const storage = (page: Page) => page.evaluate(() => Object.fromEntries<string>(Object.entries(localStorage)))

async function type(page: Page, text: string, keys = 'Control+Home') {
  await page.locator('.cm-content').focus()
  await page.keyboard.press(keys)
  await page.keyboard.insertText(text)
}

async function restore(page: Page, reason: string) {
  await button(page, 'versions').click()
  const version = page.locator('.versions details', { hasText: reason }).first()
  await version.locator('summary').click()
  const preview = await version.locator('pre').innerText()
  await version.getByRole('button').click()
  return preview
}

async function downloaded(page: Page) {
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    button(page, 'download shop.ts').click(),
  ])
  return readFileSync(await download.path(), 'utf8')
}

const fillStorage = (page: Page) =>
  page.evaluate(() => {
    let filler = localStorage.getItem('filler') ?? ''
    for (let size = 2 ** 22; size >= 1; size /= 2)
      try {
        localStorage.setItem('filler', filler + 'x'.repeat(size))
        filler += 'x'.repeat(size)
      } catch {
        // A smaller part may still fit.
      }
  })

export function describeLabPage(site: Site): void {
  describe('the page of a lab', () => {
    let context: BrowserContext
    let first: string
    let renamed: string
    let problems: string[]

    async function open(file = 'a/index.html', hash = LAB, prepare?: () => void) {
      const page = await context.newPage()
      if (prepare) await page.addInitScript(prepare)
      await page.goto(site.address() + file + hash)
      await idle(page)
      return page
    }

    beforeAll(async () => {
      first = await site.publish(`# Systems 101${OUTLINE}`)
      renamed = await site.publish(`# Systems 101, spring${OUTLINE}`)
    })
    beforeEach(async () => {
      site.write({ 'a/index.html': first })
      problems = []
      context = await site.browser().newContext({ reducedMotion: 'reduce' })
      context.setDefaultTimeout(200_000)
      context.on('weberror', (error) => problems.push(error.error().message))
    })
    afterEach(async () => {
      await context.close()
      expect(problems).toEqual([])
    })

    it('keeps two tabs equal, also one that gets no events, and restores replaced code', async () => {
      const deaf = await open(undefined, LAB, () =>
        addEventListener('storage', (event) => event.stopImmediatePropagation(), { capture: true }),
      )
      const other = await open()
      await type(other, '// evening\n')
      // The browser passes the storage to other tabs a moment later.
      await expect.poll(async () => Object.values(await storage(deaf)).join()).toContain('// evening')
      await type(deaf, '// morning\n')
      await expect.poll(() => code(other)).toMatch(/^\/\/ morning\n\/\/ evening\n/)

      // This text arrives without an event, just before an edit.
      await deaf.evaluate(() => {
        const key = Object.keys(localStorage).find((one) => one.startsWith('seedbed solution'))!
        localStorage.setItem(key, '// unseen')
      })
      await deaf.keyboard.insertText('// noon\n')
      await expect.poll(() => code(other)).toContain('// noon')
      await button(other, 'start again').click()
      expect(await code(other)).toMatch(/^import/)
      expect(await restore(other, 'start again')).toContain('// noon')
      expect(await code(other)).toContain('// noon')
      await restore(other, 'from another tab')
      expect(await code(other)).toBe('// unseen')
    })

    it('keeps work under a new title, and apart from another course on the server', async () => {
      await type(await open(), '// of a\n')
      site.write({ 'a.html': first.replaceAll('"Systems 101"', '"Networks"') })
      await context.route('**/a/', (route) => route.fulfill({ contentType: 'text/html', body: renamed }))
      const a = await open('a/')
      expect(await code(a)).toContain('// of a')
      const b = await open('a.html')
      expect(await code(b)).toMatch(/^import/)
      await button(b, 'restore it').click()
      await type(b, '// of b\n')
      expect(await code(b)).toContain('// of b\n// of a')
      await a.reload()
      await idle(a)
      expect(await code(a)).toMatch(/^\/\/ of a/)
    })

    it('finds work after a course gets an id, and then under any title and path', async () => {
      const withId = (page: string) => page.replace('"course":{', '"course":{"id":"ds",')
      await type(await open(), '// before\n')
      site.write({ 'a/index.html': withId(first), 'c.html': withId(renamed) })
      await type(await open(), '// after\n')
      expect(await code(await open('c.html'))).toMatch(/^\/\/ after\n\/\/ before/)
    })

    it.each(['Systems 101', 'An old title'])(
      'finds what 1.1.0 saved under "%s", and leaves it',
      async (title) => {
        const old = {
          [`seedbed solution ${title} ${LAB}`]: '// of 1.1.0',
          [`seedbed progress ${title} ${LAB}`]: '85 of 100 points',
          [`seedbed progress ${title} #/lessons/timeouts`]: '✓',
        }
        site.write({ 'empty.html': '', 'favicon.ico': '' })
        const page = await context.newPage()
        await page.goto(`${site.address()}empty.html`)
        await page.evaluate((all) => void Object.assign(localStorage, all), old)
        await page.goto(`${site.address()}a/index.html`)
        await idle(page)
        expect(await page.locator('.items b').allInnerTexts()).toEqual(['✓', '85 of 100 points'])
        await page.click('a.lab')
        if (title !== 'Systems 101') await button(page, 'restore it').click()
        await type(page, '// new\n')
        expect(await code(page)).toBe('// new\n// of 1.1.0')
        expect(await storage(page)).toMatchObject(old)
      },
    )

    it('frees old versions in a full storage, and then says that it cannot save', async () => {
      const page = await open()
      const versions = async () =>
        Object.keys(await storage(page)).filter((key) => key.startsWith('seedbed version'))
      for (let i = 0; i < 7; i++) {
        await type(page, `// try ${i}\n`)
        await button(page, 'start again').click()
      }
      expect(await versions()).toHaveLength(5)
      await fillStorage(page)
      await type(page, '// fits\n')
      expect(await status(page)).toContain('is saved')
      expect(await versions()).toHaveLength(4)

      await type(page, `// ${'too long '.repeat(2000)}\n`)
      expect(await status(page)).toMatch(/^This browser cannot save/)
      expect(await versions()).toHaveLength(4)
      const warning = page.waitForEvent('dialog')
      await page.close({ runBeforeUnload: true })
      expect((await warning).type()).toBe('beforeunload')
      await (await warning).dismiss()

      await page.evaluate(() => localStorage.removeItem('filler'))
      await page.click('h1')
      expect(await status(page)).toContain('is saved')
      expect(Object.values(await storage(page)).join()).toContain('too long')
    })

    it('says at once that a browser refuses storage, and asks before it replaces code', async () => {
      const page = await open(undefined, LAB, () =>
        Object.defineProperty(window, 'localStorage', {
          get() {
            throw new DOMException('denied', 'SecurityError')
          },
        }),
      )
      expect(await status(page)).toMatch(/^This browser cannot save/)
      await type(page, '// mine\n')
      // Playwright answers no.
      await button(page, 'start again').click()
      expect(await code(page)).toContain('// mine')
    })

    it('marks errors in their line, and keeps the sheet over a reload', async () => {
      const page = await open()
      const marked = () => page.locator('.cm-line:has(.cm-lintRange-error)').allInnerTexts()
      await type(page, THROWS.replace('serve() {', 'serve(,) {'), 'Control+a')
      await expect.poll(marked).toEqual(['  serve(,) {'])
      await type(page, THROWS.replace('serve() {', 'a() { this.\n  }\n  serve() {'), 'Control+a')
      await expect.poll(marked).toEqual(['  a() { this.'])
      await type(page, THROWS, 'Control+a')
      await page.click('#grade')
      await idle(page)
      const sheet = await page.innerText('.sheet')
      expect(sheet).toMatch(/^0 of 100 points\n[^]* at shop\.ts:4/)
      expect(await page.textContent('.sheet')).not.toContain('engine.js')
      await page.reload()
      await expect.poll(marked).toEqual([THROWS.split('\n')[3]])
      expect(await page.innerText('.sheet')).toBe(sheet)

      // Both clicks come before any answer of the engine.
      const progress = await button(page, 'watch this run').evaluate(async (watch: HTMLElement) => {
        watch.click()
        await Promise.resolve()
        const text = watch.parentElement!.innerText
        watch.click()
        return text
      })
      expect(progress).toMatch(/^stop\s+repeating the test/)
      await button(page, 'watch this run').click()
      expect(await page.locator('.line.effect').last().innerText()).toMatch(/new Map[^]*throws an error/)
      await button(page, '‹ lab').click()

      const file = await downloaded(page)
      expect(file).toBe(`${THROWS}\n// seedbed: 0 of 100 points in the browser\n`)
      const buffer = Buffer.from(`// edited\n${file}`)
      await page.setInputFiles('input[type=file]', { name: 'shop.ts', mimeType: 'text/plain', buffer })
      await page.getByText('The code has changed since').waitFor()
      expect(await downloaded(page)).toBe(`// edited\n${THROWS}\n`)
      await button(page, 'grade only this').click()
      await idle(page)
      expect(await page.innerText('#score')).toMatch(/^0 of 100 points, \d\d not judged$/)
      expect(await page.locator('details.fail').count()).toBe(1)
      await button(page, 'versions').click()
      expect(await page.innerText('.versions')).toContain('0 of 100 points')
    })

    it('calls no property wrong because of time, and lets the student stop', async () => {
      await context.clock.install()
      const page = await open()
      await type(page, "export class Shop { serve() { /(a+)+b/.test('a'.repeat(99)) } }", 'Control+a')
      await page.click('#grade')
      await button(page, 'skip this property').waitFor()
      const heading = await page.innerText('#score')
      await context.clock.fastForward(3_600_000)
      expect(await page.innerText('#score')).toBe(heading)
      await button(page, 'skip this property').click()
      await page.locator('details.unjudged').waitFor()
      await button(page, 'stop').click()
      await idle(page)
      expect(await page.innerText('#score')).toBe('0 of 100 points, 100 not judged')
      expect(await page.locator('details.fail').count()).toBe(0)
      expect(await downloaded(page)).not.toContain('// seedbed')
    })

    it('completes with documentation, indents with Tab, and lets Escape and Tab leave', async () => {
      const page = await open()
      await type(page, 'class Shop { start() { this.env.disk.', 'Control+a')
      await page.keyboard.type('flu')
      await page.locator('.cm-completionInfo', { hasText: 'Waits until everything written' }).waitFor()
      await page.locator('.cm-completionLabel', { hasText: 'flush' }).click()
      await page.keyboard.press('Tab')
      expect(await code(page)).toBe('  class Shop { start() { this.env.disk.flush')
      await page.keyboard.press('Escape')
      await page.keyboard.press('Tab')
      expect(await page.locator('.cm-content:focus').count()).toBe(0)
    })
  })
}
