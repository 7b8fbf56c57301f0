/** Observes the code of Node programs: its conditions, its errors, and the variables that it reads. */
import { relative } from 'node:path'
import { outsideHandlers } from '../../engine/kernel/guard/index.js'
import type { HostEnv } from '../../engine/kernel/index.js'
import { counter } from '../../engine/kernel/active-turn.js'
import { OBSERVER, type ProgramObserver } from '../machine/record.js'
import { reportedAt } from './graph/compile.js'
import { current } from './incarnation.js'
import { linesIn, originOf } from './waits/source-maps.js'

/** The actions of the code within some time. Places have the form `src/cart.js:31`. */
export interface Conduct {
  /** The results of its `if` and `case` conditions, the latest last. Each occurs once. */
  readonly branches: readonly Branch[]
  /** The first error that it has caught, or else printed. */
  readonly error?: { readonly text: string; readonly place: string | undefined; readonly code: string }
  /** The variables that it has read, and whether they had a value. */
  readonly variables: ReadonlyMap<string, boolean>
}

/** One result of one condition. Equal branches are one object. */
export interface Branch {
  readonly place: string
  /** Tells the conditions of one line apart. */
  readonly column: number
  /** The text of that line. */
  readonly code: string
  readonly holds: boolean
}

/** Returns a text that is equal for one branch in all runs. */
export const keyOfBranch = ({ place, column, holds }: Branch): string => `${place} ${column} ${holds}`

const MAX_ERRORS = 20
const LONGEST_LINE = 300
/** Matches the first frame of a stack that is in no package. */
const OWN_FRAME = /^ +at (?!.*node_modules)(?:.* \(|async )?(.+):(\d+):(\d+)\)?$/m

function placeOf(...position: Parameters<typeof originOf>): string {
  const [file, line] = originOf(...position)
  return `${outsideHandlers(() => relative('.', file)).replaceAll('\\', '/')}:${line}`
}

const watcher: typeof counter.watcher = {
  took: (...report) => current()?.record.observer?.took(...report),
  caught(error, ...at) {
    if (error instanceof Error) current()?.record.observer?.failed(error, placeOf(...reportedAt(...at)))
  },
}

export class CodeObserver implements ProgramObserver {
  /** The variables that were read since the start, and whether they had a value the last time. */
  readonly variables = new Map<string, boolean>()
  /** The branches of the whole run, by their position and result. */
  private readonly known = new Map<string, Branch>()
  private readonly files = new Map<string, readonly string[]>()
  private taken = new Set<Branch>()
  private errors: { readonly error: Error; readonly at: string | undefined }[] = []
  private read = new Map<string, boolean>()

  /** The branches of the whole run. */
  get branches(): Branch[] {
    return [...this.known.values()]
  }

  /** Observes the programs that start on this node from now on. */
  attach(env: HostEnv): void {
    counter.watcher = watcher
    env.belongingsOf(env.id).set(OBSERVER, this)
  }

  took(holds: boolean, file: number, line: number, column: number): void {
    const key = `${file} ${line} ${column} ${holds}`
    let branch = this.known.get(key)
    if (branch === undefined) {
      const place = placeOf(...reportedAt(file, line, column))
      this.known.set(key, (branch = { place, column, code: this.codeAt(place), holds }))
    }
    this.taken.delete(branch)
    this.taken.add(branch)
  }

  failed(error: Error, at?: string): void {
    if (this.errors.length < MAX_ERRORS) this.errors.push({ error, at })
  }

  used(name: string, isSet: boolean): void {
    this.variables.set(name, isSet)
    this.read.set(name, isSet)
  }

  /** Forgets what the code has done so far. */
  release(): void {
    ;[this.taken, this.errors, this.read] = [new Set(), [], new Map<string, boolean>()]
  }

  /** Returns what has happened since the last call of `release`. */
  conduct(): Conduct {
    // Libraries create errors without a message, only to keep a stack.
    const errors = this.errors.filter(({ error }) => Boolean(error.message))
    const first = errors.find(({ at }) => at !== undefined) ?? errors.at(0)
    const seen = { branches: [...this.taken], variables: new Map(this.read) }
    if (first === undefined) return seen
    const { name, message, stack } = first.error
    const [, file, line, column] = OWN_FRAME.exec(String(stack)) ?? []
    const place = file === undefined ? first.at : placeOf(file, Number(line), Number(column))
    return { ...seen, error: { text: `${name}: ${message}`, place, code: this.codeAt(place) } }
  }

  private codeAt(place = ''): string {
    const [, file = '', line] = /^(.*):(\d+)$/.exec(place) ?? []
    if (!this.files.has(file))
      this.files.set(
        file,
        outsideHandlers(() => linesIn(file)),
      )
    return this.files.get(file)![Number(line) - 1]?.trim().slice(0, LONGEST_LINE) ?? ''
  }
}
