import { type Model, createUnknownOperationError } from '../model.js'
import { markBuiltIn } from './collections.js'
import { toKeyName } from '../values.js'

/** Inputs of {@link mutex}. With `owner`, only the owner can release the mutex. @public */
export type MutexInput = { f: 'acquire' | 'release'; owner?: string | number }

/**
 * Returns the model of a mutual-exclusion lock. It can be acquired while it is free, and released while it is held. The response `false`
 * means that the attempt was rejected because of the state of the lock.
 *
 * @example
 * ```ts
 * checkLinearizability(history, mutex())
 * ```
 * @public
 */
export function mutex(): Model<string, MutexInput, unknown> {
  return markBuiltIn({
    name: 'mutex',
    init: () => 'free',
    step(state, input, output) {
      if (input.f !== 'acquire' && input.f !== 'release')
        throw createUnknownOperationError('mutex', (input as { f: unknown }).f, ['acquire', 'release'])
      const held = `held by ${toKeyName(input.owner ?? null)}`
      const succeeds = input.f === 'acquire' ? state === 'free' : state === held
      if (output === false) return succeeds ? undefined : state
      return succeeds ? (input.f === 'acquire' ? held : 'free') : undefined
    },
    pure: (_input, output) => output === false,
  })
}

/** A recorded token beyond 2^53 is a bigint. */
const increment = (token: number | bigint): number =>
  (typeof token === 'bigint' ? token + 1n : token + 1) as number

/** Inputs of {@link fencedLock}. @public */
export type FencedLockInput = { f: 'acquire' } | { f: 'release' }

/** State of {@link fencedLock}. @public */
export interface FencedLockState {
  readonly held: boolean
  /** The largest fencing token that was returned. */
  readonly token: number
}

/**
 * Returns the model of a lock. `acquire` returns a fencing token: an integer that is larger than all earlier tokens.
 *
 * @example
 * ```ts
 * checkLinearizability(history, fencedLock())
 * ```
 * @public
 */
export function fencedLock(): Model<FencedLockState, FencedLockInput, number> {
  return markBuiltIn<FencedLockState, FencedLockInput, number>({
    name: 'fenced-lock',
    init: () => ({ held: false, token: -Infinity }),
    step({ held, token }, input, output) {
      if (input.f === 'release') return held ? { held: false, token } : undefined
      if (input.f !== 'acquire')
        throw createUnknownOperationError('fenced-lock', (input as { f: unknown }).f, ['acquire', 'release'])
      if (held) return undefined
      // If the response was lost, assume the smallest valid token. That rules out the fewest tokens for later `acquire` calls.
      if (output === undefined) return { held: true, token: increment(token) }
      // `>` would coerce `null`, booleans and arrays to numbers.
      if (typeof output === 'object' || typeof output === 'boolean') return undefined
      return output > token ? { held: true, token: output } : undefined
    },
    identity: ({ held, token }) => (held ? `held ${token}` : `free ${token}`),
  })
}
