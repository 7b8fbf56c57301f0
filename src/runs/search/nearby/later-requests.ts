/** Finds the requests that may follow those of a plan. Shrinking renumbers operations, so only their inputs show how far a client has come. */
import { isSameData } from '../../../engine/trace/same-data.js'
import { getMovableOperations } from '../../run/further/allowed-faults.js'
import type { PlannedOperation } from '../../run/index.js'
import { clientIds, type ScenarioOptions } from '../../scenario/index.js'
import { SAMPLED_SEEDS } from './similar-plans.js'

type PlannedOperations = readonly PlannedOperation[]

/** The largest seed block within which a strategy reuses one seed's operations for another seed. */
const SEED_BLOCK_SIZE = 20

/**
 * Returns the operations that the workload generates after each client's sent operations. A client gets none if the seed of its requests is unknown,
 * because a correct server may reject request 2 after request 10.
 */
export function findLaterRequests(
  sent: PlannedOperations,
  parts: ScenarioOptions,
  seed: number,
): PlannedOperation[] {
  const own = getMovableOperations(parts, seed)
  if (own.length === 0) return []
  const plans = new Map([[seed, own]])
  const clients = clientIds(parts)
  const laterOf = (client: string): PlannedOperations => {
    const earlier = filterByClient(sent, client)
    const mayBeSimplified = parts.clients?.workload.simpler !== undefined
    for (const origin of mayBeSimplified ? [seed] : listSourceSeeds(seed)) {
      if (!plans.has(origin)) plans.set(origin, getMovableOperations(parts, origin))
      const drawn = plans.get(origin)!
      // Shrinking may have renamed the client.
      for (const name of new Set([client, ...clients])) {
        const end = findPrefixEnd(filterByClient(drawn, name), earlier)
        if (end !== undefined) return withoutRepeats(filterByClient(drawn, client).slice(end), sent, drawn)
      }
    }
    const drawn = filterByClient(own, client)
    return mayBeSimplified
      ? withoutRepeats(drawn.slice(findEndByUniqueValues(drawn, earlier)), sent, own)
      : []
  }
  return clients.flatMap(laterOf)
}

const filterByClient = (operations: PlannedOperations, id: string): PlannedOperations =>
  operations.filter(({ client }) => client === id)

/** Returns the seeds that may have generated a plan's operations: the plan's seed, the seeds of its block, and the seeds sampled for similar plans. */
function listSourceSeeds(seed: number): Set<number> {
  const block = Array.from({ length: SEED_BLOCK_SIZE }, (_, i) => seed - (seed % SEED_BLOCK_SIZE) + i)
  return new Set([seed, ...block, ...Array.from({ length: SAMPLED_SEEDS }, (_, i) => i)])
}

/** Returns the length of the shortest prefix of `drawn` that contains all sent requests in order; undefined if there is none. */
function findPrefixEnd(drawn: PlannedOperations, sent: PlannedOperations): number | undefined {
  let end = 0
  for (const { input } of sent) {
    while (end < drawn.length && !isSameData(drawn[end].input, input)) end++
    if (++end > drawn.length) return undefined
  }
  return end
}

/** Returns the position after the last drawn request that shares a unique value with a sent one, such as its number. */
function findEndByUniqueValues(drawn: PlannedOperations, sent: PlannedOperations): number {
  const known = new Set(sent.flatMap(({ input }) => flattenFields(input)))
  const fields = drawn.map(({ input }) => flattenFields(input))
  const isUnique = (field: string): boolean => fields.filter((some) => some.includes(field)).length === 1
  return 1 + fields.findLastIndex((some) => some.some((field) => known.has(field) && isUnique(field)))
}

/** Returns each single value of a request with its path, such as `.order.n=10`. */
const flattenFields = (input: unknown, path = ''): string[] =>
  typeof input === 'object' && input !== null
    ? Object.entries(input).flatMap(([key, value]) => flattenFields(value, `${path}.${key}`))
    : [`${path}=${String(input)}`]

/** Removes the requests that have been sent, unless the workload repeats them too. */
function withoutRepeats(
  later: PlannedOperations,
  sent: PlannedOperations,
  drawn: PlannedOperations,
): PlannedOperations {
  const countIn = (all: PlannedOperations, input: unknown): number =>
    all.filter((one) => isSameData(one.input, input)).length
  return later.filter(({ input }) => countIn(sent, input) === 0 || countIn(drawn, input) > 1)
}
