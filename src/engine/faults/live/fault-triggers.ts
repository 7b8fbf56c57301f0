import { isLeader } from '../../kernel/member-state.js'
import { EventKind, type NodeId, type World } from '../../kernel/index.js'
import { listDataFields, getMessageLabel, MAX_LABEL_LENGTH } from '../../kernel/label.js'

/** A possible trigger for a fault: a node has just sent a kind of message, or changed a state field. */
export interface FaultTrigger {
  /** The kind of the sent messages, such as `vote`, or a field with its new value, such as `role=leader`. */
  readonly name: string
  readonly node: NodeId
  /** The kind of event that the node was handling. `initiative` is a timer, a client operation or an operator command. */
  readonly cause: 'start' | 'message' | 'initiative'
  /** Whether this is a state change, or a kind of message that the node has not sent recently. */
  readonly isNew: boolean
  /** The receivers of the sent messages. */
  readonly receivers: NodeId[]
  /** Whether the node is the leader. Absent unless the node's view reports a role. */
  readonly leads?: boolean
}

/** The number of sends after which a kind of message counts as routine for a node. */
const MIN_ROUTINE_SENDS = 5

/** Returns whether the value of a field may name a role or a phase. Names of nodes, ids and data usually have digits. */
function isEnumLike(value: string | boolean): boolean {
  return typeof value === 'boolean' || (value.length <= MAX_LABEL_LENGTH && !/\d/.test(value))
}

/**
 * Detects a node's moments (possible fault triggers) without knowing the protocol. A node that begins to send a kind of message has usually
 * changed its role: a new leader begins to send heartbeats. A change of an enum-like field also suggests a new role.
 */
export class TriggerDetector {
  /** How often the node has sent each kind of message, and when it last did, ms. */
  private readonly sentKinds = new Map<string, { count: number; at: number }>()
  private readonly words = new Map<string, string | boolean>()
  private readonly lastValues = new Map<string, unknown>()
  private firstRole: unknown
  private process: object | undefined
  private fields: readonly string[] = []
  /** The moments detected during the node's current event. */
  private pending: FaultTrigger[] = []

  constructor(
    private readonly node: NodeId,
    private readonly world: World,
  ) {}

  /** @param timeout - the time scale of the protocol, ms */
  sent(to: NodeId, message: unknown, now: number, timeout: number): void {
    const name = getMessageLabel(message)
    const known = this.pending.find((moment) => moment.name === name)
    if (known !== undefined) return void known.receivers.push(to)
    let kind = this.sentKinds.get(name)
    if (kind === undefined) this.sentKinds.set(name, (kind = { count: 0, at: -Infinity }))
    // Routine messages also have short pauses, so they need a longer pause to count as new.
    this.add(name, now - kind.at >= (kind.count++ < MIN_ROUTINE_SENDS ? 0.5 : 1.25) * timeout, [to])
    kind.at = now
  }

  /** Records a moment for each boolean or enum-like field of the process that has changed. */
  compare(process: object): void {
    if (process !== this.process) this.fields = listDataFields(process)
    this.process = process
    for (const field of this.fields) {
      const value = (process as Record<string, unknown>)[field]
      if (typeof value !== 'string' && typeof value !== 'boolean') continue
      const before = this.words.get(field)
      if (before === value) continue
      this.words.set(field, value)
      if (before !== undefined && isEnumLike(value) && !this.world.nodeIds.includes(value as string))
        this.add(`${field}=${value}`, true, [])
    }
  }

  /**
   * Derives a hosted program's moments from changes of its view, because all its messages look alike. A new role counts as a broadcast, unless
   * it is the member's initial role.
   */
  compareView(view: Readonly<Record<string, unknown>>, servers: readonly NodeId[]): void {
    const receivers = [...new Set(this.take().flatMap((moment) => moment.receivers))]
    if (receivers.length > 0) this.add('sends', false, receivers)
    this.firstRole ??= view.role
    for (const [field, found] of Object.entries(view)) {
      const value = Array.isArray(found) ? found.length : typeof found === 'object' ? null : found
      const isSame = !this.lastValues.has(field) || Object.is(this.lastValues.get(field), value)
      this.lastValues.set(field, value)
      if (isSame) continue
      const rises = field === 'role' && value !== this.firstRole
      const name = typeof value === 'string' && isEnumLike(value) ? `${field}=${value}` : field
      // A program may win an election in a later event than that of the last vote.
      const cause = rises && isLeader(view) ? 'message' : 'initiative'
      this.pending.push({
        name,
        node: this.node,
        cause,
        isNew: true,
        receivers: rises ? servers.filter((id) => id !== this.node) : receivers,
      })
    }
    if ('role' in view) this.pending = this.pending.map((moment) => ({ ...moment, leads: isLeader(view) }))
  }

  /** Returns and clears the moments detected during the last event. */
  take(): readonly FaultTrigger[] {
    const { pending } = this
    if (pending.length > 0) this.pending = []
    return pending
  }

  private add(name: string, isNew: boolean, receivers: NodeId[]): void {
    const { kind } = this.world.turn
    const cause = kind === EventKind.start ? 'start' : kind === EventKind.deliver ? 'message' : 'initiative'
    this.pending.push({ name, node: this.node, cause, isNew, receivers })
  }
}
