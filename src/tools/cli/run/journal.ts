import { closeSync, readFileSync, writeFileSync } from 'node:fs'
import { join, sep } from 'node:path'
import { portfolio as defaultStrategy, type RunSummary } from 'seedbed/search'
import { InputError, formatValue, unknownWord } from '../../../engine/input/index.js'
import { assertWritableFile, openToAppend, statOf } from '../../files/write-whole.js'
import { tryWrite } from '../files/unwritten.js'
import { codeOf } from '../../load/module.js'
import { version } from '../../system/own-package.js'
import type { RunJob } from './prepare.js'
import type { VersionedPlanner } from '../../../runs/run/strategies/portfolio.js'
import { concealRecord, revealRecord } from '../../../engine/input/secrets/references.js'
import { refused } from '../../files/bad-input.js'

const VERSION = 1
const VERDICTS = ['pass', 'fail', 'undecided']

const PORTFOLIO_VERSION = (defaultStrategy.plan as VersionedPlanner).$portfolioVersion!

/** The journal of a campaign. It has one line for each run, so that an interrupted campaign can continue. */
export class Journal {
  private whole = true

  private constructor(
    readonly path: string,
    /** The campaign to continue. It keeps the portfolio with which it began. */
    readonly job: RunJob,
    /** The runs that the journal already had, each seed once. */
    readonly known: readonly RunSummary[],
    /** Whether the journal was created by this version of seedbed. */
    readonly isCurrent: boolean,
    private readonly file: number,
  ) {}

  /**
   * Opens or creates the journal of a campaign.
   *
   * @param path - a file, or a folder. In a folder, the file is named after the campaign
   * @throws InputError when the file is not a journal or belongs to another campaign
   */
  static open(path: string, given: RunJob): Journal {
    const file = resolveJournalPath(path, given)
    assertWritableFile(file, '--resume')
    const { lines, length } = statOf(file) === undefined ? { lines: [], length: 0 } : readJournal(file)
    const found = lines.length === 0 ? undefined : upgradeHeader(lines[0])
    const strategy = String(found?.strategy)
    const keepsPortfolio = /^portfolio-\d+$/.test(strategy) && given.subject.strategy === 'portfolio'
    const job = keepsPortfolio ? { ...given, subject: { ...given.subject, strategy } } : given
    const header = createHeader(job)
    if (found !== undefined) assertSameCampaign(found, header, file)
    // Earlier releases stored failures of programs without their causes. These seeds run again.
    const known = parseRuns(lines, file)
      .map((run) => upgradeRun(run, job.subject.strategy))
      .filter((run) => !job.accepted || run.verdict !== 'fail' || 'causes' in run)
    try {
      // Remove an incomplete last line, which was left when its process ended. Its seed runs again.
      const opened = openToAppend(file, length)
      if (length === 0) writeFileSync(opened, `${JSON.stringify(concealRecord(header))}\n`)
      return new Journal(file, job, known, found?.release === version() && 'export' in found, opened)
    } catch (error) {
      throw createWriteError(file, error)
    }
  }

  /** Writes a run to the journal immediately. */
  add(summary: RunSummary): void {
    const line = `${JSON.stringify(concealRecord(toStorableSummary(summary)))}\n`
    // A journal must not have gaps, so it ends at the first run that cannot be written.
    this.whole &&= tryWrite('--resume', this.path, () => writeFileSync(this.file, line))
  }

  close(): void {
    closeSync(this.file)
  }
}

function resolveJournalPath(path: string, { scenario, mutant }: RunJob): string {
  const name = [scenario.name, ...(mutant ? [mutant.name] : [])].join('-')
  const isFolder = statOf(path)?.isDirectory() === true || path.endsWith('/') || path.endsWith(sep)
  return isFolder ? join(path, `${name}.journal`) : path
}

/** Returns a run without the details of its violations, which may be large and need not be JSON. */
export function toStorableSummary(summary: RunSummary): RunSummary {
  const violations = summary.violations.map(
    ({ check, message, finding, at, node, place, stack, waiting }) => ({
      check,
      message,
      finding,
      at,
      node,
      place,
      stack,
      waiting,
    }),
  )
  return { ...summary, violations }
}

/** Returns the first line: everything that determines the results of the runs. */
function createHeader({ scenario, subject }: RunJob): object {
  const { parameters, mutant, strategy, reference } = subject
  return {
    seedbed: 'journal',
    version: VERSION,
    release: version(),
    scenario: scenario.name,
    parameters,
    mutant: mutant ?? null,
    strategy,
    ...(strategy === 'portfolio' && { portfolio: PORTFOLIO_VERSION }),
    // Variants share their scenario's name, so the code hash and the export name must distinguish them.
    code: reference.file === undefined ? undefined : codeOf(reference.file),
    export: reference.member ?? null,
  }
}

/** Returns the complete lines of a journal, and their length in bytes. */
function readJournal(file: string): { lines: object[]; length: number } {
  if (!statOf(file)!.isFile()) throw new InputError('--resume', `${file} is not a file`)
  const bytes = readFileSync(file)
  const length = bytes.lastIndexOf(10) + 1
  if (length === 0 && bytes.length > 0) throw createNotAJournalError(file)
  const lines = bytes.subarray(0, length).toString('utf8').split('\n').slice(0, -1)
  const records = lines.map((line, index) => parseLine(line, file, index + 1))
  try {
    return { lines: records.map(revealRecord), length }
  } catch (error) {
    throw refused(error, `${file} cannot be resumed`, file)
  }
}

/** Renames the strategy in an older header from `portfolio` to its versioned name, such as `portfolio-3`. A header without a version has version 1. */
function upgradeHeader(header: object): Readonly<Record<string, unknown>> {
  const fields = header as Readonly<Record<string, unknown>>
  const { strategy, portfolio = 1 } = fields
  return strategy === 'portfolio' && Number(portfolio) < PORTFOLIO_VERSION
    ? { ...fields, strategy: `portfolio-${Number(portfolio)}` }
    : fields
}

/** Adds `plannedBy` to a run of a release that stored its value in `strategy`. */
const upgradeRun = (run: RunSummary, strategy: string): RunSummary =>
  run.strategy === undefined ? run : { ...run, strategy, plannedBy: run.plannedBy ?? run.strategy }

function parseRuns(lines: readonly object[], file: string): RunSummary[] {
  const bySeed = new Map<number, RunSummary>()
  lines.slice(1).forEach((run, index) => {
    const { seed, verdict, digest } = run as Partial<RunSummary>
    if (!Number.isSafeInteger(seed) || typeof verdict !== 'string' || typeof digest !== 'string')
      throw new InputError('--resume', `${file}:${index + 2}: ${formatValue(run)} is not a run`)
    if (!VERDICTS.includes(verdict))
      throw unknownWord(`--resume: ${file}:${index + 2}`, verdict, VERDICTS, 'a verdict')
    bySeed.set(seed!, run as RunSummary)
  })
  return [...bySeed.values()]
}

function parseLine(line: string, file: string, number: number): object {
  try {
    const value: unknown = JSON.parse(line)
    if (typeof value === 'object' && value !== null) return value
  } catch {
    // The error is thrown below, with the line number.
  }
  if (number === 1) throw createNotAJournalError(file)
  throw new InputError('--resume', `${file}:${number}: ${formatValue(line)} is not valid JSON`)
}

function assertSameCampaign(has: Readonly<Record<string, unknown>>, wanted: object, file: string): void {
  if (has.seedbed !== 'journal') throw createNotAJournalError(file)
  for (const [key, value] of Object.entries(wanted)) {
    if (JSON.stringify(has[key]) === JSON.stringify(value)) continue
    if (key === 'release' || predatesField(has, key)) continue
    if (key === 'code')
      throw new InputError(
        '--resume',
        `${file} was written for different code: the scenario's file, or one that it imports, has changed since; delete the journal or use another file`,
      )
    throw new InputError(
      '--resume',
      `${file} is the journal of another campaign: there, ${key} is ${formatValue(has[key])}, here ${formatValue(value)}`,
    )
  }
}

/** Returns whether a journal predates a header field. For example, the first release wrote no code hash. */
const predatesField = (has: Readonly<Record<string, unknown>>, key: string): boolean =>
  has[key] === undefined && (key === 'export' || (key === 'code' && has.release === '0.0.0'))

function createNotAJournalError(file: string): InputError {
  return new InputError('--resume', `${file} is not the journal of a campaign`)
}

function createWriteError(file: string, error: unknown): InputError {
  return new InputError('--resume', `${file} cannot be written: ${(error as Error).message}`)
}
