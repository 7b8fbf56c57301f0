/**
 * Writes every command that a message advises. `test/e2e/services/advice.test.ts` executes each of them, and
 * `test/advised-commands.test.ts` fails if another module writes one. Paths are relative to the user's folder.
 */
import { findRunnerLauncher, findSeedbedLauncher } from './launcher.js'
import { quoted, quotedPath, quotedPattern } from './quoted.js'

type Value = string | number | boolean
type Values = Readonly<Record<string, Value>>

/** The HTML report that a command writes. */
export interface ReportOptions {
  readonly report?: string | undefined
  /** Whether the report contains source code. Default: true. */
  readonly source?: boolean | undefined
}

interface RunOptions extends ReportOptions {
  readonly seed?: number | 'SEED'
  readonly parameters?: Values
  readonly mutant?: string | undefined
  readonly strategy?: string | undefined
}

interface ReplayOptions extends ReportOptions {
  readonly nearby?: boolean
  readonly withoutMutant?: boolean
}

interface LabOptions {
  readonly solution?: string
  readonly secret?: string | undefined
  readonly only?: string
  readonly watch?: boolean
}

export interface MaelstromOptions extends ReportOptions {
  readonly seed?: number
  /** The options of the command, by their names. */
  readonly options?: Values
  /** The arguments of the program. */
  readonly args?: readonly string[]
}

const seedbed = (...words: (string | false | undefined | readonly string[])[]): string =>
  [findSeedbedLauncher(), ...words.flat()].filter(Boolean).join(' ')

const option = (name: string, value: Value | undefined): string | undefined =>
  value === undefined ? undefined : `--${name} ${quoted(String(value))}`

const setOptions = (parameters: Values = {}): string[] =>
  Object.entries(parameters).map(([key, value]) => option('set', `${key}=${value}`)!)

const reportOptions = ({ report, source }: ReportOptions): string | undefined =>
  report && `--report ${quotedPath(report)}${source === false ? ' --no-source' : ''}`

const RUNNER_ARGUMENTS = { vitest: ' run', jest: ' --runTestsByPath', node: '' }

export const advise = {
  run: (scenario: string, options: RunOptions = {}): string =>
    seedbed(
      `run ${quotedPath(scenario)}`,
      option('seed', options.seed),
      setOptions(options.parameters),
      option('mutant', options.mutant),
      options.strategy !== 'portfolio' && option('strategy', options.strategy),
      reportOptions(options),
    ),

  replay: (file: string, options: ReplayOptions = {}): string =>
    seedbed(
      `replay ${quotedPath(file)}`,
      options.nearby && '--nearby',
      options.withoutMutant && '--without-mutant',
      reportOptions(options),
    ),

  shrink: (file: string, runs?: number): string =>
    seedbed(`shrink ${quotedPath(file)}`, option('runs', runs)),

  adopt: (file: string): string => seedbed(`adopt ${quotedPath(file)}`),

  check: (history: string, model: string): string =>
    seedbed(`check ${quotedPath(history)}`, option('model', model)),

  labInit: (lab: string): string => seedbed(`lab init ${quotedPath(lab)}`),

  lab: (lab: string, { solution, secret, only, watch }: LabOptions): string =>
    seedbed(
      `lab ${quotedPath(lab)}`,
      solution && quotedPath(solution),
      option('seeds-from', secret),
      option('only', only),
      watch && '--watch',
    ),

  init: (scenario?: string): string => seedbed('init', scenario && quotedPath(scenario)),

  races: (scenario: string, parameters?: Values): string =>
    seedbed(`races ${quotedPath(scenario)}`, setOptions(parameters)),

  /** The script that sends the requests of a race to real instances. */
  raceScript: (file: string, addresses: readonly string[]): string =>
    ['node', quotedPath(file), ...addresses].join(' '),

  maelstrom: (program: string, workload: string, more: MaelstromOptions = {}): string =>
    seedbed(
      `maelstrom ${quotedPath(program)} -w ${workload}`,
      Object.entries(more.options ?? {}).map(([name, value]) => option(name, value)!),
      option('seed', more.seed),
      reportOptions(more),
      more.args?.length ? ['--', ...more.args.map((word) => quoted(word))] : [],
    ),

  goTest: (folder: string, search?: { readonly run: string; readonly seeds: number }): string =>
    seedbed(`go test ${quotedPath(folder)}`, search && `-run ${quoted(search.run)} --seeds ${search.seeds}`),

  /** Runs a test file with one seed, in a POSIX shell. */
  testSeed: (runner: keyof typeof RUNNER_ARGUMENTS, file: string, seed: number): string =>
    `SEEDBED_SEED=${seed} ${findRunnerLauncher(runner)}${RUNNER_ARGUMENTS[runner]} ${quotedPath(file)}`,

  /**
   * Runs one test of vitest. On Windows it omits `SEEDBED_REPLAY=…`, because its shells have no common syntax for that.
   * The failure still recurs there, because stored failures run first.
   */
  vitest(file: string, names: readonly string[], failure: string | undefined): string {
    const command = `${findRunnerLauncher('vitest')} run ${quotedPath(file)} -t ${quotedPattern(names)}`
    return failure === undefined || process.platform === 'win32'
      ? command
      : `SEEDBED_REPLAY=${quotedPath(failure)} ${command}`
  },
}
