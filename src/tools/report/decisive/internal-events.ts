import type { Trace, TraceEvent } from '../../../engine/trace/index.js'
import { isOfConnection } from '../messages.js'

const noteIn = ({ kind, payload }: TraceEvent): string =>
  kind === 'note' ? (payload as { readonly kind: string }).kind : ''

const isStatement = (event: TraceEvent): boolean =>
  /^(postgres|mysql)\/(statement|waits)$/.test(noteIn(event))

/**
 * Returns a function that recognizes internal events of databases and brokers: their records, their first state, and the statements and timers
 * of SQL servers. Messages show the same. The timers of a client's `fetch` are internal too.
 */
export function internalEvents(trace: Trace, clients: ReadonlySet<string>): (event: TraceEvent) => boolean {
  const databases = new Set<string | undefined>()
  const connected = new Set<string | undefined>()
  for (const event of trace) {
    if (isStatement(event)) databases.add(event.node)
    else if (event.kind === 'send' && isOfConnection(event.payload)) connected.add(event.node)
  }
  return (event) => {
    const { kind, at, node = '', payload } = event
    if (kind === 'timeout')
      return databases.has(node) || (clients.has(node) && /^of \d/.test(String(payload)))
    if (!connected.has(node) && !databases.has(node)) return false
    if (event.peer === node && !isOfConnection(payload)) return kind === 'deliver'
    return (
      kind === 'write' || isStatement(event) || (kind === 'note' && (at === 0 || noteIn(event) === 'view'))
    )
  }
}
