import type { Env, Process, ProcessFactory } from 'seedbed'
import { readyFactory } from '../common/ready-factory.js'
import { Autoscaler, autoscalerTimes } from './autoscaler.js'
import {
  FOLLOWER_RULES,
  apiServers,
  type ClusterController,
  Follower,
  type FollowerOptions,
} from './controller.js'
import { DeploymentController } from './deployments.js'
import { ControllerElection } from './leader-election.js'
import { NodeLifecycle, nodeTimes } from './node-lifecycle.js'
import { EndpointsController, PodScheduler } from './placement.js'
import { StatefulSetController } from './stateful-sets.js'

/** The classes of the controllers by name. @public */
export interface ControllerClasses {
  readonly election?: typeof ControllerElection
  readonly endpoints?: typeof EndpointsController
  readonly deployments?: typeof DeploymentController
  readonly statefulSets?: typeof StatefulSetController
  readonly scheduler?: typeof PodScheduler
  readonly lifecycle?: typeof NodeLifecycle
  readonly autoscaler?: typeof Autoscaler
}

/** All controllers and the scheduler, with a common copy of the objects. */
class Controllers extends Follower {
  private readonly controllers: readonly ClusterController[]
  private readonly lifecycle: NodeLifecycle
  private readonly autoscaler: Autoscaler

  constructor(
    env: Env,
    options: FollowerOptions,
    {
      endpoints = EndpointsController,
      deployments = DeploymentController,
      statefulSets = StatefulSetController,
      scheduler = PodScheduler,
      lifecycle = NodeLifecycle,
      autoscaler: Scaler = Autoscaler,
    }: ControllerClasses,
  ) {
    super(env, ['Node', 'Lease', 'Deployment', 'StatefulSet', 'Pod', 'Endpoints'], options)
    const classes = [endpoints, deployments, statefulSets, scheduler]
    this.controllers = classes.map((Class) => new Class(env, this.api, this.objects))
    this.lifecycle = new lifecycle(env, this.api, this.objects)
    this.autoscaler = new Scaler(env, this.api, this.objects)
  }

  override start(): Promise<void> {
    this.env.setTimer('monitor', nodeTimes.monitor)
    this.env.setTimer('scale', autoscalerTimes.sync)
    return super.start()
  }

  override async timeout(timer: string): Promise<void> {
    if (timer === 'monitor') {
      await this.lifecycle.sync()
      this.env.setTimer('monitor', nodeTimes.monitor)
    } else if (timer === 'scale') {
      await this.autoscaler.sync()
      this.env.setTimer('scale', autoscalerTimes.sync)
    } else await super.timeout(timer)
  }

  protected async sync(): Promise<void> {
    for (const controller of this.controllers) await controller.sync()
  }
}

/** Runs the controllers while it is the leader. Others stand by. @internal */
export class ControllerManager implements Process {
  private controllers: Controllers | undefined

  constructor(
    private readonly env: Env,
    private readonly options: FollowerOptions,
    private readonly classes: ControllerClasses,
  ) {}

  async start(): Promise<void> {
    const { election: Election = ControllerElection } = this.classes
    const election = new Election(this.env, this.options.servers ?? apiServers)
    for (;;) {
      await election.acquire()
      this.controllers = new Controllers(this.env, this.options, this.classes)
      await Promise.race([election.lose(), this.controllers.start()])
      this.stopControllers()
      this.controllers = undefined
    }
  }

  /** Ends the work that is under way. It would otherwise continue when the API servers answer again. */
  protected stopControllers(): void {
    this.controllers?.close()
  }

  async timeout(timer: string): Promise<void> {
    await this.controllers?.timeout(timer)
  }
}

/**
 * Makes the controller manager of an orchestrator.
 *
 * @example
 * ```ts
 * import { controllerManager, NodeLifecycle } from 'seedbed/protocols/orchestrator'
 * class NeverEvicts extends NodeLifecycle {
 *   protected override async evict() {}
 * }
 * const controllers = controllerManager({ servers: ['api'] }, { lifecycle: NeverEvicts })
 * ```
 * @public
 */
export const controllerManager = readyFactory(
  'controllerManager',
  (options: FollowerOptions = {}, classes: ControllerClasses = {}): ProcessFactory =>
    (env: Env) =>
      new ControllerManager(env, options, classes),
  {
    options: FOLLOWER_RULES,
    classes: ['election', 'endpoints', 'deployments', 'statefulSets', 'scheduler', 'lifecycle', 'autoscaler'],
  },
)
