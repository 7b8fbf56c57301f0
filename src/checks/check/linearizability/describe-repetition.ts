/** Finds operations that have taken effect twice, as after a retry or a duplicated message. */
import type { Operation } from '../../history/operation.js'
import type { Model } from '../model.js'
import { formatHistoryValue, sameValue } from '../values.js'

/** The maximum numbers of operations that are tried twice, and of operations in such a history. */
const MAX_CANDIDATES = 8
const MAX_OPERATIONS = 500
const MAX_STRING_LENGTH = 100_000

type Write = Operation<{ readonly f: string; readonly value?: unknown; readonly to?: unknown }, unknown>

const formatTimes = (times: number): string => ['once', 'twice'][times - 1] ?? `${times} times`

/** Describes the first appended string that a value has too often. Returns undefined unless the value consists of what `writes` have written. */
export function describeRepeatedAppend(
  value: unknown,
  initial: unknown,
  writes: readonly Write[],
  formatProcess: (operation: Operation) => string,
): string | undefined {
  if (typeof value !== 'string' || value.length > MAX_STRING_LENGTH) return undefined
  const sortTexts = (values: readonly unknown[]): string[] =>
    [...new Set(values)]
      .filter((one): one is string => typeof one === 'string' && one !== '')
      .sort((a, b) => b.length - a.length)
  const appends = writes.filter(({ input }) => input.f === 'append')
  const suffixes = sortTexts(appends.map(({ input }) => input.value))
  const bases = writes.flatMap(({ input }) => (input.f === 'append' ? [] : (input.to ?? input.value)))
  const counts = new Map<string, number>()
  let at = sortTexts([initial, ...bases]).find((base) => value.startsWith(base))?.length ?? 0
  while (at < value.length) {
    const from = at
    const suffix = suffixes.find((one) => value.startsWith(one, from))
    if (suffix === undefined) return undefined
    counts.set(suffix, (counts.get(suffix) ?? 0) + 1)
    at += suffix.length
  }
  for (const [suffix, count] of counts) {
    const own = appends.filter(({ input }) => input.value === suffix)
    if (count <= own.length) continue
    const appended = own.length === 1 ? `${formatProcess(own[0])} appended it` : 'it was appended'
    return `which has ${formatHistoryValue(suffix)} ${formatTimes(count)}, although ${appended} ${formatTimes(own.length)}`
  }
  return undefined
}

/**
 * Returns the operations whose second execution would explain the responses up to `blocked`: one if that is enough, otherwise several
 * candidates. Idempotent operations do not count, because their repetition would also explain each stale read.
 *
 * @param history - the operations of the partition
 */
export function findRepeatedOperations(
  blocked: Operation,
  history: readonly Operation[],
  model: Model,
  isLinearizable: (operations: readonly Operation[]) => boolean,
): Operation[] {
  const end = blocked.completed!
  const toPending = ({ id, process, input, invoked }: Operation<unknown>): Operation => ({
    id,
    process,
    input,
    invoked,
  })
  const before = history
    .filter(({ invoked, outcome }) => invoked <= end && outcome !== 'fail')
    .map((one) => (one.outcome === 'ok' && one.completed! <= end ? one : toPending(one)))
  if (before.length > MAX_OPERATIONS) return []
  const candidates = before.filter(({ input }) => !isIdempotent(input, model)).slice(-MAX_CANDIDATES)
  const nextId = before.reduce((most, { id }) => Math.max(most, id), 0) + 1
  const explains = (repeated: readonly Operation[]): boolean =>
    isLinearizable([...before, ...repeated.map((one, i) => ({ ...toPending(one), id: nextId + i }))])
  if (candidates.length === 0 || !explains(candidates)) return []
  const single = candidates.findLast((one) => explains([one]))
  return single ? [single] : candidates
}

function isIdempotent(input: unknown, model: Model): boolean {
  const once: unknown = model.step(model.init(), input, undefined)
  const twice: unknown = once === undefined ? undefined : model.step(once, input, undefined)
  return twice === undefined || sameValue(once, twice)
}
