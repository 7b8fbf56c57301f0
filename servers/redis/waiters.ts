import { WAITS } from './commands/command.js'
import { keyIn } from './client.js'
import type { Types } from './keyspace.js'
import { RedisError, type Reply } from './resp/reply.js'

/** A blocking command that waits for an element. */
export interface Waiter {
  readonly db: number
  readonly words: readonly string[]
  /** The keys for which it waits. Any of them may end the wait. */
  readonly keys: readonly string[]
  /** The type that the value must have. */
  readonly type: keyof Types
  readonly done: (reply: Reply) => void
}

const isOfGroup = ({ words }: Waiter): boolean => words[0].toLowerCase() === 'xreadgroup'

/** Returns a command for only one of its keys. A client that has waited is answered from the key that was filled first. */
function wordsFor({ words, keys, type }: Waiter, key: string): readonly string[] {
  const { length } = keys
  if (length === 1) return words
  if (type === 'stream') return [...words.slice(0, -2 * length), key, words.at(keys.indexOf(key) - length)!]
  return /mpop$/i.test(words[0])
    ? [words[0], words[1], '1', key, ...words.slice(3 + length)]
    : [words[0], key, words.at(-1)!]
}

/** The waiting clients. They are served in the order in which they began to wait. */
export class Waiters {
  private readonly all = new Set<Waiter>()
  /** Keys that have changed since the last call of `serve`. */
  private readonly changed = new Set<string>()
  private isServing = false

  constructor(
    private readonly attempt: (db: number, words: readonly string[]) => Reply | typeof WAITS,
    private readonly typeOf: (db: number, key: string) => keyof Types | 'none',
  ) {}

  get count(): number {
    return this.all.size
  }

  add(waiter: Waiter): void {
    this.all.add(waiter)
  }

  /** Removes a command without an answer. */
  remove(waiter: Waiter): void {
    this.all.delete(waiter)
  }

  /** Ends all waiting commands with an error. */
  refuse(error: RedisError): void {
    for (const waiter of [...this.all]) {
      this.all.delete(waiter)
      waiter.done(error)
    }
  }

  keyChanged(key: string): void {
    if (this.all.size > 0) this.changed.add(key)
  }

  /** Retries the commands that wait for changed keys, until no more keys change. */
  serve(): void {
    // A served client may continue with a command that changes keys and calls this method again.
    if (this.isServing) return
    this.isServing = true
    // The loop also reaches the keys that a served client changes.
    for (const changed of this.changed) {
      this.changed.delete(changed)
      for (const waiter of this.all) {
        const { db, keys, type } = waiter
        const key = keys.find((one) => keyIn(db, one) === changed)
        if (key === undefined) continue
        const isGone = this.typeOf(db, key) !== type
        if (isGone && !isOfGroup(waiter)) continue
        const reply = isGone
          ? new RedisError('UNBLOCKED the stream key no longer exists')
          : this.tried(waiter, key)
        if (reply === WAITS) continue
        this.all.delete(waiter)
        waiter.done(reply)
      }
    }
    this.isServing = false
  }

  private tried(waiter: Waiter, key: string): Reply | typeof WAITS {
    try {
      return this.attempt(waiter.db, wordsFor(waiter, key))
    } catch (error) {
      if (!(error instanceof RedisError)) throw error
      return isOfGroup(waiter) && error.message.startsWith('NOGROUP')
        ? new RedisError('NOGROUP the consumer group this client was blocked on no longer exists')
        : error
    }
  }
}
