/** Finds the calls that keep a program from answering. */
import { routeOf } from '../../runs/smoke/traffic.js'
import { fileOf, firstPlace, serviceOf } from './wording.js'
import type { PendingProgramCall } from '../../../checks/check/open-call.js'

interface BlockedRequest {
  readonly node: string
  readonly server: string
  /** ms */
  readonly since: number
  readonly text: string
  readonly group: string
  /** The call with its line. */
  readonly detail: string
}

/** Matches the commands of Redis that wait on purpose. Like streams of HTTP, they are open in healthy runs too, so they explain nothing. */
const BLOCKING = /^(?:b[lr]pop|brpoplpush|blm(?:ove|pop)|bz(?:popm..|mpop)|xread(?:group)? .*\bblock)\b/i

/** Returns what tells calls to one server apart. An HTTP call has its own time limit, but the statements of a connection usually share one. */
function callOf(request: string): string[] {
  if (request === 'a new connection') return [request]
  return /^[A-Z]+ \//.test(request) ? [routeOf(request)] : []
}

function waitsIn(calls: readonly PendingProgramCall[]): BlockedRequest[] {
  return calls.flatMap(({ node, server, since, request, needsLock, ...sent }) => {
    if (BLOCKING.test(request)) return []
    const place = firstPlace(sent.place)
    const what = `${needsLock ? 'a lock of ' : ''}${serviceOf(server)}`
    const call = [...callOf(request), ...(place === undefined ? [] : [`in ${fileOf(place)}`])].join(' ')
    const group = `${serviceOf(node)} waits for ${what}`
    const text = `${group}${call === '' ? '' : ` (${call})`}`
    return {
      node,
      server,
      since,
      text,
      group,
      detail: `${place ?? node} waits after ${request}`,
    }
  })
}

/**
 * Returns the calls at the ends of the chains of waiting programs. The callers before them wait as a consequence.
 *
 * @param program - the program that does not answer
 * @param span - the time in which such a call has begun, ms. An earlier one may be a long poll, and a later one is not stuck
 */
export function stuckCalls(
  calls: readonly PendingProgramCall[],
  program: string,
  span: Readonly<Record<'from' | 'until', number>>,
): Pick<BlockedRequest, 'text' | 'group' | 'detail'>[] {
  const all = waitsIn(calls).filter(({ since }) => since >= Math.floor(span.from) && since <= span.until)
  const reached = new Set([program])
  for (const node of reached) for (const wait of all) if (wait.node === node) reached.add(wait.server)
  // Behind a load balancer or another name, the program is not the host of the request.
  const chain = reached.size > 1 ? all.filter(({ node }) => reached.has(node)) : all
  const ends = chain.filter(({ server }) => !chain.some(({ node }) => node === server))
  return ends.length > 0 ? ends : chain
}
