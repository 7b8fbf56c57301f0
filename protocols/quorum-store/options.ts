import type { RandomStream } from 'seedbed'
import * as rule from '../common/option-rules.js'
import { finiteInteger, finiteTime, positiveTime, positiveTimeOrInfinity } from '../common/number-limits.js'

/**
 * The steps of a request: a write to a replica and its confirmation, a read and its answer (P. Bailis et al., "PBS", 2012, §5.1:
 * W, A, R, S).
 * @internal
 */
export type Leg = 'write' | 'ack' | 'read' | 'response'

/** Options of `quorumStore`. Times in ms. @public */
export interface QuorumStoreOptions {
  /** The number of replicas of each record. Default: 3. */
  readonly n?: number
  /** The number of replicas that a read waits for. A request may set its own number. Default: 2. */
  readonly r?: number
  /** The number of replicas that a write waits for. A request may set its own number. Default: 2. */
  readonly w?: number
  /**
   * When a read updates replicas that have answered with an older record: before it answers the client, afterwards, or never.
   * Default: `blocking`.
   */
  readonly readRepair?: 'blocking' | 'background' | 'none'
  /**
   * Whether another server replaces a replica that does not answer, and counts for the quorum (DeCandia et al., §4.6). Default:
   * false.
   */
  readonly sloppy?: boolean
  /**
   * The time between two attempts to deliver hints, the records kept for replicas that have not confirmed a write. With 0, no
   * hints are kept. Default: 200.
   */
  readonly handoff?: number
  /** The time between two comparisons of records with another server; 0: never. Default: 500. */
  readonly antiEntropy?: number
  /** The lifetime of a tombstone. A hint lives half as long. Default: 10 days. */
  readonly grace?: number
  /** How long a server waits for an answer of another. Default: 100. */
  readonly timeout?: number
  /**
   * The replicas that get a request: all replicas of the record, or a random selection as large as the quorum. Default: `all`.
   */
  readonly contact?: 'all' | 'quorum'
  /** Returns an extra delay for each message between servers, for measurements. Default: none. */
  readonly delay?: (leg: Leg, random: RandomStream) => number
  /** The number of outdated lines after which the file of records is rewritten. Default: 200. */
  readonly outdated?: number
  /** The number of servers on the ring at the start. The others may join later. Default: all. */
  readonly members?: number
  /** The number of points of each server on the ring. Default: 32. */
  readonly virtualNodes?: number
}

export const QUORUM_STORE_RULES: rule.OptionRules<QuorumStoreOptions> = {
  n: finiteInteger(1),
  r: finiteInteger(1),
  w: finiteInteger(1),
  readRepair: rule.oneOf('blocking', 'background', 'none'),
  sloppy: rule.boolean,
  handoff: finiteTime,
  antiEntropy: finiteTime,
  grace: positiveTimeOrInfinity,
  timeout: positiveTime,
  contact: rule.oneOf('all', 'quorum'),
  delay: rule.func,
  outdated: finiteInteger(0),
  members: rule.integer(1),
  virtualNodes: finiteInteger(1),
}

/** Options with every default filled in. @internal */
export type QuorumStoreSettings = Required<Omit<QuorumStoreOptions, 'delay'>> &
  Pick<QuorumStoreOptions, 'delay'>

const DAY = 86_400_000

/** Fills in the defaults. @throws RangeError if options contradict each other. */
export function quorumStoreSettings(options: QuorumStoreOptions): QuorumStoreSettings {
  const filled: QuorumStoreSettings = {
    n: 3,
    r: 2,
    w: 2,
    readRepair: 'blocking',
    sloppy: false,
    handoff: 200,
    antiEntropy: 500,
    grace: 10 * DAY,
    timeout: 100,
    contact: 'all',
    outdated: 200,
    members: Infinity,
    virtualNodes: 32,
    ...options,
  }
  const { n, r, w } = filled
  checkNeeded('r', r, n)
  checkNeeded('w', w, n)
  return filled
}

/**
 * Checks the size of a quorum.
 *
 * @throws RangeError when more than `n` replicas would have to answer
 */
export function checkNeeded(option: string, value: number, n: number): void {
  if (!(Number.isInteger(value) && value >= 1 && value <= n))
    throw new RangeError(`${option} is ${value}; it must be a whole number from 1 to n, which is ${n}`)
}

/** Returns how many servers must be connected so that every key has enough replicas. It is at least a majority. */
export function getStoreQuorum(count: number, options: QuorumStoreOptions): number {
  const { n, r, w, sloppy, contact, members } = quorumStoreSettings(options)
  if (contact === 'quorum' && !sloppy) return count
  const candidates = Math.min(count, members, sloppy ? Infinity : n)
  return Math.min(count, Math.max(count - candidates + Math.max(r, w), Math.floor(count / 2) + 1))
}
