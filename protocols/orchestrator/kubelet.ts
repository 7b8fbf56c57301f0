import type { Env, NodeId, ProcessFactory } from 'seedbed'
import { ask } from '../service/remote.js'
import { timeOrInfinity } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'
import { FOLLOWER_RULES, Follower, type FollowerOptions } from './controller.js'
import type { ObjectOf } from './objects.js'

type Pod = ObjectOf<'Pod'>

/** Options of a kubelet, in addition to those of its informer. Times are in ms. @public */
export interface KubeletOptions extends FollowerOptions {
  /** How long a pod still works after its deletion, before it gets SIGTERM: `sleep` in its preStop hook. Default: 5 s. */
  readonly preStop?: number
  /** A database that requests to pods read from. Default: none. */
  readonly database?: NodeId
  /** The number of pods that it can run, including those that are ending. It rejects others. Default: no limit. */
  readonly capacity?: number
  /** The node with the volumes of stateful sets. Default: `storage`. */
  readonly storage?: NodeId
}

/** A request of a client to a pod. @internal */
export interface PodRequest {
  readonly uid: string
}

/** The answer of a pod, or of its machine if the pod does not run. A revision with a mistake may fail. @internal */
export type PodAnswer =
  | { readonly revision: string; readonly row: unknown }
  | { readonly refused: true }
  | { readonly failed: true }

/** A write to a volume. @internal */
export interface VolumeWrite {
  readonly volume: string
  /** The uid of the pod that writes. */
  readonly by: string
}

/** The times of kubelets, ms (core/v1/defaults.go; node leases). @internal */
export const kubeletTimes = {
  renewal: 10_000,
  probe: 10_000,
  probeTimeout: 1_000,
  /** How long a pod takes to start. Kubernetes has no such time. */
  startup: 2_000,
  /** The time from a deletion to SIGKILL, with the extra time for preStop. */
  grace: 32_000,
  /** The time between two writes of a stateful pod. */
  write: 5_000,
} as const

/** The number of failed probes after which a pod is no longer ready. */
const FAILURES = 3

/** The results of the probes of a `flaky` pod, which repeat. */
const FLAKY_PROBES = [true, false, false, true, false, false, false]

/** A running pod. */
interface Container {
  readonly pod: Pod
  isStarted: boolean
  isStopping: boolean
  ready: boolean
  probes: number
  failures: number
}

/** Runs the pods of a machine, reports whether they are ready, and confirms their deletion when they have stopped. @public */
export class Kubelet extends Follower {
  private readonly containers = new Map<string, Container>()
  private lease: ObjectOf<'Lease'> | undefined

  constructor(
    env: Env,
    protected readonly options: KubeletOptions,
  ) {
    super(env, ['Pod'], options)
  }

  override async start(): Promise<void> {
    this.env.setTimer('renew', 0)
    await super.start()
  }

  protected async sync(): Promise<void> {
    const pods = this.objects.all('Pod').filter(({ node }) => node === this.env.id)
    this.stopOthers(pods)
    for (const pod of pods) await this.reconcile(pod)
  }

  /** Stops pods whose objects somebody has removed by force. */
  protected stopOthers(pods: readonly Pod[]): void {
    for (const uid of this.containers.keys())
      if (!pods.some((pod) => pod.uid === uid)) this.containers.delete(uid)
  }

  private async reconcile(pod: Pod): Promise<void> {
    const { kind, name, uid, deleting } = pod
    const container = this.containers.get(uid)
    const isFull = this.containers.size >= (this.options.capacity ?? Infinity)
    if (container === undefined && (deleting || isFull)) await this.api.remove({ kind, name, uid, now: true })
    else if (container === undefined) this.run(pod)
    else if (deleting) this.terminate(container)
    else if (container.ready !== pod.ready) await this.api.update({ ...pod, ready: container.ready })
  }

  override async timeout(timer: string): Promise<void> {
    const [job, uid] = timer.split(' ')
    if (job === 'sync') return super.timeout(timer)
    if (job === 'renew') return this.renew()
    const container = this.containers.get(uid)
    if (container === undefined) return
    if (job === 'probe') await this.probe(container)
    else if (job === 'write') this.write(container)
    else this.stop(container)
  }

  // Pods.

  private run(pod: Pod): void {
    const container = { pod, isStarted: false, isStopping: false, ready: false, probes: 0, failures: 0 }
    this.containers.set(pod.uid, container)
    this.env.setTimer(`probe ${pod.uid}`, kubeletTimes.startup)
    if (pod.stateful) this.write(container)
  }

  private async probe(container: Container): Promise<void> {
    const { pod } = container
    container.isStarted = true
    this.env.setTimer(`probe ${pod.uid}`, kubeletTimes.probe)
    const isReady = await this.isReady(pod, container.probes++)
    container.failures = isReady ? 0 : container.failures + 1
    const ready = isReady || (container.ready && container.failures < FAILURES)
    if (ready === container.ready) return
    container.ready = ready
    this.env.setTimer('sync', 0)
  }

  /** Asks a pod whether it can serve requests. Revisions whose name begins with `bad` never can, and `flaky` ones at times. */
  protected async isReady({ revision }: Pod, probe = 0): Promise<boolean> {
    return revision.startsWith('flaky')
      ? FLAKY_PROBES[probe % FLAKY_PROBES.length]
      : !revision.startsWith('bad')
  }

  /** Begins the end of a pod. It still serves requests during its preStop hook, because proxies learn of its deletion later. */
  private terminate(container: Container): void {
    if (container.isStopping) return
    container.isStopping = true
    this.env.setTimer(`stop ${container.pod.uid}`, Math.min(this.preStop(), kubeletTimes.grace))
  }

  protected preStop(): number {
    return this.options.preStop ?? 5_000
  }

  private stop({ pod }: Container): void {
    this.containers.delete(pod.uid)
    this.env.setTimer('sync', 0)
  }

  private write({ pod }: Container): void {
    this.env.send(this.options.storage ?? 'storage', { volume: pod.name, by: pod.uid } satisfies VolumeWrite)
    this.env.setTimer(`write ${pod.uid}`, kubeletTimes.write)
  }

  async serve({ uid }: PodRequest): Promise<PodAnswer> {
    const container = this.containers.get(uid)
    if (!container?.isStarted) return { refused: true }
    const { database } = this.options
    const row = database === undefined ? null : await ask(this.env, database, 'read', 200)
    return { revision: container.pod.revision, row: row ?? 'from the cache' }
  }

  // The lease of the machine.

  private async renew(): Promise<void> {
    const name = this.env.id
    const lease = this.lease ?? (await this.findLease())
    const written = await (lease === undefined
      ? this.api.create({ kind: 'Lease', name, renewals: 0 })
      : this.api.update({ ...lease, renewals: lease.renewals + 1 }))
    this.lease = written.ok ? (written.value.object as ObjectOf<'Lease'>) : undefined
    this.env.setTimer('renew', kubeletTimes.renewal)
  }

  private async findLease(): Promise<ObjectOf<'Lease'> | undefined> {
    const leases = await this.api.list({ kinds: ['Lease'] })
    if (!leases.ok) return undefined
    return leases.value.objects.find(({ name }) => name === this.env.id) as ObjectOf<'Lease'> | undefined
  }
}

/**
 * Makes a machine with a kubelet.
 *
 * @example
 * ```ts
 * import { kubelet } from 'seedbed/protocols/orchestrator'
 * const machine = kubelet({ preStop: 10_000 })
 * ```
 * @public
 */
export const kubelet = readyFactory(
  'kubelet',
  (options: KubeletOptions = {}, machine: typeof Kubelet = Kubelet): ProcessFactory =>
    (env: Env) =>
      new machine(env, options),
  {
    options: {
      ...FOLLOWER_RULES,
      preStop: timeOrInfinity,
      database: rule.string,
      capacity: rule.integer(0),
      storage: rule.string,
    },
  },
)
