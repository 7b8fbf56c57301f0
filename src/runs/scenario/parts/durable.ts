import { shown } from '../../../engine/input/index.js'
import { type Disk, type Env, seal } from '../../../engine/kernel/index.js'
import { SHOWN_AS } from '../../../engine/kernel/shown-as.js'
import { executeOnce, type Table } from './sessions.js'

/**
 * A value that survives crashes. It is read when it is created, and each change is flushed before the call returns. The value is frozen plain
 * data. Each change writes all of it, so a log of thousands of entries belongs into a `Journal` of `seedbed/protocols/journal`.
 *
 * @example
 * ```ts
 * import { Durable, run, scenario, services } from 'seedbed'
 * const voter = (env) => {
 *   const state = new Durable(env, 'state', { term: 0, vote: null })
 *   return { start: () => state.update({ term: state.value.term + 1 }) }
 * }
 * const voting = scenario({ name: 'voting', servers: services({ voter }), duration: 10, checks: [] })
 * const { verdict } = await run(voting, { seed: 1 })
 * verdict // => 'pass'
 * ```
 * @public
 */
export class Durable<T> {
  private readonly disk: Disk
  private stored: T
  private answers: Table | undefined
  private isChanging = false

  /**
   * @param file - a file of the disk for this value alone. Its first record is the value
   * @param initial - the value until the first change
   */
  constructor(
    env: Pick<Env, 'disk'>,
    private readonly file: string,
    initial: T,
  ) {
    if (env?.disk === undefined)
      throw new TypeError(
        `Durable: found ${shown(env)}; expected env. The initial value of a field cannot read this.env yet, so create the Durable in the constructor`,
      )
    if (typeof file !== 'string')
      throw new TypeError(`Durable: found ${shown(file)} after env; expected the name of a file`)
    seal(initial)
    this.disk = env.disk
    const records = this.disk.recover<unknown>(file)
    this.stored = records.length === 0 ? initial : (records[0] as T)
    this.answers = records[1] as Table | undefined
  }

  get value(): Readonly<T> {
    return this.stored
  }

  /** Replaces the value. @throws DiskFullError; the value is then unchanged */
  set(value: T): void {
    seal(value)
    this.atomically(() => (this.stored = value))
  }

  /** Replaces some fields of an object, with one write. */
  update(fields: T extends readonly unknown[] ? never : Partial<T & object>): void {
    for (const part of [this.stored, fields])
      if (typeof part !== 'object' || part === null || Array.isArray(part))
        throw new TypeError(
          `update of "${this.file}": found ${shown(part)}; expected an object. Use set for other values`,
        )
    this.set({ ...this.stored, ...fields })
  }

  /**
   * Does the same as `once` of `Sessions`, and keeps the answer on the disk. The changes that `execute` makes to this value are written together
   * with the answer, when it has returned. If it throws, they are undone.
   */
  once<R>(id: string, execute: () => R): R {
    return this.atomically(() =>
      executeOnce(this.answers ?? {}, id, execute, (name, session) => {
        this.answers = { ...this.answers, [name]: session }
      }),
    )
  }

  /** @internal */
  [SHOWN_AS](): object {
    return { value: this.stored }
  }

  private atomically<R>(change: () => R): R {
    if (this.isChanging) return change()
    const { stored, answers } = this
    this.isChanging = true
    try {
      const result = change()
      if (Object.is(stored, this.stored) && answers === this.answers) return result
      this.disk.replace(this.file, this.answers === undefined ? [this.stored] : [this.stored, this.answers])
      this.disk.flush()
      return result
    } catch (error) {
      Object.assign(this, { stored, answers })
      throw error
    } finally {
      this.isChanging = false
    }
  }
}
