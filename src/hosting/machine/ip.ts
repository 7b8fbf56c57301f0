/** The forms of IP addresses. All functions but `canonical` and `numericHost` expect the result of `canonical`. */
import { isIPv6 } from 'node:net'

export interface Endpoint {
  readonly ip: string
  readonly port: number
}

/** The addresses of the sender and the receiver of a packet. */
export interface Route {
  readonly source: string
  readonly target: string
}

export const LOOPBACK = '127.0.0.1'

const { URL } = globalThis

/** Returns the shortest form of an address, without a zone. An IPv4-mapped address becomes that of IPv4. Other text stays as it is. */
export function canonical(ip: string): string {
  if (!isV6(ip) || !isIPv6(ip)) return ip
  const short = new URL(`http://[${ip.replace(/%.*/, '')}]`).hostname.slice(1, -1)
  const halves = /^::ffff:(\w+):(\w+)$/.exec(short)?.slice(1)
  return halves?.flatMap((half) => [parseInt(half, 16) >> 8, parseInt(half, 16) & 255]).join('.') ?? short
}

/** Returns the address for a host such as `127.1` or `0x7f000001`, which `getaddrinfo` accepts; undefined for a name. */
export function numericHost(host: string): string | undefined {
  const url = `http://${host}`
  return /^(\.(\d+|0x[\da-f]+))+$/i.test(`.${host}`) && URL.canParse(url) ? new URL(url).hostname : undefined
}

export const isV6 = (ip: string): boolean => ip.includes(':')
export const isWildcard = (ip: string): boolean => ip === '::' || ip === '0.0.0.0'
export const isLoopback = (ip: string): boolean => ip.startsWith('127.') || ip === '::1'
export const isMulticast = (ip: string): boolean => /^(22[4-9]\.|23\d\.|ff\w\w:)/.test(ip)
/** All nodes share one link, even if their addresses differ in the second byte. */
export const isBroadcast = (ip: string): boolean => /^(255\.255|127\.255|10\.\d+)\.255\.255$/.test(ip)
export const isUnicast = (ip: string): boolean => !isMulticast(ip) && !isBroadcast(ip)

/** Returns whether a socket that is bound to one address receives packets for another. */
export const covers = (bound: string, target: string): boolean =>
  bound === target || bound === '::' || (bound === '0.0.0.0' && !isV6(target))

/** Returns whether sockets at two addresses compete for a port. */
export const overlap = (one: string, other: string): boolean => covers(one, other) || covers(other, one)

/** Returns the address at which a socket receives. A node has no other address of IPv6 than `::1`. */
export const scopeOf = (ip: string, isV6Only: boolean): string => (isV6Only && ip === '::' ? '::1' : ip)

/** Returns an address as Node shows it for a socket of IPv4 or IPv6. */
export const addressInfo = ({ ip, port }: Endpoint, ofV6: boolean) => ({
  address: ofV6 && !isV6(ip) ? `::ffff:${ip}` : ip,
  family: ofV6 ? 'IPv6' : 'IPv4',
  port,
})
