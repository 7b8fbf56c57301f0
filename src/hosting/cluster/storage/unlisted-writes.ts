/** Detects methods of a persisted store that write but are not listed. A restart loses their changes, which would look like a bug of the member. */
import { types } from 'node:util'
import { isObjectOrArray } from '../../../engine/input/is-object.js'
import { isFunction, isPlainData } from './values.js'

const SAMPLED_CALLS_PER_METHOD = 4
const MAX_SAMPLED_VALUES = 500

/** The primitive values in each public field. A field that is too large is absent. */
type FieldValues = ReadonlyMap<string, readonly unknown[]>

interface MethodEvidence {
  samples: number
  /** Whether it has returned more than undefined or a boolean, as a read does. */
  returnsData?: boolean
  /** Whether it got more than a key. */
  takesData?: boolean
  /** Whether it has made a durable write, or changed a field that was emptied again, such as a buffer or a lock. */
  isExempt?: boolean
  /** Whether it has returned nothing for several arguments, and changed no public field. */
  hasHiddenEffect?: boolean
  field?: string | undefined
  /** Whether it has changed a field since the last start. */
  hasChanged?: boolean
  isLost?: boolean
}

export class UnlistedWrites {
  /** Whether the store's methods use the member's `store`. Its fields are then caches. */
  isAdapter = false
  private durableWrites = 0
  private readonly methods = new Map<string, MethodEvidence>()
  private readonly listedFields = new Set<string>()

  noteDurableWrite(): void {
    this.durableWrites++
  }

  noteRestart(): void {
    for (const evidence of this.methods.values()) {
      evidence.isLost = evidence.field !== undefined || evidence.hasHiddenEffect === true
      evidence.samples = 0
      evidence.hasChanged = false
    }
  }

  /** Observes a call. Call the returned function at its end, with `isAlone` if no other code can have changed the objects. */
  watch(
    method: string,
    isListed: boolean,
    objects: readonly object[],
    given: readonly unknown[],
  ): (result: unknown, isAlone: boolean) => void {
    const evidence = this.methods.get(method) ?? { samples: 0 }
    this.methods.set(method, evidence)
    const isSuspect = evidence.field !== undefined && !evidence.isExempt && !evidence.returnsData
    const before =
      evidence.samples++ < SAMPLED_CALLS_PER_METHOD || isSuspect ? readFields(objects) : undefined
    if (before !== undefined) this.exemptEmptied(before)
    const { durableWrites } = this
    return (result, isAlone) => {
      evidence.returnsData ||=
        result !== undefined && typeof result !== 'boolean' && !objects.includes(result as object)
      if (before === undefined || !isAlone) return
      const after = readFields(objects)
      const changed = listChangedFields(before, after, listPrimitives(given) ?? [])
      if (isListed) return changed.forEach((field) => this.listedFields.add(field))
      evidence.isExempt ||= durableWrites !== this.durableWrites
      evidence.takesData ||= given.length > 1 || isObjectOrArray(given[0])
      evidence.hasHiddenEffect ||= given.length > 1 && result === undefined
      evidence.field ??= changed[0]
      evidence.hasChanged ||= changed.length > 0
      this.exemptEmptied(after)
    }
  }

  private exemptEmptied(fields: FieldValues): void {
    for (const evidence of this.methods.values())
      if (evidence.hasChanged && !this.listedFields.has(evidence.field!))
        evidence.isExempt ||= fields.get(evidence.field!)?.length === 0
  }

  /** Describes the methods whose changes a restart has lost. `isCertain` is false if the data may be volatile by design. */
  list(): { readonly method: string; readonly text: string; readonly isCertain: boolean }[] {
    const savesNothing = this.durableWrites === 0
    return [...this.methods].flatMap(([method, { field, isLost, isExempt, returnsData, takesData }]) => {
      if (this.isAdapter || !isLost || isExempt) return []
      const isCertain = field !== undefined && (savesNothing || this.listedFields.has(field))
      if (returnsData ? !(isCertain && takesData) : field === undefined && !savesNothing) return []
      const effect = field === undefined ? 'seems to write' : `changes the field "${field}"`
      return {
        method,
        isCertain,
        text: `persist cannot replay ${method}() after a restart: it ${effect}, but is not listed. Add it to the writes`,
      }
    })
  }
}

/** Returns the fields that have gained an argument or lost values. Counters and reordered caches do neither. */
function listChangedFields(before: FieldValues, after: FieldValues, given: readonly unknown[]): string[] {
  return [...after].flatMap(([field, values]) => {
    const old = before.get(field) ?? values
    const isGained = (value: unknown): boolean => values.includes(value) && !old.includes(value)
    return values.length < old.length || given.some(isGained) ? field : []
  })
}

function readFields(objects: readonly object[]): FieldValues {
  const fields = new Map<string, readonly unknown[]>()
  for (const object of new Set(objects))
    for (const [field, value] of types.isMap(object) ? [['entries', object] as const] : listFields(object)) {
      const values = listPrimitives(value)
      if (values !== undefined) fields.set(field, values)
    }
  return fields
}

const listFields = (object: object): (readonly [string, unknown])[] =>
  Object.keys(object).map((field) => [field, Object.getOwnPropertyDescriptor(object, field)!.value])

function listPrimitives(root: unknown): unknown[] | undefined {
  const queue = [root]
  for (const value of queue)
    for (const item of listItems(value)) if (queue.push(item) > MAX_SAMPLED_VALUES) return undefined
  return queue.filter((value) => value !== undefined && typeof value !== 'object' && !isFunction(value))
}

function listItems(value: unknown): Iterable<unknown> {
  if (types.isMap(value)) return Map.prototype.values.call(value)
  if (types.isSet(value)) return Set.prototype.values.call(value)
  if (Array.isArray(value)) return value as unknown[]
  return isPlainData(value) ? listFields(value).map(([, item]) => item) : []
}
