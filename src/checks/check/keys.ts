/** The field `key` of an input may name the object that the operation uses. Models and checkers of one object then check each key separately. */
import { InputError, formatValue } from '../../engine/input/index.js'
import { declaresObjectKeys } from '../history/object-keys.js'
import type { Operation } from '../history/operation.js'
import { VERDICT_PHRASES } from './both-orders.js'
import { assertKnownOperations, deriveModel, type Model } from './model.js'
import { isBuiltInModel } from './own-model/own-model.js'
import { instanceKey, toCacheKey, toKeyName, toMapKey } from './values.js'

const getKeyOfInput = (input: unknown): unknown => (input as { key?: unknown } | null)?.key

export const getKey = ({ input }: Operation): unknown => getKeyOfInput(input)

const hasKey = ({ input }: Operation): boolean => (input as { key?: unknown } | null)?.key !== undefined

/** Returns an operation without a key, if others have different keys. It could belong to any of them. */
export function findOperationWithoutKey(history: readonly Operation[]): Operation | undefined {
  const keyed = history.filter(hasKey)
  if (keyed.length === history.length || new Set(keyed.map(getKey).map(toCacheKey)).size < 2) return undefined
  return history.find((operation) => !hasKey(operation))
}

/**
 * Returns whether each operation has a key.
 *
 * @throws InputError if only some have one, and their keys differ
 */
export function haveKeys(history: readonly Operation[]): boolean {
  if (history.every(hasKey)) return history.length > 0
  const without = findOperationWithoutKey(history)
  if (without === undefined) return false
  throw createMissingKeyError(without)
}

function createMissingKeyError(without: Operation): InputError {
  return new InputError(
    `operation ${without.id}`,
    `expected a field key, which other operations have; found ${formatValue(without.input)}. Each key is checked as an object of its own, so rename the field if it means something else`,
  )
}

/** Returns the operations of each key. Those without one form a group too. */
export function groupByKey<T extends Operation>(history: readonly T[]): T[][] {
  const groups = new Map<unknown, T[]>()
  for (const operation of history) {
    const key = toMapKey(getKey(operation))
    if (!groups.get(key)?.push(operation)) groups.set(key, [operation])
  }
  return [...groups.values()]
}

/**
 * Returns a model with a state for each key, if the model is built in or declares itself a register or a collection. Other models get
 * the key in their input, and decide themselves what it means.
 */
export function separateKeys(history: readonly Operation[], model: Model): Model {
  const isOfOneObject = isBuiltInModel(model) || (!model.partition && (model.register ?? model.collection))
  if (!isOfOneObject) return model
  if (history.length === 0 || !history.every(hasKey)) {
    const without = findOperationWithoutKey(history)
    if (without === undefined) return model
    // An unknown operation is the more likely reason for a missing key.
    assertKnownOperations([without], model)
    throw createMissingKeyError(without)
  }
  if (model.partition ? model.name === 'kv' : groupByKey(history).length === 1) return model
  const parts = history.map(({ input }) => model.partition?.(input))
  if (parts.every((part, i) => part === getKey(history[i]))) return model
  if (parts.includes(undefined))
    return deriveModel(model, { partition: (input) => getKeyOfInput(input) as string })
  const keys = new Map<unknown, unknown>()
  const isSeparated = history.every((operation, i) => {
    const [part, key] = [toCacheKey(parts[i]), toCacheKey(getKey(operation))]
    return keys.has(part) ? keys.get(part) === key : keys.set(part, key)
  })
  if (isSeparated) return model
  return deriveModel(model, {
    partition: (input) => `${toKeyName(getKeyOfInput(input))}/${toKeyName(model.partition!(input))}`,
  })
}

/** The line that makes a model check each key separately. The command replaces it by its option. */
export const PARTITION_ADVICE = 'pass the model as { ...model, partition: (input) => input.key }'

/**
 * Calls a checker of one object. Unless the model or the file says that keys name objects, the verdict must also hold without the keys,
 * because they may be something else, such as request ids.
 *
 * @param model - undefined for a checker that has none. It has no place for such a statement, so its pass also counts if different
 * requests share a key
 * @param check - its second argument is the result with keys, when it is called without them
 * @param explain - returns the fields that give the reason for the verdict `unknown`
 */
export function checkWithAndWithoutKeys<
  T extends Operation,
  R extends { verdict: keyof typeof VERDICT_PHRASES },
>(
  history: readonly T[],
  model: Model | undefined,
  check: (history: readonly T[], byKey?: R) => R,
  explain: (reason: string) => Partial<NoInfer<R>>,
): R {
  const byKey = check(history)
  if (byKey.verdict === 'unknown' || !hasUndeclaredKeys(history, model)) return byKey
  if (byKey.verdict === 'ok' && model === undefined && sharesKeys(history)) return byKey
  let verdict: R['verdict'] = 'unknown'
  try {
    ;({ verdict } = check(history.map(removeKey), byKey))
  } catch {
    // The checker may reject the history of one object, as when two keys get the same value.
  }
  if (verdict === byKey.verdict) return byKey
  const reason =
    `the history is ${VERDICT_PHRASES[byKey.verdict]} if the field key names an object, but ${VERDICT_PHRASES[verdict]} if all operations use one object. ` +
    `If key means something else, such as a request id, rename the field. If it names an object, ${model ? PARTITION_ADVICE : 'check the operations of each key separately'}`
  return { ...byKey, verdict: 'unknown', ...explain(reason) }
}

function hasUndeclaredKeys(history: readonly Operation[], model: Model | undefined): boolean {
  if ((model?.name === 'kv' && model.partition) || !history.some(hasKey) || declaresObjectKeys(history))
    return false
  const requests = history.filter(hasKey)
  return model ? separateKeys(requests, model) !== model : groupByKey(requests).length > 1
}

/** Returns whether a key occurs in more than one request and its retries. */
function sharesKeys(history: readonly Operation[]): boolean {
  const identify = ({ id, input, outcome }: Operation): unknown =>
    outcome === 'ok' && (input as { f?: unknown }).f === 'read' ? id : instanceKey(input)
  return groupByKey(history.filter(hasKey)).some((group) =>
    group.some((one) => identify(one) !== identify(group[0])),
  )
}

function removeKey<T extends Operation>(operation: T): T {
  if (!hasKey(operation)) return operation
  const { key: _, ...input } = operation.input as Record<string, unknown>
  return { ...operation, input }
}
