import { execFile } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import axe from 'axe-core'
import { buildSync } from 'esbuild'
import type { Browser, Page } from 'playwright-core'
import type { Lab } from 'seedbed/lab'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { root } from '../../scripts/entries.mjs'
import { installed, serve, startBrowser } from './browser.js'
import { describeLabPage } from './lab-page.js'

const folder = mkdtempSync(join(tmpdir(), 'seedbed-course-'))
afterAll(() => rmSync(folder, { recursive: true }))

function write(files: Record<string, string>) {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text)
  }
}

const seedbed = (...args: string[]) =>
  new Promise<{ status: unknown; text: string }>((resolve) =>
    execFile(
      process.execPath,
      [`${root}dist/cli/main.js`, ...args],
      { cwd: folder },
      (error, stdout, stderr) => resolve({ status: error?.code ?? 0, text: stdout + stderr }),
    ),
  )

async function publish(name: string, ...course: string[]) {
  const { status, text } = await seedbed('studio', ...course, '--no-open', '--out', `${name}.html`)
  return { status, text, page: status === 0 ? readFileSync(join(folder, `${name}.html`), 'utf8') : '' }
}

const lessonOf = (title: string, fact = 'true', name = 'default') => `export ${name} lesson(
  { title: '${title}', scenario: pair },
  (sim, say) => say('Two servers start.', () => ${fact}),
)\n`
const HEAD = "import { lesson } from 'seedbed/lab'\nimport { pair } from './pair.js'\n"
const PAIR = `import { scenario } from 'seedbed'
class Server {
  balance = 4711
  constructor(env) { env.disk.append('notes', 'kept'); env.disk.flush() }
}
export const pair = scenario({ name: 'pair', servers: { count: 2, process: Server }, duration: 100, checks: [] })`

describe('publishing', () => {
  it('leaves every solution of the staff out of our course', async () => {
    const { text, page } = await publish('ours')
    expect(text).toContain('6 labs; every caption is true')
    const solutions = ['raft-log/raft.ts', 'raft-store/raft.ts']
    for (const lab of ['deliver-once', 'circuit-breaker', 'two-phase-commit', 'paxos'])
      solutions.push(...readdirSync(`${root}labs/${lab}/staff`).map((file) => `${lab}/staff/${file}`))
    const isIn = (file: string) =>
      page.includes(JSON.stringify(readFileSync(`${root}labs/${file}`, 'utf8')).replaceAll('<', '\\u003c'))
    expect(solutions.filter(isIn)).toEqual([])
    expect(isIn('paxos/paxos.ts')).toBe(true)
  })

  it.each([
    ['an untrue caption', { 'b.ts': HEAD + lessonOf('B', 'false') }, /Two servers start\. at .*b\.ts:5/],
    [
      'a lesson without steps',
      { 'b.ts': `${HEAD}export default lesson({ title: 'B', scenario: pair }, async () => {})` },
      /it has no step/,
    ],
    ['a package', { 'b.ts': `import 'pg'\n${HEAD}${lessonOf('B')}` }, /b\.ts imports pg, but/],
    [
      'a file of the staff',
      { 'b.ts': `import './staff/x'\n${HEAD}${lessonOf('B')}`, 'staff/x.ts': '' },
      /students would get that file/,
    ],
    ['a misspelt name', { 'course.md': '- lesson: raft-elektion' }, /course\.md:1: .*raft-election/],
    ['a name twice', { 'course.md': '- lesson: leases\n- lesson: leases' }, /two of its lessons/],
    [
      'a lab that solves another',
      { 'course.md': '- lab: raft-log\n- lab: raft-elections' },
      /solution of the lab "raft-elections"/,
    ],
    ['an empty outline', { 'course.md': '# Nothing' }, /no lesson and no lab/],
  ])('refuses %s, and writes nothing', async (name, files, error) => {
    write(
      Object.fromEntries(
        Object.entries({ 'pair.ts': PAIR, ...files }).map(([file, text]) => [`${name}/${file}`, text]),
      ),
    )
    const { status, text } = await publish('refused', name)
    expect([status, readdirSync(folder).includes('refused.html')]).toEqual([2, false])
    expect(text).toMatch(error)
  })
})

const labs = readdirSync(`${root}labs`).filter((name) => !/^(common|readings)$|\.md$/.test(name))
const RAFT = ['raft-elections', 'raft-log', 'raft-store', 'raft-snapshots']

describe.skipIf(installed === undefined)('a published course in a browser', () => {
  let browser: Browser
  let page: Page
  let server: Awaited<ReturnType<typeof serve>>
  const idle = () => page.waitForSelector('main[aria-busy=false]', { timeout: 200_000 })

  async function open(address: string) {
    await page.goto('about:blank')
    await page.goto(server.address + address)
    await idle()
  }

  const openLab = (lab: string) => open(`${lab === 'bug-hunt' ? 'hunt' : 'labs'}.html#/labs/${lab}`)

  async function grade(text?: string) {
    if (text !== undefined) {
      await page.setInputFiles('input[type=file]', {
        name: 'mine.ts',
        mimeType: 'text/plain',
        buffer: Buffer.from(`// ${text.length}\n${text}`),
      })
      await page.locator('.cm-line', { hasText: `// ${text.length}` }).waitFor()
    }
    await page.click('#grade')
    await page.locator('#score', { hasNotText: /^(grading|Click)/ }).waitFor()
    return page.innerText('#score')
  }

  const pointsOf = async (lab: string, file: string) =>
    /\d+ of \d+ points/.exec((await seedbed('lab', lab, file)).text)?.[0]

  beforeAll(async () => {
    const listed = [...labs.filter((name) => name !== 'bug-hunt' && !RAFT.includes(name)), ...RAFT]
    write({ 'labs.md': listed.map((name) => `- lab: ${name}\n`).join(''), 'hunt.md': '- lab: bug-hunt' })
    await Promise.all([publish('labs', 'labs.md'), publish('hunt', 'hunt.md')])
    server = await serve(folder)
    browser = await startBrowser()
    page = await browser.newPage({ viewport: { width: 1280, height: 720 }, reducedMotion: 'reduce' })
    page.setDefaultTimeout(200_000)
  })
  afterAll(async () => {
    await browser?.close()
    server?.close()
  })

  it('lists the lessons and labs of a folder, and leads from each to the next', async () => {
    const crash =
      "export const third = lesson({ title: 'Third', scenario: pair }, (sim, say) => (sim.crash('n1'), say('Down.', () => true)))"
    write({
      'own/pair.ts': PAIR,
      'own/week2.ts':
        `\uFEFF${HEAD}${lessonOf('First', 'true', 'const z =')}${lessonOf('<b>Second', 'true', 'const a =')}`.replaceAll(
          '\n',
          '\r\n',
        ),
      'own/week10.ts': HEAD + crash,
    })
    cpSync(`${root}labs/common`, join(folder, 'own/common'), { recursive: true })
    cpSync(`${root}labs/deliver-once`, join(folder, 'own/z-lab'), { recursive: true })
    expect((await publish('own', 'own')).text).toContain('3 lessons, 1 lab;')
    await open('own.html')
    expect(
      (await page.locator('section .items a').allInnerTexts()).map((text) => text.split('\n')[1]),
    ).toEqual(['First', '<b>Second', 'Third', 'Deliver each message once'])
    await page.click('text=Second')
    await page.click('text=Next lesson: Third')
    await page.getByText('Next lab: Deliver').waitFor()
    const rows = await page.locator('.view-state tr').allInnerTexts()
    expect(rows[1]).toMatch(/lost in the crash\s+file notes kept/)
    expect(rows[2]).toContain('4711')
  })

  it('keeps the solution of the first lab over a reload, and downloads it', async () => {
    await open('labs.html#/labs/deliver-once')
    expect(await grade()).toBe(await pointsOf('deliver-once', `${root}labs/deliver-once/deliver.ts`))
    await page.evaluate(axe.source)
    const { violations } = await page.evaluate(() => (globalThis as unknown as { axe: typeof axe }).axe.run())
    expect.soft(violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`)).toEqual([])
    await page.locator('details[open] button', { hasText: 'watch' }).click()
    await page.locator('.caption', { hasText: '✕ Failed' }).waitFor()
    await page.click('text=‹ lab')
    await page.click('.cm-content')
    await page.keyboard.press('Control+a')
    await page.keyboard.insertText(await solutionOf('deliver-once', 'solution'))
    await page.reload()
    await idle()
    expect(await grade()).toBe('100 of 100 points')
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      page.click('text=download deliver.ts'),
    ])
    await download.saveAs(join(folder, download.suggestedFilename()))
    expect(await pointsOf('deliver-once', 'deliver.ts')).toBe('100 of 100 points')
  })

  it('shows the code, the output and the waiting calls of a solution beside its run', async () => {
    await open('labs.html#/labs/circuit-breaker')
    const first = readFileSync(`${root}labs/circuit-breaker/shop.ts`, 'utf8')
    await grade(first.replace(/^ +serve\(.*\{$/m, "$& console.log('<i>serving</i>', { n: 1 });"))
    expect(await page.innerText('details[open] pre')).toMatch(/^\d+ ms {2}n1 {2}<i>serving<\/i> \{ n: 1 \}/)
    await page.locator('details[open] button', { hasText: 'watch' }).click()
    await page.locator('.output button').last().click()
    expect(await page.innerText('.inspector .printed')).toContain('prints <i>serving</i> { n: 1 }')
    expect(await page.locator('.line.effect').first().innerText()).toContain("console.log('<i>serving</i>'")
    expect(await page.innerText('.inspector .fields')).toMatch(/waiting\.\S+\s+a function/)
    const place = await page.innerText('#place')
    await page.getByRole('button', { name: 'the last change of waiting' }).first().click()
    expect(await page.innerText('#place')).not.toBe(place)
  })

  it('ends an endless loop, and names a syntax error and a forbidden import', async () => {
    await open('labs.html#/labs/raft-elections')
    expect(await grade('export class Raft { start() { for (;;); } }')).toBe('0 of 100 points')
    expect(await page.innerText('details[open]')).toContain('endless loop')
    expect(await grade('export class Raft {\n start( }')).toMatch(/^Line 3: This \( is never closed/)
    expect(await grade("export { Raft } from 'seedbed/protocols/raft'")).toContain('the lab allows seedbed,')
    await open('labs.html#/labs/raft-store')
    expect(await page.innerText('.cm-content')).toContain('seedbed/protocols/raft')
  })

  describeLabPage({
    browser: () => browser,
    address: () => server.address,
    write,
    publish: async (outline) => {
      write({ 'small.md': outline })
      return (await publish('small', 'small.md')).page
    },
  })

  // The self-test of each lab shows that the command gives all points to its solution.
  it.each(labs)('gives all points to the solution of %s', async (lab) => {
    await openLab(lab)
    expect(await grade(await solutionOf(lab, 'solution'))).toBe('100 of 100 points')
  })

  // All labs share the code that counts lost points. These judge a check, a single server and a cluster.
  it.each(['bug-hunt', 'circuit-breaker', 'raft-elections'])(
    'gives the points of the command for a mistake of %s',
    async (lab) => {
      await openLab(lab)
      const text = await solutionOf(lab, 'mistake')
      write({ 'mistake/mine.js': text })
      const [shown, printed] = await Promise.all([grade(text), pointsOf(lab, 'mistake/mine.js')])
      expect(shown).toBe(printed)
      expect(shown).not.toBe('100 of 100 points')
      expect(await page.innerText('.sheet')).not.toContain('provisional')
    },
  )
})

/** Returns the solution or the first mistake of the staff as one file. */
async function solutionOf(name: string, kind: 'solution' | 'mistake') {
  const lab = ((await import(`${root}labs/${name}/lab.ts`)) as { default: Lab }).default
  const server = kind === 'solution' ? 'staff.solution' : 'Object.values(staff.mistakes)[0].server'
  const contents = `import staff from './staff/mistakes'\nexport const ${lab.solution} = ${server}`
  const stdin = { contents, resolveDir: `${root}labs/${name}` }
  return buildSync({
    stdin,
    bundle: true,
    format: 'esm',
    packages: 'external',
    tsconfigRaw: {},
    write: false,
  }).outputFiles[0].text
}
