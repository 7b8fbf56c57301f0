/** Finds misspelt timer names and message types in a story. Such a name matches nothing, so the story could pass without causing its intended failure. */
import { nearest } from '../../../engine/input/index.js'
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

  constructor(world: World) {
    world.timers.names = this.seen.timer
  }

  sent(payload: unknown): void {
    this.seen.type.add(labelOf(messageOf('', '', payload).body))
  }

  uses(what: Named, name: string, call: () => Call): void {
    if (this.used[what].has(name) || this.seen[what].has(name)) return
    this.used[what].set(name, call())
  }

  /** Returns a message for each name that the story used but that never occurred in this run. A campaign keeps the messages common to all runs. */
  sentences(isMeant: (method: string) => boolean): string[] {
    return this.unseen().flatMap(([what, name, call]) =>
      isMeant(call.method) ? `${call.placed()}: ${UNSEEN[what]} "${name}" in any run` : [],
    )
  }

  /** Returns a "Did you mean" hint for each unmatched name that resembles a name in this run. The hint may explain why a story fails. */
  hints(): string[] {
    return this.unseen().flatMap(([what, name, call]) => {
      const near = similarTo(name, [...this.seen[what]])
      return near === undefined ? [] : `${call.placed()}: ${UNSEEN[what]} "${name}". Did you mean "${near}"?`
    })
  }

  private unseen(): (readonly [Named, string, Call])[] {
    return (['timer', 'type'] as const).flatMap((what) =>
      [...this.used[what]].flatMap(([name, call]) =>
        this.seen[what].has(name) ? [] : [[what, name, call] as const],
      ),
    )
  }
}

/** Returns a similar name. It also tries anagrams, because `nearest` misses two swapped letters in a short name. */
const similarTo = (name: string, seen: readonly string[]): string | undefined =>
  nearest(name, seen) ?? seen.find((one) => String([...one].sort()) === String([...name].sort()))
