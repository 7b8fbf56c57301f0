import { join, relative, resolve } from 'node:path'
import { run, type RunResult } from 'seedbed'
import { toSvg } from 'seedbed/report'
import { type Failure, hunt, recordFailure, shrink } from 'seedbed/search'
import { mutantNamed, scenarioNamed } from '../../../../scenarios/by-name.js'
import { INDENT, REPLAY_ALL_STEPS } from '../../campaign/explanation-layout.js'
import { buildExplanation } from '../../campaign/failure-record.js'
import { advise } from '../../files/advise.js'
import { assertWritableFile, assertWritableFolder, writeWhole } from '../../files/write-whole.js'
import { packedFile } from '../../system/own-package.js'
import { Exit } from '../exit-code.js'
import { saveFailure } from '../files/keep-failures.js'
import { tryWrite } from '../files/unwritten.js'
import { formatLabel, formatLabelledExplanation } from '../output/layout.js'
import { colour, print } from '../output/print.js'
import { Progress } from '../output/progress.js'
import { wrapWords } from '../output/table.js'
import { writeRunReport } from '../run/write-report.js'
import { formatShrinkProgress, formatShrinkSummary } from '../shrink/shrunk-line.js'
import { openPage } from './open-page.js'

const WIDTH = 100
const FIGURE_NAME = 'figure.svg'
const CORRECT_RUNS = 25
/** The maximum number of listed steps, so that the output fits on one screen. */
const MAX_STEPS = 8

/** The options of `seedbed demo`. */
export interface DemoArguments {
  readonly report: string
  readonly out: string
  /** False with `--no-open`. */
  readonly open: boolean
}

/** Shows seedbed in one screen: a correct protocol passes, then a known mistake is found, shrunk and drawn. */
export async function runDemo({ report, out, open }: DemoArguments): Promise<Exit> {
  assertWritableFolder(out, '--out')
  assertWritableFile(report, '--report')
  const scenario = (await scenarioNamed('raft-stale-reads'))!
  const mutant = (await mutantNamed('reads-without-round', scenario.name))!
  const progress = new Progress()

  print(
    colour.bold(
      'Five Raft servers replicate a key-value store. Each seed gives different network partitions.',
    ),
  )
  for (let seed = 0; seed < CORRECT_RUNS; seed++) {
    progress.show(() => `run ${seed + 1} of ${CORRECT_RUNS}`)
    const { verdict } = await run(scenario, { seed })
    if (verdict !== 'pass') throw new Error(`the correct protocol does not pass with seed ${seed}`)
  }
  progress.clear()
  printSection('passed', [colour.green(`no violation in ${CORRECT_RUNS} runs`)])

  print(
    `\n${colour.bold('Now one line is wrong: a leader answers reads without asking whether it still leads.')}`,
  )
  printSection('change', ['isConfirmed() { return true }'])
  const { caught, runs } = await hunt(scenario, mutant, { runs: 200, from: 0 })
  if (caught === undefined) throw new Error('no run found the mistake')
  const { seed, parameters } = caught
  const found = await recordFailure(scenario, { seed, parameters, mutant })
  printSection('failed', [colour.red(`run ${runs}, with seed ${seed}, violates ${found.violation.check}`)])
  const small = await shrink(found, scenario, {
    mutant,
    onRun: (state) => progress.show(() => formatShrinkProgress(state)),
  })
  progress.clear()
  if (small === null) throw new Error(`the failure of seed ${seed} cannot be reproduced`)
  const { failure } = small
  const traced = ({ seed, parameters, plan }: Failure): Promise<RunResult> =>
    run(scenario, { seed, parameters, plan, mutant, trace: true })
  printSection('', wrapText(failure.violation.message))
  printSection('plan', wrapText(formatShrinkSummary(small).replace(/;.*/, '')))
  const result = await traced(failure)
  print(formatLabelledExplanation(buildExplanation(result, WIDTH, MAX_STEPS), REPLAY_ALL_STEPS).join('\n'))
  printSection('in short', ['The old leader is cut off, misses the write, and answers with the old value.'])

  const isDrawn = await writeRunReport(report, { scenario, mutant }, failure)
  const file = saveFailure(failure, { name: scenario.name }, out)
  print()
  const figure = join(out, FIGURE_NAME)
  if (tryWrite('--out', figure, () => writeWhole(figure, toSvg(result)))) printSection('figure', [figure])
  if (isDrawn) printSection('report', [report])
  if (file !== undefined) printSection('replay', [advise.replay(file)])
  printSection('next', [
    `test a protocol of your own: ${relative('', packedFile('docs/tutorials/protocol.md'))}`,
  ])
  if (isDrawn && open && process.stdout.isTTY && process.env.CI === undefined) openPage(resolve(report))
  return Exit.passed
}

const wrapText = (text: string): string[] => wrapWords(text.split(' '), WIDTH - INDENT)

function printSection(heading: string, lines: readonly string[]): void {
  for (const [i, line] of lines.entries()) print(formatLabel(i === 0 ? heading : '') + line)
}
