/** Finds out whether the state that a check reads ever changes, and lists its values for a message. */
import type { ObservedRead } from '../../../../checks/check/altered/read-interceptor.js'
import {
  ANY_ITEM_PATH_SEGMENT,
  type PropertyPath,
  getCollectionSize,
} from '../../../../checks/check/altered/property-path.js'
import type { NodeView } from '../../../../checks/check/index.js'
import { formatValue } from '../../../../engine/input/index.js'
import { type HostedProcess, isHosted } from '../../../../engine/kernel/member-state.js'
import { isStateHolder } from './member-fields.js'

/** The values that a field had when a check first read it on one node. Later reads are compared with them to detect a change. */
interface FirstReadValues {
  readonly event: number
  readonly values: Set<unknown>
  /** The keys that lead from the process to the field, if it may have changed before the first read. */
  readonly keys: readonly string[] | undefined
}

/** Returns the keys from a process to a path; undefined if it passes through an item or a call. */
function listKeys({ isProcess, key, parent }: PropertyPath): string[] | undefined {
  if (isProcess) return []
  const above = key === ANY_ITEM_PATH_SEGMENT || key.endsWith(')') ? undefined : listKeys(parent!)
  return above && [...above, key]
}

const toComparable = (value: unknown): unknown =>
  typeof value === 'object' && value !== null
    ? `${getCollectionSize(value) ?? Object.keys(value).length} parts`
    : value

const getDataField = (holder: unknown, key: unknown): unknown =>
  Object.getOwnPropertyDescriptor(Object(holder), key as string)?.value

export class StateChangeDetector {
  hasChanged = false
  hasReadState = false
  /** Whether the check reads the result of a method, a getter or a `view`. That may be constant by design, like the sum of all accounts. */
  readsComputedValue = false
  private event = 0
  private readonly firsts = new Map<PropertyPath, Map<string | undefined, FirstReadValues>>()
  private readonly processes = new Map<string | undefined, object | null>()

  nextEvent(): void {
    this.event++
  }

  /** Compares the fields that the check began to read late, after each event of their node. The next run thus shows their initial values. */
  look({ id, process }: NodeView): void {
    if (this.hasChanged) return
    this.processes.set(id, process as object | null)
    if (process === null) return
    for (const ofPath of this.firsts.values()) {
      const { keys, values } = ofPath.get(id) ?? {}
      if (keys === undefined) continue
      const state: unknown = isHosted(process as object) ? Reflect.get(process as object, keys[0]) : process
      if (state === undefined) continue
      const value = keys.slice(state === process ? 0 : 1).reduce(getDataField, state)
      this.hasChanged ||= !values!.has(toComparable(value))
    }
  }

  /**
   * Records a value that the check has read, and notes whether it differs from the first value of that field.
   *
   * @param isLate - whether a server has handled an event after starting
   */
  read(read: ObservedRead, isLate: boolean): void {
    const { path, value, node } = read
    if (this.hasChanged || isStateHolder(path)) return
    // Reading any message, note or operation counts as a change.
    if (!path.isState)
      return void (this.hasChanged =
        /^an? (message|note|operation)$/.test(path.parent?.what ?? '') && path.key !== 'node')
    this.hasReadState = true
    const isComputed = this.isComputed(read)
    this.readsComputedValue ||= isComputed
    const ofPath = this.firsts.get(path) ?? new Map<string | undefined, FirstReadValues>()
    let first = ofPath.get(node)
    if (first === undefined) {
      const keys = isLate && !isComputed ? listKeys(path) : undefined
      if (isLate && keys === undefined) return void (this.hasChanged = true)
      this.firsts.set(path, ofPath.set(node, (first = { event: this.event, values: new Set(), keys })))
    }
    if (first.event === this.event) first.values.add(toComparable(value))
    else this.hasChanged = !first.values.has(toComparable(value))
  }

  private isComputed({ path, holder, key, value, node }: ObservedRead): boolean {
    if (getCollectionSize(holder) !== undefined || path.key === 'has()') return false
    const { view, exports } = (this.processes.get(node) ?? {}) as Partial<HostedProcess>
    return path.key.endsWith(')') || !Object.is(getDataField(holder === view ? exports : holder, key), value)
  }
}

const MAX_SHOWN_FIELDS = 4

/** Summarises what a check read, such as `sales: up to 4 items; sales[].seat: 1, 2, 3`. Fields that never existed come first. */
export function describeReads(paths: readonly PropertyPath[]): string {
  const isData = (path: PropertyPath): boolean =>
    path.isState || path.parent?.what === undefined || !/node|run|moment/.test(path.parent.what)
  const isAbsent = ({ values, sample }: PropertyPath): boolean =>
    sample === undefined && [...values].every((value) => value === undefined)
  const telling = paths.filter(
    (path) => path.parent !== undefined && isData(path) && !path.key.startsWith('Symbol'),
  )
  const texts = [...telling.filter(isAbsent), ...telling.filter((path) => !isAbsent(path))].flatMap(
    ({ text, values, longest, sample, fields, parent }) => {
      if (longest !== undefined)
        return `${text}: ${longest === 0 ? 'empty' : `up to ${longest} ${longest === 1 ? 'item' : 'items'}`}`
      if (sample !== undefined)
        return fields.size === 0 && parent?.what === undefined ? `${text}: an object` : []
      const some = [...values]
        .slice(0, 3)
        .map((value) => (value === undefined ? 'undefined' : formatValue(value).slice(0, 20)))
      return some.length === 0 ? [] : `${text}: ${some.join(', ')}${values.size > 3 ? ' …' : ''}`
    },
  )
  return texts.slice(0, MAX_SHOWN_FIELDS).join('; ') + (texts.length > MAX_SHOWN_FIELDS ? '; …' : '')
}
