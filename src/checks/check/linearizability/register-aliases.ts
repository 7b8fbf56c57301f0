import type { Model } from '../model.js'
import { toCacheKey } from '../values.js'

const ALIASES = new Map<unknown, string>([
  ['put', 'write'],
  ['get', 'read'],
])

const getFields = (input: unknown) => Object(input) as { readonly f?: unknown; readonly key?: unknown }

/** Renames `put` and `get` for the built-in model of a register. A history with several keys stays unchanged, because it needs another model. */
export function resolveRegisterAliases<T extends { readonly input?: unknown }>(
  history: readonly T[],
  model: Model,
): readonly T[] {
  if (model.name !== 'register' || model.proven !== model.step) return history
  if (!history.some(({ input }) => ALIASES.has(getFields(input).f))) return history
  if (new Set(history.map(({ input }) => toCacheKey(getFields(input).key))).size > 1) return history
  return history.map((operation) => {
    const input = getFields(operation.input)
    return ALIASES.has(input.f) ? { ...operation, input: { ...input, f: ALIASES.get(input.f) } } : operation
  })
}
