/** Faults of individual connections, like those that proxies, NAT gateways and overloaded servers cause. */
import * as v from 'valibot'
import type { ConnectionFaults, HostHooks, Process, SimNode } from '../../kernel/index.js'
import { type FaultRecords, nodeId, onNode, type OnNode, whole, without } from './kind.js'
import type { Site } from './site.js'

const WAYS = ['close', 'reset', 'silence'] as const
const PARTS = ['half', 'all'] as const
const ANSWERS = [429, 500, 503, 'page'] as const

/** A fault of the connections that a server has accepted. */
interface OfClient extends OnNode {
  /** The node that opened the affected connections. Default: any. */
  readonly client?: string
}

export type ConnectionFault =
  /** The node closes its idle connections gracefully, and stays up. */
  | (OfClient & { readonly fault: 'close-connections' })
  /**
   * The node executes a request, but the connection ends instead of delivering the `nth` response. This happens `times` times, at intervals
   * that count down from `nth` responses to 1 and then start over. Both default to 1.
   */
  | (OfClient & {
      readonly fault: 'cut-answers'
      readonly by: (typeof WAYS)[number]
      readonly nth?: number
      readonly times?: number
      /** The part of the response that still arrives. Default: none. */
      readonly delivers?: (typeof PARTS)[number]
      /** Spares the connections that are in use, and counts the responses of each new one from its beginning. */
      readonly connections?: 'new'
    })
  /**
   * Open connections from other servers to the node silently drop all data from now on, even after the faults have ended. Affects the `nth`
   * connection, or all. If none is open, it affects the next one.
   */
  | (OfClient & { readonly fault: 'silence-connections'; readonly nth?: number })
  /**
   * A proxy responds to HTTP requests instead of the node: with this status and JSON, or with status 502 and an HTML page. With `cut`, only
   * half of the body arrives.
   */
  | (OfClient & {
      readonly fault: 'http-error'
      readonly answer: (typeof ANSWERS)[number]
      readonly cut?: (typeof WAYS)[number]
    })
  /** A database's host name moves to a new writer. Open connections and the old address permanently lead to a read-only server. */
  | (OnNode & { readonly fault: 'demote' })

const ofClient = { ...onNode, client: v.optional(nodeId) }
const listed = (all: readonly unknown[]): string => all.map((one) => JSON.stringify(one)).join(' or ')
const from = (client: string | undefined, word = 'from'): string =>
  client === undefined ? '' : ` ${word} ${client}`

/** Calls `act` with the connection fault hooks of a node, if the node is up and hosts a program. */
function onMachine({ world }: Site, node: SimNode, act: (faults: ConnectionFaults) => void): void {
  const faults: HostHooks['connectionFaults'] = node.up ? node.env?.host?.connectionFaults : undefined
  if (faults !== undefined) world.actInBackground(node, () => act(faults))
}

const noticed = (): void => undefined

/** Activates a connection fault for one client or for all. The key includes the client, because a lookup finds only the first fault with a key. */
const impose = (node: SimNode, kind: string, client: string | undefined, value: unknown): (() => void) =>
  node.impose(client === undefined ? kind : `${kind} ${client}`, value, noticed)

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
      delivers: v.optional(v.picklist(PARTS, listed(PARTS))),
      connections: v.optional(v.literal('new', '"new"')),
    },
    describe({ node, client, by, nth = 1, times = 1, delivers, connections }) {
      const which = times > 1 ? 'an answer' : nth === 1 ? 'its next answer' : `its answer number ${nth}`
      const gaps = connections ? `within its first ${nth} answers` : `at most ${nth} answers apart`
      const often = times > 1 ? `, up to ${times} times${nth > 1 ? ` and ${gaps}` : ''}` : ''
      const when =
        delivers === undefined ? 'just before' : delivers === 'all' ? 'just after' : 'in the middle of'
      return `let ${node} ${by} ${connections ? 'a new' : 'the'} connection ${when} ${which}${from(client, 'to')}${often}`
    },
    draw: (random, { span, node }) => [
      { at: span.at, fault: 'cut-answers', node, by: random.pick(WAYS.slice(0, 2)), nth: random.int(1, 4) },
    ],
    inject({ world }, { node, client, by, nth = 1, times = 1, delivers, connections }, touch) {
      let left = nth
      let done = 0
      const steps = new Map<string, number>()
      /** @param step - the number of the response within its connection, from 1 */
      const cuts = (id: string, step: number): object | undefined => {
        if (connections && step === 1) steps.set(id, nth - (steps.size % nth))
        if (connections ? steps.get(id) !== step : --left > 0) return undefined
        touch.touched++
        left = nth - (++done % nth)
        if (done === times) end()
        return { by, delivers }
      }
      const end = impose(world.nodeNamed(node), 'cut-answers', client, cuts)
      return end
    },
    *simpler(fault) {
      for (const field of ['times', 'nth'] as const) {
        const value = fault[field] ?? 1
        if (value > 1) yield without(fault, field)
        for (const fewer of new Set([Math.ceil(value / 2), value - 1]))
          if (fewer > 1) yield { ...fault, [field]: fewer }
      }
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
      // Exclude test clients by default: they would wait forever, and the server would be blamed.
      const others = site.world.nodes.filter(
        (one) => one !== node && (client === undefined ? one.role === 'server' : one.id === client),
      )
      // Keep-alive probes are simulated only after this counter has changed.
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
      const end = impose(node, 'silence-connections', client, silences)
      return end
    },
    isNew: true,
  },
  'http-error': {
    fields: {
      ...ofClient,
      answer: v.picklist(ANSWERS, listed(ANSWERS)),
      cut: v.optional(v.picklist(WAYS, listed(WAYS))),
    },
    describe: ({ node, client, answer, cut }) =>
      `let ${node} answer requests${from(client)} with ${answer === 'page' ? 'status 502 and a page of HTML' : `status ${answer}`}${cut ? `, and ${cut} the connection in the middle of the body` : ''}`,
    draw: (random, { span, node }) => [{ ...span, fault: 'http-error', node, answer: random.pick(ANSWERS) }],
    inject: ({ world }, { node, client, answer, cut }, touch) =>
      impose(world.nodeNamed(node), 'http-error', client, () => {
        touch.touched++
        return { answer, cut }
      }),
    isNew: true,
  },
  demote: {
    fields: onNode,
    describe: ({ node }) => `move the name ${node} to a new writer; the old one stays read-only`,
    draw: (_random, { span, node }) => [{ at: span.at, fault: 'demote', node }],
    inject({ world }, fault, touch) {
      const node = world.nodeNamed(fault.node)
      const run = (process: Process): unknown =>
        node.env?.host?.connectionFaults?.demote(process, (left) => (touch.touched += left))
      if (node.up) world.operate(node, { command: 'demote', given: undefined, run })
    },
    isNew: true,
  },
}
