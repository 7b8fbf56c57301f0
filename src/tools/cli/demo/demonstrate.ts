import { resolve } from 'node:path'
import { run } from 'seedbed'
import { describePlan, hunt, recordFailure, shrink } from 'seedbed/search'
import { mutantNamed, scenarioNamed } from '../../../../scenarios/by-name.js'
import { Exit } from '../exit-code.js'
import { assertWritableFile } from '../../files/write-whole.js'
import { colour, print } from '../output/print.js'
import { label } from '../output/layout.js'
import { Progress } from '../output/progress.js'
import { wrapped } from '../output/table.js'
import { writeRunReport } from '../run/write-report.js'
import { openPage } from './open-page.js'
import { progressLine, shrunkLine } from '../shrink/shrunk-line.js'

const WIDTH = 76
const CORRECT_RUNS = 20
/** The first seed. From here, the failure that is found shrinks to a leader in a partition. */
const FROM = 0

const intro = `Five Raft servers replicate a small store. Random partitions separate them while clients write and read. No read may return \
a value that another client has already replaced.`
const mistake = `Now the servers have a mistake that occurred in real systems: the leader answers reads from its memory, without checking \
that it is still the leader.`
const lesson = `An isolated leader still answers reads, although the others have elected a new leader and accepted a write. Raft prevents \
this with a round of messages before each read (ReadIndex) or with a lease.`

/** Runs a demonstration of ten seconds: a correct protocol passes, then a known mistake is found, shrunk and drawn. */
export async function demonstrate({ report, open }: DemoArguments): Promise<Exit> {
  assertWritableFile(report, '--report')
  const scenario = (await scenarioNamed('raft-stale-reads'))!
  const mutant = (await mutantNamed('reads-without-round', scenario.name))!
  const progress = new Progress()

  paragraph(intro)
  for (let seed = 0; seed < CORRECT_RUNS; seed++) {
    progress.show(() => `run ${seed + 1} of ${CORRECT_RUNS}`)
    const { verdict } = await run(scenario, { seed })
    if (verdict !== 'pass') throw new Error(`the correct protocol does not pass with seed ${seed}`)
  }
  progress.clear()
  print(`${label('correct')}${colour.green(`${CORRECT_RUNS} of ${CORRECT_RUNS} runs pass`)}\n`)

  paragraph(mistake)
  const { caught, runs } = await hunt(scenario, mutant, { runs: 200, from: FROM })
  if (caught === undefined) throw new Error('no run found the mistake')
  const { seed, parameters } = caught
  print(`${label('mistaken')}${colour.red(`run ${runs} fails`)}, with seed ${seed}`)
  const small = await shrink(await recordFailure(scenario, { seed, parameters, mutant }), scenario, {
    mutant,
    onRun: (state) => progress.show(() => progressLine(state)),
  })
  progress.clear()
  if (small === null) throw new Error(`the failure of seed ${seed} cannot be reproduced`)
  const { failure } = small
  const lines = [...wrapped(`${shrunkLine(small)}:`.split(' '), WIDTH - 12), ...describePlan(failure.plan)]
  lines.forEach((line, i) => print(`${label(i === 0 ? 'plan' : '')}${line}`))
  print()
  paragraph(lesson)

  const drawn = await writeRunReport(report, { scenario, mutant }, failure)
  if (drawn) print(`${label('picture')}${resolve(report)}`)
  print(`${label('next')}npx seedbed list          what else the package contains`)
  print(`${label('')}npx seedbed run --help    run your own scenario`)
  if (drawn && open && process.stdout.isTTY && process.env.CI === undefined) openPage(resolve(report))
  return Exit.passed
}

function paragraph(text: string): void {
  print(`${wrapped(text.split(' '), WIDTH).join('\n')}\n`)
}

/** The options of `seedbed demo`. */
export interface DemoArguments {
  readonly report: string
  /** False with `--no-open`. */
  readonly open: boolean
}
