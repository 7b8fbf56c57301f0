/** Faults of individual connections, like those that proxies, NAT gateways and overloaded servers cause. */
import * as v from 'valibot'
import type { HostHooks, Process } from '../../kernel/index.js'
import type { ConnectionFaults } from '../../kernel/host-env.js'
import type { SimNode } from '../../kernel/sim-node.js'
import {
  type FaultSpecs,
  nodeIdSchema,
  NODE_FAULT_FIELDS,
  type NodeFaultBase,
  countSchema,
  omitField,
} from './kind.js'
import type { Site } from './site.js'

const DISCONNECT_MODES = ['close', 'reset', 'silence'] as const
const DELIVERED_RESPONSE_PARTS = ['half', 'all'] as const
const HTTP_ERROR_RESPONSES = [429, 500, 503, 'page'] as const

/** A fault of the connections that a server has accepted. */
interface ConnectionFaultBase extends NodeFaultBase {
  /** The node that opened the affected connections. Default: any. */
  readonly client?: string
}

export type ConnectionFault =
  /** The node closes its idle connections gracefully, and stays up. */
  | (ConnectionFaultBase & { readonly fault: 'close-connections' })
  /**
   * The node executes a request, but the connection ends instead of delivering the `nth` response. This happens `times` times, at shrinking
   * intervals: with `nth: 3`, after 3, 2, 1, 3, 2, … responses. `nth` and `times` default to 1.
   */
  | (ConnectionFaultBase & {
      readonly fault: 'cut-answers'
      readonly by: (typeof DISCONNECT_MODES)[number]
      readonly nth?: number
      readonly times?: number
      /** How much of the response reaches the client before the connection is cut. Default: none. */
      readonly delivers?: (typeof DELIVERED_RESPONSE_PARTS)[number]
      /** Limits the fault to new connections. `nth` then counts the responses of each connection separately. */
      readonly connections?: 'new'
    })
  /**
   * Open connections from other servers to the node silently drop all data from now on, even after the faults have ended. Affects the `nth`
   * connection, or all. If none is open, it affects the next one.
   */
  | (ConnectionFaultBase & { readonly fault: 'silence-connections'; readonly nth?: number })
  /**
   * A proxy responds to HTTP requests instead of the node: with this status and JSON, or with status 502 and an HTML page. With `cut`, only
   * half of the body arrives.
   */
  | (ConnectionFaultBase & {
      readonly fault: 'http-error'
      readonly answer: (typeof HTTP_ERROR_RESPONSES)[number]
      readonly cut?: (typeof DISCONNECT_MODES)[number]
    })
  /** A database failover: the host name moves to a new primary. Open connections and the old address permanently lead to a read-only server. */
  | (NodeFaultBase & { readonly fault: 'demote' })

const CONNECTION_FAULT_FIELDS = { ...NODE_FAULT_FIELDS, client: v.optional(nodeIdSchema) }
const formatChoices = (all: readonly unknown[]): string => all.map((one) => JSON.stringify(one)).join(' or ')
const describeClient = (client: string | undefined, word = 'from'): string =>
  client === undefined ? '' : ` ${word} ${client}`

/** Calls `act` with the hooks that disrupt a node's connections. Does nothing if the node is down or has no simulated sockets. */
function applyToConnections({ world }: Site, node: SimNode, act: (faults: ConnectionFaults) => void): void {
  const faults: HostHooks['connectionFaults'] = node.up ? node.env?.host?.connectionFaults : undefined
  if (faults !== undefined) world.actInBackground(node, () => act(faults))
}

const noop = (): void => undefined

/** Registers a connection fault on a server. The key includes the client, so that faults for different clients do not shadow each other. */
const activateConnectionFault = (
  node: SimNode,
  kind: string,
  client: string | undefined,
  value: unknown,
): (() => void) => node.impose(client === undefined ? kind : `${kind} ${client}`, value, noop)

export const connectionFaults: FaultSpecs<ConnectionFault> = {
  'close-connections': {
    fields: CONNECTION_FAULT_FIELDS,
    describe: ({ node, client }) => `let ${node} close its idle connections${describeClient(client)}`,
    draw: (_random, { span, node }) => [{ at: span.at, fault: 'close-connections', node }],
    inject: (site, { node, client }, touch) =>
      applyToConnections(
        site,
        site.world.nodeNamed(node),
        (faults) => (touch.touched += faults.closeIdle(client)),
      ),
    isNew: true,
    noticedAs: 'close',
  },
  'cut-answers': {
    fields: {
      ...CONNECTION_FAULT_FIELDS,
      by: v.picklist(DISCONNECT_MODES, formatChoices(DISCONNECT_MODES)),
      nth: v.optional(countSchema),
      times: v.optional(countSchema),
      delivers: v.optional(v.picklist(DELIVERED_RESPONSE_PARTS, formatChoices(DELIVERED_RESPONSE_PARTS))),
      connections: v.optional(v.literal('new', '"new"')),
    },
    describe({ node, client, by, nth = 1, times = 1, delivers, connections }) {
      const which = times > 1 ? 'an answer' : nth === 1 ? 'its next answer' : `its answer number ${nth}`
      const gaps = connections ? `within its first ${nth} answers` : `at most ${nth} answers apart`
      const often = times > 1 ? `, up to ${times} times${nth > 1 ? ` and ${gaps}` : ''}` : ''
      const when =
        delivers === undefined ? 'just before' : delivers === 'all' ? 'just after' : 'in the middle of'
      return `let ${node} ${by} ${connections ? 'a new' : 'the'} connection ${when} ${which}${describeClient(client, 'to')}${often}`
    },
    draw: (random, { span, node }) => [
      {
        at: span.at,
        fault: 'cut-answers',
        node,
        by: random.pick(DISCONNECT_MODES.slice(0, 2)),
        nth: random.int(1, 4),
      },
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
      const end = activateConnectionFault(world.nodeNamed(node), 'cut-answers', client, cuts)
      return end
    },
    *simpler(fault) {
      for (const field of ['times', 'nth'] as const) {
        const value = fault[field] ?? 1
        if (value > 1) yield omitField(fault, field)
        for (const fewer of new Set([Math.ceil(value / 2), value - 1]))
          if (fewer > 1) yield { ...fault, [field]: fewer }
      }
    },
    isNew: true,
    noticedAs: 'reset',
  },
  'silence-connections': {
    fields: { ...CONNECTION_FAULT_FIELDS, nth: v.optional(countSchema) },
    describe: ({ node, client, nth }) =>
      `let ${nth === undefined ? 'the open connections' : `open connection number ${nth}`}${describeClient(client)} to ${node} go silent for good`,
    draw: (random, { span, node }) => [
      { at: span.at, fault: 'silence-connections', node, nth: random.int(1, 3) },
    ],
    inject(site, { node: id, client, nth }, touch) {
      const node = site.world.nodeNamed(id)
      // By default, leave test clients' connections alone: a silenced client would wait forever, which would look like a server bug.
      const others = site.world.nodes.filter(
        (one) => one !== node && (client === undefined ? one.role === 'server' : one.id === client),
      )
      // TCP keep-alive probes are simulated only for nodes whose fault counter has changed, so increment it.
      node.troubles++
      for (const other of others)
        if (nth === undefined || touch.touched === 0)
          applyToConnections(site, other, (faults) => (touch.touched += faults.silence(id, nth)))
      if (touch.touched > 0) return undefined
      const silences = (peer: string): boolean => {
        if (!others.some((one) => one.id === peer)) return false
        touch.touched++
        end()
        return true
      }
      const end = activateConnectionFault(node, 'silence-connections', client, silences)
      return end
    },
    isNew: true,
    noticedAs: 'silence',
  },
  'http-error': {
    fields: {
      ...CONNECTION_FAULT_FIELDS,
      answer: v.picklist(HTTP_ERROR_RESPONSES, formatChoices(HTTP_ERROR_RESPONSES)),
      cut: v.optional(v.picklist(DISCONNECT_MODES, formatChoices(DISCONNECT_MODES))),
    },
    describe: ({ node, client, answer, cut }) =>
      `let ${node} answer requests${describeClient(client)} with ${answer === 'page' ? 'status 502 and a page of HTML' : `status ${answer}`}${cut ? `, and ${cut} the connection in the middle of the body` : ''}`,
    draw: (random, { span, node }) => [
      { ...span, fault: 'http-error', node, answer: random.pick(HTTP_ERROR_RESPONSES) },
    ],
    inject: ({ world }, { node, client, answer, cut }, touch) =>
      activateConnectionFault(world.nodeNamed(node), 'http-error', client, () => {
        touch.touched++
        return { answer, cut }
      }),
    isNew: true,
    noticedAs: 'http-error',
  },
  demote: {
    fields: NODE_FAULT_FIELDS,
    describe: ({ node }) => `move the name ${node} to a new writer; the old one stays read-only`,
    draw: (_random, { span, node }) => [{ at: span.at, fault: 'demote', node }],
    inject({ world }, fault, touch) {
      const node = world.nodeNamed(fault.node)
      const run = (process: Process): unknown =>
        node.env?.host?.connectionFaults?.demote(process, (left) => (touch.touched += left))
      if (node.up) world.operate(node, { command: 'demote', given: undefined, run })
    },
    isNew: true,
    noticedAs: 'failover',
  },
}
