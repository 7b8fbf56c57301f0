import net from 'node:net'

/**
 * The undocumented parts of Node on which simulated connections depend, with the functions that `stand-ins/network.ts` replaces: `_writeGeneric`
 * and `_unrefTimer` of sockets, `_listen2` of servers. `test/hosting/node/internals.test.ts` checks each part, and shows which one a new version of Node has changed.
 */
export type SocketOfNode<Handle> = net.Socket & {
  /** The operating system's side of the socket. */
  _handle: Handle | null
  /** Data that was written before the connection was open. */
  _pendingData: unknown
  _undestroy(): void
  _unrefTimer(): void
  _reset(): void
  parser?: { close?(): void; [callback: number]: (...given: unknown[]) => unknown } | null
}

/** The properties in which an HTTP parser has its callbacks, and the argument of `onHeadersComplete` that tells whether a request asks for an upgrade. */
export const PARSER = {
  onHeaders: 1,
  onHeadersComplete: 2,
  onBody: 3,
  onMessageComplete: 4,
  upgradeArgument: 7,
}

/** The arguments of `_writeGeneric`: one chunk with its encoding, or a list of them. */
export type WriteArguments =
  | string
  | Uint8Array
  | readonly { readonly chunk: string | Uint8Array; readonly encoding: BufferEncoding }[]

export type Callback = (() => void) | null

/** Reads the arguments of `connect` and `listen`. */
export const { _normalizeArgs: normalized } = net as unknown as {
  readonly _normalizeArgs: (given: readonly unknown[]) => [options: object, callback: Callback]
}

/** The property of a handle in which Node looks for its socket. */
export const owner: unique symbol = ownerSymbol() as never

function ownerSymbol(): symbol {
  const handle = {}
  new net.Socket({ handle, manualStart: true } as net.SocketConstructorOpts)
  return Object.getOwnPropertySymbols(handle)[0]
}

/** Returns the property of an object whose name is a symbol with this description. */
function hidden(holder: object, description: string): unknown {
  const symbol = Object.getOwnPropertySymbols(holder).find((one) => one.description === description)
  return symbol && Reflect.get(holder, symbol)
}

/** Returns the object in which a socket of `node:dgram` keeps its handle. */
export const stateOfUdp = (socket: object) =>
  hidden(socket, 'state symbol') as { handle: { readonly lookup: unknown; close(): void } }

/** The option `onread` of a socket: a buffer of the program for received data. */
export interface OnRead {
  readonly buffer: Uint8Array | (() => Uint8Array)
  readonly callback: (count: number, buffer: Uint8Array) => unknown
}

/** Returns the option `onread` with which a socket was made, if it has one. */
export function onReadOf(socket: net.Socket): OnRead | undefined {
  const buffer = hidden(socket, 'kBufferGen') ?? hidden(socket, 'kBuffer')
  const callback = hidden(socket, 'kBufferCb')
  return typeof callback === 'function' ? ({ buffer, callback } as OnRead) : undefined
}

type Connections = Record<'all' | 'idle', () => { readonly socket: net.Socket | null }[]>

/** The state that an HTTP server creates when it starts to listen: a list of its connections, and a timer that looks for slow ones. */
export interface Tracking {
  readonly connections: Connections
  readonly timer: NodeJS.Timeout
}

/** Creates this state before the HTTP server listens. Returns undefined for other servers, and on the second call. */
export function beginTracking(server: net.Server): Tracking | undefined {
  const listeners = server.listeners('listening') as (() => void)[]
  const begin = listeners.find(({ name }) => name === 'setupConnectionsTracking')
  if (begin === undefined) return undefined
  server.off('listening', begin)
  begin.call(server)
  return {
    connections: hidden(server, 'http.server.connections') as Connections,
    timer: hidden(server, 'http.server.connectionsCheckingInterval') as NodeJS.Timeout,
  }
}

/** Returns the object in whose property `errmap` Node looks up the numbers of errors. */
export const libuvBinding = () =>
  (process as unknown as { binding(name: string): { errmap?: Map<number, unknown> } }).binding('uv')
