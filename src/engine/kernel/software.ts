import type { NodeId } from './env.js'
import type { Legacy } from './legacy.js'

/**
 * Tracks which version of an installed program, such as PostgreSQL, each node runs. That depends on the machine and not on the seed, so a run
 * records the versions in its plan, and a replay uses the recorded ones.
 */
export class SoftwareVersions {
  readonly used: Record<NodeId, string> = {}
  /** The error message, if a replay needs a program version that is not installed. */
  missing: string | undefined

  /** @param recorded - the versions to use, by node */
  constructor(
    private readonly recorded: Readonly<Record<NodeId, string>> | undefined,
    private readonly legacy: Legacy,
  ) {}

  choose(node: NodeId, available: readonly string[]): string {
    const wanted = this.recorded?.[node]
    const found =
      wanted === undefined
        ? available.at(this.legacy.has('last-software') ? -1 : 0)!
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
