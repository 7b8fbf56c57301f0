import { Command, CommanderError } from 'commander'
import { adoptCommand } from './adopt/command.js'
import { checkCommand } from './check/command.js'
import { compareCommand } from './compare/command.js'
import { demoCommand } from './demo/command.js'
import { exploreCommand } from './explore/command.js'
import { labCommand } from './lab/command.js'
import { listCommand } from './list/command.js'
import { mutantsCommand } from './mutants/command.js'
import { withoutMisplacedSecrets } from './queue/address.js'
import { campaignsCommand, workerCommand } from './queue/command.js'
import { realCommand } from './real/command.js'
import { replayCommand } from './replay/command.js'
import { runCommand } from './run/command.js'
import { shrinkCommand } from './shrink/command.js'
import { studioCommand } from './studio/command.js'
import { Exit } from './exit-code.js'
import { reportUnwritten } from './files/unwritten.js'
import { forgetStarted } from '../load/left-open.js'
import { printRaw } from './output/print.js'
import { sentence } from './sentence.js'
import { forgetKnown, unprintedFailure } from './supervised/known.js'
import { buildName } from '../system/own-package.js'
import { extension } from './extension.js'

const HELP_WIDTH = 100

const exitCodes = `
Exit codes:
  0  passed
  1  a check failed
  2  wrong usage or input
  3  undecided

Every command has --help with examples. Most have --json.
In tests, simTest of seedbed/vitest and assertPasses of seedbed/test do the work of \`run\`.`

/** Runs the command with these arguments; returns its exit code. */
export async function main(args: readonly string[]): Promise<Exit> {
  forgetKnown()
  forgetStarted()
  let exit: Exit = Exit.passed
  const done = (code: Exit): void => {
    exit = code
  }
  const program = new Command('seedbed')
    .description('Deterministic simulation testing for distributed systems: one seed determines a whole run.')
    .option('-V, --version', 'print the version, with a hash of this build')
    .on('option:version', () => {
      printRaw(buildName())
      throw new CommanderError(0, 'commander.version', '')
    })
    .helpCommand(false)
    .addHelpText('after', exitCodes)
  const { services = [], courses = [] } = extension()?.commands(done) ?? {}
  const groups = {
    'First steps:': [demoCommand(done), listCommand(done), studioCommand(done)],
    'Any scenario:': [
      runCommand(done),
      replayCommand(done),
      shrinkCommand(done),
      adoptCommand(done),
      compareCommand(done),
    ],
    'Services and programs:': services,
    'Protocols and databases:': [
      checkCommand(done),
      exploreCommand(done),
      mutantsCommand(done),
      realCommand(done),
    ],
    'Courses:': [labCommand(done), ...courses],
    'Campaigns on many machines:': [workerCommand(done), campaignsCommand(done)],
  }
  for (const [heading, commands] of Object.entries(groups))
    for (const command of commands) program.commandsGroup(heading).addCommand(command)
  for (const command of [program, ...program.commands.flatMap((one) => [one, ...one.commands])]) {
    command.exitOverride().configureOutput({ outputError: () => undefined })
    command.configureHelp({
      helpWidth: Math.min(HELP_WIDTH, process.stdout.columns ?? HELP_WIDTH),
      minWidthToWrap: 20,
    })
    command.helpOption('-h, --help', 'print this help')
  }
  try {
    const safe = withoutMisplacedSecrets(args)
    await program.parseAsync(extension()?.rewrite(safe) ?? safe, { from: 'user' })
    return reportUnwritten(exit)
  } catch (error) {
    // The user asked for the help or the version.
    if (error instanceof CommanderError && error.exitCode === 0) return Exit.passed
    // Without a command, commander prints the help on stderr itself.
    if (error instanceof CommanderError && error.code === 'commander.help') return Exit.badInput
    // Print the failure that was found before the error.
    const found = unprintedFailure()
    if (found !== undefined) printRaw(found.text)
    process.stderr.write(`seedbed: ${sentence(error)}\n`)
    return found === undefined ? Exit.badInput : found.exit
  }
}
