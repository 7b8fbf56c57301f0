import { rmSync } from 'node:fs'
import type { Failure } from 'seedbed/search'
import { failurePath, withVersion, writeFailure } from '../files/failure-files.js'
import { FAILURES, type Reference, writeReference } from '../files/reference.js'
import {
  isStored,
  keepRegression,
  type Regression,
  regressionsFile,
  removeRegression,
  storedLine,
} from '../files/regressions.js'
import type { Owner } from './owners.js'
import { isWatching, mayBeTypo } from './typos.js'

/** Writes the files of one failing test. */
export class TestFiles {
  /** The reasons why files could not be written. */
  readonly troubles: string[] = []
  /** The file and the new line of a failure that is not confirmed yet. */
  private provisional: { readonly file: string | undefined; readonly line: Regression | false } | undefined

  readonly testFile: string
  /** The name under which the failures of the test are stored. */
  readonly test: string

  constructor(readonly owner: Owner) {
    this.testFile = owner.testFile
    this.test = owner.test
  }

  /** Writes a failure before it is shrunk, because the test runner may end the test meanwhile. */
  keepForNow(failure: Failure, home: Reference | undefined): void {
    const line = { test: this.test, failure }
    this.provisional ??= {
      line: !mayBeTypo(failure) && !isStored(this.testFile, line) && this.store(failure) && line,
      file: this.write(failure, home),
    }
  }

  /** Undoes `keepForNow`. */
  withdraw(): void {
    const { testFile, provisional: { file, line } = {} } = this
    if (file !== undefined) rmSync(file, { force: true })
    if (line) this.attempt(regressionsFile(testFile), () => removeRegression(testFile, line))
    this.provisional = undefined
    this.troubles.length = 0
  }

  /** Adds a failure to the file beside the test, and returns whether it has. A smoke test is not stored, because every campaign begins with it. */
  store(failure: Failure): boolean {
    const { testFile, test, owner } = this
    const line: Regression = {
      test,
      failure: withVersion(failure),
      owner: owner.mark,
      ...(owner.isShared && { shared: true }),
    }
    const write = (): void => {
      const before = storedLine(testFile, line)
      if (before === undefined || !owner.mayBeOfOther(before)) keepRegression(testFile, line)
    }
    return failure.plan.smoke !== true && this.attempt(regressionsFile(testFile), write)
  }

  /** Records that a line has the name of several tests. A test that runs alone cannot know this. */
  markAsShared(line: Regression): void {
    const { testFile } = this
    // In watch mode, the other test may be this one before an edit.
    if (line.shared !== true && !isWatching())
      this.attempt(regressionsFile(testFile), () => keepRegression(testFile, { ...line, shared: true }))
  }

  /**
   * Writes a failure to its own file, and returns its path.
   *
   * @param home - the reference with which `seedbed replay` loads the scenario. Default: the test
   */
  write(failure: Failure, home: Reference = { file: this.testFile, test: this.test }): string | undefined {
    const test = { file: writeReference({ file: this.testFile }, FAILURES), name: this.test }
    const own = { ...failure, test }
    const file = failurePath(own, home, FAILURES)
    return this.attempt(file, () => writeFailure(file, own, home)) ? file : undefined
  }

  /** Returns whether a file was written. */
  attempt(path: string, write: () => void): boolean {
    try {
      write()
      return true
    } catch (error) {
      this.troubles.push(`${path} cannot be written: ${(error as Error).message}`)
      return false
    }
  }
}
