import diagnostics from 'node:diagnostics_channel'
import { current, type Incarnation } from '../incarnation.js'
import { type AnyFunction, route } from './route.js'

type Channel = diagnostics.Channel

interface Subscription {
  readonly channel: Channel
  readonly subscriber: unknown
  disable(): void
}

/**
 * Replaces the subscriptions of `node:diagnostics_channel`. Node has one channel of each name for the whole process. A subscriber would get the
 * messages of other programs and of later runs, and would keep its program in memory.
 */
export function routeChannels(): void {
  const subscriptions = new WeakSet<object>()
  const originals: Record<string, AnyFunction> = route(activeChannels(), {
    subscribe(this: Channel, incarnation, subscriber: AnyFunction) {
      // Node's own function throws the error.
      if (typeof subscriber !== 'function') return originals.subscribe.call(this, subscriber)
      const own = (...given: unknown[]): unknown => current() === incarnation && subscriber(...given)
      const disable = (): void => void originals.unsubscribe.call(this, own)
      const subscription: Subscription = { channel: this, subscriber, disable }
      subscriptions.add(subscription)
      incarnation.leftovers.add(subscription)
      return originals.subscribe.call(this, own)
    },
    unsubscribe(this: Channel, { leftovers }: Incarnation, subscriber: unknown) {
      const found = ([...leftovers] as Subscription[]).find(
        (one) => subscriptions.has(one) && one.channel === this && one.subscriber === subscriber,
      )
      found?.disable()
      return leftovers.delete(found!)
    },
    bindStore(
      this: Channel,
      incarnation,
      store: Parameters<Channel['bindStore']>[0],
      transform?: AnyFunction,
    ) {
      incarnation.leftovers.add({ disable: () => void this.unbindStore(store) })
      const own = (message: unknown): unknown =>
        current() !== incarnation ? undefined : transform ? transform(message) : message
      return originals.bindStore.call(this, store, own)
    },
  })
}

/** Returns the prototype that a channel has while it has subscribers. */
function activeChannels(): object {
  const channel = diagnostics.channel(Symbol('seedbed'))
  channel.subscribe(Object)
  const prototype = Object.getPrototypeOf(channel) as object
  channel.unsubscribe(Object)
  return prototype
}
