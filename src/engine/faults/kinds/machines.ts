import * as v from 'valibot'
import { toMicros } from '../../kernel/time.js'
import type { SimNode } from '../../kernel/sim-node.js'
import { type ConnectionFault, connectionFaults } from './connections.js'
import {
  formatMs,
  drawLogUniform,
  NODE_FAULT_FIELDS,
  timeSchema,
  type FaultSpec,
  type FaultSpecs,
  type NodeFaultBase,
} from './kind.js'
import { keepNodeDown, restartIfAllowed, type Site } from './site.js'

/** The reasons for which clients reject a certificate. */
const CERTIFICATE_PROBLEMS = ['expired', 'wrong-host', 'self-signed'] as const

export type MachineFault =
  /** The process is killed, as by an operator or for lack of memory. Its machine keeps running and refuses connections. Everything written to the disk stays. */
  | (NodeFaultBase & { readonly fault: 'exit'; readonly restartAfter?: number })
  /** The process is asked to end, as by SIGTERM, and killed after `grace` ms. */
  | (NodeFaultBase & { readonly fault: 'stop'; readonly grace: number; readonly restartAfter?: number })
  /** All connections of the node are reset. */
  | (NodeFaultBase & { readonly fault: 'reset-connections' })
  /** The node refuses new connections. Existing ones continue. */
  | (NodeFaultBase & { readonly fault: 'refuse-connections' })
  /** The node cannot look up host names. */
  | (NodeFaultBase & { readonly fault: 'dns-failure' })
  /** The process is killed, and restarts on a machine with another address. */
  | (NodeFaultBase & { readonly fault: 'new-address'; readonly restartAfter?: number })
  /** Clients reject the certificate of the node. */
  | (NodeFaultBase & {
      readonly fault: 'bad-certificate'
      readonly problem: (typeof CERTIFICATE_PROBLEMS)[number]
    })
  /** The machine is lost permanently. Unlike after `kill`, the other servers must recover without it, as they should without one of several replicas. */
  | (NodeFaultBase & { readonly fault: 'remove' })
  | ConnectionFault

const restartAfterSchema = v.optional(timeSchema)

const describeRestart = (ms: number | undefined): string =>
  ms === undefined ? '' : ms === 0 ? ' and restart it at once' : ` and restart it ${formatMs(ms)} later`

/** Kills the process of a node and keeps it down until the returned function is called, or for `ms`. */
function killProcess(site: Site, node: SimNode, why: string, ms: number | undefined): () => void {
  const { world } = site
  const release = keepNodeDown(site, node)
  world.killProcess(node, why)
  if (ms !== undefined) world.schedule(world.now + toMicros(ms), release)
  return release
}

/** Defines a fault kind that only sets a flag on the node. The simulated network APIs check the flag, and fail while it is set. */
const defineNetworkOutage = <K extends 'refuse-connections' | 'dns-failure'>(
  kind: K,
  describe: (node: string) => string,
): FaultSpec<NodeFaultBase & { readonly fault: K }> => ({
  fields: NODE_FAULT_FIELDS,
  describe: ({ node }) => describe(node),
  draw: (_random, { span, node }) => [{ ...span, fault: kind, node }],
  inject: ({ world }, { node }, touch) => world.nodeNamed(node).impose(kind, true, () => touch.touched++),
  noticedAs: 'outage',
  isNew: true,
})

/** Faults of the machine and the network services on which a process runs. */
export const machineFaults: FaultSpecs<MachineFault> = {
  exit: {
    fields: { ...NODE_FAULT_FIELDS, restartAfter: restartAfterSchema },
    describe: ({ node, restartAfter: ms }) => `kill the process of ${node}${describeRestart(ms)}`,
    draw: (random, { span: { at, until }, node }) => [
      // Some faults start at time 0, because many services do not expect a dependency to be down at startup.
      { ...(random.chance(0.25) ? { at: 0, until: until - at } : { at, until }), fault: 'exit', node },
    ],
    inject(site, fault, touch) {
      const node = site.world.nodeNamed(fault.node)
      if (node.up) touch.touched++
      return killProcess(site, node, 'the fault "exit"', fault.restartAfter)
    },
    stopsNode: 'until its end',
    strike: { role: 'interrupts node' },
    isNew: true,
    noticedAs: 'outage',
  },
  stop: {
    fields: { ...NODE_FAULT_FIELDS, grace: timeSchema, restartAfter: restartAfterSchema },
    describe: ({ node, grace, restartAfter: ms }) =>
      `ask the process of ${node} to end within ${formatMs(grace)}${describeRestart(ms)}`,
    draw: (random, { span, node }) => [
      { ...span, fault: 'stop', node, grace: Math.round(drawLogUniform(random, 10, 10_000)) },
    ],
    inject(site, { node: id, grace, restartAfter: ms }, touch) {
      const { world } = site
      const node = world.nodeNamed(id)
      if (!node.up) return keepNodeDown(site, node)
      touch.touched++
      const release = keepNodeDown(site, node)
      const { incarnation } = node
      world.stopWithin(node, toMicros(grace))
      node.graceEnd = Math.min(node.graceEnd || Infinity, world.now + toMicros(grace))
      // If the fault ends during the grace period, the process is still up and cannot be restarted yet. So try again after the grace period.
      world.schedule(world.now + toMicros(grace), () => {
        if (node.incarnation === incarnation) restartIfAllowed(site, node)
      })
      // Like a process supervisor, restart the process `restartAfter` ms after the grace period.
      if (ms !== undefined) world.schedule(world.now + toMicros(grace + ms), release)
      return release
    },
    stopsNode: 'until its end',
    isNew: true,
    noticedAs: 'outage',
  },
  'reset-connections': {
    isInstant: true,
    fields: NODE_FAULT_FIELDS,
    describe: ({ node }) => `reset the connections of ${node}`,
    draw: (_random, { span, node }) => [{ at: span.at, fault: 'reset-connections', node }],
    inject({ world }, { node: id }, touch) {
      const node = world.nodeNamed(id)
      const host = node.up ? node.env?.host : null
      if (host?.resetConnections)
        world.actInBackground(node, () => (touch.touched += host.resetConnections!()))
    },
    strike: { role: 'interrupts node' },
    isNew: true,
    noticedAs: 'reset',
  },
  'refuse-connections': defineNetworkOutage(
    'refuse-connections',
    (node) => `let ${node} refuse new connections`,
  ),
  'dns-failure': defineNetworkOutage('dns-failure', (node) => `let lookups of host names fail at ${node}`),
  'new-address': {
    fields: { ...NODE_FAULT_FIELDS, restartAfter: restartAfterSchema },
    describe: ({ node, restartAfter: ms }) => `move ${node} to another address${describeRestart(ms)}`,
    draw: (_random, { span, node }) => [{ ...span, fault: 'new-address', node }],
    inject(site, fault, touch) {
      const node = site.world.nodeNamed(fault.node)
      touch.touched++
      node.moves++
      return killProcess(site, node, 'the fault "new-address"', fault.restartAfter)
    },
    stopsNode: 'until its end',
    isNew: true,
    noticedAs: 'outage',
  },
  'bad-certificate': {
    fields: {
      ...NODE_FAULT_FIELDS,
      problem: v.picklist(CERTIFICATE_PROBLEMS, CERTIFICATE_PROBLEMS.map((one) => `"${one}"`).join(' or ')),
    },
    describe: ({ node, problem }) =>
      `let ${node} show a certificate that is ${CERTIFICATE_PROBLEM_TEXTS[problem]}`,
    draw: (random, { span, node }) => [
      { ...span, fault: 'bad-certificate', node, problem: random.pick(CERTIFICATE_PROBLEMS) },
    ],
    inject: ({ world }, { node, problem }, touch) =>
      world.nodeNamed(node).impose('bad-certificate', problem, () => touch.touched++),
    isNew: true,
  },
  remove: {
    isInstant: true,
    fields: NODE_FAULT_FIELDS,
    describe: ({ node }) => `remove ${node} for good`,
    draw: (_random, { span, node }) => [{ at: span.at, fault: 'remove', node }],
    inject(site, fault, touch) {
      const node = site.world.nodeNamed(fault.node)
      if (!site.killed.has(node.id)) touch.touched++
      for (const nodes of [site.killed, site.lost, site.removed]) nodes?.add(node.id)
      site.world.lifecycle.crash(node, 'the fault "remove"')
    },
    stopsNode: 'for good',
    losesNode: true,
    isNew: true,
    noticedAs: 'removal',
  },
  ...connectionFaults,
}

const CERTIFICATE_PROBLEM_TEXTS: Readonly<Record<(typeof CERTIFICATE_PROBLEMS)[number], string>> = {
  expired: 'expired',
  'wrong-host': 'for another host',
  'self-signed': 'self-signed',
}
