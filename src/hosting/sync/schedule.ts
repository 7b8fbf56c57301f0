/** The times of changes and outages. Both gather around the same moments, because most bugs need a change that is in transit or concurrent. */
import type { Fault, Nemesis, NemesisSite } from '../../engine/faults/index.js'
import { drawLogUniform } from '../../engine/faults/kinds/kind.js'
import { listNodeNames, resolveNodeName } from '../../engine/faults/named-nodes.js'
import { unknownWord } from '../../engine/input/index.js'
import type { RandomStream } from '../../engine/kernel/index.js'
import { uniform } from '../../engine/network/index.js'
import type { Workload } from '../../runs/scenario/index.js'
import type { DeviceOperation } from './device.js'

/** The number of equal parts into which the moments divide a run. */
const PARTS = 12
/** The largest distance from a moment, ms. */
const SPREAD = 4000
/** The shortest time that a device is offline, ms. */
const SHORTEST = 500
/** The share of devices with a slow line, and the range of its longest delay, ms. It makes each exchange long enough for changes to fall into it. */
const SLOW = { share: 0.25, least: 100, most: 2000 }

function near(random: RandomStream, moment: number, duration: number): number {
  const distance = Math.min(drawLogUniform(random, 1, SPREAD), duration / PARTS / 2)
  return Math.round(moment + random.pick([-1, 1]) * distance)
}

const drawTime = (random: RandomStream, duration: number): number =>
  near(random, (duration * random.int(1, PARTS - 1)) / PARTS, duration)

const READ: DeviceOperation = { f: 'read' }

/** Returns a workload in which each device makes this number of changes. After the faults it only reads, because a change could repair what they have left. */
export function changesOf(count: number): Workload {
  return {
    draw: ({ client, random, duration }) =>
      Array.from({ length: count }, () => drawTime(random, duration))
        .sort((a, b) => a - b)
        .map((at, i) => ({
          at,
          input: { f: 'change', value: `${client}-${i + 1}` } satisfies DeviceOperation,
        })),
    probe: () => READ,
    poll: READ,
  }
}

/** Returns a nemesis that takes each device offline up to twice, slows the lines of some, and restarts each of the named nodes up to twice. */
export function outages(restarts: readonly string[]): Nemesis {
  const draw: Nemesis = (site) => {
    const times = <T>(make: () => T[]): T[] => Array.from({ length: site.random.int(0, 2) }, make).flat()
    const restarted = new Set(restarts.flatMap((name, i) => named(name, i, site)))
    return [
      ...site.clients.flatMap((device) => times(() => offline(device, site))),
      ...site.clients.flatMap((device) => (site.random.chance(SLOW.share) ? slowLine(device, site) : [])),
      ...[...restarted].flatMap((node) => times(() => [restart(node, site)])),
    ].sort((a, b) => a.at - b.at)
  }
  return Object.assign(draw, { mixes: true, choosesNodes: true })
}

function named(name: string, i: number, site: NemesisSite): readonly string[] {
  const nodes = resolveNodeName(name, site)
  if (nodes !== undefined) return nodes
  throw unknownWord(`syncDevices.restarts[${i}]`, name, listNodeNames(site), 'a node or group of this run')
}

/** Cuts a device off. In half of the cases its connections are reset, as when it leaves a network; otherwise they only go silent. */
function offline(device: string, { random, duration, servers, clients }: NemesisSite): Fault[] {
  const at = drawTime(random, duration)
  // Heartbeats and limits of retries run out only in long outages.
  const length = random.chance(0.5)
    ? random.between(duration / 8, duration)
    : drawLogUniform(random, SHORTEST, duration)
  const others = [...servers, ...clients.filter((id) => id !== device)]
  // An outage that passes a moment ends near one, so that changes meet the device while it catches up.
  const part = duration / PARTS
  const end = length < part ? at + length : near(random, part * Math.ceil((at + length) / part), duration)
  const until = Math.min(Math.round(end), duration)
  const cut: Fault = { at, until, fault: 'partition', shape: 'custom', groups: [[device], others] }
  return random.chance(0.5) ? [cut, { at, fault: 'reset-connections', node: device }] : [cut]
}

function slowLine(device: string, { random, duration }: NemesisSite): Fault[] {
  const most = Math.round(drawLogUniform(random, SLOW.least, SLOW.most))
  const slow = {
    at: Math.round(duration / PARTS / 2),
    fault: 'latency',
    extra: uniform(most / 2, most),
  } as const
  return [
    { ...slow, from: [device] },
    { ...slow, to: [device] },
  ]
}

/** Kills the process, and not its machine: few libraries flush their files. */
function restart(node: string, { random, duration }: NemesisSite): Fault {
  const restartAfter = Math.round(drawLogUniform(random, 10, Math.max(20, duration / 8)))
  return { at: drawTime(random, duration), fault: 'exit', node, restartAfter }
}
