import { seal } from '../../../engine/kernel/seal.js'
import { requireDataReturnValue } from '../../../checks/check/return-values.js'
import { readModelResult } from '../model-validation.js'
import type { IterationOrderDetector } from './order-sensitivity.js'
import type { ValueKeyEncoder } from './keys.js'
import type { LocalState, NodeEventOutcome } from './local-state.js'
import type { Ghosts, InternedGhostVariables, WorldNode } from './world-state.js'
import { MAP_ENTRY_BYTES } from '../../../checks/check/memory-budget.js'

/** Interns the values of the ghost (history) variables. */
export class GhostVariableTable {
  readonly initial: InternedGhostVariables
  readonly all: InternedGhostVariables[] = []
  private readonly known = new Map<string, InternedGhostVariables>()
  private readonly next = new Map<string, InternedGhostVariables>()

  constructor(
    private readonly ghosts: Ghosts | undefined,
    private readonly keys: ValueKeyEncoder,
    private readonly mirror: IterationOrderDetector,
    private readonly viewOf: (node: LocalState, isMirrored: boolean) => WorldNode,
  ) {
    this.initial = this.of(ghosts?.initial)
  }

  get isKept(): boolean {
    return this.ghosts !== undefined
  }

  after(before: InternedGhostVariables, { node, notes }: NodeEventOutcome): InternedGhostVariables {
    if (this.ghosts === undefined) return before
    const key = `${before.index}/${node.index}/${notes.length === 0 ? '' : this.keys.of(notes)}`
    let after = this.next.get(key)
    if (after === undefined) {
      const { ghosts, keys, mirror } = this
      const value: unknown = ghosts.after(before.value, this.viewOf(node, false), notes)
      after = this.of(
        readModelResult('ghosts.after', () => requireDataReturnValue(value, 'the next value of the ghosts')),
      )
      keys.isMirrored = true
      mirror.compare(after, () =>
        this.of(ghosts.after(mirror.of(before.value), this.viewOf(node, true), notes)),
      )
      keys.isMirrored = false
      this.next.set(key, after)
      keys.countEntry(key, MAP_ENTRY_BYTES)
    }
    return after
  }

  /** Deep-freezes and interns a value of the ghost variables: equal values get the same object and index. */
  of(value: unknown): InternedGhostVariables {
    seal(value)
    const key = this.keys.of(value)
    let remembered = this.known.get(key)
    if (remembered === undefined) {
      this.known.set(key, (remembered = { index: this.known.size, value }))
      this.all.push(remembered)
      this.keys.countEntry(key, 4 * MAP_ENTRY_BYTES)
    }
    return remembered
  }
}
