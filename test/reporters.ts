import { relative } from 'node:path'
import { DefaultReporter, type Reporter, type TestCase, type TestModule, type Vitest } from 'vitest/node'
import { type FileRecord, writeRun } from '../scripts/test-records.mjs'
import { pathOf } from './sequencer.js'

/** The time after which a file counts as blocked, ms. The longest file takes about five minutes. */
const LIMIT = 600_000

/** Names test files that do not end. The time limit of vitest cannot end a test that blocks its thread, and its output would not show which one it is. */
export class BlockedFilesReporter implements Reporter {
  private readonly timers = new Map<string, NodeJS.Timeout>()

  onTestModuleQueued({ moduleId }: TestModule): void {
    const report = () => console.error(`still running after ${LIMIT / 1000} s: ${relative('', moduleId)}`)
    this.timers.set(moduleId, setTimeout(report, LIMIT).unref())
  }

  onTestModuleEnd({ moduleId }: TestModule): void {
    clearTimeout(this.timers.get(moduleId))
  }
}

function createRecord(module: TestModule): FileRecord {
  const isSkipped = (test: TestCase): boolean => test.result().state === 'skipped'
  const tests = [...module.children.allTests()]
  // A suite that makes its tests from missing data has none.
  const empty = [...module.children.allSuites()].filter(({ children }) => children.size === 0)
  const failed = [
    ...module.errors().map(({ message }) => message),
    ...[...module.children.allTests('failed')].map(
      (test) => `${test.fullName}: ${test.result().errors?.[0].message}`,
    ),
  ]
  return {
    file: pathOf(module),
    ran: tests.filter((test) => !isSkipped(test)).map(({ fullName }) => fullName),
    skipped: [...tests.filter(isSkipped), ...empty].map(({ fullName }) => fullName),
    failed: failed.map((text) => text.slice(0, 300)),
  }
}

/** Records each run in build/test-runs/, for scripts/test-report.mjs. */
export class RecordingReporter implements Reporter {
  private mode = ''

  onInit({ vite }: Vitest): void {
    this.mode = vite.config.mode
  }

  onTestRunEnd(modules: readonly TestModule[], errors: readonly { message: string }[]): void {
    const records = modules.map(createRecord)
    records[0]?.failed.push(
      ...errors.map(({ message }) => `(an unhandled error in some file) ${message.slice(0, 300)}`),
    )
    writeRun(this.mode, records)
  }
}

/** Shows the progress of `npm test`, and prints only failed files and the totals. */
export class ShortReporter extends DefaultReporter {
  constructor() {
    super({ silent: 'passed-only' })
  }

  protected override printTestModule(module: TestModule): void {
    if (module.state() === 'failed') super.printTestModule(module)
  }

  override onTestRunEnd(...results: Parameters<DefaultReporter['onTestRunEnd']>): void {
    super.onTestRunEnd(...results)
    this.log(
      'These are the short tests. To run all tests of a lane, see "npm run test:lane" in CONTRIBUTING.md.',
    )
  }
}
