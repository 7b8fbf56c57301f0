/** Counts operations by kind, because one kind that never succeeds hardly changes the overall success rate. */
import type { Operation } from '../../checks/history/index.js'
import { LONGEST_WORD, NAMING_FIELDS } from '../../engine/kernel/label.js'

/** For each operation kind, such as `get`, the successful count and the total count. */
export type RequestKinds = Readonly<Record<string, readonly [ok: number, all: number]>>

const FIELDS = ['f', ...NAMING_FIELDS]
/** A request field with more distinct values than this is treated as data, not as an operation kind. */
const MOST_KINDS = 20

function kindOf(input: unknown): string | undefined {
  for (const field of typeof input === 'object' && input !== null ? FIELDS : []) {
    const value = (input as Record<string, unknown>)[field]
    if (typeof value === 'string' && value.length <= LONGEST_WORD) return value
  }
  return undefined
}

/** Counts a history's operations by kind; undefined if no input has a field that names a kind. */
export function requestKindsOf(history: readonly Operation[]): RequestKinds | undefined {
  const kinds = new Map<string, [number, number]>()
  for (const { input, outcome } of history) {
    const kind = kindOf(input)
    if (kind === undefined) continue
    const counts = kinds.get(kind) ?? [0, 0]
    if (counts[1]++ === 0 && kinds.set(kind, counts).size > MOST_KINDS) return undefined
    if (outcome === 'ok') counts[0]++
  }
  return kinds.size === 0 ? undefined : Object.fromEntries(kinds)
}

export function addRequestKinds(sum: RequestKinds | undefined, more: RequestKinds): RequestKinds {
  const kinds = new Map(Object.entries(sum ?? {}))
  for (const [kind, [ok, all]] of Object.entries(more)) {
    const [okBefore, allBefore] = kinds.get(kind) ?? [0, 0]
    if (kinds.has(kind) || kinds.size < MOST_KINDS) kinds.set(kind, [okBefore + ok, allBefore + all])
  }
  return Object.fromEntries(kinds)
}
