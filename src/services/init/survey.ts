import { type Check, type MessageView, type NodeView, run, scenario, seconds, type Servers } from 'seedbed'
import type { ProgramRecord } from '../../hosting/runs/smoke/expectations.js'

/** The results of a start of the programs without faults and without clients. */
export interface Survey {
  /** The ports that get requests, by program. They are those of HTTP servers. If there is none, they are all ports at which no other protocol was seen. */
  readonly ports: ReadonlyMap<string, readonly number[]>
  /** The ports of servers that speak only HTTP/2, as `name:port`. Visitors speak HTTP/1.1. */
  readonly http2Ports: readonly string[]
  /** The other ports, as `name:port`. */
  readonly otherPorts: readonly string[]
  /** All ports, by program. */
  readonly allPorts: ReadonlyMap<string, ReadonlySet<number>>
  /** The ports that other nodes have tried to reach, as `name:port`. */
  readonly calledPorts: ReadonlySet<string | undefined>
  /** The names that programs have looked up, and that no node has. */
  readonly unknownHosts: readonly string[]
  /** The servers to which a program has connected. */
  readonly contacted: ReadonlySet<string>
  /** Whether a program listens only at `localhost`. */
  readonly atLocalhost: boolean
  /** The last time at which a program opened a new port, or a server got its first connection, ms. */
  readonly readyAt: number
  /** Whether a program has ended with an error, or has connected to another server. */
  readonly hasActed: boolean
  /** Whether an SQL server has answered that a table does not exist. */
  readonly lacksTable: boolean
  /** The programs that have ended without an error. */
  readonly finished: ReadonlySet<string>
  /** The programs that have exited with a non-zero status at first, and have opened a port after a restart. */
  readonly restarted: readonly string[]
  /** Whether a program has ended with an error. */
  readonly hasFailed: boolean
  /** The last line of each program that has written any. */
  readonly lastLines: ReadonlyMap<string, string>
  /** The output of each program that has ended with an error and has opened no port. */
  readonly complaints: ReadonlyMap<string, string>
}

interface Hosted {
  readonly record: ProgramRecord
  readonly isPrivate: boolean
}

/** The fields of a TCP segment that show its protocol. */
interface Opening {
  readonly id: string
  readonly up: boolean
  readonly n: number
  readonly data: string
}

/** Returns the server's `name:port` for a segment. */
const portOf = ({ id = '' }: Partial<Opening>): string | undefined => />(.*) /.exec(id)?.[1]

/** Returns the server's `name:port` if a segment has the first bytes of one side, and they cannot begin a request or a response of HTTP. */
function portOfOtherProtocol({ id = '', up, n, data }: Partial<Opening>): string | undefined {
  if (n !== 0 || data === undefined) return undefined
  const mayBeHttp = up ? /^[A-Z]+( ?$| \/)/.test(data) : 'HTTP/'.startsWith(data.slice(0, 5))
  return mayBeHttp ? undefined : portOf({ id })
}

/** Matches the error for an unknown table in the protocols of PostgreSQL and MySQL. */
const NO_TABLE = /C42P01\W|#42S02/

/** The time that programs have to open their ports, ms. */
const PATIENCE = seconds(60)
/** The number of failed starts after which a program is given up. Each may cost seconds. */
const MAX_STARTS = 10
/** The same before a repair, for a program that has called no server, and so does not wait for one. */
const FEW_STARTS = 2

/**
 * Starts the programs once and finds where they listen.
 *
 * @param names - the programs among the servers
 * @param isForRepair - whether it waits until each program has started or has been given up
 */
export async function survey(
  names: readonly string[],
  servers: Servers,
  isForRepair = false,
): Promise<Survey> {
  const records = new Map<string, ProgramRecord>()
  const failed = new Map<string, ProgramRecord>()
  const finished = new Set<string>()
  const exitedEarly = new Set<string>()
  const contacted = new Set<string>()
  const callers = new Set<string>()
  const failures = new Map<string, number>()
  let atLocalhost = false
  let readyAt = 0
  let opened = 0
  // A program that calls another one may be waiting for it.
  const isGivenUp = (id: string): boolean =>
    (failures.get(id) ?? 0) >= (!isForRepair || callers.has(id) ? MAX_STARTS : FEW_STARTS) &&
    (names.length === 1 || !callers.has(id))
  const isReady = (id: string): boolean =>
    names.includes(id) ? finished.has(id) || (records.get(id)?.ports.size ?? 0) > 0 : contacted.has(id)
  const notHttp = new Set<string | undefined>()
  const calledPorts = new Set<string | undefined>()
  let hasStarted = false
  let lacksTable = false
  const observer: Check = {
    name: 'survey',
    fairPhase: PATIENCE,
    monitor: (view) => ({
      kinds: ['seedbed/ended'],
      noted({ id, process }: NodeView<Hosted>, _kind, { reason }: { readonly reason: string }) {
        if (reason === 'exit with code 0') finished.add(id)
        else failures.set(id, (failures.get(id) ?? 0) + 1)
        if (/^exit with code [1-9]/.test(reason) && !process?.record.ports.size) exitedEarly.add(id)
        // A program that ends in its first event is never seen running.
        if (process !== null && failures.has(id) && names.includes(id)) failed.set(id, process.record)
        return undefined
      },
      changed({ id, process }: NodeView<Hosted>) {
        if (process === null || !names.includes(id)) return undefined
        records.set(id, process.record)
        atLocalhost ||= process.isPrivate
        const ports = [...records.values()].reduce((sum, record) => sum + record.ports.size, 0)
        if (ports > opened) [opened, readyAt] = [ports, view.now()]
        return undefined
      },
      sent({ from, to, body }: MessageView) {
        if (![from, to].every((id) => servers.names!.includes(id))) return undefined
        notHttp.add(portOfOtherProtocol(body as Partial<Opening>))
        lacksTable ||= NO_TABLE.test((body as Partial<Opening>).data ?? '')
        calledPorts.add(portOf(body as Partial<Opening>))
        if (from !== to) callers.add(from)
        if (from === to || contacted.has(to)) return undefined
        contacted.add(to)
        if (!names.includes(to) && !hasStarted) readyAt = view.now()
        return undefined
      },
      waits() {
        hasStarted ||=
          view.now() >= PATIENCE ||
          servers.names!.every(isReady) ||
          (names.some(isGivenUp) && (!isForRepair || names.every((id) => isReady(id) || isGivenUp(id))))
        return !hasStarted
      },
    }),
  }
  const calm = scenario({
    name: 'survey',
    servers,
    duration: seconds(5),
    checks: [observer],
    defaultChecks: false,
  })
  const { verdict } = await run(calm, { seed: 0, quiet: true })
  const all = names.flatMap((name) => (records.has(name) ? [[name, records.get(name)!] as const] : []))
  const hasHttp = all.some(([, { httpPorts }]) => httpPorts.size > 0)
  const notHttp2 = (record: ProgramRecord): number[] =>
    [...record.ports].filter((port) => !record.http2Ports.has(port))
  const ports = new Map(
    all.map(([name, record]) => [
      name,
      hasHttp ? [...record.httpPorts] : notHttp2(record).filter((port) => !notHttp.has(`${name}:${port}`)),
    ]),
  )
  const http2Ports = all.flatMap(([name, record]) => [...record.http2Ports].map((port) => `${name}:${port}`))
  const otherPorts = all.flatMap(([name, record]) =>
    notHttp2(record)
      .filter((port) => !ports.get(name)!.includes(port))
      .map((port) => `${name}:${port}`),
  )
  const unknownHosts = [
    ...new Set([...records.values(), ...failed.values()].flatMap((record) => [...record.unknownHosts])),
  ]
  const hasActed = verdict !== 'pass' || failures.size > 0 || unknownHosts.length > 0 || contacted.size > 0
  const lastLines = new Map(
    all.flatMap(([name, record]) =>
      record
        .lastOutput()
        .slice(-1)
        .map((line) => [name, line] as const),
    ),
  )
  return {
    ports,
    allPorts: new Map(all.map(([name, record]) => [name, record.ports])),
    http2Ports,
    otherPorts,
    calledPorts,
    unknownHosts,
    contacted,
    atLocalhost,
    readyAt,
    hasActed,
    finished,
    restarted: all.flatMap(([name, record]) => (exitedEarly.has(name) && record.ports.size > 0 ? name : [])),
    lacksTable,
    hasFailed: failures.size > 0,
    lastLines,
    complaints: new Map(
      [...failed]
        .filter(([, record]) => record.ports.size === 0)
        .map(([name, record]) => [name, record.lastOutput().join('\n')]),
    ),
  }
}

/** Returns the notes about the ports that get no requests. */
export const unvisited = ({ http2Ports, otherPorts }: Survey): string[] => [
  ...(http2Ports.length > 0
    ? [
        `visitors send nothing to ${http2Ports.join(', ')}: it speaks only HTTP/2 or gRPC, so a program must call it`,
      ]
    : []),
  ...(otherPorts.length > 0 ? [`visitors send nothing to ${otherPorts.join(', ')}: not an HTTP server`] : []),
]
