/** The interfaces through which the core reads hosted programs and the members of a cluster. */

/** The parts of a node that have its state. */
interface WithState {
  readonly process: object | null
  readonly env?: { readonly host?: unknown } | null
}

/** Returns the view of a cluster's member, and the process of any other node. */
export const stateOf = ({ process, env }: WithState): object | null =>
  process && ((env?.host as { readonly shownState?: object } | null | undefined)?.shownState ?? process)

/** Returns whether a process or a view says that it is the leader. */
export function isLeader(state: unknown): boolean {
  const role = (state as { readonly role?: unknown } | null | undefined)?.role
  return typeof role === 'string' && role.toLowerCase() === 'leader'
}

/** Marks a `HostedProcess`. It is registered, so that all copies of seedbed share it. */
export const HOSTED = Symbol.for('seedbed.hosted')

/** The process of a hosted program or of a cluster's member, as the core sees it. */
export interface HostedProcess {
  readonly [HOSTED]: true
  /** Undefined until the program has loaded. */
  readonly exports: unknown
  /** Only members have this field. */
  readonly view?: unknown
  /** Whether a member has no state yet. */
  readonly isStarting?: boolean
  /** Runs code of the program in its event. */
  act(work: () => unknown): Promise<void>
  readSource(): string
  /** Calls a member's handler of membership changes, and reports whether it has accepted the change. */
  changeMembership?(
    change: MembershipChange,
    done: (isAccepted: boolean, error?: string) => void,
  ): Promise<void>
}

export const isHosted = (process: object): process is HostedProcess => HOSTED in process

export interface MembershipChange {
  readonly type: 'join' | 'leave'
  readonly id: string
}

/** The members of one call of `cluster`. */
export interface ClusterRole {
  readonly names: readonly string[]
  /** The number of members at the beginning of a run. Default: all. */
  readonly initial?: number | undefined
  readonly versions?: readonly string[] | undefined
}

/** The membership of one node. */
export interface MemberStatus {
  /** False before it joins, and from the moment at which it begins to leave. */
  isMember: boolean
  /** The members at the time of its last join; undefined for an initial member. */
  joinedWith?: readonly string[]
}

/** The key of a node's `MemberStatus` among its belongings. */
export const MEMBER_STATUS = 'member-status'

export const memberStatusIn = (belongings: ReadonlyMap<string, object>): MemberStatus | undefined =>
  belongings.get(MEMBER_STATUS) as MemberStatus | undefined

/** The mark that `cluster` leaves on the factory of its processes. */
export interface ClusterMark {
  readonly members: readonly string[]
  /** The role of the outermost call comes last. */
  readonly roles: readonly ClusterRole[]
  readonly hasView: boolean
  /** The functions of the user that start members. All members share the variables that they can reach. */
  readonly starts: readonly object[]
  readonly views: readonly object[]
  /** Starts to record the imports of `loadModule`, and returns the function that ends this. */
  readonly logImports: () => () => MemberImport[]
  /** Returns the exports of some files in each of two new members, directly after loading. */
  readonly loadPristine: (files: readonly string[]) => Promise<ReadonlyMap<string, unknown>[]>
}

/** An import that a member has resolved. */
export interface MemberImport {
  readonly from: string
  readonly id: string
  /** A path, or a name with the prefix `node:`. */
  readonly file: string
  /** Returns the exports in the member that has imported it last. */
  readonly lastExports: () => unknown
  /** Returns whether Node's own loader has a mock for it, as `node:test` can install. */
  readonly isMockedInNode: () => boolean
}

export const clusterOf = (factory: object): ClusterMark | undefined =>
  (factory as { readonly cluster?: ClusterMark }).cluster

/**
 * Lets a run skip the isolation of the globals and built-in objects of `loadModule`, which doubles its cost. If they have changed by its end,
 * the run is repeated with isolation.
 */
export interface GlobalsUse {
  readonly skipsIsolation: boolean
  /** Undefined unless a member has loaded a module. */
  hasChanges?: boolean
}

/** The key of a run's `GlobalsUse` among the belongings of each node. */
export const GLOBALS_USE = 'globals-use'
