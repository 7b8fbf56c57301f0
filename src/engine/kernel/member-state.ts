/** Lets the search and the reports treat the view of a cluster's member like the fields of a process. */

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

/** The mark that `cluster` leaves on the factory of its processes. */
export interface ClusterMark {
  readonly members: readonly string[]
  readonly hasView: boolean
  /** The functions of the user that start members. All members share the variables that they can reach. */
  readonly starts: readonly object[]
}

export const clusterOf = (factory: object): ClusterMark | undefined =>
  (factory as { readonly cluster?: ClusterMark }).cluster
