import {
  type RandomStream,
  type Workload,
  nemesis,
  recovers,
  seconds,
  uniform,
  type Check,
  type ProcessFactory,
  type Scenario,
  type Sometimes,
} from 'seedbed'
import {
  gossipClient,
  broadcastInvariants,
  causalBroadcast,
  account,
  accountInvariants,
  replicas,
  shoppingList,
  shoppingListInvariants,
} from './index.js'
import { broadcastSometimes, accountSometimes, shoppingListSometimes } from './sometimes.js'
import { ownScenarioOf } from '../common/own-scenario.js'
import { honestDisks } from '../common/fault-models.js'

const ownScenario = ownScenarioOf('gossip')

/** The requests of clients. Each has a unique text. */
interface Requests {
  readonly draw: (text: string, random: RandomStream) => unknown
  /** An update, which must succeed once faults have ended. */
  readonly probe: (text: string) => unknown
}

/** Requests of each client at random times. */
function requests(count: number, { draw, probe }: Requests): Workload {
  return {
    draw({ client, random, duration }) {
      const times = Array.from({ length: count }, () => Math.round(duration * random.next()))
      return times.sort((a, b) => a - b).map((at, n) => ({ at, input: draw(`${client}.${n}`, random) }))
    },
    probe: ({ client, asked = 0 }) => probe(`${client}.${count + asked}`),
  }
}

interface Parts {
  readonly name: string
  readonly summary: string
  readonly process: ProcessFactory
  readonly asks: Requests
  readonly checks: readonly Check[]
  readonly sometimes: readonly Sometimes[]
}

/**
 * Five servers that gossip, under all faults except wrong messages and disks that lose data. There is no quorum: each server
 * answers alone.
 */
function gossipScenario({ name, summary, process, asks, checks, sometimes }: Parts): Scenario {
  return ownScenario({
    name,
    summary,
    parameters: { servers: 5, clients: 4, operations: 25, seconds: 4 },
    shrinks: { servers: 2, clients: 1 },
    build: ({ servers, clients, operations, seconds: length }) => ({
      servers: { count: servers, process },
      clients: { count: clients, process: gossipClient(), workload: requests(operations, asks) },
      network: { latency: uniform(1, 10) },
      faults: nemesis(),
      faultModel: honestDisks,
      duration: seconds(length),
      checks: [...checks, recovers({ within: seconds(5) })],
      sometimes,
    }),
  })
}

const say = (text: string) => ({ f: 'broadcast', text })

/** Clients send messages to servers. Each server that stays up gets all of them in causal order. @public */
export const broadcast = gossipScenario({
  name: 'broadcast',
  summary: 'messages by gossip: they reach every server that stays up, in causal order',
  process: causalBroadcast(),
  asks: { draw: say, probe: say },
  checks: broadcastInvariants,
  sometimes: broadcastSometimes,
})

/** An account at five replicas, each of which accepts deposits and withdrawals by itself. @public */
export const crdtCounters = gossipScenario({
  name: 'crdt-counters',
  summary: 'an account at several replicas: a counter that each replica changes alone, merged by gossip',
  process: replicas({ type: account }),
  asks: {
    draw(_text, random) {
      const f = random.pick(['add', 'withdraw', 'read'])
      return f === 'read' ? { f } : { f, value: random.int(1, 9) }
    },
    probe: () => ({ f: 'add', value: 1 }),
  },
  checks: accountInvariants,
  sometimes: accountSometimes,
})

const SHOPPERS = ['ann', 'bob', 'cy']
const ITEMS = ['bread', 'milk', 'salt']

/** A shopping list that several people edit at five replicas, with a title, a set of shoppers and a map of items. @public */
export const crdtMap = gossipScenario({
  name: 'crdt-map',
  summary: 'a shopping list at several replicas: a register, a set and a map, merged by gossip',
  process: replicas({ type: shoppingList }),
  asks: {
    draw(text, random) {
      const f = random.pick(['name', 'join', 'leave', 'put', 'remove', 'read'])
      if (f === 'read') return { f }
      if (f === 'name') return { f, value: text }
      if (f === 'join' || f === 'leave') return { f, key: random.pick(SHOPPERS) }
      const key = random.pick(ITEMS)
      return f === 'put' ? { f, key, value: text } : { f, key }
    },
    probe: (text) => ({ f: 'name', value: text }),
  },
  checks: shoppingListInvariants,
  sometimes: shoppingListSometimes,
})

/** All scenarios of gossip. @public */
export const gossipScenarios = [broadcast, crdtCounters, crdtMap] as const
