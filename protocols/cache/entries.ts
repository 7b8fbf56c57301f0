import LruMap from 'mnemonist/lru-map-with-delete.js'
import type { Env } from 'seedbed'

/** Which entry is removed when the cache is full: the least recently used one, or the oldest. @internal */
export type Eviction = 'lru' | 'fifo'

/** A limited number of values by key. @internal */
export interface CacheEntries<V> {
  readonly size: number
  /** Returns a value, and marks it as used. */
  get(key: string): V | undefined
  /** Returns a value without marking it as used. */
  peek(key: string): V | undefined
  /** Stores a value. This may remove another one. */
  set(key: string, value: V): unknown
  delete(key: string): boolean
}

/**
 * Makes a store for up to `capacity` values.
 *
 * @example
 * ```ts
 * import { cacheEntries } from './entries.js'
 * const entries = cacheEntries<number>('lru', 2)
 * for (const key of ['a', 'b']) entries.set(key, 1)
 * entries.get('a')
 * entries.set('c', 1)
 * const left = ['a', 'b', 'c'].filter((key) => entries.peek(key))
 * left // => ['a', 'c']
 * ```
 * @internal
 */
export function cacheEntries<V>(eviction: Eviction, capacity: number): CacheEntries<V> {
  return eviction === 'lru' ? new LruMap<string, V>(capacity) : new FirstInFirstOut<V>(capacity)
}

/** Relies on the order of a `Map`, which is that of insertion. */
class FirstInFirstOut<V> extends Map<string, V> implements CacheEntries<V> {
  constructor(private readonly capacity: number) {
    super()
  }

  peek(key: string): V | undefined {
    return this.get(key)
  }

  override set(key: string, value: V): this {
    if (this.size >= this.capacity && !this.has(key)) this.delete(this.keys().next().value!)
    return super.set(key, value)
  }
}

/** Remembers a fact for each key for a fixed time, so its size is limited. */
export class Recent<T> {
  /** The facts in the order of their times. */
  private readonly facts = new Map<string, { readonly fact: T; readonly at: number }>()

  constructor(
    private readonly env: Env,
    private readonly ms: number,
  ) {}

  get(key: string): T | undefined {
    this.forget()
    return this.facts.get(key)?.fact
  }

  set(key: string, fact: T): void {
    this.forget()
    this.facts.delete(key)
    this.facts.set(key, { fact, at: this.env.uptime() })
  }

  private forget(): void {
    const since = this.env.uptime() - this.ms
    for (const [key, { at }] of this.facts) {
      if (at >= since) return
      this.facts.delete(key)
    }
  }
}
