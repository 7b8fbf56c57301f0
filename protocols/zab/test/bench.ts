import type { Env } from 'seedbed'
import { RandomStreams } from 'seedbed/kernel'
import { SimulatedDisk } from 'seedbed/storage'
import {
  Channel,
  zab,
  type FollowerMessage,
  type LeaderMessage,
  type Numbered,
  type Transaction,
  type Zab,
  type ZabMessage,
} from 'seedbed/protocols/zab'
import { kv } from 'seedbed/protocols/state-machines'

/** The transaction ⟨epoch, counter⟩, which writes its own name. */
export const transaction = (epoch: number, counter: number): Transaction => ({
  zxid: { epoch, counter },
  command: {
    client: 'c1',
    serial: 100 * epoch + counter,
    input: { f: 'put', key: 'x', value: `${epoch}.${counter}` },
  },
})

type Sent = [to: string, message: ZabMessage]

/** One server, n2 of three, alone on the bench: what it hears is up to the test, and what it does is written down, in order. */
export class Bench {
  did: (string | { readonly to: string; readonly message: ZabMessage })[] = []
  readonly timers = new Set<string>()
  readonly disk: SimulatedDisk
  server: Zab
  private readonly streams = new RandomStreams(1)
  private readonly leaders = new Map<string, Channel<LeaderMessage, FollowerMessage & Numbered>>()
  private readonly followers = new Map<string, Channel<FollowerMessage, LeaderMessage & Numbered>>()
  private ends = 0

  constructor() {
    this.disk = new SimulatedDisk(this.streams.get('disk'))
    this.server = this.start()
  }

  restart(): void {
    this.disk.crash(0)
    this.timers.clear()
    this.server = this.start()
  }

  /** Returns the messages that it sends after this message, with their receivers. */
  hear(from: string, message: ZabMessage): Sent[] {
    return this.during(() => this.server.receive(message, from))
  }

  elapse(timer: string): Sent[] {
    return this.during(() => this.server.timeout(timer))
  }

  /** Another server votes, in this server's round. */
  vote(from: string, leader: string, currentEpoch = 0, zxid = { epoch: 0, counter: 0 }): Sent[] {
    const vote = { leader, currentEpoch, zxid }
    return this.hear(from, { type: 'notification', vote, round: this.server.round, state: 'looking' })
  }

  /** Makes it follow n3, and returns what it tells n3. */
  follow(): Sent[] {
    this.vote('n3', 'n3', 9)
    const sent = this.elapse('finalize')
    const first = sent.find(([, { type }]) => type === 'followerInfo')![1] as Numbered
    this.leaders.set('n3', new Channel({ life: 1, opened: ++this.ends }, first.sender, 0))
    return sent
  }

  /** n3 speaks as its leader. */
  lead(message: LeaderMessage): Sent[] {
    return this.hear('n3', this.leaders.get('n3')!.next(message))
  }

  /** It follows n3 in this epoch, with these transactions, of which none is known to be committed. */
  synchronise(epoch: number, transactions: readonly Transaction[] = []): Sent[] {
    this.follow()
    this.lead({ type: 'newEpoch', epoch })
    this.lead({ type: 'diff', transactions })
    return this.lead({ type: 'newLeader', epoch })
  }

  /** Makes it leader, by the votes of n1. */
  elect(): void {
    this.vote('n1', 'n2')
    this.elapse('finalize')
  }

  /** Another server opens a channel to it, and has promised this epoch to somebody. */
  join(from: string, acceptedEpoch = 0): Sent[] {
    this.followers.set(from, new Channel({ life: 1, opened: ++this.ends }, null, 0))
    return this.tell(from, { type: 'followerInfo', acceptedEpoch })
  }

  /** A follower speaks to it. */
  tell(from: string, message: FollowerMessage): Sent[] {
    const channel = this.followers.get(from)!
    const sent = this.hear(from, channel.next(message))
    for (const [to, answer] of sent)
      if (to === from && 'number' in answer) channel.take(answer as LeaderMessage & Numbered)
    return sent
  }

  /** A follower says that it is there. */
  ping(from: string): void {
    const channel = this.followers.get(from)!
    this.hear(from, { type: 'ping', ...channel.address(), taken: channel.taken })
  }

  private during(act: () => void): Sent[] {
    this.did = []
    act()
    return this.did.flatMap((did) => (typeof did === 'string' ? [] : [[did.to, did.message] as Sent]))
  }

  private start(): Zab {
    const { disk, timers } = this
    const env: Partial<Env<ZabMessage>> = {
      id: 'n2',
      peers: ['n1', 'n3'],
      nodes: () => ['n1', 'n2', 'n3'],
      send: (to, message) => void this.did.push({ to, message }),
      setTimer: (name) => void timers.add(name),
      cancelTimer: (name) => void timers.delete(name),
      note: () => undefined,
      disk: {
        read: (file) => disk.read(file),
        recover: (file) => disk.recover(file),
        readUnchecked: (file) => disk.readUnchecked(file),
        append: (file, record) => (disk.append(file, record), void this.did.push(file)),
        truncate: (file, length) => disk.truncate(file, length),
        replace: (file, records) => (disk.replace(file, records), void this.did.push(file)),
        flush: () => (disk.flush(0), void this.did.push('flush')),
      },
    }
    const make = zab({ stateMachine: kv }) as (env: unknown) => Zab
    const made = make(env)
    made.start()
    return made
  }
}
