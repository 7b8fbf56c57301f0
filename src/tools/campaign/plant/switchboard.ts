/** Enables and disables mutations in one thread, and records code coverage. */
import { realpathSync } from 'node:fs'
import { actingHost, actingTurn } from '../../../engine/kernel/active-turn.js'
import { editSources } from '../../system/edited-sources.js'
import { isOwnFile } from '../../system/callers-folder.js'
import { isOfPackage } from '../../system/loops.js'
import { findBrokenReplacement } from './library-mutations.js'
import {
  LOAD_TIME_INDEX,
  SWITCH_FUNCTION_NAME,
  VALUE_FUNCTION_NAME,
  type MutationSwitch,
  instrumentMutations,
} from './switches.js'

/** Lines of a file that no process has run. */
export interface UnreachedLines {
  readonly file: string
  readonly line: number
  readonly lastLine: number
  /** The first unreached statement or expression in these lines. Other code on the same line may have run. */
  readonly code: string
}

export class MutationSwitchboard {
  readonly switches: MutationSwitch[] = []
  /** The index of the active mutation. */
  on: number | undefined
  /** The instrumented locations that processes have reached since the last call of `take`. */
  private recent = new Set<number>()
  private readonly byProcesses = new Set<number>()
  /**
   * The code locations that checks, workloads or test scripts have executed. They are not reported as unreached, and are mutated only when
   * a node runs them.
   */
  private readonly byOthers = new Set([LOAD_TIME_INDEX])

  /** @param files - the real paths of the files to instrument. Default: all files outside packages */
  constructor(files: readonly string[] | undefined) {
    // Cache the instrumented source: a loader may try Node's import first, and then read the file again.
    const texts = new Map<string, string>()
    editSources((path, source) => {
      const file = realpathSync(path)
      if (!(files?.includes(file) ?? !(isOfPackage(file) || isOwnFile(file)))) return source
      if (!texts.has(file)) texts.set(file, instrumentMutations(file, source, this.switches))
      return texts.get(file)!
    })
    Object.defineProperty(globalThis, SWITCH_FUNCTION_NAME, { value: this.ask })
    Object.defineProperty(globalThis, VALUE_FUNCTION_NAME, { value: this.askForValue })
  }

  private readonly ask = (number: number): boolean => {
    const isOfProcess = Boolean(actingTurn()?.node) && actingHost()?.isViewed !== true
    if (this.on === undefined) (isOfProcess ? this.recent : this.byOthers).add(number)
    return isOfProcess && number === this.on
  }

  /**
   * Called by instrumented code. If `value` is a seedbed helper such as `Durable` and this mutation is active, returns a broken version
   * instead.
   */
  private readonly askForValue = (
    number: number,
    value: unknown,
  ): { readonly value: unknown } | undefined => {
    if (value === undefined || value === null) return undefined
    const disable = findBrokenReplacement(this.switches[number].kind!, value)
    return { value: disable !== undefined && this.ask(number) ? disable() : value }
  }

  /** Returns the instrumented locations that processes have reached since the last call. */
  take(): ReadonlySet<number> {
    const { recent } = this
    for (const number of recent) this.byProcesses.add(number)
    this.recent = new Set()
    return recent
  }

  /** Returns the files with code that processes have run. */
  files(): string[] {
    return [...new Set([...this.byProcesses].map((number) => this.switches[number].file))]
  }

  /** Returns the indexes of the mutations in code that processes have run. */
  reachedMistakes(): number[] {
    return [...this.byProcesses]
      .filter((number) => this.switches[number].after !== undefined)
      .sort((a, b) => a - b)
  }

  /** Returns the source lines of the system under test that no run has executed. Adjacent statements are merged into one entry. */
  unreached(): UnreachedLines[] {
    const files = this.files()
    const found = [] as UnreachedLines[]
    let previous: MutationSwitch | undefined
    for (const [number, one] of this.switches.entries()) {
      const { file, line, lastLine, before: code, after, within } = one
      if (after !== undefined || !files.includes(file)) continue
      if (this.byProcesses.has(number) || this.byOthers.has(number)) previous = undefined
      else if (within === undefined || this.byProcesses.has(within)) {
        const continues =
          previous?.file === file && previous.within === within && line <= previous.lastLine + 1
        found.push(continues ? { ...found.pop()!, lastLine } : { file, line, lastLine, code })
        previous = one
      }
    }
    return found
  }
}
