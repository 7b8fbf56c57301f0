import { rejectUnknownFields, formatValue } from '../input/input-error.js'
import { type Env, type NodeId, RemoteError } from './env.js'
import { getErrorMessage } from './error-message.js'
import { shareClassIdentity } from '../input/copies.js'

/** Marks a `Refusal` across all loaded copies of seedbed: ESM, CommonJS and the CLI. */
const REFUSAL_MARK = Symbol.for('seedbed.refusal')

/**
 * The error that a `serve` handler throws to reject a request that it has not executed, and never will. The built-in clients (`callers`) then
 * try another server, the `leader` first. If all servers reject the request, the operation ends as `fail`. After any other error, its outcome
 * is unknown. A Raft or Multi-Paxos state machine throws it to reject a command, before it changes anything.
 *
 * @example
 * ```ts
 * import { Refusal } from 'seedbed'
 * new Refusal('not the leader', { leader: 'n2' }).leader // => 'n2'
 * ```
 * @public
 */
export class Refusal extends Error {
  override readonly name = 'Refusal'
  readonly leader: NodeId | undefined
  /** @internal */
  readonly [REFUSAL_MARK] = true

  /** @param options - `leader` is the server to ask instead. It may be null or undefined if none is known */
  constructor(reason = 'refused', options: { readonly leader?: NodeId | null | undefined } = {}) {
    super(reason)
    const leader = typeof options === 'object' ? (options?.leader ?? undefined) : options
    if (typeof reason !== 'string' || typeof options !== 'object' || typeof (leader ?? '') !== 'string')
      throw new TypeError(
        `found new Refusal(${formatValue(reason)}, ${formatValue(options)}); expected a reason and the name of a server, as in new Refusal('not the leader', { leader: 'n2' })`,
      )
    try {
      rejectUnknownFields('Refusal', options, { leader: true })
    } catch (error) {
      // Throw a TypeError, because other errors in `serve` would become an error response instead of failing the run.
      throw new TypeError((error as Error).message, { cause: error })
    }
    this.leader = leader
  }
}
shareClassIdentity('Refusal', Refusal)

/** The key under which an RPC reply carries the thrown error's `code`. Symbol keys are not hashed, so it does not change the run's digest. */
const ERROR_CODE = Symbol.for('seedbed.error-code')

/** Returns an error's `code` as a property to spread into an RPC reply; an empty object if it has none. */
export function extractErrorCode(error: unknown): ErrorReplyFields {
  const { code } = Object(error) as { readonly code?: unknown }
  return typeof code === 'string' || typeof code === 'number' ? { [ERROR_CODE]: code } : {}
}

/** The fields of an RPC reply that describe an error thrown by the server. */
export interface ErrorReplyFields {
  readonly [ERROR_CODE]?: string | number
  readonly error?: string
  readonly refusal?: { readonly leader?: NodeId }
}

/** If an error is a `Refusal` (the request was not executed), returns the `refusal` property to spread into the RPC reply. @internal */
export function refusalIn(error: unknown): Pick<ErrorReplyFields, 'refusal'> | undefined {
  if (!(REFUSAL_MARK in Object(error))) return undefined
  const { leader } = error as Refusal
  return { refusal: leader === undefined ? {} : { leader } }
}

/** The reason why a state machine has not executed a command. @internal */
export interface Rejection {
  readonly reason: string
  /** Whether the command certainly changed nothing. False if the state machine threw an unexpected error, possibly halfway through. */
  readonly isCertain: boolean
}

/** An environment whose process keeps running after its state machine has thrown an unexpected error. */
export interface ErrorTolerantEnv extends Env {
  survives(bug: unknown): void
}

/**
 * Converts an error thrown by a replicated state machine to the response for the client. Any error but a `Refusal` is a bug: a simulation
 * fails, but a real server logs it and continues. So call this only where continuing cannot make the replicas diverge.
 * @internal
 */
export function rejectionOf(env: Env, error: unknown): Rejection {
  const isCertain = refusalIn(error) !== undefined
  if (!isCertain) {
    if (!('survives' in env)) throw error
    ;(env as ErrorTolerantEnv).survives(error)
  }
  return { reason: getErrorMessage(error), isCertain }
}

/** Creates the `RemoteError` for an error reply. @param mayBeCopied - whether the server may get the request again */
export function createRemoteError(
  from: NodeId,
  { error, refusal, [ERROR_CODE]: code }: ErrorReplyFields,
  mayBeCopied: boolean,
): RemoteError {
  const remote = new RemoteError(from, error!)
  if (code !== undefined) Object.assign(remote, { code })
  return refusal ? Object.assign(remote, { refusal: { ...refusal, isCertain: !mayBeCopied } }) : remote
}
