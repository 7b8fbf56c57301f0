import { type Check, type Env, type Plan, type Process, scenario } from 'seedbed'
import type { Fault } from 'seedbed/faults'
import { RandomStreams } from 'seedbed/kernel'

interface Message {
  readonly type: 'ask' | 'vote' | 'beat'
  readonly term: number
}

/** Elects leaders with random time-outs. Each heartbeat draws a new one, so one more lost message changes all later elections. */
class Voter implements Process<Message> {
  role = 'follower'
  term = 0
  private hasVoted = false

  /** @param forgets - whether a restart loses the vote */
  constructor(
    private readonly env: Env<Message>,
    private readonly forgets: boolean,
  ) {}

  start(): void {
    this.term = this.env.disk.recover<number>('term').at(-1) ?? 0
    this.hasVoted = !this.forgets
    this.wait()
  }

  timeout(): void {
    if (this.role !== 'leader') {
      this.enter(this.term + 1)
      this.role = 'candidate'
      this.hasVoted = true
    }
    this.announce()
  }

  receive({ type, term }: Message, from: string): void {
    if (term > this.term) this.enter(term)
    if (term < this.term || this.role === 'leader') return
    if (type === 'beat') return this.wait()
    if (type === 'vote' && this.role === 'candidate') {
      this.role = 'leader'
      this.env.note('won', term)
      this.announce()
    } else if (type === 'ask' && !this.hasVoted) {
      this.hasVoted = true
      this.env.send(from, { type: 'vote', term })
    }
  }

  private announce(): void {
    const leads = this.role === 'leader'
    for (const peer of this.env.peers) this.env.send(peer, { type: leads ? 'beat' : 'ask', term: this.term })
    if (leads) this.env.setTimer('next', 50)
    else this.wait()
  }

  private enter(term: number): void {
    this.term = term
    this.role = 'follower'
    this.hasVoted = false
    this.env.disk.replace('term', [term])
    this.env.disk.flush()
    this.wait()
  }

  private wait(): void {
    this.env.setTimer('next', this.env.random('election').int(150, 300))
  }
}

const oneLeader: Check = {
  name: 'one-leader',
  monitor() {
    const winners = new Map<number, string>()
    return {
      kinds: ['won'],
      noted({ id }, _kind, term: number) {
        if (!winners.has(term)) winners.set(term, id)
        return winners.get(term) !== id ? `${id} and ${winners.get(term)} both won term ${term}` : undefined
      },
    }
  },
}

export const DURATION = 4_000
export const SERVERS = ['n1', 'n2', 'n3']

/** Three servers. With `forgets`, a server that restarts may vote twice in one term. */
export const elections = scenario({
  name: 'elections',
  parameters: { forgets: true },
  build: ({ forgets }) => ({
    servers: { count: 3, process: (env: Env<Message>) => new Voter(env, forgets) },
    duration: DURATION,
    checks: [oneLeader],
  }),
})

/** Returns a plan with loss and delays for the whole run, spells of clogs on each link, and many restarts. */
export function densePlan(seed: number): Plan {
  const random = new RandomStreams(seed).get('dense')
  const faults: Fault[] = [
    { fault: 'loss', at: 0, rate: 0.3 },
    { fault: 'reorder', at: 0, rate: 0.2, by: 300 },
  ]
  for (const node of SERVERS) {
    for (let at = random.int(0, 900); at < DURATION; at += random.int(10, 900))
      faults.push({ fault: 'crash', node, at, until: at + 2 })
    for (const peer of SERVERS.filter((id) => id !== node))
      for (let at = random.int(0, 900); at < DURATION; at += random.int(300, 900))
        faults.push({ fault: 'clog', from: [node], to: [peer], at, until: at + random.int(50, 300) })
  }
  return { faults, operations: [] }
}
