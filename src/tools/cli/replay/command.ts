import { Command } from 'commander'
import type { Exit } from '../exit-code.js'
import { exportFileParser, integerParser } from '../options.js'
import type { ReplayArguments } from './replay-loaded.js'

/** The option `--trace`, with or without a number. */
interface TraceOption {
  readonly trace?: number | true
}

const parseTraceLength = integerParser('--trace', 1, 1_000_000)

const HELP_FOOTER = `
Examples:
  seedbed replay seedbed-failures/raft-kv-seed-7.json
  seedbed replay failure.json --report failure.html
  seedbed replay failure.json --export failure.svg
  seedbed replay failure.json --trace 200         its last 200 events, as text
  seedbed replay failure.json --nearby            tests a fix with additional faults
  seedbed replay pay.test.ts.seedbed.json         all failures that these tests have stored
  seedbed replay failure.json --without-mutant    checks that the correct protocol passes

A replay executes the code that the file names. The failure of a test runs in the runner of that test.
If another version of seedbed wrote the file and the run differs, a pass is followed by the search of --nearby.

Exit codes:
  0  it passes now
  1  it fails, in the same way or differently; or a similar plan fails
  2  the file cannot be used
  3  undecided, or the stored plan of a test is outdated`

export function createReplayCommand(done: (exit: Exit) => void): Command {
  return new Command('replay')
    .description('run a failure again and compare the result')
    .argument('<failure>', 'a failure file, or the failures that tests have stored: NAME.seedbed.json[#id]')
    .option('--without-mutant', 'run the correct protocol instead of the mutant')
    .option(
      '--nearby',
      'if the run passes now, try additional faults and similar plans: other timing can hide a bug',
    )
    .option('--break <step>', 'stop in a debugger just before a step, given by its time: 205.5 or n3@205.5')
    .option('--report <file>', 'write a report as one HTML file')
    .option('--no-source', 'leave your source code out of the report')
    .option(
      '--around <ms>',
      'time in a long run that the report shows (default: the time of the violation)',
      integerParser('--around', 0, Number.MAX_SAFE_INTEGER),
    )
    .option(
      '--metrics <file>',
      'write the metrics of the run as OpenMetrics text, and a Grafana dashboard and alert rules beside that file',
    )
    .option('--traces <file>', 'write the operations and calls of the run as OTLP traces in JSON')
    .option(
      '--export <file>',
      'write the run to a file: .svg for a figure, .mmd for Mermaid, .log for ShiViz, .json for Perfetto; may be given several times',
      exportFileParser('--export'),
    )
    .option('--all-steps', 'list every step that leads to the violation')
    .option('--trace [n]', 'list the last events of the run (default: 60)', parseTraceLength)
    .option('--json', 'print one JSON object')
    .addHelpText('after', HELP_FOOTER)
    .action(async (file: string, { trace, ...options }: Omit<ReplayArguments, 'trace'> & TraceOption) => {
      const { replayFile } = await import('./replay-file.js')
      const last = trace === true ? 60 : trace
      done(await replayFile(file, { ...options, ...(last !== undefined && { trace: last }) }))
    })
}
