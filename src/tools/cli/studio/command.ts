import { Command } from 'commander'
import type { Exit } from '../exit-code.js'
import type { StudioArguments } from './open-studio.js'

const HELP_FOOTER = `
Examples:
  seedbed studio                              the course
  seedbed studio raft-election                one of its lessons
  seedbed studio my-lesson.ts
  seedbed studio my-course --out index.html   publish a folder of lessons and labs
  seedbed studio raft.ts --lab raft-elections
  seedbed studio seedbed-failures/raft-kv-seed-7.json
  seedbed studio my-scenario.ts               edit and run your own scenario
  seedbed studio --no-open --out studio.html  one file, to open or send later

The page needs no server and no network. It runs no Node programs.
With a lesson or a solution, and without --out, the page follows the file until you end the command.

Exit codes:
  0  the page is written
  2  a caption is untrue, or a file cannot be used or written`

export function createStudioCommand(done: (exit: Exit) => void): Command {
  return new Command('studio')
    .description('take or publish a course, or explore a run in the browser')
    .argument('[file]', 'a course, a failure file, or a module with lessons, a scenario or a solution')
    .option('--lab <lab>', 'the file is a solution of this lab')
    .option('--only <property>', 'with --lab: the property to show first')
    .option('--out <file>', 'write the page to this file (default: a temporary file)')
    .option('--no-open', 'do not open the browser')
    .addHelpText('after', HELP_FOOTER)
    .action(async (file: string | undefined, options: StudioArguments) => {
      const { openStudio } = await import('./open-studio.js')
      done(await openStudio(file, options))
    })
}
