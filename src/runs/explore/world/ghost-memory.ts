import { seal } from '../../../engine/kernel/index.js'
import { requireData } from '../../../checks/check/return-values.js'
import { readModelResult } from '../model-validation.js'
import type { OrderSensitivityProbe } from './order-sensitivity.js'
import type { ValueKeyEncoder } from './keys.js'
import type { LocalState } from './local-state.js'
import type { LocalOutcome } from './local-state.js'
import type { Ghosts, InternedGhosts, WorldNode } from './world-state.js'

/** Interns the values of the ghost (history) variables. */
export class GhostMemory {
  readonly initial: InternedGhosts
  private readonly known = new Map<string, InternedGhosts>()
  private readonly next = new Map<string, InternedGhosts>()

  constructor(
    private readonly ghosts: Ghosts | undefined,
    private readonly keys: ValueKeyEncoder,
    private readonly mirror: OrderSensitivityProbe,
    private readonly viewOf: (node: LocalState, isMirrored: boolean) => WorldNode,
  ) {
    this.initial = this.of(ghosts?.initial)
  }

  get isKept(): boolean {
    return this.ghosts !== undefined
  }

  after(before: InternedGhosts, { node, notes }: LocalOutcome): InternedGhosts {
    if (this.ghosts === undefined) return before
    const key = `${before.index}/${node.index}/${notes.length === 0 ? '' : this.keys.of(notes)}`
    let after = this.next.get(key)
    if (after === undefined) {
      const { ghosts, keys, mirror } = this
      const value: unknown = ghosts.after(before.value, this.viewOf(node, false), notes)
      after = this.of(
        readModelResult('ghosts.after', () => requireData(value, 'the next value of the ghosts')),
      )
      keys.isMirrored = true
      mirror.compare(after, () =>
        this.of(ghosts.after(mirror.of(before.value), this.viewOf(node, true), notes)),
      )
      keys.isMirrored = false
      this.next.set(key, after)
    }
    return after
  }

  /** Deep-freezes and interns a value of the ghost variables: equal values get the same object and index. */
  of(value: unknown): InternedGhosts {
    seal(value)
    const key = this.keys.of(value)
    let remembered = this.known.get(key)
    if (remembered === undefined) this.known.set(key, (remembered = { index: this.known.size, value }))
    return remembered
  }
}
