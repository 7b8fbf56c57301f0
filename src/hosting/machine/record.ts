import { PROGRAM_RECORD, type ProgramRecord } from '../runs/smoke/expectations.js'
import type { HostEnv } from '../../engine/kernel/index.js'
import type { ExitWatch } from './exit-watch.js'
import { excerptOf } from './excerpt.js'

/** The options of a program that its record keeps. */
interface Recorded {
  readonly file?: string | undefined
  readonly sharesModules?: boolean | undefined
  readonly mayExit?: boolean | undefined
  readonly mayFail?: boolean | undefined
}

/** The name of an `ProgramObserver` among the belongings of a node. */
export const OBSERVER = 'seedbed/observer'

/** Receives what the code of a Node program does. */
export interface ProgramObserver {
  /** Reports the result of a condition, and its position in the compiled code. */
  took(holds: boolean, file: number, line: number, column: number): void
  /** @param at - the line that has caught it; none if only its stack was read */
  failed(error: Error, at?: string): void
  /** Reports that a variable of the environment was read. */
  used(name: string, isSet: boolean): void
}

/** The number of lines that are kept of the beginning of the output, and at least of its end. */
const KEPT = 500

/** Collects the facts about a program that the smoke test needs. All incarnations on a node share it. */
export class RecordOfProgram implements ProgramRecord {
  readonly isFile: boolean
  readonly mayExit: boolean
  readonly mayFail: boolean
  readonly ports = new Set<number>()
  readonly httpPorts = new Set<number>()
  readonly http2Ports = new Set<number>()
  readonly unknownHosts = new Set<string>()
  readonly delays = new Set<number>()
  readonly timeLimits = new Map<number, number>()
  /** The watch of the latest incarnation. */
  exitWatch: ExitWatch | undefined
  refused: string | undefined
  observer: ProgramObserver | undefined
  private readonly lines: string[] = []
  private written = 0
  /** Returns the text that the latest incarnation has written without a line break after it. */
  private unfinished: () => readonly string[] = () => []

  private constructor({ file, sharesModules = false, mayExit, mayFail }: Recorded) {
    // A function of the test is a program of the user too, unlike a stub.
    this.isFile = file !== undefined || sharesModules
    this.mayFail = mayFail === true
    this.mayExit = mayExit === true || this.mayFail
  }

  /** Returns the record of a node for its next incarnation. */
  static of(env: HostEnv, options: Recorded, unfinished: () => readonly string[]): RecordOfProgram {
    const belongings = env.belongingsOf(env.id)
    const record = (belongings.get(PROGRAM_RECORD) as RecordOfProgram) ?? new RecordOfProgram(options)
    belongings.set(PROGRAM_RECORD, record)
    for (const line of record.unfinished()) record.wrote(line)
    record.unfinished = unfinished
    record.observer = belongings.get(OBSERVER) as ProgramObserver | undefined
    return record
  }

  wrote(line: string): void {
    this.written++
    if (this.lines.push(line) > 3 * KEPT) this.lines.splice(KEPT, KEPT)
  }

  /** Notes the delay of a timer, ms. Short ones say nothing about outages, and many have a random part. */
  waits(ms: number): void {
    if (ms >= 2000 && ms <= 3_600_000 && this.delays.size < 100) this.delays.add(Number(ms.toPrecision(2)))
    const count = this.timeLimits.get(ms) ?? 0
    if (ms >= 100 && ms <= 120_000 && (count > 0 || this.timeLimits.size < 1000))
      this.timeLimits.set(ms, count + 1)
  }

  /** Returns a function that returns the lines from now on, as far as they are kept. */
  readOn(): () => readonly string[] {
    const { written } = this
    return () => (this.written === written ? [] : this.lines.slice(-Math.min(KEPT, this.written - written)))
  }

  lastOutput(): readonly string[] {
    return excerptOf([...this.lines, ...this.unfinished()])
  }

  /** Lets go of the last incarnation. */
  release(): void {
    this.unfinished = () => []
    this.exitWatch = undefined
  }
}
