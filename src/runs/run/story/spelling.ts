/** Finds misspelt timer names and message types in a story. Such a name matches nothing, so the story could pass without causing its intended failure. */
import { findSimilarWord } from '../../../engine/input/index.js'
import type { World } from '../../../engine/kernel/index.js'
import { getMessageLabel } from '../../../engine/kernel/label.js'
import { toMessageView } from '../node-view.js'
import type { SimCall } from './sim-call.js'

export type NameCategory = 'timer' | 'type'

const UNMATCHED_NAME_MESSAGES: Record<NameCategory, string> = {
  timer: 'no process has set a timer',
  type: 'no process has sent a message of the type',
}

export class NameSpellChecker {
  private readonly seen: Record<NameCategory, Set<string>> = { timer: new Set(), type: new Set() }
  /** The first call with each name. */
  private readonly used: Record<NameCategory, Map<string, SimCall>> = { timer: new Map(), type: new Map() }

  constructor(world: World) {
    world.timers.names = this.seen.timer
  }

  sent(payload: unknown): void {
    this.seen.type.add(getMessageLabel(toMessageView('', '', payload).body))
  }

  uses(what: NameCategory, name: string, call: () => SimCall): void {
    if (this.used[what].has(name) || this.seen[what].has(name)) return
    this.used[what].set(name, call())
  }

  /** Returns a message for each name that the story used but that never occurred in this run. A campaign keeps the messages common to all runs. */
  describeUnmatched(isMeant: (method: string) => boolean): string[] {
    return this.unseen().flatMap(([what, name, call]) =>
      isMeant(call.method)
        ? `${call.withLocation()}: ${UNMATCHED_NAME_MESSAGES[what]} "${name}" in any run`
        : [],
    )
  }

  /** Returns a "Did you mean" hint for each unmatched name that resembles a name in this run. The hint may explain why a story fails. */
  hints(): string[] {
    return this.unseen().flatMap(([what, name, call]) => {
      const near = findSimilarName(name, [...this.seen[what]])
      return near === undefined
        ? []
        : `${call.withLocation()}: ${UNMATCHED_NAME_MESSAGES[what]} "${name}". Did you mean "${near}"?`
    })
  }

  private unseen(): (readonly [NameCategory, string, SimCall])[] {
    return (['timer', 'type'] as const).flatMap((what) =>
      [...this.used[what]].flatMap(([name, call]) =>
        this.seen[what].has(name) ? [] : [[what, name, call] as const],
      ),
    )
  }
}

/** Returns a similar name. It also tries anagrams, because `nearest` misses two swapped letters in a short name. */
const findSimilarName = (name: string, seen: readonly string[]): string | undefined =>
  findSimilarWord(name, seen) ?? seen.find((one) => String([...one].sort()) === String([...name].sort()))
