// @module-tag long
import { spawnSync } from 'node:child_process'
import { cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { seedbed, warm } from './command.js'
import { UserProject } from './user-project.js'

/** A scenario of fixtures/verdicts, its verdict, the kind of its first reason, and its number of seeds. */
type Row = readonly [name: string, verdict: string, kind?: string, seeds?: number]

const protocols: Row[] = [
  ['correct', 'pass'],
  ['retry-loop', 'pass'],
  ['harmless-cache', 'pass'],
  ['state-in-one-shard', 'pass'],
  ['rare-violation', 'fail', 'violation'],
  ['uncaught-error', 'fail', 'violation'],
  ['real-clock', 'fail', 'violation'],
  ['violation-after-undecided', 'fail', 'violation'],
  ['shared-map', 'fail', 'violation'],
  ['unreached-state', 'fail', 'unreached-state'],
  ['undecided-check', 'undecided', 'undecided-run'],
  ['too-many-events', 'undecided', 'undecided-run'],
  ['hidden-counter', 'undecided', 'undecided-run'],
  ['outliving-set', 'undecided', 'undecided-run'],
]
const programs: Row[] = [
  ['working', 'pass', undefined, 2],
  ['optional', 'pass', undefined, 2],
  ['accepted', 'pass'],
  ['broken', 'fail', 'violation', 2],
  ['outage', 'fail', 'outage'],
  ['locked', 'undecided', 'undecided-run', 2],
  ['mailless', 'undecided', 'idle-check', 2],
  ['migrating', 'undecided', 'unreached-database', 2],
]

const project = new UserProject()
afterAll(() => rmSync(project.folder, { recursive: true, force: true }))
/** These scenarios change variables of their module, so each command needs a process of its own. */
const WITH_STATE = ['harmless-cache', 'shared-map', 'hidden-counter', 'outliving-set']
const run = (args: string) =>
  (WITH_STATE.some((name) => args.includes(name)) ? seedbed : warm)(
    ['run', ...args.split(' ')],
    project.folder,
  )
const OF_EXIT = ['pass', 'fail', 'invalid input', 'undecided']
const hasJest = spawnSync('jest', ['--version']).status === 0

beforeAll(async () => {
  cpSync(join(import.meta.dirname, 'fixtures/verdicts'), project.folder, { recursive: true })
  await run('programs.mjs#accepted --accept --no-shrink --workers 1')
})

describe.each([
  ['protocols.cjs', protocols],
  ['programs.mjs', programs],
])('the scenarios of %s get one verdict', (file, rows) => {
  it.for(rows)(
    'from the exit code, JSON, JUnit, HTML and the shards: %s',
    async ([name, verdict, kind, seeds = 100]) => {
      const args = `${file}#${name} --seeds ${seeds} --no-shrink --workers 1`
      const { code, stdout } = await run(`${args} --json --junit ${name}.xml --report ${name}.html`)
      const json = JSON.parse(stdout)
      const element = /<testcase [^>]*><(\w+)/.exec(project.read(`${name}.xml`))?.[1]
      const shards = [await run(`${args} --shard 1/2`), await run(`${args} --shard 2/2`)]
      expect({
        exit: OF_EXIT[code],
        json: json.verdict,
        junit: element === undefined ? 'pass' : { failure: 'fail', error: 'undecided' }[element],
        html: /<h1>.*?class="verdict (\w+)"/.exec(project.read(`${name}.html`))![1],
        shards: OF_EXIT[[2, 1, 3, 0].find((worst) => shards.some(({ code }) => code === worst))!],
        kind: json.verdictReasons[0]?.kind,
      }).toEqual({ exit: verdict, json: verdict, junit: verdict, html: verdict, shards: verdict, kind })
    },
  )

  // The command needs a hundred seeds for outages, and a test has an option for them.
  const options = rows.map(([name, , , seeds]) => [
    name,
    rows === programs ? { seeds: 2, outages: seeds === undefined } : { seeds: 100 },
  ])
  const each = `for (const [name, options] of ${JSON.stringify(options)})`
  const isCommonJs = file.endsWith('.cjs')
  const imported = `import ${isCommonJs ? 'all' : '* as all'} from './${file}'`
  const asserting = `${each} test(name, () => assertPasses(all[name], { ...options, shrink: 0, report: false }), 600000)`
  const fromModule = `${imported}\nimport { assertPasses } from 'seedbed/test'\n${asserting}`
  const expected = Object.fromEntries(rows.map(([name, verdict]) => [name, verdict]))

  /** Returns the verdict that the first line of a test's message states. */
  const verdictIn = (name: string, text: string) => {
    const words = new RegExp(`(?<![\\w-])${name} (is undecided|violates|fails)`).exec(text)?.[1]
    return words === undefined ? text : words === 'is undecided' ? 'undecided' : 'fail'
  }
  const verdictsIn = (report: string) => {
    const [{ assertionResults, message }] = JSON.parse(project.read(report)).testResults
    expect(assertionResults, message).not.toEqual([])
    return Object.fromEntries(
      assertionResults.map(({ title, status, failureMessages }: any) => [
        title,
        status === 'passed' ? 'pass' : verdictIn(title, failureMessages[0]),
      ]),
    )
  }

  it('from simTest in vitest', async () => {
    const test = `vitest-${file}.test.js`
    project.write(
      test,
      `${imported}\nimport { simTest } from 'seedbed/vitest'\n${each} simTest(all[name], options)`,
    )
    await project.shell(`node_modules/.bin/vitest run ${test} --reporter json --outputFile ${test}.json`)
    expect(verdictsIn(`${test}.json`)).toEqual(expected)
  })

  it('from assertPasses in jest', async ({ skip }) => {
    if (!hasJest) skip('jest is not in PATH')
    const test = `jest.test.${isCommonJs ? 'cjs' : 'mjs'}`
    const required = `const all = require('./${file}')\nconst { assertPasses } = require('seedbed/test')`
    project.write(test, isCommonJs ? `${required}\n${asserting}` : fromModule)
    await project.shell(`jest ${test} --json --outputFile ${test}.json`, {
      NODE_OPTIONS: isCommonJs ? '' : '--experimental-vm-modules',
    })
    expect(verdictsIn(`${test}.json`)).toEqual(expected)
  })

  it('from assertPasses in node:test', async () => {
    project.write(`node-${file}.js`, `import test from 'node:test'\n${fromModule}`)
    const { text } = await project.shell(`node --test --test-reporter tap node-${file}.js`)
    const ends = [...text.matchAll(/^(ok|not ok) \d+ - (.*)$/gm)]
    expect(
      Object.fromEntries(ends.map(([, end, name]) => [name, end === 'ok' ? 'pass' : verdictIn(name, text)])),
    ).toEqual(expected)
  })

  it('from judgeCampaign', async () => {
    project.write(
      'library.js',
      `${imported}\nimport { judgeCampaign } from 'seedbed/campaign'
${each} {
  const { verdict, reasons, findings } = await judgeCampaign(all[name], { ...options, shrink: 0 })
  console.log(name, verdict, reasons[0]?.kind, findings.some(({ accepted }) => !accepted))
}`,
    )
    const lines = rows.map(
      ([name, verdict, kind]) => `${name} ${verdict} ${kind} ${kind === 'violation' || kind === 'outage'}\n`,
    )
    expect((await project.shell('node library.js')).text).toBe(lines.join(''))
  })
})
