import type { HostEnv, NodeId } from '../../../engine/kernel/index.js'
import type { Balancer } from './balancer.js'

/** The ways to replace the instances of a service. */
export const STRATEGIES = ['rolling', 'recreate', 'canary'] as const

/** How the instances of a service are replaced: one after the other, all at once, or one first and the others later. @public */
export type DeploymentStrategy = (typeof STRATEGIES)[number]

/** The data of the commands `deploy` and `roll-back`. */
export interface Release {
  /** The version to install. Default: the one after the current version, or before it. */
  readonly to?: string
  readonly strategy?: DeploymentStrategy
  /** The time between the removal of an instance from the balancer and its SIGTERM, ms; negative if SIGTERM comes first. */
  readonly drain?: number
  /** The time between SIGTERM and SIGKILL, ms. */
  readonly grace?: number
}

/** The time after which an instance that is not ready ends a deployment, ms. */
const DEADLINE = 5000
/** The time for which a canary runs alone, ms. */
const CANARY = 2000
/** The time between two looks at an instance, ms. */
const POLL = 50

/** A service as deployments see it. */
export interface Deployed {
  /** Its machines. */
  readonly instances: readonly NodeId[]
  /** Its versions, oldest first. */
  readonly versions: readonly string[]
  /** The machine that runs the migration of each of these versions before the deployment. */
  readonly migration?: { readonly node: NodeId; readonly of: readonly string[] }
}

/** Replaces the instances of a service by those of another version, and changes their number. */
export class Rollout {
  /** The end of the last command. Commands run one after the other. */
  private last: Promise<void> = Promise.resolve()
  /** The number of instances that should run. */
  private count: number

  constructor(
    private readonly env: HostEnv,
    private readonly service: Deployed,
    private readonly balancer: Balancer | undefined,
    private readonly log: (text: string) => void,
  ) {
    this.count = service.instances.length
  }

  /** Starts the instances that an earlier incarnation of this deployment tool has left down. */
  resume(): void {
    for (const instance of this.service.instances) this.env.launch(instance)
  }

  /** Installs another version: the one that is `step` versions later, unless it is named. */
  deploy(step: 1 | -1, release: Release): Promise<void> {
    return (this.last = this.last.then(() => this.install(step, release)))
  }

  /** Runs the first `count` instances and stops the others. */
  scale(count: number, { drain = 0, grace = 10_000 }: Release): Promise<void> {
    const { instances } = this.service
    return (this.last = this.last.then(async () => {
      const { version } = this
      this.count = Math.min(count, instances.length)
      this.log(`runs ${this.count} of ${instances.length} instances`)
      await Promise.all(instances.slice(this.count).map((one) => this.stop(one, drain, grace)))
      for (const instance of instances.slice(0, this.count)) await this.start(instance, version)
    }))
  }

  private get version(): string {
    const { instances, versions } = this.service
    return this.env.statusOf(instances[0]).version ?? versions[0]
  }

  private async install(step: 1 | -1, release: Release): Promise<void> {
    const { versions } = this.service
    const instances = this.service.instances.slice(0, this.count)
    const before = this.version
    const version = release.to ?? versions[versions.indexOf(before) + step]
    if (version === undefined) return this.log(`keeps ${before}`)
    if (!versions.includes(version))
      throw new Error(`${version} is not one of the versions ${versions.join(', ')}`)
    this.log(`deploys ${version}`)
    if (!(await this.migrate(version))) return this.log(`the migration to ${version} has failed`)
    await this.replaceAll(instances, before, version, release)
  }

  private async replaceAll(
    instances: readonly NodeId[],
    before: string,
    version: string,
    release: Release,
  ): Promise<void> {
    const { strategy = 'rolling', drain = 0, grace = 10_000 } = release
    const replace = async (instance: NodeId, by: string): Promise<boolean> => {
      await this.stop(instance, drain, grace)
      return this.start(instance, by)
    }
    const [first, ...others] = instances
    const steps = strategy === 'recreate' ? [instances] : instances.map((one) => [one])
    for (const step of steps) {
      const ready = await Promise.all(step.map((one) => replace(one, version)))
      if (strategy === 'canary' && step[0] === first && others.length > 0) await sleep(CANARY)
      if (ready.every(Boolean) && step.every((one) => this.env.statusOf(one).up)) continue
      this.log(`${step.join(', ')} is not ready: returns to ${before}`)
      const changed = instances.filter((one) => this.env.statusOf(one).version === version)
      for (const instance of changed) await replace(instance, before)
      return
    }
    this.log(`has deployed ${version}`)
  }

  /** Runs the migration of a version, if it has one. Returns whether it succeeded. */
  private async migrate(version: string): Promise<boolean> {
    const { migration } = this.service
    if (migration === undefined || !migration.of.includes(version)) return true
    const { node } = migration
    this.env.withdraw(node, 0)
    await sleep(POLL)
    this.env.launch(node, version)
    let ended: string | null = null
    while (ended === null) {
      await sleep(POLL)
      const { up, ended: reason } = this.env.statusOf(node)
      if (!up) ended = reason
    }
    // Otherwise a restart of its machine would repeat it.
    this.env.withdraw(node, 0)
    return ended === 'exit with code 0'
  }

  private async stop(instance: NodeId, drain: number, grace: number): Promise<void> {
    const { balancer } = this
    if (drain >= 0) balancer?.leaving.add(instance)
    if (drain > 0) await sleep(drain)
    this.env.withdraw(instance, grace)
    if (drain < 0) {
      balancer?.terminating.add(instance)
      await sleep(-drain)
      balancer?.terminating.delete(instance)
      balancer?.leaving.add(instance)
    }
    do await sleep(POLL)
    while (this.env.statusOf(instance).up)
  }

  /** Starts an instance. Returns whether it was ready in time. */
  private async start(instance: NodeId, version?: string): Promise<boolean> {
    this.env.launch(instance, version)
    const { balancer } = this
    for (let waited = 0; waited < DEADLINE; waited += POLL) {
      await sleep(POLL)
      if (!this.env.statusOf(instance).up || (balancer && !(await balancer.isReady(instance)))) continue
      balancer?.leaving.delete(instance)
      return true
    }
    balancer?.leaving.delete(instance)
    return false
  }
}

const sleep = (ms: number): Promise<void> => new Promise((resolve) => void setTimeout(resolve, ms))
