import { resolve } from 'node:path'
import { Command, Option } from 'commander'
import { InputError, formatValue } from '../../../engine/input/index.js'
import type { Exit } from '../../../tools/cli/exit-code.js'
import { type ParsedRunOptions, createRunCommand, runScenario } from '../../../tools/cli/run/command.js'
import { DEFAULTS, FAULTS, type Given } from '../../../hosting/maelstrom/parameters.js'
import { isSettingFlag } from '../../../tools/cli/campaign-options.js'

const help = `
The program is a JavaScript or TypeScript file, the folder of a Go package, or a .wasm file. The services lin-kv, seq-kv,
lww-kv and lin-tso always run. Without --nemesis there are no faults. If all seeds pass, one more run sends all requests,
and reports the messages for each operation.

Examples:
  seedbed maelstrom ./echo.js -w echo --node-count 1 --time-limit 10
  seedbed maelstrom ./broadcast -w broadcast --node-count 5 --time-limit 20 --rate 10 --nemesis partition
  seedbed maelstrom test -w kafka --bin ./log --node-count 2 --concurrency 2n --time-limit 20 --rate 1000
  seedbed maelstrom ./counter -w g-counter --nemesis partition,duplicate,crash -- --option-of-the-program`

/** The options that set parameters: the placeholder of the value, and the description. */
const OPTIONS: Readonly<Record<Exclude<keyof Given, 'args' | 'workload'>, readonly [string, string]>> = {
  'node-count': ['n', 'number of nodes, named n0, n1, …'],
  nodes: ['names', 'names of the nodes, separated by commas (default: n1 to n5)'],
  'time-limit': ['seconds', 'virtual time during which clients send requests'],
  rate: ['n', 'requests of all clients in a second'],
  concurrency: ['n', 'number of clients; 2n means two for each node'],
  nemesis: ['faults', `faults, separated by commas: ${FAULTS.join(', ')}`],
  'nemesis-interval': ['seconds', 'mean time between the start and the end of a long partition'],
  latency: ['ms', 'mean latency between servers'],
  'latency-dist': ['name', 'its distribution: constant, uniform or exponential'],
  topology: ['name', 'neighbours for broadcast: grid, line, tree, tree2, tree3, tree4 or total'],
  availability: ['share', 'share of the requests that must succeed: total, or from 0 to 1'],
  'consistency-models': ['names', 'levels that transactions must keep, separated by commas'],
  'key-count': ['n', 'keys in use at one time, for transactions and kafka'],
  'max-txn-length': ['n', 'the most steps of a transaction'],
  'max-writes-per-key': ['n', 'mean number of writes after which a key is replaced'],
  'max-requests': ['n', 'the most requests of a seed; they come in bursts at the given rate'],
}

/** The options that it shares with `seedbed run`, besides the settings of all campaigns. */
const SHARED =
  /^--(seed|from|workers|budget|out|report|junit|stats|history|export|trace|no-shrink|verify|json)$/

const LOG = 'to see messages and the output of nodes, give --seed 0 --trace, or --report report.html'

/** Options of Maelstrom that have no meaning here, and what to do instead. */
const REFUSED: Readonly<Record<string, string>> = {
  '--log-stderr': LOG,
  '--log-net-send': LOG,
  '--log-net-recv': LOG,
  '--test-count': 'give the number of runs with --seeds',
}

/** The default number of seeds for up to five nodes. More nodes get fewer, because each run takes longer. */
const SEEDS = 50

export function maelstromCommand(done: (exit: Exit) => void): Command {
  const command = new Command('maelstrom')
    .description(
      "test a program for Maelstrom, such as a solution to Gossip Glomers, with Maelstrom's options",
    )
    .usage('<program> -w <workload> [options] [-- arguments of the program]')
    .argument('[program...]', 'the program, and its arguments')
    .requiredOption(
      '-w, --workload <name>',
      'echo, unique-ids, broadcast, g-set, g-counter, pn-counter, kafka, lin-kv, txn-rw-register or txn-list-append',
    )
    .option('--bin <program>', 'the program, as an option')
  for (const [name, [value, text]] of Object.entries(OPTIONS)) {
    const byDefault = name === 'node-count' ? '' : DEFAULTS[name as keyof Given]
    command.option(`--${name} <${value}>`, byDefault === '' ? text : `${text} (default: ${byDefault})`)
  }
  const ofRun = createRunCommand(done).options
  command
    .option(
      '--seeds <n>',
      `number of seeds (default: ${SEEDS}, fewer with more than 5 nodes)`,
      ofRun.find(({ long }) => long === '--seeds')!.parseArg!,
    )
    .option('--no-bail', 'continue after the first seed that does not pass')
  for (const option of ofRun)
    if (SHARED.test(option.long!) || isSettingFlag(option.long!)) command.addOption(option)
  for (const [name, advice] of Object.entries(REFUSED))
    command.addOption(new Option(name).hideHelp()).on(`option:${name.slice(2)}`, () => {
      throw new InputError(name, `seedbed does not have this option of Maelstrom; ${advice}`)
    })
  return command.addHelpText('after', help).action(async (words: string[], options: Arguments) => {
    done(await runProgram(words, options))
  })
}

type Arguments = Omit<ParsedRunOptions, 'strategy'> & {
  readonly workload: string
  readonly bin?: string
} & Readonly<Record<string, unknown>>

/** Returns the program and its arguments. Maelstrom's own command line begins with the word `test`. */
function programIn(words: readonly string[], bin: string | undefined): readonly string[] {
  const rest = words[0] === 'test' && (bin !== undefined || words.length > 1) ? words.slice(1) : words
  // A web page may have turned two hyphens into a dash. The option would silently become an argument of the program.
  const dashed = rest.find((word) => /^-?[‐-―−]-?[a-z]/.test(word))
  if (dashed !== undefined)
    throw new InputError(
      '',
      `${formatValue(dashed)} begins with a dash; an option begins with two hyphens: --`,
    )
  const all = bin === undefined ? rest : [bin, ...rest]
  if (all.length > 0) return all
  throw new InputError(
    'program',
    'none was given; give a JavaScript or TypeScript file, or the folder of a Go package',
  )
}

function parametersIn(options: Arguments, args: readonly string[]): Given {
  const given: Record<string, string | number> = { workload: options.workload, args: JSON.stringify(args) }
  for (const name of Object.keys(OPTIONS) as (keyof Given)[]) {
    const text = options[new Option(`--${name}`).attributeName()] as string | undefined
    if (text === undefined) continue
    const isNumber = typeof DEFAULTS[name] === 'number'
    if (isNumber && !/^\d+(\.\d+)?$/.test(text))
      throw new InputError(`--${name}`, `${formatValue(text)} is not a number from 0 on`)
    given[name] = isNumber ? Number(text) : text
  }
  // As in Maelstrom, --node-count replaces --nodes.
  const nodes = 'node-count' in given ? '' : String(given.nodes ?? 'n1,n2,n3,n4,n5')
  return { ...DEFAULTS, ...given, nodes }
}

async function runProgram(words: readonly string[], options: Arguments): Promise<Exit> {
  const [path, ...args] = programIn(words, options.bin)
  const parameters = parametersIn(options, args)
  const reference = { program: resolve(path) }
  const { loadScenario } = await import('../../../tools/load/scenario.js')
  // Errors name the options here. Later they would be reported as errors of --set.
  ;(await loadScenario(reference, 'program')).options(parameters)
  const { fullRun } = await import('./full-run.js')
  const { bail, ...others } = options
  const { seed, budget, verify, from = 0 } = options
  const nodes = parameters.nodes === '' ? parameters['node-count'] : parameters.nodes.split(',').length
  const seeds = Math.min(SEEDS, Math.ceil((5 * SEEDS) / nodes))
  const given: ParsedRunOptions = {
    ...(seed === undefined && budget === undefined && { seeds }),
    ...others,
    ...(bail && seed === undefined && !verify && { bail }),
    strategy: 'portfolio',
    set: Object.fromEntries(Object.entries(parameters).map(([name, value]) => [name, String(value)])),
  }
  return runScenario(reference, given, (job) => fullRun(job, from))
}
