// @module-tag long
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
    await page.goto('http://127.0.0.1/')
  })
  afterAll(() => browser?.close())

  it('leads from a wrong value back to its line, and shows source text as text', async () => {
    expect(await title()).toMatch(/buyer receives quote from shop$/)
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
    expect(await title()).toMatch(/buyer receives quote from shop$/)

    const count = await rows.count()
    await page.getByLabel('Filter steps').fill('SHOP discount')
    expect(await rows.allInnerTexts()).toSatisfy(
      (texts: string[]) => texts.length > 0 && texts.every((text) => text.includes('discount')),
    )
    await page.keyboard.press('ArrowUp')
    expect(await title()).toMatch(/shop receives discount from buyer$/)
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
    await page.goto('http://127.0.0.1/#at=4990')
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

  it.each(['light', 'dark'] as const)('passes axe in %s mode', async (colorScheme) => {
    await page.emulateMedia({ colorScheme })
    await page.evaluate(axe.source)
    const { violations } = await page.evaluate(() => (globalThis as unknown as { axe: typeof axe }).axe.run())
    expect(violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`)).toEqual([])
  })
})
