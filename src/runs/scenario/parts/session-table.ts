/** The tables in which `Sessions` and `Durable` remember which requests they have executed. */
import { isObjectPrototype, isUint8Array } from '../../../engine/input/any-realm.js'
import { checkRequestId, parseOperationId } from '../../../engine/kernel/request-id.js'

export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json }

/** The serial number and the result of a client's last request. */
export interface Session {
  readonly serial: number
  readonly result: Json
  /** The number of the client's session, if sessions expire. */
  readonly session?: number
  /** The time at which the session was last used, by the timestamps in the replicated log. */
  readonly time?: number
  /**
   * The serial numbers that `once` has executed, as triples of first, last and step: [2, 8, 3] means 2, 5 and 8. If absent, all numbers up to
   * `serial` count as executed.
   */
  readonly executed?: number[]
}

export type SessionTable = Record<string, Session>

export const createSessionTable = (): SessionTable => Object.create(null) as SessionTable

/**
 * Calls `execute`, unless the session tables show that this request id has already been executed.
 *
 * @param tables - returns the tables, the newest first. `execute` may change them
 * @param keep - stores a new last request of a session
 */
export function executeOnce<R>(
  tables: () => readonly SessionTable[],
  id: string,
  execute: () => R,
  keep: (name: string, session: Session) => void,
): R {
  checkRequestId('once', id)
  if (typeof execute !== 'function') throw new TypeError('once: expected a function after the id')
  const sessionsOf = (name: string): Session[] =>
    tables().flatMap((table) => (Object.hasOwn(table, name) ? [table[name]] : []))
  const ownName = `id ${id}`
  const [own] = sessionsOf(ownName)
  if (own !== undefined) return copyPlainData(own.result) as R
  const operation = parseOperationId(id)
  const earlier = operation === undefined ? [] : sessionsOf(operation.client)
  if (earlier.some((session) => hasExecuted(session, operation!.serial)))
    return (earlier[0].serial === operation!.serial ? copyPlainData(earlier[0].result) : undefined) as R

  const answer = execute()
  if (typeof (answer as Promise<unknown> | null)?.then === 'function')
    throw new TypeError(
      'once: its function has returned a promise; expected the answer. Wait before or after once, or use Pending',
    )
  const result = copyPlainData(answer) as Json
  // A client's entry holds only its newest result. An older request that arrives late is stored under its own id, as user-defined ids are.
  if (operation?.isOfClient && operation.serial > (sessionsOf(operation.client).at(0)?.serial ?? -1)) {
    const { client, serial } = operation
    keep(client, { serial, result, executed: [serial, serial, 1] })
  } else keep(ownName, { serial: 0, result })
  return answer
}

const getExecutedRanges = ({ serial, executed }: Session): number[] => executed ?? [0, serial, 1]

function hasExecuted(session: Session, serial: number): boolean {
  if (serial > session.serial) return false
  const series = getExecutedRanges(session)
  for (let i = series.length - 3; i >= 0; i -= 3)
    if (series[i] <= serial) return serial <= series[i + 1] && (serial - series[i]) % series[i + 2] === 0
  return false
}

/** Merges an earlier and a later record of a session, which may overlap. It mutates `earlier.executed`. */
export function mergeSessions(earlier: Session | undefined, later: Session): Session {
  if (earlier === undefined || later.executed === undefined) return copySession(later)
  const executed = getExecutedRanges(earlier)
  for (let i = 0; i < later.executed.length; i += 3) {
    const [from, last, step] = later.executed.slice(i, i + 3)
    if (last <= earlier.serial) continue
    const first = from > earlier.serial ? from : last - Math.floor((last - earlier.serial - 1) / step) * step
    const end = executed.length - 3
    const gap = first - executed[end + 1]
    const continuesEarlier = executed[end] === executed[end + 1] || executed[end + 2] === gap
    if (continuesEarlier && (first === last || step === gap)) executed.splice(end + 1, 2, last, gap)
    else executed.push(first, last, step)
  }
  return { ...later, executed }
}

export const copySession = (session: Session): Session =>
  session.executed === undefined ? session : { ...session, executed: [...session.executed] }

/** Deep-copies a result, to protect it from later mutation. It copies plain data, and shares all other objects. */
export function copyPlainData<T>(value: T, copies?: Map<unknown, unknown>): T {
  if (typeof value !== 'object' || value === null) return value
  if (isUint8Array(value)) return Uint8Array.prototype.slice.call(value) as T
  const prototype = Object.getPrototypeOf(value) as object | null
  const isArray = Array.isArray(value)
  if (!isArray && prototype !== null && !isObjectPrototype(prototype)) return value
  copies ??= new Map()
  if (copies.has(value)) return copies.get(value) as T
  const copy = (isArray ? value.slice() : { ...value }) as Record<string, unknown>
  if (prototype === null) Object.setPrototypeOf(copy, null)
  copies.set(value, copy)
  for (const key of Object.keys(copy)) copy[key] = copyPlainData(copy[key], copies)
  return copy as T
}
