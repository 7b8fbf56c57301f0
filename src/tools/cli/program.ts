import { Command, CommanderError } from 'commander'
import { createAdoptCommand } from './adopt/command.js'
import { createCheckCommand } from './check/command.js'
import { createCompareCommand } from './compare/command.js'
import { createDemoCommand } from './demo/command.js'
import { createExploreCommand } from './explore/command.js'
import { createLabCommand } from './lab/command.js'
import { createListCommand } from './list/command.js'
import { createMutantsCommand } from './mutants/command.js'
import { redactMisplacedUrls } from './queue/address.js'
import { createCampaignsCommand, createWorkerCommand } from './queue/command.js'
import { createRealCommand } from './real/command.js'
import { createReplayCommand } from './replay/command.js'
import { createRunCommand } from './run/command.js'
import { createShrinkCommand } from './shrink/command.js'
import { createStudioCommand } from './studio/command.js'
import { Exit } from './exit-code.js'
import { reportWriteErrors } from './files/unwritten.js'
import { forgetStarted } from '../load/left-open.js'
import { printRaw } from './output/print.js'
import { formatCliError } from './sentence.js'
import { resetInterimResult, getUnprintedFailure } from './supervised/known.js'
import { buildName } from '../system/own-package.js'
import { getExtension } from './extension.js'

const HELP_WIDTH = 100

const HELP_FOOTER = `
Exit codes:
  0  passed
  1  a check failed
  2  wrong usage or input
  3  undecided

Every command has --help with examples. Most have --json.
In tests, simTest of seedbed/vitest and assertPasses of seedbed/test do the work of \`run\`.`

/** Runs the command with these arguments; returns its exit code. */
export async function main(args: readonly string[]): Promise<Exit> {
  resetInterimResult()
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
    .addHelpText('after', HELP_FOOTER)
  const { services = [], courses = [] } = getExtension()?.commands(done) ?? {}
  const groups = {
    'First steps:': [createDemoCommand(done), createListCommand(done), createStudioCommand(done)],
    'Any scenario:': [
      createRunCommand(done),
      createReplayCommand(done),
      createShrinkCommand(done),
      createAdoptCommand(done),
      createCompareCommand(done),
    ],
    'Services and programs:': services,
    'Protocols and databases:': [
      createCheckCommand(done),
      createExploreCommand(done),
      createMutantsCommand(done),
      createRealCommand(done),
    ],
    'Courses:': [createLabCommand(done), ...courses],
    'Campaigns on many machines:': [createWorkerCommand(done), createCampaignsCommand(done)],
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
    const safe = redactMisplacedUrls(args)
    await program.parseAsync(getExtension()?.rewrite(safe) ?? safe, { from: 'user' })
    return reportWriteErrors(exit)
  } catch (error) {
    // The user asked for the help or the version.
    if (error instanceof CommanderError && error.exitCode === 0) return Exit.passed
    // Without a command, commander prints the help on stderr itself.
    if (error instanceof CommanderError && error.code === 'commander.help') return Exit.badInput
    // Print the failure that was found before the error.
    const found = getUnprintedFailure()
    if (found !== undefined) printRaw(found.text)
    process.stderr.write(`seedbed: ${formatCliError(error)}\n`)
    return found === undefined ? Exit.badInput : found.exit
  }
}
