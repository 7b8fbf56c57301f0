import { isMap, isNativePromise, isSet } from '../input/any-realm.js'
import { stateOf } from '../kernel/member-state.js'
import type { View } from '../kernel/process.js'
import { SHOWN_AS, shownAs } from '../kernel/shown-as.js'
import { isPartOfLog, type LogChange, logOf } from './log-of.js'
import { isPlain } from './process-log.js'
import { type Box, Committed, copyOf, FewValues, isQuorum, type ViewCopy, viewOf, viewText } from './view.js'

const DEEPEST = 3
const MOST_PARTS = 4
const LONGEST_TEXT = 40

/**
 * Formats a value of a process as short text. A container is shown by its size and its last elements, which change most. The function never
 * calls a getter, and visits no more of the value than it shows.
 */
function showState(value: unknown, depth = DEEPEST): string {
  if (typeof value === 'string')
    return value.length > LONGEST_TEXT ? `${value.slice(0, LONGEST_TEXT)}…` : value
  if (typeof value === 'function') return 'a function'
  if (typeof value !== 'object' || value === null) return String(value)
  if (Array.isArray(value)) return parts('[', value.length, lastOf(value), ']', depth)
  if (isSet(value)) return parts('{', value.size, lastOf(value), '}', depth)
  if (isMap(value)) {
    const entries = lastOf<[unknown, unknown]>(value)
    return parts(
      '{',
      value.size,
      entries,
      '}',
      depth,
      ([key, held]) => `${showState(key, 0)}: ${showState(held, depth - 1)}`,
    )
  }
  if (isNativePromise(value)) return 'a promise'
  return SHOWN_AS in value ? showState(shownAs(value), depth) : showObject(value, depth)
}

/**
 * Returns the fields that are state. The environment, its disk and getters are excluded.
 *
 * @param isCollection - whether functions are entries, and not handlers
 */
function stateFields(value: object, isCollection = false): [name: string, value: unknown][] {
  return Object.entries(Object.getOwnPropertyDescriptors(value)).flatMap(
    ([name, field]): [string, unknown][] => {
      const isState =
        'value' in field &&
        (isCollection || typeof field.value !== 'function') &&
        name !== 'env' &&
        name !== 'disk'
      return isState ? [[name, field.value]] : []
    },
  )
}

function showObject(value: object, depth: number): string {
  const fields = stateFields(value, isPlain(value))
  const shown = fields.slice(0, MOST_PARTS + 2)
  return parts(
    '{',
    fields.length,
    shown,
    '}',
    depth,
    ([name, held]) => `${name}: ${showState(held, depth - 1)}`,
  )
}

function parts<Part>(
  open: string,
  size: number,
  shown: readonly Part[],
  close: string,
  depth: number,
  show: (part: Part) => string = (part) => showState(part, depth - 1),
): string {
  if (size === 0) return open + close
  if (depth <= 0) return `${open}${size}${close}`
  const more = size - shown.length
  return `${open}${more > 0 ? `${more} more, ` : ''}${shown.map(show).join(', ')}${close}`
}

function lastOf<Part>(
  container: readonly Part[] | ReadonlySet<Part> | ReadonlyMap<unknown, unknown>,
): Part[] {
  if (Array.isArray(container)) return (container as readonly Part[]).slice(-MOST_PARTS)
  const { size } = container as ReadonlySet<Part>
  const last: Part[] = []
  let index = 0
  for (const part of container as Iterable<Part>) if (index++ >= size - MOST_PARTS) last.push(part)
  return last
}

/** The fields of a process that changed in one event. @public */
export interface StateChange {
  /** ms of virtual time. */
  readonly at: number
  readonly node: string
  /** The new values, as short text. Contains all fields if the process has just started or the window begins. */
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
  /** The logs of servers, such as those of Raft, within the window. */
  readonly logs?: readonly LogChange[]
  /** The last view of each process that declares one. @internal */
  readonly views?: readonly LastView[]
}

/** The view of a process at the end of a run, or before its crash. @internal */
export interface LastView extends ViewCopy {
  readonly id: string
  readonly isDown: boolean
  /** The node's wall clock at the end of the run, ms. */
  readonly clock: number
  /** The log entries that the node's view has ever shown as committed. */
  readonly committed: readonly Box[]
}

/** The fields of `SimNode` that `StateLog` reads. */
interface ObservedNode {
  readonly id: string
  readonly process: object | null
  readonly role?: string
  readonly env?: { readonly host?: unknown } | null
  readonly clock?: { read(micros: number): number }
}

const named = ['role', 'state', 'status', 'phase', 'mode'] as const
const claims = ['leader', 'isLeader', 'leading', 'primary', 'isPrimary', 'master', 'isMaster'] as const
const terms = ['term', 'currentTerm', 'epoch', 'ballot', 'view', 'generation'] as const
const LONGEST_ROLE = 24

/** Records after each event which fields have changed in the process that handled it. @public */
export class StateLog implements States {
  readonly changes: StateChange[] = []
  readonly roles: RoleChange[] = []
  readonly logs: LogChange[] = []
  /** @internal */
  readonly views: LastView[] = []
  private readonly $lastView = new Map<string, View>()
  private readonly $committed = new Committed()
  private readonly lastRole = new Map<string, string | undefined>()
  private readonly last = new Map<
    string,
    { readonly process: object; readonly fields: Map<string, unknown> }
  >()
  private begun = false
  /** For each node that reports no role, the fields that diagrams could show as its role. */
  private readonly unnamed = new Map<string, FewValues>()

  constructor(
    readonly window: StateWindow,
    private readonly nodes: readonly ObservedNode[],
  ) {}

  look(node: ObservedNode, at: number): void {
    this.recordRole(node, at)
    if (at < this.window.from || at > this.window.to) return
    if (!this.begun) {
      this.begun = true
      for (const other of this.nodes) this.recordFields(other, at)
    }
    this.recordFields(node, at)
  }

  /** Stores the last views. For each server that reports no role, it uses an enum-like field as the role. @internal */
  end(micros: number): void {
    for (const { id, process, clock } of this.nodes) {
      const view = this.$lastView.get(id)
      if (!view) continue
      const committed = this.$committed.of(id)
      this.views.push({ ...copyOf(view), id, isDown: !process, clock: clock?.read(micros) ?? 0, committed })
    }
    for (const [node, { best }] of this.unnamed)
      if (!this.lastRole.has(node))
        for (const [at, role] of best) this.roles.push({ at, node, ...(role && { role }) })
  }

  private recordRole(node: ObservedNode, at: number): void {
    const { id, env, role: kind } = node
    const process = stateOf(node)
    const fields = process as Readonly<Record<string, unknown>> | null
    const view = viewOf(process)
    if (view) this.$lastView.set(id, view)
    const role = fields === null ? undefined : (view?.role ?? roleOf(fields))
    if (!this.lastRole.has(id) && !env?.host && kind !== 'client') {
      if (!this.unnamed.has(id)) this.unnamed.set(id, new FewValues())
      this.unnamed.get(id)!.look(at, process === null ? undefined : stateFields(process))
    }
    if (role === this.lastRole.get(id)) return
    this.lastRole.set(id, role)
    const term = role === undefined ? undefined : termOf(fields!)
    this.roles.push({ at, node: id, ...(role !== undefined && { role }), ...(term && { term }) })
  }

  private recordFields(node: ObservedNode, at: number): void {
    const { id } = node
    const process = stateOf(node)
    if (process === null) return
    let known = this.last.get(id)
    if (known?.process !== node.process!)
      this.last.set(id, (known = { process: node.process!, fields: new Map() }))
    const changed: Record<string, string> = {}
    const view = viewOf(process) ?? {}
    const { role, values } = copyOf(view)
    this.$committed.look(id, values)
    for (const [name, value] of Object.entries({ ...(role !== undefined && { role }), ...values })) {
      // Skip quorums: their names change, as in "votes in term 3", so old ones would stay listed forever.
      if (isQuorum(value)) continue
      const text = viewText(value)
      if (known.fields.get(name) !== text) known.fields.set(name, (changed[name] = text))
    }
    for (const [name, value] of stateFields(process)) {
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
    const log = names.some(isPartOfLog) ? logOf(process) : undefined
    if (log !== undefined) this.logs.push({ at, node: id, ...log })
  }
}

/**
 * Returns the role that a process reports: a short word in a field such as `role`, or the name of a field such as `isLeader` that is true.
 */
export function roleOf(process: Readonly<Record<string, unknown>>): string | undefined {
  for (const name of named) {
    const value = process[name]
    if (typeof value === 'string' && value.length <= LONGEST_ROLE) return value
  }
  for (const name of claims) if (process[name] === true) return name.replace(/^is/, '').toLowerCase()
  return undefined
}

export function termOf(process: Readonly<Record<string, unknown>>): RoleChange['term'] {
  const field = terms.find((name) => typeof process[name] === 'number')
  return field === undefined
    ? undefined
    : { name: field === 'currentTerm' ? 'term' : field, number: process[field] as number }
}
