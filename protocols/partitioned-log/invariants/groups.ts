import type { Check, MessageView, NodeId } from 'seedbed'
import type { NewView } from '../../primary-backup/messages.js'
import { OFFSETS } from '../controller.js'
import type { Assigned, Generation } from '../group-coordinator.js'
import type { ClusterView, LogEntry, LogRequest } from '../messages.js'
import { partitionedLogSettings } from '../options.js'
import { logFile } from '../partition-log.js'
import { nodeOf } from '../../common/nodes.js'

/**
 * Checks that a consumer loses its partitions only after `session` ms without a heartbeat. After a change of the coordinator, this
 * time begins anew, because consumers must first find the new one.
 */
export function livingConsumersStay({ session } = partitionedLogSettings()): Check {
  return {
    name: 'living-consumers-stay',
    kind: 'conformance',
    monitor(run) {
      /** The last heartbeat of each consumer at each broker, and the beginning of each epoch there. Monotonic clocks, ms. */
      const heard = new Map<string, number>()
      const judged = new Set<string>()
      return {
        received({ from, to, kind, body }: MessageView<LogRequest | NewView<ClusterView>>) {
          const node = nodeOf(run.nodes, to)
          const at = `${to}/${node.incarnation}`
          if (kind === 'request' && 'f' in body && body.f === 'heartbeat')
            heard.set(`${at} ${from}`, node.monotonic!())
          else if (kind === 'message' && 'type' in body && body.type === 'view') {
            const epoch = `${at} ${body.view.partitions[OFFSETS]?.epoch}`
            if (!heard.has(epoch)) heard.set(epoch, node.monotonic!())
          }
          return undefined
        },
        wrote(node) {
          let before: Generation['assignment'] = {}
          for (const { epoch, producer, value } of node.readDisk<LogEntry>(logFile(OFFSETS))) {
            const { generation, assignment } = value as unknown as Partial<Generation>
            if (assignment === undefined) continue
            const lost = Object.keys(before).filter((member) => assignment[member] === undefined)
            const partitions = before
            before = assignment
            if (producer !== node.id || judged.has(`${epoch} ${generation}`)) continue
            judged.add(`${epoch} ${generation}`)
            const at = `${node.id}/${node.incarnation}`
            const silence = (member: NodeId): number =>
              node.monotonic!() -
              Math.max(heard.get(`${at} ${member}`) ?? 0, heard.get(`${at} ${epoch}`) ?? 0)
            const living = lost.find((member) => silence(member) < session - GRAIN)
            if (living !== undefined)
              return `${node.id} took ${partitions[living].join(' and ') || 'its place'} from the consumer ${living} after ${silence(living).toFixed(0)} ms without a heartbeat; a session lasts ${session} ms`
          }
          return undefined
        },
      }
    },
  }
}

/**
 * Checks that a consumer without heartbeats loses its partitions, because no other consumer may process them. Only the time in
 * which the coordinator answers other consumers counts, so a coordinator may be paused or replaced.
 */
export function silentConsumersLeave({ session } = partitionedLogSettings()): Check {
  return {
    name: 'silent-consumers-leave',
    kind: 'guarantee',
    monitor(run) {
      const watches = new Map<NodeId, Watch>()
      const watchOf = (broker: NodeId): Watch => {
        const { incarnation } = nodeOf(run.nodes, broker)
        let watch = watches.get(broker)
        if (watch?.incarnation !== incarnation)
          watches.set(broker, (watch = { incarnation, epoch: 0, answered: 0, silences: new Map() }))
        return watch
      }
      return {
        received({ from, to, kind, body }: MessageView<LogRequest | NewView<ClusterView>>) {
          if (kind === 'request' && 'f' in body && body.f === 'heartbeat') watchOf(to).silences.delete(from)
          else if (kind === 'message' && 'type' in body && body.type === 'view') {
            const watch = watchOf(to)
            const epoch = body.view.partitions[OFFSETS]?.epoch ?? 0
            if (epoch > watch.epoch) Object.assign(watch, { epoch, silences: new Map() })
          }
          return undefined
        },
        sent({ from, kind, body }: MessageView<{ readonly result?: Partial<Assigned> | null } | undefined>) {
          if (kind !== 'reply' || body?.result?.offsets === undefined) return undefined
          const node = nodeOf(run.nodes, from)
          const watch = watchOf(from)
          const passed = Math.min(node.monotonic!() - watch.answered, session / 2)
          watch.answered = node.monotonic!()
          const assignment = assignmentOf(node.readDisk<LogEntry>(logFile(OFFSETS)).findLast(assignmentOf))
          for (const [member, partitions] of Object.entries(assignment ?? {})) {
            const silence = (watch.silences.get(member) ?? 0) + passed
            watch.silences.set(member, silence)
            if (silence > 3 * session && partitions.length > 0)
              return `${from} still assigns ${partitions.join(' and ')} to the consumer ${member} after ${silence.toFixed(0)} ms without a heartbeat; a session lasts ${session} ms`
          }
          return undefined
        },
      }
    },
  }
}

/** The heartbeats at a broker in one epoch of the group. Times by its monotonic clock, ms. */
interface Watch {
  readonly incarnation: number
  epoch: number
  /** The time of its last answer to a heartbeat. */
  answered: number
  /** How long each member has been silent while the broker answered others. */
  silences: Map<NodeId, number>
}

const assignmentOf = (entry: LogEntry | undefined): Generation['assignment'] | undefined =>
  (entry?.value as Partial<Generation> | undefined)?.assignment

/** The rounding of clocks, ms. */
const GRAIN = 0.01
