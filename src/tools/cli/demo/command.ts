import { Command } from 'commander'
import { FAILURES } from '../../files/reference.js'
import type { Exit } from '../exit-code.js'
import type { DemoArguments } from './demonstrate.js'

const HELP_FOOTER = `
Examples:
  seedbed demo
  seedbed demo --no-open --report stale-read.html

Exit codes:
  0  the demonstration found the expected failure
  2  the report, the figure or the failure file cannot be written`

export function createDemoCommand(done: (exit: Exit) => void): Command {
  return new Command('demo')
    .description('find, shrink and draw a bug in Raft')
    .option('--report <file>', 'the file for the report', 'seedbed-demo.html')
    .option('--out <dir>', 'the folder for the failure file and its figure', FAILURES)
    .option('--no-open', 'do not open the browser')
    .addHelpText('after', HELP_FOOTER)
    .action(async (options: DemoArguments) => {
      const { runDemo } = await import('./demonstrate.js')
      done(await runDemo(options))
    })
}
