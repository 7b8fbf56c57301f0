import { verifyRun, type Verification } from 'seedbed/search'
import { ModuleSource } from '../../campaign/source.js'
import { cannotRun } from '../../files/bad-input.js'
import type { Subject } from '../../load/subject.js'
import { Exit } from '../exit-code.js'
import { formatLabel } from '../output/layout.js'
import { colour, print, printJson } from '../output/print.js'
import { Progress } from '../output/progress.js'
import { formatThousands } from '../output/table.js'
import { Interrupt } from '../supervised/supervision.js'
import type { RunJob } from './prepare.js'

/** Runs each seed twice, with another one in between, and once more in a new thread. Reports whether the results are the same. */
export async function verifySeeds(job: RunJob, from: number, seeds: number): Promise<Exit> {
  const { scenario, subject, mutant, json } = job
  const { parameters, strategy } = subject
  const interrupt = new Interrupt()
  const progress = new Progress()
  let verified: Verification[] = []
  try {
    for (let seed = from; seed < from + seeds && !interrupt.aborted; seed++) {
      const options = { seed, parameters, strategy, ...(mutant && { mutant }) }
      verified.push(await verifyRun(scenario, options).catch(cannotRun(seed)))
      progress.show(
        () => `${formatThousands(verified.length)}/${formatThousands(seeds)} seeds, each run twice`,
      )
      await new Promise((resolve) => setImmediate(resolve))
    }
    if (!interrupt.aborted) verified = await compareWithNewThread(verified, subject)
  } finally {
    progress.clear()
    interrupt.release()
  }
  if (json) verified.forEach((one) => printJson(verificationToJson(one)))
  else printVerifications(job, verified)
  return getExitCode(verified, seeds)
}

const NEW_THREAD_MISMATCH_MESSAGE =
  'the result differs in a new thread: it depends on state from before both runs'

/** Compares with a run in a new thread, which reveals state that both earlier runs had in common. */
async function compareWithNewThread(
  verified: readonly Verification[],
  subject: Subject,
): Promise<Verification[]> {
  const tasks = verified.map(({ result: { seed, plan } }) => ({ seed, plan }))
  const first = await new ModuleSource(subject).runFirst(tasks)
  return verified.map((one, i) =>
    !one.deterministic || first[i].summary.digest === one.result.digest
      ? one
      : { ...one, deterministic: false, reasons: [NEW_THREAD_MISMATCH_MESSAGE] },
  )
}

function verificationToJson({ result, deterministic, reasons, divergence }: Verification): object {
  const { scenario, mutant, parameters, seed, verdict, digest } = result
  return {
    scenario,
    ...(mutant !== undefined && { mutant }),
    parameters,
    seed,
    verdict,
    digest,
    deterministic,
    reasons,
    divergence: divergence === undefined ? null : { ...divergence, sentence: undefined },
  }
}

const MAX_LISTED = 5

function printVerifications({ scenario }: RunJob, verified: readonly Verification[]): void {
  const wrong = verified.filter(({ deterministic }) => !deterministic)
  const failed = verified.filter(({ result, deterministic }) => deterministic && result.verdict === 'fail')
  for (const { result, reasons } of wrong.slice(0, MAX_LISTED)) {
    print(`${formatLabel('seed')}${result.seed}`)
    for (const reason of reasons) print(`${formatLabel('')}${reason}`)
    print()
  }
  if (wrong.length > MAX_LISTED)
    print(`${formatLabel('')}and ${formatThousands(wrong.length - MAX_LISTED)} more seeds\n`)
  const word = wrong.length === 0 ? colour.green('deterministic') : colour.red('not deterministic')
  const seeds = `${formatThousands(verified.length)} ${verified.length === 1 ? 'seed' : 'seeds'}`
  const parts = [
    `${seeds}, each run twice`,
    wrong.length === 0 ? 'every event the same' : `${formatThousands(wrong.length)} not the same`,
    ...(failed.length === 0 ? [] : [`${formatThousands(failed.length)} failed a check both times`]),
  ]
  print(`${colour.bold(scenario.name)} · ${word} · ${parts.join(', ')}`)
}

function getExitCode(verified: readonly Verification[], seeds: number): Exit {
  const verdicts = new Set(verified.map(({ result }) => result.verdict))
  if (verified.some(({ deterministic }) => !deterministic) || verdicts.has('fail')) return Exit.failed
  if (verified.length < seeds) return Exit.interrupted
  return verdicts.has('undecided') ? Exit.undecided : Exit.passed
}
