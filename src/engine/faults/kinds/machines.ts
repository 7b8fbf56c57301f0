import * as v from 'valibot'
import { toMicros, type SimNode } from '../../kernel/index.js'
import { type ConnectionFault, connectionFaults } from './connections.js'
import { inMs, logUniform, onNode, time, type FaultRecord, type FaultRecords, type OnNode } from './kind.js'
import { holdDown, restartIfFree, type Site } from './site.js'

/** The reasons for which clients reject a certificate. */
const PROBLEMS = ['expired', 'wrong-host', 'self-signed'] as const

export type MachineFault =
  /** The process is killed, as by an operator or for lack of memory. Its machine keeps running and refuses connections. Everything written to the disk stays. */
  | (OnNode & { readonly fault: 'exit'; readonly restartAfter?: number })
  /** The process is asked to end, as by SIGTERM, and killed after `grace` ms. */
  | (OnNode & { readonly fault: 'stop'; readonly grace: number; readonly restartAfter?: number })
  /** All connections of the node are reset. */
  | (OnNode & { readonly fault: 'reset-connections' })
  /** The node refuses new connections. Existing ones continue. */
  | (OnNode & { readonly fault: 'refuse-connections' })
  /** The node cannot look up host names. */
  | (OnNode & { readonly fault: 'dns-failure' })
  /** The process is killed, and restarts on a machine with another address. */
  | (OnNode & { readonly fault: 'new-address'; readonly restartAfter?: number })
  /** Clients reject the certificate of the node. */
  | (OnNode & { readonly fault: 'bad-certificate'; readonly problem: (typeof PROBLEMS)[number] })
  /** The machine is lost permanently. Unlike after `kill`, the other servers must recover without it, as they should without one of several replicas. */
  | (OnNode & { readonly fault: 'remove' })
  | ConnectionFault

const restartAfter = v.optional(time)

const afterwards = (ms: number | undefined): string =>
  ms === undefined ? '' : ms === 0 ? ' and restart it at once' : ` and restart it ${inMs(ms)} later`

/** Kills the process of a node and keeps it down until the returned function is called, or for `ms`. */
function killProcess(site: Site, node: SimNode, why: string, ms: number | undefined): () => void {
  const { world } = site
  const release = holdDown(site, node)
  world.killProcess(node, why)
  if (ms !== undefined) world.schedule(world.now + toMicros(ms), release)
  return release
}

/** Defines a fault kind that hosted programs observe whenever they use the network while it is active. */
const condition = <K extends 'refuse-connections' | 'dns-failure'>(
  kind: K,
  describe: (node: string) => string,
): FaultRecord<OnNode & { readonly fault: K }> => ({
  fields: onNode,
  describe: ({ node }) => describe(node),
  draw: (_random, { span, node }) => [{ ...span, fault: kind, node }],
  inject: ({ world }, { node }, touch) => world.nodeNamed(node).impose(kind, true, () => touch.touched++),
  isNew: true,
})

/** Faults of the machine and the network services on which a process runs. */
export const machineFaults: FaultRecords<MachineFault> = {
  exit: {
    fields: { ...onNode, restartAfter },
    describe: ({ node, restartAfter: ms }) => `kill the process of ${node}${afterwards(ms)}`,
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
  },
  stop: {
    fields: { ...onNode, grace: time, restartAfter },
    describe: ({ node, grace, restartAfter: ms }) =>
      `ask the process of ${node} to end within ${inMs(grace)}${afterwards(ms)}`,
    draw: (random, { span, node }) => [
      { ...span, fault: 'stop', node, grace: Math.round(logUniform(random, 10, 10_000)) },
    ],
    inject(site, { node: id, grace, restartAfter: ms }, touch) {
      const { world } = site
      const node = world.nodeNamed(id)
      if (!node.up) return holdDown(site, node)
      touch.touched++
      const release = holdDown(site, node)
      const { incarnation } = node
      world.stopWithin(node, toMicros(grace))
      // The fault may end before the grace period does.
      world.schedule(world.now + toMicros(grace), () => {
        if (node.incarnation === incarnation) restartIfFree(site, node)
      })
      // The supervisor restarts the process when it has ended.
      if (ms !== undefined) world.schedule(world.now + toMicros(grace + ms), release)
      return release
    },
    stopsNode: 'until its end',
    isNew: true,
  },
  'reset-connections': {
    fields: onNode,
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
  },
  'refuse-connections': condition('refuse-connections', (node) => `let ${node} refuse new connections`),
  'dns-failure': condition('dns-failure', (node) => `let lookups of host names fail at ${node}`),
  'new-address': {
    fields: { ...onNode, restartAfter },
    describe: ({ node, restartAfter: ms }) => `move ${node} to another address${afterwards(ms)}`,
    draw: (_random, { span, node }) => [{ ...span, fault: 'new-address', node }],
    inject(site, fault, touch) {
      const node = site.world.nodeNamed(fault.node)
      touch.touched++
      node.moves++
      return killProcess(site, node, 'the fault "new-address"', fault.restartAfter)
    },
    stopsNode: 'until its end',
    isNew: true,
  },
  'bad-certificate': {
    fields: { ...onNode, problem: v.picklist(PROBLEMS, PROBLEMS.map((one) => `"${one}"`).join(' or ')) },
    describe: ({ node, problem }) => `let ${node} show a certificate that is ${PROBLEM_TEXTS[problem]}`,
    draw: (random, { span, node }) => [
      { ...span, fault: 'bad-certificate', node, problem: random.pick(PROBLEMS) },
    ],
    inject: ({ world }, { node, problem }, touch) =>
      world.nodeNamed(node).impose('bad-certificate', problem, () => touch.touched++),
    isNew: true,
  },
  remove: {
    fields: onNode,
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
  },
  ...connectionFaults,
}

const PROBLEM_TEXTS: Readonly<Record<(typeof PROBLEMS)[number], string>> = {
  expired: 'expired',
  'wrong-host': 'for another host',
  'self-signed': 'self-signed',
}
