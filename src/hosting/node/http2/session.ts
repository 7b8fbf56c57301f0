import { EventEmitter } from 'node:events'
import type http2 from 'node:http2'
import type { Duplex } from 'node:stream'
import { bytesOf } from '../../http2/frames.js'
import { inContext } from '../../machine/effects.js'
import { nodeError } from '../../machine/errors.js'
import type { Incarnation } from '../incarnation.js'
import type { Channel } from './channel.js'
import { socketKey } from './compatibility.js'
import { Connection, type ConnectionUser, type ConnectionLimits } from './connection.js'
import {
  CANCEL,
  http2Error,
  INTERNAL_ERROR,
  NO_ERROR,
  protocolError,
  requireRange,
  requireType,
} from './errors.js'
import { IdleTimer } from './idle-timer.js'
import { LARGEST_WINDOW, packed, type Settings } from './settings.js'
import type { Http2Stream, StreamHost } from './stream.js'

/** The socket of a session. It may be any stream. */
export interface Socket extends Duplex {
  readonly connecting?: boolean
  readonly secureConnecting?: boolean
  readonly encrypted?: boolean
  readonly alpnProtocol?: string | false | null
  readonly servername?: string | false | null
  readonly remoteAddress?: string
  readonly remotePort?: number
  ref?(): unknown
  unref?(): unknown
}

export interface SessionOptions extends ConnectionLimits {
  readonly settings?: http2.Settings
  readonly maxOutstandingPings?: number
  readonly maxOutstandingSettings?: number
}

type PingCallback = (error: Error | null, ms?: number, payload?: Buffer) => void
type SettingsCallback = (error: Error | null, settings: Settings, ms: number) => void

/** The sockets that belong to a session. */
const bound = new WeakSet<object>()

/** The methods of a socket that would disturb its session. */
const FORBIDDEN = /^(destroy|emit|end|pause|read|resume|write|setEncoding|setKeepAlive|setNoDelay)$/

const latin1 = ({ buffer, byteOffset, byteLength }: ArrayBufferView): string =>
  Buffer.from(buffer, byteOffset, byteLength).toString('latin1')

/** A session of `node:http2`. This class has what the sessions of clients and servers have in common. */
export abstract class Http2Session extends EventEmitter {
  closed = false
  destroyed = false
  encrypted: boolean | undefined
  alpnProtocol: string | false | null | undefined
  goawayCode = NO_ERROR
  goawayLastStreamID = 0;
  [socketKey]: Socket | undefined
  readonly #host: StreamHost
  readonly #options: SessionOptions
  readonly #idle: IdleTimer
  readonly #streams = new Set<Http2Stream>()
  /** The PING and SETTINGS frames that wait for their answer, oldest first. */
  readonly #pings: { readonly at: number; readonly callback: PingCallback }[] = []
  readonly #settings: { readonly at: number; readonly callback?: SettingsCallback }[] = []
  #connection: Connection | undefined
  #proxy: object | undefined
  #pingCount = 0
  #hasGoaway = false
  #destroyCode = NO_ERROR

  /** @param type - 0 for a server and 1 for a client */
  constructor(
    incarnation: Incarnation,
    readonly type: 0 | 1,
    socket: Socket,
    options: SessionOptions,
  ) {
    super()
    if (bound.has(socket)) throw http2Error('SOCKET_BOUND')
    bound.add(socket)
    this[socketKey] = socket
    this.#options = options
    this.#idle = new IdleTimer(incarnation.timers, this)
    this.#host = {
      incarnation,
      session: this,
      code: () => this.goawayCode || this.#destroyCode,
      touch: () => this.#idle.touch(),
      add: (stream) => void this.#streams.add(stream),
      remove: (stream) => {
        this.#streams.delete(stream)
        if (this.closed) this.#later(() => this.#destroyIfDone())
      },
    }
    const afterFrames = (act: () => void): void =>
      this.#connection === undefined ? act() : this.#connection.transport.afterFrames(act)
    socket.on('error', (error) => afterFrames(() => this.#socketFailed(error)))
    socket.on('close', () => afterFrames(() => this.#socketClosed()))
    if (socket.connecting !== true && socket.secureConnecting !== true) this.#start(socket)
    else socket.once(socket.encrypted ? 'secureConnect' : 'connect', () => this.#start(socket))
  }

  get connecting(): boolean {
    return this.#connection === undefined
  }

  get pendingSettingsAck(): boolean {
    return this.#settings.length > 0
  }

  get localSettings(): Partial<Settings> {
    return { ...(!this.destroyed && this.#connection?.local) }
  }

  get remoteSettings(): Partial<Settings> {
    return { ...(!this.destroyed && this.#connection?.remote) }
  }

  get originSet(): string[] | undefined {
    if (this.encrypted !== true || this.destroyed) return undefined
    const { servername, remoteAddress, remotePort } = this[socketKey]!
    return [new URL(`https://${servername || remoteAddress?.replace(/.*:.*/, '[$&]')}:${remotePort}`).origin]
  }

  get state(): object {
    if (this.destroyed || this.#connection === undefined) return {}
    const { receiveWindow, nextStream, lastAccepted, sendWindow, queued } = this.#connection
    return {
      effectiveLocalWindowSize: receiveWindow.size,
      effectiveRecvDataLength: receiveWindow.used,
      nextStreamID: nextStream,
      localWindowSize: receiveWindow.size - receiveWindow.used,
      lastProcStreamID: lastAccepted,
      remoteWindowSize: sendWindow,
      outboundQueueSize: queued,
      deflateDynamicTableSize: 0,
      inflateDynamicTableSize: 0,
    }
  }

  /** The socket, without the methods that would disturb the session. */
  get socket(): object | undefined {
    if (this[socketKey] === undefined) return undefined
    const socket = (key: string | symbol = ''): Socket => {
      if (FORBIDDEN.test(String(key))) throw http2Error('NO_SOCKET_MANIPULATION')
      if (this[socketKey] === undefined) throw http2Error('SOCKET_UNBOUND')
      return this[socketKey]
    }
    const get = (_target: object, key: string | symbol): unknown => {
      const holder = key === 'setTimeout' || key === 'ref' || key === 'unref' ? this : socket(key)
      const value = Reflect.get(holder, key) as unknown
      return typeof value === 'function' ? value.bind(holder) : value
    }
    return (this.#proxy ??= new Proxy(this, {
      get,
      set: (_target, key, value) => Reflect.set(socket(key), key, value),
      getPrototypeOf: () => Reflect.getPrototypeOf(socket()),
    }))
  }

  setTimeout(ms: number, callback?: () => void): this {
    if (!this.destroyed) this.#idle.set(ms, callback)
    return this
  }

  ref(): void {
    this[socketKey]?.ref?.()
  }

  unref(): void {
    this[socketKey]?.unref?.()
  }

  setNextStreamID(id: number): void {
    requireRange('id', id, 2 ** 32 - 1)
    this.whenConnected((connection) => {
      if (id >= connection.nextStream && id % 2 === this.type) connection.nextStream = id
    })
  }

  setLocalWindowSize(size: number): void {
    requireRange('windowSize', size, LARGEST_WINDOW)
    this.whenConnected((connection) => connection.setReceiveWindow(size))
  }

  settings(settings?: http2.Settings, callback?: SettingsCallback): void {
    const payload = packed(settings)
    this.whenConnected((connection) => {
      if (this.#settings.length >= (this.#options.maxOutstandingSettings ?? 10))
        return this.destroy(http2Error('MAX_PENDING_SETTINGS_ACK'))
      this.#settings.push({ at: this.#now(), callback: callback && inContext(callback) })
      connection.sendSettings(payload)
    })
  }

  ping(...given: [PingCallback] | [ArrayBufferView | undefined, PingCallback]): boolean | undefined {
    const [payload, callback] = typeof given[0] === 'function' ? [undefined, given[0]] : [given[0], given[1]!]
    if (this.destroyed) throw http2Error('INVALID_SESSION')
    if (payload && payload.byteLength !== 8) throw http2Error('PING_LENGTH')
    requireType('callback', callback, 'function')
    if (this.#connection === undefined || this.closed)
      return void process.nextTick(callback, http2Error('PING_CANCEL'))
    if (this.#pings.length >= (this.#options.maxOutstandingPings ?? 10)) {
      callback(http2Error('PING_CANCEL'))
      return false
    }
    this.#pings.push({ at: this.#now(), callback: inContext(callback) })
    this.#connection.ping(payload ? latin1(payload) : bytesOf(0) + bytesOf(++this.#pingCount))
    return true
  }

  goaway(code = NO_ERROR, lastStreamID = 0, data?: ArrayBufferView): void {
    requireType('code', code, 'number')
    requireType('lastStreamID', lastStreamID, 'number')
    this.whenConnected((connection) => connection.sendGoaway(code, lastStreamID, data ? latin1(data) : ''))
  }

  close(callback?: () => void): void {
    if (this.closed || this.destroyed) return
    this.closed = true
    if (typeof callback === 'function') this.once('close', callback)
    this.goaway()
    this.#destroyIfDone()
  }

  destroy(reason: Error | number | null = NO_ERROR, given?: number): void {
    if (this.destroyed) return
    const isCode = typeof reason === 'number'
    const error = (isCode ? reason !== NO_ERROR && http2Error('SESSION_ERROR', reason) : reason) || undefined
    const code = isCode ? reason : (given ?? (error ? INTERNAL_ERROR : NO_ERROR))
    this.destroyed = true
    this.#destroyCode = code
    this.#idle.stop()
    this.removeAllListeners('timeout')
    const cause = error ? ` (caused by: ${error.message})` : ''
    for (const stream of this.#streams)
      stream.destroy(stream.pending ? http2Error('STREAM_CANCEL', cause, error && { cause: error }) : error)
    this.#connection?.terminate(code)
    for (const { callback } of this.#pings.splice(0)) this.#later(() => callback(http2Error('PING_CANCEL')))
    this.#releaseSocket(error)
  }

  protected get streamHost(): StreamHost {
    return this.#host
  }

  /** Called with a stream that the peer has opened. */
  protected opened(_channel: Channel): void {}

  /** Calls `act` now, or when the socket is connected. Throws if the session is destroyed. */
  protected whenConnected(act: (connection: Connection) => void): void {
    if (this.destroyed) throw http2Error('INVALID_SESSION')
    this.#idle.touch()
    if (this.#connection !== undefined) act(this.#connection)
    else this.once('connect', () => void (this.destroyed || act(this.#connection!)))
  }

  #now(): number {
    return this.#host.incarnation.effects.uptime()
  }

  #later(act: () => void): void {
    this.#host.incarnation.loop.add('check', act)
  }

  #start(socket: Socket): void {
    if (!this.destroyed) {
      const { loop } = this.#host.incarnation
      this.#connection = new Connection(socket, this.type === 1, this.#options, this.#user(), loop)
      this.encrypted = socket.encrypted === true
      this.alpnProtocol = this.encrypted ? socket.alpnProtocol : 'h2c'
      try {
        this.settings(this.#options.settings)
      } catch (error) {
        socket.destroy(error as Error)
      }
    }
    process.nextTick(() => this.emit('connect', this, socket))
  }

  #user(): ConnectionUser {
    return {
      opened: (channel) => this.opened(channel),
      active: () => this.#idle.touch(),
      flushed: () => void (this.closed && process.nextTick(() => this.#destroyIfDone())),
      failed: (error) => this.destroy(error),
      remoteSettings: () => void this.emit('remoteSettings', this.remoteSettings),
      settingsAcknowledged: () => {
        const { at, callback } = this.#settings.shift()!
        callback?.(null, this.localSettings as Settings, this.#now() - at)
        this.emit('localSettings', this.localSettings)
      },
      pinged: (bytes, isAnswer) => {
        const payload = Buffer.from(bytes, 'latin1')
        if (!isAnswer) return void this.emit('ping', payload)
        const ping = this.#pings.shift()
        if (ping === undefined) this.destroy(protocolError())
        else ping.callback(null, this.#now() - ping.at, payload)
      },
      goaway: (code, lastStream, data) => {
        this.#hasGoaway = true
        this.goawayCode = code
        this.goawayLastStreamID = lastStream
        this.emit('goaway', code, lastStream, data === '' ? undefined : Buffer.from(data, 'latin1'))
        if (code === NO_ERROR) this.close()
        else this.destroy(http2Error('SESSION_ERROR', code), NO_ERROR)
      },
    }
  }

  #destroyIfDone(): void {
    if (this.closed && this.#streams.size === 0 && !this.#connection?.queued) this.destroy()
  }

  #socketFailed(error: NodeJS.ErrnoException): void {
    // A peer may reset the connection after its GOAWAY.
    this.destroy(error.code === 'ECONNRESET' && this.#hasGoaway ? undefined : error)
  }

  #socketClosed(): void {
    if (this.destroyed) return
    for (const stream of this.#streams) stream.close(CANCEL)
    this.closed = true
    this.destroy(this.connecting ? nodeError(Error, 'ERR_SOCKET_CLOSED', 'Socket is closed') : null, NO_ERROR)
  }

  /** Closes the socket, and then emits `close`. After `close()` the session waits for the peer to close its side. */
  #releaseSocket(error: Error | undefined): void {
    const socket = this[socketKey]!
    this[socketKey] = undefined
    const emitClose = (): void => {
      if (error !== undefined) this.emit('error', error)
      this.emit('close')
    }
    if (socket.destroyed) return process.nextTick(emitClose)
    socket.on('close', emitClose)
    socket.resume()
    socket.end(() => void (this.closed || this.#later(() => socket.destroy(error))))
  }
}
