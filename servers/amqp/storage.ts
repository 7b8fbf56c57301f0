import type { HostDisk } from 'seedbed/kernel'
import type { Effects } from 'seedbed/server'
import type { StoredMessage } from './message.js'

/** A durable exchange, queue or binding on the disk. Arguments are encoded tables. */
export interface StoredExchange {
  readonly name: string
  readonly type: string
  readonly autoDelete: boolean
  readonly internal: boolean
  readonly arguments: string
}

export interface StoredQueue {
  readonly name: string
  readonly id: string
  readonly autoDelete: boolean
  readonly arguments: string
}

export interface StoredBinding {
  readonly source: string
  readonly to: 'queue' | 'exchange'
  readonly destination: string
  readonly routingKey: string
  readonly arguments: string
}

/** The durable exchanges, queues and bindings of a virtual host. */
export interface Definitions {
  readonly vhost: string
  readonly exchanges: readonly StoredExchange[]
  readonly queues: readonly StoredQueue[]
  readonly bindings: readonly StoredBinding[]
}

/** The state of a message in a quorum queue. */
export interface Progress {
  readonly deliveries?: number
  /** Why it is a dead letter, which its queue keeps. */
  readonly death?: 'rejected' | 'expired' | 'maxlen' | 'delivery_limit'
}

/** A message in a queue on the disk. */
export interface StoredEntry extends Progress {
  readonly queue: string
  readonly position: number
  readonly message: StoredMessage
  readonly expires?: number
}

/** The message at this position has left its queue. */
interface Removal {
  readonly queue: string
  readonly removed: number
}

/** The progress of the message at this position. */
interface Change extends Progress {
  readonly queue: string
  readonly position: number
}

type StoredRecord = StoredEntry | Change | Removal

const DEFINITIONS = 'definitions'
/** The messages of classic queues. RabbitMQ does not flush them, also before it confirms them. */
const CLASSIC = 'classic queues'
/** The messages of quorum queues, which are flushed before they are confirmed. */
const QUORUM = 'quorum queues'

/** The time after which the operating system writes unflushed data, ms: `vm.dirty_expire_centisecs` of Linux. */
const UNFLUSHED = 30_000
/** A file is rewritten when it has this number of records, and most of them are obsolete. */
const REWRITTEN = 2000

/** Messages on the disk, by queue and position. */
type Live = Map<string, StoredEntry>

/** The files of a broker. */
export class Storage {
  private readonly live: Readonly<Record<string, Live>> = { [CLASSIC]: new Map(), [QUORUM]: new Map() }
  private readonly lengths: Record<string, number> = { [CLASSIC]: 0, [QUORUM]: 0 }
  private readonly unflushed = new Set<string>()

  constructor(private readonly effects: Effects) {
    effects.attempt(() => this.disk.writesBack(UNFLUSHED), undefined)
  }

  /** @throws CorruptRecordError when a file is damaged */
  read(): { readonly definitions: readonly Definitions[]; readonly entries: readonly StoredEntry[] } {
    const definitions = this.effects.attempt(() => this.disk.recover<Definitions>(DEFINITIONS), [])
    for (const file of [CLASSIC, QUORUM]) {
      const records = this.effects.attempt(() => this.disk.recover<StoredRecord>(file), [])
      this.lengths[file] = records.length
      for (const record of records)
        if ('removed' in record) this.live[file].delete(`${record.queue} ${record.removed}`)
        else if ('message' in record) this.live[file].set(`${record.queue} ${record.position}`, record)
        else this.apply(record)
    }
    const entries = [...this.live[CLASSIC].values(), ...this.live[QUORUM].values()]
    return { definitions, entries }
  }

  define(definitions: readonly Definitions[]): void {
    this.effects.attempt(() => this.disk.replace(DEFINITIONS, definitions), undefined)
    this.unflushed.add(DEFINITIONS)
  }

  add(entry: StoredEntry, isQuorum: boolean): void {
    const file = isQuorum ? QUORUM : CLASSIC
    this.live[file].set(`${entry.queue} ${entry.position}`, entry)
    this.append(file, entry)
  }

  change(change: Change): void {
    if (this.apply(change)) this.append(QUORUM, change)
  }

  remove(queue: string, position: number, isQuorum: boolean): void {
    const file = isQuorum ? QUORUM : CLASSIC
    if (this.live[file].delete(`${queue} ${position}`)) this.append(file, { queue, removed: position })
  }

  /** Flushes what must be safe before the answers are sent. */
  flush(): void {
    if (this.unflushed.size === 0) return
    const files = [...this.unflushed]
    this.unflushed.clear()
    this.effects.attempt(() => this.disk.flushOnly(files), undefined)
  }

  private get disk(): HostDisk {
    return this.effects.env.disk
  }

  /** Returns false if the message has left its queue. */
  private apply(change: Change): boolean {
    const key = `${change.queue} ${change.position}`
    const entry = this.live[QUORUM].get(key)
    if (entry !== undefined) this.live[QUORUM].set(key, { ...entry, ...change })
    return entry !== undefined
  }

  private append(file: string, record: StoredRecord): void {
    const live = this.live[file]
    this.lengths[file]++
    if (this.lengths[file] >= REWRITTEN && this.lengths[file] > 2 * live.size) {
      this.lengths[file] = live.size
      this.effects.attempt(() => this.disk.replace(file, [...live.values()]), undefined)
    } else this.effects.attempt(() => this.disk.append(file, record), undefined)
    if (file === QUORUM) this.unflushed.add(file)
  }
}
