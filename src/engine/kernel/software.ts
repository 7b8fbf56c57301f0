import type { NodeId } from './env.js'

/**
 * The versions of programs that the seed does not determine, because they depend on what is installed. A run records the version that each node uses. A run of a
 * plan uses the recorded versions.
 */
export class SoftwareVersions {
  readonly used: Record<NodeId, string> = {}
  /** The reason why a recorded version cannot be used. */
  missing: string | undefined

  /** @param recorded - the versions to use, by node */
  constructor(private readonly recorded: Readonly<Record<NodeId, string>> | undefined) {}

  choose(node: NodeId, available: readonly string[]): string {
    const wanted = this.recorded?.[node]
    // Plans from earlier releases record no versions. Those releases used the last entry of `available`.
    const found =
      wanted === undefined
        ? available.at(this.recorded === undefined ? 0 : -1)!
        : (available.find((one) => one === wanted) ??
          available.find((one) => toMajorVersion(one) === toMajorVersion(wanted)))
    if (found === undefined) {
      this.missing = `this run needs ${wanted} for ${node}; available: ${available.join(', ')}`
      throw new Error(this.missing)
    }
    return (this.used[node] = found)
  }
}

/** Returns the program and its major version: `PostgreSQL 15.18` becomes `PostgreSQL 15`. */
const toMajorVersion = (version: string): string => version.replace(/\..*/, '')
