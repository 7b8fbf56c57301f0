/** Plain data types for the diagnosed causes of failures. Only campaigns that run real programs group their failures by cause. */
import type { Violation } from 'seedbed'
import type { OutageResult } from 'seedbed/search'
import type { FailureRecord } from './failure-record.js'
import type { AcceptedOwner, Frequency } from '../files/accepted.js'

/** A cause of a failed run. It is plain data, which threads send and journals store. */
export interface RunCause {
  readonly id: string
  /** The other ids that accept it: those of earlier versions, and those with the name of the client. */
  readonly formerIds?: readonly string[]
  /** Causes with the same group probably need the same repair. */
  readonly group: string
  /** The server whose faults trigger this cause. A group is split by server. */
  readonly server?: string
  /** The index into the run's violations. */
  readonly violation: number
  /** Text that describes the evidence for this cause, with its source line. `id` has no line number, so that it survives edits. */
  readonly detail?: string
}

/** The violations of a failed run, and their causes. */
export interface ViolationsWithCauses {
  readonly violations: readonly Violation[]
  /** The diagnosed causes of the violations. Absent if this result comes from a rerun in a new thread. */
  readonly causes?: readonly RunCause[]
}

export type FailedSeed = ViolationsWithCauses & { readonly seed: number }

export type FailedOutage = ViolationsWithCauses & { readonly node: string; readonly outage: string }

/** A distinct cause of failures, with the runs in which it occurred. */
export interface CauseFinding {
  readonly group: string
  /** One id for each symptom. Each id must be accepted separately, because it may be a different bug. */
  readonly ids: Set<string>
  readonly isAccepted: boolean
  readonly seeds: Set<number>
  /** The failed outages, as descriptions such as `db is cut off`. */
  readonly outages: Set<string>
  /** The evidence from the example run, if it adds to the violation's message. */
  readonly detail: string | undefined
  /** The example run: the first failed seed, or else the first failed outage. */
  readonly example: FailedSeed | FailedOutage
  readonly violation: Violation
}

/** All causes of failures that a campaign has found. */
export interface CauseFindings {
  readonly all: readonly CauseFinding[]
  /** The number of failed seeds whose causes are all accepted. */
  readonly acceptedRuns: number
  /** The accepted ids that occurred in no run. */
  readonly unseen: readonly string[]
  /** The file of accepted causes. */
  readonly file: string
  /** The number of ids that this command has added to `file`. */
  readonly added?: number
}

/** The known failures that the user tolerates, and the file that lists them. */
export interface AcceptedFailures {
  readonly file: string
  readonly ids: readonly string[]
  /** How often each known failure occurred when the user accepted it, by id. A line may lack it. */
  readonly frequencies?: ReadonlyMap<string, Frequency>
  /** The test or command whose lines these are. */
  readonly owner?: AcceptedOwner | undefined
  /** Present if some lines may belong to another test. */
  readonly warning?: string | undefined
}

/** The result of one predefined outage test, such as killing the database, with its failure file if the service did not survive. */
export interface SavedOutage extends OutageResult {
  readonly file?: string
  /** The causes and the recorded run, if the outage test failed and counts for the verdict. */
  readonly failed?: FailedOutage & { readonly recorded: FailureRecord }
}

export const countFailedRuns = ({ seeds, outages }: CauseFinding): number => seeds.size + outages.size

/** Returns the outage tests that failed, except those that are only reported and do not affect the campaign's verdict. */
export const listFailedOutages = (results: readonly SavedOutage[] = []): FailedOutage[] =>
  results.flatMap(({ failed }) => failed ?? [])

export const listNewFindings = (findings: CauseFindings | undefined): CauseFinding[] =>
  findings?.all.filter(({ isAccepted }) => !isAccepted) ?? []
