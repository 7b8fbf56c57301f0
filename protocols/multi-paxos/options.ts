import { LARGEST_MESSAGE } from '../../src/engine/kernel/internal.js'
import { checkLeaderTimes } from '../replicated-log/replicated-log.js'
import { kv, type StateMachine } from 'seedbed/protocols/state-machines'
import { finiteInteger } from '../common/number-limits.js'
import { LOG_SERVER_RULES, STATE_MACHINE_RULE } from '../common/consensus-rules.js'
import * as rule from '../common/option-rules.js'

/** The sizes of the quorums in both phases (H. Howard, D. Malkhi, A. Spiegelman, "Flexible Paxos", 2016). @internal */
export interface Quorums {
  readonly phase1: number
  readonly phase2: number
}

/** Options of `multiPaxos`. Times in ms. @public */
export interface MultiPaxosOptions {
  /** Creates the state machine that applies the chosen values. Default: `kv`, a key-value store. */
  readonly stateMachine?: () => StateMachine
  /**
   * The range from which a server draws the time that it waits for a leader before it becomes a proposer. Default: 150
   * to 300.
   */
  readonly electionTimeout?: readonly [min: number, max: number]
  /** How often a leader sends heartbeats, and how often unanswered requests are repeated. Default: 50. */
  readonly heartbeat?: number
  /** How many slots a leader may propose beyond the last slot up to which all are chosen: Lamport's α. Default: 8. */
  readonly window?: number
  /** How many slots may be applied before a snapshot replaces them. Default: 0, no snapshots. */
  readonly snapshotThreshold?: number
  /** How many chosen values one message contains for a server that lags behind. Default: 32. */
  readonly catchUpLimit?: number
  /**
   * The network's message size limit in bytes, at least 1,000. Larger commands are rejected. Batches and snapshot chunks
   * also stay below 1 MiB. Default: 16 MiB, as in `seedbed/real`.
   */
  readonly maxMessageBytes?: number
  /**
   * The number of initial acceptors, counted from the first server. The others are learners, and can become acceptors.
   * Default: all.
   */
  readonly members?: number
  /**
   * The sizes of the quorums. Each quorum of phase 1 must overlap with each of phase 2. Default: a majority in both.
   */
  readonly quorums?: Quorums
}

const quorumSize = rule.required(finiteInteger(1))

export const MULTI_PAXOS_OPTION_RULES: rule.OptionRules<MultiPaxosOptions> = {
  ...LOG_SERVER_RULES,
  stateMachine: STATE_MACHINE_RULE,
  window: finiteInteger(1),
  catchUpLimit: finiteInteger(1),
  quorums: rule.objectOf<Quorums>({ phase1: quorumSize, phase2: quorumSize }),
}

/** Returns how many of `count` servers must be healthy. If only some are acceptors, any of the servers may be needed. */
export function countNeededServers(count: number, { members = count, quorums }: MultiPaxosOptions): number {
  if (members < count) return count
  return quorums ? Math.min(count, Math.max(quorums.phase1, quorums.phase2)) : Math.floor(count / 2) + 1
}

/** Options with every default filled in, except the quorums, which depend on the number of servers. @internal */
export type MultiPaxosSettings = Required<Omit<MultiPaxosOptions, 'quorums'>> &
  Pick<MultiPaxosOptions, 'quorums'>

/** Fills in the defaults. @throws RangeError if the timeouts are incompatible */
export function resolveMultiPaxosSettings(options: MultiPaxosOptions): MultiPaxosSettings {
  const filled: MultiPaxosSettings = {
    stateMachine: kv,
    electionTimeout: [150, 300],
    heartbeat: 50,
    window: 8,
    snapshotThreshold: 0,
    catchUpLimit: 32,
    maxMessageBytes: LARGEST_MESSAGE,
    members: Infinity,
    ...options,
  }
  checkLeaderTimes(filled)
  return filled
}

/**
 * Returns the quorums for a number of servers.
 *
 * @throws RangeError when a quorum of phase 1 and one of phase 2 may not overlap: two values could be chosen in one slot.
 * @public
 */
export function quorumsOf(servers: number, given?: Quorums): Quorums {
  const majority = Math.floor(servers / 2) + 1
  const { phase1, phase2 } = given ?? { phase1: majority, phase2: majority }
  for (const [name, size] of [
    ['phase1', phase1],
    ['phase2', phase2],
  ] as const) {
    if (!(Number.isInteger(size) && size >= 1 && size <= servers))
      throw new RangeError(
        `quorums.${name} is ${size}; it must be a whole number from 1 to ${servers}, the servers`,
      )
  }
  if (phase1 + phase2 <= servers) {
    throw new RangeError(
      `quorums of ${phase1} and ${phase2} of ${servers} servers need not meet; together they must be at least ${servers + 1}`,
    )
  }
  return { phase1, phase2 }
}

/** @throws RangeError when phase 1 could miss a value that was chosen with the earlier quorums */
export function checkEarlierQuorums(servers: number, given?: Quorums, earlier?: Quorums): void {
  const majority = Math.floor(servers / 2) + 1
  const phase1 = given?.phase1 ?? majority
  const phase2 = earlier?.phase2 ?? majority
  if (phase1 + phase2 > servers) return
  throw new RangeError(
    `quorums.phase1 is ${phase1}, but this server has run with a phase 2 of ${phase2} of ${servers} servers; it must be at least ${servers + 1 - phase2}`,
  )
}

/**
 * Timeouts near the latency of a network: leaders change often, compete, and must complete earlier proposals.
 * @internal
 */
export const contending = {
  electionTimeout: [60, 120],
  heartbeat: 25,
  snapshotThreshold: 12,
  catchUpLimit: 4,
} as const satisfies Partial<MultiPaxosOptions>

/** Four servers. Three are a quorum of phase 1, and two are a quorum of phase 2. @internal */
export const flexible = {
  ...contending,
  quorums: { phase1: 3, phase2: 2 },
} as const satisfies Partial<MultiPaxosOptions>

/** Short timeouts and three initial acceptors, for scenarios with membership changes. @internal */
export const reconfigured = {
  ...contending,
  members: 3,
} as const satisfies Partial<MultiPaxosOptions>
