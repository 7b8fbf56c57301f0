/** Turns mistakes on and off in one thread, and records which code has run. */
import { realpathSync } from 'node:fs'
import { actingHost, actingTurn } from '../../../engine/kernel/index.js'
import { editSources } from '../../system/edited-sources.js'
import { isOwnFile } from '../../system/callers-folder.js'
import { isOfPackage } from '../../system/loops.js'
import { disablerOf } from './library-mistakes.js'
import { AT_LOAD, SWITCH, SWITCH_VALUE, type Switch, withSwitches } from './switches.js'

/** Lines of a file that no process has run. */
export interface UnreachedLines {
  readonly file: string
  readonly line: number
  readonly lastLine: number
  /** The first statement or expression in them that has not run. Other code in its line may have. */
  readonly code: string
}

export class Switchboard {
  readonly switches: Switch[] = []
  /** The number of the mistake that is made. */
  on: number | undefined
  /** The switches that processes have reached since `take`. */
  private recent = new Set<number>()
  private readonly byProcesses = new Set<number>()
  /** The switches that checks, workloads and stories have reached. Mistakes in them say nothing about the checks. */
  private readonly byOthers = new Set([AT_LOAD])

  /** @param files - the real paths of the files that get switches. Default: all that belong to no package */
  constructor(files: readonly string[] | undefined) {
    // A loader may try Node first, and then read the file again.
    const texts = new Map<string, string>()
    editSources((path, source) => {
      const file = realpathSync(path)
      if (!(files?.includes(file) ?? !(isOfPackage(file) || isOwnFile(file)))) return source
      if (!texts.has(file)) texts.set(file, withSwitches(file, source, this.switches))
      return texts.get(file)!
    })
    Object.defineProperty(globalThis, SWITCH, { value: this.ask })
    Object.defineProperty(globalThis, SWITCH_VALUE, { value: this.askForValue })
  }

  private readonly ask = (number: number): boolean => {
    const isOfProcess = Boolean(actingTurn()?.node) && actingHost()?.isViewed !== true
    if (this.on === undefined) (isOfProcess ? this.recent : this.byOthers).add(number)
    return isOfProcess && number === this.on
  }

  /** Asks the switch only for a part of the library, so that no other value counts as a mistake. */
  private readonly askForValue = (
    number: number,
    value: unknown,
  ): { readonly value: unknown } | undefined => {
    if (value === undefined || value === null) return undefined
    const disable = disablerOf(this.switches[number].kind!, value)
    return { value: disable !== undefined && this.ask(number) ? disable() : value }
  }

  /** Returns the switches that processes have reached since the last call. */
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

  /** Returns the mistakes in code that processes have run, by their numbers. */
  reachedMistakes(): number[] {
    return [...this.byProcesses]
      .filter((number) => this.switches[number].after !== undefined)
      .sort((a, b) => a - b)
  }

  /** Returns the code of processes that has not run. Neighbouring statements are one item. */
  unreached(): UnreachedLines[] {
    const files = this.files()
    const found = [] as UnreachedLines[]
    let previous: Switch | undefined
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
