/** Correct systems of different shapes. Under plain `nemesis()` and the default checks, none may fail or be undecided. */
import { EventEmitter } from 'node:events'
import {
  callers,
  ensure,
  eventually,
  kvWorkload,
  linearizable,
  nemesis,
  scenario,
  seconds,
  services,
  type ClientEnv,
  type ClientProcess,
  type Env,
  type NodeId,
  type ScenarioOptions,
} from 'seedbed'
import { kv, recordedOnce, register } from 'seedbed/check'

const soon = { timeout: 200 }

function store(env: Env, file: string, record: unknown): void {
  env.disk.append(file, record)
  env.disk.flush()
}

/** Returns the answers of a majority of the servers. */
function askMajority<T>(env: Env, request: unknown): Promise<T[]> {
  const servers = env.nodes('server')
  const answers: T[] = []
  let failures = 0
  return new Promise((resolve, reject) => {
    for (const server of servers)
      env.call<T>(server, request, soon).then(
        (answer) => answers.push(answer) > servers.length / 2 && resolve([...answers]),
        (error: Error) => ++failures >= servers.length / 2 && reject(error),
      )
  })
}

/** Returns a client whose operation is an async function. Any error leaves the outcome unknown. */
const clientOf =
  (act: (env: Env, input: any, id: number) => Promise<unknown>) =>
  (env: ClientEnv): ClientProcess => ({
    invoke: (input: unknown, id: number) =>
      act(env, input, id).then(
        (output) => env.ok(output),
        () => env.info(),
      ),
  })

/** A store that applies each request once, although the network may repeat it. */
class Store {
  private readonly values = new Map<string, string>()
  private readonly answers = new Map<string, unknown>()
  constructor(private readonly env: Env) {
    for (const request of env.disk.recover<any>('log')) this.apply(request)
  }
  serve(request: any) {
    if (!this.answers.has(request.id)) {
      store(this.env, 'log', request)
      this.apply(request)
    }
    return this.answers.get(request.id)
  }
  private apply({ id, f, key, value }: any) {
    if (f === 'put') this.values.set(key, value)
    this.answers.set(id, f === 'get' ? (this.values.get(key) ?? null) : null)
  }
}

const storeClients = (server: NodeId) => ({
  count: 3,
  process: clientOf((env, input, id) => env.call(server, { ...input, id: `${env.id}/${id}` }, soon)),
  workload: kvWorkload({ operations: 15, mix: { get: 1, put: 1, cas: 0, delete: 0 } }),
})

/** Keeps each record once. */
const ledger = (env: Env) => ({
  serve(record: { id: string }) {
    if (!env.disk.recover<{ id: string }>('ledger').some(({ id }) => id === record.id))
      store(env, 'ledger', record)
    return 'kept'
  },
})

const ids = ({ client, n }: { client: string; n: number }) => ({ id: `${client}-${n}` })

/** One copy of a register after Attiya, Bar-Noy and Dolev. */
class Copy {
  latest: { stamp: [number, number]; value: unknown }
  constructor(private readonly env: Env) {
    this.latest = env.disk.recover<Copy['latest']>('copy').at(-1) ?? { stamp: [0, 0], value: null }
  }
  serve(given: Copy['latest'] | null) {
    if (given !== null && byStamp(given, this.latest) > 0) store(this.env, 'copy', (this.latest = given))
    return this.latest
  }
}
const byStamp = ({ stamp: a }: Copy['latest'], { stamp: b }: Copy['latest']) => a[0] - b[0] || a[1] - b[1]

/** An acceptor of Paxos that also proposes the value of each client. */
class Synod {
  state: { promised: number; accepted?: { ballot: number; value: string } }
  decided: string | undefined
  constructor(private readonly env: Env) {
    this.state = env.disk.recover<Synod['state']>('state').at(-1) ?? { promised: 0 }
  }
  serve({ ballot, value }: { ballot: number; value?: string }) {
    if (ballot < this.state.promised) return null
    const accepted = value === undefined ? this.state.accepted : { ballot, value }
    store(this.env, 'state', (this.state = { promised: ballot, ...(accepted && { accepted }) }))
    return this.state
  }
  async start() {
    const { env } = this
    const own = Number(env.id.slice(1))
    while (this.decided === undefined) {
      await env.sleep(env.random('backoff').int(10, 600))
      const last = env.disk.recover<number>('ballots').at(-1) ?? 0
      const ballot = (Math.floor(Math.max(last, this.state.promised) / 10) + 1) * 10 + own
      store(env, 'ballots', ballot)
      await this.propose(ballot).catch(() => undefined)
    }
  }
  private async propose(ballot: number) {
    const promises = await askMajority<Synod['state'] | null>(this.env, { ballot })
    if (promises.includes(null)) return
    const earlier = promises.flatMap((one) => one!.accepted ?? []).sort((a, b) => b.ballot - a.ballot)
    const value = earlier[0]?.value ?? this.env.id
    if (!(await askMajority(this.env, { ballot, value })).includes(null)) this.decided = value
  }
}

/** A counter that only grows. Each server counts its own starts, and gossips what it knows. */
class Gossiper {
  counts: Record<string, number>
  constructor(private readonly env: Env) {
    store(env, 'starts', 1)
    this.counts = { [env.id]: env.disk.recover('starts').length }
  }
  start() {
    this.timeout()
  }
  timeout() {
    this.env.send(this.env.random('peer').pick(this.env.peers), { ...this.counts })
    this.env.setTimer('gossip', 50)
  }
  receive(counts: Record<string, number>) {
    for (const [id, count] of Object.entries(counts)) this.counts[id] = Math.max(this.counts[id] ?? 0, count)
  }
}

/** Confirms a job once it is on the disk, and hands it to the worker until the worker confirms it. */
class Broker {
  constructor(private readonly env: Env) {}
  serve(record: { id: string }) {
    return ledger(this.env).serve(record)
  }
  async start() {
    for (;;) {
      const done = this.env.disk.recover('done').length
      const job = this.env.disk.recover('ledger')[done]
      if (job === undefined) await this.env.sleep(100)
      else if (await this.env.call('worker', job, soon).catch(() => false)) store(this.env, 'done', done)
    }
  }
}

/** Two-phase commit with presumed abort: a participant in doubt asks the coordinator. */
class Coordinator {
  private readonly open = new Set<string>()
  constructor(private readonly env: Env) {}
  async serve({ id, asks }: { id: string; asks?: true }) {
    const known = this.env.disk
      .recover<{ id: string; outcome: string }>('outcomes')
      .find((one) => one.id === id)
    if (known !== undefined) return known.outcome
    if (this.open.has(id)) return 'open'
    this.open.add(id)
    const vote = (at: NodeId) => this.env.call(at, { id }, soon).catch(() => 'no')
    const votes = asks ? ['no'] : await Promise.all(['left', 'right'].map(vote))
    const outcome = votes.includes('no') ? 'abort' : 'commit'
    store(this.env, 'outcomes', { id, outcome })
    return outcome
  }
}
class Participant {
  outcomes: Record<string, string> = {}
  constructor(private readonly env: Env) {}
  serve(record: { id: string }) {
    return ledger(this.env).serve(record)
  }
  async start() {
    for (;;) {
      await this.env.sleep(300)
      for (const { id } of this.env.disk.recover<{ id: string }>('ledger'))
        if ((this.outcomes[id] ?? 'open') === 'open')
          this.outcomes[id] = await this.env
            .call<string>('coordinator', { id, asks: true }, soon)
            .catch(() => 'open')
    }
  }
}

/** Collects the requests of one event with an emitter and a tick, as code written for Node does. */
class Batcher extends EventEmitter {
  constructor(private readonly env: Env) {
    super()
    this.on('record', (record: unknown) => env.send('archive', record))
  }
  serve(record: unknown) {
    process.nextTick(() => this.emit('record', record))
    return this.env.id
  }
}

const systems: Record<string, Omit<ScenarioOptions, 'duration' | 'faults'>> = {
  'chain-of-services': {
    servers: services({
      front: (env: Env) => ({
        serve: async (order: unknown) => env.call('ledger', await env.call('price', order, soon), soon),
      }),
      price: () => ({ serve: (order: object) => ({ ...order, price: 7 }) }),
      ledger,
    }),
    clients: callers('front', { request: ids }),
    checks: [recordedOnce('ledger', ({ id }) => id)],
  },
  'one-store': {
    servers: { count: 1, process: Store },
    clients: storeClients('n1'),
    checks: [linearizable(kv())],
  },
  'router-and-shards': {
    servers: services({
      router: (env: Env) => ({
        serve: (request: { key: string }) =>
          env.call(`shard${request.key.at(-1)!.charCodeAt(0) % 3}`, request, soon),
      }),
      shard0: Store,
      shard1: Store,
      shard2: Store,
    }),
    clients: storeClients('router'),
    checks: [linearizable(kv())],
  },
  'majority-register': {
    servers: { count: 5, process: Copy },
    clients: {
      count: 3,
      process: clientOf(async (env, { f, value }, id) => {
        const latest = (await askMajority<Copy['latest']>(env, null)).sort(byStamp).at(-1)!
        await askMajority(env, f === 'read' ? latest : { stamp: [latest.stamp[0] + 1, id], value })
        return f === 'read' ? latest.value : null
      }),
      workload: {
        draw: ({ client, random, duration }) =>
          Array.from({ length: 15 }, (_, i) => ({
            at: ((i + random.next()) * duration) / 15,
            input: random.chance(0.5) ? { f: 'read' } : { f: 'write', value: `${client}.${i}` },
          })),
        probe: () => ({ f: 'read' }),
      },
    },
    checks: [linearizable(register())],
  },
  synod: {
    servers: { count: 5, process: Synod },
    checks: [
      ensure(
        'one-value',
        (all) => new Set(Object.values<Synod>(all).flatMap(({ decided }) => decided ?? [])).size <= 1,
      ),
      eventually<Synod>(
        'decided',
        ({ nodes }) => nodes.some(({ process }) => process.decided !== undefined),
        {
          within: seconds(30),
        },
      ),
    ],
  },
  gossip: {
    servers: { count: 4, process: Gossiper },
    checks: [
      eventually<Gossiper>(
        'heard',
        ({ nodes }) => nodes.every(({ process }) => Object.keys(process.counts).length > 1),
        {
          within: seconds(10),
        },
      ),
    ],
  },
  'work-queue': {
    servers: services({
      broker: Broker,
      worker: (env: Env) => ({ serve: ({ id }: { id: string }) => ledger(env).serve({ id: `ran ${id}` }) }),
      idle: () => ({}),
    }),
    clients: callers('broker', { request: ids, load: 'bursts' }),
    checks: [recordedOnce('ledger', ({ id }) => id)],
  },
  'two-phase-commit': {
    servers: services({ coordinator: Coordinator, left: Participant, right: Participant }),
    clients: callers('coordinator', { request: ids, requests: 8 }),
    checks: [
      ensure('atomic', ({ left, right }) =>
        Object.entries<string>(left.outcomes).every(
          ([id, outcome]) => [outcome, right.outcomes[id]].sort().join() !== 'abort,commit',
        ),
      ),
    ],
  },
  'four-of-five': {
    servers: { count: 5, quorum: 4, process: () => ({ serve: () => 'here' }) },
    clients: callers(
      clientOf(async (env) => {
        const answers = await Promise.allSettled(env.nodes('server').map((id) => env.call(id, null, soon)))
        if (answers.filter(({ status }) => status === 'rejected').length > 1) throw new Error('too few')
      }),
      { request: ids },
    ),
    checks: [],
  },
  'emitter-and-ticks': {
    servers: services({
      batcher: Batcher,
      archive: (env: Env) => ({ receive: (record: { id: string }) => void ledger(env).serve(record) }),
    }),
    clients: callers('batcher', { request: ids, load: 'peak' }),
    checks: [recordedOnce('ledger', ({ id }) => id)],
  },
}

export default scenario({
  name: 'correct',
  parameters: { system: 'one-store' },
  choices: { system: Object.keys(systems) },
  build: ({ system }) => ({ ...systems[system], faults: nemesis(), duration: seconds(5) }),
})
