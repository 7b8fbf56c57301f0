/** The interfaces through which the core reads hosted programs and the members of a cluster. */

/** The fields of a node from which its state is read. */
interface StatefulNode {
  readonly process: object | null
  readonly env?: { readonly host?: unknown } | null
}

/** Returns a node's observable state: the view of a cluster member, or else the process object. */
export const getNodeState = ({ process, env }: StatefulNode): object | null =>
  process && ((env?.host as { readonly shownState?: object } | null | undefined)?.shownState ?? process)

/** Returns whether a process or a view says that it is the leader. */
export function isLeader(state: unknown): boolean {
  const role = (state as { readonly role?: unknown } | null | undefined)?.role
  return typeof role === 'string' && role.toLowerCase() === 'leader'
}

/** Marks a `HostedProcess`. It is registered, so that all copies of seedbed share it. */
export const HOSTED_MARK = Symbol.for('seedbed.hosted')

/** The process of a hosted program or of a cluster's member, as the core sees it. */
export interface HostedProcess {
  readonly [HOSTED_MARK]: true
  /** The program's exports. Undefined until the program has loaded. */
  readonly exports: unknown
  /** The observable state of a cluster member. Other hosted programs lack this field. */
  readonly view?: unknown
  /** Whether a member has no state yet. */
  readonly isStarting?: boolean
  /** Runs a function in the program's context, as part of the current event. */
  act(work: () => unknown): Promise<void>
  readSource(): string
  /** Calls a member's handler of membership changes, and reports whether it has accepted the change. */
  changeMembership?(
    change: MembershipChange,
    done: (isAccepted: boolean, error?: string) => void,
  ): Promise<void>
}

export const isHosted = (process: object): process is HostedProcess => HOSTED_MARK in process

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
  /** False before the node joins, and from the moment at which it begins to leave. */
  isMember: boolean
  /** The cluster's members when the node last joined; undefined for an initial member. */
  joinedWith?: readonly string[]
}

/** The key of `MemberStatus` in `SimNode.belongings`. */
export const MEMBER_STATUS = 'member-status'

export const findMemberStatus = (belongings: ReadonlyMap<string, object>): MemberStatus | undefined =>
  belongings.get(MEMBER_STATUS) as MemberStatus | undefined

/** The metadata that `cluster` attaches to its process factory. */
export interface ClusterMetadata {
  readonly members: readonly string[]
  /** One role for each nested call of `cluster`, the outermost last. */
  readonly roles: readonly ClusterRole[]
  readonly hasView: boolean
  /** The user's functions that start members. All members share the variables that these functions capture. */
  readonly starts: readonly object[]
  readonly views: readonly object[]
  /** Starts to record the imports of `loadModule`, and returns the function that ends this. */
  readonly logImports: () => () => MemberImport[]
  /** Loads these files in two fresh members, and returns each member's exports directly after loading. */
  readonly loadPristine: (files: readonly string[]) => Promise<ReadonlyMap<string, unknown>[]>
}

/** A module import that a cluster member has resolved. */
export interface MemberImport {
  readonly from: string
  readonly id: string
  /** A path, or a name with the prefix `node:`. */
  readonly file: string
  /** Returns the module's exports in the member that imported it last. */
  readonly lastExports: () => unknown
  /** Returns whether Node's own loader has a mock for the module, such as one from `node:test`. */
  readonly isMockedInNode: () => boolean
}

export const getClusterMetadata = (factory: object): ClusterMetadata | undefined =>
  (factory as { readonly cluster?: ClusterMetadata }).cluster

/**
 * Lets a run skip the isolation of globals and built-in objects in `loadModule`, which doubles the run's cost. If the globals have changed
 * by the end of the run, it is repeated with isolation.
 */
export interface GlobalsUse {
  readonly skipsIsolation: boolean
  /** Whether the run has changed any globals. Undefined unless a member has loaded a module. */
  hasChanges?: boolean
}

/** The key of a run's `GlobalsUse` in each `SimNode.belongings`. */
export const GLOBALS_USE = 'globals-use'
