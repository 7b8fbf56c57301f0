import net from 'node:net'
import { isLocalhost } from '../../machine/addresses.js'
import { nodeError } from '../../machine/errors.js'
import { canonical, isLoopback, LOOPBACK, numericHost } from '../../machine/ip.js'
import type { Incarnation } from '../incarnation.js'
import { type Answer, answerLater, type AnyFunction, OUTSIDE_POOL, promiseLater, route } from './route.js'
import dns from 'node:dns'

type Callback = (error: unknown, address?: unknown, family?: number) => void

interface LookupOptions {
  readonly all?: boolean
  readonly hints?: number
  readonly family?: number | 'IPv4' | 'IPv6'
}

interface Found {
  readonly address: string
  readonly family: 4 | 6
}

/** Settings without effect, because there is one name server and one kind of address. */
const settings = {
  getDefaultResultOrder: () => 'verbatim',
  setServers: () => undefined,
  getServers: () => [],
}

/** Replaces the functions of `node:dns`. Host names are node names. */
export function routeNames(): void {
  const setDefaultResultOrder = (_life: Incarnation, order: string): unknown =>
    ['verbatim', 'ipv4first', 'ipv6first'].includes(order)
      ? undefined
      : originals.setDefaultResultOrder(order)
  const originals: Record<string, AnyFunction> = route(dns, {
    ...settings,
    setDefaultResultOrder,
    ...resolving(false),
    Resolver: resolverClass(false),
    lookup(incarnation, host: string, ...given: [...unknown[], Callback]) {
      const callback = given.at(-1) as Callback
      // Node's own function throws the error.
      if (typeof callback !== 'function') return originals.lookup(host, ...given)
      const options = optionsOf(given.length > 1 ? given[0] : undefined)
      if (isWrong(host, options)) return originals.lookup(host, ...given)
      const answer = (error: unknown, found?: unknown): void => {
        if (error !== null) return callback(error)
        const all = found as Found[]
        if (options.all === true) callback(null, all)
        else callback(null, all[0]?.address ?? null, all[0]?.family ?? (isV6(options) ? 6 : 4))
      }
      if (needsThread(host)) answerLater(incarnation, answer, () => lookup(incarnation, host, options))
      else process.nextTick(answer, null, lookup(incarnation, host, options))
      return {}
    },
    lookupService(incarnation, address: string, port: number, callback: (...given: unknown[]) => void) {
      const answer = (error: unknown, found?: unknown): void =>
        error === null ? callback(null, ...(Object.values(found as object) as unknown[])) : callback(error)
      answerLater(incarnation, answer, () => lookupService(incarnation, address, port))
    },
  })
  const promising: Record<string, AnyFunction> = route(dns.promises, {
    ...settings,
    setDefaultResultOrder,
    ...resolving(true),
    Resolver: resolverClass(true),
    async lookup(incarnation, host: string, given?: unknown) {
      const options = optionsOf(given)
      if (isWrong(host, options)) return promising.lookup(host, given)
      const find = (): readonly Found[] => lookup(incarnation, host, options)
      const found = needsThread(host) ? await promiseLater(incarnation, find) : find()
      return options.all === true ? found : (found[0] ?? { address: null, family: isV6(options) ? 6 : 4 })
    },
    lookupService: (incarnation, address: string, port: number) =>
      promiseLater(incarnation, () => lookupService(incarnation, address, port)),
  })
}

/** Returns whether Node asks the operating system. It answers for an address itself. */
const needsThread = (host: string): boolean => Boolean(host) && net.isIP(host) === 0

/** Returns whether Node rejects the arguments of `lookup`. */
const isWrong = (host: unknown, { family = 0 }: LookupOptions): boolean =>
  (Boolean(host) && typeof host !== 'string') || ![0, 4, 6, 'IPv4', 'IPv6'].includes(family)

/** Returns the options of `lookup`. A number stands for the address family. */
const optionsOf = (given: unknown): LookupOptions =>
  typeof given === 'number' ? { family: given } : (given ?? {})

const isV6 = ({ family }: LookupOptions): boolean => family === 6 || family === 'IPv6'

function lookup(
  { addresses, effects, record, node: own }: Incarnation,
  host: string,
  options: LookupOptions,
): readonly Found[] {
  if (!host) return []
  const known = net.isIP(host)
  if (known !== 0) return [{ address: host, family: known as 4 | 6 }]
  if (isLocalhost(host))
    return [isV6(options) ? { address: '::1', family: 6 } : { address: LOOPBACK, family: 4 }]
  const node = addresses.nodeAt(host)
  const numeric = node === undefined || host.startsWith('127.') ? numericHost(host) : undefined
  if (numeric === undefined && effects.env.suffers(own, 'dns-failure') !== undefined)
    throw unresolved('EAI_AGAIN', 'getaddrinfo', host)
  const address = numeric ?? (node && addresses.of(node))
  if (address === undefined) record.unknownHosts.add(host)
  else if (!isV6(options)) return [{ address, family: 4 }]
  else if (options.hints! & dns.V4MAPPED) return [{ address: `::ffff:${address}`, family: 6 }]
  throw unresolved('ENOTFOUND', 'getaddrinfo', host)
}

function lookupService({ addresses }: Incarnation, address: string, port: number): object {
  const node = isLoopback(canonical(address)) ? 'localhost' : addresses.nodeAt(address)
  if (node === undefined) throw unresolved('ENOTFOUND', 'getnameinfo', address)
  return { hostname: node, service: String(port) }
}

/** The numbers of the operating system for failed lookups. */
const errnos = { ENOTFOUND: -3008, EAI_AGAIN: -3001 }

function unresolved(code: keyof typeof errnos, syscall: string, host: string): Error {
  const error = new Error(`${syscall} ${code} ${host}`)
  return Object.assign(error, { errno: errnos[code], code, syscall, hostname: host })
}

/** The time to live of a DNS record, s. */
const TTL = 60

/** The functions for single record types, with the names of their queries in errors. */
const queries: Readonly<Record<string, string>> = {
  resolve4: 'queryA',
  resolve6: 'queryAaaa',
  resolveAny: 'queryAny',
  resolveCaa: 'queryCaa',
  resolveCname: 'queryCname',
  resolveMx: 'queryMx',
  resolveNaptr: 'queryNaptr',
  resolveNs: 'queryNs',
  resolvePtr: 'queryPtr',
  resolveSoa: 'querySoa',
  resolveSrv: 'querySrv',
  resolveTlsa: 'queryTlsa',
  resolveTxt: 'queryTxt',
  reverse: 'getHostByAddr',
}

/** Returns the name of the function for a record type of `resolve`. */
const functionOf = (type: string): string | undefined =>
  ({ A: 'resolve4', AAAA: 'resolve6' })[type] ??
  Object.keys(queries).find((name) => name.startsWith('resolve') && name.slice(7).toUpperCase() === type)

/** Returns the answer of a name server that has one record for each node: its address. */
function ask({ addresses }: Incarnation, name: string, host: string, { ttl = false } = {}): unknown {
  const syscall = queries[name]
  const fail = (code: string): never => {
    throw Object.assign(new Error(`${syscall} ${code} ${host}`), { code, syscall, hostname: host })
  }
  const node = addresses.nodeAt(host)
  if (node === undefined) return fail('ENOTFOUND')
  if (name === 'reverse') return net.isIP(host) === 0 ? fail('EINVAL') : [node]
  const address = isLocalhost(host) ? LOOPBACK : addresses.of(node)
  if (name === 'resolveAny') return [{ type: 'A', address, ttl: TTL }]
  if (name !== 'resolve4') return fail('ENODATA')
  return [ttl ? { address, ttl: TTL } : address]
}

/** Returns the functions of `dns` or `dns.promises` that query a name server. */
function resolving(promises: boolean): Record<string, Answer> {
  const answer = (incarnation: Incarnation, name: string, host: string, given: unknown[]): unknown => {
    if (typeof host !== 'string') throw invalid('name', 'of type string', host)
    const callback = promises ? undefined : given.pop()
    const make = (): unknown => ask(incarnation, name, host, given[0] as object | undefined)
    if (promises) return promiseLater(incarnation, make, OUTSIDE_POOL)
    if (typeof callback !== 'function') throw invalid('callback', 'of type function', callback)
    answerLater(incarnation, callback as () => void, make, OUTSIDE_POOL)
    return {}
  }
  const functions: Record<string, Answer> = {
    resolve(incarnation, host: string, ...given: unknown[]) {
      const type = typeof given[0] === 'string' ? (given.shift() as string) : 'A'
      const name = functionOf(type)
      if (name === undefined) throw invalid('rrtype', 'a type of record', type)
      return answer(incarnation, name, host, given)
    },
  }
  for (const name of Object.keys(queries))
    functions[name] = (incarnation, host: string, ...given: unknown[]) =>
      answer(incarnation, name, host, given)
  return functions
}

/** Returns the class `Resolver` of `dns` or `dns.promises`. Its settings have no effect: there is one name server. */
function resolverClass(promises: boolean): Answer {
  const functions = resolving(promises)
  const prototype = (promises ? dns.promises : dns).Resolver.prototype as object
  return (incarnation) => {
    let servers: readonly string[] = []
    const own = Object.entries(functions).map(([name, answer]) => [
      name,
      (...given: unknown[]) => answer.call(undefined, incarnation, ...given),
    ])
    // Packages check with `instanceof` whether a resolver returns promises.
    return Object.assign(Object.create(prototype) as object, {
      ...(Object.fromEntries(own) as object),
      getServers: () => [...servers],
      setServers: (given: readonly string[]) => void (servers = given),
      setLocalAddress: () => undefined,
      cancel: () => undefined,
    })
  }
}

const invalid = (argument: string, wanted: string, found: unknown): Error =>
  nodeError(
    TypeError,
    'ERR_INVALID_ARG_TYPE',
    `The "${argument}" argument must be ${wanted}. Received ${String(found)}`,
  )
