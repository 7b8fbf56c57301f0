import type { Check, MessageView, NodeId } from 'seedbed'
import { settles } from 'seedbed/protocols/journal'
import { checkOfReplies } from '../../common/replies.js'
import type { ConfigPart, ConfigUpdate, Subscribe, WebAnswer } from '../config.js'
import { checkOfMesh, routedBy } from './messages.js'
import { conformance, guarantee } from '../../common/kinds.js'
import { nodeOf } from '../../common/nodes.js'

/** Checks that a proxy finds a host with the wanted version for each request. A silent host is another matter. @public */
export const requestsFindAHost: Check = {
  name: 'requests-find-a-host',
  kind: 'guarantee',
  needsClients: true,
  monitor: () => ({
    sent({ from, to, kind, body }: MessageView<Partial<WebAnswer> | null | undefined>) {
      if (kind !== 'reply' || body?.status !== 503 || !to.startsWith('c')) return undefined
      return `${from} answered ${to} with 503: ${(body as { reason: string }).reason}`
    },
  }),
}

const PARTS: readonly ConfigPart[] = ['clusters', 'endpoints', 'listeners', 'routes']

/**
 * Makes a check that each proxy has received all parts of the configuration since its last start. Clients do not notice an empty proxy while another one works.
 *
 * @param within - the longest time after the faults, ms
 * @internal
 */
export const proxiesAreConfigured = (within: number): Check => ({
  name: 'proxies-are-configured',
  kind: 'guarantee',
  fairPhase: within,
  monitor(run) {
    const connections = new Map<string, string>()
    const parts = new Set<string>()
    const configured = settles('proxies-are-configured', { within }, (nodes) => {
      for (const { id } of nodes) {
        const missing =
          connections.has(id) && PARTS.find((part) => !parts.has(`${connections.get(id)} ${part}`))
        if (missing) return `${id} had received no ${missing} since its start`
      }
      return undefined
    })
    return {
      ...configured.monitor(run),
      sent({ from, body }: MessageView<Subscribe | null | undefined>) {
        if (body?.type === 'subscribe') connections.set(from, body.connection)
        return undefined
      },
      received({ body }: MessageView<ConfigUpdate | null | undefined>) {
        if (body?.type === 'configure')
          for (const part of Object.keys(body.config)) parts.add(`${body.connection} ${part}`)
        return undefined
      },
    }
  },
})

/** Checks that a proxy accepts no update after a later one. Otherwise it returns to routes that the control plane has replaced. @internal */
export const updatesKeepTheirOrder: Check = guarantee(
  checkOfReplies<ConfigUpdate, unknown>('updates-keep-their-order', () => {
    const newest = new Map<string, number>()
    return ({ server, request: { type, connection, number }, answer }) => {
      if (type !== 'configure' || answer !== true) return undefined
      const before = newest.get(connection) ?? 0
      newest.set(connection, number)
      return number < before ? `${server} accepted update ${number} after update ${before}` : undefined
    }
  }),
)

/** Correct proxies fail a test of their random choices in at most one of as many runs. */
const UNLIKELY = 1e9

/** Returns the shortest timeout of the clusters, ms. */
const shortest = (clusters: readonly { readonly timeout: number }[] = []): number =>
  Math.min(...clusters.map(({ timeout }) => timeout))

/**
 * Checks that a proxy accepts only the updates of its own connection, and uses them: it opens its port, sends requests only to the versions of
 * its route and not always to the same host, and waits for their timeout.
 * @internal
 */
export const proxiesUseTheirConfiguration: Check = conformance(
  checkOfMesh('proxies-use-their-configuration', (confirmed, run) => {
    /** By proxy. A changed cluster takes effect with its endpoints. */
    const timeouts = new Map<NodeId, number>()
    const streaks = new Map<NodeId, { readonly host: NodeId; readonly odds: number }>()
    /** By proxy and request: the timeout, and both clocks at the arrival. */
    const arrivals = new Map<NodeId, WeakMap<object, { timeout: number; at: number; clock: number }>>()
    const clockOf = (proxy: NodeId): number => nodeOf(run.nodes, proxy).monotonic!()
    return {
      arrives(request, { to }) {
        if (request.type !== 'get') return undefined
        if (!arrivals.has(to)) arrivals.set(to, new WeakMap())
        // A duplicated request has the time of its first copy.
        const first = arrivals.get(to)!.get(request)
        const timeout = Math.min(timeouts.get(to) ?? 0, first?.timeout ?? Infinity)
        arrivals.get(to)!.set(request, { at: run.now(), clock: clockOf(to), ...first, timeout })
        return undefined
      },
      asks(request, { from, to }) {
        if (request.type !== 'request') return undefined
        const config = confirmed.configOf(from)
        if (!routedBy(config).includes(request.version))
          return `${from} sent a request to ${request.version}, which is not in its route`
        const streak = streaks.get(from)
        const odds =
          streak?.host === to ? streak.odds * (config.endpoints?.[request.version]?.length ?? 1) : 1
        streaks.set(from, { host: to, odds })
        // A run has thousands of requests at which a streak can begin.
        return odds > 1e4 * UNLIKELY ? `${from} sends all requests to ${to}` : undefined
      },
      answers(request, answer, proxy) {
        const config = confirmed.configOf(proxy)
        if (request.type === 'configure' && answer === true) {
          if (request.config.endpoints)
            timeouts.set(proxy, shortest(request.config.clusters ?? config.clusters))
          return request.connection !== confirmed.connections.get(proxy)
            ? `${proxy} accepted update ${request.number}, which was made for it before its restart`
            : undefined
        }
        if (request.type !== 'get') return undefined
        const { status } = answer as WebAnswer
        if (status === 'refused' && config.routes?.[config.listeners?.[request.port] ?? ''])
          return `${proxy} refused a connection, although it has a listener and a route`
        if (status !== 504) return undefined
        const { timeout, at, clock } = arrivals.get(proxy)!.get(request)!
        const waited = run.now() - at
        const hasDrifted = Math.abs(clockOf(proxy) - clock - waited) > 0.01
        return !hasDrifted && waited < timeout - 1
          ? `${proxy} answered 504 after ${Math.round(waited)} ms, although its timeout is ${timeout} ms`
          : undefined
      },
    }
  }),
)

/** The factors by which a wrong proxy may change the odds of a version. The test compares these hypotheses with the route. */
const DISTORTIONS = [0.02, 0.4, 2.5, 50]

/** Checks that two versions of a route get about the shares that their weights say. It tests likelihood ratios (Ville's inequality). @internal */
export const canariesGetTheirShare: Check = guarantee({
  ...checkOfMesh('canaries-get-their-share', (confirmed) => {
    let ratios = DISTORTIONS.map(() => 1 / DISTORTIONS.length)
    let requests = 0
    let chosen = 0
    let expected = 0
    return {
      asks(request, { from }) {
        const route = request.type === 'request' && confirmed.configOf(from).routes?.web
        if (!route || route.length < 2) return undefined
        const share = route[0].percent / 100
        const isChosen = request.version === route[0].cluster
        ratios = DISTORTIONS.map((by, n) => (ratios[n] * (isChosen ? by : 1)) / (by * share + 1 - share))
        requests++
        chosen += Number(isChosen)
        expected += share
        return ratios.some((ratio) => ratio >= UNLIKELY)
          ? `canaries got ${chosen} of ${requests} requests, and their weights say about ${Math.round(expected)}`
          : undefined
      },
    }
  }),
  needsClients: true,
})
