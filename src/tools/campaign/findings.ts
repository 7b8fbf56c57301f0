/** The causes of failures, as plain data. Only the campaigns of programs have them. */
import type { Violation } from 'seedbed'
import type { OutageResult } from 'seedbed/search'
import type { Recorded } from './story.js'
import type { Frequency } from '../files/accepted.js'

/** A cause of a failed run. It is plain data, which threads send and journals store. */
export interface RunCause {
  readonly id: string
  /** The id with the name of its client. Files of accepted causes may have it in place of `id`. */
  readonly idWithClient?: string
  /** Causes with the same group probably need the same repair. */
  readonly group: string
  /** The server whose faults it needs. It divides a group. */
  readonly server?: string
  /** The position of its violation among those of the run. */
  readonly violation: number
  /** The evidence with its line of code, which the id leaves out because lines move. */
  readonly detail?: string
}

/** The violations of a failed run, and their causes. */
export interface Explained {
  readonly violations: readonly Violation[]
  /** Absent if the run was repeated in a new thread. */
  readonly causes?: readonly RunCause[]
}

export type FailedSeed = Explained & { readonly seed: number }

export type FailedOutage = Explained & { readonly node: string; readonly outage: string }

/** A distinct cause, with the runs that it has failed. */
export interface Finding {
  readonly group: string
  /** The ways in which it has shown itself. Each is accepted on its own, because it may be another bug. */
  readonly ids: Set<string>
  readonly isAccepted: boolean
  readonly seeds: Set<number>
  /** Each as `db is cut off`. */
  readonly outages: Set<string>
  /** The evidence of its example, if that says more than the violation. */
  readonly detail: string | undefined
  /** The run that shows it: its first seed, or else its first outage. */
  readonly example: FailedSeed | FailedOutage
  readonly violation: Violation
}

/** The causes of a campaign. */
export interface Findings {
  readonly all: readonly Finding[]
  /** The number of seeds that have failed only by accepted causes. */
  readonly acceptedRuns: number
  /** The accepted ids that no run had. */
  readonly unseen: readonly string[]
  /** The file of accepted causes. */
  readonly file: string
  /** The number of ids that this command has added to it. */
  readonly added?: number
}

/** The file of accepted causes, and its ids. */
export interface Accepted {
  readonly file: string
  readonly ids: readonly string[]
  /** Absent for the ids that versions up to 1.2.0 have written. */
  readonly frequencies?: ReadonlyMap<string, Frequency>
}

/** A standard outage, and its failure file if the service did not survive it. */
export interface KeptOutage extends OutageResult {
  readonly file?: string
  /** Its causes and its record, if it has failed and counts for the verdict. */
  readonly failed?: FailedOutage & { readonly recorded: Recorded }
}

export const runsOf = ({ seeds, outages }: Finding): number => seeds.size + outages.size

/** Returns the failed outages that count for the verdict. */
export const failedOutages = (results: readonly KeptOutage[] = []): FailedOutage[] =>
  results.flatMap(({ failed }) => failed ?? [])

export const newFindings = (findings: Findings | undefined): Finding[] =>
  findings?.all.filter(({ isAccepted }) => !isAccepted) ?? []
