import { InputError } from '../../engine/input/index.js'
import type { Operation } from '../history/operation.js'
import type { Model } from './model.js'
import { formatHistoryValue, visibleKey } from './values.js'

/** The built-in models that have a state for each key. The steps of a transaction name their own keys. */
const MODELS_WITH_KEYS: readonly string[] = ['kv', 'multi-register']

const getKey = ({ input }: Operation): unknown => (input as { key?: unknown } | null | undefined)?.key

/**
 * Rejects a history of several objects, such as Jepsen's independent keys, if a built-in model would take them for one. Keys that never
 * repeat are request ids.
 *
 * @throws InputError that names two such keys
 */
export function assertKeysAreSeparated(history: readonly Operation[], model: Model): void {
  if (model.proven === undefined || model.proven !== model.step || MODELS_WITH_KEYS.includes(model.name))
    return
  if (history.some((operation) => getKey(operation) === undefined)) return
  const partitions = history.map(({ input }) => model.partition?.(input))
  const keys = history.map(getKey)
  if (partitions.every((partition, i) => partition === keys[i])) return
  const names = keys.map(visibleKey)
  if (new Set(names).size === names.length) return
  const isSplit = !partitions.includes(undefined)
  const firstOfPartition = new Map<string, number>()
  for (const [i, name] of names.entries()) {
    const partition = isSplit ? visibleKey(partitions[i]) : ''
    const first = firstOfPartition.get(partition) ?? i
    firstOfPartition.set(partition, first)
    if (names[first] !== name)
      throw new InputError(
        'model',
        `${model.name} has one state, but the history has the keys ${formatHistoryValue(keys[first])} and ${formatHistoryValue(keys[i])}. For a state for each key, pass { ...model, partition: (input) => input.key }`,
      )
  }
}
