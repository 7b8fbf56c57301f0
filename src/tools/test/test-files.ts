import { rmSync } from 'node:fs'
import type { Failure } from 'seedbed/search'
import { failurePath, writeFailure } from '../files/failure-files.js'
import { FAILURES, type Reference } from '../files/reference.js'
import {
  keepRegression,
  readRegressions,
  type Regression,
  regressionsFile,
  writeRegressions,
} from './regressions.js'

/** Writes the files of one failing test. */
export class TestFiles {
  /** The reasons why files could not be written. */
  readonly troubles: string[] = []
  /** The file of a failure that is not confirmed yet, and the stored failures of the test before it. */
  private provisional: { readonly file?: string; readonly before: readonly Regression[] } | undefined

  /** @param test - the name under which the failures of the test are stored */
  constructor(
    readonly testFile: string,
    readonly test: string,
  ) {}

  /** The failures that this test has found earlier. */
  get stored(): Regression[] {
    return readRegressions(this.testFile).filter(({ test }) => test === this.test)
  }

  /** Writes a failure before it is shrunk, because the test runner may end the test meanwhile. */
  keepForNow(failure: Failure, home: Reference | undefined): void {
    this.provisional ??= { before: this.stored, ...this.keep(failure, home) }
  }

  /** Undoes `keepForNow`. */
  withdraw(): void {
    const { provisional, testFile } = this
    if (provisional === undefined) return
    if (provisional.file !== undefined) rmSync(provisional.file, { force: true })
    const others = readRegressions(testFile).filter(({ test }) => test !== this.test)
    this.attempt(regressionsFile(testFile), () =>
      writeRegressions(testFile, [...others, ...provisional.before]),
    )
    this.provisional = undefined
    this.troubles.length = 0
  }

  /**
   * Writes a failure to the file next to the test, and to its own file.
   *
   * @param home - the reference with which `seedbed replay` loads the scenario
   */
  keep(
    failure: Failure,
    home: Reference | undefined,
  ): { readonly file?: string; readonly isStored: boolean } {
    const { testFile, test } = this
    const before = this.stored.map((one) => one.failure.digest)
    // A smoke test is not stored, because every campaign begins with it.
    const isStored =
      failure.plan.smoke !== true &&
      this.attempt(regressionsFile(testFile), () => keepRegression(testFile, { test, failure }))
    const reference = home ?? { name: failure.scenario }
    // If no module identifies the scenario, a file counts as this test's if the test found its failure.
    const isOlder = ({ digest = '' }: Partial<Failure>): boolean =>
      home !== undefined || digest === failure.digest || before.includes(digest)
    const file = failurePath(failure, reference, FAILURES, isOlder)
    return this.attempt(file, () => writeFailure(file, failure, reference))
      ? { file, isStored }
      : { isStored }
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
