import { readFileSync } from 'node:fs'
import axe from 'axe-core'
import type { Browser, Page } from 'playwright-core'
import { type Env, run, scenario, services } from 'seedbed'
import { runReport } from 'seedbed/report'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { rerunWithStates } from '../../src/tools/campaign/rerun-with-states.js'
import { installed, startBrowser } from './browser.js'

type Message = { type: 'discount' | 'quote'; amount: number }

class Shop {
  price = 100
  constructor(private readonly env: Env<Message>) {}

  start() {
    this.env.setTimer('quote', 5_000)
  }

  receive({ amount }: Message) {
    if (amount > this.price) this.price = 0
    else this.price += amount // </script><img src=x onerror=alert(1)>
  }

  timeout() {
    console.log('<b>quoting</b>', this.price)
    this.env.send('buyer', { type: 'quote', amount: this.price })
  }
}

function buyer(env: Env<Message>) {
  let offers = 0
  return {
    start: () => env.send('shop', { type: 'discount', amount: 10 }),
    receive({ amount }: Message) {
      offers += 1
      env.note('offered', [offers, amount])
    },
  }
}

const discounts = scenario({
  name: 'discounts',
  servers: services({ shop: Shop, buyer }),
  duration: 6_000,
  checks: [{ name: 'cheaper', monitor: () => ({ noted: () => 'the price has risen' }) }],
})

/** A passing run whose figure is higher than a screen, and omits its last steps. */
const relay = scenario({
  name: 'relay',
  servers: {
    count: 3,
    process: (env: Env<{ type: string }>) => {
      const pass = (hop: number) => env.send(`n${(hop % 3) + 1}`, { type: `hop${hop}` })
      return {
        start: () => void (env.id === 'n1' && pass(1)),
        receive: ({ type }: { type: string }) => void (type !== 'hop300' && pass(Number(type.slice(3)) + 1)),
      }
    },
  },
  faults: [],
  duration: 10_000,
  checks: [],
})

describe.skipIf(installed === undefined)('the page of a failure', () => {
  let browser: Browser
  let page: Page
  const problems: string[] = []
  const title = () => page.innerText('#step h2')
  const lines = (kind: string) => page.locator(`.source .line.${kind} .code`).allInnerTexts()

  beforeAll(async () => {
    const result = await rerunWithStates(
      { scenario: discounts },
      await run(discounts, { seed: 0, quiet: true }),
    )
    browser = await startBrowser()
    page = await browser.newPage({ viewport: { width: 1440, height: 800 } })
    page.on('pageerror', ({ message }) => problems.push(message))
    await page.route('http://127.0.0.1/', (route) =>
      route.fulfill({ contentType: 'text/html', body: runReport(result) }),
    )
    await page.goto('http://127.0.0.1/#&view=timeline')
  })
  afterAll(() => browser?.close())

  it('leads from a wrong value back to its line, and shows source text as text', async () => {
    expect(await title()).toMatch(/buyer receives quote\(amount 110\) from shop$/)
    expect(await page.innerText('#step .effects')).toContain('{amount: 110}')
    expect(await page.innerText('#step .differs')).toMatch(/offers\s+0 → 1/)
    expect(await lines('assignment')).toEqual([])

    await page.getByRole('button', { name: 'sent by shop' }).press('Enter')
    expect(await title()).toBe('5000 ms · shop timer quote')
    expect(await page.innerText('#step .printed')).toContain('prints <b>quoting</b> 110')
    expect(await lines('effect')).toEqual([
      expect.stringContaining('console.log('),
      expect.stringContaining("this.env.send('buyer'"),
    ])

    await page.getByRole('button', { name: 'the last change of price' }).click()
    expect(await page.innerText('#step .differs')).toMatch(/price\s+100 → 110/)
    expect(await lines('assignment')).toEqual([
      expect.stringContaining('this.price += amount // </script><img src=x onerror=alert(1)>'),
    ])
    expect(await page.locator('img, .source b').count()).toBe(0)
    expect(await page.innerText('.list [aria-current]')).toContain('discount')
    await page.getByRole('button', { name: 'undo jump' }).click()
    expect(await title()).toBe('5000 ms · shop timer quote')
    expect(problems).toEqual([])
  })

  it('shows all panes and the marked line on one screen, and stacks them on a phone', async () => {
    const pageSize = () => page.$eval('html', ({ scrollWidth, scrollHeight }) => [scrollWidth, scrollHeight])
    expect(await pageSize()).toEqual([1440, 800])
    for (const selector of ['.broken', '.list [aria-current]', '.space-time', '.fields', '.line.current']) {
      const { y, height } = (await page.locator(selector).boundingBox())!
      expect([selector, y >= 0 && height > 10 && y + height <= 800]).toEqual([selector, true])
    }
    expect(await page.locator('.line.current .keyword').first().innerText()).toBe('this')
    await page.setViewportSize({ width: 390, height: 800 })
    expect((await pageSize())[0]).toBe(390)
    await page.setViewportSize({ width: 1440, height: 800 })
  })

  it('moves between steps with the arrow keys, within the rows that match the filter', async () => {
    const rows = page.locator('.list [data-at]:visible')
    await rows.last().click()
    await page.keyboard.press('ArrowUp')
    expect(await title()).toBe('5000 ms · shop timer quote')
    await page.keyboard.press('ArrowDown')
    expect(await title()).toMatch(/buyer receives quote\(amount 110\) from shop$/)

    const count = await rows.count()
    await page.getByLabel('Filter steps').fill('SHOP discount')
    expect(await rows.allInnerTexts()).toSatisfy(
      (texts: string[]) => texts.length > 0 && texts.every((text) => text.includes('discount')),
    )
    await page.keyboard.press('ArrowUp')
    expect(await title()).toMatch(/shop receives discount\(amount 10\) from buyer$/)
    await page.getByLabel('Filter steps').fill('no such text')
    expect(await page.getByRole('status').innerText()).toBe(`0 of ${count} rows match.`)
    await page.getByLabel('Filter steps').fill('')
    expect(await rows.count()).toBe(count)
  })

  it('selects the same step after a reload, and still reads links with a time', async () => {
    await page.getByLabel('all steps').check()
    // Both nodes start at the same time.
    for (const node of ['shop', 'buyer']) {
      await page.locator('.list [data-at="0"] b:visible', { hasText: node }).click()
      await page.reload()
      expect(await title()).toMatch(`0 ms · ${node} `)
      expect(await page.getByLabel('all steps').isChecked()).toBe(true)
    }
    await page.goto('http://127.0.0.1/#at=4990&view=timeline')
    await expect.poll(title).toBe('5000 ms · shop timer quote')
  })

  it('shows one tab at a time, and returns to the source for a line', async () => {
    await page.getByRole('button', { name: 'Plan' }).click()
    expect([await page.isVisible('.plan'), await page.isVisible('.source')]).toEqual([true, false])
    await page.locator('.to-source').first().click()
    expect(await page.locator('.line.current:visible').innerText()).toContain('console.log(')
    expect(problems).toEqual([])
  })

  it('gives quiet time little room, and keeps labels apart', async () => {
    const boxes = await page.$$eval('.space-time text', (all) =>
      all.map((one) => ({ text: one.textContent, ...(one.getBoundingClientRect().toJSON() as DOMRect) })),
    )
    const collide = (a: DOMRect, b: DOMRect) =>
      a !== b && a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom
    expect(boxes.filter((one) => boxes.some((other) => collide(one, other)))).toEqual([])
    expect(boxes.map(({ text }) => text)).toEqual(expect.arrayContaining(['discount', 'quote']))
    // On an even scale, a message has less than a hundredth of the width.
    expect((await page.locator('.message.decisive').last().boundingBox())!.width).toBeGreaterThan(60)
  })

  it.each(['light', 'dark'] as const)('passes axe in all views in %s mode', async (colorScheme) => {
    await page.emulateMedia({ colorScheme })
    await page.evaluate(axe.source)
    for (const name of ['Figure', 'Steps', 'Timeline']) {
      await page.getByRole('button', { name, exact: true }).click()
      const { violations } = await page.evaluate(() =>
        (globalThis as unknown as { axe: typeof axe }).axe.run(),
      )
      expect(violations.map(({ id, nodes }) => `${name}, ${id}: ${nodes[0].html}`)).toEqual([])
    }
  })

  describe('the figure', () => {
    /** The ids of the drawn steps, in order. */
    let ids: number[]
    const button = (name: string) => page.getByRole('button', { name, exact: true })
    // `page.url()` lags behind the page.
    const selectedId = async () => Number(/step=(\d+)/.exec(await page.evaluate(() => location.hash))![1])
    /** Returns whether an element is inside the visible part of the figure. */
    const isInView = (selector: string) =>
      page.$$eval(`#figure ${selector}`, (all) => {
        const view = document.querySelector('.scroller')!.getBoundingClientRect()
        return all
          .map((one) => one.getBoundingClientRect())
          .some(
            (box) =>
              box.top >= view.top - 1 &&
              box.bottom <= view.bottom &&
              box.left >= view.left &&
              box.right <= view.right,
          )
      })

    beforeAll(async () => {
      const body = runReport(await run(relay, { seed: 0, trace: true }))
      await page.route('http://127.0.0.1/relay', (route) => route.fulfill({ contentType: 'text/html', body }))
      await page.emulateMedia({ colorScheme: 'light' })
      await page.setViewportSize({ width: 1280, height: 720 })
      await page.goto('http://127.0.0.1/relay')
      const all = await page.$$eval('#figure [data-step]', (marks) =>
        marks.map((one) => Number(one.dataset.step)),
      )
      ids = [...new Set(all)].sort((a, b) => a - b)
    })

    it('is the first view, beside an inspector with room, and the other views are one click away', async () => {
      const visible = () => Promise.all(['#figure', '.list', '.space-time'].map((one) => page.isVisible(one)))
      expect([await visible(), await isInView('.halo')]).toEqual([[true, false, false], true])
      const { width, height } = (await page.locator('#step').boundingBox())!
      expect([width > 500, height > 300]).toEqual([true, true])
      await button('Steps').click()
      await page.reload()
      expect(await visible()).toEqual([false, true, false])
      await button('Timeline').click()
      expect(await visible()).toEqual([false, true, true])
      await button('Figure').click()
    })

    it('selects a step with a click on or beside its mark, and with the arrow keys', async () => {
      const mark = page.locator(`#figure [data-step="${ids[4]}"]`).first()
      const { x, y, width, height } = (await mark.boundingBox())!
      await page.mouse.click(x + width / 2, y + height / 2 - 4)
      expect([await selectedId(), await title()]).toEqual([ids[4], expect.stringContaining('receives')])
      await page.keyboard.press('ArrowDown')
      expect(await selectedId()).toBe(ids[5])
      for (const key of ['ArrowUp', 'ArrowUp']) await page.keyboard.press(key)
      expect(await selectedId()).toBe(ids[3])
    })

    it('scrolls to a step of the address, the table or the inspector, and keeps the names of the lanes in view', async () => {
      const last = `[data-step="${ids.at(-1)}"]`
      expect(await isInView(last)).toBe(false)
      await page.goto(`http://127.0.0.1/relay#step=${ids.at(-1)}`)
      await expect.poll(() => isInView(last)).toBe(true)
      expect(await isInView('.lane-names text')).toBe(true)

      await button('Steps').click()
      await page.locator(`.list tr[data-step="${ids[2]}"]:visible`).click()
      await button('Figure').click()
      expect([await isInView(`[data-step="${ids[2]}"] .halo`), await isInView(last)]).toEqual([true, false])

      await page.$eval('.scroller', (scroller) => scroller.scrollTo(0, scroller.scrollHeight))
      await button('next ›').click()
      expect(await isInView(`[data-step="${await selectedId()}"] .halo`)).toBe(true)
    })

    it('says that it lacks a step, and highlights no other one', async () => {
      expect(await page.innerText('#figure [role=status]')).toBe('')
      await page.goto('http://127.0.0.1/relay#at=1e9')
      await expect.poll(() => page.innerText('#figure [role=status]')).toMatch(/has no box/)
      expect(await page.locator('.halo').count()).toBe(0)
    })

    it('comes first on a phone, with legible text, and in print', async () => {
      const top = async (selector: string) => (await page.locator(selector).boundingBox())!.y
      await page.setViewportSize({ width: 390, height: 800 })
      await page.reload()
      expect(await top('#figure')).toBeLessThan(Math.min(200, await top('#step')))
      expect(await page.$eval('html', ({ scrollWidth }) => scrollWidth)).toBe(390)
      expect((await page.locator('#figure text').first().boundingBox())!.height).toBeGreaterThan(8)
      await button('Timeline').click()
      await page.emulateMedia({ media: 'print' })
      expect(await top('#figure')).toBeLessThan(await top('h1'))
      expect(await page.$eval('.scroller', (one) => one.scrollHeight - one.clientHeight)).toBe(0)
      await page.emulateMedia({ media: 'screen' })
    })

    it('downloads as a file without the selection, which looks the same outside the page', async () => {
      await page.goto('http://127.0.0.1/relay')
      const [download] = await Promise.all([
        page.waitForEvent('download'),
        page.getByRole('link', { name: 'Download' }).click(),
      ])
      const body = readFileSync(await download.path(), 'utf8')
      expect([download.suggestedFilename(), body.includes('halo')]).toEqual(['relay-seed-0.svg', false])
      const listStyles = () =>
        page.$$eval('.seedbed-figure:not(.sticky) :not(.halo, title)', (all) =>
          all.map((one) => {
            const {
              fill,
              stroke,
              strokeWidth,
              strokeDasharray,
              fontSize,
              fontFamily,
              fontWeight,
              textAnchor,
            } = getComputedStyle(one)
            return [
              fill,
              stroke,
              strokeWidth,
              strokeDasharray,
              fontSize,
              fontFamily,
              fontWeight,
              textAnchor,
            ].join()
          }),
        )
      const inPage = await listStyles()
      await page.route('http://127.0.0.1/file', (route) =>
        route.fulfill({ contentType: 'image/svg+xml', body }),
      )
      await page.goto('http://127.0.0.1/file')
      expect(await listStyles()).toEqual(inPage)
      expect(problems).toEqual([])
    })
  })
})
