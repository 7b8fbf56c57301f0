import type net from 'node:net'
import type { Incarnation } from '../incarnation.js'
import { inContext } from '../../machine/effects.js'
import type { Timeout } from '../../machine/timers.js'
import type { SocketOfNode } from './internals.js'

type Socket = SocketOfNode<{ progresses(): boolean }>

/** The idle timeouts of sockets. Node itself would use real timers. */
const timers = new WeakMap<net.Socket, Timeout>()

/** Implements `socket.setTimeout(…)`. The caller has checked the time. */
export function setIdleTimeout(
  incarnation: Incarnation,
  socket: Socket,
  ms: number,
  callback?: () => void,
): net.Socket {
  if (socket.destroyed) return socket
  Object.assign(socket, { timeout: ms })
  forgetTimeout(socket)
  if (ms > 0)
    timers.set(
      socket,
      incarnation.timers
        .after(
          ms,
          inContext(() => void (socket._handle?.progresses() ? touch(socket) : socket.emit('timeout'))),
        )
        .unref(),
    )
  if (callback !== undefined) {
    if (ms > 0) socket.once('timeout', callback)
    else socket.removeListener('timeout', callback)
  }
  return socket
}

/** Restarts the idle timeout of a socket after activity. */
export function touch(socket: net.Socket): void {
  timers.get(socket)?.refresh()
}

export function forgetTimeout(socket: net.Socket): void {
  timers.get(socket)?.close()
  timers.delete(socket)
}
