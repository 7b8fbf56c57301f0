import type { Check, NodeId } from 'seedbed'
import type { ConfigUpdate } from '../config.js'
import type { RunVersions } from '../host.js'
import { type Confirmations, checkOfMesh, routedBy, serversOf } from './messages.js'
import { conformance } from '../../common/kinds.js'
import { nodeOf } from '../../common/nodes.js'

/**
 * Checks that the control plane sends a route only after the proxy has confirmed its clusters and endpoints, and all hosts its versions. It removes
 * them only when the route has gone. Its numbers increase, also after a restart.
 * @internal
 */
export const stepsWaitForConfirmations: Check = conformance(
  checkOfMesh('steps-wait-for-confirmations', (confirmed, run) => {
    const numbers = new Map<NodeId, number>()
    const hosts = serversOf(run, 'host')
    return {
      asks(request, { from, to }) {
        if (request.type !== 'configure' && request.type !== 'run') return undefined
        const before = numbers.get(to) ?? 0
        numbers.set(to, request.number)
        if (request.number <= before) return `${from} sent ${to} the number ${request.number} after ${before}`
        const wrong =
          request.type === 'run' ? earlyStop(request, confirmed) : earlyUpdate(request, confirmed, hosts)
        return wrong && `${from} asked ${to} to ${wrong}`
      },
    }
  }),
)

function earlyStop({ versions }: RunVersions, confirmed: Confirmations): string | undefined {
  for (const proxy of confirmed.connections.keys()) {
    const used = routedBy(confirmed.configOf(proxy)).find((version) => !versions.includes(version))
    if (used) return `stop ${used}, although ${proxy} has a route to it`
  }
  return undefined
}

function earlyUpdate(
  { connection, config }: ConfigUpdate,
  confirmed: Confirmations,
  hosts: readonly NodeId[],
): string | undefined {
  const before = confirmed.configs.get(connection)
  // An update for a proxy that has crashed has no effect.
  if (![...confirmed.connections.values()].includes(connection)) return undefined
  const after = { ...before, ...config }
  for (const version of routedBy(after)) {
    if (!after.clusters?.some(({ name }) => name === version) || !after.endpoints?.[version])
      return `route requests to ${version} without its cluster or its endpoints`
    const host = hosts.find((one) => !confirmed.hosts.get(one)?.versions.includes(version))
    if (host) return `send requests to ${version}, which ${host} has not confirmed`
  }
  return undefined
}

/**
 * Makes a check that a version keeps its hosts for a while after a proxy has removed it from its route.
 *
 * @param timeout - the longest timeout of a request, ms
 * @internal
 */
export const versionsDrain = (timeout: number): Check =>
  conformance(
    checkOfMesh('versions-drain', (confirmed, run) => {
      const removed = new Map<string, number>()
      return {
        answers(request, answer, proxy) {
          if (request.type !== 'configure' || answer !== true || !request.config.routes) return undefined
          for (const version of routedBy(confirmed.configOf(proxy)))
            if (!routedBy(request.config).includes(version)) removed.set(version, run.now())
          return undefined
        },
        asks(request, { from, to }) {
          if (request.type !== 'run') return undefined
          const early = [...removed].find(
            ([version, at]) => !request.versions.includes(version) && run.now() - at < timeout,
          )
          return (
            early &&
            `${from} stops ${early[0]} on ${to}, although a proxy had a route to it until ${early[1]} ms`
          )
        },
      }
    }),
  )

/** Checks that the disk of a host has the newest command that the host has confirmed, also after a crash or a late command. @internal */
export const hostsKeepTheirVersions: Check = conformance(
  checkOfMesh('hosts-keep-their-versions', (confirmed, run) => {
    const lost = (host: NodeId, wanted: RunVersions | undefined): string | undefined => {
      const node = nodeOf(run.nodes, host)
      const [stored] = node.readDisk<RunVersions>('versions')
      return wanted !== undefined && (stored?.number ?? 0) < wanted.number
        ? `${host} has confirmed command ${wanted.number} for ${wanted.versions.join(', ')}, but its disk has ${stored ? `command ${stored.number}` : 'none'}`
        : undefined
    }
    return {
      answers: (request, _answer, host) => (request.type === 'run' ? lost(host, request) : undefined),
      wrote: ({ id, up }) => (up ? lost(id, confirmed.hosts.get(id)) : undefined),
    }
  }),
)
