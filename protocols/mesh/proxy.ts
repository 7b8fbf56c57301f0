import { type Env, type NodeId, type Process, type ProcessFactory } from 'seedbed'
import { ask } from '../service/remote.js'
import type { Cluster, ConfigUpdate, MeshConfig, Subscribe, WebAnswer, WebRequest } from './config.js'
import type { HostRequest } from './host.js'
import { readyFactory } from '../common/ready-factory.js'

/** The time between two subscriptions, ms. */
const SUBSCRIBE = 1_000

/** How long a new or changed cluster waits for its endpoints, ms (`initial_fetch_timeout` in Envoy). */
const INITIAL_FETCH = 15_000

/** A cluster with its endpoints. */
interface ActiveCluster {
  readonly cluster: Cluster
  readonly hosts: readonly NodeId[]
}

/** Sends requests to the hosts of an application, as its present configuration says. A part of it may be new while others are old. @public */
export class MeshProxy implements Process<WebRequest | ConfigUpdate> {
  private readonly connection: string
  private last = 0
  private readonly active = new Map<string, ActiveCluster>()
  /** Clusters that wait for their endpoints. Until then, their previous versions are used. */
  private readonly warming = new Map<string, Cluster>()
  private listeners: MeshConfig['listeners'] = {}
  private routes: MeshConfig['routes'] = {}

  constructor(protected readonly env: Env) {
    this.connection = `${env.id}/${env.random('connection').int(0, 1e9)}`
  }

  start(): void {
    const subscribe: Subscribe = { type: 'subscribe', connection: this.connection }
    this.env.send('control', subscribe)
    this.env.setTimer('subscribe', SUBSCRIBE)
  }

  timeout(timer: string): void {
    const [job, name] = timer.split(' ')
    if (job === 'subscribe') return this.start()
    const cluster = this.warming.get(name)
    if (cluster !== undefined) this.activate(cluster, [])
  }

  serve(request: WebRequest | ConfigUpdate): boolean | Promise<WebAnswer> {
    return request.type === 'get' ? this.forward(request) : this.configure(request)
  }

  // Requests.

  private async forward({ port }: WebRequest): Promise<WebAnswer> {
    const route = this.routes[this.listeners[port]]
    // A new listener waits for its route.
    if (route === undefined) return { status: 'refused' }
    const name = this.choose(route)
    const found = this.active.get(name)
    if (found === undefined) return { status: 503, reason: `there is no cluster ${name}` }
    if (found.hosts.length === 0) return { status: 503, reason: `the cluster ${name} has no hosts` }
    const host = this.env.random('host').pick(found.hosts)
    const request: HostRequest = { type: 'request', version: name }
    const answer = await ask<WebAnswer>(this.env, host, request, found.cluster.timeout)
    return answer ?? { status: 504, reason: `${host} did not answer` }
  }

  /** Chooses a cluster by the weights. */
  protected choose(route: MeshConfig['routes'][string]): string {
    let drawn = this.env.random('route').between(0, 100)
    return route.find(({ percent }) => (drawn -= percent) < 0)?.cluster ?? route[0].cluster
  }

  // Configuration.

  /** Applies an update. Returns false if it belongs to another connection or came too late. */
  private configure({ connection, number, config }: ConfigUpdate): boolean {
    if (!this.isOwn(connection) || this.isLate(number)) return false
    this.last = number
    if (config.clusters) this.changeClusters(config.clusters)
    for (const [name, hosts] of Object.entries(config.endpoints ?? {})) {
      const cluster = this.warming.get(name) ?? this.active.get(name)?.cluster
      if (cluster !== undefined) this.activate(cluster, hosts)
    }
    this.listeners = config.listeners ?? this.listeners
    this.routes = config.routes ?? this.routes
    return true
  }

  protected isOwn(connection: string): boolean {
    return connection === this.connection
  }

  protected isLate(number: number): boolean {
    return number <= this.last
  }

  private changeClusters(clusters: readonly Cluster[]): void {
    const names = clusters.map(({ name }) => name)
    for (const known of [this.active, this.warming])
      for (const name of known.keys()) if (!names.includes(name)) known.delete(name)
    for (const cluster of clusters) {
      this.warming.delete(cluster.name)
      if (this.active.get(cluster.name)?.cluster.timeout === cluster.timeout) continue
      this.warming.set(cluster.name, cluster)
      this.env.setTimer(`warm ${cluster.name}`, INITIAL_FETCH)
    }
  }

  private activate(cluster: Cluster, hosts: readonly NodeId[]): void {
    this.env.cancelTimer(`warm ${cluster.name}`)
    this.warming.delete(cluster.name)
    this.active.set(cluster.name, { cluster, hosts })
  }
}

/** Makes a proxy that gets its configuration from the node `control`. @public */
export const meshProxy = readyFactory(
  'meshProxy',
  (_options: object = {}, proxy: typeof MeshProxy = MeshProxy): ProcessFactory =>
    (env: Env) =>
      new proxy(env),
  { options: {} },
)
