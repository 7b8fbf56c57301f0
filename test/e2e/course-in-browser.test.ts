import { spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, inject, it } from 'vitest'
import { installed, startBrowser } from '../chromium.js'
import { folder, seedbed } from './command.js'

const cwd = folder()
afterAll(() => rmSync(cwd, { recursive: true, force: true }))

/** Expressions that are true in a solution, wherever it is graded. */
const FACTS = {
  withResolvers: "typeof Promise.withResolvers().resolve === 'function'",
  groupBy: 'Object.groupBy([1, 2, 3], (n) => n % 2)[1].length + Map.groupBy([1], (n) => n).size === 3',
  sets: 'new Set([1]).union(new Set([2])).size === 2',
  iterators: 'new Map([[1, 2]]).values().map((n) => n * 2).toArray()[0] === Iterator.from([4]).next().value',
  promises: '(await Array.fromAsync([Promise.try(() => 1)]))[0] === 1',
  newest: "new Map().getOrInsert(1, 2) === Math.sumPrecise([1, 1]) && RegExp.escape('.') === '\\\\.'",
  using: '((log) => { { using a = { [Symbol.dispose]: () => log.push(1) } } return log.length === 1 })([])',
  Buffer: "Buffer.from('a').toString('base64') === 'YQ==' && global === globalThis",
  'methods of globalThis': 'globalThis.structuredClone([1])[0] === 1',
  typeof:
    "[typeof process, typeof self, typeof navigator, typeof Temporal].every((one) => one === 'undefined')",
  'globalThis of a host': '!globalThis.process && !globalThis.postMessage && !JSON.rawJSON',
  'globals of a host':
    "refuses(() => process, 'process is not defined') && refuses(() => name, 'name is not')",
  'own variables': "((name, self) => typeof name === 'number' && self === 2)(1, 2)",
  'code from text': "refuses(() => eval('1'), 'eval') && refuses(() => new Function(''), 'new Function')",
  patterns: "refuses(() => new RegExp('(?i:a)'), 'modifiers') && new RegExp('(?<a>b)') instanceof RegExp",
  enums: "Role.Leader === 2 && Role[1] === 'Follower' && Kind.Vote === 'vote'",
  namespaces: 'Limits.twice(Limits.most) === 6 && Probe.version === 1',
  fields: "this.env.id === 'n1' && 'empty' in this && !('absent' in this) && this.#own === 1",
  'strict mode': "refuses(() => (undeclared = 1), 'undeclared')",
  'a guarded import': "refuses(() => require('node:fs'), 'the lab allows')",
}

const SOLUTION = `#!/usr/bin/env node
import { type Env, Process } from 'seedbed'
import type { Missing } from './missing'
enum Role { Follower = 1, Leader }
const enum Kind { Vote = 'vote' }
namespace Types { export type Id = string }
namespace Limits {
  export const most = 3
  export function twice(n: number) { return 2 * n }
}
function refuses(call, text) {
  try { call() } catch (error) { return error.message.includes(text) }
}
export class Probe implements Process {
  empty?: Types.Id
  declare absent: Missing
  #own = 1 satisfies number
  constructor(private readonly env: Env) {}
  async serve(fact) {
    ${Object.entries(FACTS)
      .map(([name, code]) => `if (fact === '${name}') return ${code}`)
      .join('\n')}
    if (fact === 'a long loop') for (let i = 0; i < 999_900; i++);
    if (fact === 'an endless loop') for (let i = 0; i < 1_000_000; i++);
    if (fact === 'the clock') Date.now()
    if (fact === 'a timer') globalThis.setTimeout(() => {}, 1)
    if (fact === 'a stray error') this.fail()
    if (fact === 'a crash') this.save()
    return true
  }
  async save() { await 0; this.env.disk.append('a', 1); this.env.disk.flush(); this.env.send('n2', {type:'a'}) }
  async fail() { null.x }
}
export namespace Probe { export const version = 1 }
`
const LOST = ['an endless loop', 'the clock', 'a timer', 'a stray error', 'a wrong form']
const PROPERTIES = [...Object.keys(FACTS), 'a long loop', 'a crash', ...LOST, 'a typo']

const FILES = {
  'probe/lab.ts': `import { conversation, lab } from 'seedbed/lab'
    export default lab({ name: 'probe', summary: 'facts', file: 'probe.ts', solution: 'Probe', stages: [{ name: 'all',
      properties: ${JSON.stringify(PROPERTIES)}.map((name) => ({ name, points: 1, rule: 'It is true.', seeds: 1,
        test: conversation(async ({ ask, broken, crashDuring }) => { if (name === 'a crash') await crashDuring(() => ask(name)); else if (name === 'a typo') (await ask(name)) === crashDuring.typo.a; else if (name === 'a wrong form') (await ask(name)).items.length; else if ((await ask(name)) !== true) broken('it is false') }) })) }] })`,
  'probe/probe.ts': 'export class Probe {}',
  'mine.ts': SOLUTION,
  'probe/README.md': '# Probe\n![the task](../wide.svg) [The guide](../node_modules/other/README.md)',
  'pattern.ts': 'export class Probe { serve() { return /(?<a>b)|(?<a>c)/ } }',
  'wide.svg':
    '<svg xmlns="http://www.w3.org/2000/svg" width="900" height="40"><script>console.log("script")</script></svg>',
  'notes.txt': 'The notes.',
  'reading.md': `# A reading\n[down](#the-end) ![wide](wide.svg)\n${'\nText.\n'.repeat(80)}## The end`,
  'course.md': `# Course\n${'\nText.\n'.repeat(40)}## Week\n[Read](reading.md) [notes](notes.txt)\n\n- lab: ./probe`,
}

describe.skipIf(installed === undefined)('a course published as a web page', () => {
  let browser: Browser
  let page: Page
  const logged: string[] = []
  const address = pathToFileURL(join(cwd, 'page.html')).href

  beforeAll(async () => {
    for (const [name, text] of Object.entries(FILES)) {
      mkdirSync(dirname(join(cwd, name)), { recursive: true })
      writeFileSync(join(cwd, name), text)
    }
    const published = await seedbed(['studio', 'course.md', '--no-open', '--out', 'page.html'], cwd)
    expect(published).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(/README.md:2: .* no such file/),
    })
    browser = await startBrowser()
    page = await browser.newPage({ viewport: { width: 390, height: 700 }, reducedMotion: 'reduce' })
    page.setDefaultTimeout(200_000)
    page.on('console', (message) => logged.push(message.text()))
    page.on('dialog', (dialog) => void dialog.accept())
  })
  afterAll(() => browser?.close())

  const widthOf = (name: string) =>
    page.getByRole('img', { name }).evaluate((image: { naturalWidth: number }) => image.naturalWidth)

  it('has working downloads, images, anchors and links to the next item', async () => {
    await page.goto(address)
    const [download] = await Promise.all([page.waitForEvent('download'), page.click('text=notes')])
    expect(readFileSync(await download.path(), 'utf8')).toBe('The notes.')
    await page.getByRole('link', { name: 'Read' }).click()
    await expect.poll(() => widthOf('wide')).toBe(900)
    expect(await page.evaluate('[scrollY, document.documentElement.scrollWidth]')).toEqual([0, 390])
    await page.click('text=down')
    expect(await page.evaluate('document.activeElement.textContent')).toBe('The end')
    await page.click('text=Back to the index')
    await page.locator('h2:focus', { hasText: 'Week' }).waitFor()
    expect(await page.evaluate('scrollY')).toBeGreaterThan(0)
    await page.goBack()
    await page.click('text=Next lab: Probe')
    await expect.poll(() => widthOf('the task')).toBe(900)
    expect(logged).toEqual([])
  })

  async function gradeInBrowser(file: string) {
    await page.goto('about:blank')
    await page.goto(`${address}#/labs/probe`)
    await page.setInputFiles('input[type=file]', join(cwd, file))
    const [firstLine] = readFileSync(join(cwd, file), 'utf8').split('\n')
    await page.locator('.cm-line', { hasText: firstLine }).waitFor()
    await page.click('#grade')
    await page.locator('#score', { hasText: /points|Node 20/ }).waitFor()
    return page.innerText('#score')
  }

  it('grades a solution the same in the browser as in each Node version', async () => {
    const main = join(inject('project'), 'node_modules/seedbed/dist/cli/main.js')
    for (const node of [process.execPath, process.env.SEEDBED_NEWEST_NODE].filter(
      (one) => one !== undefined,
    )) {
      const args = [main, 'lab', 'probe', '--grade', 'mine.ts', '--json']
      const [{ results }] = JSON.parse(spawnSync(node, args, { cwd, encoding: 'utf8' }).stdout).notJudged
      const lost = (results as { name: string; points: number }[]).filter(({ points }) => points === 0)
      expect
        .soft(lost)
        .toMatchObject([...LOST.map((name) => ({ name, verdict: 'fail' })), { isUnjudged: true }])
    }
    const score = await gradeInBrowser('mine.ts')
    expect(await page.locator('details.fail summary').allInnerTexts()).toEqual(
      LOST.map((name) => expect.stringContaining(name)),
    )
    expect(score).toBe(`${PROPERTIES.length - LOST.length - 1} of ${PROPERTIES.length} points, 1 not judged`)
    expect(await page.textContent('details.unjudged')).toContain('the lab has an error')
    const [panel, first] = await Promise.all(
      ['section[aria-label=score]', 'details.fail'].map((one) => page.locator(one).first().boundingBox()),
    )
    expect(first!.y).toBeGreaterThan(panel!.y)
    expect(first!.y + first!.height).toBeLessThan(panel!.y + panel!.height)
  })

  it('rejects regular expression syntax that Node 20 lacks, both in the browser and on the command line', async () => {
    expect(await gradeInBrowser('pattern.ts')).toContain('two groups with one name')
    expect((await seedbed(['lab', 'probe', 'pattern.ts'], cwd)).stderr).toContain('two groups with one name')
  })
})
