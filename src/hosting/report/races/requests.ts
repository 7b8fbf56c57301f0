import type { Trace } from '../../../engine/trace/index.js'
import type { Wire } from '../wire/wire.js'

const NONE = -1

/** Finds the client request that caused each event. */
export class Requests {
  private readonly requests: Int32Array
  /** The event that ended each request. */
  private readonly answers = new Map<number, number>()

  constructor(trace: Trace, wire: Wire) {
    this.requests = new Int32Array(trace.length)
    const open = new Map<string | undefined, number>()
    for (const event of trace) {
      const { id, kind, node } = event
      const cause = wire.causeOf(event)
      this.requests[id] = kind === 'invoke' ? id : cause === undefined ? NONE : this.requests[cause]
      if (kind === 'invoke') open.set(node, id)
      else if (kind === 'complete' && open.has(node)) this.answers.set(open.get(node)!, id)
    }
  }

  /** Returns the event in which a client sent the request that caused an event. Returns undefined if no request did. */
  of(event: number): number | undefined {
    const request = this.requests[event]
    return request === NONE ? undefined : request
  }

  /** Returns the event that ended a request. */
  endOf(request: number): number | undefined {
    return this.answers.get(request)
  }
}
