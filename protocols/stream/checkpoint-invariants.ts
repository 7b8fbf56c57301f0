import type { Check, MessageView, RunView } from 'seedbed'
import { sameValue } from 'seedbed/check'
import { replies } from '../common/replies.js'
import type { Checkpoint, CoordinatorEntry } from './coordinator.js'
import type { ResultsRequest, ResultsTransaction } from './results.js'
import type { PendingCommit } from './sink.js'
import type { AppendRecord } from './source.js'
import {
  COORDINATOR,
  type CoordinatorMessage,
  type Restore,
  type StreamRecord,
  type TaskMessage,
} from './task.js'
import { nodeOf } from '../common/nodes.js'

/** Returns the last complete checkpoint on the disk of the coordinator. */
const lastCheckpoint = (run: RunView): Checkpoint | undefined =>
  nodeOf(run.nodes, COORDINATOR)
    .readDisk<CoordinatorEntry>('checkpoints')
    .findLast((entry) => 'checkpoint' in entry)

/**
 * Checks that the coordinator reports a checkpoint as complete only if it has stored the snapshot of each task from the same attempt. Results
 * show a mixed checkpoint only if the job fails again before the next one.
 * @internal
 */
export const checkpointsAreOfOneAttempt: Check = {
  name: 'checkpoints-are-of-one-attempt',
  kind: 'conformance',
  monitor(run) {
    const snapshots = new Map<string, unknown>()
    return {
      received({ from, body }: MessageView<CoordinatorMessage | null | undefined>) {
        if (body?.type === 'snapshot') snapshots.set(`${from} ${body.attempt} ${body.checkpoint}`, body.state)
        return undefined
      },
      sent({ to, body }: MessageView<TaskMessage | null | undefined>) {
        if (body?.type !== 'complete') return undefined
        const { attempt, checkpoint } = body
        const complete = `checkpoint ${checkpoint} of attempt ${attempt} is complete`
        const snapshot = snapshots.get(`${to} ${attempt} ${checkpoint}`)
        if (snapshot === undefined) return `${complete} without a snapshot of ${to} from this attempt`
        const stored = lastCheckpoint(run)
        const isStored = stored?.checkpoint === checkpoint && sameValue(stored.states[to], snapshot)
        return !isStored ? `${complete}, but this snapshot of ${to} is not on disk` : undefined
      },
    }
  },
}

/**
 * Checks how attempts begin. Each has a new number, which is on disk, and gives each task its state in the last checkpoint. A task never returns
 * to an attempt, and checkpoints begin only after all tasks are restored.
 * @internal
 */
export const attemptsBeginAnew: Check = {
  name: 'attempts-begin-anew',
  kind: 'conformance',
  monitor(run) {
    /** By task: the last attempt that it was asked to begin, and the last one that it has begun. */
    const asked = new Map<string, number>()
    const begun = new Map<string, { readonly attempt: number; readonly incarnation: number }>()
    const restored = new Set<string>()
    const answers = replies<Restore, unknown>(({ server, request: { type, attempt }, answer }) => {
      if (type !== 'restore' || answer !== 'restored') return undefined
      const { incarnation } = nodeOf(run.nodes, server)
      const before = begun.get(server)
      begun.set(server, { attempt, incarnation })
      restored.add(`${server} ${attempt}`)
      return before?.incarnation === incarnation && before.attempt >= attempt
        ? `${server} has begun attempt ${attempt} after attempt ${before.attempt}`
        : undefined
    })
    return {
      received: answers.received,
      sent(message: MessageView<Restore | TaskMessage | null | undefined>) {
        const { to, body } = message
        if (body?.type === 'trigger') {
          const task = [...asked.keys()].find((one) => !restored.has(`${one} ${body.attempt}`))
          return (
            task &&
            `checkpoint ${body.checkpoint} begins, although ${task} was not restored for attempt ${body.attempt}`
          )
        }
        if (body?.type !== 'restore') return answers.sent(message)
        const { attempt, state } = body
        if (attempt <= (asked.get(to) ?? 0))
          return `${to} must begin attempt ${attempt} after attempt ${asked.get(to)}`
        asked.set(to, attempt)
        const log = nodeOf(run.nodes, COORDINATOR).readDisk<CoordinatorEntry>('checkpoints')
        if (!log.some((entry) => 'attempt' in entry && entry.attempt >= attempt))
          return `attempt ${attempt} begins, but its number is not on disk`
        const isLast = sameValue(state, lastCheckpoint(run)?.states[to] ?? null)
        return !isLast
          ? `${to} begins attempt ${attempt} with a state that is not that of the last checkpoint`
          : undefined
      },
    }
  },
}

/**
 * Checks the two phases of the sink. It commits only transactions of complete checkpoints, in their order. Each checkpoint contains all earlier
 * transactions that are not committed yet.
 * @internal
 */
export const commitsFollowCheckpoints: Check = {
  name: 'commits-follow-checkpoints',
  kind: 'conformance',
  monitor(run) {
    /** The transactions of all complete checkpoints, in their order. */
    const due: string[] = []
    const learn = (): readonly string[] => {
      const pending = ((lastCheckpoint(run)?.states.sink ?? []) as readonly PendingCommit[]).map(
        ({ transaction }) => transaction,
      )
      for (const transaction of pending) if (!due.includes(transaction)) due.push(transaction)
      return pending
    }
    const open = (): readonly string[] => {
      const committed = new Set(
        nodeOf(run.nodes, 'results')
          .readDisk<ResultsTransaction>('results')
          .map(({ transaction }) => transaction),
      )
      return due.filter((transaction) => !committed.has(transaction))
    }
    return {
      sent({ to, body }: MessageView<ResultsRequest | TaskMessage | Restore | null | undefined>) {
        if (to === 'sink' && (body?.type === 'complete' || body?.type === 'restore')) {
          const pending = learn()
          const lost = open().find((transaction) => !pending.includes(transaction))
          return lost && `the last checkpoint lacks the transaction ${lost}, which is not committed yet`
        }
        if (body?.type !== 'commit') return undefined
        const { transaction } = body
        if (!due.includes(transaction))
          return `the sink commits ${transaction} before it has learnt that its checkpoint is complete`
        const left = open()
        return left.indexOf(transaction) > 0 ? `the sink commits ${transaction} before ${left[0]}` : undefined
      },
    }
  },
}

/** Checks that a record or a transaction is on disk before a source or the results confirm it. @internal */
export const confirmedIsStored: Check = {
  name: 'confirmed-is-stored',
  kind: 'guarantee',
  monitor: (run) =>
    replies<AppendRecord | ResultsRequest, unknown>(({ server, request, answer }) => {
      if (answer !== 'stored' && answer !== 'done') return undefined
      const node = nodeOf(run.nodes, server)
      if (request.type === 'append')
        return node.readDisk<StreamRecord>('input').findLast(({ id }) => id === request.record.id) ===
          undefined
          ? `${server} has confirmed ${request.record.id}, which is not on its disk`
          : undefined
      const { type, transaction } = request
      const stored = node.readDisk<ResultsTransaction>(type === 'prepare' ? 'prepared' : 'results')
      return stored.findLast((one) => one.transaction === transaction) === undefined
        ? `${server} has confirmed the ${type} of ${transaction}, which is not on its disk`
        : undefined
    }),
}
