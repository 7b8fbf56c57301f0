import type { Check, MessageView } from 'seedbed'
import { settles } from 'seedbed/protocols/journal'
import { replies } from '../common/replies.js'
import type { DataRequest, ReplicaEntry, ReplicaState, Written } from './data-node.js'
import { changesOfFiles, disksOf } from './disks.js'
import type { FileRecord, NameNodeOptions } from './name-node.js'
import { guarantee } from '../common/kinds.js'

/**
 * Checks that each replica that the name node lists has all values that a client has read or got a confirmation for, each at its place. The
 * replicas of a closed file must also have its stamp and its length. So any one of them is enough to recover the file.
 * @public
 */
export const confirmedValuesSurvive: Check = {
  name: 'confirmed-values-survive',
  kind: 'guarantee',
  monitor(run) {
    const disks = disksOf(run)
    /** By file: the values that clients know of. */
    const known = new Map<string, string[]>()
    const judge = (file: string): string | undefined => {
      const record = disks.files().get(file)
      if (record === undefined) return undefined
      for (const node of record.replicas) {
        const { stamp, values } = disks.replica(node, file)
        const listed = `the name node lists ${node} for generation ${record.stamp} of ${file}`
        if (stamp < record.stamp) return `${listed}, but its replica has the stamp ${stamp}`
        const lost =
          known.get(file)?.findIndex((value, i) => value !== undefined && values[i] !== value) ?? -1
        if (lost >= 0)
          return `${listed}, but its replica lacks ${known.get(file)![lost]} at place ${lost + 1}, which was confirmed or read`
        if (record.writer === null && (stamp !== record.stamp || values.length !== record.length))
          return `${listed}, which is closed with ${record.length} values, but its replica has ${values.length} and the stamp ${stamp}`
      }
      return undefined
    }
    const learn = (file: string, from: number, values: readonly string[]): string | undefined => {
      const content = known.get(file) ?? []
      known.set(file, content)
      for (const [i, value] of values.entries())
        if ((content[from + i] ??= value) !== value)
          return `both ${content[from + i]} and ${value} were confirmed or read at place ${from + i + 1} of ${file}`
      return judge(file)
    }
    const clients = new Set(run.nodes.filter(({ role }) => role === 'client').map(({ id }) => id))
    return {
      ...replies<DataRequest, unknown>(({ caller, request, answer }) => {
        if (answer === null || !clients.has(caller)) return undefined
        if (request.type === 'read') return learn(request.file, 0, answer as readonly string[])
        const isConfirmed = request.type === 'write' && (answer as Written).failed === null
        return isConfirmed ? learn(request.file, request.position, [request.value]) : undefined
      }),
      wrote(node) {
        // A crash may have changed any file.
        if (!node.up) return [...known.keys()].map(judge).find((message) => message !== undefined)
        const last = node
          .readDisk<FileRecord | ReplicaEntry>(node === disks.nameNode ? 'files' : 'replicas')
          .at(-1)
        return last && judge(last.file)
      },
    }
  },
}

/** The requests that change a replica. */
const CHANGES: ReadonlySet<string> = new Set(['begin', 'write', 'stop', 'replace'])

/**
 * Checks that a data node ends older generations on disk before it answers a newer one, and refuses their requests from then on. It must
 * report its replica to a recovery as it is, and each generation ends with one length. Readers notice a missing fence only if the old writer returns during the recovery.
 * @internal
 */
export const replicasAreFenced: Check = {
  name: 'replicas-are-fenced',
  kind: 'conformance',
  monitor(run) {
    /** By node and file: the newest generation that it has answered. */
    const fences = new Map<string, number>()
    /** By call: the fence when its request arrived first. A write may be answered after a newer fence. */
    const calls = new Map<string, { readonly request: DataRequest; readonly fence: number }>()
    /** By file and stamp: the length that a recovery or a copy has given to a replica. */
    const lengths = new Map<string, number>()
    return {
      received({ from, to, kind, call, body }: MessageView<DataRequest>) {
        if (kind !== 'request' || !CHANGES.has(body.type) || calls.has(`${from} ${call}`)) return undefined
        calls.set(`${from} ${call}`, { request: body, fence: fences.get(`${to} ${body.file}`) ?? 0 })
        if (body.type !== 'replace') return undefined
        const { file, stamp, values } = body
        const length = lengths.get(`${file} ${stamp}`) ?? values.length
        lengths.set(`${file} ${stamp}`, length)
        return length !== values.length
          ? `generation ${stamp} of ${file} ends with both ${length} and ${values.length} values`
          : undefined
      },
      sent({ from, to, kind, call, body }: MessageView<unknown>) {
        const answered = kind === 'reply' && body ? calls.get(`${to} ${call}`) : undefined
        if (answered === undefined) return undefined
        const { type, file, stamp } = answered.request
        const fence = type === 'write' ? answered.fence : (fences.get(`${from} ${file}`) ?? 0)
        if (stamp < fence)
          return `${from} has accepted a ${type} in generation ${stamp} of ${file} after it had answered generation ${fence}`
        if (type === 'write') return undefined
        fences.set(`${from} ${file}`, stamp)
        const { least, values } = disksOf(run).replica(from, file)
        if (least < stamp)
          return `${from} has answered a ${type} in generation ${stamp} of ${file}, but its disk still allows older generations`
        const reported = type === 'stop' ? (body as ReplicaState).values.length : values.length
        return reported !== values.length
          ? `${from} has reported ${reported} values of ${file} to a recovery, but has ${values.length}`
          : undefined
      },
    }
  },
}

/** The default of HDFS for the copies of a data node in one round. */
const COPIES = 2

/**
 * Checks the number of replicas. A new file has `replication` different ones, and no file has more, or fewer than `minReplication`. A closed
 * file loses a replica only if its node has sent no heartbeat for `deadAfter`. A node copies two blocks at once at most.
 * @internal
 */
export const replicasAreCounted = ({
  replication,
  minReplication,
  deadAfter,
}: Required<Pick<NameNodeOptions, 'replication' | 'minReplication' | 'deadAfter'>>): Check => ({
  name: 'replicas-are-counted',
  kind: 'conformance',
  monitor(run) {
    const { nameNode, files } = disksOf(run)
    const copies = new Map<string, number>()
    const changes = changesOfFiles()
    const heard = new Map<string, number>()
    /** By file: the nodes that were alive when its last copy began. */
    const alive = new Map<string, readonly string[]>()
    return {
      received({ from, body }: MessageView<{ readonly type?: string } | null | undefined>) {
        if (body?.type === 'heartbeat') heard.set(from, nameNode.monotonic!())
        return undefined
      },
      sent({ to, body }: MessageView<DataRequest | null | undefined>) {
        if (body?.type !== 'copy' || files().get(body.file)?.writer !== null) return undefined
        const since = nameNode.monotonic!() - deadAfter
        alive.set(
          body.file,
          [...heard].flatMap(([node, ms]) => (ms > since ? [node] : [])),
        )
        const round = `${to} ${run.now()}`
        copies.set(round, (copies.get(round) ?? 0) + 1)
        return copies.get(round)! > COPIES ? `${to} must copy more than ${COPIES} blocks at once` : undefined
      },
      wrote(node) {
        for (const [before, { file, replicas, writer }] of changes(node)) {
          const least = before === undefined ? replication : minReplication
          if (new Set(replicas).size < Math.max(least, replicas.length) || replicas.length > replication)
            return `${file} has replicas on ${replicas.join(', ') || 'no node'}, but needs ${least} to ${replication} different ones`
          if (before?.writer !== null || writer !== null) continue
          const dropped = before.replicas.find(
            (one) => !replicas.includes(one) && alive.get(file)?.includes(one),
          )
          if (dropped !== undefined)
            return `${file} has lost its replica on ${dropped}, which sends heartbeats`
        }
        return undefined
      },
    }
  },
})

/**
 * Checks that each file is closed in the end, and has its number of replicas on running nodes, if enough of them are left.
 *
 * @param within - the longest time after the faults, ms. It must be longer than `hardLimit` and `deadAfter` of the name node
 * @internal
 */
export function blocksAreCopied(dataNodes: readonly string[], replication: number, within: number): Check {
  const check = (files: () => Iterable<FileRecord>): Check =>
    settles('blocks-are-copied', { within }, (nodes) => {
      const running = dataNodes.filter((name) => nodes.some(({ id }) => id === name))
      for (const { file, writer, replicas } of files()) {
        if (writer !== null) return `${file} was still open for ${writer}`
        const left = replicas.filter((id) => running.includes(id))
        if (left.length < Math.min(replication, running.length))
          return `${file} had replicas only on ${left.join(' and ') || 'dead nodes'}`
      }
      return undefined
    })
  return guarantee({
    ...check(() => []),
    monitor: (run) => check(() => disksOf(run).files().values()).monitor(run),
  })
}
