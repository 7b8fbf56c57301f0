/** The state of one call of a persisted store's method. */
import { types } from 'node:util'
import { formatCall, type StorageTiming } from '../../machine/storage-timing.js'
import type { Legacy } from '../../../engine/kernel/legacy.js'
import type { MemberContext } from '../member-context.js'
import type { CallContext, StoreCall } from './call-context.js'
import type { Handle } from './handles.js'
import type { StoreFile } from './store-files.js'
import { isDeclaredAsync, type StoreMethod, type StoreMethods } from './values.js'
import type { WriteLog } from './write-log.js'
import type { StoreWrite } from './write.js'

export interface StoreDependencies {
  readonly site: MemberContext
  readonly store: StoreMethods
  readonly file: StoreFile
  readonly context: CallContext
  readonly log: WriteLog
  readonly timing: StorageTiming
  readonly legacy: Legacy
}

export interface StoreInvocation extends StoreCall {
  readonly handle: Handle
  readonly method: PropertyKey
  /** The method with the path of its handle, such as `collection.put`. */
  readonly name: string
  readonly given: readonly unknown[]
  /** The member's uptime at the call, ms. */
  readonly begun: number
  isAsync: boolean
  write?: StoreWrite
  /** Whether the store method has already returned without a promise, so it is either synchronous or callback-style. */
  hasReturned?: boolean
  hasCalledBack?: boolean
  /** Whether the method has called a completion callback before it returned. */
  isCompletedAtOnce?: boolean
  onResult?: (value: unknown) => void
  outcome?: { readonly hasFailed: boolean; readonly value: unknown; readonly at: number }
}

export function createInvocation(
  { site, store, file, context, legacy }: StoreDependencies,
  handle: Handle,
  method: PropertyKey,
  original: StoreMethod,
  given: readonly unknown[],
): StoreInvocation {
  const followsInnerCalls = !legacy.has('shallow-persist')
  const name = (followsInnerCalls ? (handle.route?.prefix ?? '<handle>.') : '') + String(method)
  // Unlisted handles of different classes share their names, so one's style says nothing about another.
  const isKnownAsync =
    (!followsInnerCalls || handle.route !== undefined) && file.styles.get(name) === 'promise'
  const isAsync =
    isKnownAsync || (isDeclaredAsync(original) && (followsInnerCalls || types.isAsyncFunction(original)))
  const parent = followsInnerCalls && context.current?.store === store ? context.current : undefined
  return { store, handle, method, name, given, isAsync, parent, begun: site.effects.uptime() }
}

export const formatInvocation = ({ method, given }: StoreInvocation): string => formatCall(method, given)

/** Returns whether a callback's arguments report success in Node's style. */
export const isSuccess = (given: readonly unknown[]): boolean => given.length === 0 || given[0] === null

/** Records that a method has called its last argument after it returned. */
export function noteCallback(
  { site, file }: StoreDependencies,
  call: StoreInvocation,
  given: readonly unknown[],
): void {
  const progress = call.write?.progress
  file.styles.set(call.name, 'callback')
  if (given[0] === null || given[0] === undefined) {
    file.usesCallbacks ||= given.length > 0
    call.onResult?.(given[1])
  }
  if (progress === undefined) return
  progress.endedBefore ??= file.writeCount
  progress.duration ??= site.effects.uptime() - call.begun
}

/** Reports a synchronous write that is probably asynchronous in production. */
export function reportInstantWrite(file: StoreFile, call: StoreInvocation): void {
  const ifIntended = 'If it is synchronous in production, pass { callbacks: [] } to persist'
  if (call.isCompletedAtOnce)
    file.reportNoDelay(
      call.name,
      `${call.name}() calls back synchronously, so persist may miss races. Call back with process.nextTick. ${ifIntended}`,
    )
  else if (file.usesCallbacks && !call.hasCalledBack && !call.parent && call.outcome!.value === undefined)
    file.reportNoDelay(
      call.name,
      `${call.name}() got no callback, so it is durable at once. If it takes one, pass { callbacks: ['${call.name}'] } to persist. ${ifIntended}`,
    )
}
