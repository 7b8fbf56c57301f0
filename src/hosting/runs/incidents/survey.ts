/** Observes in a run without faults what programs depend on, so that incidents strike what is used. */
import type { HistoryRecorder } from '../../../checks/history/index.js'
import type { SimNode } from '../../../engine/kernel/sim-node.js'
import { toMicros, toMillis } from '../../../engine/kernel/time.js'
import type { World } from '../../../engine/kernel/world.js'
import type { ScenarioOptions } from '../../../runs/scenario/index.js'
import { type Connections, type Link, recordOf } from '../smoke/connections.js'

/** A program, and a server that has answered it. */
export interface ServerDependency {
  readonly client: string
  readonly server: string
  readonly isHttp: boolean
  /** The number of answers for each operation of the clients, with those of handshakes. */
  readonly answers: number
  /** The number of answers before the first request of a connection. It is 0 for unknown protocols. */
  readonly handshake: number
  /** Whether the server can leave a read-only writer behind. */
  readonly canFailOver: boolean
  /** The largest number of connections that were open at once. */
  readonly connections: number
  /** The number of the program's timers with each delay in ms that could be a time limit. */
  readonly timers?: readonly (readonly [ms: number, count: number])[]
  /** Present if a crowd has shown a limit of connections. */
  readonly pool?: Pool
}

export interface Pool {
  readonly size: number
  /** The number of simultaneous clients that use all its connections. */
  readonly filledBy: number
  /** The times after which a request may give up its wait for a connection, ms. The most likely comes first. */
  readonly timeLimits?: readonly number[]
}

export interface Survey {
  /** The most used come first. */
  readonly dependencies: readonly ServerDependency[]
  /** The servers that have equal ones beside them, and that no client asks itself. The most used come first. */
  readonly replicas: readonly string[]
  /** The time of the first success of a client, or else of the first request of a program, ms. */
  readonly readyAt: number
  /** The long delays of the programs' timers, ms, ascending. */
  readonly delays: readonly number[]
  /** These, and the delays that only a crowd or an outage has shown. Set for scenarios that name kinds of incidents. */
  readonly delaysUnderLoad?: readonly number[]
  /** The time without requests that has as many events as the run with them, ms. */
  readonly idleTimeOfRun: number
}

/** The time without requests at the end of a survey, ms. */
export const IDLE = 10_000

/** A visitor only asks, and accepts errors. A client that speaks another protocol uses a library, which is worth testing. */
const isDependency = ({ from, to, answers, isHttp, port }: Link): boolean =>
  from !== to &&
  to.role === 'server' &&
  port !== 0 &&
  answers + Number(!isHttp) > 0 &&
  (recordOf(from)?.isFile === true ? from.role === 'server' || !isHttp : from.role === 'client' && !isHttp)

function canFailOver({ env, process }: SimNode): boolean {
  const faults = env?.host?.connectionFaults
  return faults !== undefined && faults.refusesFailover(process!, 'read-only') === undefined
}

/** Begins to watch a world that has not started. Returns the function to call at the end of the run. */
export function watchSurvey(
  world: World,
  connections: Connections,
  history: HistoryRecorder,
  parts: ScenarioOptions,
): () => Survey {
  let busyEvents = 0
  world.schedule(toMicros(parts.duration - IDLE), () => (busyEvents = world.events))
  return () => {
    const operations = history.operations()
    const links = connections.links.toSorted((a, b) => b.answers - a.answers)
    const used = links.filter((link) => link.isConnected && isDependency(link))
    const success = operations.find(({ outcome }) => outcome === 'ok')?.completed
    const delays = world.nodes.flatMap((node) => [
      ...((recordOf(node)?.isFile && recordOf(node)?.delays) || []),
    ])
    const hasEnded = toMillis(world.now) >= parts.duration
    return {
      dependencies: used
        .filter(({ from, to }, i) => used.findIndex((one) => one.from === from && one.to === to) === i)
        .map(({ from, to, isHttp, answers, mostOpen, handshake = 0 }) => ({
          client: from.id,
          server: to.id,
          isHttp,
          handshake,
          connections: mostOpen,
          timers: [...(recordOf(from)?.timeLimits ?? [])],
          canFailOver: canFailOver(to),
          answers: answers / Math.max(1, operations.length),
        })),
      replicas: replicasAmong(parts, links),
      readyAt: success ?? used[0]?.askedAt ?? 0,
      delays: [...new Set(delays)].sort((a, b) => a - b),
      idleTimeOfRun: hasEnded ? (IDLE * busyEvents) / Math.max(1, world.events - busyEvents) : IDLE,
    }
  }
}

/** Returns the servers of each group of equal programs, if programs use that group and clients do not. */
function replicasAmong({ servers }: ScenarioOptions, links: readonly Link[]): string[] {
  const answersOf = (id: string): number =>
    links.reduce((sum, { to, answers }) => sum + (to.id === id ? answers : 0), 0)
  return (servers.replicas ?? []).flatMap((group) => {
    const callers = links.filter(({ from, to }) => group.includes(to.id) && !group.includes(from.id))
    const isHidden = callers.length > 0 && callers.every(({ from }) => from.role === 'server')
    return isHidden ? group.toSorted((a, b) => answersOf(b) - answersOf(a)) : []
  })
}
