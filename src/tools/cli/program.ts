import { Command, CommanderError } from 'commander'
import { adoptCommand } from './adopt/command.js'
import { checkCommand } from './check/command.js'
import { compareCommand } from './compare/command.js'
import { demoCommand } from './demo/command.js'
import { exploreCommand } from './explore/command.js'
import { goCommand, withGoFlags } from '../../services/cli/go/command.js'
import { initCommand } from '../../services/cli/init/command.js'
import { labCommand } from './lab/command.js'
import { listCommand } from './list/command.js'
import { maelstromCommand } from '../../services/cli/maelstrom/command.js'
import { mutantsCommand } from './mutants/command.js'
import { nodeCommand } from '../../services/cli/node/command.js'
import { withoutMisplacedSecrets } from './queue/address.js'
import { campaignsCommand, workerCommand } from './queue/command.js'
import { racesCommand } from '../../services/cli/races/command.js'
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
import { version } from '../system/own-package.js'

const exitCodes = `
Exit codes:
  0  passed
  1  a check failed
  2  wrong usage or input
  3  undecided

Every command has --help with examples. Most have --json for programs.`

/** Runs the command with these arguments; returns its exit code. */
export async function main(args: readonly string[]): Promise<Exit> {
  forgetKnown()
  forgetStarted()
  let exit: Exit = Exit.passed
  const done = (code: Exit): void => {
    exit = code
  }
  const program = new Command('seedbed')
    .description('A deterministic test bed for distributed systems: the seed determines the whole run.')
    .version(version(), '-V, --version', 'print the version')
    .helpCommand(false)
    .addHelpText('after', exitCodes)
    .commandsGroup('First steps:')
    .addCommand(demoCommand(done))
    .addCommand(listCommand(done))
    .addCommand(studioCommand(done))
    .commandsGroup('Any scenario:')
    .addCommand(runCommand(done))
    .addCommand(replayCommand(done))
    .addCommand(shrinkCommand(done))
    .addCommand(adoptCommand(done))
    .addCommand(compareCommand(done))
    .commandsGroup('Services and programs:')
    .addCommand(initCommand(done))
    .addCommand(racesCommand(done))
    .addCommand(nodeCommand(done))
    .addCommand(goCommand(done))
    .commandsGroup('Protocols and databases:')
    .addCommand(checkCommand(done))
    .addCommand(exploreCommand(done))
    .addCommand(mutantsCommand(done))
    .addCommand(realCommand(done))
    .commandsGroup('Courses:')
    .addCommand(labCommand(done))
    .addCommand(maelstromCommand(done))
    .commandsGroup('Campaigns on many machines:')
    .addCommand(workerCommand(done))
    .addCommand(campaignsCommand(done))
  for (const command of [program, ...program.commands.flatMap((one) => [one, ...one.commands])]) {
    command.exitOverride().configureOutput({ outputError: () => undefined })
    command.helpOption('-h, --help', 'print this help')
  }
  try {
    await program.parseAsync(withGoFlags(withoutMisplacedSecrets(args)), { from: 'user' })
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
