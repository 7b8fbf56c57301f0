/** The scenario of `seedbed go test`: one test of a Go package on one node. */
import { existsSync, realpathSync } from 'node:fs'
import path from 'node:path'
import type { Check, CheckResult } from '../../checks/check/index.js'
import { smokeTest } from '../runs/smoke/expectations.js'
import { GO_TEST } from '../../engine/faults/kinds/settings.js'
import { InputError, invalidValue, formatValue } from '../../engine/input/index.js'
import type { HostEnv } from '../../engine/kernel/index.js'
import { scenario, type Scenario, type ScenarioOptions, services } from '../../runs/scenario/index.js'
import { withNeighbours } from '../machine/addresses.js'
import { Program, type Running } from '../machine/program.js'
import { loadGo } from '../go/load.js'
import { isOwn } from '../go/panics.js'
import { Commands } from '../go/processes/commands.js'
import { testProcess } from '../go/processes/process.js'
import { projectOfGo, stampOf } from '../go/sources.js'
import { TEST_DEFAULTS, type TestParameters } from '../go/tests/parameters.js'
import { Go } from '../go/toolchain.js'
import { TestRun } from '../go/tests/test-run.js'
import { hosting } from '../plug-in.js'

/**
 * Returns the scenario that runs one test of the package in this folder. The failure files of `seedbed go test` refer to it.
 *
 * @public
 */
export function goTestScenario(folder: string): Scenario {
  if (stampOf(folder) === '') throw new InputError('', `there is no folder ${folder}`)
  const words =
    path
      .basename(folder)
      .toLowerCase()
      .match(/[a-z0-9]+/g) ?? []
  return scenario({
    name: ['go-test', ...words].join('-'),
    parameters: TEST_DEFAULTS,
    build: (given: TestParameters) => partsOf(folder, given),
  })
}

/**
 * Returns the packages that patterns such as `./...` name in a folder, and whether they have tests.
 *
 * @throws InputError for a package that does not exist
 * @internal
 */
export function goTestPackages(
  folder: string,
  patterns: readonly string[],
  tags: string,
): { readonly name: string; readonly folder: string; readonly hasTests: boolean }[] {
  return new Go('', folder, { tags }).packagesOf(patterns.map(withoutLinks)).map((found) => {
    const { Dir, ImportPath, Error, TestGoFiles, XTestGoFiles } = found
    const hasTests = TestGoFiles !== undefined || XTestGoFiles !== undefined
    // Other errors are reported by the build, with advice.
    if (Dir === undefined || (Error !== undefined && !hasTests && found.Name === undefined))
      throw new InputError('package', Error?.Err ?? `Go does not find ${formatValue(ImportPath)}`)
    return { name: ImportPath, folder: Dir, hasTests }
  })
}

/** Resolves the links in an absolute pattern. Go compares it with the working directory, which has none. */
function withoutLinks(pattern: string): string {
  const parent = path.dirname(pattern)
  if (!path.isAbsolute(pattern) || parent === pattern) return pattern
  if (!pattern.includes('...') && existsSync(pattern)) return realpathSync(pattern)
  return path.join(withoutLinks(parent), path.basename(pattern))
}

function partsOf(folder: string, given: TestParameters): ScenarioOptions {
  const { run, tags, timeout, period, longest } = given
  const module = loadGo('', folder, { tags, shared: given.shared === 1, processes: given.processes === 1 })
  const commands = new Commands(folder, module, tags)
  const spared = patternOf('spare', given.spare)
  const added = patternOf('delay-in', given['delay-in'])
  const isDelayed = (file: string, code: typeof module): boolean =>
    !spared.test(file) &&
    (code.tested!.includes(file) || (added.test(file) && isOwn(code, { name: '', file, line: 0 })))
  const options = {
    period,
    longest,
    most: given.delays,
    pause: given.pause,
    stall: given.stall,
    stallAfter: given['stall-after'],
    release: given.release,
    tasks: textsIn('tasks', given.tasks),
    steps: given.steps * 1e9,
    isDelayed,
    folder: path.basename(folder),
  }
  const program: Running = {
    file: folder,
    cwd: folder,
    project: projectOfGo(folder),
    args: ['-test.v', `-test.run=${run}`, `-test.timeout=${timeout}ms`, ...textsIn('args', given.args)],
    env: {
      // Go's usual setting collects garbage after every 4 MB.
      GOGC: '400',
      ...Object.fromEntries(
        textsIn('env', given.env).map((text) => text.split(/=(.*)/s, 2) as [string, string]),
      ),
    },
    restartAfter: Infinity,
    mayFail: true,
    runtime: (machine, running) =>
      testProcess(machine, running, new TestRun(machine, module, options), commands),
  }
  return {
    servers: services(withNeighbours({ test: hosting((env: HostEnv) => new Program(env, program)) })),
    // The test program ends itself at its time limit, and prints its goroutines.
    duration: timeout + 60_000,
    // The steps limit the run.
    limits: { events: Number.MAX_SAFE_INTEGER },
    defaultChecks: false,
    checks: [testPasses, smokeTest({ skip: true })],
  }
}

const testPasses: Check = {
  name: GO_TEST.check,
  monitor() {
    let test: TestRun | undefined
    return {
      kinds: ['seedbed/ended'],
      noted: ({ process }) => void (test = (process as Program).exports as TestRun),
      end: (): CheckResult => test?.result ?? { verdict: 'undecided', reason: 'the test has not ended' },
    }
  },
}

function patternOf(field: string, text: string): RegExp {
  try {
    return new RegExp(text || '^$')
  } catch {
    throw invalidValue(`--${field}`, 'a regular expression', text)
  }
}

function textsIn(field: string, json: string): string[] {
  try {
    const list: unknown = JSON.parse(json)
    if (Array.isArray(list) && list.every((one) => typeof one === 'string')) return list
  } catch {
    // The error follows.
  }
  throw invalidValue(field, 'a JSON array of strings', json)
}
