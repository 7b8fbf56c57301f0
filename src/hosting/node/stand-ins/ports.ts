import workerThreads from 'node:worker_threads'
import type { Incarnation } from '../incarnation.js'
import { Broadcast, Port } from '../workers/port.js'
import { Thread } from '../workers/thread.js'
import { environmentOf, Worker } from '../workers/worker.js'
import { route, routeProperties, type AnyFunction } from './route.js'

/** Replaces `node:worker_threads` and the global classes for message channels. */
export function routePorts(): void {
  const answers = {
    MessageChannel(thread: Incarnation) {
      const [port1, port2] = Port.pair(thread, thread)
      return { port1, port2 }
    },
    BroadcastChannel: (thread: Incarnation, name: unknown) => new Broadcast(thread, String(name)).ref(),
  }
  route(globalThis, answers)
  Object.defineProperty(MessagePort, Symbol.hasInstance, {
    value: (port: object) =>
      port instanceof Port || Object.prototype.isPrototypeOf.call(MessagePort.prototype, port),
  })
  const originals: Record<string, AnyFunction> = route(workerThreads, {
    ...answers,
    Worker: (_thread, ...given: ConstructorParameters<typeof Worker>) => new Worker(...given),
    receiveMessageOnPort: (_thread, port: unknown) =>
      port instanceof Port ? port.take() : originals.receiveMessageOnPort(port),
    getEnvironmentData: (thread, key: unknown) => environmentOf(thread).get(key),
    setEnvironmentData: (thread, key: unknown, value: unknown) => void environmentOf(thread).set(key, value),
  })
  routeProperties(workerThreads, {
    // The class itself, so that programs can extend it.
    Worker: () => Worker,
    isMainThread: (thread) => !(thread instanceof Thread),
    threadId: (thread) => (thread instanceof Thread ? thread.id : 0),
    threadName: (thread) => (thread instanceof Thread ? thread.start.name : ''),
    parentPort: (thread) => (thread instanceof Thread ? thread.start.port : null),
    workerData: (thread) => (thread instanceof Thread ? thread.workerData : null),
  })
}
