import type { Fault } from '../../../engine/faults/index.js'
import { cutsOf } from '../../../engine/network/index.js'
import type { CutLink } from './scene.js'

/** Follows the partitions of a run through the faults of its trace. */
export class Partitions {
  cuts: readonly CutLink[] = []
  private readonly active = new Set<Extract<Fault, { fault: 'partition' }>>()

  follow(payload: unknown): void {
    const given = payload as Fault & { readonly ended?: Fault }
    const fault = given.ended ?? given
    if (fault.fault !== 'partition') return
    this.active[given.ended ? 'delete' : 'add'](fault)
    this.cuts = [...this.active].flatMap(({ groups, oneWay }) => cutsOf(groups, oneWay))
  }
}
