/** Reads the failures that an argument of a command names. */
import { dirname, join, resolve } from 'node:path'
import type { Failure } from 'seedbed/search'
import { InputError, unknownWord } from '../../engine/input/index.js'
import { projectOf } from './project.js'
import { readFailure } from './read-failure.js'
import { FAILURES, parseReference, type Reference } from './reference.js'
import { idOf, readRegressions, REGRESSIONS } from './regressions.js'
import { statOf } from './write-whole.js'
import { revealFailure } from '../../runs/search/failure-secrets.js'
import { refused } from './bad-input.js'

export interface StoredFailure {
  /** The argument that names this failure alone. */
  readonly file: string
  readonly failure: Failure
  readonly reference: Reference
  /** The test that has found it, with an absolute path. */
  readonly test?: Failure['test']
  /** Whether it is a line in the file beside its test. */
  readonly isLine?: true
  readonly retired?: true | undefined
}

/**
 * Reads a failure file, the file beside a test, or one line of that: `FILE#id`.
 *
 * @throws InputError if there is no such failure
 */
export function readStored(argument: string, cwd = process.cwd()): StoredFailure[] {
  const [, testFile, id] = /^(.*)\.seedbed\.json(?:#(\w+))?$/s.exec(argument) ?? []
  if (testFile === undefined || isFailureFile(argument)) return [readFailureFile(argument, cwd)]
  const file = testFile + REGRESSIONS
  if (statOf(file) === undefined) throw new InputError('', `there is no file ${file}`)
  const all = readRegressions(testFile)
  if (all.length === 0) throw new InputError('', `${file} has no failures`)
  const lines = all.filter(({ failure }) => id === undefined || id === idOf(failure))
  if (lines.length === 0)
    throw unknownWord(
      file,
      id,
      all.map(({ failure }) => idOf(failure)),
      'the id of a stored failure',
    )
  return lines.map(({ test, failure, fixed: _, retired, ...marks }) => ({
    file: `${file}#${idOf(failure)}`,
    failure,
    reference: { file: resolve(testFile), test },
    test: { file: resolve(testFile), name: test, ...marks },
    retired,
    isLine: true,
  }))
}

function isFailureFile(file: string): boolean {
  try {
    return Boolean(readFailure(file))
  } catch {
    return false
  }
}

/**
 * Reads a failure file. After a download from CI, its paths lead nowhere. Its test is then looked up from the root of the workspace, and other
 * paths are relative to the default folder for failures.
 */
export function readFailureFile(file: string, cwd = process.cwd()): StoredFailure {
  const failure = readFailure(file)
  const path = failure.test?.path && resolve(projectOf(join(cwd, 'package.json')), failure.test.path)
  const [here, usual] = [dirname(resolve(file)), resolve(cwd, FAILURES)].map((base): StoredFailure => {
    const reference = parseReference(failure.scenario, base)
    const named = reference.test === undefined ? undefined : { file: reference.file!, name: reference.test }
    return {
      file,
      failure,
      reference,
      test: failure.test ? { ...failure.test, file: resolve(base, failure.test.file) } : named,
    }
  })
  const exists = ({ reference, test }: StoredFailure): boolean =>
    statOf(reference.file ?? reference.program ?? reference.goPackage ?? test?.file ?? '.') !== undefined
  const found = exists(here) || !exists(usual) ? here : usual
  const { test, reference } = found
  // Several packages of a workspace may have a test file of one name.
  const isElsewhere =
    test && path && statOf(path) && (!statOf(test.file) || resolve(projectOf(test.file), test.path!) === path)
  if (!isElsewhere) return found
  return {
    ...found,
    test: { ...test, file: path },
    reference: reference.test === undefined ? reference : { ...reference, file: path },
  }
}

/** Returns whether the runs of a failure read values from a recording. Their messages may have these in any encoding, so they cannot be shown. */
export const usesRecording = (failure: Failure): boolean =>
  failure.scenario.startsWith('races:') && /"recordings?":/.test(JSON.stringify(failure.plan.operations))

/**
 * Returns a stored failure, or a line with one, with the current values of its variables.
 *
 * @param file - its name for the error
 * @throws InputError naming a variable that is not set
 */
export function revealStored<T extends { readonly failure: Failure }>(stored: T, file: string): T {
  try {
    return { ...stored, failure: revealFailure(stored.failure) }
  } catch (error) {
    throw refused(error, `${file} cannot be run`, file)
  }
}
