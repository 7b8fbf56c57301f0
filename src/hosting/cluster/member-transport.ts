import { assertFunction } from '../../checks/check/answers.js'
import type { NodeId } from '../../engine/kernel/index.js'
import { unpacked } from './carried.js'
import type { ClusterMember } from './cluster-member.js'
import type { MemberSite } from './member-site.js'
import { refuseUnknownFields } from '../../engine/input/index.js'

type Handler = (message: unknown, from: NodeId) => unknown

/** The time for which a call waits for its answer by default, ms. */
const TIMEOUT = 1000

/** The messages and calls of one incarnation of a member. They are those of `Env`, so processes can take part, and reports show them as they are. */
export class MemberTransport {
  /** Whether the member has used it. */
  isUsed = false
  private readonly listeners: Handler[] = []
  private handler: Handler | undefined
  /** The deliveries that wait for a listener or a handler. */
  private readonly waiting = { onMessage: [] as (() => void)[], onCall: [] as (() => void)[] }

  /** @param needs - gets the sender of each message or call that has to wait. It gets undefined when the member calls that function */
  constructor(
    private readonly site: MemberSite,
    private readonly needs: (name: 'onMessage' | 'onCall', from: NodeId | undefined) => void,
  ) {}

  /** Returns the functions for the member's code. */
  functions(): Pick<ClusterMember, 'send' | 'onMessage' | 'call' | 'onCall'> {
    const { site } = this
    const { env } = site.effects
    return {
      send: (to, message) => {
        this.isUsed = true
        site.attempt('send', () => env.send(to, site.packed(message)))
      },
      call: (to, request, options) => {
        if (options) site.attempt('call', () => refuseUnknownFields('options', options, { timeout: true }))
        return this.call(to, request, options?.timeout ?? TIMEOUT)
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
      const copy = unpacked(message)
      for (const listener of this.listeners.slice()) listener(copy, from)
    })
  }

  serve(request: unknown, from: NodeId): Promise<unknown> {
    const answer = async (): Promise<unknown> =>
      this.site.packed(await this.handler!(unpacked(request), from))
    return new Promise((resolve) =>
      this.deliver('onCall', this.handler !== undefined, from, () => resolve(answer())),
    )
  }

  private call<R>(to: NodeId, request: unknown, timeout: number): Promise<R> {
    const { site } = this
    this.isUsed = true
    return new Promise((resolve, reject) => {
      // The kernel settles its promise in an event that the member has not entered yet.
      const inEvent = (settle: () => void): unknown => site.act(() => site.loop.input(settle))
      void site
        .attempt('call', () => site.effects.env.call(to, site.packed(request), { timeout }))
        ?.then(
          (answer) => inEvent(() => resolve(unpacked(answer) as R)),
          (error: Error) => inEvent(() => reject(error)),
        )
    })
  }

  private deliver(name: keyof typeof this.waiting, isReady: boolean, from: NodeId, act: () => void): void {
    if (isReady) return void this.site.act(() => this.site.loop.input(act))
    this.waiting[name].push(act)
    this.needs(name, from)
  }

  private registered(name: keyof typeof this.waiting, handler: Handler): void {
    assertFunction(name, handler, '(message, from) => server.receive(message, from)')
    this.isUsed = true
    this.needs(name, undefined)
    for (const act of this.waiting[name].splice(0)) this.site.loop.add('poll', act)
  }
}
