import type { Latency, PacketRule } from '../network/index.js'
import {
  createCustomFault,
  type FaultDefinition,
  type FaultValues,
  isFaultDefinition,
} from './custom/definition.js'
import type { FaultField } from './custom/fields.js'
import type { Fault, FaultKind } from './fault.js'
import type { PartitionShape } from './kinds/partitions.js'

type FaultTimes = Pick<Fault, 'at' | 'until'>
export type FaultParameters<K extends FaultKind> = Omit<
  Extract<Fault, { fault: K }>,
  'at' | 'until' | 'fault' | 'shape'
> &
  (K extends 'partition' ? { readonly shape?: PartitionShape } : unknown)

/** A fault in a hand-written plan: plain data, with methods that set its end. By default, it lasts until fault injection ends. @public */
export type Written = Omit<Fault, 'until'> & {
  /** Ends the fault at a time, ms. */
  until(ms: number): Fault
  /** Ends the fault this many ms after its start. */
  lasting(ms: number): Fault
}

/** Limits a link fault to messages from some nodes or to some nodes. Default: all links. */
export interface LinkDirection {
  readonly from?: readonly string[]
  readonly to?: readonly string[]
}

/** The builder that `at(ms)` returns. Each method creates one fault that starts at that time, for a hand-written fault plan. @public */
export class FaultsAt {
  constructor(private readonly ms: number) {}

  partition(...groups: (readonly string[])[]): Written {
    return this.write('partition', { shape: 'custom', groups })
  }

  /** Cuts the messages from the first group to the second. Messages in the other direction arrive. */
  oneWay(from: readonly string[], to: readonly string[]): Written {
    return this.write('partition', { shape: 'one-way', groups: [from, to], oneWay: true })
  }

  /** Crashes a node until the fault ends, or for `restartAfter` ms: 0 restarts it immediately. */
  crash(
    node: string,
    options: {
      readonly afterEffects?: number
      readonly counts?: 'writes'
      readonly restartAfter?: number
    } = {},
  ): Written {
    return this.write('crash', { node, ...options })
  }

  /** Crashes a node permanently: it stays down until the run has ended. */
  kill(node: string): Written {
    return this.write('kill', { node })
  }

  pause(node: string): Written {
    return this.write('pause', { node })
  }

  slow(node: string, by: number): Written {
    return this.write('slow', { node, by })
  }

  loss(rate: number, direction: LinkDirection = {}): Written {
    return this.write('loss', { rate, ...direction })
  }

  duplicate(rate: number, direction: LinkDirection = {}): Written {
    return this.write('duplicate', { rate, ...direction })
  }

  latency(extra: Latency, direction: LinkDirection = {}): Written {
    return this.write('latency', { extra, ...direction })
  }

  clog(direction: LinkDirection = {}): Written {
    return this.write('clog', direction)
  }

  /**
   * Starts a second instance of a node, with the same name. The nodes of the first group communicate only with the first instance, those of
   * the second group only with the second one, and all others with both.
   */
  twins(node: string, first: readonly string[] = [], second: readonly string[] = []): Written {
    return this.write('twins', { node, groups: [first, second] })
  }

  rule(rule: PacketRule): Written {
    return this.write('rule', { rule })
  }

  /**
   * Sends an admin command, such as `repair`, to a node by calling its process's method `operate(command, given)`. A command is not a
   * fault, but shrinking removes it like one.
   */
  operate(node: string, command: string, given?: unknown): Written {
    return this.write('operate', { node, command, ...(given !== undefined && { given }) })
  }

  /** Adds a fault of any built-in kind. */
  fault<K extends FaultKind>(kind: K, parameters: FaultParameters<K>): Written
  /** Adds a fault of a kind from `defineFault`. The scenario must list that kind in `customFaults`. */
  fault<F extends Readonly<Record<string, FaultField>>>(
    kind: FaultDefinition<F>,
    values: FaultValues<F>,
  ): Written
  fault(kind: FaultKind | FaultDefinition, parameters: object): Written {
    if (!isFaultDefinition(kind)) return this.write(kind, parameters)
    const { node, ...fields } = { ...parameters } as FaultValues
    return this.write('custom', createCustomFault(kind, node, fields))
  }

  private write<K extends FaultKind>(fault: K, parameters: FaultParameters<K>): Written {
    const data = { at: this.ms, fault, ...parameters } as unknown as Fault
    const ending = (until: number): Fault => ({ ...data, until }) satisfies FaultTimes
    const methods = {
      until: { value: ending },
      lasting: { value: (ms: number) => ending(this.ms + ms) },
    }
    return Object.defineProperties({ ...data }, methods) as unknown as Written
  }
}

/**
 * Creates a fault for a hand-written plan. The fault starts at the given virtual time, in ms.
 *
 * @example
 * ```ts
 * import { at } from 'seedbed/faults'
 * const plan = [at(500).partition(['n1', 'n2'], ['n3', 'n4', 'n5']).until(2_000), at(800).crash('n3')]
 * plan[0] // => { at: 500, fault: 'partition', shape: 'custom', groups: [['n1', 'n2'], ['n3', 'n4', 'n5']], until: 2000 }
 * ```
 * @public
 */
export function at(ms: number): FaultsAt {
  return new FaultsAt(ms)
}
