import net from 'node:net'
import tls from 'node:tls'
import { isObjectOrArray } from '../../../engine/input/is-object.js'
import { inContext } from '../../machine/effects.js'
import { current, type Incarnation } from '../incarnation.js'
import type { Socket } from '../tcp/handle.js'
import { agreedWith, agreeOn, announce, protocolsOf } from '../tcp/alpn.js'
import { normalized } from '../tcp/internals.js'
import { unsupportedCall } from '../../machine/refusal.js'
import { route } from './route.js'

type Known = 'ALPNProtocols' | 'host' | 'servername' | 'timeout'

interface Options extends net.SocketConstructorOpts, Pick<tls.ConnectionOptions, Known> {
  readonly rejectUnauthorized?: boolean
  readonly socket?: Socket
  readonly requestCert?: boolean
}

const CIPHER = { name: 'TLS_AES_256_GCM_SHA384', standardName: 'TLS_AES_256_GCM_SHA384', version: 'TLSv1.3' }

const SOCKETS_ONLY = 'TLS goes over sockets, not over other streams'

/** Methods of a TLS socket that describe the encryption. */
const answers = {
  getCipher: () => CIPHER,
  getProtocol: () => 'TLSv1.3',
  getPeerCertificate(this: { readonly servername?: string }) {
    return { subject: { CN: this.servername ?? 'localhost' } }
  },
  getCertificate: () => ({}),
  getPeerX509Certificate: () => undefined,
  getX509Certificate: () => undefined,
  getEphemeralKeyInfo: () => ({}),
  getSharedSigalgs: () => [],
  getFinished: () => undefined,
  getPeerFinished: () => undefined,
  getSession: () => undefined,
  getTLSTicket: () => undefined,
  isSessionReused: () => false,
  renegotiate(_options: unknown, callback?: (error: null) => void) {
    if (callback !== undefined) process.nextTick(callback, null)
    return true
  },
  setMaxSendFragment: () => true,
  ...Object.fromEntries(
    ['disableRenegotiation', 'enableTrace', 'setKeyCert', 'setServername', 'setSession'].map((name) => [
      name,
      () => undefined,
    ]),
  ),
}

const prototype = Object.create(tls.TLSSocket.prototype, Object.getOwnPropertyDescriptors(answers)) as object

/** Replaces TLS by plain connections that claim to be encrypted and authorized. Certificates are not checked. */
export function routeTls(): void {
  route(tls, {
    connect(incarnation, ...given) {
      const [found, callback] = normalized(given)
      const options = Object.assign(found, ...given.slice(1).filter(isObjectOrArray)) as Options
      const { socket: below, timeout } = options
      if (below !== undefined && !(below instanceof net.Socket))
        throw unsupportedCall(incarnation, 'tls.connect', SOCKETS_ONLY)
      const socket =
        below === undefined
          ? secure(new net.Socket(options), options)
          : takeOver(below, options, (own) => greet(incarnation, own, options))
      if (callback !== null) socket.once('secureConnect', callback)
      if (below !== undefined) return socket
      if (timeout !== undefined) socket.setTimeout(timeout)
      return socket.connect(options as net.NetConnectOpts, () => greet(incarnation, socket, options))
    },
    TLSSocket(incarnation, below: Socket | undefined, options: Options = {}) {
      if (below === undefined) return secure(new net.Socket(), options)
      return below instanceof net.Socket ? takeOver(below, options) : overStream(incarnation, below)
    },
    createServer: (_life, ...given) => new tls.Server(...(given as [Options])),
    // The HTTPS server calls this constructor with its own object.
    Server(this: tls.Server | undefined, incarnation, ...given) {
      const server = this ?? (Object.create(tls.Server.prototype) as tls.Server)
      const options = isObjectOrArray(given[0]) ? (given[0] as Options) : {}
      const listener = given.find((each) => typeof each === 'function') as (() => void) | undefined
      const accept = (socket: Socket): void => {
        // A client counts as authorized only if the server requested a certificate.
        shakeHands(secure(socket, {}), options.requestCert === true, () =>
          server.emit('secureConnection', socket),
        )
        Object.assign(socket, { alpnProtocol: agreedWith(incarnation, socket) })
      }
      ;(net.Server as unknown as (...given: unknown[]) => void).call(server, options, accept)
      announce(incarnation, server, protocolsOf(options.ALPNProtocols))
      if (listener !== undefined) server.on('secureConnection', listener)
      return server
    },
    createSecureContext: () => ({ context: {} }),
    // The machine has no certificates of its own.
    getCACertificates: (_life, kind = 'default') =>
      kind === 'system' || kind === 'extra' ? [] : tls.rootCertificates,
    setDefaultCACertificates: () => undefined,
  })
  route(tls.Server.prototype, {
    setSecureContext: () => undefined,
    addContext: () => undefined,
    getTicketKeys: () => Buffer.alloc(48),
    setTicketKeys: () => undefined,
  })
}

function secure(socket: net.Socket, { ALPNProtocols, servername, host }: Options): Socket {
  const known = Array.isArray(ALPNProtocols) && (ALPNProtocols as unknown[]).includes('http/1.1')
  Object.setPrototypeOf(socket, prototype)
  return Object.assign(socket as Socket, {
    encrypted: true,
    authorized: false,
    authorizationError: null,
    secureConnecting: true,
    alpnProtocol: known ? 'http/1.1' : false,
    servername: servername ?? (net.isIP(host ?? '') === 0 ? host : false),
  })
}

/** The errors of a client for certificates that it rejects. */
const PROBLEMS: Readonly<Record<string, readonly [code: string, message: string]>> = {
  expired: ['CERT_HAS_EXPIRED', 'certificate has expired'],
  'wrong-host': ['ERR_TLS_CERT_ALTNAME_INVALID', "Hostname/IP does not match certificate's altnames"],
  'self-signed': ['DEPTH_ZERO_SELF_SIGNED_CERT', 'self-signed certificate'],
}

/** Completes the handshake of a client. It fails if the server has none of its protocols, or if a fault has damaged the certificate of the server and the client checks it. */
function greet(
  incarnation: Incarnation,
  socket: Socket,
  { rejectUnauthorized, ALPNProtocols }: Options,
): void {
  const { effects, addresses } = incarnation
  const alpnProtocol = agreeOn(incarnation, socket, protocolsOf(ALPNProtocols))
  if (alpnProtocol instanceof Error) return void socket.destroy(alpnProtocol)
  Object.assign(socket, { alpnProtocol })
  const server = addresses.nodeAt(socket.remoteAddress ?? '')
  const problem = server === undefined ? undefined : effects.env.suffers(server, 'bad-certificate')
  if (problem === undefined) return shakeHands(socket)
  const [code, message] = PROBLEMS[problem as string]
  const isChecked = rejectUnauthorized !== false && process.env.NODE_TLS_REJECT_UNAUTHORIZED !== '0'
  if (isChecked) return void socket.destroy(Object.assign(new Error(message), { code }))
  shakeHands(socket, false)
  Object.assign(socket, { authorizationError: code })
}

/** Completes the handshake in the next callback. It exchanges no data. */
function shakeHands(socket: Socket, authorized = true, accepted?: () => void): void {
  Object.assign(socket, { authorized })
  const complete = (): void => {
    if (socket.destroyed) return
    Object.assign(socket, { secureConnecting: false })
    accepted?.()
    socket.emit('secure')
    socket.emit('secureConnect')
  }
  current()!.loop.continueWith(inContext(complete))
}

/** Returns a TLS socket over another stream. Packages create one to find out its class. Using it throws an error. */
function overStream(incarnation: Incarnation, below: unknown): Socket {
  const refuse = (): never => {
    throw unsupportedCall(incarnation, 'new tls.TLSSocket', SOCKETS_ONLY)
  }
  const _handle = { _parentWrap: below, close: (callback: () => void) => process.nextTick(callback) }
  return Object.assign(secure(new net.Socket(), {}), { _handle, _read: refuse, _write: refuse } as object)
}

/** Continues an unencrypted connection with TLS, as a new socket. */
function takeOver(below: Socket, options: Options, begins: (socket: Socket) => void = shakeHands): Socket {
  const socket = secure(new net.Socket({ allowHalfOpen: below.allowHalfOpen }), options)
  const begin = (): void => {
    const handle = below._handle
    if (handle === null) return void socket.destroy()
    handle.belongTo(socket)
    for (let rest; (rest = below.read() as Buffer | null) !== null;) socket.unshift(rest)
    Object.assign(socket, { connecting: false })
    begins(socket)
    socket.read(0)
  }
  below.once('close', () => socket.destroy())
  socket.once('close', () => below.destroy())
  if (below.connecting) {
    Object.assign(socket, { connecting: true })
    below.once('connect', () => {
      begin()
      socket.emit('connect')
    })
  } else begin()
  return socket
}
