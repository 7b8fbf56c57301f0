import {
  type Check,
  type ClientEnv,
  type ClientProcess,
  type Env,
  nemesis,
  type NodeId,
  type Process,
  scenario,
  seconds,
  services,
  workloadOf,
} from 'seedbed'

const FLUSH_AFTER = 10
const POLL_EVERY = 150

type Message =
  | { type: 'append'; value: string }
  | { type: 'stored'; value: string; index: number }
  | { type: 'poll'; start: number }
  | { type: 'entries'; start: number; values: string[] }

/**
 * A primary with group commit and asynchronous backups. It pushes new entries, and the backups poll for those that they have missed.
 *
 * The flaw: the primary ships entries that it has not flushed. After a crash it uses their positions for other entries, and the backups
 * keep the old ones. The repair: both pushes and answers to polls contain only flushed entries.
 */
class Primary implements Process<Message> {
  log: string[] = []
  flushed = 0
  readonly waiting: [client: NodeId, value: string][] = []

  constructor(
    readonly env: Env<Message>,
    readonly fixed: boolean,
  ) {}

  start(): void {
    this.log = [...this.env.disk.recover<string>('log')]
    this.env.disk.flush()
    this.flushed = this.log.length
  }

  receive(message: Message, from: NodeId): void {
    if (message.type === 'append') this.append(message.value, from)
    if (message.type === 'poll') this.ship([from], message.start, this.fixed ? this.flushed : this.log.length)
  }

  timeout(): void {
    this.env.disk.flush()
    if (this.fixed) this.ship(this.env.peers, this.flushed, this.log.length)
    this.flushed = this.log.length
    for (const [client, value] of this.waiting.splice(0))
      this.env.send(client, { type: 'stored', value, index: this.log.indexOf(value) })
  }

  private append(value: string, client: NodeId): void {
    if (this.waiting.length === 0) this.env.setTimer('flush', FLUSH_AFTER)
    this.waiting.push([client, value])
    if (this.log.includes(value)) return
    this.env.disk.append('log', value)
    this.log.push(value)
    if (!this.fixed) this.ship(this.env.peers, this.log.length - 1, this.log.length)
  }

  private ship(backups: readonly NodeId[], start: number, end: number): void {
    if (start >= end) return
    const values = this.log.slice(start, end)
    for (const backup of backups) this.env.send(backup, { type: 'entries', start, values })
  }
}

class Backup implements Process<Message> {
  length = 0

  constructor(readonly env: Env<Message>) {}

  start(): void {
    this.length = this.env.disk.recover<string>('log').length
    this.timeout()
  }

  receive(message: Message): void {
    if (message.type !== 'entries' || message.start > this.length) return
    for (const value of message.values.slice(this.length - message.start)) {
      this.env.disk.append('log', value)
      this.env.disk.flush()
      this.env.note('stored', [this.length++, value])
    }
  }

  timeout(): void {
    this.env.send('primary', { type: 'poll', start: this.length })
    this.env.setTimer('poll', POLL_EVERY)
  }
}

class Client implements ClientProcess<Message, { value: string }> {
  pending: string | undefined

  constructor(readonly env: ClientEnv<Message>) {}

  invoke({ value }: { value: string }): void {
    this.pending = value
    this.env.send('primary', { type: 'append', value })
    this.env.setTimer('answer', 200)
  }

  receive(message: Message): void {
    if (message.type !== 'stored' || message.value !== this.pending) return
    this.pending = undefined
    this.env.cancelTimer('answer')
    this.env.note('stored', [message.index, message.value])
    this.env.ok()
  }

  timeout(): void {
    this.pending = undefined
    this.env.info()
  }
}

const sameLog: Check = {
  name: 'same-log',
  monitor() {
    const log = new Map<number, string>()
    return {
      kinds: ['stored'],
      noted({ id }, _kind, [index, value]: [number, string]) {
        const first = log.get(index) ?? value
        log.set(index, first)
        return first !== value ? `${id} saw ${value} at ${index}, where ${first} was stored` : undefined
      },
    }
  },
}

const workload = workloadOf(({ client, n }) => ({ value: `${client}.${n}` }))

export default scenario({
  name: 'log-shipping',
  parameters: { fixed: false },
  build: ({ fixed }) => ({
    servers: services({
      primary: (env: Env<Message>) => new Primary(env, fixed),
      backup1: Backup,
      backup2: Backup,
    }),
    clients: { count: 3, process: Client, workload },
    faults: nemesis(),
    duration: seconds(3),
    checks: [sameLog],
  }),
})
