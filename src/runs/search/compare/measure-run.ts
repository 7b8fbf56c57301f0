import type { Fault } from '../../../engine/faults/index.js'
import { cutsOf } from '../../../engine/network/index.js'
import { measureStaleReads } from '../../../checks/check/domain/stale-reads.js'
import type { Operation } from '../../../checks/history/index.js'
import type { RunResult } from '../../run/index.js'
import { type ScenarioOptions, serverIds } from '../../scenario/index.js'
import { checkConsistencyLevels, type KeptLevels } from './levels.js'

/**
 * The servers that partitions leave to a client: all, with all their links; a majority, one of which reaches the others; or fewer. Other
 * faults, such as crashes, do not count. @public
 */
export type Reach = 'all' | 'majority' | 'minority'

/** The time of a partition, ms, and the links that it cuts. */
interface PartitionPeriod {
  readonly from: number
  readonly to: number
  readonly cuts: readonly string[]
}

/** Determines from the partitions of a plan which servers clients could reach. */
export class ServerReachability {
  readonly cuttings: readonly PartitionPeriod[]

  /** @param end - the latest end of all faults, ms */
  constructor(
    faults: readonly Fault[],
    private readonly servers: readonly string[],
    end: number,
  ) {
    this.cuttings = faults.flatMap((fault) => {
      if (fault.fault !== 'partition') return []
      const to = Math.min(fault.until ?? end, end)
      const cuts = cutsOf(fault.groups, fault.oneWay).map((link) => formatLink(...link))
      const { flap = Infinity } = fault
      const periods: PartitionPeriod[] = []
      for (let from = fault.at; from < to; from += 2 * flap)
        periods.push({ from, to: Math.min(from + flap, to), cuts })
      return periods
    })
  }

  /** Returns the servers that a client could reach during a period; undefined if they changed within it. */
  during(client: string, from: number, to: number): Reach | undefined {
    const changes = this.cuttings.some(
      (cutting) => isBetween(cutting.from, from, to) || isBetween(cutting.to, from, to),
    )
    return changes ? undefined : this.at(client, from)
  }

  private at(client: string, time: number): Reach {
    const cuts = new Set(
      this.cuttings.flatMap(({ from, to, cuts }) => (from <= time && time < to ? cuts : [])),
    )
    const together = (a: string, b: string): boolean =>
      !cuts.has(formatLink(a, b)) && !cuts.has(formatLink(b, a))
    const near = this.servers.filter((server) => together(client, server))
    const sizes = near.map((one) => near.filter((other) => together(one, other)).length)
    const most = Math.max(0, ...sizes)
    if (most === this.servers.length && sizes.every((size) => size === most)) return 'all'
    return most > this.servers.length / 2 ? 'majority' : 'minority'
  }
}

const formatLink = (from: string, to: string): string => `${from}>${to}`
const isBetween = (time: number, from: number, to: number): boolean => from < time && time < to

/** The number of planned operations, and the number that got a response in time. @public */
export interface Answered {
  readonly wanted: number
  readonly answered: number
}

/** The result of a planned operation. @public */
export interface Wanted {
  readonly client: string
  /** The planned time, ms. A client that is still busy starts the operation later. */
  readonly at: number
  /** Absent if the client never started the operation. */
  readonly operation?: Operation
  readonly inTime: boolean
  /** For a stale read, how long its value had been outdated at the invocation, ms. */
  readonly behind?: number
}

/** The measurements of one run, for comparison with others. @public */
export interface RunMeasures {
  readonly seed: number
  readonly verdict: RunResult['verdict']
  /** The names of the violated checks. */
  readonly violated: readonly string[]
  /** The time during which clients sent requests, ms. */
  readonly duration: number
  /** The times at which some nodes could not reach others, ms. */
  readonly cuts: readonly { readonly from: number; readonly to: number }[]
  readonly wanted: readonly Wanted[]
  readonly answered: Readonly<Partial<Record<Reach, Answered>>>
  readonly reads: number
  readonly levels: KeptLevels
}

/** @param within - the maximum response time that counts as in time, ms */
export function measureRun(result: RunResult, parts: ScenarioOptions, within: number): RunMeasures {
  const { seed, verdict, plan, history, violations } = result
  const duration = plan.duration ?? parts.duration
  const behind = findStaleReads(history)
  // A run ends at its first violation. Operations that had too little time before then do not count.
  const hadTime = ({ at }: Wanted): boolean => verdict !== 'fail' || at + within <= result.virtualMs
  const wanted = matchPlannedOperations(result, duration, within, behind).filter(
    (one) => one.inTime || one.behind !== undefined || hadTime(one),
  )
  const reaches = new ServerReachability(plan.faults, serverIds(parts), duration)
  const answered: Partial<Record<Reach, Answered>> = {}
  for (const { client, at, inTime } of wanted.filter(hadTime)) {
    const reach = reaches.during(client, at, at + within)
    if (reach === undefined) continue
    const before = answered[reach] ?? { wanted: 0, answered: 0 }
    answered[reach] = { wanted: before.wanted + 1, answered: before.answered + (inTime ? 1 : 0) }
  }
  return {
    seed,
    verdict,
    violated: [...new Set(violations.map(({ check }) => check))],
    duration,
    cuts: reaches.cuttings.map(({ from, to }) => ({ from, to })),
    wanted,
    answered,
    reads: behind === undefined ? 0 : countReads(history.filter(({ invoked }) => invoked < duration)),
    levels: checkConsistencyLevels(history),
  }
}

/** Matches each planned operation with its result. A client begins them in order, until the recovery phase discards the rest. */
function matchPlannedOperations(
  { plan, history }: RunResult,
  duration: number,
  within: number,
  behind: ReadonlyMap<number, number> | undefined,
): Wanted[] {
  const asked = new Map<string, Operation[]>()
  for (const operation of history) {
    if (operation.invoked >= duration) continue
    const client = String(operation.process).split('.')[0]
    const own = asked.get(client) ?? []
    own.push(operation)
    asked.set(client, own)
  }
  return plan.operations.map(({ client, at }) => {
    const operation = asked.get(client)?.shift()
    const inTime = operation?.outcome === 'ok' && operation.completed! <= at + within
    const late = operation && behind?.get(operation.id)
    return {
      client,
      at,
      inTime,
      ...(operation && { operation }),
      ...(late !== undefined && { behind: late }),
    }
  })
}

/** Returns the age of each stale read, by operation id; undefined if the history does not consist of reads and writes of a store. */
function findStaleReads(history: readonly Operation[]): ReadonlyMap<number, number> | undefined {
  try {
    return measureStaleReads(history)
  } catch {
    return undefined
  }
}

const countReads = (history: readonly Operation[]): number =>
  history.filter(({ input, outcome }) => {
    const { f } = (input ?? {}) as { readonly f?: unknown }
    return outcome === 'ok' && (f === 'get' || f === 'read')
  }).length
