import type { NodeId } from 'seedbed'

/** The members of a cluster (dissertation ch. 4). @internal */
export interface Configuration {
  /** The servers whose votes and logs count towards a majority. */
  readonly voters: readonly NodeId[]
  /** In a joint configuration: the voters of the old configuration. A majority of them is needed, too (§4.3). */
  readonly outgoing?: readonly NodeId[]
  /** Servers that receive the log and do not count towards a majority (§4.2.1). */
  readonly learners: readonly NodeId[]
}

/** A change of the current configuration. @internal */
export interface ConfigurationChange {
  readonly add?: readonly NodeId[]
  readonly remove?: readonly NodeId[]
  /** New servers, or voters, that become learners. */
  readonly learn?: readonly NodeId[]
}

/** Returns the configuration after a change. */
export function applyConfigurationChange(
  { voters, learners }: Configuration,
  change: ConfigurationChange,
): Configuration {
  const { add = [], remove = [], learn = [] } = change
  const kept = (of: readonly NodeId[], ...without: (readonly NodeId[])[]): NodeId[] =>
    of.filter((id) => !without.some((ids) => ids.includes(id)))
  return {
    voters: [...kept(voters, add, remove, learn), ...add],
    learners: [...kept(learners, add, remove, learn), ...learn],
  }
}

/** Returns all servers that receive the log. */
export function listMembers({ voters, outgoing = [], learners }: Configuration): Set<NodeId> {
  return new Set([...voters, ...outgoing, ...learners])
}

/** Returns whether a server counts towards a majority. */
export function isVoter({ voters, outgoing }: Configuration, id: NodeId): boolean {
  return voters.includes(id) || (outgoing?.includes(id) ?? false)
}

/** Returns whether two configurations have the same servers, in any order. */
export function isSameConfiguration(a: Configuration, b: Configuration): boolean {
  return (
    areSameServers(a.voters, b.voters) &&
    areSameServers(a.outgoing ?? [], b.outgoing ?? []) &&
    areSameServers(a.learners, b.learners)
  )
}

/** Returns how many servers are in one of two lists and not in the other. */
export function countDifferentServers(a: readonly NodeId[], b: readonly NodeId[]): number {
  return a.filter((id) => !b.includes(id)).length + b.filter((id) => !a.includes(id)).length
}

function areSameServers(a: readonly NodeId[], b: readonly NodeId[]): boolean {
  return countDifferentServers(a, b) === 0
}
