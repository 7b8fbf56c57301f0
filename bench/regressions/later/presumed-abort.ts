import {
  callers,
  type Check,
  type Env,
  nemesis,
  type NodeId,
  type Process,
  scenario,
  seconds,
  services,
  workloadOf,
} from 'seedbed'

const INQUIRE_AFTER = 80
const VOTE_TIMEOUT = 200

type Outcome = 'commit' | 'abort'
type State = 'prepared' | Outcome

interface Message {
  readonly type: 'prepare' | 'vote' | 'inquire' | Outcome
  readonly id: string
}

/**
 * Two-phase commit with presumed abort. A participant that waits too long asks the coordinator for the outcome.
 *
 * The flaw: the coordinator answers "abort" if it has no decision, even while it collects votes. A late vote then commits the transaction.
 * The repair: it does not answer while the vote is open.
 */
class Coordinator implements Process<Message> {
  outcomes = new Map<string, Outcome>()
  readonly open = new Map<string, Set<NodeId>>()

  constructor(
    readonly env: Env<Message>,
    readonly fixed: boolean,
  ) {}

  start(): void {
    this.outcomes = new Map(this.env.disk.recover<[string, Outcome]>('outcomes'))
  }

  receive({ type, id }: Message, from: NodeId): void {
    const votes = this.open.get(id)
    if (type === 'inquire') {
      if (this.fixed && votes !== undefined) return
      this.env.send(from, { type: this.outcomes.get(id) ?? 'abort', id })
    } else if (votes?.add(from).size === this.env.peers.length) this.decide(id, 'commit')
  }

  timeout(id: string): void {
    this.decide(id, 'abort')
  }

  serve({ id }: { id: string }): void {
    if (this.outcomes.has(id)) return
    // The presumption is stored, so that a duplicate cannot begin the transaction again after a crash.
    this.save(id, 'abort')
    this.open.set(id, new Set())
    this.env.setTimer(id, VOTE_TIMEOUT)
    for (const peer of this.env.peers) this.env.send(peer, { type: 'prepare', id })
  }

  private decide(id: string, outcome: Outcome): void {
    if (!this.open.delete(id)) return
    this.env.cancelTimer(id)
    if (outcome === 'commit') this.save(id, outcome)
    this.env.note('finished', [id, outcome])
    for (const to of this.env.peers) this.env.send(to, { type: outcome, id })
  }

  private save(id: string, outcome: Outcome): void {
    this.env.disk.append('outcomes', [id, outcome])
    this.env.disk.flush()
    this.outcomes.set(id, outcome)
  }
}

class Participant implements Process<Message> {
  states = new Map<string, State>()

  constructor(readonly env: Env<Message>) {}

  start(): void {
    this.states = new Map(this.env.disk.recover<[string, State]>('states'))
    for (const id of this.states.keys()) this.timeout(id)
  }

  receive({ type, id }: Message, from: NodeId): void {
    if ((this.states.get(id) ?? 'prepared') !== 'prepared') return
    const state = type === 'commit' || type === 'abort' ? type : 'prepared'
    this.env.disk.append('states', [id, state])
    this.env.disk.flush()
    this.states.set(id, state)
    if (state !== 'prepared') return this.env.note('finished', [id, state])
    this.env.send(from, { type: 'vote', id })
    this.env.setTimer(id, INQUIRE_AFTER)
  }

  timeout(id: string): void {
    if (this.states.get(id) !== 'prepared') return
    this.env.send('coordinator', { type: 'inquire', id })
    this.env.setTimer(id, INQUIRE_AFTER)
  }
}

const atomic: Check = {
  name: 'atomic',
  monitor() {
    const outcomes = new Map<string, Outcome>()
    return {
      kinds: ['finished'],
      noted(_node, _kind, [id, outcome]: [string, Outcome]) {
        const first = outcomes.get(id) ?? outcome
        outcomes.set(id, first)
        return first !== outcome ? `transaction ${id} ended with ${first} and with ${outcome}` : undefined
      },
    }
  },
}

const workload = workloadOf(({ client, n }) => ({ id: `${client}.${n}` }))

export default scenario({
  name: 'presumed-abort',
  parameters: { fixed: false },
  build: ({ fixed }) => ({
    servers: services({
      coordinator: (env: Env<Message>) => new Coordinator(env, fixed),
      p1: Participant,
      p2: Participant,
    }),
    clients: callers('coordinator', { count: 2, workload, timeout: 300 }),
    faults: nemesis(),
    duration: seconds(3),
    checks: [atomic],
  }),
})
