/** Decides during a run when clients send their requests. The chosen times are saved in the result's plan, so that it replays the same run. */
import type { FaultTrigger } from '../../engine/faults/live/fault-triggers.js'
import type { Adversary } from '../../engine/faults/live/adversary.js'
import { getClusterMetadata } from '../../engine/kernel/member-state.js'
import { drawSubset } from '../../engine/faults/live/run-context.js'
import type { Micros, NodeId, RandomStream } from '../../engine/kernel/index.js'
import { toMicros, toMillis } from '../../engine/kernel/time.js'
import type { World } from '../../engine/kernel/world.js'
import type { ClientDriver } from './client-driver.js'
import type { PlannedOperation } from './pending-operations.js'
import { getRequestSignature, type RequestPoolOptions, collectPrimitives } from './trial-profile.js'
import { type DirectedClients, type Response, Takeovers } from './takeovers.js'

type RequestPreference = 'read' | 'write' | 'any'

/** The kinds of background requests that clients may send. The mode is redrawn after 1 to 4 failure-detection timeouts. */
const CLIENT_MODES: readonly (RequestPreference | 'nothing')[] = ['nothing', 'read', 'write', 'any']

/** The fraction of runs without background requests. Clients then send only probes: one write, followed by reads from different servers. */
const PROBES_ONLY_PROBABILITY = 0.5

/**
 * The probability that the write after a role change goes to the server whose role changed. Otherwise it goes to the client's current
 * server, often the former leader.
 */
const TARGETED_PROBE_PROBABILITY = 0.6

/**
 * The maximum time between two probes (a write followed by reads), in multiples of the servers' failure-detection timeout. The gap is long
 * enough for that timeout to expire while no client writes.
 */
export const PROBE_INTERVAL_IN_TIMEOUTS = 2.5

/** The number of upcoming requests from which a client chooses. The client skips the requests before the chosen one. */
const REQUEST_LOOKAHEAD = 6

interface PooledRequest {
  readonly input: unknown
  readonly values: readonly unknown[]
  readonly reads: boolean
}

interface LiveClient {
  readonly id: NodeId
  readonly driver: ClientDriver
  /** The requests that the client has neither sent nor skipped. */
  readonly requests: PooledRequest[]
  /** The reads that the workload generated more than once for this client. They contain no unique id, so they may be sent at any time. */
  readonly repeatable: readonly PooledRequest[]
}

/**
 * Schedules client requests during a run. Clients stay silent, only read, or only write. After a server changes its role, they *probe*: one client
 * writes to that server, and then each client reads from a different server.
 */
export class LiveClients {
  /** The operations for the result's plan: those whose times were fixed in advance, and those that this class has sent so far. */
  readonly operations: PlannedOperation[]
  private readonly supplied: readonly PlannedOperation[]
  private readonly clients: ReadonlyMap<NodeId, LiveClient>
  private readonly random: RandomStream
  /** The clients whose write is in progress and will be followed by reads, each with the server that it writes to. */
  private readonly writers = new Map<LiveClient, NodeId | undefined>()
  /** The clients whose response `Takeovers` awaits. */
  private readonly awaited = new Map<LiveClient, ((response: Response) => void) | undefined>()
  /** The values of the last write, such as its key. Reads with the same values are preferred. */
  private focus: readonly unknown[] = []
  /** The end of the cooldown during which another leader change, or another restart, triggers no new client requests. */
  private readonly resting = new Map<FaultTrigger['cause'], number>()
  private lastId: number
  private left: number
  private origin: Micros = Infinity
  private lastProbe = -Infinity
  private habit: (typeof CLIENT_MODES)[number] = 'nothing'

  constructor(
    private readonly supply: RequestPoolOptions,
    operations: readonly PlannedOperation[],
    private readonly world: World,
    drivers: ReadonlyMap<NodeId, ClientDriver>,
    private readonly context: Adversary,
    /** The time during which clients send requests, ms. */
    private readonly duration: number,
  ) {
    this.random = world.streams.get('plan/clients')
    this.operations = operations.filter(({ at }) => at < supply.from)
    this.supplied = operations.filter(({ at }) => at >= supply.from)
    this.left = this.supplied.length
    this.lastId = this.operations.reduce((most, { id }) => Math.max(most, id), 0)
    const byClient = new Map([...drivers.keys()].map((id) => [id, [] as PooledRequest[]]))
    for (const { client, input } of this.supplied) byClient.get(client)!.push(classifyRequest(input, supply))
    this.clients = new Map(
      [...byClient].map(([id, requests]) => [
        id,
        { id, driver: drivers.get(id)!, requests, repeatable: findRepeatedReads(requests) },
      ]),
    )
  }

  /** Starts the clients. Plan times are relative to `origin`. @param ofStory - the operations that the test script has already sent */
  beginAt(origin: Micros, ofStory: readonly { readonly input: unknown }[]): void {
    const { random, supply } = this
    this.origin = origin
    for (const client of this.clients.values()) client.driver.whenIdle(() => this.ended(client))
    if (supply.hasTakeovers) return this.at(supply.from, () => this.startTakeovers())
    const afterStart = random.chance(0.5)
    this.context.onMoment((moment) => {
      const counts = isLeaderChange(moment) || (afterStart && moment.cause === 'start')
      if (counts && this.now >= supply.from) this.probeSoon(moment)
    })
    // Read first: a write could hide corruption that earlier operations have caused.
    const earlier = [...ofStory, ...this.operations]
    this.focus = collectPrimitives(earlier.map(({ input }) => input))
    if (earlier.length > 0) this.at(supply.from, () => this.readAll(undefined))
    this.at(supply.from + (earlier.length > 0 ? 4 * supply.roundTrip : 0), () => this.probeRegularly())
    if (supply.onlyProbes ?? random.chance(PROBES_ONLY_PROBABILITY)) return
    const habits = drawSubset(random, CLIENT_MODES)
    this.at(supply.from, () => this.changeHabit(habits))
    for (const { at, client } of this.supplied)
      this.at(at, () => {
        if (this.habit !== 'nothing') this.send(this.clients.get(client)!, this.habit)
      })
  }

  private get now(): number {
    return toMillis(this.world.now - this.origin)
  }

  private at(ms: number, act: () => void): void {
    if (ms < this.duration) this.world.schedule(Math.max(this.world.now, this.origin + toMicros(ms)), act)
  }

  private startTakeovers(): void {
    const { world, context } = this
    const members = getClusterMetadata(world.nodes[0].factory)?.members
    const clients = [...this.clients.values()]
    const directed: DirectedClients = {
      listServers: () => [...new Set(clients.flatMap(({ driver }) => driver.servers))],
      countIdle: () => clients.filter(({ driver }) => driver.isIdle).length,
      after: (ms, act) => this.at(this.now + ms, act),
      ask: (kind, server, ended, avoided) => {
        // A client that chooses for itself usually stays with its last server.
        const rank = (one: LiveClient): number =>
          Number(this.findContact(one) === avoided) - Number(this.findContact(one) === server)
        const sorted = this.random.shuffle(clients).sort((a, b) => rank(a) - rank(b))
        const client = sorted.find((one) => this.send(one, kind, server))
        if (client !== undefined) this.awaited.set(client, ended)
        return client !== undefined
      },
    }
    const candidates = context.scope.servers.filter((id) => members?.includes(id) ?? true)
    new Takeovers(context, directed, this.supply, candidates).step()
  }

  private findContact({ id }: LiveClient): NodeId | undefined {
    return this.world.nodeIds[this.world.nodeNamed(id).contacted]
  }

  private changeHabit(habits: typeof CLIENT_MODES): void {
    this.habit = this.random.pick(habits)
    this.at(this.now + this.supply.timeout * this.random.between(1, 4), () => this.changeHabit(habits))
  }

  private probeRegularly(): void {
    const period = PROBE_INTERVAL_IN_TIMEOUTS * this.supply.timeout
    if (this.now >= this.lastProbe + period - 1) this.probe(undefined)
    this.at(this.lastProbe + period, () => this.probeRegularly())
  }

  /**
   * Schedules a probe (a write followed by reads) about one round trip from now, when a new leader is ready to serve. Replicating the write
   * can itself look like a leader change, so a cooldown keeps it from triggering the next probe.
   */
  private probeSoon({ node: server, cause }: FaultTrigger): void {
    const { timeout, roundTrip } = this.supply
    if (this.now < (this.resting.get(cause) ?? 0)) return
    this.resting.set(cause, this.now + Math.min(timeout / 2, 6 * roundTrip))
    this.at(this.now + roundTrip * this.random.between(0.5, 2), () =>
      this.probe(this.random.chance(TARGETED_PROBE_PROBABILITY) ? server : undefined),
    )
  }

  private probe(server: NodeId | undefined): void {
    this.lastProbe = this.now
    const idle = this.random.shuffle([...this.clients.values()].filter(({ driver }) => driver.isIdle))
    // Prefer a client that last contacted this server, because a user-defined client cannot be told which server to use.
    const asksThere = (one: LiveClient): boolean => this.findContact(one) === server
    const writer = [...idle.filter(asksThere), ...idle].find((one) => this.send(one, 'write', server))
    if (writer === undefined) this.readAll(server)
    else this.writers.set(writer, server)
  }

  private ended(client: LiveClient): void {
    const ended = this.awaited.get(client)
    if (this.awaited.delete(client))
      ended?.({ isOk: client.driver.outcome === 'ok', server: this.findContact(client) })
    const server = this.writers.get(client)
    if (this.writers.delete(client)) this.readAll(server)
  }

  /**
   * Makes each idle client read from a different server.
   * @param written - the server that received the write; it is asked last, because it is the least likely to be stale
   */
  private readAll(written: NodeId | undefined): void {
    const servers = this.random.shuffle(this.world.nodesOf('server').filter((id) => id !== written))
    for (const client of this.clients.values())
      if (this.send(client, 'read', servers.at(-1) ?? written)) servers.pop()
  }

  /** Sends a request of the wanted kind if the client is idle and has one left. Returns whether it did. */
  private send(client: LiveClient, wanted: RequestPreference, server?: NodeId): boolean {
    const at = toMillis(this.world.now - this.origin + 1)
    if (this.left === 0 || !client.driver.isIdle || at >= this.duration) return false
    const chosen = this.choose(client, wanted)
    if (chosen === undefined) return false
    const { input, reads, values } = chosen
    if (!reads) this.focus = values
    const { driver } = client
    const canAsk = (id: NodeId): boolean =>
      this.supply.hasTakeovers ? driver.servers.includes(id) : driver.canAsk(id)
    const aim = server !== undefined && canAsk(server) && { server }
    const operation = { id: ++this.lastId, client: client.id, at, input, ...aim }
    this.left--
    this.operations.push(operation)
    client.driver.add({ ...operation, at: toMillis(this.world.now + 1) })
    return true
  }

  /** Takes the next write, or the read that shares the most values with the last write. Requests keep their order. */
  private choose({ requests, repeatable }: LiveClient, wanted: RequestPreference): PooledRequest | undefined {
    const { read, areIndependent } = this.supply
    if (wanted === 'any' || read === undefined || !areIndependent) return requests.shift()
    // An old leader may have cached only the keys that it has served, so a takeover writes these keys.
    const keepsFocus = wanted === 'read' || this.supply.hasTakeovers === true
    const free = wanted === 'read' ? repeatable : []
    const choices = [...free, ...requests.slice(0, REQUEST_LOOKAHEAD)]
    const scores = choices.map(({ reads, values }) =>
      reads === (wanted === 'read')
        ? values.filter((value) => keepsFocus && this.focus.includes(value)).length
        : -1,
    )
    const best = scores.indexOf(Math.max(0, ...scores))
    requests.splice(0, best + 1 - free.length)
    return choices[best]
  }
}

/** Detects a leader change: a server that responds to a message with a new broadcast has usually won an election. */
const isLeaderChange = ({ isNew, cause, receivers }: FaultTrigger): boolean =>
  isNew && cause === 'message' && receivers.length > 1

const classifyRequest = (input: unknown, { read }: RequestPoolOptions): PooledRequest => ({
  input,
  values: collectPrimitives(input),
  reads: read !== undefined && getRequestSignature(input) === read,
})

function findRepeatedReads(requests: readonly PooledRequest[]): PooledRequest[] {
  const seen = new Set<string>()
  const repeated = new Map<string, PooledRequest>()
  for (const request of requests.filter(({ reads }) => reads)) {
    const text = request.values.map(String).join('\n')
    if (seen.has(text)) repeated.set(text, request)
    seen.add(text)
  }
  return [...repeated.values()]
}
