/**
 * Finds misspelt timer names and message types in a scripted test. Such a name matches nothing, so the test could pass without injecting
 * the fault that it intends.
 */
import { findSimilarWord } from '../../../engine/input/index.js'
import type { World } from '../../../engine/kernel/world.js'
import { getMessageLabel } from '../../../engine/kernel/label.js'
import { toMessageView } from '../node-view.js'
import type { SimCall } from './sim-call.js'
import { type Gap } from '../../../engine/input/gap.js'

export type NameCategory = 'timer' | 'type'

const UNMATCHED_NAME_MESSAGES: Record<NameCategory, string> = {
  timer: 'no process has set a timer',
  type: 'no process has sent a message of the type',
}

export class NameSpellChecker {
  private readonly seen: Record<NameCategory, Set<string>> = { timer: new Set(), type: new Set() }
  /** For each timer name or message type that the test mentions, the first `sim` call that used it. */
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

  /**
   * Returns a gap for each timer name or message type that the test mentions but that never occurred in this run.
   */
  listUnmatched(): Gap[] {
    return this.unseen().map(([what, name, call]) => {
      const near = findSimilarName(name, [...this.seen[what]])
      return {
        code: 'story-unmatched-name',
        subject: name,
        message: `${call.withLocation()}: ${UNMATCHED_NAME_MESSAGES[what]} "${name}" in any run. ${near === undefined ? 'Correct the name' : `Did you mean "${near}"?`}`,
      }
    })
  }

  /**
   * Returns a "Did you mean" hint for each unmatched timer name or message type that resembles one in this run. The typo may explain a
   * failure.
   */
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

/** Returns a similar name. It also tries anagrams, because `findSimilarWord` misses two swapped letters in a short name. */
const findSimilarName = (name: string, seen: readonly string[]): string | undefined =>
  findSimilarWord(name, seen) ?? seen.find((one) => String([...one].sort()) === String([...name].sort()))
