/** The scenario of `seedbed maelstrom`: the nodes, clients, network and faults that Maelstrom's options describe. */
import { basename, dirname } from 'node:path'
import { type Clients, scenario, type Scenario, type ScenarioOptions } from '../../runs/scenario/index.js'
import { listAppend, recovers, rwRegister } from '../../checks/check/index.js'
import { smokeTest } from '../runs/smoke/expectations.js'
import { type Fault, nemesis, type Nemesis, onlyFaults } from '../../engine/faults/index.js'
import { drawPartition } from '../../engine/faults/kinds/partitions.js'
import type { ClientEnv } from '../../engine/kernel/index.js'
import { exponential, type NetworkOptions, uniform } from '../../engine/network/index.js'
import { MaelstromClient, type MaelstromRequestContext, type WorkloadSpec } from './client.js'
import { kafkaWith, SENDS } from './kafka.js'
import { type MaelstromService, serversOf } from './maelstrom.js'
import type { Body } from './messages.js'
import { servicesByName } from './services.js'
import { hasBegun, transactions, workloads } from './workloads.js'
import { withRuntime } from '../programs/options.js'
import { available, explained, keepsRunning, noEndlessReplies, serves } from './checks.js'
import { reportsProgress } from './long-runs.js'
import { DEFAULTS, type Given, SETTLE, TIMEOUT } from './parameters.js'
import { runnable, type Settings, settingsOf } from './settings.js'

const SERVICES = Object.keys(servicesByName) as MaelstromService[]
/** The number of periods in which clients are busy, if a run has fewer requests than its rate allows. */
const BURSTS = 10

/**
 * Returns the scenario of `seedbed maelstrom`, to which its failure files refer.
 *
 * @throws InputError unless seedbed can run the program
 * @public
 */
export function maelstromScenario(program: string): Scenario {
  const file = runnable(program)
  return scenario({
    name: nameOf(program),
    parameters: DEFAULTS,
    build: (given: Given) => partsOf(file, settingsOf(given)),
  })
}

function nameOf(program: string): string {
  const own = basename(program).replace(/\.(go|wasm|[cm]?[jt]s)$/, '')
  const name = /^(main|index)$/.test(own) ? basename(dirname(program)) : own
  return (
    name
      .toLowerCase()
      .match(/[a-z0-9]+/g)
      ?.join('-') ?? 'maelstrom'
  )
}

function partsOf(file: string, settings: Settings): ScenarioOptions {
  const { nodes, duration, faults, topology, args, availability, latency } = settings
  const workload = workloadOf(settings)
  const running = withRuntime('program', {
    file,
    args,
    workload: settings.workload,
    services: SERVICES,
    topology,
  })
  // Delays of a few ms are like those of threads on a busy machine. Multiples of a real latency are a fault.
  const schedules = latency === 0 || faults.includes('latency')
  const checks = [
    hasBegun,
    keepsRunning,
    noEndlessReplies,
    ...workload.checks.map((check) => explained(check, (client) => nodeOf(client, nodes))),
    ...(availability > 0 ? [available(availability, (client) => nodeOf(client, nodes))] : []),
    serves(settings.workload, faults.length > 0),
    reportsProgress(duration),
    // The checks above find programs that do nothing. A smoke test would run without them, and not stop at endless replies.
    smokeTest({ optional: SERVICES, skip: true }),
    // An operation may need hundreds of messages, one after the other.
    recovers({ within: 4 * SETTLE + (workload.finalStep ? 1000 : 100) * latency }),
  ]
  return {
    servers: serversOf(workload, running, nodes),
    clients: clientsOf(workload, settings),
    network: networkOf(settings),
    ...(faults.length > 0 && { faults: faultsOf(settings) }),
    faultModel: onlyFaults(...faults),
    schedules,
    duration,
    // A flood of messages ends as undecided after minutes, not hours.
    limits: { events: nodes.length * (2 * (duration + 3 * SETTLE) + 100 * settings.requests) },
    checks,
    // By default, some fault must have an effect. No partition affects nodes that need no messages.
    defaultChecks: false,
    sometimes: checks.flatMap(({ reaches = [] }) => reaches),
  }
}

const indexOf = (client: string): number => Number.parseInt(client.slice(1)) - 1

const nodeOf = (client: string, nodes: readonly string[]): string => nodes[indexOf(client) % nodes.length]

function workloadOf({ workload, keys, steps, writesPerKey, levels }: Settings): WorkloadSpec {
  /** Draws one of the current keys. They are replaced in turn, each when it has had its writes on average. */
  const key =
    (writesPerRequest: number) =>
    ({ random, earlier = 0 }: MaelstromRequestContext): number =>
      Math.floor((earlier * writesPerRequest) / writesPerKey) + random.int(0, keys - 1)
  const ofStep = key((1 + steps) / 4)
  if (workload === 'kafka') return kafkaWith(key(SENDS))
  if (workload === 'txn-list-append')
    return { ...transactions('append', ofStep, steps), checks: levels.map((level) => listAppend({ level })) }
  if (workload === 'txn-rw-register')
    return { ...transactions('w', ofStep, steps), checks: levels.map((level) => rwRegister({ level })) }
  return workloads[workload]
}

function clientsOf(workload: WorkloadSpec, { nodes, clients: count, requests, busy }: Settings): Clients {
  const each = Math.ceil(requests / count)
  const numberOf = (client: string, i: number): number => i * count + indexOf(client)
  return {
    count,
    process: (env: ClientEnv<Body>) =>
      new MaelstromClient(env, {
        workload,
        nodes,
        node: nodeOf(env.id, nodes),
        timeout: TIMEOUT,
        settle: TIMEOUT + SETTLE,
      }),
    workload: {
      draw({ client, random, duration }) {
        const length = Math.ceil((requests - indexOf(client)) / count)
        const shares = Array.from({ length }, () => random.next()).sort((a, b) => a - b)
        return shares.map((share, i) => {
          const burst = Math.floor(share * BURSTS)
          const within = 0.5 + busy * (share * BURSTS - burst - 0.5)
          const site = { client, random, n: i + 1, number: numberOf(client, i), earlier: share * requests }
          return { at: Math.floor(((burst + within) * duration) / BURSTS), input: workload.request(site) }
        })
      },
      probe({ client, random, asked = 0 }) {
        if (workload.agreesInTheEnd) return { f: 'final-read' }
        const i = each + asked
        return workload.request({ client, random, n: i + 1, number: numberOf(client, i), earlier: requests })
      },
    },
  }
}

/** Returns Maelstrom's network. Its latency does not apply to clients. Each message also takes up to 1 ms, as between real processes. */
function networkOf({ nodes, clients, latency: mean, distribution }: Settings): NetworkOptions {
  const local = uniform(0.1, 1)
  if (mean === 0) return { latency: local, fifo: true }
  const links = Array.from({ length: clients }, (_, i) => `c${i + 1}`).flatMap((client) => {
    const node = nodeOf(client, nodes)
    return [`${client}>${node}`, `${node}>${client}`].map((link) => [link, local] as const)
  })
  const latency = {
    constant: uniform(mean + 0.1, mean + 1),
    uniform: uniform(0.1, 2 * mean + 1),
    exponential: exponential(mean, 0.1),
  }[distribution]
  return { latency, links: Object.fromEntries(links), fifo: distribution === 'constant' }
}

/** Returns the faults. As in Maelstrom, they never strike services, clients or the links to them. */
function faultsOf(settings: Settings): Nemesis[] {
  const short = nemesis({ only: settings.faults, most: 12, spare: [...SERVICES, 'client'] })
  return settings.faults.includes('partition') && settings.nodes.length > 1
    ? [short, longPartitions(settings)]
    : [short]
}

/** Returns a nemesis that cuts and heals the network in turn, as Maelstrom does. It leaves half of the runs to the short faults alone. */
function longPartitions({ nodes, interval }: Settings): Nemesis {
  const draw: Nemesis = ({ random, duration }) => {
    if (random.chance(0.5)) return []
    const faults: Fault[] = []
    const pause = (most: number): number => 1 + Math.floor(random.between(0, most))
    for (let at = pause(Math.min(2 * interval, duration / 2)); at < duration; at += pause(2 * interval)) {
      const until = Math.min(at + pause(2 * interval), duration)
      const shape = random.pick(['isolate-one', 'halves', 'majority-ring'] as const)
      faults.push(...drawPartition(random, shape, nodes, [], { at, until }))
      at = until
    }
    return faults
  }
  return Object.assign(draw, { mixes: true, choosesNodes: true })
}
