import type { Check, MessageView, NodeView } from 'seedbed'
import { readingMonitor } from 'seedbed/protocols/view'
import { guarantee } from '../../common/kinds.js'
import { PerNode, type RaftView } from './raft-view.js'
import { isUserServer, serverOn, suggestField } from './server-on.js'

/** The terms of one server. */
interface Terms {
  incarnation: number
  /** The term after its last event. */
  latest: number
  /** The highest term that it has announced, or stored. */
  announced: number
  /** The term that must survive a crash. */
  written: number
  /** The messages that it has sent in its current event, if its term is not announced yet. */
  readonly sent: unknown[]
}

/**
 * Checks that a server's current term never decreases, not even after a restart (§5.1: it is persistent). A term that a user's server has
 * only in memory may be lost, until a message carries it. A crash can interrupt a write, so a term must survive only if the server has
 * begun another event since.
 * @internal
 */
export const termMonotone: Check = guarantee({
  name: 'term-monotone',
  monitor(run) {
    const terms = new PerNode<Terms>(() => ({
      incarnation: 0,
      latest: 0,
      announced: 0,
      written: 0,
      sent: [],
    }))
    let hasUserServers = false
    return readingMonitor(run, {
      sent: ({ from, body }: MessageView) => void (hasUserServers && collect(terms.get(from), body)),
      changed(node: NodeView) {
        const server = serverOn(node)
        if (server === null) return undefined
        const isOfUser = isUserServer(server)
        hasUserServers ||= isOfUser
        const seen = terms.get(node.id)
        const { currentTerm } = server
        const restarted = seen.incarnation !== node.incarnation
        const least = restarted ? seen.written : seen.latest
        if (currentTerm < least) {
          const message = `${node.id} is in term ${currentTerm}${restarted ? ' after a restart' : ''}, although it had already reached term ${least}`
          return restarted ? message + suggestField(server, 'durableTerm') : message
        }
        if (restarted) Object.assign(seen, { incarnation: node.incarnation, announced: seen.written })
        seen.written = restarted && !isOfUser ? currentTerm : seen.announced
        seen.announced = isOfUser ? findAnnouncedTerm(server, seen) : currentTerm
        seen.latest = currentTerm
        seen.sent.length = 0
        return undefined
      },
    })
  },
})

/** A client has no events that empty the list. */
const collect = ({ incarnation, sent }: Terms, body: unknown): unknown => incarnation > 0 && sent.push(body)

function findAnnouncedTerm(server: RaftView, { announced, sent }: Terms): number {
  const { currentTerm, durableTerm } = server
  if (announced === currentTerm) return currentTerm
  if (durableTerm === undefined)
    return sent.some((body) => mayCarry(body, currentTerm)) ? currentTerm : announced
  // A sent term must be durable, even if `durableTerm` is lower.
  const isSent = sent.some((body) => (Object(body) as { term?: unknown }).term === currentTerm)
  return Math.max(announced, isSent ? currentTerm : Math.min(durableTerm, currentTerm))
}

/** Returns whether a message may contain a term. Encoded data always may. */
function mayCarry(value: unknown, term: number, depth = 4): boolean {
  if (typeof value === 'string') return value.includes(String(term)) && !/^[a-z]+\d+$/i.test(value)
  if (typeof value !== 'object' || value === null)
    return typeof value !== 'boolean' && Number(value ?? -1) === term
  if (ArrayBuffer.isView(value) || depth === 0) return true
  const { type, term: own } = value as { readonly type?: unknown; readonly term?: unknown }
  if (type === 'tcp data' || type === 'udp') return true
  if (own !== undefined) return Number(own) === term
  return Object.values(value).some((part) => mayCarry(part, term, depth - 1))
}
