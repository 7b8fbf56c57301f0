import { InputError, findThrowLocation, appendLocation } from '../../../engine/input/index.js'
import { createProcess } from '../../../engine/kernel/process.js'
import type { NodeId } from '../../../engine/kernel/index.js'
import { guardProcess } from '../exploration-guard.js'
import type { Budgets, WorldModelOptions } from './world-options.js'
import { ClientHistories } from './client-history.js'
import { ExploredEnv, type ExploredEnvOptions } from './explored-env.js'
import { EMPTY_DISK, HandlerExecution } from './handler-execution.js'
import { GhostVariableTable } from './ghost-memory.js'
import { HandlerDispatcher, type ExploredNode } from './handlers.js'
import { ValueKeyEncoder } from './keys.js'
import type { LocalState } from './local-state.js'
import { NodeTransitions } from './local-steps.js'
import { MessageTable } from './messages.js'
import { IterationOrderDetector } from './order-sensitivity.js'
import { Snapshots } from './snapshots.js'
import { StateView } from './state-view.js'
import { decodeStateKey, type WorldNode, type WorldState, type WorldView } from './world-state.js'
import { findOperatorCommandTest } from '../../../checks/history/command-marks.js'

/** Holds the nodes of a model, and the tables that intern the components of its states: node states, messages, histories and ghost values. */
export class WorldStateTables {
  readonly sites: readonly ExploredNode[]
  readonly snapshots = new Snapshots()
  readonly mirror = new IterationOrderDetector(this.snapshots)
  readonly keys: ValueKeyEncoder
  readonly messages: MessageTable
  readonly steps: NodeTransitions
  readonly histories: ClientHistories
  readonly ghosts: GhostVariableTable
  readonly keepsHistory: boolean
  private readonly views = new WeakMap<LocalState, WorldNode>()
  private readonly mirroredViews = new WeakMap<LocalState, WorldNode>()
  private lastViews: { readonly state: WorldState; readonly views: readonly [WorldView, WorldView] } | null =
    null

  /** @param keepsOrder - whether states differ if the order of their fields, Maps or Sets does */
  constructor(options: WorldModelOptions, budgets: Budgets, keepsOrder: boolean) {
    this.keys = new ValueKeyEncoder(this.snapshots, keepsOrder)
    this.messages = new MessageTable(this.keys, this.snapshots)
    this.mirror.orderMatters = keepsOrder
    const { clients, random = [], now } = options
    this.sites = this.makeSites(options, { random, now })
    for (const { env } of this.sites) {
      this.snapshots.share(env)
      this.snapshots.share(env.disk)
    }
    for (const site of this.sites) guardProcess(site.id, () => this.learnConstants(site))
    this.steps = new NodeTransitions(
      this.sites,
      this.snapshots,
      this.keys,
      this.messages,
      budgets.timers,
      random.length,
      new HandlerDispatcher(this.sites, this.messages, clients?.pace === 'at once'),
      this.mirror,
    )
    this.keepsHistory = options.history ?? clients !== undefined
    const clientIds = this.sites.filter(({ role }) => role === 'client').map(({ id }) => id)
    this.histories = new ClientHistories(
      clientIds,
      this.keys,
      findOperatorCommandTest(clients?.process, options.servers.process),
    )
    this.ghosts = new GhostVariableTable(options.ghosts, this.keys, this.mirror, (node, isMirrored) =>
      this.nodeView(node, isMirrored),
    )
  }

  /** Returns the read-only form of a state that properties receive. Only the last one is cached, because states are checked one at a time. */
  view(state: WorldState, isMirrored = false): WorldView {
    if (this.lastViews?.state !== state)
      this.lastViews = { state, views: [new StateView(this, state, false), new StateView(this, state, true)] }
    return this.lastViews.views[Number(isMirrored)]
  }

  /** Returns the state that has a key. @param counters - the length of `WorldState.spent` */
  restore(key: string, counters: number): WorldState {
    const numbers = decodeStateKey(key)
    const { length } = this.sites
    return {
      nodes: this.sites.map((_, node) => this.steps.all[numbers[node]]),
      flight: numbers.slice(length + 2 + counters),
      history: this.histories.all[numbers[length]],
      ghosts: this.ghosts.all[numbers[length + 1]],
      spent: numbers.slice(length + 2, length + 2 + counters),
    }
  }

  /** Evaluates a property in a state. Also checks whether reversing the state's iteration order changes the result. */
  ask(state: WorldState, holds: (view: WorldView) => boolean): boolean {
    const answer = holds(this.view(state))
    this.mirror.compare(answer, () => holds(this.view(state, true)))
    return answer
  }

  nodeView(local: LocalState, isMirrored = false): WorldNode {
    const views = isMirrored ? this.mirroredViews : this.views
    let view = views.get(local)
    if (view === undefined) {
      const { id, role } = this.sites[local.node]
      const parts = { process: local.process, seen: local.disk.seen }
      const { process, seen } = isMirrored ? this.mirror.copy(parts) : parts
      view = {
        id,
        role,
        up: local.up,
        process,
        readDisk: <R>(file: string) => (seen[file] ?? []) as readonly R[],
      }
      views.set(local, Object.setPrototypeOf(view, createNodePrototype(process)) as WorldNode)
    }
    return view
  }

  private makeSites(
    { servers, clients }: WorldModelOptions,
    { random, now }: Pick<ExploredEnvOptions, 'random' | 'now'>,
  ): readonly ExploredNode[] {
    const serverIds = Object.freeze(Array.from({ length: servers.count }, (_, i): NodeId => `n${i + 1}`))
    const clientIds = Object.freeze((clients?.operations ?? []).map((_, i): NodeId => `c${i + 1}`))
    const world: ExploredEnvOptions = { roles: { server: serverIds, client: clientIds }, random, now }
    const operationsOf = (client: number): readonly unknown[] => clients?.operations[client] ?? []
    return [...serverIds, ...clientIds].map((id, index): ExploredNode => {
      const client = index - serverIds.length
      const role = client < 0 ? 'server' : 'client'
      return {
        index,
        id,
        role,
        client: Math.max(-1, client),
        factory: client < 0 ? servers.process : clients!.process,
        env: new ExploredEnv(id, role, world),
        operations: operationsOf(client),
        firstId: client + 1,
        idStep: clientIds.length,
      }
    })
  }

  /**
   * Finds the constants, such as options, that snapshots need not copy. It creates the process twice, and looks for objects that both
   * instances share.
   */
  private learnConstants({ id, env, factory }: ExploredNode): void {
    const make = (): unknown => {
      const step = new HandlerExecution(new Set(), EMPTY_DISK, false, [], Infinity)
      env.begin(step)
      try {
        return createProcess(factory, env)
      } catch (error) {
        throw step.refusal ?? error
      } finally {
        env.end()
      }
    }
    this.snapshots.compare(make(), make(), id)
  }
}

/** Creates the prototype of a `WorldNode`. It throws when a process field is read on the node, because `node.leader` would always be undefined. */
function createNodePrototype(process: object | null): object {
  const get = (plain: object, key: string | symbol, node: unknown): unknown => {
    if (process === null || typeof key === 'symbol' || !Object.hasOwn(process, key))
      return Reflect.get(plain, key, node)
    const problem = appendLocation(`a node has no field "${key}"`, findThrowLocation(new Error()))
    throw new InputError('model', `${problem}; write node.process?.${key}`, '')
  }
  return new Proxy({}, { get })
}
