import type { ErrorOrigin } from '../../engine/input/index.js'
import type { Operation } from '../history/index.js'
import { Origin } from './origin.js'
import type { OpenCall } from './open-call.js'
import type { LinearizabilityResult } from './linearizability/result.js'

/** A node, as checks see it. Checks may read its process, but must not change it. @public */
export interface NodeView<P = any> {
  readonly id: string
  readonly role: string
  /** The node whose second instance this is, if the fault `twins` has started it. Other nodes know both by that name. */
  readonly twinOf?: string | undefined
  /** Whether it runs beside a cluster, and is no member. @internal */
  readonly isBeside?: boolean
  /** Whether it is a member of a `cluster` that has not joined yet, or is leaving or has left. */
  readonly isAbsent?: boolean
  /** Whether it is paused, or so slow that events wait for it. @internal */
  readonly isHeldUp?: boolean
  /** The last pause of its process that has ended, ms. @internal */
  readonly lastPause?: { readonly from: number; readonly until: number } | undefined
  /** Whether its process is running. */
  readonly up: boolean
  /** The process itself; null while the node is down. */
  readonly process: P | null
  /** The number of processes started on this node. */
  readonly incarnation: number
  /** A number that grows whenever the contents of its disk may have changed, and when the node comes up or goes down. */
  readonly version: number
  /** A number that grows with each event of the node. As long as it is the same, the process has not changed. */
  readonly events?: number
  /** Returns its wall clock, ms, like `env.now()`. */
  now?(): number
  /** Returns its monotonic clock, ms. Compare only readings of one incarnation. Their difference is the time that the node has measured. */
  monotonic?(): number
  /**
   * Returns the records of a file on its disk, as they were written, without later damage. If the node is down, these are the records that
   * survived.
   */
  readDisk<R>(file: string): readonly R[]
}

/** A message between two nodes, as checks see it. @public */
export interface MessageView<B = any> {
  readonly from: string
  readonly to: string
  /** `request` and `reply` belong to `env.call` and `serve`. */
  readonly kind: 'message' | 'request' | 'reply'
  /** The content as it was sent, or as it arrived if it was damaged in transit. It is immutable. Absent if `serve` threw an error. */
  readonly body: B
  /** The common number of a request and its reply. Each caller numbers its own calls. */
  readonly call?: number
  /** The message of the error that `serve` threw. */
  readonly error?: string
}

/** The beginning of an operation, or its end if it has an outcome. @internal */
export interface OperationStep {
  readonly client: string
  readonly input?: unknown
  readonly outcome?: Operation['outcome']
  readonly output?: unknown
}

/** The data for checks during a run. @public */
export interface RunView {
  /** All nodes, in a fixed order. */
  readonly nodes: readonly NodeView[]
  /** Virtual time, ms. */
  now(): number
  /** The fair phase, if it has begun. */
  readonly fairPhase?: FairPhase
  /** Reports that a check is about to fail because an event is overdue. `load` is its option. @internal */
  overdue?(check: string, load: boolean | undefined): void
  /** Only the copies of a check that get altered data have it. @internal */
  readonly examiner?: {
    /** Returns a proxy for a moment. */
    show<T extends object>(moment: T): T
    /** Reports that the check uses an object which other checks may fill. */
    shares(): void
  }
}

/** The data for checks at the end of a run. @public */
export interface RunEnd {
  readonly history: readonly Operation[]
  /** The results of the fair phase; absent if the scenario has none. */
  readonly recovery?: Recovery
  /** The number of injections of each fault, and how many of them had an effect. */
  readonly faults: Readonly<Record<string, { readonly injected: number; readonly effective: number }>>
}

/** The fair phase: faults have ended, a core with a quorum has recovered, and each client sends a request. @public */
export interface FairPhase {
  /** The servers of the core; empty if too few are left for a quorum. */
  readonly core: readonly string[]
  /** The time of its beginning, ms. */
  readonly from: number
  /**
   * The length that checks have requested, ms. The phase ends earlier if all of these checks have `waits` and none waits for anything.
   * It lasts up to twice as long for events that began late.
   */
  readonly length: number
  /** The time at which the faults have ended, ms, if a load has come between that and this phase. @internal */
  readonly faultsEnded?: number
  /** Whether the clients go on after their first answer. @internal */
  readonly hasLoad?: true
}

/** The results of the fair phase. @public */
export interface Recovery extends FairPhase {
  /** The time of its end, ms. */
  readonly until: number
  /** The requests of the clients, and the times of their answers, ms. `answered` is absent while a client waits. */
  readonly requests: readonly RecoveryRequest[]
  /** Set if the plan excludes these requests, because an earlier failure did not need them. */
  readonly isExcluded?: true
  /** The states of the servers at the end; absent if every client got an answer. */
  readonly servers?: readonly ServerState[]
}

/** A client's request in the fair phase. Times are in ms. @public */
export interface RecoveryRequest {
  readonly client: string
  readonly asked: number
  readonly answered?: number
  /** The last operation of a client without an answer: still open, or ended without success. */
  readonly operation?: Operation
  /** The number of operations in progress during the fair phase, for a client without an answer. */
  readonly attempts?: number
  /** The node to which a client without an answer last sent a message. */
  readonly contacted?: string
  /** Set if `invoke` has returned as if that ended the operation. `place` is the line of its first request. @internal */
  readonly returned?: { readonly place: string | undefined }
}

/** The state of a server at the end of a fair phase. @public */
export interface ServerState {
  readonly id: string
  readonly up: boolean
  readonly inCore: boolean
  /** Whether its process reports that it is the leader, with the value `leader` in its field `role`. */
  readonly leads: boolean
  /** Set if the fault `remove` has taken it away. */
  readonly isRemoved?: true
  /** The reason why it is down: the fault that crashed it, or the error that ended its process. */
  readonly stopped?: string
  /** The time at which it went down, ms. */
  readonly since?: number
}

/**
 * The result of a check. An undecided check never counts as passed. `message` and `details` may be getters, which are read only when they
 * are needed. If `details` contains `operations` of the history, the description of a failure shows the events that followed from them.
 * @public
 */
export type CheckResult =
  | { readonly verdict: 'pass' }
  | { readonly verdict: 'fail'; readonly message: string; readonly details?: unknown }
  | {
      readonly verdict: 'undecided'
      readonly reason: string
      /** Whether the run gave the check nothing to check. Another run of the campaign may do so. @internal */
      readonly isVacuous?: boolean
    }

/**
 * The result of a check after an event: a sentence that describes the violation. Nothing, `false`, `null` and an empty text mean that the
 * property holds, so a check may return `stock < 0 && 'sold too much'`.
 * @public
 */
export type Finding = string | false | null | undefined | void

/**
 * Observes one run. `changed`, `wrote` and `noted` are called after every event, so they should check only what that event can have
 * changed. A result of any other type than declared here is an error that names the check.
 * @public
 */
export interface Monitor {
  /** Called when a node has handled an event or has gone down, because its state may have changed. */
  changed?(node: NodeView): Finding
  /**
   * Does the same as `changed`, for checks that only read disks. Called when the contents of this node's disk may have changed, and when
   * the node has come up or gone down.
   */
  wrote?(node: NodeView): Finding
  /** Called when a process has recorded a fact with `env.note`. */
  noted?(node: NodeView, kind: string, data: any): Finding
  /** The kinds of facts for which `noted` is called. Default: all. */
  readonly kinds?: readonly string[]
  /**
   * Called when a node has sent a message, which may still be lost. Unlike notes, messages do not depend on extra code in the checked
   * process.
   */
  sent?(message: MessageView): Finding
  /** Called before a node handles a message. */
  received?(message: MessageView): Finding
  /** Called when an operation of a client begins, and when it ends. @internal */
  operates?(isBegun: boolean, step: OperationStep): void
  /** Returns the `details` of the violation that another function has just reported. @internal */
  detailsOfFinding?(): unknown
  /** Returns what may be a mistake in the check, at the end of a run that has passed. Each sentence follows the name of the check. @internal */
  doubts?(): readonly string[]
  /** Like `doubts`, but says why the check has had nothing to judge. A campaign warns only if all its runs say so. @internal */
  idle?(): readonly string[]
  /** Returns whether an expected event is still missing in the fair phase. Without this function, the phase lasts as long as the check requests. */
  waits?(): boolean
  /** Called at the end of the run. */
  end?(run: RunEnd): CheckResult
}

/** A state that at least one run of a campaign must reach. Otherwise the campaign has not tested what it claims to test. @public */
export interface Sometimes {
  readonly name: string
  /** With `conformance`, only the scenario's own processes must reach it. Default: `guarantee`. */
  readonly kind?: Check['kind']
  /** As in `Check`. @internal */
  readonly writtenFor?: Check['writtenFor']
  /** As in `Check`. @internal */
  readonly origin?: Origin
  /** Set by `sometimes`, so that a state is not taken for a check. @internal */
  readonly isState?: true
  /** Whether the scenario has it without listing it. @internal */
  readonly isDefault?: true
  /** Whether a campaign need not reach it, because it was written for other processes. @internal */
  readonly isOptional?: boolean
  /** Whether the processes may be others than those that it was written for. If it reads notes, a campaign then need not reach it. */
  readonly notesMayLack?: boolean
  monitor(run: RunView): SometimesMonitor
}

/** Observes one run. Each function returns true when the state is reached. @public */
export interface SometimesMonitor {
  changed?(node: NodeView): boolean
  wrote?(node: NodeView): boolean
  noted?(node: NodeView, kind: string, data: any): boolean
  /** The kinds of facts for which `noted` is called. Default: all. */
  readonly kinds?: readonly string[]
  sent?(message: MessageView): boolean
  received?(message: MessageView): boolean
  end?(run: RunEnd): boolean
}

/** A property of runs. Each run has its own monitor. @public */
export interface Check {
  /** The line that defines the check. @internal */
  readonly origin?: Origin
  /** The name of the model against which it judges the history. @internal */
  readonly modelName?: string
  /** The name of the property in kebab case, such as `election-safety`. */
  readonly name: string
  /**
   * A guarantee is what users of a system rely on, and judges every implementation. A conformance rule describes how one implementation
   * achieves it, and does not judge processes that replace those of its scenario. Default: `guarantee`.
   */
  readonly kind?: 'guarantee' | 'conformance'
  /** The processes that a conformance rule judges without a request. Absent until a scenario or a list of checks contains it. @internal */
  readonly writtenFor?: readonly unknown[]
  /** Requests a fair phase of this length after the faults have ended, ms. A monitor with `waits` may end it earlier; see `recovers`. */
  readonly fairPhase?: number
  /** With `false`, a campaign that has passed does not show it altered data, and does not warn that it cannot fail. Default: true. */
  readonly alteredData?: boolean
  /** The time limit of `recovers`, by which this check is recognised. @internal */
  readonly recoversWithin?: number
  /** Whether `recovers` has the option `load: false`. @internal */
  readonly forbidsLoad?: boolean
  /** Whether the event that it waits for may need further requests. @internal */
  readonly mayNeedLoad?: boolean
  /** Whether a scenario keeps the default check `recovers` although this one has a fair phase. @internal */
  readonly keepsRecovers?: boolean
  /**
   * Whether it judges the operations of clients. A scenario without clients rejects such a check, because it would have nothing to judge.
   */
  readonly needsClients?: boolean
  /** Whether its `end` can also judge the history of a run that goes on. @internal */
  readonly judgesEarly?: boolean
  /** Returns a valid order of a history, or its conflict, for a picture. @internal */
  readonly linearize?: (history: RunEnd['history']) => LinearizabilityResult | undefined
  /** Whether it gives nodes to a function of the user. @internal */
  readonly readsNodes?: boolean
  /** Whether it also watches the smoke test, which has no fair phase. @internal */
  readonly watchesSmokeTest?: boolean
  /** States that a campaign must reach. Otherwise the check has judged nothing. */
  readonly reaches?: readonly Sometimes[]
  /**
   * A second run with which the check compares this one. It has the same operations, the faults that `faults` derives from those of the plan,
   * and `check` as its only check. `monitor` gets its nodes as they are at its end.
   */
  readonly baseline?: {
    faults<F extends { readonly at: number; readonly fault: string }>(faults: readonly F[]): readonly F[]
    readonly check: Check
    /** If set, the run has no operations, is the same for all seeds, and lasts this long, ms. Its verdict is left to `monitor`. @internal */
    readonly idleFor?: number
  }
  monitor(run: RunView, baseline?: RunView): Monitor
}

/** A violation of a check: its time, its node, and a sentence that describes it. @public */
export interface Violation {
  readonly check: string
  /** Present if the check is a conformance rule: the processes may still keep every guarantee. */
  readonly kind?: 'conformance'
  readonly message: string
  /** ms of virtual time; absent for a property of the whole run. */
  readonly at?: number
  readonly node?: string
  readonly details?: unknown
  /** The `file:line` that threw, if the violation is an error of the user's code. */
  readonly place?: string
  /** The user's calls that led to `place`, innermost first, one on each line. If an installed package threw the error, the first line names it. */
  readonly stack?: string
  /** The requests and statements for whose answers programs still wait, as lines of text. Only a run with a trace has them. */
  readonly waiting?: readonly string[]
  /** The calls among `waiting` that have got no answer at all. @internal */
  readonly openCalls?: readonly OpenCall[]
  /** The facts about an uncaught error that `message` and `stack` describe. @internal */
  readonly origin?: ErrorOrigin
}

/** @public */
export const PASS: CheckResult = { verdict: 'pass' }

/**
 * Defines a state that at least one run of a large campaign must reach.
 *
 * @example
 * ```ts
 * import { sometimes } from 'seedbed'
 * const retried = sometimes('a retried request answered once', () => ({
 *   kinds: ['duplicate-request'],
 *   noted: () => true,
 * }))
 * retried.name // => 'a retried request answered once'
 * ```
 * @public
 */
export function sometimes(
  name: string,
  monitor: (run: RunView) => {
    readonly [K in keyof SometimesMonitor]: SometimesMonitor[K] extends
      | ((...given: infer A) => boolean)
      | undefined
      ? (...given: A) => boolean | void
      : SometimesMonitor[K]
  },
): Sometimes {
  return { name, origin: new Origin(), isState: true, monitor: monitor as Sometimes['monitor'] }
}

/**
 * Defines a state that is reached when a fault has had an effect. The fault is identified by the name under which it is counted. @public
 */
export function sometimesFault(name: string, countedAs: string): Sometimes {
  return sometimes(name, () => ({ end: ({ faults }) => (faults[countedAs]?.effective ?? 0) > 0 }))
}

/**
 * Creates an object that all checks of a run share. It is created at the first call in a run, and later calls return the same object.
 * Checks can use it to compute common data only once.
 *
 * @example
 * ```ts
 * import { invariant } from 'seedbed'
 * import { ofRun } from 'seedbed/check'
 * const seen = ofRun(() => new Set<string>())
 * const known = invariant('known', (run) => ({ id }) => void seen(run).add(id))
 * const never = invariant('never-n9', (run) => () => (seen(run).has('n9') ? 'n9 was seen' : undefined))
 * const names = [known.name, never.name]
 * names // => ['known', 'never-n9']
 * ```
 * @public
 */
export function ofRun<T>(make: (run: RunView) => T): (run: RunView) => T {
  const made = new WeakMap<RunView, T>()
  return (run) => {
    run.examiner?.shares()
    const known = made.get(run) ?? make(run)
    made.set(run, known)
    return known
  }
}
