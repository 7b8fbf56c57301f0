import {
  at,
  onlyFaults,
  seconds,
  services,
  sometimes,
  uniform,
  type Nemesis,
  nemesis,
  operator,
  recovers,
  type Workload,
} from 'seedbed'
import {
  registryAgent,
  registryCatalogue,
  registryInvariants,
  type RegistryCatalogue,
  nameResolver,
} from './index.js'
import {
  deregisteredStaysRemoved,
  agentsListWins,
  agentsRenewInTime,
  indexFell,
  registrySometimes,
  staleNameServed,
} from './invariants.js'
import { registeredInstance } from './instance.js'
import { discoveringClient } from './client.js'
import { discoveriesReachTheCatalogue } from './discovery-invariants.js'
import { ownScenario } from '../common/own-scenario.js'
import { byOptionsOfServers } from '../common/options-of-servers.js'
import { serversReturn } from '../common/fault-models.js'

const instances = ['web-1', 'web-2', 'web-3'] as const

/** Instances deregister, and return later. */
const departures: Nemesis = operator({
  every: [500, 3_000],
  gives: ({ random }) => ({
    node: random.pick(instances),
    command: 'leave',
    given: { lasting: random.int(100, 1_000) },
  }),
})

/** Calls to any known instance at random times. */
const calls = (operations: number): Workload => ({
  draw: ({ random, duration }) =>
    Array.from({ length: operations }, () => ({
      at: Math.round(duration * random.next()),
      input: null,
    })).sort((one, other) => one.at - other.at),
  probe: () => null,
})

/** Crashes that last longer than an instance may be critical. */
const crashesOfInstances = nemesis({ only: ['crash'], nodes: instances, restartAfter: 1_500, most: 3 })

const troubles = {
  everywhere: [
    nemesis({ most: 12 }),
    departures,
    // A supervisor restarts the catalogue at once.
    nemesis({ only: ['crash'], nodes: ['catalogue'], restartAfter: 0, most: 4 }),
    crashesOfInstances,
  ],
  instances: [crashesOfInstances],
} as const

const parameters = { clients: 4, operations: 40, seconds: 8, ttl: 300 }

interface Given extends Record<keyof typeof parameters, number> {
  readonly discovery: 'watch' | 'dns'
  readonly trouble: keyof typeof troubles
}

const build = ({ discovery: by, trouble, clients, operations, seconds: length, ttl }: Given) => {
  const deregisterAfter = 800
  const probed = { kind: 'probe', deregisterAfter } as const
  const reporting = { kind: 'ttl', every: 200, deregisterAfter } as const
  const agent = registryAgent()
  return {
    servers: services({
      catalogue: registryCatalogue({ ttl, negativeTtl: Math.min(ttl, 100), snapshotEvery: 2_000 }),
      'site-dns': nameResolver({ source: 'catalogue', timeout: 30 }),
      'host-dns': nameResolver({ source: 'site-dns', timeout: 70, maxNegativeTtl: 0 }),
      'agent-1': agent,
      'agent-2': agent,
      'agent-3': agent,
      'web-1': registeredInstance({ service: 'web', agent: 'agent-1', check: probed }),
      'web-2': registeredInstance({ service: 'web', agent: 'agent-2', check: probed }),
      'web-3': registeredInstance({ service: 'web', agent: 'agent-3', check: reporting }),
    }),
    clients: {
      count: clients,
      process: discoveringClient({ service: 'web', by, watch: { wait: 1_000 }, dns: { server: 'host-dns' } }),
      workload: calls(operations),
    },
    network: { latency: uniform(1, 10) },
    faults: troubles[trouble],
    faultModel: serversReturn,
    duration: seconds(length),
    checks: [
      ...registryInvariants,
      ...byOptionsOfServers({ lease: 900 }, (given) => [agentsRenewInTime(given)]),
      agentsListWins(seconds(5)),
      discoveriesReachTheCatalogue(seconds(5) + ttl),
      recovers({ within: seconds(5) }),
    ],
    sometimes:
      trouble === 'instances' ? [] : [...registrySometimes, by === 'watch' ? indexFell : staleNameServed],
  }
}

/**
 * Instances of a service start, stop, crash and return; clients find one and call it. `seedbed compare registry --set
 * trouble=instances` shows how soon clients stop calling a dead instance.
 * @public
 */
export const registry = ownScenario({
  name: 'registry',
  summary: 'a service registry: instances start, stop, crash and return, and clients find one and call it',
  parameters: { discovery: 'watch', trouble: 'everywhere', ...parameters },
  choices: { discovery: ['watch', 'dns'], trouble: ['everywhere', 'instances'] },
  shrinks: { clients: 1 },
  build,
})

/** The same registry, used through DNS with two caches. @public */
export const registryDns = ownScenario({
  name: 'registry-dns',
  summary: 'the same registry seen through DNS: two caches in a row, each with the remaining TTL',
  parameters,
  shrinks: { clients: 1 },
  build: (given) => build({ discovery: 'dns', trouble: 'everywhere', ...given }),
})

const agents = Array.from({ length: 10 }, (_, n) => `agent-${n + 1}`)

/** Longer than a lease and the time between two evictions, ms. */
const STEP = 2_000

/** Switches agents off one after the other without notice to the catalogue. At least six remain. */
const scaleDown: Nemesis = ({ random, duration }) =>
  random
    .shuffle(agents)
    .slice(0, Math.min(4, Math.floor(duration / STEP)))
    .map((agent, n) =>
      at(n * STEP + random.int(500, 800))
        .crash(agent)
        .until(duration),
    )

/**
 * A catalogue with the self-preservation of Eureka: it evicts no agent if 15 % of them are silent at once. Agents that are
 * switched off one after the other must not trigger this.
 * @public
 */
export const registryScaleDown = ownScenario({
  name: 'registry-scale-down',
  summary: 'agents are switched off one after the other, and a catalogue with self-preservation removes each',
  parameters: { seconds: 10 },
  build: ({ seconds: length }) => ({
    servers: services({
      catalogue: registryCatalogue({ preserveBelow: 0.85 }),
      ...Object.fromEntries(agents.map((agent) => [agent, registryAgent()])),
    }),
    network: { latency: uniform(1, 10) },
    faults: scaleDown,
    faultModel: onlyFaults('crash'),
    schedules: false,
    duration: seconds(length),
    checks: registryInvariants,
    sometimes: [
      sometimes('a catalogue that has evicted agents', () => {
        let most = 0
        return {
          changed({ process }) {
            const { agents: listed } = (process ?? {}) as Partial<RegistryCatalogue>
            most = Math.max(most, listed?.size ?? 0)
            return listed !== undefined && listed.size < most
          },
        }
      }),
    ],
  }),
})

/** Whether an instance stays removed after it has been removed from this list. */
const isOwner: Readonly<Record<string, boolean>> = { catalogue: false, agent: true }

/** Stops the instance, and removes it from a list by an operator's command. */
const cleanUp =
  (list: string): Nemesis =>
  ({ random, duration }) => {
    const stops = Math.round(duration * random.between(0.1, 0.3))
    return [
      at(stops).crash('web').until(duration),
      {
        at: stops + 400,
        fault: 'operate',
        node: list,
        command: 'deregister',
        given: { agent: 'agent', id: 'web' },
      },
    ]
  }

const cameBack = sometimes('an instance that came back from the dead', () => {
  let removed = false
  return {
    kinds: ['deregistered'],
    noted: () => !(removed = true),
    changed: ({ process }) =>
      removed && (process as RegistryCatalogue | null)?.agents?.get('agent')?.instances.length === 1,
  }
})

/**
 * Reproduces a report about Consul (https://github.com/hashicorp/consul/issues/3703). An operator deregisters an unused service
 * at the catalogue. Later the service returns, because its agent still has it. With `--set list=agent` the operator asks the
 * agent, and the service stays removed.
 * @public
 */
export const registryZombie = ownScenario({
  name: 'registry-zombie',
  summary:
    'a deregistered service comes back with the next sync (expected; --set list=agent removes it from the right list, --set tolerated=false shows the moment)',
  parameters: { list: 'catalogue', seconds: 6, tolerated: true },
  choices: { list: Object.keys(isOwner) },
  build: ({ list, seconds: length, tolerated }) => ({
    servers: services({
      catalogue: registryCatalogue(),
      agent: registryAgent(),
      web: registeredInstance({ service: 'web', agent: 'agent', check: { kind: 'probe' } }),
    }),
    network: { latency: uniform(1, 10) },
    faults: cleanUp(list),
    faultModel: onlyFaults('crash'),
    schedules: false,
    duration: seconds(length),
    checks: registryInvariants.filter(
      (check) => check !== deregisteredStaysRemoved || isOwner[list] || !tolerated,
    ),
    sometimes: isOwner[list] ? [] : [cameBack],
  }),
})

/** All scenarios of the registry. */
export const registryScenarios = [registry, registryDns, registryZombie, registryScaleDown] as const
