import { EventEmitter, getEventListeners, getMaxListeners } from 'node:events'
import { current } from '../incarnation.js'
import type { AnyFunction } from './route.js'
import { registerWrapper } from '../../../engine/kernel/guard/wrappers.js'

/** Tells the census of a program about its listeners. The functions still do what they did, and cost no steps. */
export function routeListeners(): void {
  const holders = [
    [EventEmitter.prototype, ['on', 'addListener'], ['prependListener']],
    [EventTarget.prototype, ['addEventListener']],
  ] as const
  for (const [holder, ...functions] of holders)
    for (const names of functions) {
      const watched = new Proxy(Reflect.get(holder, names[0]) as AnyFunction, {
        apply(original, target: EventEmitter, given: [string]) {
          const result: unknown = Reflect.apply(original, target, given)
          current()?.census.listens(
            target,
            given[0],
            () => countOf(target, given[0]),
            () => limitOf(target),
          )
          return result
        },
      })
      registerWrapper(Reflect.get(holder, names[0]), watched)
      for (const name of names) Reflect.set(holder, name, watched)
    }
}

/** It calls no method that a program may have replaced. */
const countOf = (target: EventEmitter | EventTarget, event: string): number =>
  target instanceof EventTarget
    ? getEventListeners(target, event).length
    : EventEmitter.prototype.listenerCount.call(target, event)

const limitOf = (target: EventEmitter | EventTarget): number =>
  target instanceof EventTarget
    ? getMaxListeners(target)
    : EventEmitter.prototype.getMaxListeners.call(target)
