import type { Check, Sometimes } from '../../checks/check/index.js'
import type { FaultDefinition, FaultModel, FaultSource } from '../../engine/faults/index.js'
import type { ClientFactory, Limits, NodeId, ProcessFactory } from '../../engine/kernel/index.js'
import type { Latency, NetworkOptions } from '../../engine/network/index.js'
import type { Workload } from './workload.js'
import type { CheckedNodes } from './check-types.js'
import type { ClientState, NodesOf } from './types.js'
import type { SetUp } from './set-up.js'
import type { DefinitionSite } from '../../checks/check/definition-site.js'

export type { Parameters } from './types.js'

/** The servers of a scenario: nodes of the role `server`. Use `services` for servers of several kinds. @public */
export interface Servers<F = ProcessFactory, Name = string> {
  readonly count: number
  readonly process: F | ProcessFactory
  /** The names of the nodes. Default: n1, n2, … */
  readonly names?: readonly (Name & string)[] | readonly string[]
  /**
   * The number of healthy servers that the system needs to make progress. Default: what a ready protocol requires. Without either,
   * a test is undecided if three or more servers recover together, but not with a majority. If cluster membership changes during a run, set it to `count`, because the current quorum may need any of the servers.
   */
  readonly quorum?: number
  /** Names for some servers, which faults can use: `{ payment: 'n3', storage: ['n4', 'n5'] }`. Default: none. */
  readonly groups?: Readonly<Record<string, NodeId | readonly NodeId[]>>
  /** The setup steps, such as migrations, that produce the initial state of every run. Set by `programs()`. @internal */
  readonly setUp?: SetUp
  /** The groups of servers that run one program with the same options. Set by `programs()`. @internal */
  readonly replicas?: readonly (readonly NodeId[])[]
  /** The groups of servers that run the same entry file, possibly with different options. Set by `programs()`. @internal */
  readonly sameFile?: readonly (readonly NodeId[])[]
}

/** The clients of a scenario: nodes c1, c2, … of the role `client`. Node faults affect clients only if they name them explicitly. @public */
export interface Clients<F = ProcessFactory, _Nodes = unknown> {
  readonly count: number
  /** Creates processes that implement `ClientProcess`. */
  readonly process: F | ProcessFactory | ClientFactory
  readonly workload: Workload
}

/**
 * Modifies each HTTP request that the command `seedbed races` is about to send. It returns the headers to add, or another URL or body. It
 * runs in the simulation, and may call `fetch`. It must keep no state between calls.
 */
export type RequestHook = (request: {
  /** The method and path template, such as `POST /orders/{id}/pay`. */
  readonly route: string
  readonly method: string
  readonly url: string
  /** The request headers, with lowercase names. */
  readonly headers: Readonly<Record<string, string>>
  readonly body: string | undefined
  /** The body as it is sent, for signatures. */
  readonly bytes: Uint8Array | undefined
  /** A label for the user, such as `user 2`, if the request has credentials. */
  readonly user: string | undefined
}) => RequestChanges | undefined | Promise<RequestChanges | undefined>

interface RequestChanges {
  /** The headers to set. The value undefined removes a header. */
  readonly headers?: Readonly<Record<string, string | undefined>>
  readonly url?: string
  readonly body?: string
}

type NodesOfChecks<F, G, Name extends string> = CheckedNodes<NodesOf<F, Name>, ClientState<G>>

/** The options of a scenario. Times are in ms. @public */
export interface ScenarioOptions<F = ProcessFactory, G = ProcessFactory, Name extends string = string> {
  readonly servers: Servers<F, Name>
  readonly clients?: Clients<G, { servers: NodesOf<F, Name> }>
  readonly network?: NetworkOptions
  /** The duration of a flush without faults. Default: no time. */
  readonly disk?: { readonly flush?: Latency }
  /** A nemesis (random fault generator), a single fault, or an array of both. Default: no faults. */
  readonly faults?: FaultSource | readonly FaultSource[]
  /**
   * User-defined fault kinds from `defineFault`. The nemesis injects them at random, and they are allowed whatever `faultModel` says.
   * Default: none.
   */
  readonly customFaults?: readonly FaultDefinition[]
  /** The faults that the protocol claims to survive. Default: all non-Byzantine faults that leave flushed disk writes intact. */
  readonly faultModel?: FaultModel
  /** The longest partition or crash of a long run, ms. Default: 26 hours. */
  readonly mostOutage?: number
  /** The longest time before the faults and requests of a long run end, ms. Default: 26 hours. */
  readonly mostAge?: number
  /**
   * Whether strategies may delay messages beyond their latency, up to a few times that latency. Default: true if a nemesis draws the faults
   * and the fault model has `latency`. Set it to false if checks depend on the speed of the network. Then goroutines are not delayed either.
   */
  readonly schedules?: boolean
  /** The time during which faults are injected and clients send requests, ms. */
  readonly duration: number
  /**
   * The simulated date at the start of a run, such as `2030-03-31T00:30Z`, half an hour before daylight saving time begins in Europe. `TZ`
   * in the environment of a program sets its time zone. Each seed selects one from an array, such as `specialDates('Europe/Berlin',
   * minutes(180))`. Default: `2030-01-01`.
   */
  readonly startDate?: string | readonly string[]
  readonly checks: readonly Check<NodesOfChecks<F, G, Name>>[]
  /**
   * The conformance rules (implementation-specific checks) to apply: all, none, or those with these names. Default: the rules that `checks`
   * lists individually, but not those from a protocol's array, such as `raftInvariants`.
   */
  readonly conformance?: boolean | readonly string[]
  /**
   * The checks of one implementation's internals that were removed from `checks`, because the scenario runs a different implementation.
   * @internal
   */
  readonly skippedRules?: readonly Check[]
  /**
   * Matches the disk files of the scenario's original servers. Checks that read them are skipped for replacement servers that use other
   * files.
   * @internal
   */
  readonly ownFiles?: RegExp
  /** Set by a shipped scenario, which gets no implied checks. @internal */
  readonly listsAllChecks?: true
  /** Set if a variant has replaced the servers. @internal */
  readonly hasOtherServers?: true
  /**
   * In a teaching exercise (lab), the nodes that belong to the grader. Diagrams show only their messages to and from the other nodes.
   * @internal
   */
  readonly grader?: readonly NodeId[]
  /** The source location that defines `checks`, for error messages. @internal */
  readonly origin?: DefinitionSite
  /** The script and options of a scripted test. Set by `story`. @internal */
  readonly story?: StoryParts | undefined
  /** Coverage goals: states that at least one run of a campaign must reach. */
  readonly sometimes?: readonly Sometimes<NodesOfChecks<F, G, Name>>[]
  /**
   * Whether to add the default checks. If the scenario has clients and no check of its own that waits for recovery, it must recover within
   * 30 s (`recovers`). In a campaign, some fault must take effect, as must each kind in `customFaults`, and some client must get a response.
   * A ready protocol adds the guarantees of its options. Default: true.
   */
  readonly defaultChecks?: boolean
  /**
   * The gaps that are intended, each as `'code:subject'`, such as `'operation-never-succeeds:cas'`. The message of a gap prints its entry.
   * Default: none.
   */
  readonly untested?: readonly string[]
  readonly limits?: Partial<Limits>
  /**
   * Functions that change each HTTP request that the command `seedbed races` sends, in this order, such as a login or `signedWebhook`.
   * Default: none.
   */
  readonly beforeRequest?: RequestHook | readonly RequestHook[]
  /** What the scenario's faults and coverage goals assume about the servers. Read this before you run the scenario with your own servers. */
  readonly reliesOn?: ServerAssumptions
}

/** @internal */
export interface StoryParts {
  readonly script: (sim: any) => unknown
  readonly handsOver: boolean
  readonly furtherFaults?: number
  /** The scenario's random faults, workload and duration, from before the test script replaced them. */
  readonly replaced?: Pick<ScenarioOptions, 'faults' | 'clients' | 'duration'>
}

/** The requirements of a scenario for its servers, in addition to correct behaviour. */
export interface ServerAssumptions {
  /**
   * The message types that faults refer to. A run is undecided if one of these types was never sent, because the fault could have no effect.
   */
  readonly messages?: readonly string[]
  /** Other requirements in prose, such as timeout values or the `env.note` calls that servers must make. */
  readonly also?: readonly string[]
}
