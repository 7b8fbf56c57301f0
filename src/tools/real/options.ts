import { InputError, refuseUnknownFields, shown, unknownWord } from '../../engine/input/input-error.js'

/** Carries the messages of a node in place of TCP. It may lose, duplicate and reorder them, but must not change them. @public */
export interface RealTransport {
  /** @param receive - passes a message to the node. It returns false if the sender is unknown or the bytes are no message */
  start(receive: (from: string, bytes: Uint8Array) => boolean): void | Promise<void>
  /** Sends a message without waiting. An error counts as a lost message. */
  send(to: string, bytes: Uint8Array): unknown
  stop(): void | Promise<void>
}

/** Options of `startNode`. All nodes need the same `servers` and `clients`, in the same order. @public */
export interface RealNodeOptions {
  /** The name of this node: one of the servers or clients. */
  readonly id: string
  /** The address of each server: a port of 127.0.0.1, or `host:port`. With `transport`, a list of names. */
  readonly servers: Readonly<Record<string, number | string>> | readonly string[]
  /** The names of the clients, at most 1,000. They listen at no port. Default: none. */
  readonly clients?: readonly string[]
  /** The folder of this node's disk. It is created if it is missing. */
  readonly folder: string
  /** The address at which a server listens, such as `0.0.0.0:7000`. Default: its address in `servers`. */
  readonly listen?: number | string
  /** Options of both `tls.createServer` and `tls.connect`, such as `{ key, cert, ca }`. A server requires client certificates unless `requestCert` is false. Default: no TLS. */
  readonly tls?: object
  /** Whether addresses other than loopback may be used without TLS. Anyone who reaches them can then act as any node. Default: false. */
  readonly insecure?: boolean
  /** Default: TCP. */
  readonly transport?: RealTransport
  /** Receives the lines of `env.log`, and warnings about connections. Default: they go to stderr. */
  readonly log?: (text: string, data?: unknown) => void
}

const known: Record<keyof RealNodeOptions, true> = {
  id: true,
  servers: true,
  clients: true,
  folder: true,
  listen: true,
  tls: true,
  insecure: true,
  transport: true,
  log: true,
}

export const MOST_CLIENTS = 1000

/** The names of all nodes, by role. */
export type Roles = Readonly<Record<'server' | 'client', readonly string[]>>

function check(field: string, value: unknown, isValid: boolean, expected: string): void {
  if (!isValid) throw new InputError(`startNode.${field}`, `found ${shown(value)}; expected ${expected}`)
}

/** Checks the options other than addresses. @throws InputError */
export function rolesOf(options: RealNodeOptions): Roles {
  refuseUnknownFields('startNode', options, known)
  const { id, servers, clients = [], transport } = options
  const server = Array.isArray(servers) ? (servers as string[]) : Object.keys(Object(servers) as object)
  const hasAddresses = transport !== undefined || !Array.isArray(servers)
  check(
    'servers',
    servers,
    typeof servers === 'object' && server.length > 0 && hasAddresses,
    'addresses such as { n1: 7001 }',
  )
  check(
    'clients',
    clients,
    Array.isArray(clients) && clients.length <= MOST_CLIENTS,
    `a list of at most ${MOST_CLIENTS} names`,
  )
  const all = [...server, ...clients]
  for (const [i, name] of all.entries())
    check(
      i < server.length ? 'servers' : 'clients',
      name,
      /^[A-Za-z][\w.-]{0,99}$/.test(name) && all.indexOf(name) === i,
      'a unique name such as "n1"',
    )
  if (!all.includes(id)) throw unknownWord('startNode.id', String(id), all, 'a server or a client')
  checkOthers(options)
  return { server: Object.freeze([...server]), client: Object.freeze([...clients]) }
}

function checkOthers(options: RealNodeOptions): void {
  const { folder, transport, tls = {}, log = String } = options
  check('folder', folder, typeof folder === 'string' && folder !== '', 'the path of a folder')
  // The value may be a key.
  check('tls', typeof tls, typeof tls === 'object' && tls !== null, 'an object such as { key, cert, ca }')
  check('log', log, typeof log === 'function', 'a function')
  const methods = ['start', 'send', 'stop'] as const
  check(
    'transport',
    transport,
    !transport || methods.every((name) => typeof transport[name] === 'function'),
    'an object with start, send and stop',
  )
  if (transport && options.tls)
    throw new InputError('startNode.tls', 'cannot be used with transport, which must encrypt by itself')
}

export interface Address {
  readonly host: string
  readonly port: number
}

/** @throws InputError if the address is invalid, or needs TLS */
export function addressOf(field: string, given: unknown, { tls, insecure }: RealNodeOptions): Address {
  const [, name = '127.0.0.1', digits] = /^(?:([\w.-]+|\[[\da-f:.]+\]):)?(\d+)$/i.exec(String(given)) ?? []
  const [host, port] = [name.replace(/[[\]]/g, ''), Number(digits)]
  check(field, given, port >= 1 && port <= 65_535, 'a port from 1 to 65535, or "host:port"')
  const isSafe = /^(localhost|127(\.\d+){3}|::1)$/.test(host) || tls !== undefined || insecure === true
  check(field, given, isSafe, 'a loopback address, or the option tls, or insecure: true')
  return { host, port }
}
