/** Further clients that join a run for one incident. A client has one open operation at most, so only more clients fill a pool. */
import { RandomStreams } from '../../../engine/kernel/index.js'
import { clientIds, type ScenarioOptions, serverIds } from '../../../runs/scenario/index.js'
import { MAX_EXTRA_CLIENTS, addExtraClients } from '../../../runs/scenario/node-ids.js'
import type { Plan } from '../../../runs/run/plan.js'
import { FIRST_ASKED, type Scene } from './incidents.js'

/** A request of an incident. */
export interface Arrival {
  /** The position of its client, from 0. Those of the crowd follow those of the scenario. */
  readonly by: number
  /** ms. */
  readonly at: number
}

/** Returns whether further clients may join. Clients that checks poll are replicas, and a server may have the name of a further client. */
export const allowsCrowds = (parts: ScenarioOptions): boolean =>
  parts.faultModel?.namedIncidents?.crowds === true &&
  parts.clients !== undefined &&
  parts.clients.workload.poll === undefined &&
  !clientIds(addExtraClients(parts, MAX_EXTRA_CLIENTS)).some((id) => serverIds(parts).includes(id))

/** Returns the requests of `size` clients that begin together. Each asks again as soon as it has its answer. */
export const burst = (size: number, at: number, rounds = 1): Arrival[] =>
  Array.from({ length: size * rounds }, (_, i) => ({ by: i % size, at }))

/** Interrupts the operations of the seed for `length` ms, in which clients send only these requests. */
export function interlude(
  { parts, seed, at, operations }: Pick<Scene, 'parts' | 'seed' | 'at' | 'operations'>,
  length: number,
  arrivals: readonly Arrival[],
): Omit<Plan, 'faults'> {
  const { count, workload } = parts.clients!
  const crowd = Math.max(0, ...arrivals.map(({ by }) => by + 1 - count))
  const ids = clientIds(addExtraClients(parts, crowd))
  const added = arrivals.map(({ by, at }, i) => {
    const inputOf = (client: string): unknown =>
      workload.probe({
        client,
        random: new RandomStreams(seed).get(`plan/incident/load/${i}`),
        duration: parts.duration,
        asked: FIRST_ASKED + i,
      })
    return { client: ids[by], at, input: inputFor(ids[by], ids[by % count], inputOf) }
  })
  const own = operations.map((one) => (one.at < at ? one : { ...one, at: one.at + length }))
  return {
    operations: [...own, ...added].sort((a, b) => a.at - b.at).map((one, i) => ({ ...one, id: i + 1 })),
    duration: parts.duration + length,
    ...(crowd > 0 && { crowd }),
  }
}

/** Draws the input of a client. If the workload looks up names and lacks this one, it draws the input of a `known` client. */
function inputFor(client: string, known: string, draw: (client: string) => unknown): unknown {
  const usual = draw(known)
  if (client === known) return usual
  try {
    const own = draw(client)
    return gapsIn(own) > gapsIn(usual) ? usual : own
  } catch {
    return usual
  }
}

/** Counts the values that a failed lookup may have left. */
const gapsIn = (value: unknown): number =>
  typeof value === 'object' && value !== null
    ? Object.values(value).reduce<number>((sum, one) => sum + gapsIn(one), 0)
    : Number(/undefined|NaN/.test(String(value)))
