/** Decides which stored failures belong to a test. Names are not enough, because tests are moved, renamed, and share names. */
import { existsSync } from 'node:fs'
import type { Scenario } from 'seedbed'
import type { Failure } from 'seedbed/search'
import type { StoredTestMetadata } from '../../runs/search/failing-test.js'
import { getScenarioDuration, listCommonPlanTraits } from '../campaign/outdated-plan.js'
import type { AcceptingTest } from '../files/accepted.js'
import { textOf } from '../files/project.js'
import { readRegressions, type Regression } from '../files/regressions.js'
import { statOf } from '../files/write-whole.js'
import type { VitestTask } from '../campaign/current-test.js'
import { checkAtEndOfFile } from './end-of-file.js'
import { toMissingTestGap, warnOfUnusedRegressions } from './orphans.js'
import { findTestFilesWithFailures } from './find-regression-files.js'
import { type TitledTest, withNumber } from './test-title.js'
import { isWatchMode } from './watch-mode.js'
import { escapeForRunner } from './safe-error.js'
import { hashScenario } from './scenario-hash.js'
import { formatGap, type Gap, mergeGaps } from '../../engine/input/gap.js'

/** Identifies a test within its file. */
export interface TestPosition {
  /** An id that is unique within the test file. */
  readonly id: string
  /** The names of all tests of the file, if they are known. */
  readonly tests?: readonly string[]
  /** The stored failures of the file that no test runs. */
  readonly gaps?: readonly Gap[]
  /** The vitest task. Present only for `simTest`. */
  readonly task?: VitestTask
  /** An error that captures the call site of `simTest`, which the running test's stack lacks. */
  readonly definition?: Error
}

/** A stored failure that may belong to another scenario. It counts only if its plan fits this one. */
export interface AmbiguousRegression {
  readonly line: Regression
  /** The test file next to which the failure is stored. */
  readonly testFile: string
  /** Whether its test may still exist. The known failures of this test then excuse it. */
  readonly mayBeForeign?: boolean
}

/** What this process knows about a test file. */
interface TestFileState {
  /** The file's modification time. A runner in watch mode reloads a changed file. */
  readonly changed: number | undefined
  /** All tests in the order of their calls. */
  readonly called: RegressionOwner[]
  /** The tests that run their stored failures in this thread. */
  readonly begun: RegressionOwner[]
  /** The gaps that the scenarios of its tests allow. */
  readonly allowed: string[]
  /** The other test files of the project that have stored failures. */
  others: readonly string[]
}

const testFileStates = new Map<string, TestFileState>()

function getTestFileState(testFile: string): TestFileState {
  const changed = statOf(testFile)?.mtimeMs
  const known = testFileStates.get(testFile)
  if (known !== undefined && known.changed === changed) return known
  const file: TestFileState = { changed, called: [], begun: [], allowed: [], others: [] }
  testFileStates.set(testFile, file)
  return file
}

/** A test, as the owner of stored and known failures. */
export class RegressionOwner {
  private known: string | undefined
  /** The names to which its known failures belong. */
  readonly accepting: AcceptingTest
  /** The titles of the file's other tests; undefined if the runner reveals none. */
  readonly otherTitles: readonly string[] | undefined

  /**
   * @param test - the name under which its failures are stored
   * @param titled - the test of the runner, if it is known
   */
  constructor(
    readonly testFile: string,
    readonly test: string,
    readonly scenario: Scenario,
    private readonly position: TestPosition,
    private readonly titled?: TitledTest,
  ) {
    const { called } = getTestFileState(testFile)
    this.accepting = this.nameAmong(called)
    this.otherTitles = titled?.numberedOthers
    called.push(this)
  }

  /** Returns the names of its known failures. Calls that share a name are numbered in their order. */
  private nameAmong(earlier: readonly RegressionOwner[]): AcceptingTest {
    const { test, titled, position, scenario } = this
    const count = (owners: readonly RegressionOwner[]): number =>
      new Set(this.filterNamesakes(owners).map(({ mark }) => mark)).size
    const name = withNumber(test, count(earlier))
    if (titled === undefined) return { test: name }
    const inTest = count(earlier.filter((one) => one.titled?.handle === titled.handle))
    return {
      test: titled.title,
      scenario: withNumber(position.task ? scenario.name : test, inTest),
      untitled: { name, isCertain: titled.isInOrder || (position.task !== undefined && !this.isShared) },
    }
  }

  /** Registers the test as started. Call it before running the stored failures. */
  begin(): void {
    const { testFile } = this
    const file = getTestFileState(testFile)
    if (file.begun.push(this) > 1) return
    // Look for stored failures of moved tests only if this test's own file exists. If the `file` option names a made-up path, other test
    // files may be missing for the same reason and not because they moved.
    if (file.changed !== undefined)
      file.others = findTestFilesWithFailures(testFile).filter((one) => one !== testFile)
    warnOfUnusedRegressions(testFile, file.others, () => file.begun.map(({ test }) => test))
  }

  /**
   * Fails the runner's file at its end if no test has taken a stored failure. Before that, a later call of `assertPasses` may take it.
   *
   * @param untested - the gaps that the scenario allows
   */
  rejectOrphansAtEnd(untested: readonly string[] | undefined): void {
    const { testFile, titled } = this
    const { called, allowed } = getTestFileState(testFile)
    allowed.push(...(untested ?? []))
    const listGaps = (): Gap[] => {
      const titles = [titled!.title, ...titled!.others]
      const orphans = tryReadRegressions(testFile).filter(
        (line) =>
          !titles.includes(line.runner?.title ?? line.test) &&
          !called.some((one) => one.test === line.test || one.hadName(line)),
      )
      return mergeGaps([orphans.map((line) => toMissingTestGap(testFile, line))], allowed)
    }
    if (titled === undefined || listGaps().length === 0) return
    checkAtEndOfFile(titled, () => {
      const gaps = listGaps().map((gap) => formatGap(gap))
      if (gaps.length > 0)
        throw new Error(escapeForRunner(['this test file is undecided', ...gaps].join('\n')))
    })
  }

  get mark(): string {
    return (this.known ??= hashScenario(this.scenario))
  }

  /** Returns the facts about this test's scenario that are stored with a failure. */
  readonly marksOf = (failure: Failure): StoredTestMetadata => ({
    owner: this.mark,
    ...(this.isShared && { shared: true }),
    uses: listCommonPlanTraits(failure, this.scenario),
    ...(failure.plan.duration === undefined && { duration: getScenarioDuration(failure, this.scenario) }),
  })

  /** The started tests that have the same name, but a different scenario. */
  private get namesakes(): RegressionOwner[] {
    return this.filterNamesakes(testFileStates.get(this.testFile)!.begun)
  }

  private filterNamesakes(owners: readonly RegressionOwner[]): RegressionOwner[] {
    const { changed } = testFileStates.get(this.testFile)!
    const { id, tests } = this.position
    // Two tests with the same call site normally come from a loop over scenarios. But in watch mode, for example, they may be one test
    // before and after an edit.
    const mayRunAgain = tests !== undefined || changed === undefined || isWatchMode()
    return owners
      .filter((one) => one.test === this.test && !(mayRunAgain && one.position.id === id))
      .filter((one) => one.scenario !== this.scenario && one.mark !== this.mark)
  }

  /** Whether another test of the file is known to have this name. */
  get isShared(): boolean {
    const { tests = [] } = this.position
    return tests.indexOf(this.test) !== tests.lastIndexOf(this.test) || this.namesakes.length > 0
  }

  /** Whether it is certain that no other test of the file stores failures under this name. */
  get isOnlyOwner(): boolean {
    return this.position.tests !== undefined && !this.isShared
  }

  get gaps(): readonly Gap[] {
    return this.position.gaps ?? []
  }

  /** Returns whether a stored failure's scenario had the same faults and script as this scenario, or undefined if that was not stored. */
  hasSameFaults({ owner }: Regression): boolean | undefined {
    return owner === undefined ? undefined : owner.split('-')[0] === this.mark.split('-')[0]
  }

  /** Returns whether a failure that is stored under this test's name may belong to another test. */
  mayBeOfOther(line: Regression): boolean {
    return line.owner !== this.mark && (line.shared === true || this.isShared)
  }

  /** Classifies the project's stored failures as this test's, possibly this test's, or another test's. */
  classifyRegressions(): {
    readonly own: Regression[]
    readonly doubtful: AmbiguousRegression[]
    readonly ofOthers: Regression[]
  } {
    const { testFile, test } = this
    const all = readRegressions(testFile)
    const named = all.filter((line) => line.test === test)
    const isOfOther = ({ owner }: Regression): boolean => this.namesakes.some(({ mark }) => mark === owner)
    const unclear = named.filter((line) => this.mayBeOfOther(line) && !isOfOther(line))
    const renamed = all.filter((line) => line.test !== test && this.hadName(line))
    // Only `simTest` knows which names are gone. A fixed failure of the same scenario must not return under any name.
    const mayBeForeign = ({ owner, fixed }: Regression): boolean =>
      this.position.tests === undefined && !(fixed && owner === this.mark)
    return {
      own: named.filter((line) => !this.mayBeOfOther(line)),
      doubtful: [
        ...unclear.map((line) => ({ line, testFile })),
        ...renamed.map((line) => ({ line, testFile, mayBeForeign: mayBeForeign(line) })),
        ...this.leftBehind(),
      ],
      ofOthers: named.filter(isOfOther),
    }
  }

  /** Returns whether a stored failure names no test that is known to exist, and may come from this test before a rename. */
  private hadName({ test, owner, failure, runner }: Regression): boolean {
    const { tests } = this.position
    const isSimilar = (): boolean => failure.scenario === this.scenario.name || owner === this.mark
    if (tests !== undefined) return !tests.includes(test) && isSimilar()
    if (getTestFileState(this.testFile).called.some((one) => one.test === test)) return false
    // For `node:test`, the stored title lacks the names of the suites.
    const hasTitle = (title: string): boolean => ` ${title}`.endsWith(` ${runner?.title ?? test}`)
    const { title, others = [] } = this.titled ?? {}
    return (title !== undefined && hasTitle(title)) || (!others.some(hasTitle) && isSimilar())
  }

  /** Returns the stored failures that this test seems to have left behind when it moved from another file. */
  private leftBehind(): AmbiguousRegression[] {
    return getTestFileState(this.testFile).others.flatMap((testFile) => {
      const isGone = !existsSync(testFile)
      if (!isGone && /seedbed|assertPasses|simTest|import\.meta|__filename/.test(textOf(testFile))) return []
      const fits = ({ test, owner, failure }: Regression): boolean =>
        test === this.test || (isGone && (failure.scenario === this.scenario.name || owner === this.mark))
      return tryReadRegressions(testFile).flatMap((line) => (fits(line) ? { line, testFile } : []))
    })
  }
}

function tryReadRegressions(testFile: string): Regression[] {
  try {
    return readRegressions(testFile)
  } catch {
    // Another test's corrupt regression file must not fail this test.
    return []
  }
}
