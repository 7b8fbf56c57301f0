/** `persist` under the switch `instant-storage`. Such plans replay only with this exact timing and these disk records. */
import { unpackValue } from '../packed-values.js'
import type { MemberContext } from '../member-context.js'
import { isThenable, type StoreMethods, recordCall, type RecordedStoreCall } from './values.js'

const WRITE_LATENCIES = [0, 0, 1, 1, 1, 2, 3, 20]

export function persistLegacyStore(
  site: MemberContext,
  store: StoreMethods,
  writes: readonly string[],
  file: string,
  flushedBy: string | undefined,
): StoreMethods {
  const { effects, threads } = site
  let isNested = false
  let lastWrite: Promise<unknown> = Promise.resolve()
  for (const method of writes) {
    const original = store[method].bind(store)
    const flush = (): void => {
      if (flushedBy === undefined || method === flushedBy)
        effects.attempt(() => effects.env.disk.flushOnly([file]), undefined)
    }
    store[method] = (...given) => {
      if (isNested) return original(...given)
      const call = recordCall(site, method, given)
      site.attempt(method, () => effects.env.disk.append(file, call))
      if (call.callbacks !== undefined) flush()
      let result: unknown
      isNested = true
      try {
        result = original(...given)
      } finally {
        isNested = false
      }
      if (!isThenable(result)) {
        flush()
        return result
      }
      const takes = effects.attempt(() => effects.env.random('storage').pick(WRITE_LATENCIES), 0)
      const delay = new Promise<void>((resolve) => threads.run(resolve, { takes }))
      lastWrite = Promise.allSettled([lastWrite, result, delay]).then(flush)
      return lastWrite.then(() => result)
    }
  }
  return store
}

export async function replayLegacyCall(
  store: StoreMethods,
  { method, given, callbacks = [] }: RecordedStoreCall,
): Promise<void> {
  const values = unpackValue(given) as unknown[]
  for (const i of callbacks) values[i] = () => undefined
  try {
    await store[method](...values)
  } catch {
    // The original call failed too, so the replay ignores the error.
  }
}
