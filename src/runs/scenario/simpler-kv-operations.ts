interface KvInput {
  readonly f: string
  readonly key: string
  readonly value?: string
  readonly from?: string | null
  readonly to?: string
}

/**
 * Yields simpler operations on a key-value store that can replace the given ones: gets and puts instead of other operations, fewer keys,
 * or short values. Different values stay different. Hand-written operations that do not belong to a key-value store stay unchanged.
 *
 * @param allowed - the operations of the mix
 */
export function* shrinkKvOperations(
  inputs: readonly unknown[],
  allowed: readonly string[],
): Iterable<readonly unknown[]> {
  if (!inputs.every(isKvInput)) return
  for (const [i, input] of inputs.entries())
    for (const simpler of shrinkInput(input)) if (allowed.includes(simpler.f)) yield inputs.with(i, simpler)
  yield* mergeKeys(inputs)
  yield* shortenValues(inputs)
}

function isKvInput(input: unknown): input is KvInput {
  const { f, key } = (input ?? {}) as Partial<KvInput>
  return typeof f === 'string' && typeof key === 'string'
}

function shrinkInput({ f, key, value, to }: KvInput): KvInput[] {
  if (f === 'get') return []
  const get = { f: 'get', key }
  if (f === 'cas') return [get, { f: 'put', key, value: to! }]
  return f === 'append' ? [get, { f: 'put', key, value: value! }] : [get]
}

function* mergeKeys(inputs: readonly KvInput[]): Iterable<KvInput[]> {
  const keys = [...new Set(inputs.map(({ key }) => key))].sort()
  // A workload that renames the keys has no `k0`.
  const least = keys[0] > 'k0' && keys.every((key) => /^k\d+$/.test(key)) ? ['k0', ...keys] : keys
  for (const key of keys)
    for (const other of least)
      if (other < key) yield inputs.map((input) => (input.key === key ? { ...input, key: other } : input))
}

/** Replaces each value by a letter, in order of appearance. */
function shortenValues(inputs: readonly KvInput[]): KvInput[][] {
  const values = new Set(inputs.flatMap(({ value, from, to }) => [value, from, to]))
  const letters = new Map(
    [...values].filter((value) => typeof value === 'string').map((value, i) => [value, toShortValue(i)]),
  )
  if ([...letters].every(([value, short]) => value === short)) return []
  const short = <T>(value: T): T => (letters.get(value as string) as T | undefined) ?? value
  return [
    inputs.map((input) => ({
      ...input,
      ...('value' in input && { value: short(input.value) }),
      ...('from' in input && { from: short(input.from) }),
      ...('to' in input && { to: short(input.to) }),
    })),
  ]
}

function toShortValue(i: number): string {
  return i < 26 ? String.fromCharCode(97 + i) : `v${i}`
}
