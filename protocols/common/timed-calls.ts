import type { MessageView, NodeView, RunView } from 'seedbed'
import { nodeOf } from './nodes.js'

/** A request, until its reply has arrived. */
interface Call {
  readonly transaction: string
  readonly caller: NodeView
  /** The time on the caller's monotonic clock at which it stops waiting, ms. */
  readonly deadline: number
  /** Whether the request or its reply is on its way. Otherwise the participant has the request. */
  isInTransit: boolean
}

/** Follows the calls of coordinators that show their timeout. */
export class TimedCalls {
  private readonly open = new Map<string, Call>()
  private wasTimeoutMet = false

  /** @param names - the type of the requests, their field that names the transaction, and the caller's option with the timeout */
  constructor(
    private readonly run: RunView,
    private readonly names: Readonly<Record<'type' | 'field' | 'option', string>>,
  ) {}

  sent(message: MessageView): void {
    const { kind, from, to, call, body } = message as MessageView<Record<string, string> | undefined>
    const answered = kind === 'reply' && this.open.get(`${to} ${call}`)
    if (answered) answered.isInTransit = true
    if (kind !== 'request' || body?.type !== this.names.type) return
    const caller = nodeOf(this.run.nodes, from)
    const timeout = (caller.process as { settings?: Record<string, number> } | null)?.settings?.[
      this.names.option
    ]
    if (timeout === undefined) return
    const deadline = caller.monotonic!() + timeout
    this.open.set(`${from} ${call}`, {
      transaction: body[this.names.field],
      caller,
      deadline,
      isInTransit: true,
    })
  }

  received({ kind, from, to, call }: MessageView): void {
    const key = `${kind === 'request' ? from : to} ${call}`
    const found = this.open.get(key)
    if (found === undefined) return
    found.isInTransit = false
    if (kind !== 'reply') return
    this.wasTimeoutMet ||= !isOver(found)
    this.open.delete(key)
  }

  /** Returns whether the network has delayed a call of this transaction beyond a timeout that other calls have met. */
  isDelayed(transaction: string): boolean {
    const isLate = (call: Call): boolean =>
      call.transaction === transaction && call.isInTransit && isOver(call)
    return this.wasTimeoutMet && [...this.open.values()].some(isLate)
  }
}

/** The largest error from rounding the readings of a clock, ms. */
const ROUNDING = 0.01

const isOver = ({ caller, deadline }: Call): boolean => caller.monotonic!() >= deadline - ROUNDING
