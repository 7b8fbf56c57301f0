import { formatValue } from '../../../engine/input/index.js'
import { type Refusal, refusalIn } from '../../../engine/kernel/refusal.js'
import { checkRequestId } from '../../../engine/kernel/request-id.js'
import { DISPLAY_VALUE } from '../../../engine/kernel/shown-as.js'
import { copyPlainData } from './session-table.js'

interface PendingResponse<R> {
  readonly answer: Promise<R>
  readonly resolve: (answer: R) => void
  readonly reject: (error: Error) => void
}

/**
 * The requests to which a server responds in a later event, such as the one that commits their log entries.
 *
 * @typeParam R - the responses
 * @example
 * ```ts
 * import { Pending } from 'seedbed'
 * const pending = new Pending()
 * const answer = pending.wait('order-1')
 * pending.answer('order-1', 'paid')
 * await answer // => 'paid'
 * ```
 * @public
 */
export class Pending<R = any> {
  private readonly waiting = new Map<string, PendingResponse<R>>()

  /**
   * Registers a request, and returns a promise of its response for the `serve` handler to return. Duplicates of a request get the same
   * promise. Call it before any code that may call `answer` synchronously.
   */
  wait(id: string): Promise<R> {
    checkRequestId('Pending.wait', id)
    const known = this.waiting.get(id)
    if (known !== undefined) return known.answer
    let settlers!: Omit<PendingResponse<R>, 'answer'>
    const answer = new Promise<R>((resolve, reject) => void (settlers = { resolve, reject }))
    // Avoid an unhandled rejection if the request handler throws before it returns this promise.
    answer.catch(() => undefined)
    this.waiting.set(id, { answer, ...settlers })
    return answer
  }

  /** Responds to a request with a copy of the value. It does nothing if no request with this id is waiting, so followers may call it too. */
  answer(id: string, answer: R): void {
    checkRequestId('Pending.answer', id)
    this.waiting.get(id)?.resolve(copyPlainData(answer))
    this.waiting.delete(id)
  }

  /**
   * Ends all waiting requests with an error, as a leader does when it steps down.
   *
   * @param reason - with a string, the outcome is unknown. A `Refusal` promises that the request has had no effect, and will have none
   * @param options - `id` ends only this request
   */
  abandon(
    reason: string | Refusal = 'the server has given up the request',
    options?: { readonly id: string },
  ): void {
    if (options !== undefined && typeof options?.id !== 'string')
      throw new TypeError(
        `Pending.abandon: found the options ${formatValue(options)}; expected { id }, or none for all requests`,
      )
    for (const id of options === undefined ? [...this.waiting.keys()] : [options.id]) {
      this.waiting.get(id)?.reject(refusalIn(reason) ? (reason as Refusal) : new Error(reason as string))
      this.waiting.delete(id)
    }
  }

  /** @internal */
  [DISPLAY_VALUE](): object {
    return [...this.waiting.keys()]
  }
}
