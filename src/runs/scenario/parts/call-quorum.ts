import { InputError, rejectUnknownFields, formatValue } from '../../../engine/input/index.js'
import { type Env, type NodeId, RemoteError } from '../../../engine/kernel/index.js'
import type { EnvOf } from '../typed.js'
import type { ServeRequest, ProcessAt, KnownName, NameOf, ReplyTo, HandlerInput } from '../types.js'

interface QuorumOptions<R> {
  readonly timeout: number
  readonly need?: number
  readonly counts?: (answer: R, from: NodeId) => boolean
  readonly id?: string
}

/** A result that does not count towards the quorum: a response that the `counts` predicate rejected, or a node's error. */
type RejectedResponse<R> = { readonly from: NodeId } & ({ readonly answer: R } | { readonly error: object })

/**
 * Sends a request to several nodes with `env.call`, and resolves to the first responses as soon as there are enough. Later responses are ignored.
 *
 * @param options - `timeout` and `id` as for `env.call`. `need` is the number of responses, by default a majority of `nodes`. With `counts`, a
 * response counts only if this function returns a true value
 * @throws (rejects) the `CallTimeoutError` or `RemoteError` after which enough responses can no longer come. Its field `refusals` lists
 * `{ from, answer }` for each response so far that did not count, and `{ from, error: { message, leader } }` for each node that threw an error
 *
 * @example
 * ```ts
 * import { callQuorum, run, scenario } from 'seedbed'
 * const member = (env) => ({
 *   serve: () => 'yes',
 *   async start() {
 *     env.note('votes', await callQuorum(env, env.nodes('server'), 'vote', { timeout: 100 }))
 *   },
 * })
 * const votes = scenario({ name: 'votes', servers: { count: 3, process: member }, duration: 1000, checks: [] })
 * const { trace } = await run(votes, { seed: 1, trace: true })
 * const { data } = [...trace].find(({ kind }) => kind === 'note').payload
 * data // => ['yes', 'yes']
 * ```
 * @public
 */
export function callQuorum<R = any, M = unknown>(
  env: Pick<Env<M>, 'call'>,
  nodes: readonly NodeId[],
  request: M,
  options: QuorumOptions<R>,
): Promise<R[]>
/** The overload for a typed environment (`EnvOf`): request and response types are inferred from the targets' `serve` methods. @public */
export function callQuorum<N, To extends string, const Q>(
  env: EnvOf<N>,
  nodes: readonly KnownName<To, NameOf<N>>[],
  request: ServeRequest<ProcessAt<N, To>, Q> & HandlerInput<ProcessAt<N, To>, 'serve'>,
  options: QuorumOptions<ReplyTo<ProcessAt<N, To>, Q>>,
): Promise<ReplyTo<ProcessAt<N, To>, Q>[]>
export function callQuorum<R>(
  env: Pick<Env, 'call'>,
  nodes: readonly NodeId[],
  request: unknown,
  options: QuorumOptions<R>,
): Promise<R[]> {
  // Do not reword these errors, for example by using `invalidValue`: they end up in saved failures, which are matched by their text.
  if (typeof options !== 'object' || options === null)
    throw new InputError('callQuorum', `${formatValue(options)} is not an object of options`)
  rejectUnknownFields('callQuorum', options, { timeout: true, need: true, counts: true, id: true })
  const { timeout, id, need = Math.floor(nodes.length / 2) + 1 } = options
  const counts = options.counts ?? ((): boolean => true)
  if (!Array.isArray(nodes as unknown) || new Set(nodes).size !== nodes.length)
    throw new InputError(
      'callQuorum',
      `${formatValue(nodes)} is not a list of different nodes, such as env.nodes('server')`,
    )
  if (!Number.isInteger(need) || need < 0 || need > nodes.length)
    throw new InputError(
      'callQuorum.need',
      `${formatValue(need)} is not a whole number from 0 to ${nodes.length}`,
    )
  if (typeof counts !== 'function')
    throw new InputError('callQuorum.counts', `${formatValue(counts)} is not a function that tests an answer`)
  // Send outside the Promise constructor. A simulated crash between two sends is an exception that must reach the caller, and the
  // constructor would turn it into a rejection.
  const calls = nodes.map((node) => env.call<R>(node, request, { timeout, ...(id !== undefined && { id }) }))
  return new Promise((resolve, reject) => {
    const answers: R[] = []
    const refusals: RejectedResponse<R>[] = []
    let spare = nodes.length - need
    const isOpen = (): boolean => answers.length < need && spare >= 0
    // Create an error only for the rejection that makes the quorum unreachable, because a stack trace costs more than the call.
    const lost = (errorOf: () => Error): void => {
      if (spare-- === 0) reject(Object.assign(errorOf(), { refusals }))
    }
    const answered = (answer: R, from: NodeId): void => {
      if (!isOpen()) return
      if (!toSyncBoolean(counts(answer, from))) {
        refusals.push({ from, answer })
        lost(() => new RemoteError(from, 'its answer does not count'))
      } else if (answers.push(answer) === need) resolve(answers)
    }
    const failed = (error: Error, from: NodeId): void => {
      if (!isOpen()) return
      if (error instanceof RemoteError)
        refusals.push({ from, error: { message: error.message, ...error.refusal } })
      lost(() => error)
    }
    for (const [i, call] of calls.entries())
      call.then(
        (answer) => {
          try {
            answered(answer, nodes[i])
          } catch (error) {
            spare = -1
            reject(error) // eslint-disable-line @typescript-eslint/prefer-promise-reject-errors -- the error of `counts` is passed on unchanged
          }
        },
        (error: Error) => failed(error, nodes[i]),
      )
    if (need === 0) resolve([])
  })
}

function toSyncBoolean(result: unknown): boolean {
  if (typeof (result as Promise<unknown> | null)?.then !== 'function') return Boolean(result)
  Promise.resolve(result).catch(() => undefined)
  throw new TypeError('callQuorum: counts has returned a promise; expected true or false')
}
