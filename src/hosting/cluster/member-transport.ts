import type { NodeId } from '../../engine/kernel/index.js'
import { unpackValue } from './packed-values.js'
import type { ClusterMember } from './cluster-member.js'
import type { MemberContext } from './member-context.js'
import { InputError, rejectUnknownFields, formatValue } from '../../engine/input/index.js'

type MemberMessageHandler = (message: unknown, from: NodeId) => unknown

/** Throws unless a member's handler is a function. Do not reword the error: saved failure files contain it, and must still replay. */
export function assertHandler(name: string, handler: unknown, example: string): void {
  if (typeof handler !== 'function')
    throw new InputError(name, `found ${formatValue(handler)}; expected a function, such as ${example}`)
}

/** The default timeout of `call`, ms. */
const DEFAULT_CALL_TIMEOUT = 1000

/**
 * Implements `send` and `call` for a cluster member, from one start until it goes down. It uses the simulator's own messages instead of
 * sockets, so that plain simulated processes can take part, and failure reports can show the contents.
 */
export class MemberTransport {
  /** Whether the member has used this transport. */
  isUsed = false
  private readonly listeners: MemberMessageHandler[] = []
  private handler: MemberMessageHandler | undefined
  /** Messages and requests that arrived before the member called `onMessage` or `onCall`. */
  private readonly waiting = { onMessage: [] as (() => void)[], onCall: [] as (() => void)[] }

  /** @param needs - called with the sender when a message or call has no handler yet, and with undefined when the member registers one */
  constructor(
    private readonly site: MemberContext,
    private readonly needs: (name: 'onMessage' | 'onCall', from: NodeId | undefined) => void,
  ) {}

  /** Returns the messaging functions of `ClusterMember`. */
  functions(): Pick<ClusterMember, 'send' | 'onMessage' | 'call' | 'onCall'> {
    const { site } = this
    const { env } = site.effects
    return {
      send: (to, message) => {
        this.isUsed = true
        site.effects.recorder?.flushEarly()
        site.attempt('send', () => env.send(to, site.packed(message)))
      },
      call: (to, request, options) => {
        if (options) site.attempt('call', () => rejectUnknownFields('options', options, { timeout: true }))
        site.effects.recorder?.flushEarly()
        return this.call(to, request, options?.timeout ?? DEFAULT_CALL_TIMEOUT)
      },
      onMessage: (listener) => {
        this.listeners.push(listener)
        this.registered('onMessage', listener)
      },
      onCall: (handler) => {
        this.handler = handler
        this.registered('onCall', handler)
      },
    }
  }

  receive(message: unknown, from: NodeId): void {
    this.deliver('onMessage', this.listeners.length > 0, from, () => {
      const copy = unpackValue(message)
      for (const listener of this.listeners.slice()) listener(copy, from)
    })
  }

  serve(request: unknown, from: NodeId): Promise<unknown> {
    const answer = async (): Promise<unknown> =>
      this.site.packed(await this.handler!(unpackValue(request), from))
    return new Promise((resolve) =>
      this.deliver('onCall', this.handler !== undefined, from, () => resolve(answer())),
    )
  }

  private call<R>(to: NodeId, request: unknown, timeout: number): Promise<R> {
    const { site } = this
    this.isUsed = true
    return new Promise((resolve, reject) => {
      // The simulator settles the call's promise outside the member's context, so the result must enter the member's event loop.
      const inEvent = (settle: () => void): unknown => site.act(() => site.loop.input(settle))
      void site
        .attempt('call', () => site.effects.env.call(to, site.packed(request), { timeout }))
        ?.then(
          (answer) => inEvent(() => resolve(unpackValue(answer) as R)),
          (error: Error) => inEvent(() => reject(error)),
        )
    })
  }

  private deliver(name: keyof typeof this.waiting, isReady: boolean, from: NodeId, act: () => void): void {
    if (isReady) return void this.site.act(() => this.site.loop.input(act))
    this.site.loop.traceOrigin(act)
    this.waiting[name].push(act)
    this.needs(name, from)
  }

  private registered(name: keyof typeof this.waiting, handler: MemberMessageHandler): void {
    assertHandler(name, handler, '(message, from) => server.receive(message, from)')
    this.isUsed = true
    this.needs(name, undefined)
    for (const act of this.waiting[name].splice(0)) this.site.loop.add('poll', act)
  }
}
