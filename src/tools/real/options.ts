import { InputError, rejectUnknownFields, formatValue } from '../../engine/input/input-error.js'
import { DISK_ID } from './disk-id.js'

/** Carries the messages of a node in place of TCP. It may lose, duplicate and reorder them, but must not change them. @public */
export interface RealTransport {
  /** @param receive - passes a message to the node. It returns false if the sender is unknown or the bytes are no message */
  start(receive: (from: string, bytes: Uint8Array) => boolean): void | Promise<void>
  /** Sends a message without waiting. An error counts as a lost message. */
  send(to: string, bytes: Uint8Array): unknown
  stop(): void | Promise<void>
}

/** Options of `startNode`. @public */
export interface RealNodeOptions {
  /** The name of this node. A node that is not in `servers` is a client. */
  readonly id: string
  /**
   * The address of each server: a port of 127.0.0.1, `host:port`, or null for one that has left. With `transport`, a list of names. All nodes
   * need the same names in the same order, unless the process has `firstMembers`.
   */
  readonly servers: Readonly<Record<string, number | string | null>> | readonly string[]
  /** The clients that keep their name across restarts, at most 1,000. Each needs a folder. Any other gets a new name at each start. Default: none. */
  readonly clients?: readonly string[]
  /** The folder of this node's disk. It is created if it is missing. A server needs one. Default: the disk is in memory. */
  readonly folder?: string
  /** Admits a server that has lost its folder. This is the id of the lost disk, which the refusal names. The process needs a method `admitted`. Later starts ignore it. */
  readonly admit?: string
  /** The address at which a server listens, such as `0.0.0.0:7000`. Default: its address in `servers`. */
  readonly listen?: number | string
  /** Options of both `tls.createServer` and `tls.connect`, such as `{ key, cert, ca }`. Only `ca` and the authorities in `pfx` are trusted. Each node, also a client, needs a certificate with its `id` as the common name or as a DNS name. Default: no TLS. */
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
  admit: true,
  listen: true,
  tls: true,
  insecure: true,
  transport: true,
  log: true,
}

export const MAX_CLIENTS = 1000
export const NAME = /^[A-Za-z][\w.-]{0,99}$/

/** The names of all nodes, by role. */
export type Roles = Readonly<Record<'server' | 'client', readonly string[]>>

function check(field: string, value: unknown, isValid: boolean, expected: string): void {
  if (!isValid)
    throw new InputError(`startNode.${field}`, `found ${formatValue(value)}; expected ${expected}`)
}

/** Checks the options other than addresses. @throws InputError */
export function rolesOf(options: RealNodeOptions): Roles {
  rejectUnknownFields('startNode', options, known)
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
    Array.isArray(clients) && clients.length <= MAX_CLIENTS,
    `a list of at most ${MAX_CLIENTS} names`,
  )
  const all = [...server, ...clients]
  for (const [i, name] of all.entries())
    check(
      i < server.length ? 'servers' : 'clients',
      name,
      NAME.test(name) && all.indexOf(name) === i,
      'a unique name such as "n1"',
    )
  check('id', id, typeof id === 'string' && NAME.test(id), 'a name such as "n1"')
  checkFolder(options, server.includes(id))
  checkOthers(options)
  return { server: Object.freeze([...server]), client: Object.freeze([...clients]) }
}

function checkFolder({ id, servers, folder, admit }: RealNodeOptions, isServer: boolean): void {
  const isPath = typeof folder === 'string' && folder !== ''
  check('folder', folder, isPath || (folder === undefined && !isServer), 'the path of a folder')
  const isDisk = isServer && typeof admit === 'string' && DISK_ID.test(admit)
  check(
    'admit',
    admit,
    admit === undefined || isDisk,
    'the id of the disk that a server has lost, as its refusal names it',
  )
  check(`servers.${id}`, null, !isServer || Reflect.get(servers, id) !== null, 'the address of this server')
}

function checkOthers(options: RealNodeOptions): void {
  const { transport, tls = {}, log = String } = options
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
  const host = name.replace(/[[\]]/g, '')
  const port = Number(digits)
  check(field, given, port >= 1 && port <= 65_535, 'a port from 1 to 65535, or "host:port"')
  const isSafe = /^(localhost|127(\.\d+){3}|::1)$/.test(host) || tls !== undefined || insecure === true
  check(field, given, isSafe, 'a loopback address, or the option tls, or insecure: true')
  return { host, port }
}
