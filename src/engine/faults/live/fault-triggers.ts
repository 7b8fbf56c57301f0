import { getEmbeddedParts } from '../../kernel/embedding.js'
import { isLeader } from '../../kernel/member-state.js'
import { EventKind, type NodeId } from '../../kernel/index.js'
import type { World } from '../../kernel/world.js'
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
  /** Whether the node is the leader. Absent unless the state that the node exposes has a `role` field. */
  readonly leads?: boolean
}

/** How often a node must have sent a message type before it counts as routine traffic, like heartbeats. */
const MIN_ROUTINE_SENDS = 5

/** Returns whether a value looks like a role or phase, such as "leader". Strings with digits, such as "n1", are usually ids or data. */
function isEnumLike(value: string | boolean): boolean {
  return typeof value === 'boolean' || (value.length <= MAX_LABEL_LENGTH && !/\d/.test(value))
}

/** The field `key` of a process, or of the server of a protocol that it embeds. `field` also has the name of that protocol. */
interface WatchedField {
  readonly owner: Readonly<Record<string, unknown>>
  readonly key: string
  readonly field: string
}

function listWatchedFields(process: object, prefix = ''): WatchedField[] {
  const owner = process as WatchedField['owner']
  const fields = listDataFields(process).map((key) => ({ owner, key, field: prefix + key }))
  for (const [name, { server }] of getEmbeddedParts(process) ?? [])
    if (server) fields.push(...listWatchedFields(server, `${prefix}${name}/`))
  return fields
}

/**
 * Detects good times to inject a fault at a node, without knowing the protocol. It looks for signs of a role change: the node begins to send
 * another message type (a new leader sends heartbeats), or an enum-like field of its process changes.
 */
export class TriggerDetector {
  /** How often the node has sent each kind of message, and when it last did, ms. */
  private readonly sentKinds = new Map<string, { count: number; at: number }>()
  private readonly words = new Map<string, string | boolean>()
  private readonly lastValues = new Map<string, unknown>()
  private firstRole: unknown
  private process: object | undefined
  private fields: readonly WatchedField[] = []
  /** The fault triggers (sends and state changes) detected during the node's current event. */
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
    // A message type counts as new if the node has not sent it for a while. Frequent types, such as heartbeats, need a longer gap.
    this.add(name, now - kind.at >= (kind.count++ < MIN_ROUTINE_SENDS ? 0.5 : 1.25) * timeout, [to])
    kind.at = now
  }

  /** Records a fault trigger, such as `role=leader`, for each boolean or enum-like field of the process that has changed. */
  compare(process: object): void {
    if (process !== this.process) this.fields = listWatchedFields(process)
    this.process = process
    for (const { owner, key, field } of this.fields) {
      const value = owner[key]
      if (typeof value !== 'string' && typeof value !== 'boolean') continue
      const before = this.words.get(field)
      if (before === value) continue
      this.words.set(field, value)
      if (before !== undefined && isEnumLike(value) && !this.world.nodeIds.includes(value as string))
        this.add(`${field}=${value}`, true, [])
    }
  }

  /**
   * Detects fault triggers from changes in the state that a program exposes (`view`), because its raw network data has no message types. A
   * change of `role` is treated like a broadcast to all servers, unless the node returns to its initial role.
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
      // Treat becoming leader as caused by a message (the last vote), even if the program only updates its role in a later event.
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

  /** Returns and clears the fault triggers detected during the node's last event. */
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
