/** Faults of single connections, as proxies, NAT gateways and overloaded servers cause them. */
import * as v from 'valibot'
import type { ConnectionFaults, HostHooks, SimNode } from '../../kernel/index.js'
import { type FaultRecords, nodeId, onNode, type OnNode, whole } from './kind.js'
import type { Site } from './site.js'

const WAYS = ['close', 'reset'] as const
const ANSWERS = [429, 500, 503, 'page'] as const

/** A fault of the connections that a server has accepted. */
interface OfClient extends OnNode {
  /** The node that has opened them. Default: any. */
  readonly client?: string
}

export type ConnectionFault =
  /** The node closes its idle connections in order, and stays up. */
  | (OfClient & { readonly fault: 'close-connections' })
  /** The node carries out a request, and closes or resets the connection in place of its `nth` answer, `times` times. The gaps go down from `nth` to 1, and begin again. Both default to 1. */
  | (OfClient & {
      readonly fault: 'cut-answers'
      readonly by: (typeof WAYS)[number]
      readonly nth?: number
      readonly times?: number
    })
  /** Open connections of other servers to the node lose all data from now on, also after the faults have ended: the `nth` of them, or all. If none is open, the next one does. */
  | (OfClient & { readonly fault: 'silence-connections'; readonly nth?: number })
  /** A proxy answers HTTP requests in place of the node: with this status and JSON, or with status 502 and a page of HTML. */
  | (OfClient & { readonly fault: 'http-error'; readonly answer: (typeof ANSWERS)[number] })

const ofClient = { ...onNode, client: v.optional(nodeId) }
const listed = (all: readonly unknown[]): string => all.map((one) => JSON.stringify(one)).join(' or ')
const from = (client: string | undefined, word = 'from'): string =>
  client === undefined ? '' : ` ${word} ${client}`

/** Lets the machine of a node act on its connections. */
function onMachine({ world }: Site, node: SimNode, act: (faults: ConnectionFaults) => void): void {
  const faults: HostHooks['connectionFaults'] = node.up ? node.env?.host?.connectionFaults : undefined
  if (faults !== undefined) world.actInBackground(node, () => act(faults))
}

const noticed = (): void => undefined

export const connectionFaults: FaultRecords<ConnectionFault> = {
  'close-connections': {
    fields: ofClient,
    describe: ({ node, client }) => `let ${node} close its idle connections${from(client)}`,
    draw: (_random, { span, node }) => [{ at: span.at, fault: 'close-connections', node }],
    inject: (site, { node, client }, touch) =>
      onMachine(site, site.world.nodeNamed(node), (faults) => (touch.touched += faults.closeIdle(client))),
    isNew: true,
  },
  'cut-answers': {
    fields: {
      ...ofClient,
      by: v.picklist(WAYS, listed(WAYS)),
      nth: v.optional(whole),
      times: v.optional(whole),
    },
    describe({ node, client, by, nth = 1, times = 1 }) {
      const which = times > 1 ? 'an answer' : nth === 1 ? 'its next answer' : `its answer number ${nth}`
      const often =
        times > 1 ? `, up to ${times} times${nth > 1 ? ` and at most ${nth} answers apart` : ''}` : ''
      return `let ${node} ${by} the connection just before ${which}${from(client, 'to')}${often}`
    },
    draw: (random, { span, node }) => [
      { at: span.at, fault: 'cut-answers', node, by: random.pick(WAYS), nth: random.int(1, 4) },
    ],
    inject({ world }, { node, client, by, nth = 1, times = 1 }, touch) {
      let [left, done] = [nth, 0]
      const cuts = (peer: string): typeof by | undefined => {
        if ((client ?? peer) !== peer || --left > 0) return undefined
        touch.touched++
        left = nth - (++done % nth)
        if (done === times) end()
        return by
      }
      const end = world.nodeNamed(node).impose('cut-answers', cuts, noticed)
      return end
    },
    isNew: true,
  },
  'silence-connections': {
    fields: { ...ofClient, nth: v.optional(whole) },
    describe: ({ node, client, nth }) =>
      `let ${nth === undefined ? 'the open connections' : `open connection number ${nth}`}${from(client)} to ${node} go silent for good`,
    draw: (random, { span, node }) => [
      { at: span.at, fault: 'silence-connections', node, nth: random.int(1, 3) },
    ],
    inject(site, { node: id, client, nth }, touch) {
      const node = site.world.nodeNamed(id)
      // A visitor would wait for ever, and blame the server.
      const others = site.world.nodes.filter(
        (one) => one !== node && (client === undefined ? one.role === 'server' : one.id === client),
      )
      // Keep-alive probes are sent only after such a change.
      node.troubles++
      for (const other of others)
        if (nth === undefined || touch.touched === 0)
          onMachine(site, other, (faults) => (touch.touched += faults.silence(id, nth)))
      if (touch.touched > 0) return undefined
      const silences = (peer: string): boolean => {
        if (!others.some((one) => one.id === peer)) return false
        touch.touched++
        end()
        return true
      }
      const end = node.impose('silence-connections', silences, noticed)
      return end
    },
    isNew: true,
  },
  'http-error': {
    fields: { ...ofClient, answer: v.picklist(ANSWERS, listed(ANSWERS)) },
    describe: ({ node, client, answer }) =>
      `let ${node} answer requests${from(client)} with ${answer === 'page' ? 'status 502 and a page of HTML' : `status ${answer}`}`,
    draw: (random, { span, node }) => [{ ...span, fault: 'http-error', node, answer: random.pick(ANSWERS) }],
    inject({ world }, { node, client, answer }, touch) {
      const answers = (peer: string): typeof answer | undefined => {
        if ((client ?? peer) !== peer) return undefined
        touch.touched++
        return answer
      }
      return world.nodeNamed(node).impose('http-error', answers, noticed)
    },
    isNew: true,
  },
}
