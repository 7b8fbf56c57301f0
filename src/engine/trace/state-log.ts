import { getNodeState } from '../kernel/member-state.js'
import type { View } from '../kernel/process.js'
import { isLogFieldName, type LogChange, findReplicatedLog } from './replicated-log.js'
import { listStateFields, showState } from './show-state.js'
import {
  type ViewLogEntry,
  CommittedEntries,
  copyView,
  RoleFieldFinder,
  isQuorum,
  type ViewCopy,
  readProcessView,
  formatViewValue,
} from './view.js'

/** The fields of a process that changed in one event. @public */
export interface StateChange {
  /** The time of the state change, ms of virtual time. */
  readonly at: number
  readonly node: string
  /** The changed fields' new values, as short text. The first entry after a restart, or in the recorded time window, has all fields. */
  readonly fields: Readonly<Record<string, string>>
}

/** A change of the role, state or phase that a process reports about itself. @public */
export interface RoleChange {
  readonly at: number
  readonly node: string
  /** Absent if the process no longer reports a role, or is down. */
  readonly role?: string
  /** The term, epoch, ballot or view in which the process has this role, if a field of that name is a number. */
  readonly term?: { readonly name: string; readonly number: number }
}

/** The time window in which changes of fields are recorded, ms. @public */
export interface StateWindow {
  readonly from: number
  readonly to: number
}

/** The changes of state during a run: the roles of processes for the whole run, and all their fields within a window. @public */
export interface States {
  readonly window: StateWindow
  readonly changes: readonly StateChange[]
  readonly roles: readonly RoleChange[]
  /** The changes of the servers' replicated logs, as in Raft, within the recorded time window. */
  readonly logs?: readonly LogChange[]
  /** The last result of `toView()` for each process that has this method. @internal */
  readonly views?: readonly LastView[]
}

/** The display state (`toView()`) of a process at the end of a run, or before its crash. @internal */
export interface LastView extends ViewCopy {
  readonly id: string
  readonly isDown: boolean
  /** The node's wall clock at the end of the run, ms. */
  readonly clock: number
  /** The log entries that the node's `toView()` has ever marked as committed. */
  readonly committed: readonly ViewLogEntry[]
}

/** The fields of `SimNode` that `StateLog` reads. */
interface StateLogNode {
  readonly id: string
  readonly process: object | null
  readonly role?: string
  readonly env?: { readonly host?: unknown } | null
  readonly clock?: { read(micros: number): number }
}

const ROLE_FIELD_NAMES = ['role', 'state', 'status', 'phase', 'mode'] as const
const LEADER_FLAG_NAMES = [
  'leader',
  'isLeader',
  'leading',
  'primary',
  'isPrimary',
  'master',
  'isMaster',
] as const
const TERM_FIELD_NAMES = ['term', 'currentTerm', 'epoch', 'ballot', 'view', 'generation'] as const
const MAX_ROLE_LENGTH = 24

/** Records after each event which fields have changed in the process that handled it. @public */
export class StateLog implements States {
  readonly changes: StateChange[] = []
  readonly roles: RoleChange[] = []
  readonly logs: LogChange[] = []
  /** @internal */
  readonly views: LastView[] = []
  private readonly lastView = new Map<string, View>()
  private readonly committedEntries = new CommittedEntries()
  private readonly lastRole = new Map<string, string | undefined>()
  private readonly last = new Map<
    string,
    { readonly process: object; readonly fields: Map<string, unknown> }
  >()
  private begun = false
  /** For each node without a field such as `role`, a tracker of other enum-like fields that diagrams could show instead. */
  private readonly unnamed = new Map<string, RoleFieldFinder>()

  constructor(
    readonly window: StateWindow,
    private readonly nodes: readonly StateLogNode[],
  ) {}

  look(node: StateLogNode, at: number): void {
    this.recordRole(node, at)
    if (at < this.window.from || at > this.window.to) return
    if (!this.begun) {
      this.begun = true
      for (const other of this.nodes) this.recordFields(other, at)
    }
    this.recordFields(node, at)
  }

  /** Finishes the recording: stores each process's last `toView()` result, and infers roles for servers that report none. @internal */
  end(micros: number): void {
    for (const { id, process, clock } of this.nodes) {
      const view = this.lastView.get(id)
      if (!view) continue
      const committed = this.committedEntries.of(id)
      this.views.push({ ...copyView(view), id, isDown: !process, clock: clock?.read(micros) ?? 0, committed })
    }
    for (const [node, { best }] of this.unnamed)
      if (!this.lastRole.has(node))
        for (const [at, role] of best) this.roles.push({ at, node, ...(role && { role }) })
  }

  private recordRole(node: StateLogNode, at: number): void {
    const { id, env, role: kind } = node
    const process = getNodeState(node)
    const fields = process as Readonly<Record<string, unknown>> | null
    const view = readProcessView(process)
    if (view) this.lastView.set(id, view)
    const role = fields === null ? undefined : (view?.role ?? getProcessRole(fields))
    if (!this.lastRole.has(id) && !env?.host && kind !== 'client') {
      if (!this.unnamed.has(id)) this.unnamed.set(id, new RoleFieldFinder())
      this.unnamed.get(id)!.look(at, process === null ? undefined : listStateFields(process))
    }
    if (role === this.lastRole.get(id)) return
    this.lastRole.set(id, role)
    const term = role === undefined ? undefined : getProcessTerm(fields!)
    this.roles.push({ at, node: id, ...(role !== undefined && { role }), ...(term && { term }) })
  }

  private recordFields(node: StateLogNode, at: number): void {
    const { id } = node
    const process = getNodeState(node)
    if (process === null) return
    let known = this.last.get(id)
    if (known?.process !== node.process!)
      this.last.set(id, (known = { process: node.process!, fields: new Map() }))
    const changed: Record<string, string> = {}
    const view = readProcessView(process) ?? {}
    const { role, values } = copyView(view)
    this.committedEntries.look(id, values)
    for (const [name, value] of Object.entries({ ...(role !== undefined && { role }), ...values })) {
      // Skip quorum fields. Their names change, as in "votes in term 3", and removed fields are not tracked, so old ones would stay listed.
      if (isQuorum(value)) continue
      const text = formatViewValue(value)
      if (known.fields.get(name) !== text) known.fields.set(name, (changed[name] = text))
    }
    for (const [name, value] of listStateFields(process)) {
      if (Object.hasOwn(view, name)) continue
      // Objects are compared as text, because they may have been modified in place.
      const now: unknown = typeof value === 'object' && value !== null ? showState(value) : value
      if (known.fields.has(name) && Object.is(known.fields.get(name), now)) continue
      known.fields.set(name, now)
      changed[name] = showState(value)
    }
    const names = Object.keys(changed)
    if (names.length === 0) return
    this.changes.push({ at, node: id, fields: changed })
    const log = names.some(isLogFieldName) ? findReplicatedLog(process) : undefined
    if (log !== undefined) this.logs.push({ at, node: id, ...log })
  }
}

/**
 * Returns the role that a process reports: a short word in a field such as `role`, or `leader` if a field such as `isLeader` is true.
 */
export function getProcessRole(process: Readonly<Record<string, unknown>>): string | undefined {
  for (const name of ROLE_FIELD_NAMES) {
    const value = process[name]
    if (typeof value === 'string' && value.length <= MAX_ROLE_LENGTH) return value
  }
  return LEADER_FLAG_NAMES.some((name) => process[name] === true) ? 'leader' : undefined
}

export function getProcessTerm(process: Readonly<Record<string, unknown>>): RoleChange['term'] {
  const field = TERM_FIELD_NAMES.find((name) => typeof process[name] === 'number')
  return field === undefined
    ? undefined
    : { name: field === 'currentTerm' ? 'term' : field, number: process[field] as number }
}
