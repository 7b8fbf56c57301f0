/** Finds the requests for whose responses nodes still wait at the end of a run. */
import type { Trace } from '../../../engine/trace/index.js'
import { groupBy } from '../values.js'
import type { Message, Steps, TraceStep } from './steps.js'

/** A request counts as open after this time without a response, ms. Younger ones are probably on their way. */
const MIN_WAIT_MS = 1_000
const HTTP_REQUEST = /^[A-Z]+ [/*]/
const END_OF_CONNECTION = /(?:^|; )(?:closes the connection|connection re(?:set|fused.*))$/

export interface OpenRequest {
  readonly message: Message
  /** False in an unknown protocol whose receiver has never responded on this connection. */
  readonly needsResponse: boolean
}

/** Returns the open requests of each running node, the oldest first. @param end - the end of the run, ms */
export function findOpenRequests(run: Steps, trace: Trace, end: number): Map<string, OpenRequest[]> {
  const timedOut = new Set<number | undefined>()
  for (const { id, kind, cause } of trace)
    if (kind === 'wake' && !trace.processes.staleWakes.has(id)) timedOut.add(cause)
  const isOpenCall = ({ isCall, reply, sending }: Message): boolean =>
    isCall === true &&
    reply?.arrival?.kind !== 'deliver' &&
    !timedOut.has(sending!.cause) &&
    // A client's timeout is a timer, and its outcome is in the history.
    run.serverIds.has(sending!.node)
  const open = new Map<string, OpenRequest[]>()
  if (run.isExcerpt) return open
  for (const [node, all] of groupBy(run.all, ({ event }) => event.node)) {
    const steps = all.slice(all.findLastIndex(({ event }) => ['start', 'crash', 'exit'].includes(event.kind)))
    const calls = steps.flatMap(({ sent }) => sent.filter(isOpenCall))
    const requests = [
      ...calls.map((message) => ({ message, needsResponse: true })),
      ...findOnSockets(steps, run),
    ]
      .filter(({ message }) => message.sentAt <= end - MIN_WAIT_MS)
      .sort((a, b) => a.message.sentAt - b.message.sentAt)
    if (node !== undefined && requests.length > 0) open.set(node, requests)
  }
  return open
}

/** Returns a request for each open connection on which the client has sent last. */
function findOnSockets(steps: readonly TraceStep[], { servers }: Steps): OpenRequest[] {
  const messages = steps.flatMap(({ received, sent }) => [received ?? [], sent].flat())
  const node = steps[0].event.node
  return [...groupBy(messages, ({ connection }) => connection)].flatMap(([connection, own]) => {
    if (connection === undefined || own.some(({ name }) => END_OF_CONNECTION.test(name))) return []
    const lastResponse = own.findLastIndex(({ isAnswer }) => isAnswer)
    const unanswered = own
      .slice(lastResponse + 1)
      .filter(({ to, name, arrival }) => to !== node && (name !== 'connects' || arrival?.kind === 'drop'))
    const first = unanswered.find(({ name }) => name !== 'connects') ?? unanswered.at(0)
    if (first === undefined) return []
    const needsResponse = servers.has(first.to) || HTTP_REQUEST.test(first.name)
    return { message: needsResponse ? first : unanswered.at(-1)!, needsResponse }
  })
}
