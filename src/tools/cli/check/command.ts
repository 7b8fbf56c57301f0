import { Command } from 'commander'
import type { Exit } from '../exit-code.js'
import { integerParser } from '../options.js'
import type { CheckArguments } from './judged.js'

const HELP_FOOTER = `
Examples:
  seedbed check etcd.log --model cas-register
  seedbed check runs/*.edn --model kv --initial '' --json
  seedbed check history.json --model queue --every --verify
  seedbed check history.edn --model list-append --level snapshot-isolation
  zcat history.json.gz | seedbed check - --model register --initial 0

Models:
  register, cas-register, multi-register, kv, counter, set, queue, unordered-queue, stack,
  priority-queue, mutex, fenced-lock, append-log; for transactions: list-append, rw-register

Checks of one property, for long histories and for properties without a model:
  bank, counter-bounds, fencing, log-offsets, long-fork, no-stale-read, set-full, total-queue,
  unique-ids

Exit codes:
  0  every history is ok
  1  a history violates the model
  2  wrong usage, or a file cannot be read; the other files are still checked
  3  undecided: no history violates the model, but one has nothing to check or no verdict`

export function createCheckCommand(done: (exit: Exit) => void): Command {
  return new Command('check')
    .description('check histories that were recorded elsewhere')
    .argument('<history...>', "files: Jepsen's log or history.txt, EDN or JSON; - is stdin")
    .requiredOption('--model <name>', 'the model or check')
    .option('--initial <value>', 'the value before any operation, as JSON or text')
    .option(
      '--independent',
      'each key is an object, in pairs [key value] (default: detected from the file) or in the field key',
    )
    .option('--no-independent', 'values are not pairs of independent keys')
    .option('--level <name>', 'the consistency level for transactions (default: strict-serializable)')
    .option('--order <what>', 'what orders the events: lines or time (default: detected from the file)')
    .option('--strict', 'an operation that ends with info takes effect before that end, or never')
    .option('--every', 'check every partition, even after a violation')
    .option('--verify', 'confirm each verdict with an independent checker')
    .option(
      '--steps <n>',
      'maximum number of search steps for each history (default: 20000000)',
      integerParser('--steps', 1, Number.MAX_SAFE_INTEGER),
    )
    .option(
      '--memory <mb>',
      'memory for the stored states of a search, in MB (default: 256)',
      integerParser('--memory', 1, 1e6),
    )
    .option('--json', 'print one line with a JSON object for each history')
    .addHelpText('after', HELP_FOOTER)
    .action(async (files: string[], options: CheckArguments) => {
      const { checkFiles } = await import('./check-files.js')
      done(await checkFiles(files, options))
    })
}
