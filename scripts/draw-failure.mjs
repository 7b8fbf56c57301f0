// Draws docs/pictures/failure.svg, the picture in the README: the failure of examples/orders.ts without its marked line.
import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { chromium } from 'playwright-core'
import { root } from './entries.mjs'

const WIDTH = 860
const folder = `${root}build/failure`
rmSync(folder, { recursive: true, force: true })
mkdirSync(folder, { recursive: true })
const code = readFileSync(`${root}examples/orders.ts`, 'utf8')
writeFileSync(`${folder}/orders.ts`, code.replace(/^.*without this line.*\n/m, ''))

/** @param {string[]} args */
const seedbed = (...args) => {
  try {
    execFileSync(process.execPath, [`${root}dist/cli/main.js`, ...args], { cwd: folder, stdio: 'ignore' })
  } catch {
    // Exit code 1: the run fails, as it must.
  }
}
seedbed('run', 'orders.ts', '--out', '.')
seedbed('replay', 'orders-seed-0.min.json', '--report', 'report.html')

const browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium' })
try {
  const page = await browser.newPage({ viewport: { width: WIDTH, height: 800 } })
  await page.goto(`file://${folder}/report.html`)
  await page.addStyleTag({ content: 'main, #picture { padding: 0 !important; border: 0 }' })
  await page.evaluate("dispatchEvent(new Event('resize'))")
  /** @type {{ svg: string, styles: string, height: number, title: string }} */
  const { svg, styles, height, title } = await page.evaluate(`(() => {
    const picture = document.querySelector('.space-time')
    for (const extra of picture.querySelectorAll('.cursor, .wide')) extra.remove()
    return {
      svg: picture.innerHTML,
      styles: document.querySelector('style').textContent,
      height: picture.viewBox.baseVal.height,
      title: document.querySelector('.broken p').textContent,
    }
  })()`)
  const style =
    `${styles.slice(styles.indexOf(':root'), styles.indexOf('.states {'))}${styles.slice(styles.indexOf('.notice {'), styles.indexOf('.steps {'))} .ground { fill: var(--card) }`.replaceAll(
      /\s+/g,
      ' ',
    )
  const escaped = title.replaceAll('&', '&amp;').replaceAll('<', '&lt;')
  writeFileSync(
    `${root}docs/pictures/failure.svg`,
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" role="img"><title>${escaped}</title><style>${style}</style><rect class="ground" width="100%" height="100%" rx="10"/>${svg}</svg>\n`,
  )
} finally {
  await browser.close()
}
