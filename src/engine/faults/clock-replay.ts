import type { Micros } from '../kernel/index.js'
import { NodeClock, toMicros } from '../kernel/time.js'
import { describeEffect } from './describe-fault.js'
import type { Fault } from './fault.js'
import { clockFaults, applyClockFault, type ClockFault } from './kinds/clocks.js'
import type { FaultModel } from './fault-model.js'

interface ClockStrobeState {
  readonly from: Micros
  readonly every: Micros
  readonly by: number
  shifted: number
}

/** The clock of one node, and the faults that change it. */
interface FaultyClock {
  readonly clock: NodeClock
  readonly strobes: Set<ClockStrobeState>
  /** For each active clock fault, keyed by its description, the function that ends it. */
  readonly ends: Map<string, (now: Micros) => void>
}

/** Reconstructs the nodes' wall clocks from the clock faults of a finished run. Call all methods in chronological order. @internal */
export class ClockReplay {
  private readonly nodes = new Map<string, FaultyClock>()

  constructor(private readonly limits: Pick<FaultModel, 'mostDrift' | 'mostOffset'> = {}) {}

  /** Starts a clock fault at a time, ms. Ignores all other faults. */
  begin(fault: Fault, at: number): void {
    if (!isClockFault(fault)) return
    const now = toMicros(at)
    let node = this.nodes.get(fault.node)
    if (node === undefined) {
      this.nodes.set(fault.node, (node = { clock: new NodeClock(), strobes: new Set(), ends: new Map() }))
      node.clock.mostDrift = this.limits.mostDrift ?? Infinity
      node.clock.mostOffset = this.limits.mostOffset ?? Infinity
    }
    applyStrobeJumps(node, now)
    const end =
      fault.fault === 'clock-strobe' ? startStrobe(node, fault, now) : applyClockFault(node.clock, fault, now)
    if (end !== undefined) node.ends.set(describeEffect(fault), end)
  }

  /** Ends a clock fault at the virtual time `at`, ms. */
  end(fault: Fault, at: number): void {
    const node = isClockFault(fault) ? this.nodes.get(fault.node) : undefined
    if (node === undefined) return
    const now = toMicros(at)
    applyStrobeJumps(node, now)
    const name = describeEffect(fault)
    node.ends.get(name)?.(now)
    node.ends.delete(name)
  }

  /** Returns what the wall clock of a node showed at a time, ms. */
  read(id: string, at: number): number {
    const node = this.nodes.get(id)
    if (node === undefined) return at
    const now = toMicros(at)
    applyStrobeJumps(node, now)
    return node.clock.read(now)
  }
}

const isClockFault = (fault: Fault): fault is ClockFault => Object.hasOwn(clockFaults, fault.fault)

function startStrobe(
  { clock, strobes }: FaultyClock,
  fault: ClockFault & { fault: 'clock-strobe' },
  now: Micros,
) {
  const strobe = { from: now, every: Math.max(1, toMicros(fault.every)), by: fault.by, shifted: fault.by }
  clock.shift(fault.by)
  strobes.add(strobe)
  return (): void => {
    clock.shift(-strobe.shifted)
    strobes.delete(strobe)
  }
}

/** Brings `clock-strobe` faults up to date. They move the clock forward and back in turn, so only the parity of the jump count matters. */
function applyStrobeJumps({ clock, strobes }: FaultyClock, now: Micros): void {
  for (const strobe of strobes) {
    const shifted = Math.floor((now - strobe.from) / strobe.every) % 2 === 0 ? strobe.by : 0
    clock.shift(shifted - strobe.shifted)
    strobe.shifted = shifted
  }
}
