/** Finds names of timers and types of messages that a story has misspelt. Such a name matches nothing, so the story could pass without its accident. */
import { InputError, nearest } from '../../../engine/input/index.js'
import type { World } from '../../../engine/kernel/index.js'
import { labelOf } from '../../../engine/kernel/label.js'
import { messageOf } from '../node-view.js'
import type { Call } from './call.js'

export type Named = 'timer' | 'type'

const UNSEEN: Record<Named, string> = {
  timer: 'no process has set a timer',
  type: 'no process has sent a message of the type',
}

export class Spelling {
  private readonly seen: Record<Named, Set<string>> = { timer: new Set(), type: new Set() }
  /** The first call with each name. */
  private readonly used: Record<Named, Map<string, Call>> = { timer: new Map(), type: new Map() }
  /** The classes and functions of the processes. */
  private readonly code = new Set<unknown>()

  constructor(private readonly world: World) {
    world.timers.names = this.seen.timer
  }

  sent(payload: unknown): void {
    this.seen.type.add(labelOf(messageOf('', '', payload).body))
  }

  uses(what: Named, name: string, call: () => Call): void {
    if (this.used[what].has(name) || this.seen[what].has(name)) return
    this.used[what].set(name, call())
    for (const { factory, process } of this.world.nodes) {
      for (const part of [factory, ...Object.values<unknown>({ ...process })])
        if (typeof part === 'function') this.code.add(part)
      for (
        let one = process as object | null;
        one !== null;
        one = Object.getPrototypeOf(one) as object | null
      )
        if (one !== Object.prototype) this.code.add(one.constructor)
    }
  }

  /**
   * Returns the error for a name that this run has not seen, but is similar to one that it has. A rare message may be similar to a frequent one, as
   * `nack` is to `ack`. So a name that the code of a process contains is no mistake, nor is one that differs only in its numbers.
   */
  mistake(): InputError | undefined {
    for (const [what, name, call] of this.unseen()) {
      // A message without a type is named by its fields, and those of two messages are often similar.
      if (name.includes(',')) continue
      const near = similarTo(name, [...this.seen[what]])
      if (near === undefined || withoutNumbers(near) === withoutNumbers(name)) continue
      if (lettersOf(near) !== lettersOf(name) && this.isInCode(name)) continue
      return new InputError(
        'story',
        `${call.placed()}: ${UNSEEN[what]} "${name}". Did you mean "${near}"?`,
        '',
      )
    }
    return undefined
  }

  /** Returns a sentence for each name that this run has not seen. A campaign keeps those that all its runs have. */
  sentences(of: Named, method: string): string[] {
    return this.unseen().flatMap(([what, name, call]) =>
      what === of && call.method === method ? `${call.placed()}: ${UNSEEN[what]} "${name}" in any run` : [],
    )
  }

  private unseen(): (readonly [Named, string, Call])[] {
    return (['timer', 'type'] as const).flatMap((what) =>
      [...this.used[what]].flatMap(([name, call]) =>
        this.seen[what].has(name) ? [] : [[what, name, call] as const],
      ),
    )
  }

  /** A constant such as `Type.REQUEST_VOTE` counts for `requestVote`. */
  private isInCode(name: string): boolean {
    const words = [...this.code].flatMap((one) => String(one).match(/[\w-]+/g) ?? [])
    return words.some((word) => lettersOf(word) === lettersOf(name))
  }
}

/** In a short name, two swapped letters are too much for `nearest`. */
const similarTo = (name: string, seen: readonly string[]): string | undefined =>
  nearest(name, seen) ?? seen.find((one) => String([...one].sort()) === String([...name].sort()))

const lettersOf = (name: string): string => name.replace(/[\W_]/g, '').toLowerCase()
const withoutNumbers = (name: string): string => name.replace(/\d+/g, '0')
