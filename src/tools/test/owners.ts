/** Decides which stored failures belong to a test. Names cannot, because tests move, get new names, and share names. */
import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import type { Scenario } from 'seedbed'
import type { Failure } from 'seedbed/search'
import type { Marks, TestRunner } from '../../runs/search/found-by.js'
import { OuterState } from '../../runs/search/verify/outer-state.js'
import { usesOf } from '../campaign/outdated.js'
import { textOf } from '../files/project.js'
import { readRegressions, type Regression } from '../files/regressions.js'
import { statOf } from '../files/write-whole.js'
import type { CurrentTest, VitestTask } from './current-test.js'
import { warnOfUnused } from './orphans.js'
import { testFilesWithFailures } from './strays.js'
import { isWatching } from './typos.js'

const hashOf = (value: unknown): string =>
  createHash('sha256')
    .update(JSON.stringify(value, (_, one: unknown) => (typeof one === 'bigint' ? String(one) : one)))
    .digest('hex')
    .slice(0, 6)

/** Returns two hashes without the name of a scenario: one of the faults that it claims to survive, and one of its code. */
function markOf(scenario: Scenario): string {
  const { faults, faultModel, story } = scenario.options(scenario.parameters)
  const outer = OuterState.earliest(scenario)
  const script = Object.values(story ?? {}).map(String)
  const claims = [typeof faults === 'function' ? faults.open : faults, faultModel, script]
  const values = outer?.values().filter(([name]) => name !== '.name')
  return `${hashOf(claims)}-${hashOf([outer?.sources(), values])}`
}

/** The place of a test among the tests of its file. */
export interface Position {
  /** Tells this test from the others of its file. */
  readonly id: string
  /** The names of all tests of the file, if they are known. */
  readonly tests?: readonly string[]
  /** Present for `simTest`. */
  readonly task?: VitestTask
  /** An error with the stack of the call of `simTest`. The stack of the running test lacks that line. */
  readonly definition?: Error
  /** These two are present if the test has moved into a thread that cannot see its runner. */
  readonly current?: CurrentTest
  readonly runner?: TestRunner
}

/** A line that may be of another scenario. It counts only if its plan violates the same check again. */
export interface Doubtful {
  readonly line: Regression
  /** The test file beside which it is stored. */
  readonly testFile: string
}

/** A test file as this process has seen it. */
interface Seen {
  /** A runner in watch mode loads a changed file again. */
  readonly changed: number | undefined
  readonly begun: Owner[]
  /** The other test files of the project that have stored failures. */
  readonly others: readonly string[]
}

const seen = new Map<string, Seen>()

function seenOf(testFile: string): Seen {
  const changed = statOf(testFile)?.mtimeMs
  const known = seen.get(testFile)
  if (known !== undefined && known.changed === changed) return known
  // The option `file` may name a file that does not exist. Then others like it are no sign of a move.
  const others =
    changed === undefined ? [] : testFilesWithFailures(testFile).filter((one) => one !== testFile)
  const file: Seen = { changed, begun: [], others }
  seen.set(testFile, file)
  warnOfUnused(testFile, others, () => file.begun.map(({ test }) => test))
  return file
}

/** A test, as the owner of stored failures. */
export class Owner {
  private known: string | undefined

  /** @param test - the name under which its failures are stored */
  constructor(
    readonly testFile: string,
    readonly test: string,
    readonly scenario: Scenario,
    private readonly position: Position,
  ) {}

  /** Call it when the test begins with its stored failures. */
  begin(): void {
    seenOf(this.testFile).begun.push(this)
  }

  get mark(): string {
    return (this.known ??= markOf(this.scenario))
  }

  /** Returns the facts about this test's scenario that are stored with a failure. */
  readonly marksOf = (failure: Failure): Marks => ({
    owner: this.mark,
    ...(this.isShared && { shared: true }),
    uses: usesOf(failure, this.scenario),
  })

  /** The tests of this name that have begun with another scenario. */
  private get namesakes(): Owner[] {
    const { begun = [], changed } = seen.get(this.testFile) ?? {}
    const { id, tests } = this.position
    // The same call is a loop over scenarios, unless the test may have run before with other code.
    const mayRunAgain = tests !== undefined || changed === undefined || isWatching()
    return begun
      .filter((one) => one.test === this.test && !(mayRunAgain && one.position.id === id))
      .filter((one) => one.scenario !== this.scenario && one.mark !== this.mark)
  }

  /** Whether another test of the file is known to have this name. */
  get isShared(): boolean {
    const { tests = [] } = this.position
    return tests.indexOf(this.test) !== tests.lastIndexOf(this.test) || this.namesakes.length > 0
  }

  /** Returns whether the scenario of a line had the same faults and story as this one; undefined if the line does not say. */
  claimsAs({ owner }: Regression): boolean | undefined {
    return owner === undefined ? undefined : owner.split('-')[0] === this.mark.split('-')[0]
  }

  /** Returns whether a line under the name of this test may be of another test. */
  mayBeOfOther(line: Regression): boolean {
    return line.owner !== this.mark && (line.shared === true || this.isShared)
  }

  /** Sorts the stored failures of the project. */
  lines(): { readonly own: Regression[]; readonly doubtful: Doubtful[]; readonly ofOthers: Regression[] } {
    const { testFile, test } = this
    const all = readRegressions(testFile)
    const named = all.filter((line) => line.test === test)
    const isOfOther = ({ owner }: Regression): boolean => this.namesakes.some(({ mark }) => mark === owner)
    const unclear = named.filter((line) => this.mayBeOfOther(line) && !isOfOther(line))
    const renamed = all.filter((line) => line.test !== test && this.hadName(line))
    return {
      own: named.filter((line) => !this.mayBeOfOther(line)),
      doubtful: [...[...unclear, ...renamed].map((line) => ({ line, testFile })), ...this.leftBehind()],
      ofOthers: named.filter(isOfOther),
    }
  }

  /** Returns whether a line of this file has the name of no test, and seems to be of this one. */
  private hadName({ test, owner, failure }: Regression): boolean {
    const { tests } = this.position
    if (tests !== undefined)
      return !tests.includes(test) && (failure.scenario === this.scenario.name || owner === this.mark)
    const hasBegun = seenOf(this.testFile).begun.some((one) => one.test === test)
    return !hasBegun && owner === this.mark && !isOption(test, textOf(this.testFile))
  }

  /** Returns the lines that seem to be of this test, beside files that no longer have it. */
  private leftBehind(): Doubtful[] {
    return seenOf(this.testFile).others.flatMap((testFile) => {
      const isGone = !existsSync(testFile)
      if (!isGone && /seedbed|assertPasses|simTest|import\.meta|__filename/.test(textOf(testFile))) return []
      const fits = ({ test, owner, failure }: Regression): boolean =>
        test === this.test || (isGone && (failure.scenario === this.scenario.name || owner === this.mark))
      return readableLines(testFile).flatMap((line) => (fits(line) ? { line, testFile } : []))
    })
  }
}

/** Returns whether the text of a test file gives a test this name. */
const isOption = (name: string, text: string): boolean =>
  [...text.matchAll(/\bname: *(['"`])(.*?)\1/g)].some((found) => found[2] === name)

function readableLines(testFile: string): Regression[] {
  try {
    return readRegressions(testFile)
  } catch {
    // A damaged file of another test does not fail this one.
    return []
  }
}
