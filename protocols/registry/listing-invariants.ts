import type { Check, MessageView, NodeId, NodeView } from 'seedbed'
import type { Result, ServiceRequest } from 'seedbed/protocols/service'
import type { RegistryCatalogue } from './catalogue.js'
import { settingOf } from '../common/setting-of.js'
import type { Discovery } from './discovery.js'
import type { AgentList, CheckStatus, ServiceDefinition, ServiceInstance } from './messages.js'
import { nodeOf } from '../common/nodes.js'

/** The longest time between two events of a node that runs without a pause, ms. */
export const LONGEST_PAUSE = 250

type ServiceAnswer = Result<{ readonly instances?: readonly ServiceInstance[] }> | undefined

/** Returns the instances in an answer of the catalogue or of a cache; undefined for other messages. */
const instancesIn = ({ kind, body }: MessageView<ServiceAnswer>): readonly ServiceInstance[] | undefined =>
  kind === 'reply' && body?.ok === true ? body.value?.instances : undefined

/** A running catalogue, from its messages. Times are by its own clock, ms. */
interface Listing {
  readonly incarnation: number
  readonly started: number
  /** The time of the last message of each agent. */
  readonly contacts: Map<NodeId, number>
  lastEvent: number
  /** The time of the first event after the last pause. */
  resumed: number
}

/** How long a node may need to catch up after a pause, ms. */
const CATCHING_UP = 20

/**
 * Checks that the catalogue gives callers no critical instance, and none of an agent that it has removed. It must remove each agent
 * that has been silent for too long, also after it has restarted itself, unless it has self-preservation.
 * @internal
 */
export const callersGetLiveInstances: Check = {
  name: 'callers-get-live-instances',
  kind: 'guarantee',
  monitor(run) {
    const listings = new Map<NodeId, Listing>()
    const of = (node: NodeView): Listing => {
      const { id, incarnation } = node
      let listing = listings.get(id)
      if (listing?.incarnation !== incarnation) {
        const now = node.monotonic!()
        listing = { incarnation, started: now, contacts: new Map(), lastEvent: now, resumed: now }
        listings.set(id, listing)
      }
      return listing
    }
    const judge = (catalogue: NodeView, agents: Iterable<NodeId>): string | undefined => {
      if ((settingOf(catalogue, 'preserveBelow') ?? 0) > 0) return undefined
      const lease = settingOf(catalogue, 'lease') ?? 900
      const latest = lease + (settingOf(catalogue, 'evictEvery') ?? 600) + LONGEST_PAUSE
      const { contacts, started, resumed } = of(catalogue)
      const now = catalogue.monotonic!()
      if (now - resumed < CATCHING_UP) return undefined
      for (const agent of agents) {
        const silence = now - (contacts.get(agent) ?? started)
        if (silence > latest)
          return `${catalogue.id} still lists ${agent}, which has sent nothing for ${silence.toFixed(0)} ms; the lease is ${lease} ms`
      }
      return undefined
    }
    return {
      received({ from, to, kind, body }: MessageView<ServiceRequest>) {
        if (kind !== 'request' || (body.method !== 'renew' && body.method !== 'sync')) return undefined
        const catalogue = nodeOf(run.nodes, to)
        of(catalogue).contacts.set(from, catalogue.monotonic!())
        return undefined
      },
      changed(node: NodeView<Partial<RegistryCatalogue>>) {
        if (!node.up || !listings.has(node.id)) return undefined
        const listing = of(node)
        const now = node.monotonic!()
        if (now - listing.lastEvent > LONGEST_PAUSE) listing.resumed = now
        listing.lastEvent = now
        return judge(node, node.process?.agents?.keys() ?? [])
      },
      sent(message: MessageView<ServiceAnswer>) {
        const instances = listings.has(message.from) ? instancesIn(message) : undefined
        if (instances === undefined) return undefined
        const catalogue = nodeOf(run.nodes, message.from)
        const agents = (catalogue.process as Partial<RegistryCatalogue> | null)?.agents
        const critical = instances.find(({ status }) => status === 'critical')
        if (critical !== undefined)
          return `${catalogue.id} gave ${message.to} the instance ${critical.id}, which it lists as critical`
        const evicted = agents && instances.find(({ agent }) => !agents.has(agent))
        return evicted === undefined
          ? judge(
              catalogue,
              instances.map(({ agent }) => agent),
            )
          : `${catalogue.id} gave ${message.to} the instance ${evicted.id}, although it had removed its agent ${evicted.agent}`
      },
    }
  },
}

/** Rounding of times, ms. */
const ROUNDING = 0.01

/** The health of an instance, from the messages between it and its agent. Times are by the clock of the agent, ms. */
interface Health {
  readonly incarnation: number
  /** How long a report counts, ms; 0 if the agent sends probes instead. */
  readonly every: number
  /** The time of the last good result, and the time until which it counts. */
  good?: { readonly at: number; readonly until: number } | undefined
  /** The running probe, and the time at which the agent stops waiting for it. */
  probe?: { readonly call: number; readonly until: number } | undefined
}

/**
 * Checks that an agent does not list an instance as critical while its last report counts, or after it has answered the last probe.
 * Otherwise healthy instances disappear. Instances that need several good results are not judged.
 * @internal
 */
export const healthyInstancesAreListed: Check = {
  name: 'healthy-instances-are-listed',
  kind: 'guarantee',
  trustsTimers: true,
  monitor(run) {
    const known = new Map<string, Health>()
    const reports = new Map<string, Health>()
    const clockOf = (agent: NodeId): number => nodeOf(run.nodes, agent).monotonic!()
    /** Returns the health of an instance that has registered with this incarnation of the agent or an earlier one. */
    const healthOf = (agent: NodeId, instance: NodeId): Health | undefined => {
      const key = `${agent} ${instance}`
      const health = known.get(key)
      const { incarnation } = nodeOf(run.nodes, agent)
      if (health === undefined || health.incarnation === incarnation) return health
      known.set(key, { incarnation, every: health.every })
      return known.get(key)
    }
    return {
      received({ from, to, kind, call, body }: MessageView) {
        const health = healthOf(to, from)
        if (kind === 'reply') {
          const { probe } = health ?? {}
          const result = body as Result<unknown> | undefined
          if (probe?.call !== call || clockOf(to) >= probe!.until) return undefined
          if (result?.ok === true && result.value !== 'critical')
            health!.good = { at: clockOf(to), until: Infinity }
          return undefined
        }
        if (kind !== 'request') return undefined
        const { method, input } = body as ServiceRequest
        if (method === 'register') {
          const { kind: by, every = 100, successesBeforePassing = 1 } = (input as ServiceDefinition).check
          const { incarnation } = nodeOf(run.nodes, to)
          if (successesBeforePassing === 1)
            known.set(`${to} ${from}`, { incarnation, every: by === 'ttl' ? every : 0 })
        } else if (health !== undefined && method === 'deregister') known.delete(`${to} ${from}`)
        else if (health !== undefined && method === 'report' && health.every > 0)
          if ((input as { readonly status: CheckStatus }).status === 'critical') health.good = undefined
          else reports.set(`${from} ${to} ${call}`, health)
        return undefined
      },
      sent({ from, to, kind, call, body }: MessageView) {
        if (kind === 'reply') {
          const health = reports.get(`${to} ${from} ${call}`)
          reports.delete(`${to} ${from} ${call}`)
          const at = clockOf(from)
          if (health !== undefined && (body as Result<unknown> | undefined)?.ok === true)
            health.good = { at, until: at + health.every }
          return undefined
        }
        if (kind !== 'request') return undefined
        const { method, input, remaining = Infinity } = body as ServiceRequest
        if (method === 'health') {
          const health = healthOf(from, to)
          if (health === undefined) return undefined
          health.good = undefined
          health.probe = { call: call!, until: clockOf(from) + remaining }
        }
        if (method !== 'sync') return undefined
        for (const { id, address, status } of (input as AgentList).instances) {
          const good = status === 'critical' ? healthOf(from, address)?.good : undefined
          if (good === undefined || clockOf(from) >= good.until - ROUNDING) continue
          return `${from} lists ${id} as critical, ${(clockOf(from) - good.at).toFixed(0)} ms after a good result of its check, which still counts`
        }
        return undefined
      },
    }
  },
}

/** The instances that a caller knows, by the last event of its node. */
interface Caller {
  readonly incarnation: number
  known: readonly ServiceInstance[]
  /** The ids in the last answer that it has received. */
  answered: ReadonlySet<string>
}

/**
 * Checks that a caller forgets an instance only after an answer without this instance, and so keeps all of them while the registry is
 * down. The caller must have its `Discovery` in a field `discovery`.
 * @internal
 */
export const knownInstancesAreKept: Check = {
  name: 'known-instances-are-kept',
  kind: 'guarantee',
  monitor(run) {
    const callers = new Map<NodeId, Caller>()
    const of = (id: NodeId): Caller => {
      const { incarnation } = nodeOf(run.nodes, id)
      const caller = callers.get(id)
      if (caller?.incarnation === incarnation) return caller
      callers.set(id, { incarnation, known: [], answered: new Set() })
      return callers.get(id)!
    }
    return {
      received(message: MessageView<ServiceAnswer>) {
        const instances = instancesIn(message)
        if (instances !== undefined) of(message.to).answered = new Set(instances.map(({ id }) => id))
        return undefined
      },
      changed({ id, process }: NodeView<{ readonly discovery?: Partial<Discovery> }>) {
        const instances = process?.discovery?.instances
        if (instances === undefined) return undefined
        const caller = of(id)
        if (instances === caller.known) return undefined
        const forgotten = caller.known.find(
          (one) => caller.answered.has(one.id) && !instances.some((other) => other.id === one.id),
        )
        caller.known = instances
        return (
          forgotten &&
          `${id} has forgotten the instance ${forgotten.id}, although the last answer of the registry contained it`
        )
      },
    }
  },
}
