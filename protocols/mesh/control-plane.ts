import { type Env, type NodeId, type Process, type ProcessFactory } from 'seedbed'
import { countStart, Journal } from 'seedbed/protocols/journal'
import { ask } from '../service/remote.js'
import type { ConfigPart, ConfigUpdate, MeshConfig, Subscribe, Weight } from './config.js'
import type { RunVersions } from './host.js'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'

/** The state of the application: its versions, and the progress of a rollout. @internal */
export interface RolloutState {
  /** The version that gets all requests when there is no rollout. */
  readonly stable: string
  /** The version of the last rollout. */
  readonly latest: string
  /** The share of the requests that the latest version gets, in percent. */
  readonly percent: number
  /** The next shares of the latest version. */
  readonly steps: readonly number[]
  /** Whether users have aborted the rollout. */
  readonly aborted: boolean
  /** The versions that may run on hosts. */
  readonly running: readonly string[]
  /** The timeout of requests, ms. */
  readonly timeout: number
}

/** A command of users. @internal */
export type MeshCommand =
  | { readonly type: 'release'; readonly version: string; readonly steps: readonly number[] }
  | { readonly type: 'abort' }
  | { readonly type: 'tune'; readonly timeout: number }

/** Options of `controlPlane`. @public */
export interface ControlPlaneOptions {
  readonly proxies: readonly NodeId[]
  readonly hosts: readonly NodeId[]
}

/** The time between two steps of a rollout, ms. */
const STEP = 1_000

/** How long old versions finish their last requests, ms. It must be longer than the timeout of a request. */
const DRAIN = 1_000

/** The timeout of an update of a proxy, and of a host, ms. */
const TIMEOUTS = { proxy: 200, host: 1_000 }

/** Rolls out new versions of an application, and tells proxies which versions get how many requests. @public */
export class ControlPlane implements Process<Subscribe | MeshCommand> {
  protected state: RolloutState = {
    stable: 'v1',
    latest: 'v1',
    percent: 100,
    steps: [],
    aborted: false,
    running: [],
    timeout: 200,
  }
  private readonly log: Journal<Partial<RolloutState>>
  /** The configuration that each connected proxy has. */
  protected readonly connections = new Map<
    NodeId,
    { readonly connection: string; config: Partial<MeshConfig> }
  >()
  /** The versions that all hosts are known to run. */
  private hosted = ''
  private number = 0

  constructor(
    protected readonly env: Env,
    protected readonly options: ControlPlaneOptions,
  ) {
    this.log = new Journal(env.disk, 'rollout', (change) => (this.state = { ...this.state, ...change }))
  }

  async start(): Promise<void> {
    this.log.open()
    // Later numbers are higher, also after a restart.
    this.number = 1e6 * countStart(this.env.disk)
    for (;;) {
      await this.reconcile()
      await this.env.sleep(100)
    }
  }

  receive({ connection }: Subscribe, proxy: NodeId): void {
    if (this.connections.get(proxy)?.connection === connection) return
    this.connections.set(proxy, { connection, config: {} })
  }

  /** Carries out a command of users. Returns false for a release during a rollout, or of a version that still runs. */
  serve(command: MeshCommand): boolean {
    const { stable, latest, running } = this.state
    if (command.type === 'abort') this.log.commit({ aborted: true })
    else if (command.type === 'tune') this.log.commit({ timeout: command.timeout })
    else if (stable === latest && !running.includes(command.version)) {
      const [percent, ...steps] = command.steps
      this.log.commit({ latest: command.version, percent, steps, aborted: false })
    } else return false
    return true
  }

  // Rollouts.

  /** Compares the state with hosts and proxies, and makes one step. */
  private async reconcile(): Promise<void> {
    const needed = this.neededVersions()
    const all = [...new Set([...this.state.running, ...needed])]
    if (all.length > this.state.running.length) this.log.commit({ running: all })
    // Users may change the state during this step. Its routes must still fit its versions.
    const { state } = this
    const route = this.weights()
    if (!(await this.runOnHosts(all)) || !(await this.publish(all, route))) return
    if (all.length > needed.length) await this.retire(needed, route)
    else if (this.state === state) await this.advance()
  }

  /** Returns the versions that need hosts: no version may lose them while it gets requests. */
  protected neededVersions(): readonly string[] {
    const { stable, latest, aborted } = this.state
    return aborted || latest === stable ? [stable] : [stable, latest]
  }

  /** Removes the other versions from the proxies, and then from the hosts. */
  private async retire(needed: readonly string[], route: readonly Weight[]): Promise<void> {
    if (!(await this.publish(needed, route))) return
    await this.drain()
    if (await this.runOnHosts(needed)) this.log.commit({ running: needed })
  }

  /** Waits for the requests that proxies have sent by the old routes. */
  protected drain(): Promise<void> {
    return this.env.sleep(DRAIN)
  }

  /** Begins the next step. All proxies have applied the last one. */
  private async advance(): Promise<void> {
    const { latest, stable } = this.state
    if (latest !== stable) await this.env.sleep(STEP)
    const {
      aborted,
      steps: [percent, ...steps],
    } = this.state
    if (aborted) this.log.commit({ latest: stable, aborted: false, percent: 100, steps: [] })
    else if (percent !== undefined) this.log.commit({ percent, steps })
    else if (latest !== stable) this.log.commit({ stable: latest })
  }

  private async runOnHosts(versions: readonly string[]): Promise<boolean> {
    const wanted = versions.join()
    if (this.hosted === wanted) return true
    const run: RunVersions = { type: 'run', number: ++this.number, versions }
    const { hosts } = this.options
    const done = await Promise.all(hosts.map((host) => ask<true>(this.env, host, run, TIMEOUTS.host)))
    if (!done.every(Boolean)) return false
    this.hosted = wanted
    return true
  }

  // Configuration.

  /** Brings all proxies to the configuration with these versions. Returns false if one of them does not answer. */
  private async publish(versions: readonly string[], route: readonly Weight[]): Promise<boolean> {
    const config = this.configOf(versions, route)
    const done = await Promise.all(this.options.proxies.map((proxy) => this.update(proxy, config)))
    return this.isPublished(done)
  }

  /** Returns whether enough proxies have the configuration. A proxy that is cut off still sends requests by its old routes. */
  protected isPublished(done: readonly boolean[]): boolean {
    return done.every(Boolean)
  }

  private configOf(versions: readonly string[], route: readonly Weight[]): MeshConfig {
    const { timeout } = this.state
    return {
      clusters: versions.map((name) => ({ name, timeout })),
      endpoints: Object.fromEntries(versions.map((name) => [name, this.options.hosts])),
      listeners: { web: 'web' },
      routes: { web: route },
    }
  }

  protected weights(): readonly Weight[] {
    const { stable, latest, percent, aborted } = this.state
    if (aborted || latest === stable) return [{ cluster: stable, percent: 100 }]
    return [
      { cluster: latest, percent },
      { cluster: stable, percent: 100 - percent },
    ].filter((weight) => weight.percent > 0)
  }

  /** Sends the parts that have changed, one after the other. */
  private async update(proxy: NodeId, config: MeshConfig): Promise<boolean> {
    const known = this.connections.get(proxy)
    if (known === undefined) return false
    for (const part of this.order()) {
      if (!this.isNeeded(part, known.config, config)) continue
      const update: ConfigUpdate = {
        type: 'configure',
        connection: known.connection,
        number: ++this.number,
        config: { [part]: config[part] },
      }
      if (!(await ask<boolean>(this.env, proxy, update, TIMEOUTS.proxy))) {
        known.config = this.afterSilence(known.config)
        return false
      }
    }
    known.config = config
    return true
  }

  /** Returns what a proxy is known to have after an update without an answer: nothing, because it may have applied the update. */
  protected afterSilence(_before: Partial<MeshConfig>): Partial<MeshConfig> {
    return {}
  }

  /** Returns the order in which each part refers only to parts that the proxy already has. */
  protected order(): readonly ConfigPart[] {
    return ['clusters', 'endpoints', 'listeners', 'routes']
  }

  /** Returns whether a proxy needs a part. It waits for the endpoints of a changed cluster, even if they are the same as before. */
  protected isNeeded(part: ConfigPart, before: Partial<MeshConfig>, config: MeshConfig): boolean {
    return differs(part, before, config) || (part === 'endpoints' && differs('clusters', before, config))
  }
}

/** Returns whether a part of two configurations differs. */
export const differs = (part: ConfigPart, before: Partial<MeshConfig>, config: MeshConfig): boolean =>
  JSON.stringify(before[part]) !== JSON.stringify(config[part])

/**
 * Makes the control plane of a mesh.
 *
 * @example
 * ```ts
 * import { controlPlane } from 'seedbed/protocols/mesh'
 * const control = controlPlane({ proxies: ['proxy-1'], hosts: ['host-1', 'host-2'] })
 * ```
 * @public
 */
export const controlPlane = readyFactory(
  'controlPlane',
  (options: ControlPlaneOptions, plane: typeof ControlPlane = ControlPlane): ProcessFactory =>
    (env: Env) =>
      new plane(env, options),
  {
    options: { proxies: rule.required(rule.array), hosts: rule.required(rule.array) },
    usual: { proxies: ['proxy-1', 'proxy-2'], hosts: ['host-1', 'host-2'] },
  },
)
