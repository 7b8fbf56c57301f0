/** Finds out whether a check fails only with a kind of note that no process has noted. */
import type { PropertyPath } from '../../../../checks/check/altered/property-path.js'
import type { ObservedRead } from '../../../../checks/check/altered/read-interceptor.js'
import { findSimilarWord } from '../../../../engine/input/index.js'
import type { AlterationAttempt } from './alteration-planner.js'

const isKindOfNote = ({ key, parent }: PropertyPath): boolean => key === 'kind' && parent?.what === 'a note'

export class NoteKinds {
  private readonly noted = new Set<string>()
  /** The kinds that have made the check fail, although no process had noted them. */
  private readonly awaited = new Set<string>()

  read({ path, value }: ObservedRead): void {
    if (isKindOfNote(path)) this.noted.add(String(value))
  }

  /**
   * Returns whether a failure has needed a kind that no process has noted, and records that kind. An alarm that only a bug notes is exempt:
   * one such note makes the check fail, and no similar kind occurs.
   */
  isUnnoted({ parts }: AlterationAttempt): boolean {
    const part = parts.find(({ alteration }) => isKindOfNote(alteration.path))
    const kind = part?.alteration.text
    if (kind === undefined || this.noted.has(kind)) return false
    const isAlarm = parts.length === 1 && part!.which !== undefined
    if (isAlarm && findSimilarWord(kind, [...this.noted]) === undefined) return false
    this.awaited.add(kind)
    return true
  }

  /** Whether the check needs a kind of note, and no run has had one of these kinds. */
  get isWaiting(): boolean {
    return this.awaited.size > 0 && ![...this.awaited].some((kind) => this.noted.has(kind))
  }

  describe(): string {
    const quote = (kinds: Set<string>): string[] => [...kinds].slice(0, 6).map((kind) => `"${kind}"`)
    return `fails only with notes of the kind ${quote(this.awaited).join(' or ')}, but processes have noted only ${quote(this.noted).join(', ')}${this.noted.size > 6 ? ' …' : ''}`
  }
}
