import * as v from 'valibot'
import type { RandomStream } from '../../kernel/index.js'
import type { Latency, Trouble } from '../../network/index.js'
import type { InjectFault } from './site.js'

/** The start and end of a fault, ms of virtual time. Without `until`, the fault lasts until fault injection ends. */
export interface FaultSpan {
  readonly at: number
  readonly until?: number
}

/** A fault of one node. */
export interface NodeFaultBase extends FaultSpan {
  readonly node: string
}

/** The input to a fault kind's `draw`: random values that all kinds share, and the run's nodes and partition shapes. */
export interface DrawContext<Shape = string> {
  readonly span: { readonly at: number; readonly until: number }
  readonly node: string
  /** The links that a link fault affects. */
  readonly direction: { readonly from?: readonly string[]; readonly to?: readonly string[] }
  /** A number in [0, 1). */
  readonly amount: number
  readonly servers: readonly string[]
  readonly clients: readonly string[]
  readonly shapes: readonly Shape[]
}

/** A fault without its times. */
export type WithoutTimes<F> = F extends unknown ? Omit<F, 'at' | 'until'> : never

/** The links from any node in `from` to any node in `to`. */
export interface LinkEndpoints {
  readonly from: readonly string[]
  readonly to: readonly string[]
}

/** Describes how fault generators apply a fault kind to links. */
export interface LinkFaultRole<F> {
  /** `blocks links`: no message passes while the fault lasts. `degrades links`: messages still pass, but later or less reliably. */
  readonly role: 'blocks links' | 'degrades links'
  /** Returns a fault of these links. `drawDelay` returns a latency that the protocol will notice. */
  readonly make: (ends: LinkEndpoints, random: RandomStream, drawDelay: () => Latency) => WithoutTimes<F>
}

/** Describes how fault generators apply a fault kind to a node. */
export interface NodeFaultRole<F> {
  /**
   * `suspends node`: the node does nothing while the fault lasts, and keeps its process. `interrupts node`: the node loses its process or its
   * connections. `degrades node`: the node keeps running, with a worse disk, clock or processor.
   */
  readonly role: 'suspends node' | 'interrupts node' | 'degrades node'
  /** Returns a fault of this node. Default: the faults of `draw`. */
  readonly make?: (node: string, random: RandomStream) => WithoutTimes<F>
}

/** The effect of a fault on the messages of its links. */
export interface MessageImpact {
  readonly messages: 'lost' | 'late'
  /** Returns the longest delay of a message, ms. Default: the length of the fault. */
  readonly longestDelay?: () => number
  /** The link impairment, if random numbers decide which messages are lost or how late they are. */
  readonly byChance?: Trouble | undefined
}

/**
 * The implementation of one fault kind: schema, description, random generation, injection and shrinking.
 *
 * @typeParam Simpler - the faults that may replace it during shrinking
 */
export interface FaultSpec<F, Simpler = F> {
  /**
   * The fields of the fault, except `fault`. Some names mean the same in all kinds: `node`, `from`, `to`, `groups` and `rule` contain its nodes,
   * and `restartAfter`, `afterEffects` and `underWay` work as in `crash` and `clog`.
   */
  readonly fields: v.ObjectEntries
  /** Describes the effect and the targets in a few words, without the times. */
  readonly describe: (fault: F) => string
  /** Draws the kind-specific values. Some kinds also add the crash that reveals their damage. */
  readonly draw: (random: RandomStream, drawn: DrawContext<never>) => readonly object[]
  /** Begins the fault in a run. Returns a function that ends it, if it has an end. */
  readonly inject: InjectFault<F>
  /** How long the fault may stop its node: until it ends, or permanently. Default: the node stays up. */
  readonly stopsNode?: 'until its end' | 'for good'
  /** Whether the node does not recover when the faults end. Default: false. */
  readonly losesNode?: true
  /** How fault generators use the kind during a run. They choose among all allowed kinds with the same `role`. Default: they never choose this kind. */
  readonly strike?: LinkFaultRole<F> | NodeFaultRole<F>
  /** Returns what a link fault does to messages. The shrinker merges and widens such faults. Default: it neither loses nor delays them. */
  readonly harm?: (fault: F) => MessageImpact | undefined
  /** Returns shrink candidates for a fault, the simplest first. The shrinker always also tries removing `until`, fewer links and rounded `amounts`. */
  readonly simpler?: (fault: F) => Iterable<Simpler>
  /** The numeric fields that the shrinker rounds. It first tries 1 for a field with the schema `rate`. Default: none. */
  readonly amounts?: readonly (keyof F & string)[]
  /** The probability of this kind, compared to others of its family. Default: 1. */
  readonly weight?: number
  /**
   * Set this for each new fault kind. The kind then has its own random stream, and is only in fault models that name it explicitly. Existing
   * seeds therefore keep their faults.
   */
  readonly isNew?: true
}

/** The implementations of a fault family, by kind. */
export type FaultSpecs<F extends { readonly fault: string }> = {
  readonly [K in F['fault']]: FaultSpec<Extract<F, { readonly fault: K }>, F>
}

// Schemas of fault fields

export const timeSchema = v.pipe(
  v.number('a number of milliseconds'),
  v.finite('a finite number of milliseconds'),
  v.minValue(0, 'a non-negative number of milliseconds'),
)
export const signedMsSchema = v.pipe(
  v.number('a number of milliseconds'),
  v.finite('a finite number of milliseconds'),
)
export const positiveSchema = v.pipe(
  v.number('a number'),
  v.finite('a finite number'),
  v.gtValue(0, 'a positive number'),
)
export const rateSchema = v.pipe(
  v.number('a probability'),
  v.minValue(0, 'a probability from 0 to 1'),
  v.maxValue(1, 'a probability from 0 to 1'),
)
export const countSchema = v.pipe(
  v.number('a positive integer'),
  v.integer('a positive integer'),
  v.minValue(1, 'a positive integer'),
)
export const nodeIdSchema = v.pipe(v.string('the name of a node'), v.nonEmpty('the name of a node'))
export const nodeIdsSchema = v.pipe(
  v.array(nodeIdSchema, 'an array of node names'),
  v.nonEmpty('a non-empty array of node names'),
)
export const SPAN_FIELDS = { at: timeSchema, until: v.optional(timeSchema) }
export const NODE_FAULT_FIELDS = { ...SPAN_FIELDS, node: nodeIdSchema }

// Formatting for fault descriptions

export const formatMs = (value: number): string => `${roundForDisplay(value)} ms`
export const formatPercent = (probability: number): string => `${roundForDisplay(probability * 100)} %`
/** Rounds a number to four significant digits. */
export const roundForDisplay = (value: number): number => Number(value.toPrecision(4))

// Random generation of fault parameters

/**
 * Draws an approximately log-uniform number from low to high: first an interval [x, 2x), then a position in it. It uses only basic
 * arithmetic, so that all JavaScript engines draw the same plan.
 */
export function drawLogUniform(random: RandomStream, low: number, high: number): number {
  let doublings = 0
  for (let reached = low; reached < high; reached *= 2) doublings++
  let from = low
  for (let steps = random.int(0, Math.max(0, doublings - 1)); steps > 0; steps--) from *= 2
  return Math.min(high, random.between(from, 2 * from))
}

/** Rounds to three decimals, to keep plans readable. */
export const roundToThousandths = (value: number): number => Math.round(value * 1000) / 1000

// Shrinking of faults

/** Returns the number with fewer significant digits, the fewest first; none for a number with a single digit. */
export function* shrinkDigits(value: number): Iterable<number> {
  for (let digits = 1; digits <= 4; digits++) {
    const rounder = Number(value.toPrecision(digits))
    if (rounder === value) return
    yield rounder
  }
}

/** Returns a copy of a fault without one of its optional fields. */
export function omitField<F extends object, K extends keyof F>(fault: F, field: K): Omit<F, K> & F {
  const { [field]: _, ...rest } = fault
  return rest as Omit<F, K> & F
}
