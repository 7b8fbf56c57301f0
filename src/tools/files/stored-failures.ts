/** Reads the failures that an argument of a command names. */
import { dirname, resolve } from 'node:path'
import type { Failure } from 'seedbed/search'
import { InputError, unknownWord } from '../../engine/input/index.js'
import { readFailure } from './read-failure.js'
import { FAILURES, parseReference, type Reference } from './reference.js'
import { idOf, readRegressions, REGRESSIONS } from './regressions.js'
import { statOf } from './write-whole.js'

export interface StoredFailure {
  /** The argument that names this failure alone. */
  readonly file: string
  readonly failure: Failure
  readonly reference: Reference
  /** The test that has found it, with an absolute path. */
  readonly test?: Failure['test']
  /** Whether it is a line in the file beside its test. */
  readonly isLine?: true
}

/**
 * Reads a failure file, the file beside a test, or one line of that: `FILE#id`.
 *
 * @throws InputError if there is no such failure
 */
export function readStored(argument: string): StoredFailure[] {
  const [, testFile, id] = /^(.*)\.seedbed\.json(?:#(\w+))?$/s.exec(argument) ?? []
  if (testFile === undefined || isFailureFile(argument)) return [readFailureFile(argument)]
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
  return lines.map(({ test, failure }) => ({
    file: `${file}#${idOf(failure)}`,
    failure,
    reference: { file: resolve(testFile), test },
    test: { file: resolve(testFile), name: test },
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

/** Reads a failure file. If its paths lead nowhere, as after a download from CI, they are relative to the default folder for failures. */
export function readFailureFile(file: string): StoredFailure {
  const failure = readFailure(file)
  const [here, usual] = [dirname(resolve(file)), resolve(FAILURES)].map((base): StoredFailure => {
    const test = failure.test && { ...failure.test, file: resolve(base, failure.test.file) }
    return { file, failure, reference: parseReference(failure.scenario, base), test }
  })
  const exists = ({ reference, test }: StoredFailure): boolean =>
    statOf(reference.file ?? reference.program ?? reference.goPackage ?? test?.file ?? '.') !== undefined
  return exists(here) || !exists(usual) ? here : usual
}
