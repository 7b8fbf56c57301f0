import { seal } from '../../../engine/kernel/index.js'
import { dataOf } from '../../../checks/check/answers.js'
import { reading } from '../checked-model.js'
import type { Mirror } from './mirror.js'
import type { Keys } from './keys.js'
import type { LocalState } from './local-state.js'
import type { LocalOutcome } from './local-state.js'
import type { Ghosts, Remembered, WorldNode } from './world-state.js'

/** Interns the values of the ghost (history) variables. */
export class GhostMemory {
  readonly initial: Remembered
  private readonly known = new Map<string, Remembered>()
  private readonly next = new Map<string, Remembered>()

  constructor(
    private readonly ghosts: Ghosts | undefined,
    private readonly keys: Keys,
    private readonly mirror: Mirror,
    private readonly viewOf: (node: LocalState, isMirrored: boolean) => WorldNode,
  ) {
    this.initial = this.of(ghosts?.initial)
  }

  get isKept(): boolean {
    return this.ghosts !== undefined
  }

  after(before: Remembered, { node, notes }: LocalOutcome): Remembered {
    if (this.ghosts === undefined) return before
    const key = `${before.index}/${node.index}/${notes.length === 0 ? '' : this.keys.of(notes)}`
    let after = this.next.get(key)
    if (after === undefined) {
      const { ghosts, keys, mirror } = this
      const value: unknown = ghosts.after(before.value, this.viewOf(node, false), notes)
      after = this.of(reading('ghosts.after', () => dataOf(value, 'the next value of the ghosts')))
      keys.isMirrored = true
      mirror.compare(after, () =>
        this.of(ghosts.after(mirror.of(before.value), this.viewOf(node, true), notes)),
      )
      keys.isMirrored = false
      this.next.set(key, after)
    }
    return after
  }

  /** Returns the stored object for this value. */
  of(value: unknown): Remembered {
    seal(value)
    const key = this.keys.of(value)
    let remembered = this.known.get(key)
    if (remembered === undefined) this.known.set(key, (remembered = { index: this.known.size, value }))
    return remembered
  }
}
