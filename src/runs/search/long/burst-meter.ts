/** Measures the work of a long run that its number of events hides, as when one handler catches up on a day of ticks. */
import { getNodeState } from '../../../engine/kernel/member-state.js'
import type { SimNode } from '../../../engine/kernel/sim-node.js'
import { STEP_COST_PER_SIDE_EFFECT } from '../../../engine/kernel/steps.js'
import { type Micros, toMicros } from '../../../engine/kernel/time.js'
import type { Turn } from '../../../engine/kernel/turn.js'
import type { EventMeter } from '../../run/simulation-options.js'
import { estimateStateSize } from './state-size.js'

/** The steps for which a new word of state counts. */
const STEPS_PER_WORD = 4

export class BurstMeter implements EventMeter {
  /** The steps of the costliest event from the stretch on. */
  private peak = 0
  /** The most steps that the code has counted in an earlier event. A member that restarts needs them again, to load its modules. */
  private usual = 0
  private last: { readonly turn: Turn; ofCode: number; ofEnv: number } | undefined
  /** The first size of each node's state. It excludes what earlier runs have left in shared objects. */
  private readonly firstSizes = new Map<string, number>()
  /** The states of all processes, also of those that have crashed. */
  private readonly states = new Map<
    object,
    { readonly id: string; readonly env: NonNullable<SimNode['env']> }
  >()
  private readonly cut: Micros

  /**
   * @param cut - the beginning of the stretch, ms
   * @param inspects - see `estimateStateSize`
   */
  constructor(
    cut: number,
    private readonly inspects: boolean,
  ) {
    this.cut = toMicros(cut)
  }

  handled(node: SimNode, turn: Turn, now: Micros): void {
    if (this.last?.turn !== turn) this.last = { turn, ofCode: 0, ofEnv: 0 }
    const { last } = this
    const ofCode = turn.steps.total - last.ofCode
    const ofEnv = turn.envSteps + STEP_COST_PER_SIDE_EFFECT * turn.progress - last.ofEnv
    last.ofCode += ofCode
    last.ofEnv += ofEnv
    if (now < this.cut) this.usual = Math.max(this.usual, ofCode)
    else this.peak = Math.max(this.peak, ofEnv + Math.max(0, ofCode - this.usual))

    const { id, env, process } = node
    const state = getNodeState(node)
    // The process of a program or a server is seedbed's own.
    if (!state || !env || this.states.has(state) || (env.host && state === process)) return
    this.states.set(state, { id, env })
    if (!this.firstSizes.has(id)) this.firstSizes.set(id, estimateStateSize(state, env, this.inspects))
  }

  /** Returns the burst of the run: the cost of its costliest event and of the state that has grown most, in events. */
  conclude(): number {
    const growths = [...this.states].map(
      ([state, { id, env }]) => estimateStateSize(state, env, this.inspects) - this.firstSizes.get(id)!,
    )
    return (this.peak + STEPS_PER_WORD * Math.max(0, ...growths)) / STEP_COST_PER_SIDE_EFFECT
  }
}
