import type { Fault } from '../../engine/faults/index.js'
import type { ClusterCommand, Site, EffectCounter } from '../../engine/faults/kinds/site.js'
import { getDowntime } from '../../engine/faults/most-down.js'
import { InputError, invalidValue, rejectUnknownFields, unknownWord } from '../../engine/input/index.js'
import type { SimNode } from '../../engine/kernel/sim-node.js'
import { toMicros, toMillis } from '../../engine/kernel/time.js'
import {
  type ClusterRole,
  type HostedProcess,
  isLeader,
  getNodeState,
  MEMBER_STATUS,
  type MembershipChange,
  type MemberStatus,
  findMemberStatus,
  getClusterMetadata,
} from '../../engine/kernel/member-state.js'
import type { ScenarioOptions } from '../scenario/index.js'
import { getMaxServersDown } from '../scenario/node-ids.js'
import type { WarmUp } from './warm-up.js'

const CLUSTER_COMMANDS: readonly string[] = ['join', 'leave', 'replace', 'deploy', 'roll-back']

const POLL_MS = 10
const DEFAULT_GRACE_MS = 1000
/** The retry delays for a membership change: after a member rejected it, and after a member did not respond. */
const RETRY_MS = { refused: 250, unanswered: 5000 }

/** The options of a cluster command, such as `join` or `deploy`. */
interface CommandOptions {
  readonly version?: string
  readonly strategy?: string
  readonly grace?: number
  /**
   * The minimum and maximum cluster size. A command that would exceed them is skipped, which matters once shrinking has removed other
   * commands.
   */
  readonly between?: readonly [number, number]
}

/** A coroutine that yields a description of what it is waiting for. */
type ClusterTask<Result = void> = Generator<string, Result>

/** The latest request that asked one cluster member to accept a join or a leave. */
interface MembershipRequest {
  readonly incarnation: number
  readonly at: number
  isAnswered: boolean
}

const getMemberStatus = (node: SimNode): MemberStatus => findMemberStatus(node.belongings)!

/** Adds, removes, replaces and upgrades the members of a cluster, one command at a time. No fault affects the orchestrator itself. */
export class Orchestrator {
  /** Describes the command in progress and what it waits for; undefined if there is none. */
  pending: string | undefined
  private readonly queue: {
    readonly name: string
    readonly task: ClusterTask<boolean>
    readonly touch: EffectCounter
  }[] = []
  private isDisrupting = false

  constructor(
    private readonly site: Site,
    private readonly parts: ScenarioOptions,
    private readonly roles: readonly ClusterRole[],
    private readonly warmUp: WarmUp | undefined,
  ) {
    for (const role of roles)
      for (const [i, node] of this.nodesOf(role).entries()) {
        const status = { isMember: i < (role.initial ?? Infinity), release(): void {} }
        node.belongings.set(MEMBER_STATUS, status)
        node.withdrawn = !status.isMember
        node.version = role.versions?.[0]
      }
    site.changesCluster = this.enqueue.bind(this)
  }

  /** The nodes that do not belong to the cluster now. */
  get absent(): string[] {
    return this.roles
      .flatMap((role) => this.nodesOf(role))
      .flatMap((node) => (getMemberStatus(node).isMember ? [] : node.id))
  }

  handles({ node, command }: ClusterCommand): boolean {
    return CLUSTER_COMMANDS.includes(command) && this.roles.some(({ names }) => names.includes(node))
  }

  /**
   * Returns whether to skip a fault that would stop a server during a cluster command such as `deploy`. The command may stop a server too,
   * and both together could exceed the limit `mostDown`.
   */
  skips(fault: Fault): boolean {
    return this.isDisrupting && getDowntime(fault, this.site.world.nodesOf('server')) !== undefined
  }

  private enqueue(order: ClusterCommand, touch: EffectCounter): boolean {
    if (!this.handles(order)) return false
    const role = this.roles.find(({ names }) => names.includes(order.node))!
    const task = this.execute(
      order.command,
      this.site.world.nodeNamed(order.node),
      role,
      readOptions(order, role),
    )
    if (this.queue.push({ name: `"${order.command}" of ${order.node}`, task, touch }) === 1) this.advance()
    return true
  }

  private advance(): void {
    const { world } = this.site
    for (; this.queue.length > 0; this.queue.shift()) {
      const { name, task, touch } = this.queue[0]
      const step = task.next()
      if (!step.done) {
        this.pending = `${name} still waits for ${step.value}`
        return world.schedule(world.now + toMicros(POLL_MS), () => this.advance())
      }
      if (step.value) touch.touched++
      this.isDisrupting = false
    }
    this.pending = undefined
  }

  /** Executes a cluster command such as `join` or `deploy`, and returns whether it changed anything. */
  private *execute(
    command: string,
    node: SimNode,
    role: ClusterRole,
    options: CommandOptions,
  ): ClusterTask<boolean> {
    while (toMillis(this.site.world.now) < (this.warmUp?.end ?? 0)) yield 'nemesis.after'
    if (getMaxServersDown(this.parts) < Infinity) {
      this.isDisrupting = true
      for (const member of this.roles.flatMap((one) => this.membersOf(one))) yield* this.awaitHealth(member)
    }
    if (options.version !== undefined) return yield* this.deploy(node, role, options)
    const { between: [min, max] = [1, Infinity], grace } = options
    const { length } = this.membersOf(role)
    const isAllowed = { join: length < max, leave: length > min, replace: length > 1 }[command]
    if (!isAllowed || this.site.lost.has(node.id) || getMemberStatus(node).isMember === (command === 'join'))
      return false
    if (command !== 'join') yield* this.leave(node, role, grace)
    if (command === 'replace') this.site.disks.get(node.id)!.erase()
    if (command !== 'leave') yield* this.join(node, role)
    return true
  }

  private *deploy(
    node: SimNode,
    role: ClusterRole,
    { version, strategy, grace }: CommandOptions,
  ): ClusterTask<boolean> {
    const outdated = (strategy === 'recreate' ? this.nodesOf(role) : [node]).filter(
      (one) => one.version !== version,
    )
    const running = outdated.filter((one) => getMemberStatus(one).isMember)
    yield* this.stop(running, grace)
    for (const one of outdated) one.version = version
    for (const one of running) this.site.world.launch(one)
    for (const one of running) while (!this.isReady(one)) yield `${one.id} to start`
    return running.length > 0
  }

  private *join(node: SimNode, role: ClusterRole): ClusterTask {
    const others = this.membersOf(role)
    const status = getMemberStatus(node)
    status.isMember = true
    status.joinedWith = this.membersOf(role).map(({ id }) => id)
    this.site.world.launch(node)
    // Wait only until the process is up, not until it is ready: its startup may block until the other members have accepted it.
    do yield `${node.id} to start`
    while (!node.up && !this.site.lost.has(node.id))
    yield* this.announce({ type: 'join', id: node.id }, others)
    while (!this.isReady(node)) yield `${node.id} to start`
  }

  private *leave(node: SimNode, role: ClusterRole, grace: number | undefined): ClusterTask {
    const members = this.membersOf(role)
    getMemberStatus(node).isMember = false
    yield* this.announce({ type: 'leave', id: node.id }, members)
    yield* this.stop([node], grace)
  }

  /** Retries a membership change until one member accepts it. All running members and the leaving member must have responded. */
  private *announce(change: MembershipChange, members: readonly SimNode[]): ClusterTask {
    const { world, lost } = this.site
    const requests = new Map<SimNode, MembershipRequest>()
    const answered = new Set<SimNode>()
    const subject = world.nodeNamed(change.id)
    let isAccepted = false
    let lastError = ''
    const isDue = (member: SimNode): boolean => {
      const last = requests.get(member)
      if (!hasStarted(member) || (isAccepted && answered.has(member))) return false
      if (last?.incarnation !== member.incarnation) return true
      return toMillis(world.now - last.at) >= RETRY_MS[last.isAnswered ? 'refused' : 'unanswered']
    }
    const ask = (member: SimNode): void => {
      const request = { incarnation: member.incarnation, at: world.now, isAnswered: false }
      requests.set(member, request)
      const done = (accepts: boolean, error?: string): void => {
        if (error !== undefined) lastError = ` (${member.id} threw: ${error})`
        request.isAnswered = true
        answered.add(member)
        isAccepted ||= accepts
      }
      const run = (process: object): unknown => (process as HostedProcess).changeMembership!(change, done)
      world.operate(member, { command: `${change.id} ${change.type}s`, given: undefined, run })
    }
    for (;;) {
      // Ask the joining node too if it is the leader: it may have been elected before any other member confirmed its join.
      const asked = new Set(isLeader(getNodeState(subject)) ? [...members, subject] : members)
      for (const member of [...asked].filter(isDue)) ask(member)
      const silent = members.find(
        (one) => !answered.has(one) && !lost.has(one.id) && (one.up || one.id === change.id),
      )
      if (isAccepted && silent === undefined) return
      yield isAccepted ? `onMembershipChange of ${silent!.id} to return` : `a member to accept it${lastError}`
    }
  }

  private *stop(nodes: readonly SimNode[], grace = DEFAULT_GRACE_MS): ClusterTask {
    for (const node of nodes) this.site.world.withdraw(node, toMicros(grace))
    for (const node of nodes) while (node.up || !node.withdrawn) yield `${node.id} to stop`
  }

  private *awaitHealth(node: SimNode): ClusterTask {
    while (!this.isReady(node) || node.pauses.length + node.fuses.length > 0) yield `${node.id} to recover`
  }

  /** A node that is lost for good counts as ready, because waiting for it is useless. */
  private isReady(node: SimNode): boolean {
    return (
      this.site.lost.has(node.id) ||
      (hasStarted(node) && !this.parts.faultModel?.isRecovering?.(node.process))
    )
  }

  private nodesOf({ names }: ClusterRole): SimNode[] {
    return this.site.world.nodes.filter(({ id }) => names.includes(id))
  }

  private membersOf(role: ClusterRole): SimNode[] {
    return this.nodesOf(role).filter((node) => getMemberStatus(node).isMember)
  }
}

/** Creates the orchestrator for membership changes and deployments; undefined unless the servers were defined with `cluster()`. */
export function createOrchestrator(
  site: Site,
  parts: ScenarioOptions,
  warmUp?: WarmUp,
): Orchestrator | undefined {
  const roles = getClusterMetadata(parts.servers.process)?.roles
  return roles && new Orchestrator(site, parts, roles, warmUp)
}

const hasStarted = ({ process }: SimNode): boolean =>
  process !== null && !(process as HostedProcess).isStarting

/** Validates the options of a cluster command. The result has a `version` only for `deploy` and `roll-back`. @throws InputError */
function readOptions(
  { node, command, given = {} }: ClusterCommand,
  { versions }: ClusterRole,
): CommandOptions {
  const field = `operate("${node}", "${command}")`
  const installs = command === 'deploy' || command === 'roll-back'
  if (typeof given !== 'object' || given === null)
    throw invalidValue(
      field,
      'called with an options object or no argument',
      given,
      `The commands ${CLUSTER_COMMANDS.join(', ')} are built in: give your own command another name.`,
    )
  rejectUnknownFields(
    field,
    given,
    installs ? { version: true, strategy: true, grace: true } : { between: true, grace: true },
  )
  const options: CommandOptions = given
  const { grace = 0, between = [1, 1] } = options
  if (!(Number.isFinite(grace) && grace >= 0))
    throw invalidValue(`${field}.grace`, 'a non-negative number of milliseconds', grace)
  if (!(Array.isArray(between) && between[0] >= 1 && between[1] >= between[0]))
    throw invalidValue(
      `${field}.between`,
      'the minimum and maximum number of members, such as [3, 5]',
      between,
    )
  if (!installs) return options
  if (versions === undefined)
    throw new InputError(field, `the cluster has no versions; add cluster(…, { versions: ['old', 'new'] })`)
  const { version = versions.at(command === 'deploy' ? -1 : 0)! } = options
  if (!versions.includes(version)) throw unknownWord(`${field}.version`, version, versions, 'a version')
  return { ...options, version }
}
