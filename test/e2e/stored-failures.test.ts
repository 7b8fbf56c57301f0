import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { root } from '../../scripts/entries.mjs'
import { lacksUnix } from '../host.js'
import { warm } from './command.js'
import { attachDebugger } from './debugger.js'
import { UserProject } from './user-project.js'

const project = new UserProject()
afterAll(() => rmSync(project.folder, { recursive: true, force: true }))
const seedbed = (args: string) => project.shell(`node_modules/.bin/seedbed ${args}`)

const PAY = /```typescript\n(.*?)```/s.exec(readFileSync(`${root}docs/tutorials/failure.md`, 'utf8'))![1]
const IMPORTS =
  "import { describe, test } from 'vitest'\nimport { simTest } from 'seedbed/vitest'\nimport pay from './pay.js'\n"
const FAILURE = 'seedbed-failures/*.min.json'

describe.skipIf(lacksUnix('a POSIX shell'))('stored failures', () => {
  beforeAll(async () => {
    project.write('pay.ts', PAY)
    await warm(['run', 'pay.ts', '--workers', '1', '--bail'], project.folder)
  })

  it('can be adopted into a test and replayed through it, and a renamed test is reported', async () => {
    const tests =
      "test('other', () => process.exit(9))\ndescribe.each(['a', 'b'])('bank %s', () => simTest(pay))"
    project.write('pay.test.ts', IMPORTS + tests)
    expect(await seedbed(`adopt ${FAILURE} --into pay.test.ts`)).toEqual({
      code: 2,
      text: expect.stringContaining('one of "bank a pay", "bank b pay"'),
    })
    expect(existsSync(join(project.folder, 'pay.test.ts.seedbed.json'))).toBe(false)
    await seedbed(`adopt ${FAILURE} --into pay.test.ts --test 'bank b pay'`)
    const replayed = async (code: string) => {
      project.write('pay.test.ts', IMPORTS + code)
      return (await seedbed('replay pay.test.ts.seedbed.json')).text
    }
    expect(await replayed(tests)).toContain('reproduced: same digest')
    expect(await replayed(tests.replace('bank', 'banks'))).toContain(
      '"bank b pay" is not a test of pay.test.ts',
    )
  })

  it('fail a file of assertPasses if all its tests have passed, and none has taken them', async () => {
    const released = (file: string) => readFileSync(`${root}test/released/fixtures/election/${file}`, 'utf8')
    const stored = JSON.parse(released('check.mjs.seedbed.json'))
    stored.regressions[0].runner = { name: 'vitest', title: 'a former title' }
    project.write('election.mjs', released('election.mjs'))
    const head = `import { expect, test } from 'vitest'
import { scenario } from 'seedbed'
import { assertPasses } from 'seedbed/test'
import election from './election.mjs'
const other = (more) => assertPasses(scenario({ name: 'other', servers: { count: 1, process: class {} }, duration: 1, checks: [], ...more }), { seeds: 1 })
const own = () => expect(assertPasses(election, { store: false })).rejects.toThrow('found before')
`
    const files = {
      renamed: "test('a', () => other()); test('b', () => {})",
      allowed: "test('a', () => other({ untested: ['stored-test-missing:election'] }))",
      'later-test': "test('a', () => other()); test('b', own)",
      'later-call': "test('a', () => other().then(own))",
      filtered: "test.only('a', () => other()); test('b', own)",
    }
    mkdirSync(join(project.folder, 'orphans'))
    for (const [name, tests] of Object.entries(files)) {
      project.write(`orphans/${name}.test.js`, head.replace('./', '../') + tests)
      project.write(`orphans/${name}.test.js.seedbed.json`, JSON.stringify(stored))
    }
    const { text } = await project.shell(
      'node_modules/.bin/vitest run orphans --allowOnly --maxWorkers 1 --no-isolate',
    )
    expect(text.match(/FAIL .*/g), text).toEqual([expect.stringContaining('renamed.test.js')])
    expect(text).toContain('has failures of "election", which is not a test of this file')
  })

  it('keep the Buffers and the Uint8Arrays of requests, although they have crossed threads', async () => {
    project.write(
      'bytes.mjs',
      `import { callers, ensure, scenario, services } from 'seedbed'
const db = () => ({ text: '', serve({ data }) { this.text = data.toString() } })
const request = () => ({ data: Buffer.from('hi'), raw: new Uint8Array([1]) })
const checks = [ensure('no-greeting', ({ db }) => db.text !== 'hi')]
export default scenario({ name: 'bytes', servers: services({ db }), clients: callers('db', { count: 1, requests: 1, request }), duration: 100, checks })`,
    )
    await seedbed('run bytes.mjs --seeds 1 --workers 1 --no-shrink')
    const { plan } = JSON.parse(project.read('seedbed-failures/bytes-seed-0.json'))
    expect(plan.operations[0].input).toEqual({ data: '~BaGk=', raw: '~bAQ==' })
  })

  it("pause in the debugger before the step given to replay --break, and hit a handler's breakpoint once", async () => {
    const { file, violation } = JSON.parse((await seedbed(`replay ${FAILURE} --json 2>/dev/null`)).text)
    const args = [
      '--inspect-port=0',
      'node_modules/.bin/seedbed',
      'replay',
      file,
      '--break',
      `bank@${violation.at}`,
    ]
    const child = spawn(process.execPath, args, { cwd: project.folder, stdio: ['ignore', 'ignore', 'pipe'] })
    const stops = attachDebugger(child, { urlRegex: 'pay\\.ts', lineNumber: 10 })
    expect([await once(child, 'close'), stops]).toEqual([
      [1, null],
      ['beforeStep', 'serve'],
    ])
    expect((await seedbed(`replay ${FAILURE} --break 999`)).text).toContain(
      `the nearest one is bank@${violation.at}`,
    )
  })

  it('are all kept if several processes write at once, even with a stale lock file', async () => {
    project.write(
      'many.mjs',
      `import test from 'node:test'
import { ensure, scenario } from 'seedbed'
import { assertPasses } from 'seedbed/test'
const wrong = scenario({ name: 'wrong', servers: { count: 1, process: class {} }, duration: 1, checks: [ensure('never', () => false)] })
for (let i = 0; i < 10; i++) test('wrong', () => assertPasses(wrong, { name: process.env.WHO + i, shrink: 0, report: false }))`,
    )
    project.write('.many.mjs.seedbed.json.lock', '')
    const ends = await Promise.all(['a', 'b'].map((WHO) => project.shell('node many.mjs', { WHO })))
    const stored = JSON.parse(project.read('many.mjs.seedbed.json'))
    expect(stored.regressions).toHaveLength(20)
    expect(ends.map(({ text }) => text).join()).toMatch(/has failures of "[ab]0", which has not run/)
    // Each replay starts a process, so two lines of each writer stand for all.
    const regressions = stored.regressions.filter(({ test }: { test: string }) => /[ab][09]$/.test(test))
    project.write('many.mjs.seedbed.json', JSON.stringify({ ...stored, regressions }))
    const replayed = await project.shell('WHO=a node_modules/.bin/seedbed replay many.mjs.seedbed.json')
    expect([
      replayed.code,
      replayed.text.match(/reproduced/g)?.length,
      replayed.text.match(/is not a test/g)?.length,
    ]).toEqual([1, 2, 2])
  })
})
