import type { Check, CheckResult, Monitor, NodeView, RunEnd, RunView } from 'seedbed'

/** Something that is still under way, such as a transaction: an id that stays the same until it ends, and a clause for the message. */
export type OpenItem = readonly [id: string, clause: string]

interface SettlingOptions {
  /** How long an item may stay open after the faults, ms. */
  readonly within: number
  /** Whether the function lists only the first open item, which may hide an older one. */
  readonly listsFirstOnly?: boolean
}

/** How often per time limit the open items are listed while clients send requests. */
const SAMPLES_PER_LIMIT = 10

/**
 * Makes a liveness check: after the faults, each item must end. A busy system always has open items, so while clients still send requests,
 * only an item that has itself been open for the time limit is a violation.
 *
 * @param listOpen - gets the running nodes that can reach each other
 */
export function eachEnds(
  name: string,
  options: SettlingOptions,
  listOpen: (nodes: readonly NodeView[]) => Iterable<OpenItem>,
): Check {
  return {
    name,
    fairPhase: options.within,
    monitor(run): Monitor {
      const items = new OpenItems(name, options, run, listOpen)
      return {
        operates: (isBegun) => void (isBegun && items.requested()),
        waits: () => items.sample().length > 0,
        end: (end) => items.judge(end),
      }
    },
  }
}

class OpenItems {
  /** The time at which each open item was first seen, ms. It may have begun earlier. */
  private readonly firstSeen = new Map<string, number>()
  private lastRequest = -Infinity
  private lastSample = -Infinity

  constructor(
    private readonly name: string,
    private readonly options: SettlingOptions,
    private readonly run: RunView,
    private readonly listOpen: (nodes: readonly NodeView[]) => Iterable<OpenItem>,
  ) {}

  requested(): void {
    const { run, options } = this
    this.lastRequest = run.now()
    if (!run.fairPhase?.core.length || run.now() < this.lastSample + options.within / SAMPLES_PER_LIMIT)
      return
    try {
      this.sample()
    } catch {
      // This hook cannot report an error. If it persists, `waits` or `end` reports it.
    }
  }

  sample(core = this.run.fairPhase?.core ?? []): OpenItem[] {
    const { run, firstSeen } = this
    this.lastSample = run.now()
    const open = [
      ...this.listOpen(run.nodes.filter(({ id, process }) => core.includes(id) && process !== null)),
    ]
    const ids = new Set(open.map(([id]) => id))
    if (ids.size === 0 || !this.options.listsFirstOnly)
      for (const id of firstSeen.keys()) if (!ids.has(id)) firstSeen.delete(id)
    for (const id of ids) if (!firstSeen.has(id)) firstSeen.set(id, run.now())
    return open
  }

  judge({ recovery }: RunEnd): CheckResult {
    const { name, options } = this
    if (recovery === undefined)
      return { verdict: 'undecided', reason: `${name}: the run had no recovery phase` }
    const { core, from, until } = recovery
    if (core.length === 0) return { verdict: 'undecided', reason: `${name}: no quorum of servers was left` }
    const open = this.sample(core)
    const late = open.find(
      ([id]) => Math.min(this.lastRequest, this.firstSeen.get(id)!) + options.within <= until,
    )
    if (late) return { verdict: 'fail', message: `faults ended at ${from} ms, yet at ${until} ms ${late[1]}` }
    if (open.length === 0 || !options.listsFirstOnly) return { verdict: 'pass' }
    return {
      verdict: 'undecided',
      reason: `${name}: at ${until} ms ${open[0][1]}, but clients still sent requests. Use fewer clients or requests, or keep the clause the same while its cause lasts`,
    }
  }
}
