import type { Failure } from '../../runs/search/index.js'
import type { HttpRequest } from '../requests/index.js'

/**
 * The kinds of findings, worst first.
 *
 * - `died`: a process ends, or a request is never answered.
 * - `data`: concurrent requests leave rows, mails, messages or calls that no serial order leaves.
 * - `partial`: after a lost connection and a retry, the request is neither done nor undone.
 * - `pool`: a request waits for a second connection while it holds one, so many at once block each other.
 * - `leak`: an answer has a value that belongs to the other request.
 * - `deadlock`: a database reports a deadlock, and the request fails.
 * - `error`: a request gets a server error other than 503, although it succeeds in both serial orders.
 * - `leftover`: rows of an interrupted request stay or lack, new rows belong to a removed one, or a spare token stays valid.
 * - `logged`: only a table of events or another log differs.
 * - `overwritten`: the data differs only in which of two given values is stored last, or in a flag that both requests switch.
 * - `accepted`: the data is that of a serial order, but the statuses are not.
 * - `refused`: one request is refused without effect, although it succeeds in a serial order or gets another error.
 * - `answer`: only the body of an answer differs.
 * - `repaired`: a partial write that the retry completes.
 * - `repeated`: the retry does everything a second time.
 *
 * @public
 */
export type RaceKind = (typeof KINDS)[number]

export const KINDS = [
  ...(['died', 'data', 'partial', 'pool', 'leak', 'deadlock', 'error'] as const),
  ...([
    'leftover',
    'logged',
    'overwritten',
    'accepted',
    'refused',
    'answer',
    'repaired',
    'repeated',
  ] as const),
] as const

/** The kinds that are confirmed, shown and counted as failures without the option `all`. */
export const SERIOUS: readonly RaceKind[] = KINDS.slice(0, KINDS.indexOf('leftover'))

/** A statement or a call of a request, in the order in which they were executed. */
export interface RaceStep {
  /** The position of its request in `requests`. */
  readonly by: number
  /** The node that has received it. */
  readonly server: string
  readonly text: string
  /** The answer of the server, for people. Missing if there was none. */
  readonly answer?: string
  /** The lines of the service that have sent it, such as `src/cart.js:31`: the innermost first, then its callers. Helpers that send other statements for other callers are left out. They begin in a package if the service only starts it. Only confirmed findings have them. */
  readonly place: readonly string[]
  /** Whether this is the statement that acts on an outdated read, or at which the connection was reset. */
  readonly isDecisive?: boolean
  /** When its connection was reset. */
  readonly reset?: 'before' | 'after'
}

/** A row that a trial has added, changed or removed, or a mail, message or call. New ids, times and tokens are replaced, as in `<new orders>`. */
export interface RaceRow {
  /** Such as `db/orders` or `mail/mails`. */
  readonly table: string
  readonly change: 'added' | 'changed' | 'removed'
  /** The whole row. */
  readonly row: Readonly<Record<string, unknown>>
  /** The earlier values of the fields that have changed. */
  readonly before?: Readonly<Record<string, unknown>>
  /** In the outcome of a finding: whether the closest serial order lacks it. In a serial order: whether the finding lacks it. */
  readonly differs: boolean
}

/** An answer of the service. */
export interface ShownAnswer {
  /** 0 means no answer. A refused call of GraphQL or tRPC has the status that it would have in REST. */
  readonly status: number
  /** The status of HTTP, if it differs. */
  readonly httpStatus?: number
  readonly text: string
}

/** The result of sending requests in one way. */
export interface RaceOutcome {
  /** Such as `at the same time`, `A, then B`, `not sent` or `sent once`. */
  readonly label: string
  /** For each of `requests`; null if it was not sent. */
  readonly answers: readonly (ShownAnswer | null)[]
  readonly rows: readonly RaceRow[]
}

/**
 * A request that can be sent to another instance of the service. In its URL, headers and body, `{{seedbed:2:json:/user/token}}` stands for a value of the
 * answer to `setUp[2]`. See `filled` in `links.ts`.
 */
export type LinkedRequest = HttpRequest

/** A difference from all serial orders, or a process that has ended. @public */
export interface RaceFinding {
  /** Names its cause in a way that stays the same between runs, such as `data in db/seats: POST /bookings twice`. The file of accepted findings lists it. */
  readonly id: string
  readonly kind: RaceKind
  /** One sentence about what has happened. */
  readonly summary: string
  /** Whether the option `accepted` contains its id. */
  readonly isAccepted: boolean
  /** Whether one request was interrupted. `requests` then has the request and its retry. */
  readonly isInterrupted: boolean
  /** The requests A and B, as they were sent. */
  readonly requests: readonly HttpRequest[]
  readonly steps: readonly RaceStep[]
  readonly outcome: RaceOutcome
  /** The outcomes that would have been correct, the closest first. */
  readonly serial: readonly RaceOutcome[]
  /** A request that afterwards gets a server error, which it gets after no serial order. */
  readonly breaks?: { readonly route: string; readonly status: number; readonly text: string }
  /** For the kind `leak`: the position of the request in `requests`, and the value in its answer that belongs to the other one. */
  readonly leak?: { readonly by: number; readonly path: string; readonly value: string }
  /** For the kind `pool`: the number of requests that block each other, and the time for which they have waited, ms. */
  readonly pool?: { readonly size: number; readonly waited: number }
  /** The program that has ended, and its last output. */
  readonly death?: { readonly node: string; readonly reason: string; readonly output: readonly string[] }
  /** Other requests that show the same cause, such as `PUT /cart and DELETE /cart`. */
  readonly also: readonly string[]
  /** The edits of data before the race, such as a new role for a user. Missing if the search has only sent requests. */
  readonly edits?: readonly string[]
  /** The requests that lead to the race, the racing ones, and those that read the result. */
  readonly script: {
    readonly setUp: readonly LinkedRequest[]
    readonly requests: readonly LinkedRequest[]
    readonly reads: readonly LinkedRequest[]
    /** Set if `beforeRequest` changes them. */
    readonly needsHook?: boolean
  }
  /** The run that has confirmed it. Its field `scenario` is `races:` and the name of the scenario. Missing for a finding that is not shown. */
  readonly failure?: Failure
}

/** A sentence, and an option, a command or a line for the scenario. Words in capitals stand for values. */
export interface Remedy {
  readonly advice: string
  readonly line: string
}

/** The outcome of the search for one route. */
export interface RouteResult {
  readonly route: string
  /** `raced`: it writes, and was tested. `reads`: it has succeeded, and only reads. `failed`: it has never succeeded. `skipped`: see `reason`. */
  readonly state: 'raced' | 'reads' | 'failed' | 'skipped'
  /** The last answer of a route that has failed. Missing if it was never sent. */
  readonly answer?: ShownAnswer
  readonly reason?: string
  /** The remedy for a route that was refused. */
  readonly remedy?: Remedy
}

/** The share of the writing routes that was raced. */
export interface RouteShare {
  readonly raced: number
  /** The number of routes that were seen to write, or have a writing method and were not seen to only read. */
  readonly writing: number
  /** The writing routes that were not raced, each with the id that accepts this. */
  readonly notRaced: readonly { readonly route: string; readonly id: string; readonly isAccepted: boolean }[]
  /** The routes for sign-up and login, which the numbers leave out. Empty if no other route writes. */
  readonly signUpAndLogin: readonly string[]
  /** Whether the numbers count only the routes that the option `only` selects. */
  readonly isSelection: boolean
  /** With the option `shard`: its value, and the number of writing routes that belong to other shards. `raced` does not count these. */
  readonly shard?: { readonly index: number; readonly count: number; readonly leftToOthers: number }
}

/** The result of `findRaces`. @public */
export interface RacesResult {
  readonly scenario: string
  /** `fail` if a shown finding is not accepted. Otherwise `undecided` if the field `undecided` has a reason. */
  readonly verdict: 'pass' | 'fail' | 'undecided'
  /** The reasons why too little was tested for a pass, each with its remedy. */
  readonly undecided: readonly string[]
  readonly share: RouteShare
  /** The product and version of each server, by node, such as `PostgreSQL 17.2` or `Redis 7.0.15 (simulated)`. */
  readonly servers: Readonly<Record<string, string>>
  /** The confirmed findings of the kinds that are shown, worst first, one for each cause. */
  readonly findings: readonly RaceFinding[]
  /** The findings of the other kinds. They are not confirmed. Empty with the option `all`. */
  readonly minor: readonly RaceFinding[]
  /** The accepted ids that no finding and no route has. */
  readonly unusedAccepted: readonly string[]
  /** The files and URLs from which the requests come. */
  readonly sources: readonly string[]
  readonly routes: readonly RouteResult[]
  /** The `if` and `case` conditions in the code of writing routes that never had the result `holds`, each with its line. A shard counts only its own trials. */
  readonly branchesNotRun?: readonly {
    readonly place: string
    readonly code: string
    readonly holds: boolean
  }[]
  /** The numbers of requests that were tried, of pairs that were raced and left out, and of trials. */
  readonly counts: Readonly<
    Record<'requests' | 'pairs' | 'skippedPairs' | 'concurrent' | 'interrupted', number>
  >
  /** Sentences about what was not tested, and why. */
  readonly notes: readonly string[]
}

/** The state of a search. `total` is 0 while it is unknown. */
export interface RacesProgress {
  readonly phase: 'starting' | 'requests' | 'races' | 'interruptions' | 'confirming'
  readonly done: number
  readonly total: number
  /** The routes that are being tested. */
  readonly subject: string
  /** The number of serious differences so far, before they are merged and confirmed. */
  readonly suspects: number
}

/** Worst first: by kind, and within it those that break a later request. */
export const rankOf = (one: { readonly kind: RaceKind; readonly breaks?: unknown }): number =>
  2 * KINDS.indexOf(one.kind) + Number(one.breaks === undefined)
