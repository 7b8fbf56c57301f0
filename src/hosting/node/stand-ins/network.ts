import http from 'node:http'
import { type AnyFunction, route } from './route.js'
import net from 'node:net'
import { counter } from '../../../engine/kernel/active-turn.js'
import { outsideHandlers } from '../../../engine/kernel/guard/index.js'
import type { Socket, WhenWritten } from '../tcp/handle.js'
import { setIdleTimeout, touch } from '../tcp/idle.js'
import { beginTracking, normalized, type Callback, type WriteArguments } from '../tcp/internals.js'
import { listenAt, prepare } from '../tcp/server-handle.js'
import { routeHttp2 } from './http2.js'
import { routeTls } from './tls.js'

type Originals = Readonly<Record<string, AnyFunction>>
type Server = net.Server & { _handle: unknown }

/** Returns whether a server is one of `node:http` or `node:https`. They have no common class. */
const isHttp = (server: net.Server): boolean => 'requestTimeout' in server

/** The further steps of a write to a socket. A loop that writes without end must be stopped before its buffer fills the memory. */
const WRITE = 1700

const { clearInterval } = globalThis

/** Replaces the few functions that all of Node's code for TCP uses, so that connections use the simulated network. */
export function routeNetwork(): void {
  routeTls()
  routeHttp2()
  routeDateHeader()
  const sockets: Originals = route(net.Socket.prototype, {
    connect(this: Socket, incarnation, ...given) {
      const [options, callback] = Array.isArray(given[0])
        ? (given[0] as [object, Callback])
        : normalized(given)
      const { port, path } = options as { readonly port?: unknown; readonly path?: unknown }
      const ready =
        port === undefined && (path === undefined || path === null)
          ? options
          : prepare(incarnation, this, options as net.NetConnectOpts)
      return sockets.connect.call(this, ready, callback)
    },
    setTimeout(this: Socket, incarnation, ms: number, callback?: () => void) {
      // Node's own function throws the error.
      if (!(ms >= 0 && ms < Infinity) || typeof ms !== 'number')
        return sockets.setTimeout.call(this, ms, callback)
      return setIdleTimeout(incarnation, this, ms, callback)
    },
    write(this: Socket, _life, ...given) {
      return counter.spend(WRITE, sockets.write.apply(this, given))
    },
    _unrefTimer(this: Socket) {
      touch(this)
    },
    _writeGeneric(
      this: Socket,
      _life,
      several: boolean,
      data: WriteArguments,
      encoding: BufferEncoding,
      callback,
    ) {
      // Node's own function waits for the connection, or reports that the socket is closed.
      if (this.connecting || this._handle === null)
        return void sockets._writeGeneric.call(this, several, data, encoding, callback)
      this._pendingData = null
      this._unrefTimer()
      this._handle.write(data, encoding, callback as WhenWritten)
    },
    resetAndDestroy(this: Socket) {
      if (this._handle === null) return sockets.resetAndDestroy.call(this)
      if (this.connecting) this.once('connect', () => this._reset())
      else this._reset()
      return this
    },
  })
  const servers: Originals = route(net.Server.prototype, {
    listen(this: Server, _life, ...given) {
      if (this._handle === null) trackConnections(this)
      return servers.listen.apply(this, given)
    },
    _listen2(this: Server, incarnation, address: string | null, port: number, family: number, ...rest) {
      const [backlog, fd, flags = 0] = rest as (number | undefined)[]
      this._handle ??= Object.assign(
        listenAt(incarnation, address, port, fd, { isHttp: isHttp(this), isV6Only: (flags & 1) === 1 }),
        { owner: this },
      )
      return servers._listen2.call(this, address ?? '::', port, address === null ? 6 : family, backlog, fd)
    },
  })
}

/**
 * Stops the real timer with which an HTTP server looks for slow connections. It would also keep the whole program in memory.
 */
function trackConnections(server: net.Server): void {
  const tracking = outsideHandlers(() => beginTracking(server))
  if (tracking === undefined) return
  const { connections, timer } = tracking
  clearInterval(timer)
  // Node sorts connections by memory address, which differs between runs.
  const place = (socket: net.Socket | null): number => (socket as Socket | null)?._handle?.number ?? 0
  for (const name of ['all', 'idle'] as const) {
    const asTheyLie = connections[name].bind(connections)
    connections[name] = () => asTheyLie().sort((a, b) => place(a.socket) - place(b.socket))
  }
}

type Headers = readonly unknown[] | Readonly<Record<string, unknown>> | null | undefined

/** Sets the `Date` header of responses to virtual time, because Node caches the real time. */
function routeDateHeader(): void {
  const originals: Record<'_storeHeader', AnyFunction> = route(http.OutgoingMessage.prototype, {
    _storeHeader(this: http.ServerResponse, _life, firstLine: string, headers: Headers) {
      if (!this.sendDate) return originals._storeHeader.call(this, firstLine, headers)
      const pairs = pairsOf(this, headers)
      if (!pairs.some(([name]) => /^date$/i.test(name))) pairs.push(['Date', new Date().toUTCString()])
      return originals._storeHeader.call(this, firstLine, pairs)
    },
  })
}

/** The property in which Node keeps the headers of a response. */
let kept: symbol | undefined

/** Returns headers as pairs of name and value. Accepts all forms that `writeHead` takes, and Node's internal one. */
function pairsOf(response: http.ServerResponse, headers: Headers): [name: string, value: unknown][] {
  if (!headers) return []
  if (Array.isArray(headers)) {
    if (Array.isArray(headers[0])) return [...(headers as [string, unknown][])]
    // Node itself rejects a name without a value.
    return headers.flatMap((name: string, i) => (i % 2 === 0 ? [[name, headers[i + 1] as unknown]] : []))
  }
  kept ??= Object.getOwnPropertySymbols(response).find(({ description }) => description === 'kOutHeaders')
  const isKept = kept !== undefined && Reflect.get(response, kept) === headers
  return isKept ? Object.values(headers as Record<string, [string, unknown]>) : Object.entries(headers)
}
