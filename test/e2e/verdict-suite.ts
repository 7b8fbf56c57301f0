// Tests that each way to run a campaign gives the same verdict.
import { spawnSync } from 'node:child_process'
import { cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { warm } from './command.js'
import { UserProject } from './user-project.js'

/** The ways to start a campaign from code. They share its implementation, so a scenario needs only those that could treat it differently. */
type Caller = 'vitest' | 'jest' | 'node:test' | 'judgeCampaign'

/** A scenario of fixtures/verdicts. */
export interface Row {
  readonly name: string
  readonly verdict: 'pass' | 'fail' | 'undecided'
  /** The kind of its first reason. */
  readonly kind?: string
  readonly seeds: number
  /** The ways in which it runs besides the command. */
  readonly callers: readonly [Caller, ...Caller[]]
  /** Whether it changes variables of its module, so that each command needs its own copy of the file. */
  readonly hasState?: true
  /** Whether it needs the standard outages. The command runs them from a hundred seeds on, and code has an option for them. */
  readonly outages?: true
  /** Whether the causes of its failures are accepted first. */
  readonly accept?: true
}

const OF_EXIT = ['pass', 'fail', 'invalid input', 'undecided']

/** Returns the verdict that the first line of a test's message states. */
function verdictIn(name: string, text: string): string {
  const words = new RegExp(`(?<![\\w-])${name} (is undecided|violates|fails)`).exec(text)?.[1]
  return words === undefined ? text : words === 'is undecided' ? 'undecided' : 'fail'
}

/** Returns the verdicts in a JSON report of vitest or jest. */
function verdictsIn(report: string): Record<string, string> {
  const [{ assertionResults, message }] = JSON.parse(report).testResults
  expect(assertionResults, message).not.toEqual([])
  return Object.fromEntries(
    assertionResults.map(({ title, status, failureMessages }: any) => [
      title,
      status === 'passed' ? 'pass' : verdictIn(title, failureMessages[0]),
    ]),
  )
}

/**
 * Defines the tests for the scenarios of a file in fixtures/verdicts.
 *
 */
export function verdictSuite(file: string, rows: readonly Row[]): void {
  const project = new UserProject()
  afterAll(() => rmSync(project.folder, { recursive: true, force: true }))
  cpSync(join(import.meta.dirname, 'fixtures/verdicts'), project.folder, { recursive: true })

  const accepted = new Set<Row>()
  async function prepare(row: Row): Promise<void> {
    if (!row.accept || accepted.has(row)) return
    accepted.add(row)
    await run(row, '--accept')
  }

  let copies = 0
  function run({ name, seeds, hasState, outages }: Row, options: string) {
    const own = hasState ? `${++copies}-${file}` : file
    if (hasState) project.write(own, project.read(file))
    const args = `run ${own}#${name} --seeds ${outages ? 100 : seeds} --no-shrink --workers 1 ${options}`
    return warm(args.split(' '), project.folder)
  }

  describe(`the scenarios of ${file} get one verdict`, () => {
    for (const row of rows) {
      const { name, verdict, kind } = row
      const title = `from the exit code, JSON, JUnit, HTML and the shards: ${name}`
      it(title, async () => {
        await prepare(row)
        const { code, stdout } = await run(row, `--json --junit ${name}.xml --report ${name}.html`)
        const json = JSON.parse(stdout)
        const element = /<testcase [^>]*><(\w+)/.exec(project.read(`${name}.xml`))?.[1]
        const shards = [await run(row, '--shard 1/2'), await run(row, '--shard 2/2')]
        expect({
          exit: OF_EXIT[code],
          json: json.verdict,
          junit: element === undefined ? 'pass' : { failure: 'fail', error: 'undecided' }[element],
          html: /<h1>.*?class="verdict (\w+)"/.exec(project.read(`${name}.html`))![1],
          shards: OF_EXIT[[2, 1, 3, 0].find((worst) => shards.some(({ code }) => code === worst))!],
          kind: json.verdictReasons[0]?.kind,
        }).toEqual({ exit: verdict, json: verdict, junit: verdict, html: verdict, shards: verdict, kind })
      })
    }

    /** Returns the rows of a caller, their verdicts by name, and the head of a loop over their names and options. */
    async function casesOf(caller: Caller) {
      const own = rows.filter(({ callers }) => callers.includes(caller))
      expect(new Set(own.map(({ verdict }) => verdict)).size, `${caller} needs each verdict`).toBe(3)
      for (const row of own) await prepare(row)
      const options = own.map(({ name, seeds, outages }) => [name, { seeds, outages, shrink: 0 }])
      return {
        own,
        expected: Object.fromEntries(own.map(({ name, verdict }) => [name, verdict])),
        each: `for (const [name, options] of ${JSON.stringify(options)})`,
      }
    }
    const isCommonJs = file.endsWith('.cjs')
    const imported = `import ${isCommonJs ? 'all' : '* as all'} from './${file}'`
    const fromModule = `${imported}\nimport { assertPasses } from 'seedbed/test'`
    const asserting = `test(name, () => assertPasses(all[name], { ...options, report: false }), 600000)`

    it('from simTest in vitest', async () => {
      const { each, expected } = await casesOf('vitest')
      const test = 'vitest.test.js'
      project.write(
        test,
        `${imported}\nimport { simTest } from 'seedbed/vitest'\n${each} simTest(all[name], options)`,
      )
      await project.shell(`node_modules/.bin/vitest run ${test} --reporter json --outputFile ${test}.json`)
      expect(verdictsIn(project.read(`${test}.json`))).toEqual(expected)
    })

    it('from assertPasses in jest', async ({ skip }) => {
      if (spawnSync('jest', ['--version']).status !== 0) skip('jest is not in PATH')
      const { each, expected } = await casesOf('jest')
      const test = `jest.test.${isCommonJs ? 'cjs' : 'mjs'}`
      const required = `const all = require('./${file}')\nconst { assertPasses } = require('seedbed/test')`
      project.write(test, `${isCommonJs ? required : fromModule}\n${each} ${asserting}`)
      await project.shell(`jest ${test} --json --outputFile ${test}.json`, {
        NODE_OPTIONS: isCommonJs ? '' : '--experimental-vm-modules',
      })
      expect(verdictsIn(project.read(`${test}.json`))).toEqual(expected)
    })

    it('from assertPasses in node:test', async () => {
      const { each, expected } = await casesOf('node:test')
      project.write('node-test.js', `import test from 'node:test'\n${fromModule}\n${each} ${asserting}`)
      const { text } = await project.shell('node --test --test-reporter tap node-test.js')
      const ends = [...text.matchAll(/^(ok|not ok) \d+ - (.*)$/gm)]
      expect(
        Object.fromEntries(
          ends.map(([, end, name]) => [name, end === 'ok' ? 'pass' : verdictIn(name, text)]),
        ),
      ).toEqual(expected)
    })

    it('from judgeCampaign', async () => {
      const { own, each } = await casesOf('judgeCampaign')
      project.write(
        'library.js',
        `${imported}\nimport { judgeCampaign } from 'seedbed/campaign'
${each} {
  const { verdict, reasons, findings } = await judgeCampaign(all[name], options)
  console.log(name, verdict, reasons[0]?.kind, findings.some(({ accepted }) => !accepted))
}`,
      )
      const lines = own.map(
        ({ name, verdict, kind }) =>
          `${name} ${verdict} ${kind} ${kind === 'violation' || kind === 'outage'}\n`,
      )
      expect((await project.shell('node library.js')).text).toBe(lines.join(''))
    })
  })
}
