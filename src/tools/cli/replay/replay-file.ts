import { InputError } from '../../../engine/input/index.js'
import { quotedPath } from '../../files/quoted.js'
import { readStored, type StoredFailure } from '../../files/stored-failures.js'
import { Exit } from '../exit-code.js'
import { loadFailure } from '../files/loaded.js'
import { print } from '../output/print.js'
import { runInTestRunner } from '../runner/through-runner.js'
import { formatCliError } from '../sentence.js'
import { type ReplayArguments, replayFailure } from './replay-loaded.js'

/** Runs a failure file, or the stored failures of a test file. Returns the worst exit code. */
export async function replayFile(file: string, options: ReplayArguments): Promise<Exit> {
  if (options.around !== undefined && options.report === undefined)
    throw new InputError('--around', 'it selects what the report shows; give --report as well')
  const all = readStored(file)
  if (all.length === 1) return replayOne(all[0], options)
  const option = (['report', 'metrics', 'traces', 'export', 'break'] as const).find(
    (name) => options[name] !== undefined,
  )
  if (option !== undefined)
    throw new InputError(
      `--${option}`,
      `${file} has ${all.length} failures; name one of them, as in ${quotedPath(all[0].file)}`,
    )
  const exits: Exit[] = []
  for (const one of all) {
    if (!options.json) print(`${exits.length > 0 ? '\n' : ''}${one.file} · ${one.test!.name}`)
    exits.push(await replayOne(one, options).catch(reportReplayError))
    if (exits.includes(Exit.interrupted)) break
  }
  // End with a summary, so that a pass of the last failure is not mistaken for a pass of all.
  const open = all.filter((_, i) => exits[i] !== Exit.passed).map((one) => one.file)
  if (options.nearby && !options.json && open.length > 0)
    print(`\n${open.length} of ${all.length} stored failures did not pass: ${open.join(', ')}`)
  return (
    [Exit.failed, Exit.interrupted, Exit.badInput, Exit.undecided].find((exit) => exits.includes(exit)) ??
    Exit.passed
  )
}

function reportReplayError(error: unknown): Exit {
  process.stderr.write(`seedbed: ${formatCliError(error)}\n`)
  return Exit.badInput
}

async function replayOne(stored: StoredFailure, options: ReplayArguments): Promise<Exit> {
  const exit = await runInTestRunner(stored, { command: 'replay', options })
  return exit ?? replayFailure(stored, () => loadFailure(stored, options.withoutMutant), options)
}
