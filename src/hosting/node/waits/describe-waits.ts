import type { Waits } from '../../runs/wait-finder.js'
import { callersOf, placeOf, withoutValues } from './places.js'
import type { Request } from './requests.js'
import type { PendingProgramCall } from '../../../checks/check/open-call.js'

/** An open connection of a program to another node, and its requests. */
export interface Client {
  /** Its node and its local port, as `node:port`. */
  readonly name: string
  readonly node: string
  readonly server: string
  readonly requests: readonly Request[]
}

/** The state of the programs at the end of a run. */
interface End {
  readonly clients: readonly Client[]
  /** The programs that have not begun to answer an HTTP request, each with the time of that request, ms. */
  readonly silent: ReadonlyMap<string, number>
  /** Returns the clients that hold the lock for which a client waits. */
  holdersOf(client: Client): readonly Client[]
}

/** A request, and the parts of the sentence about it before and after its time. */
interface Entry {
  readonly request: Request
  readonly head: string
  readonly remark: string
  /** Absent if the answer has begun. Streams stay open in healthy runs too. */
  readonly call?: Pick<PendingProgramCall, 'node' | 'server' | 'needsLock'>
}

/** The largest numbers of entries that are listed, and of characters of a request. */
const MOST = 8
const LONGEST = 200

const BEGINS = /^(?:begin|start transaction)\b/i
const ENDS = /(?:^|; *)(?:commit|end|abort|rollback(?! +to\b))\b/i

/** Describes the requests without an answer since this time, ms, the connections that block them, and the programs that owe an answer for another reason. */
export function describeWaits(end: End, since: number): Waits {
  const { clients, silent } = end
  const waiting = clients.flatMap((client) => {
    const request = client.requests.find(({ lacks }) => lacks !== undefined)
    return request !== undefined && request.at <= since
      ? { client, request, holders: end.holdersOf(client) }
      : []
  })
  const holders = new Set(waiting.flatMap((one) => one.holders))
  const idle = clients.flatMap((client) => idleEntry(client, holders.has(client), since) ?? [])
  const groups = [
    ...alike(waiting.map((one) => waitEntry(one.client, one.request, one.holders))),
    ...alike(idle),
  ]
  const callers = callersOf(clients.flatMap(({ requests }) => requests))
  const shown = ({ text, cause }: Request): string[] => {
    const place = placeOf(cause.stack, callers)
    return [
      `  ${onOneLine(text)}`,
      ...(place.length === 0 ? [] : [`  sent at ${place.join(', called at ')}`]),
    ]
  }
  const lines = groups
    .slice(0, MOST)
    .flatMap(([{ head, request, remark }, ...more]) => [
      `${head} since ${Math.round(request.at)} ms${remark}:`,
      ...shown(request),
      ...(more.length > 0 ? [`  and ${more.length} more like it`] : []),
    ])
  if (groups.length > MOST) lines.push(`and ${groups.slice(MOST).flat().length} others`)
  for (const [node, asked] of silent) {
    if (waiting.some(({ client }) => client.node === node)) continue
    const head = `${node} has a request to answer, and waits for no HTTP request or database`
    // It may be in a loop of attempts.
    const [last] = clients
      .flatMap(({ node: from, server, requests }) =>
        from === node && requests.length > 0 ? { server, request: requests.at(-1)! } : [],
      )
      .sort((a, b) => b.request.at - a.request.at)
    if (last === undefined || last.request.at < asked || idle.some(({ request }) => request === last.request))
      lines.push(head)
    else
      lines.push(
        `${head}. It last sent to ${last.server}, at ${Math.round(last.request.at)} ms:`,
        ...shown(last.request),
      )
  }
  const openCalls = groups.slice(0, MOST).flatMap(([{ request, call }]) =>
    call === undefined
      ? []
      : {
          ...call,
          since: Math.round(request.at),
          request: onOneLine(request.text).trim(),
          place: placeOf(request.cause.stack, callers).at(0),
        },
  )
  return { waiting: lines, openCalls }
}

function onOneLine(text: string): string {
  const line = text.replace(/\s+/g, ' ')
  return line.length > LONGEST ? `${line.slice(0, LONGEST)}…` : line
}

function waitEntry({ node, server }: Client, request: Request, holders: readonly Client[]): Entry {
  const what = request.lacks === 'rest' ? `the rest of the answer of ${server}` : server
  const nodes = [...new Set(holders.map((holder) => holder.node))]
  const remark = nodes.length === 0 ? '' : ` (it needs a lock that ${nodes.join(' or ')} holds)`
  return {
    request,
    head: `${node} waits for ${what}`,
    remark,
    ...(request.lacks !== 'rest' && { call: { node, server, needsLock: nodes.length > 0 } }),
  }
}

/** Returns the entry of a connection without a pending request, if it holds a needed lock or has left a transaction open. */
function idleEntry({ node, server, requests }: Client, holds: boolean, since: number): Entry | undefined {
  const request = requests.at(-1)
  if (request === undefined || request.lacks !== undefined) return undefined
  const lastOf = (pattern: RegExp): number => requests.findLastIndex(({ text }) => pattern.test(text))
  const isOpen = lastOf(BEGINS) > lastOf(ENDS)
  if (!holds && !(isOpen && request.at <= since)) return undefined
  const what = `${isOpen ? 'an open transaction' : 'a connection'} at ${server}${holds ? ' that holds the lock' : ''}`
  return { request, head: `${node} has ${what}, idle`, remark: ', after' }
}

/** Groups the entries that differ only in their values. The oldest ones come first. */
function alike(entries: readonly Entry[]): Entry[][] {
  const groups = new Map<string, Entry[]>()
  for (const entry of entries.toSorted((a, b) => a.request.at - b.request.at)) {
    const key = `${entry.head} ${withoutValues(entry.request.text)}`
    groups.set(key, [...(groups.get(key) ?? []), entry])
  }
  return [...groups.values()]
}
