import { Command } from 'commander'
import { InputError, formatValue } from '../../../engine/input/index.js'
import { PARALLEL, TEST_DEFAULTS } from '../../../hosting/go/tests/parameters.js'
import { MAX_WORKERS } from '../../../tools/campaign/threads/engine-settings.js'
import { FAILURES } from '../../../tools/files/reference.js'
import type { Exit } from '../../../tools/cli/exit-code.js'
import { durationParser, keyValueParser, integerParser } from '../../../tools/cli/options.js'
import type { GoTestArguments } from './test-packages.js'
import { createCampaignOption } from '../../../tools/cli/campaign-options.js'

const SEEDS = 20

const help = `
Runs each test in virtual time, once for each seed. Seed 0 has no delays, and measures the program's timers. The other seeds
delay goroutines before and after locks and channel operations. Go's own flags may have one hyphen, as in go test.

Examples:
  seedbed go test ./raft -run 3A                   ${SEEDS} seeds of each test with 3A in its name
  seedbed go test ./raft -run 3D --seeds 200
  seedbed go test ./raft -run Backup --seed 17 -v  one seed, with its whole log
  seedbed go test ./... -short --budget 10m --junit tests.xml

Exit codes:
  0  passed
  1  a test failed
  2  wrong usage or input, or no test matches
  3  undecided: a test has used up its steps or assumes a faster machine, or all tests were skipped`

/** The flags of `go test` that are followed by a value, and those that are not. */
const [WITH_VALUE, SWITCHES] = [/^(run|skip|list|timeout|count|tags|parallel)$/, /^(v|short|failfast)$/]

/** Flags of `go test` that have no meaning here, and what to do instead. */
const REFUSED: readonly (readonly [RegExp, string])[] = [
  [/^(race|msan|asan)$/, 'Go has no such detector for WebAssembly; run go test with it as well'],
  [/^bench/, 'virtual time says nothing about speed; run benchmarks with go test'],
  [/^(cover|fuzz)|profile|^(trace|outputdir|artifacts|fullpath)$/, 'use it with go test'],
  [
    /^cpu$/,
    'each run has one thread, and its seed decides the order of goroutines; --seeds tries more orders',
  ],
  [/^vet$/, 'it never runs go vet; leave the flag out'],
  [/^p$/, '--workers sets the number of runs at a time'],
  [
    /^(mod|modfile|modcacherw|(asm|gc|ld)flags|pgo)$/,
    'give it to Go in the variable GOFLAGS, also for a replay',
  ],
  [/^C$/, 'change to the folder first'],
  [
    /^([acnox]|work|(tool)?exec|overlay|trimpath|build(vcs|mode)|compiler|gccgoflags|installsuffix|linkshared|pkgdir)$/,
    'seedbed decides how the tests are built and started; leave the flag out',
  ],
  [/^json$/, "--json prints the result in seedbed's own format"],
  [/^shuffle$/, 'each test runs in a program of its own, so their order has no effect'],
]

/** Rewrites the flags of `go test` in a command line of `seedbed go test` as options with two hyphens. */
export function withGoFlags(args: readonly string[]): string[] {
  if (args[0] !== 'go' || args[1] !== 'test') return [...args]
  const result: string[] = []
  for (let i = 0; i < args.length; i++) {
    const [, hyphens, name = '', value] = /^(--?)(?:test\.)?([a-z]+|C)(?:=(.*))?$/s.exec(args[i]) ?? []
    if (name === 'args') return [...result, `--args=${JSON.stringify(args.slice(i + 1))}`]
    if (WITH_VALUE.test(name)) {
      const text = value ?? args[++i]
      result.push(text === undefined ? `--${name}` : `--${name}=${text}`)
    } else if (SWITCHES.test(name)) result.push(...switchOf(name, value))
    else if (hyphens === '-' && name !== 'h') refuse(name)
    else result.push(args[i])
  }
  return result
}

function switchOf(name: string, value = 'true'): string[] {
  if (!/^(true|false)$/.test(value))
    throw new InputError(`-${name}`, `${formatValue(value)} is neither true nor false`)
  return value === 'true' ? [name === 'v' ? '-v' : `--${name}`] : []
}

function refuse(name: string): never {
  const [, advice = "seedbed's own options have two hyphens, and flags of the tests follow -args"] =
    REFUSED.find(([names]) => names.test(name)) ?? []
  throw new InputError(`-${name}`, `seedbed go test does not have this flag: ${advice}`)
}

const UNITS: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 }
const DAY = 86_400_000

/** Parses a duration in Go's form, such as `1m30s`. Returns ms. Go takes 0 for no limit. */
function timeout(text: string): number {
  const parts = /^(\d+(\.\d+)?(ms|s|m|h))+$/.test(text) ? [...text.matchAll(/([\d.]+)([a-z]+)/g)] : undefined
  const ms =
    text === '0' ? 0 : parts?.reduce((sum, [, amount, unit]) => sum + Number(amount) * UNITS[unit], 0)
  if (ms !== undefined && ms <= DAY) return Math.ceil(ms) || DAY
  throw new InputError('-timeout', `${formatValue(text)} is not a duration such as 30s or 1m30s, at most 24h`)
}

export function goCommand(done: (exit: Exit) => void): Command {
  const test = new Command('test')
    .description('run unmodified Go tests in virtual time, with many seeds')
    .argument('[packages...]', 'packages as for go test, such as ./raft or ./... (default: this folder)')
    .option('--run <regexp>', 'run only these tests, as in go test')
    .option('--skip <regexp>', 'leave out these tests, as in go test')
    .option('--list <regexp>', 'print the names of these tests, and run none')
    .option('-v, --verbose', 'print the whole log of a failure, and of a single seed')
    .option('--short', 'as in go test')
    .option(
      '--parallel <n>',
      `the most tests with t.Parallel that run at a time (default: ${PARALLEL})`,
      integerParser('-parallel', 1, 1_000),
    )
    .option('--tags <list>', 'build tags, as in go test')
    .option('--timeout <time>', 'the limit of virtual time for each run (default: 10m)', timeout)
    .option('--failfast', 'start no further runs after a test has failed')
    .option('--count <n>', 'above 1, the same as --seeds', integerParser('-count', 1, 1e9))
    .option('--args <flags>', 'pass the rest of the command line to the tests')
    .option(
      '--env <name=value>',
      'a variable for the tests; may be given several times',
      keyValueParser('--env'),
    )
    .option(
      '--seeds <n>',
      `number of seeds for each test (default: as many as --budget allows, else ${SEEDS})`,
      integerParser('--seeds', 1, 1e9),
    )
    .option('--seed <n>', 'run only this seed', integerParser('--seed', 0, 1e15))
    .option('--from <n>', 'the first seed (default: 0)', integerParser('--from', 0, 1e15))
    .option('--shard <i/n>', 'run only one of n parts of the seeds, such as 2/5')
    .option(
      '--workers <n>',
      'number of threads (default: up to 4)',
      integerParser('--workers', 1, MAX_WORKERS),
    )
    .option(
      '--budget <time>',
      'start no seed after this time, such as 5m; the tests take turns',
      durationParser('--budget'),
    )
    .option('--no-bail', "continue after a test's first seed that does not pass")
    .option(
      '--steps <billions>',
      `the work after which a run is undecided (default: ${TEST_DEFAULTS.steps})`,
      integerParser('--steps', 1, 10_000),
    )
    .option(
      '--longest-delay <ms>',
      "the longest delay of a goroutine (default: six periods of the program's timers)",
      integerParser('--longest-delay', 0, 60_000),
    )
    .option('--spare <regexp>', 'further files without delays')
    .option('--delay-in <regexp>', 'further files with delays, such as those of a tester')
    .addOption(createCampaignOption('shrink'))
    .addOption(
      createCampaignOption(
        'shrinkFor',
        'time limit for shrinking each failure, such as 30s (default: a limit of work)',
      ),
    )
    .option('--out <folder>', 'the folder for failure files', FAILURES)
    .option('--junit <file>', 'write the result as JUnit XML')
    .option('--json', 'print one JSON object')
    .addHelpText('after', help)
    .action(async (packages: string[], options: GoTestArguments) => {
      const { testPackages } = await import('./test-packages.js')
      done(await testPackages(packages, options, SEEDS))
    })
  return new Command('go')
    .description('run unmodified Go tests in virtual time, with many seeds: seedbed go test')
    .helpCommand(false)
    .addCommand(test)
}
