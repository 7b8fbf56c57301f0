import { type Env, type NodeId, type ProcessFactory } from 'seedbed'
import { countStart } from 'seedbed/protocols/journal'
import { failure, Service, type Context, type Failure } from 'seedbed/protocols/service'
import type {
  AgentList,
  DeregisteredNote,
  HealthAnswer,
  HealthQuery,
  NameAnswer,
  ServiceInstance,
} from './messages.js'
import {
  CATALOGUE_RULES,
  registryCatalogueSettings,
  type RegistryCatalogueOptions,
  type RegistryCatalogueSettings,
} from './options.js'
import { readyFactory } from '../common/ready-factory.js'

interface Snapshot {
  readonly index: number
  readonly agents: readonly AgentList[]
}

/** A query that waits for an index above its own. */
interface WaitingQuery {
  readonly index: number
  wake(): void
}

/**
 * Combines the lists of all agents. It answers queries that wait for a change, and answers names like a DNS server. The agents
 * own the data: anything that the catalogue loses in a crash returns with their next sync.
 * @public
 */
export class RegistryCatalogue extends Service {
  /** Grows with each change. After a crash it continues from the last snapshot. */
  index = 1
  /** The last list of each agent. */
  readonly agents = new Map<NodeId, AgentList>()
  /** The time of each agent's last renewal, by the uptime of this process. */
  protected readonly renewals = new Map<NodeId, number>()
  private readonly waiting = new Set<WaitingQuery>()
  /** The answers of `healthy` since the last change. */
  private readonly found = new Map<string, readonly ServiceInstance[]>()
  private life = 0
  private answers = 0
  private saved = 0

  constructor(
    env: Env,
    readonly settings: RegistryCatalogueSettings,
  ) {
    super(env)
  }

  start(): void {
    this.life = countStart(this.env.disk)
    const [snapshot] = this.env.disk.recover<Snapshot>('snapshot')
    if (snapshot !== undefined) this.restore(snapshot)
    this.env.setTimer('evict', this.settings.evictEvery)
    this.env.setTimer('snapshot', this.settings.snapshotEvery)
  }

  /** Is async, because a change wakes waiting queries. */
  async timeout(timer: string): Promise<void> {
    const { evictEvery, snapshotEvery } = this.settings
    this.env.setTimer(timer, timer === 'evict' ? evictEvery : snapshotEvery)
    if (timer === 'evict') this.evictExpired()
    else this.save()
  }

  // Agents.

  /** Replaces the list of an agent. */
  async sync(list: AgentList): Promise<void> {
    const { agent, instances } = list
    const known = this.agents.get(agent)
    if (known !== undefined && isOlder(list, known)) return
    this.renewLease(agent)
    this.agents.set(agent, list)
    if (JSON.stringify(known?.instances) !== JSON.stringify(instances)) this.change()
  }

  /** Renews the lease of an agent. Fails if the agent is not listed; it must then sync at once. */
  renew({ agent }: { readonly agent: NodeId }): Failure | void {
    if (!this.agents.has(agent)) return failure('failed', 'the agent is not listed')
    this.renewLease(agent)
  }

  protected renewLease(agent: NodeId): void {
    this.renewals.set(agent, this.env.uptime())
    this.env.note('renewed', { agent, at: this.env.uptime() })
  }

  protected evictExpired(): void {
    const now = this.env.uptime()
    const expired = [...this.renewals].filter(([, at]) => now - at > this.settings.lease)
    const preserves = expired.length > 0 && this.isCutOff(this.agents.size - expired.length)
    if (!preserves) for (const [agent] of expired) this.evict(agent)
    this.env.note('evicted', { at: now, preserves })
  }

  /** Returns whether so many agents are silent that this node's own network is the likely cause. */
  protected isCutOff(alive: number): boolean {
    return alive / this.expectedAgents() < this.settings.preserveBelow
  }

  protected expectedAgents(): number {
    return this.agents.size
  }

  protected evict(agent: NodeId): void {
    this.agents.delete(agent)
    this.renewals.delete(agent)
    this.change()
  }

  // Watches.

  /** Answers a query. If the caller knows the current index, it waits for a change. The answer may be the same as before. */
  async health({ service, index, wait }: HealthQuery, context: Context): Promise<HealthAnswer> {
    if (index > 0 && this.index <= index) await this.changeAfter(index, wait, context)
    return { index: this.index, instances: this.healthy(service) }
  }

  /** Returns the instances of a service that are not critical. */
  healthy(service: string): readonly ServiceInstance[] {
    const found =
      this.found.get(service) ??
      [...this.agents.values()]
        .flatMap(({ instances }) => instances)
        .filter((instance) => instance.service === service && instance.status !== 'critical')
        .sort((one, other) => (one.id < other.id ? -1 : 1))
    this.found.set(service, found)
    return found
  }

  protected async changeAfter(index: number, wait: number, context: Context): Promise<void> {
    let query!: WaitingQuery
    const change = new Promise<void>((wake) => this.waiting.add((query = { index, wake })))
    // The random extra time, up to a sixteenth, prevents queries that began together from ending together.
    await Promise.race([change, context.sleep(wait * (1 + this.env.random('wait').next() / 16))])
    this.waiting.delete(query)
  }

  protected change(): void {
    this.index++
    this.found.clear()
    for (const query of this.waiting) if (query.index < this.index) query.wake()
  }

  // DNS.

  /** Returns the instances in random order, so that callers who use the first one spread over all. */
  resolve({ name }: { readonly name: string }): NameAnswer {
    const { ttl, negativeTtl } = this.settings
    const instances = this.env.random('order').shuffle(this.healthy(name))
    const answer = `${this.life}.${++this.answers}`
    return { answer, instances, ttl: instances.length > 0 ? ttl : negativeTtl }
  }

  // Snapshots.

  protected save(): void {
    if (this.saved === this.index) return
    const snapshot: Snapshot = { index: this.index, agents: [...this.agents.values()] }
    this.env.disk.replace('snapshot', [snapshot])
    this.env.disk.flush()
    this.saved = this.index
  }

  protected restore({ index, agents }: Snapshot): void {
    this.index = this.saved = index
    for (const list of agents) {
      this.agents.set(list.agent, list)
      this.renewLease(list.agent)
    }
  }

  // Operators.

  /**
   * Carries out an operator's `deregister`, which removes an instance from this list only. If its agent runs, the next sync
   * brings the instance back.
   */
  async operate(
    _command: string,
    { agent, id }: { readonly agent: NodeId; readonly id: string },
  ): Promise<void> {
    const list = this.agents.get(agent)
    if (list === undefined) return
    this.agents.set(agent, { ...list, instances: list.instances.filter((instance) => instance.id !== id) })
    const at = this.env.uptime()
    this.env.note('deregistered', {
      agent,
      id,
      after: list.version,
      why: 'asked',
      at,
    } satisfies DeregisteredNote)
    this.change()
  }
}

const isOlder = ({ version: [life, number] }: AgentList, { version: known }: AgentList): boolean =>
  life < known[0] || (life === known[0] && number < known[1])

/**
 * Makes the catalogue of a registry.
 *
 * @throws RangeError when the options make no sense
 *
 * @example
 * ```ts
 * import { registryCatalogue } from 'seedbed/protocols/registry'
 * const catalogue = registryCatalogue({ ttl: 300 })
 * ```
 * @public
 */
export const registryCatalogue = readyFactory(
  'registryCatalogue',
  (
    options: RegistryCatalogueOptions = {},
    catalogue: typeof RegistryCatalogue = RegistryCatalogue,
  ): ProcessFactory => {
    const settings = registryCatalogueSettings(options)
    return (env: Env) => new catalogue(env, settings)
  },
  { options: CATALOGUE_RULES },
)
