import type {
  AgentList,
  CheckStatus,
  DeregisteredNote,
  HealthCheck,
  HealthNote,
  ServiceDefinition,
} from './messages.js'
import {
  healthCheckSettings,
  type RegistryAgentOptions,
  AGENT_RULES,
  registryAgentSettings,
  type RegistryAgentSettings,
} from './options.js'
import { type Env, type ProcessFactory } from 'seedbed'
import { countStart } from 'seedbed/protocols/journal'
import { Context, failure, type Failure, remote, type Remote, Service } from 'seedbed/protocols/service'
import { request } from '../service/remote.js'
import type { RegistryCatalogue } from './catalogue.js'
import { readyFactory } from '../common/ready-factory.js'

/** The state of an instance that is registered with an agent. @internal */
export class InstanceHealth {
  readonly check: Required<HealthCheck>
  /** A new instance starts as critical, so that it gets no calls before a check has passed. */
  status: CheckStatus = 'critical'
  /** The time of the last status change, by the agent's uptime. */
  since: number
  /** The number of good results in a row, or of bad results as a negative number. */
  private streak = 0

  /** @param before - the earlier registration of the same instance; the new one keeps its status */
  constructor(
    readonly definition: ServiceDefinition,
    now: number,
    before?: InstanceHealth,
  ) {
    this.check = healthCheckSettings(definition)
    this.status = before?.status ?? 'critical'
    this.since = before?.since ?? now
  }

  /** Records the result of a check. Returns whether the status has changed. */
  observe(found: CheckStatus, now: number): boolean {
    const { successesBeforePassing, failuresBeforeCritical } = this.check
    const good = found !== 'critical'
    this.streak = good ? Math.max(this.streak, 0) + 1 : Math.min(this.streak, 0) - 1
    const enough = good ? this.streak >= successesBeforePassing : -this.streak >= failuresBeforeCritical
    if (!enough || found === this.status) return false
    this.status = found
    this.since = now
    return true
  }
}

/** The prefix of the timers of checks; the id of the instance follows. */
const CHECK = 'check '

/**
 * Runs on each node, beside the instances of services. It checks them, and keeps the catalogue in line with its own list.
 * @public
 */
export class RegistryAgent extends Service {
  /** The registered instances by id. */
  readonly instances = new Map<string, InstanceHealth>()
  protected readonly catalogue: Remote<RegistryCatalogue>
  private life = 0
  private lists = 0

  constructor(
    env: Env,
    readonly settings: RegistryAgentSettings,
  ) {
    super(env)
    this.catalogue = remote<RegistryCatalogue>(env, settings.catalogue, { timeout: settings.timeout })
  }

  start(): void {
    const { services, reapEvery, renewEvery } = this.settings
    this.life = countStart(this.env.disk)
    for (const definition of services) this.watch(definition)
    for (const definition of this.env.disk.recover<ServiceDefinition>('services')) this.watch(definition)
    this.env.setTimer('reap', reapEvery)
    this.env.setTimer('renew', renewEvery)
    this.env.setTimer('sync', 0)
  }

  async timeout(timer: string): Promise<void> {
    if (timer === 'sync') await this.sync()
    else if (timer === 'renew') await this.renew()
    else if (timer === 'reap') await this.reap()
    else await this.check(timer.slice(CHECK.length))
  }

  // Requests of instances and operators.

  /** Registers an instance. If it is registered already, it gets the new definition and keeps its status. */
  register(definition: ServiceDefinition): void {
    this.watch(definition)
    this.save()
  }

  async deregister({ id }: { readonly id: string }): Promise<Failure | void> {
    if (!this.instances.has(id)) return failure('failed', `${id} is not registered`)
    await this.takeOff(id, 'asked')
  }

  /** Records the status that an instance reports. Fails if the instance is not registered; it must then register again. */
  report({ id, status }: { readonly id: string; readonly status: CheckStatus }): Failure | void {
    const health = this.instances.get(id)
    if (health === undefined) return failure('failed', `${id} is not registered`)
    if (health.check.kind !== 'ttl') return
    this.env.setTimer(CHECK + id, health.check.every)
    this.observe(health, status)
  }

  /** Carries out an operator's `deregister`. */
  async operate(_command: string, { id }: { readonly id: string }): Promise<void> {
    await this.deregister({ id })
  }

  // Checks.

  protected watch(definition: ServiceDefinition): void {
    const { id } = definition
    const now = this.env.uptime()
    const health = new InstanceHealth(definition, now, this.instances.get(id))
    const { kind, every } = health.check
    this.instances.set(id, health)
    this.noteHealth(health)
    // Probes start at random times, so that those of many instances do not arrive together.
    this.env.setTimer(CHECK + id, kind === 'ttl' ? every : every * this.env.random('spread').next())
  }

  protected async check(id: string): Promise<void> {
    const health = this.instances.get(id)!
    const found = health.check.kind === 'ttl' ? 'critical' : await this.probe(health)
    // The instance may have been removed or registered again during the probe.
    if (this.instances.get(id) !== health) return
    this.env.setTimer(CHECK + id, health.check.every)
    this.observe(health, found)
  }

  /** Calls the method `health` of the instance. An instance that wants fewer calls can answer `warning`. */
  protected async probe({ definition, check }: InstanceHealth): Promise<CheckStatus> {
    const background = Context.background(this.env)
    const result = await request(this.env, definition.address, 'health', null, background, check.timeout)
    if (!result.ok) return 'critical'
    return result.value === 'warning' ? 'warning' : 'passing'
  }

  protected observe(health: InstanceHealth, found: CheckStatus): void {
    const now = this.env.uptime()
    if (!health.observe(found, now)) return
    this.noteHealth(health)
    this.syncSoon()
  }

  private noteHealth({
    definition: { id },
    status,
    since,
    check: { deregisterAfter },
  }: InstanceHealth): void {
    this.env.note('health', { id, status, since, deregisterAfter } satisfies HealthNote)
  }

  /** Removes the instances that have been critical for too long. An instance that has crashed cannot deregister itself. */
  protected async reap(): Promise<void> {
    const now = this.env.uptime()
    this.env.setTimer('reap', this.settings.reapEvery)
    for (const [id, { status, since, check }] of [...this.instances])
      if (status === 'critical' && now - since > check.deregisterAfter) await this.takeOff(id, 'critical')
    this.env.note('reaped', { at: now })
  }

  private async takeOff(id: string, why: DeregisteredNote['why']): Promise<void> {
    const after = [this.life, this.lists] as const
    const note: DeregisteredNote = { agent: this.env.id, id, after, why, at: this.env.uptime() }
    this.env.note('deregistered', note)
    await this.remove(id)
  }

  /** Removes an instance from this agent's list. The next sync removes it from the catalogue. */
  protected async remove(id: string): Promise<void> {
    this.instances.delete(id)
    this.env.cancelTimer(CHECK + id)
    this.save()
  }

  private save(): void {
    const definitions = [...this.instances.values()].map(({ definition }) => definition)
    this.env.disk.replace('services', definitions)
    this.env.disk.flush()
    this.syncSoon()
  }

  // Anti-entropy.

  protected syncSoon(): void {
    this.env.setTimer('sync', 0)
  }

  /**
   * Sends the list to the catalogue after each change. It is also sent regularly without a change, because the catalogue may have
   * lost it or have wrong data.
   */
  protected async sync(): Promise<boolean> {
    const { syncEvery, retry } = this.settings
    this.env.setTimer('sync', syncEvery * (1 + this.env.random('sync').next()))
    const ok = await this.tell(this.list())
    if (!ok) this.env.setTimer('sync', this.env.random('retry').between(...retry))
    return ok
  }

  protected async tell(list: AgentList): Promise<boolean> {
    return (await this.catalogue.sync(list, Context.background(this.env))).ok
  }

  protected async renew(): Promise<void> {
    this.env.setTimer('renew', this.settings.renewEvery)
    const renewed = await this.catalogue.renew({ agent: this.env.id }, Context.background(this.env))
    if (!renewed.ok && renewed.code === 'failed') this.syncSoon()
  }

  protected list(): AgentList {
    const instances = [...this.instances.values()].map(({ definition, status }) => {
      const { id, service, address, weight = 1 } = definition
      return { id, service, address, weight, agent: this.env.id, status }
    })
    return { agent: this.env.id, version: [this.life, ++this.lists], instances }
  }
}

/**
 * Makes the agent of a node.
 *
 * @throws RangeError when the options make no sense
 *
 * @example
 * ```ts
 * import { registryAgent } from 'seedbed/protocols/registry'
 * const agent = registryAgent({
 *   services: [{ id: 'web-1', service: 'web', address: 'web-1', check: { kind: 'probe' } }],
 * })
 * ```
 * @public
 */
export const registryAgent = readyFactory(
  'registryAgent',
  (options: RegistryAgentOptions = {}, agent: typeof RegistryAgent = RegistryAgent): ProcessFactory => {
    const settings = registryAgentSettings(options)
    return (env: Env) => new agent(env, settings)
  },
  { options: AGENT_RULES },
)
