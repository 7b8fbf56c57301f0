import dgram from 'node:dgram'
import { outsideHandlers } from '../../../engine/kernel/guard/index.js'
import type { Incarnation } from '../incarnation.js'
import { owner, stateOfUdp } from '../tcp/internals.js'
import { UdpHandle } from '../udp-handle.js'
import { type AnyFunction, route } from './route.js'

/** Gives the sockets of `node:dgram` a simulated handle. */
export function routeDatagrams(): void {
  const originals: Record<string, AnyFunction> = route(dgram, { createSocket: create, Socket: create })

  function create(
    this: unknown,
    incarnation: Incarnation,
    options?: dgram.SocketOptions,
    listener?: unknown,
  ): object {
    // Subclasses in the style of `util.inherits` call the constructor with their own object.
    const socket =
      this instanceof dgram.Socket ? this : (Object.create(dgram.Socket.prototype) as dgram.Socket)
    const isAborted = options?.signal?.aborted === true
    // The real handle is closed before it has a socket of the operating system.
    const state = outsideHandlers(() => {
      originals.Socket.call(socket, isAborted ? { ...options, signal: undefined } : options, listener)
      stateOfUdp(socket).handle.close()
      return stateOfUdp(socket)
    })
    const handle = new UdpHandle(incarnation, Reflect.get(socket, 'type') === 'udp6')
    state.handle = Object.assign(handle, { lookup: state.handle.lookup, [owner]: socket })
    return isAborted ? socket.close() : socket
  }
}
