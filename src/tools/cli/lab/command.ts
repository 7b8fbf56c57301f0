import { Command } from 'commander'
import type { Exit } from '../exit-code.js'
import { integerParser } from '../options.js'
import type { LabArguments } from './arguments.js'

const HELP_FOOTER = `
Examples:
  seedbed lab                                  list the labs
  seedbed lab init raft-elections              create a folder with the task and a first solution
  seedbed lab raft-elections --watch           judge the solution after each change
  seedbed lab raft-elections --only "one vote in a term" --report vote.html

For teachers:
  seedbed lab raft-elections --grade submissions/ --seeds-from SECRET --out grades/
  seedbed lab raft-elections --self-test
  seedbed lab raft-elections --reveal --seeds-from SECRET

Exit codes:
  0  the solution has all points
  1  it has lost some
  2  wrong usage or input
  3  something could not be judged`

export function createLabCommand(done: (exit: Exit) => void): Command {
  return new Command('lab')
    .description('exercises for courses, with a rubric that names the broken rule')
    .argument('[lab]', 'the name of a lab, or the path of its folder; `init` creates the files for a student')
    .argument('[solution]', 'the file or folder with the solution. Default: the file that the lab names')
    .argument('[folder]', 'for `init`: the new folder. Default: the name of the lab')
    .option('--watch', 'grade the solution again whenever it changes')
    .option('--only <property>', 'grade one property, and print the output of the solution')
    .option('--report <file.html>', 'write a report with a picture of the first failure')
    .option('--seeds-from <secret>', 'use private seeds, derived from this string')
    .option('--grade <path>', 'grade all submissions in a folder, or one file')
    .option('--out <folder>', 'the folder for grades (default: grades)')
    .option(
      '--workers <n>',
      'the number of submissions that are graded at once (default: one for each core)',
      integerParser('--workers', 1, 256),
    )
    .option('--self-test', 'test the lab with its reference solution and its known wrong solutions')
    .option(
      '--secrets <n>',
      'the number of secrets for --self-test (default: 3)',
      integerParser('--secrets', 1, 1000),
    )
    .option('--reveal', 'print the private seeds and the command that uses them')
    .option('--json', 'print one JSON object')
    .addHelpText('after', HELP_FOOTER)
    .action(
      async (
        lab: string | undefined,
        solution: string | undefined,
        folder: string | undefined,
        options: LabArguments,
      ) => {
        const { runLab } = await import('./lab.js')
        done(await runLab({ lab, solution, folder }, options))
      },
    )
}
