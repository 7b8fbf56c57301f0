import { refuseUnknownFields, shown } from '../../../../engine/input/index.js'
import { unpacked } from './carried.js'
import type { ClusterMember } from './cluster-member.js'
import type { MemberSite } from './member-site.js'

type Method = (...given: unknown[]) => unknown

const STORE = 'store'

/** A write of `store`. One without the field `value` deletes its key. */
interface Write {
  readonly key: string
  readonly value?: unknown
}

/** A recorded call of a store's method. */
interface Call {
  readonly method: string
  readonly given: readonly unknown[]
  /** The positions of the arguments that were functions. */
  readonly callbacks?: readonly number[]
}

/** The times that an asynchronous write may take, ms. Some take longer than a message. */
const DELAYS = [0, 0, 1, 1, 1, 2, 3, 20]

const isThenable = (value: unknown): value is PromiseLike<unknown> =>
  typeof (value as Partial<PromiseLike<unknown>> | null | undefined)?.then === 'function'

/** Gives one incarnation of a member access to its simulated disk. */
export class MemberStorage {
  private values: Map<string, unknown> | undefined
  private persisted = 0

  constructor(private readonly site: MemberSite) {}

  /** Returns the functions for the member's code. */
  functions(): Pick<ClusterMember, 'store' | 'persist'> {
    return {
      store: {
        get: <T>(key: string) => unpacked(this.read().get(key)) as T | undefined,
        keys: () => [...this.read().keys()],
        set: (key, value, options) => this.write({ key, value: this.site.packed(value) }, options),
        delete: (key, options) => this.write({ key }, options),
        flush: () => this.flush(STORE),
      },
      persist: (store, writes, options = {}) => this.persist(store, writes, options),
    }
  }

  private read(): Map<string, unknown> {
    if (this.values === undefined) {
      const writes = this.recover<Write>(STORE)
      this.values = new Map()
      for (const write of writes) this.apply(write)
    }
    return this.values
  }

  private apply(write: Write): void {
    if ('value' in write) this.read().set(write.key, write.value)
    else this.read().delete(write.key)
  }

  private write(write: Write, options: { readonly flush?: boolean } | undefined): void {
    this.read()
    this.site.attempt('store.set', () => {
      if (options !== undefined) refuseUnknownFields('store.set', options, { flush: true })
      this.site.effects.env.disk.append(STORE, write)
    })
    this.apply(write)
    if (options?.flush !== false) this.flush(STORE)
  }

  private async persist<S extends object>(
    store: S,
    writes: readonly string[],
    options: { readonly flushedBy?: string },
  ): Promise<S> {
    const { site } = this
    const methods = store as Record<string, Method>
    const { flushedBy } = options
    site.attempt('persist', () => checkMethods(methods, writes, options))
    const file = ++this.persisted === 1 ? 'persisted' : `persisted-${this.persisted}`
    for (const call of this.recover<Call>(file)) await repeat(methods, call)
    let isInside = false
    /** The end of the last asynchronous write. They end in their order. */
    let last: Promise<unknown> = Promise.resolve()
    for (const method of new Set(flushedBy === undefined ? writes : [...writes, flushedBy])) {
      const original = methods[method].bind(store)
      const flush = (): void => {
        if (flushedBy === undefined || method === flushedBy) this.flush(file)
      }
      methods[method] = (...given) => {
        // One method may call another, which a restart then repeats too.
        if (isInside) return original(...given)
        const call = this.callOf(method, given)
        site.attempt(method, () => site.effects.env.disk.append(file, call))
        // A callback says that the write is done, and the method may call it at once.
        if (call.callbacks !== undefined) flush()
        let result: unknown
        isInside = true
        try {
          result = original(...given)
        } finally {
          isInside = false
        }
        if (!isThenable(result)) {
          flush()
          return result
        }
        last = Promise.allSettled([last, result, this.takeTime()]).then(flush)
        return last.then(() => result)
      }
    }
    return store
  }

  private callOf(method: string, given: readonly unknown[]): Call {
    const callbacks = given.flatMap((one, i) => (typeof one === 'function' ? i : []))
    const values = given.map((one) => (typeof one === 'function' ? null : this.site.packed(one)))
    return { method, given: values, ...(callbacks.length > 0 && { callbacks }) }
  }

  /** Lets other events, and a crash, come before the end of a write. */
  private takeTime(): Promise<void> {
    const { effects, threads } = this.site
    const takes = effects.attempt(() => effects.env.random('storage').pick(DELAYS), 0)
    return new Promise((resolve) => threads.run(resolve, { takes }))
  }

  private recover<R>(file: string): readonly R[] {
    const { effects } = this.site
    return effects.attempt(() => effects.env.disk.recover<R>(file), [])
  }

  private flush(file: string): void {
    const { effects } = this.site
    effects.attempt(() => effects.env.disk.flushOnly([file]), undefined)
  }
}

function checkMethods(
  store: Record<string, Method>,
  writes: readonly string[],
  options: { readonly flushedBy?: string },
): void {
  refuseUnknownFields('persist', options, { flushedBy: true })
  if (!Array.isArray(writes) || writes.length === 0)
    throw new TypeError(
      `found ${shown(writes)}; expected the names of the methods that write, such as ['set']`,
    )
  for (const name of [...(writes as readonly string[]), options.flushedBy])
    if (name !== undefined && typeof store?.[name] !== 'function')
      throw new TypeError(`found ${shown(name)}; expected the name of a method of the store`)
}

/** Repeats a call. If it fails, it has also failed the first time. */
async function repeat(store: Record<string, Method>, { method, given, callbacks = [] }: Call): Promise<void> {
  const values = unpacked(given) as unknown[]
  for (const i of callbacks) values[i] = () => undefined
  try {
    await store[method](...values)
  } catch {
    return
  }
}
