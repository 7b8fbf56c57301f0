/** The plans of incidents that change the load: crowds, and quiet times within outages. */
import type { Fault } from '../../../engine/faults/index.js'
import { serverIds } from '../../../runs/scenario/index.js'
import { MAX_EXTRA_CLIENTS } from '../../../runs/scenario/node-ids.js'
import type { Plan } from '../../../runs/run/plan.js'
import { allowsCrowds, type Arrival, burst, interlude } from './crowd.js'
import { ABSENCES, handshakeOf, LONGEST, MINUTE, type Scene, SECOND } from './incidents.js'

export type Absence = keyof typeof ABSENCES

/** The numbers of clients with which a survey looks for the limits of pools. */
export const WAVES = [12, 128] as const
/** The delay of a slow server, ms. It makes the requests of a crowd overlap, and is below the usual time limits. */
export const SLOW = 200
/** The time in which a pool opens its connections to a slow server, ms. */
export const FILLING = 2 * SECOND

export const slowness = (from: readonly string[], at: number, until: number, ms: number): Fault => ({
  at,
  until,
  fault: 'latency',
  from,
  extra: { model: 'constant', ms },
})

/** Returns whether a crowd meets in a program. Clients that use a server directly share no pool. */
export const canBeCrowded = ({ parts, links }: Pick<Scene, 'parts' | 'links'>): boolean =>
  allowsCrowds(parts) && links.some(({ client }) => serverIds(parts).includes(client))

/** Returns a number of clients of which more wait for a connection than the pool has. */
export function crowdSize({ links }: Scene, factor = 2): number {
  const filling = Math.max(WAVES[0], ...links.map(({ pool }) => pool?.filledBy ?? 0))
  return Math.min(MAX_EXTRA_CLIENTS, Math.ceil(factor * filling) + 2)
}

/** The most kinds of requests that count, because random texts look like kinds too. */
const MAX_KINDS = 10

/** Returns a number of clients with which each kind of request fills the pool by itself. Often only one of them needs two connections. */
export function mixedCrowdSize(scene: Scene): number {
  const kinds = new Set(scene.operations.map(({ input }) => JSON.stringify([input]).replace(/\d+/g, '0')))
  const size = Math.max(...scene.links.map(({ pool }) => pool?.size ?? 0))
  const needed = Math.ceil(1.25 * size * Math.min(MAX_KINDS, kinds.size))
  return Math.min(MAX_EXTRA_CLIENTS, Math.max(crowdSize(scene), needed))
}

/** Returns the longest time in which programs that poll cause as many events as in this number of runs, ms. */
export const affordable = ({ survey }: Scene, runs: number, least: number): number =>
  Math.round(Math.min(LONGEST, Math.max(least, runs * survey.idleTimeOfRun)))

/** The state of a server while a crowd needs it. */
export interface ServerTrouble {
  /** A `slow` server delays each answer by `delay`, and a `paused` one answers at the end. */
  readonly is: 'slow' | 'paused' | Absence
  /** ms. */
  readonly length: number
  /** ms. An absence with a delay begins when the crowd has waited for that time. Without one, it begins before the crowd arrives. */
  readonly delay?: number
}

function faultsOf(scene: Scene, { is, length, delay = 0 }: ServerTrouble): Fault[] {
  const { at, server: node } = scene
  if (is === 'slow') return [slowness([node], at, at + length, delay)]
  if (is === 'paused') return [{ at, until: at + length, fault: 'pause', node }]
  const absence = ABSENCES[is](scene, { at: at + delay, until: at + delay + length })
  return delay === 0 ? absence : [slowness([node], at, at + delay, SLOW), ...absence]
}

/** Returns the time without requests after a crowd, in which a correct program works off its queue, ms. */
const restAfterCrowd = (scene: Scene): number => Math.min(2 * MINUTE, affordable(scene, 2, 10 * SECOND))

/** Sends a crowd to a server in trouble. */
export function crowded(scene: Scene, size: number, trouble: ServerTrouble): Plan {
  const length = (trouble.delay ?? 0) + trouble.length + restAfterCrowd(scene)
  return { faults: faultsOf(scene, trouble), ...interlude(scene, length, burst(size, scene.at + 1)) }
}

/** The most time limits of a pool that are tried. */
const MAX_LIMITS = 3

export const timeLimitsOf = ({ links }: Pick<Scene, 'links'>): number[] =>
  [...new Set(links.flatMap(({ pool }) => pool?.timeLimits ?? []))].slice(0, MAX_LIMITS)

/**
 * Lets the requests that wait for a pool give up while it opens connections for them. In each round, a first crowd fills the pool. A second one
 * finds the server stalled. Just before its time limit, the busy connections break, and new ones open slowly.
 * Idle connections stay open, because their end could give a lost place back to the pool.
 *
 * @param limits - the time limit at which each round aims, ms
 */
export function reconnecting(scene: Scene, limits: readonly number[], by: 'reset' | 'close'): Plan {
  const { server: node, links } = scene
  const size = crowdSize(scene)
  const faults: Fault[] = []
  const arrivals: Arrival[] = []
  let { at } = scene
  for (const limit of limits) {
    // A connection must open within the limit, because a pool may use the same one for that.
    const delay = Math.min(SLOW, Math.ceil(limit / (2 * (handshakeOf(scene) + 1))))
    const stall = at + FILLING + SECOND
    // The break takes one delay to arrive, and a new connection takes at least another.
    const end = stall + Math.round(limit - 1.5 * delay)
    const cut = { at: end - 1, until: end + delay, fault: 'cut-answers', node, by, times: size } as const
    faults.push(
      slowness([node], at, at + FILLING, delay),
      { at: stall, until: end, fault: 'pause', node },
      ...links.map(({ client }) => ({ ...cut, client })),
      slowness([node], end - 1, end + FILLING, delay),
    )
    arrivals.push(...burst(crowdSize(scene, 1), at + 1), ...burst(size, stall + 1))
    at = end + FILLING
  }
  return { faults, ...interlude(scene, at - scene.at + restAfterCrowd(scene), arrivals) }
}

/** The traffic within an outage. */
export interface Lulls {
  /** The number of requests with which it begins. */
  readonly requests: number
  /** The quiet times, ms. A single request follows each. */
  readonly gaps: readonly number[]
  /** The longest time that they may take together, ms. */
  readonly most: number
}

/** The most requests of one client in a burst. It may wait after each error, so further ones would fill the quiet time. */
const MAX_ROUNDS = 10

/**
 * Returns an outage with a burst of requests, and then single ones after quiet times. The last quiet time comes once more after the outage, so
 * that a program that backs off after each failure is ready to try again.
 */
export function quietOutage(scene: Scene, absence: Absence, { requests, gaps, most }: Lulls): Plan {
  const { at, parts, links, seed } = scene
  const { count } = parts.clients!
  const size = Math.min(requests, canBeCrowded(scene) ? crowdSize(scene) : count)
  const arrivals: Arrival[] = burst(size, at + 1, Math.min(MAX_ROUNDS, Math.ceil(requests / size)))
  // If only some requests need the server, several clients ask so that about one request reaches it.
  const asking = Math.min(
    count,
    Math.max(1, Math.round(1 / Math.max(...links.map(({ answers }) => answers)))),
  )
  let passed = 0
  let last = 0
  let turn = seed
  for (const gap of gaps) {
    if (passed > 0 && passed + gap > most) break
    last = Math.round(Math.min(gap, most))
    passed += last
    for (let i = 0; i < asking; i++) arrivals.push({ by: turn++ % count, at: at + passed })
  }
  // The last request needs time to fail.
  const length = passed + Math.min(last, MINUTE / 2)
  const rest = Math.min(LONGEST / 2, Math.max(last, Math.min(most, 2 * MINUTE)))
  return {
    faults: ABSENCES[absence](scene, { at, until: at + length }),
    ...interlude(scene, length + rest, arrivals),
  }
}
