/** Finds resources that a program loses with each fault. It counts them in the pauses between rounds of requests, which repeated faults bring. */
import {
  type Check,
  type CheckResult,
  type NodeView,
  PASS,
  type RunEnd,
  type RunView,
} from '../../checks/check/check.js'
import type { ScenarioOptions } from '../../runs/scenario/index.js'

export const NO_LEAKS = 'no-leaks'

/** The resources of one kind that a program holds. */
export interface Holding {
  readonly count: number
  /** The line that has taken most of them. It is known only in a run that looks for lines. */
  readonly line: string | undefined
  /** Set for listeners beyond the limit at which Node warns: the number of operations since the last count that have each left one more. */
  readonly leftBy?: number
}

/** The view of a program's machine for this check. */
export interface Census {
  /** Returns the resources by their names, such as `open connections to db`. Some kinds are counted only from the first call on. */
  count(): ReadonlyMap<string, Holding>
  /** Returns the line that has last used a connection. */
  lineOf(connection: string): string | undefined
  /** Returns whether the program has called a server since the last count. */
  hasCalled(server: string): boolean
  /** Is called when a client begins an operation. */
  asked(): void
  /** Returns the server of each open connection that is silent for good. */
  silentPeers(): readonly string[]
}

/** The time without requests after which time limits have ended and retries are over, ms. Longer timers are not counted. */
export const QUIET = 30_000
/** The numbers of cuts that make a round count, and of resources that may be left in it by chance. */
const [LEAST_CUTS, CHANCE] = [4, 2]
/** The number of operations that must each have left a listener. More clients than these seldom wait at once. */
const LEAST_OPERATIONS = 10
/** Is a mistake in any number, because it holds locks. */
export const TRANSACTIONS = 'open transactions'

interface CutConnection {
  readonly server: string
  readonly at: number
  readonly line: string | undefined
}

/** The time from one count to the next. */
interface Round {
  readonly operations: number
  readonly cuts: readonly CutConnection[]
  readonly before: ReadonlyMap<string, Holding>
  readonly after: ReadonlyMap<string, Holding>
}

/** One incarnation of a program. */
interface Watched {
  readonly census: Census
  readonly rounds: Round[]
  last: ReadonlyMap<string, Holding>
  cuts: CutConnection[]
}

const censusOf = ({ role, process }: NodeView): Census | undefined =>
  role === 'server' ? (process as { readonly census?: Census } | null)?.census : undefined

/** Returns the default check of programs in production. It judges only runs in which faults are repeated without a restart. */
const noLeaks = (): Check => ({
  name: NO_LEAKS,
  monitor(run) {
    const programs = new Map<string, Watched>()
    let lastActive = 0
    let operations = 0
    const count = (): void => {
      for (const node of run.nodes) {
        const census = censusOf(node)
        const known = programs.get(node.id)
        if (census === undefined) continue
        const after = census.count()
        const rounds =
          known?.census === census
            ? [...known.rounds, { operations, cuts: known.cuts, before: known.last, after }]
            : []
        programs.set(node.id, { census, rounds, last: after, cuts: [] })
      }
      operations = 0
    }
    return {
      operates(isBegun) {
        if (isBegun && run.now() - lastActive >= QUIET) count()
        lastActive = run.now()
        operations += Number(isBegun)
        if (isBegun) for (const { census } of programs.values()) census.asked()
      },
      // A run without a cut connection is no reason to doubt this check.
      idle: () => [],
      kinds: ['seedbed/cut'],
      noted({ id: server }, _kind, { client, connection }: Record<string, string>) {
        const watched = programs.get(client)
        watched?.cuts.push({ server, at: run.now(), line: watched.census.lineOf(connection) })
        return undefined
      },
      end: (end): CheckResult => {
        const lost = [...programs].flatMap(([id, one]) => [
          ...growthIn(id, one.rounds),
          ...[exhaustionIn(id, one, run, end) ?? [], pileIn(id, one) ?? []].flat(),
        ])
        const leaks = lost.map(({ sentence }) => sentence)
        return leaks.length === 0 ? PASS : { verdict: 'fail', message: leaks[0], details: { leaks, lost } }
      },
    }
  },
})

/** Returns the check for leaks, unless the scenario has it already or has no clients. */
export const leakChecks = ({ clients, checks }: ScenarioOptions): Check[] =>
  clients === undefined || checks.some(({ name }) => name === NO_LEAKS) ? [] : [noLeaks()]

/** A resource that a program loses. The `details` of a violation list them as `lost`. */
export interface Leak {
  readonly program: string
  readonly resource: string
  /** The server whose lost answers cause it. Absent if each request does. */
  readonly server?: string
  readonly line: string | undefined
  readonly sentence: string
}

function leakOf(leak: Omit<Leak, 'sentence'>, evidence: string): Leak {
  const { program, resource, server, line } = leak
  const takenAt = line === undefined ? '' : ` They were taken at ${line}`
  const after = server === undefined ? 'request' : 'fault'
  return {
    ...leak,
    sentence: `${program} does not give back its ${resource} after a ${after}: ${evidence}.${takenAt}`,
  }
}

/** A resource leaks if it grows in two rounds with faults, by more than in a round without them. One that approaches a limit grows less and less. */
function* growthIn(id: string, rounds: readonly Round[]): Generator<Leak> {
  const calm = rounds.find(({ cuts }) => cuts.length === 0)
  const [first, second] = rounds.filter(({ cuts }) => cuts.length >= LEAST_CUTS).slice(-2)
  if (calm === undefined || second === undefined) return
  for (const [name, { count, line }] of second.after) {
    const countIn = (all: Round['after']): number => all.get(name)?.count ?? 0
    const growth = ({ before, after }: Round): number => countIn(after) - countIn(before)
    const usual = Math.max(0, growth(calm)) / Math.max(1, calm.operations)
    const [a, b] = [first, second].map((round) => growth(round) - usual * round.operations)
    const isSteady = Math.min(a, b) > CHANCE && b / second.cuts.length >= a / first.cuts.length / 2
    const isLeftOpen =
      name === TRANSACTIONS && countIn(calm.after) === 0 && countIn(first.after) > 0 && count > 0
    if (!isSteady && !isLeftOpen) continue
    const counts = `${countIn(first.before)} before the faults, ${countIn(first.after)} after ${first.cuts.length} lost answers of ${first.cuts[0].server}, and ${count} after ${second.cuts.length} more`
    yield leakOf({ program: id, resource: name, server: first.cuts[0].server, line }, counts)
  }
}

/** Listeners leak without a fault if they pile up with the requests, until Node warns, and stay in the pause. Only the round before repeated faults is known to have no outage. */
function pileIn(id: string, { rounds, cuts }: Watched): Leak | undefined {
  const [calm, next] = rounds
  if (calm?.cuts.length !== 0 || (next?.cuts ?? cuts).length === 0) return undefined
  const [name, pile] = [...calm.after].find(([, { leftBy = 0 }]) => leftBy >= LEAST_OPERATIONS) ?? []
  return (
    pile &&
    leakOf(
      { program: id, resource: name!, line: pile.line },
      `one object has ${pile.count} after ${calm.operations} requests without a fault, and Node warns with MaxListenersExceededWarning`,
    )
  )
}

/** A pool has lost a place with each fault if its program has survived the first faults, and in the end no longer even calls the server. */
function exhaustionIn(
  id: string,
  watched: Watched,
  run: RunView,
  { history, recovery }: RunEnd,
): Leak | undefined {
  const cuts = watched.rounds.flatMap((round) => round.cuts)
  const isSame = run.nodes.some((node) => node.id === id && censusOf(node) === watched.census)
  const isStuck =
    recovery?.requests.length && recovery.requests.every(({ answered }) => answered === undefined)
  if (cuts.length < LEAST_CUTS || !isSame || !isStuck || watched.census.hasCalled(cuts[0].server))
    return undefined
  const { invoked = 0 } = history.findLast(({ outcome }) => outcome === 'ok') ?? {}
  const survived = cuts.filter(({ at }) => at < invoked).length
  if (survived <= CHANCE) return undefined
  const line = cuts.findLast((cut) => cut.line !== undefined)?.line
  return leakOf(
    { program: id, resource: 'places in a pool', server: cuts[0].server, line },
    `it survived ${survived} lost answers of ${cuts[0].server}, and after ${cuts.length} it no longer calls that server`,
  )
}
