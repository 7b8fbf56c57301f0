/** Counts the situations in which most bugs of replicated systems show. The counts never decide a verdict. */
import type { HistoryRecorder, Operation } from '../../checks/history/index.js'
import type { Injector } from '../../engine/faults/index.js'
import { showsLeaderRole } from '../../engine/kernel/member-state.js'
import type { SimNode } from '../../engine/kernel/sim-node.js'
import type { SimulatedDisk } from '../../engine/storage/index.js'

/** How often each situation has occurred. One is absent if nothing has shown that the scenario allows it. @internal */
export interface KeySituations {
  /** Another server, or the same after a restart, has taken the role `leader`. */
  readonly leaderChanges?: number
  /** A client has sent to a server that still had that role, although a later leader existed. */
  readonly deposedRequests?: number
  /** A crash has lost writes that were not flushed. */
  readonly lossyRestarts?: number
  readonly operationsInFaults?: number
}

interface RunParts {
  readonly history: HistoryRecorder
  readonly injector: Injector
  readonly parts: { readonly duration: number }
}

/** The servers are read after each event of a client, and after one in this many others. */
const SAMPLE_INTERVAL = 16

/** A larger system has too many servers to read them so often. */
const MAX_SERVERS = 32

export class SituationCounter {
  private readonly servers: readonly SimNode[]
  /** The servers that had the role at the last sample, the latest leader last. */
  private leaders: readonly SimNode[] = []
  private latest: string | undefined
  private leaderChanges = 0
  private deposedRequests = 0
  private lossyRestarts = 0
  private hasUnflushedData = false
  private events = 0
  /** By the index of a node: the messages that a client has sent, or the writes that a server has lost. */
  private readonly counts: number[] = []

  constructor(
    private readonly nodes: readonly SimNode[],
    private readonly disks: ReadonlyMap<string, SimulatedDisk>,
  ) {
    const servers = nodes.filter(({ role }) => role === 'server')
    this.servers = servers.length <= MAX_SERVERS ? servers : []
  }

  handled(node: SimNode): void {
    if (node.role === 'server') return void (++this.events % SAMPLE_INTERVAL === 0 && this.sample())
    if (node.sentMessages === (this.counts[node.index] ?? 0)) return
    this.counts[node.index] = node.sentMessages
    this.sample()
    const { leaders } = this
    const target = this.nodes[node.contacted]
    if (leaders.length > 1 && leaders.includes(target) && target !== leaders.at(-1)) this.deposedRequests++
  }

  wentDown({ id, index, role }: SimNode): void {
    const lost = this.disks.get(id)?.lostWrites ?? 0
    if (role !== 'server' || lost === (this.counts[index] ?? 0)) return
    this.counts[index] = lost
    this.lossyRestarts++
  }

  private sample(): void {
    const { servers, leaders } = this
    this.hasUnflushedData ||= servers.some(({ id }) => this.disks.get(id)!.hasUnflushedWrites)
    const current = servers.filter(showsLeaderRole)
    if (current.length === leaders.length && current.every((node) => leaders.includes(node))) return
    const added = current.filter((node) => !leaders.includes(node))
    this.leaders = [...leaders.filter((node) => current.includes(node)), ...added]
    for (const { id, incarnation } of added) {
      const name = `${id} ${incarnation}`
      if (this.latest !== undefined && this.latest !== name) this.leaderChanges++
      this.latest = name
    }
  }

  /** @param begun - the time at which the plan began, ms */
  end({ history: recorder, injector, parts }: RunParts, begun = 0): KeySituations {
    const history = recorder.operations()
    const faults = injector.listPeriods(begun + parts.duration)
    const { leaderChanges, deposedRequests, lossyRestarts } = this
    const has = (kind: string): boolean => faults.some((fault) => fault.kind === kind)
    const mayDepose = this.latest !== undefined && (has('partition') || has('crash'))
    const hasClients = history.length > 0
    return {
      ...((leaderChanges > 0 || mayDepose) && { leaderChanges }),
      ...((deposedRequests > 0 || (leaderChanges > 0 && hasClients && has('partition'))) && {
        deposedRequests,
      }),
      ...((lossyRestarts > 0 || (this.hasUnflushedData && has('crash'))) && { lossyRestarts }),
      ...(hasClients && faults.length > 0 && { operationsInFaults: countOverlaps(history, faults) }),
    }
  }
}

interface FaultPeriod {
  readonly kind: string
  readonly at: number
  readonly until: number
}

/** Counts the operations that overlap a fault. Both lists are in the order of their starts. */
function countOverlaps(history: readonly Operation[], faults: readonly FaultPeriod[]): number {
  let count = 0
  let next = 0
  let lastEnd = -Infinity
  for (const { invoked, completed = Infinity } of history) {
    for (; next < faults.length && faults[next].at <= invoked; next++)
      lastEnd = Math.max(lastEnd, faults[next].until)
    if (lastEnd > invoked || (next < faults.length && faults[next].at <= completed)) count++
  }
  return count
}

export function addKeySituations(sum: KeySituations | undefined, added: KeySituations): KeySituations {
  const all: Record<string, number> = { ...sum }
  for (const [name, count] of Object.entries(added) as [string, number][])
    all[name] = (all[name] ?? 0) + count
  return all
}
