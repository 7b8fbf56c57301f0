import { performance } from 'node:perf_hooks'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { type Failure, outlives } from 'seedbed/search'
import { InputError } from '../../../engine/input/index.js'
import { createUnshrunkResult, type SavedShrunkFailure } from '../../campaign/saved-failure.js'
import { createRerunTask, isSameFailure } from '../../campaign/runs.js'
import {
  type LimitedShrinkResult,
  type ShrinkCallbacks,
  shrinkWithinLimits,
} from '../../campaign/shrink-within.js'
import type { ExplanationLines } from '../../campaign/explanation-layout.js'
import { refused } from '../../files/bad-input.js'
import { otherPath, shrunkPath } from '../../files/failure-files.js'
import { revealStored, type StoredFailure, usesRecording } from '../../files/stored-failures.js'
import { assertWritableFile, isDevice, statOf } from '../../files/write-whole.js'
import type { LoadedFailureCode } from '../files/loaded.js'
import { Exit } from '../exit-code.js'
import { saveFailureAs } from '../files/keep-failures.js'
import { otherFailureToJson } from '../output/failure-json.js'
import { formatFailure, formatResumeHint } from '../output/describe.js'
import { colour, toJsonLine, toPrintable } from '../output/print.js'
import { printResult, saveInterimResult } from '../supervised/known.js'
import { Interrupt } from '../supervised/supervision.js'
import { ShrinkProgressDisplay, formatShrinkSummary } from './shrunk-line.js'

const EMPTY_EXPLANATION: ExplanationLines = { race: [], happened: [] }

/** Shrinks a failure file and writes the result to another file. */
export async function shrinkStoredFailure(
  { file, failure, reference, test }: StoredFailure,
  load: () => Promise<LoadedFailureCode>,
  options: ShrinkArguments,
): Promise<Exit> {
  const { runs, shrinkFor, json = false, out = getDefaultOutputPath(file) } = options
  if (failure.verdict === 'undecided')
    throw new InputError('', `${file} contains an undecided run: there is no violation to shrink`)
  if (options.out !== undefined && resolve(out) === resolve(file))
    throw new InputError('--out', `${out} is the file that is to be shrunk`)
  assertWritableFile(out, '--out')
  const begun = performance.now()
  const textOf = (shrunk: SavedShrunkFailure | null, kept?: string): string =>
    json
      ? toJsonLine(shrinkResultToJson(file, failure, shrunk, kept, Math.round(performance.now() - begun)))
      : toPrintable(formatShrinkResult(failure, shrunk, kept))
  const restore = backUp(out)
  let written = false
  const keep = (shrunk: LimitedShrinkResult): string | undefined => {
    written = true
    const kept = saveFailureAs(out, { ...shrunk.failure, test }, reference)
    saveInterimResult(textOf(shrunk, kept), Exit.passed, { isUnexplained: shrunk.story === undefined })
    return kept
  }
  const interrupt = new Interrupt()
  const progress = new ShrinkProgressDisplay()
  const watch: ShrinkCallbacks = {
    interrupt,
    onRun: (partial) => progress.show(partial),
    ...(!isDevice(out) && { onSmaller: keep }),
  }
  try {
    saveInterimResult(
      textOf(createUnshrunkResult({ failure, story: EMPTY_EXPLANATION }), file),
      Exit.interrupted,
    )
    const loaded = await load()
    const limits = {
      ...(runs !== undefined && { runs }),
      ...(shrinkFor !== undefined && { time: shrinkFor }),
    }
    const { failure: revealed } = revealStored({ failure }, file)
    const shrunk = await shrinkWithinLimits(revealed, loaded.scenario, loaded.mutant, limits, watch).catch(
      (error: unknown) => {
        throw refused(error, `${file} cannot be run`, file)
      },
    )
    const kept = shrunk === null ? undefined : keep(shrunk)
    progress.clear()
    if (shrunk !== null && !interrupt.aborted) await assertFailsAlone(shrunk.failure, loaded, file)
    const exit = shrunk === null ? Exit.failed : Exit.passed
    const other = isDevice(out) ? undefined : shrunk?.other
    const otherFile = other && saveFailureAs(otherPath(out), { ...other, test }, reference)
    printResult(textOf(shrunk && { ...shrunk, otherFile }, kept), exit)
    return exit
  } catch (error) {
    // Restore the output file: a shrunk plan that fails only after other runs is invalid.
    if (written) restore()
    throw error
  } finally {
    progress.clear()
    interrupt.release()
  }
}

/** Reads a file, and returns a function that restores its content. */
function backUp(path: string): () => void {
  if (isDevice(path)) return () => undefined
  const before = statOf(path) && readFileSync(path)
  return () => (before === undefined ? rmSync(path, { force: true }) : writeFileSync(path, before))
}

/** Returns the default file for the result. A file that is already shrunk is replaced, so that the same command can be repeated. */
function getDefaultOutputPath(file: string): string {
  return file.endsWith('.min.json') ? file : shrunkPath(file)
}

/**
 * Checks that the shrunk plan fails as a first run too, because shrinking ran many other plans before it.
 *
 * @throws InputError when it fails only because of state that other runs left
 */
async function assertFailsAlone(
  small: Failure,
  { runFirst }: LoadedFailureCode,
  file: string,
): Promise<void> {
  const alone = await runFirst(createRerunTask(small))
  if (alone === undefined || isSameFailure(small, alone)) return
  const why = outlives(alone.outliving)
  throw new InputError('', `${file} cannot be shrunk, as runs depend on those before them: ${why}`)
}

function shrinkResultToJson(
  file: string,
  failure: Failure,
  shrunk: SavedShrunkFailure | null,
  out: string | undefined,
  wallMs: number,
): object {
  const { mutant, seed, violation } = failure
  const of = { file, ...(mutant !== undefined && { mutant }), seed, wallMs, reproduced: shrunk !== null }
  if (shrunk === null) return { ...of, violation }
  const { before, after, minimal, keptOnPurpose, mayBeAnotherBug, exhausted, runs, stop } = shrunk
  return {
    ...of,
    violation: shrunk.failure.violation,
    before,
    after,
    minimal,
    keptOnPurpose,
    mayBeAnotherBug,
    other: otherFailureToJson(shrunk),
    exhausted,
    runs,
    ...(stop && { stopped: stop.by }),
    out: out ?? null,
  }
}

function formatShrinkResult(
  failure: Failure,
  shrunk: SavedShrunkFailure | null,
  file: string | undefined,
): string {
  const { mutant, seed, violation } = failure
  const scenario = failure.test?.scenario ?? failure.scenario
  const title = colour.bold(
    `${scenario}${mutant === undefined ? '' : ` with the mutant ${mutant}`} · seed ${seed}`,
  )
  if (shrunk === null)
    return `${title} · not shrunk\n  the violation of "${violation.check}" does not occur any more`
  const lines = [
    `${title} · ${formatShrinkSummary(shrunk)}`,
    '',
    ...formatFailure({
      ...shrunk.failure,
      story: usesRecording(failure) ? EMPTY_EXPLANATION : shrunk.story,
      mayBeAnotherBug: shrunk.mayBeAnotherBug,
      other: shrunk.other,
      otherFile: shrunk.otherFile,
      file,
    }),
  ]
  return [...lines, ...(file === undefined ? [] : formatResumeHint(file, shrunk))].join('\n')
}

/** The options of `seedbed shrink`. */
export interface ShrinkArguments {
  readonly out?: string
  readonly runs?: number
  /** The time limit for shrinking, in ms. */
  readonly shrinkFor?: number
  readonly json?: boolean
}
