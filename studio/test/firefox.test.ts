/** Tests a report and the studio in an unmodified Firefox. `SHOTS=FOLDER` saves screenshots. */
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { RunResult } from 'seedbed'
import { runReport, toSvg } from 'seedbed/report'
import { writeStudioFolder } from '../../scripts/studio.mjs'
import { serve, studio } from './browser.js'
import { type Firefox, installed, startFirefox } from './firefox.js'
import { runDemo } from './run-demo.js'

if (installed === undefined) console.warn('skipped: tests that need Firefox, which is not installed')

describe.skipIf(installed === undefined)('in Firefox', () => {
  let folder: string
  let site: Awaited<ReturnType<typeof serve>>
  let firefox: Firefox
  let result: RunResult

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'seedbed-firefox-'))
    result = await runDemo()
    // A website has the studio in parts, which load as modules. On a disk, it is one file.
    await writeStudioFolder(folder)
    copyFileSync(fileURLToPath(studio), join(folder, 'studio.html'))
    site = await serve(folder)
    firefox = await startFirefox(folder)
  })
  afterAll(async () => {
    await firefox?.close()
    site?.close()
    rmSync(folder, { recursive: true })
  })

  it.each([
    ['a server', 'index.html'],
    ['a disk', 'studio.html'],
  ])(
    'a report on %s opens, its figure downloads, and a shared link has the digest of Node',
    async (place, page) => {
      const base = place === 'a server' ? site.address : `${pathToFileURL(folder).href}/`
      const shoot = (tab: typeof report, view: string) =>
        process.env.SHOTS && tab.saveScreenshot(`${process.env.SHOTS}/firefox-${page}-${view}.png`)

      writeFileSync(join(folder, 'report.html'), runReport(result, { studio: base + page }))
      const report = await firefox.open(`${base}report.html`)
      // The script of the page fills this card.
      await expect.poll(() => report.readText('#step h2')).toMatch(/ ms · /)
      await shoot(report, 'report')
      // Playwright hides the scroll bars of Chromium, so only here do they take up space.
      const [paneEnd, replyEnd] = await report.read<number[]>(`[
      document.querySelector('#step .effects'),
      [...document.querySelectorAll('#step .effects li > span')].find((one) => /clientReply/.test(one.innerText)),
    ].map((one) => one.getBoundingClientRect().bottom)`)
      expect(replyEnd).toBeLessThanOrEqual(paneEnd)

      const file = await report.download('a[download]')
      expect(basename(file)).toBe('raft-stale-reads-seed-22.svg')
      const figure = await firefox.open(pathToFileURL(file).href)
      const [downloaded, exported] = await figure.read<string[][]>(`[
      document,
      new DOMParser().parseFromString(${JSON.stringify(toSvg(result))}, 'image/svg+xml'),
    ].map((one) => Array.from(one.querySelectorAll('text'), (text) => text.textContent))`)
      expect(downloaded).toContain('partition n1 | n2 n3 n4 n5')
      expect(downloaded).toEqual(exported)
      await shoot(figure, 'figure')
      rmSync(file)

      const first = await firefox.open(await report.read("document.querySelector('#studio').href"))
      await expect.poll(() => first.readText('#original .digest')).toBe(result.digest)
      await first.click('#share')
      await expect.poll(() => first.readText('#status')).toMatch(/^The link is copied/)
      const shared = await firefox.open(await first.read('location.href'))
      await expect.poll(() => shared.readText('#original .digest')).toBe(result.digest)
      expect(await shared.readText('#original .verdict')).toBe('failed')
      await shoot(shared, 'studio')
      expect(firefox.errors.splice(0)).toEqual([])
    },
  )
})
