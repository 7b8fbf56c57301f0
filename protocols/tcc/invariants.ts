import { type NodeView, type RunView, type Check, type MessageView, recordInvariant } from 'seedbed'
import { written, doneAsAsked, JournalReader } from 'seedbed/protocols/journal'
import type { WrittenReader } from '../journal/journal.js'
import { eachEnds } from '../common/settling.js'
import { TimedCalls } from '../common/timed-calls.js'
import { branchKey, type FenceRecord, type TccResource } from './resource.js'
import type { Branch, BranchReply, BranchRequest, LogEntry, Outcome, TccTransaction } from './messages.js'
import { checkList, guarantee } from '../common/kinds.js'
import { pairCalls } from '../common/replies.js'
import { nodeOf } from '../common/nodes.js'

/** The part of a participant that the invariants read. */
interface ParticipantView {
  readonly state: unknown
  readonly fences: ReadonlyMap<string, FenceRecord>
  readonly resource: TccResource
}

/** The part of the coordinator that the invariants read. */
interface CoordinatorView {
  readonly transactions: ReadonlyMap<string, TccTransaction>
}

/** Returns the participant on a node, or null if the node is down or is no participant. */
function participantOn({ process }: NodeView): ParticipantView | null {
  return process !== null && 'fences' in (process as object) ? (process as ParticipantView) : null
}

/** Returns the coordinator on a node, or null if the node is down or is no coordinator. */
function coordinatorOn({ process }: NodeView): CoordinatorView | null {
  return process !== null && 'transactions' in (process as object) ? (process as CoordinatorView) : null
}

/** Returns a reader of the records that participants write. */
export function fencesOf(run: RunView): WrittenReader<FenceRecord> {
  return written(run, 'fences')
}

/** Returns a reader of the coordinator's log. */
export function logOf(run: RunView): WrittenReader<LogEntry> {
  return written(run, 'log')
}

/**
 * Checks that the answers to clients are true and stay true: no branch of a confirmed transaction is cancelled, and none of a
 * cancelled one is confirmed.
 * @internal
 */
export const answersHold: Check = {
  name: 'answers-hold',
  kind: 'guarantee',
  monitor: (run) => {
    const answers = new Map<string, Outcome>()
    const ended = new Map<string, FenceRecord>()
    const fences = fencesOf(run)
    const contradiction = (transaction: string): string | undefined => {
      const outcome = answers.get(transaction)
      const record = ended.get(transaction)
      if (outcome === undefined || record === undefined) return
      if ((record.status === 'confirmed') === (outcome === 'confirmed')) return
      return `a client received "${outcome}" for ${transaction}, but its branch ${branchKey(record)} is ${record.status}`
    }
    return {
      noted(_node, kind, data: { transaction: string; outcome: Outcome }) {
        if (kind !== 'answered') return
        if (data.outcome !== 'confirmed' && data.outcome !== 'cancelled')
          return `a client received "${String(data.outcome)}" for ${data.transaction}, which is not an outcome`
        answers.set(data.transaction, data.outcome)
        return contradiction(data.transaction)
      },
      wrote(node) {
        for (const record of fences.of(node).entries) {
          if (record.status === 'tried') continue
          ended.set(record.transaction, record)
          const wrong = contradiction(record.transaction)
          if (wrong !== undefined) return wrong
        }
        return undefined
      },
    }
  },
}

/** Checks that one Confirm or one Cancel takes effect for each branch, and only once. @internal */
export const confirmCancelAtMostOnce: Check = guarantee(
  recordInvariant('confirm-cancel-at-most-once', (run) => {
    const ended = new Map<string, Map<string, string>>()
    const fences = fencesOf(run)
    return (node) => {
      const { entries, anew } = fences.of(node)
      if (anew) ended.delete(node.id)
      for (const record of entries) {
        if (record.status === 'tried') continue
        let ofNode = ended.get(node.id)
        if (ofNode === undefined) ended.set(node.id, (ofNode = new Map<string, string>()))
        const key = branchKey(record)
        const before = ofNode.get(key)
        if (before !== undefined)
          return `${node.id} made branch ${key} ${record.status} when it already was ${before}`
        ofNode.set(key, record.status)
      }
      return undefined
    }
  }),
)

/**
 * Checks that each participant has used exactly what clients requested: every branch of a confirmed transaction once, and nothing
 * else.
 * @internal
 */
export const bookedAsAsked: Check = guarantee(
  doneAsAsked<readonly Branch[], Outcome>('booked-as-asked', {
    asked: (branches) => branches.map(({ participant, wants }) => ({ node: participant, change: wants })),
    succeeded: (outcome) => outcome === 'confirmed',
    done(node) {
      const last = new Map(node.readDisk<FenceRecord>('fences').map((record) => [branchKey(record), record]))
      return [...last.values()].filter(({ status }) => status === 'confirmed').map(({ wants }) => wants)
    },
  }),
)

/** Checks that no branch of a transaction is confirmed while another one is cancelled. @internal */
export const branchesAgree: Check = guarantee(
  recordInvariant('branches-agree', (run) => {
    const confirmed = new Map<string, string>()
    const cancelled = new Map<string, string>()
    const fences = fencesOf(run)
    return (node) => {
      for (const record of fences.of(node).entries) {
        if (record.status === 'tried') continue
        const { transaction } = record
        const [same, other] = record.status === 'confirmed' ? [confirmed, cancelled] : [cancelled, confirmed]
        same.set(transaction, branchKey(record))
        const against = other.get(transaction)
        if (against !== undefined) {
          const [yes, no] = same === confirmed ? [branchKey(record), against] : [against, branchKey(record)]
          return `transaction ${transaction} has the confirmed branch ${yes} and the cancelled branch ${no}`
        }
      }
      return undefined
    }
  }),
)

/** Checks that after the faults nothing stays reserved. @internal */
export const noOrphanReservation: Check = guarantee(
  eachEnds('no-orphan-reservation', { within: 5_000 }, function* (nodes) {
    for (const node of nodes)
      for (const fence of participantOn(node)?.fences.values() ?? [])
        if (fence.status === 'tried')
          yield [
            `${node.id} ${branchKey(fence)}`,
            `${node.id} still holds the reservation of branch ${branchKey(fence)}`,
          ]
  }),
)

/** Checks that after the faults every transaction has ended in all branches. @internal */
export const everyTransactionEnds: Check = guarantee(
  eachEnds('every-transaction-ends', { within: 5_000 }, function* (nodes) {
    for (const node of nodes)
      for (const { id, decision, ended } of coordinatorOn(node)?.transactions.values() ?? [])
        if (!ended) yield [id, `transaction ${id} has not ended (${decision ?? 'undecided'})`]
  }),
)

/** Checks that a transaction is confirmed only if every branch has been tried successfully. @internal */
export const confirmedOnlyIfTried: Check = guarantee(
  recordInvariant('confirmed-only-if-tried', (run) => {
    const tried = new Set<string>()
    const branches = new Map<string, number>()
    const fences = fencesOf(run)
    const log = logOf(run)
    /** A participant may have crashed after it recorded the Try and answered. */
    const onSomeDisk = (key: string): boolean =>
      run.nodes.some((node) =>
        node.readDisk<FenceRecord>('fences').some((record) => branchKey(record) === key),
      )
    return (node) => {
      for (const record of fences.of(node).entries)
        if (record.status === 'tried') tried.add(branchKey(record))
      for (const entry of log.of(node).entries) {
        const { transaction } = entry
        if (entry.type === 'begun') branches.set(transaction, entry.branches.length)
        if (entry.type !== 'decided' || entry.decision !== 'confirm') continue
        for (let branch = 0; branch < branches.get(transaction)!; branch++) {
          const key = branchKey({ transaction, branch })
          if (!tried.has(key) && !onSomeDisk(key))
            return `the coordinator confirms ${transaction}, but branch ${key} was never tried`
        }
      }
      return undefined
    }
  }),
)

/** Checks that nothing is created or lost: the free, held and used units of each resource match the fence records. @internal */
export const conservation: Check = guarantee(
  recordInvariant('conservation', (run) => {
    const fences = fencesOf(run)
    return (node) => {
      if (fences.of(node).entries.length === 0) return
      const participant = participantOn(node)
      if (participant === null) return
      const wrong = participant.resource.audit(participant.state, participant.fences.values())
      return wrong === undefined ? undefined : `${node.id}: ${wrong}`
    }
  }),
)

/**
 * Checks that no transaction is cancelled in the fair phase unless a Try was refused, or delayed by the network beyond `tryTimeout`.
 * A timeout that no Try has ever met is no cause. Only transactions that begin in this phase count.
 * @internal
 */
export const cancelledOnlyForCause: Check = {
  name: 'cancelled-only-for-cause',
  kind: 'guarantee',
  monitor(run) {
    const log = new JournalReader<LogEntry>('log', () => undefined)
    /** The number of refusals before each transaction began. */
    const begun = new Map<string, number>()
    const calls = new TimedCalls(run, { type: 'try', field: 'transaction', option: 'tryTimeout' })
    let refusals = 0
    let listening = false
    return {
      sent(message) {
        calls.sent(message)
        if (message.kind === 'reply' && (message.body as Partial<BranchReply> | undefined)?.done === false)
          refusals++
      },
      received: (message) => void calls.received(message),
      changed(node) {
        if (run.fairPhase === undefined || coordinatorOn(node) === null) return undefined
        const entries = log.next(node)
        // The first read returns all earlier entries. They are skipped.
        if (listening)
          for (const entry of entries) {
            const { type, transaction } = entry
            if (type === 'begun') begun.set(transaction, refusals)
            const isCancelled = type === 'decided' && entry.decision === 'cancel'
            if (isCancelled && begun.get(transaction) === refusals && !calls.isDelayed(transaction))
              return `${transaction} was cancelled, although the faults had ended and no Try was refused`
          }
        listening = true
        return undefined
      },
    }
  },
}

/** Checks that a Try is refused only if the resource does not permit it. @internal */
export const refusedOnlyForCause: Check = {
  name: 'refused-only-for-cause',
  kind: 'conformance',
  monitor: () => ({
    noted(node, kind, data: { transaction: string; wants: unknown }) {
      const participant = kind === 'try-refused' ? participantOn(node) : null
      return participant?.resource.permits(participant.state, data.wants)
        ? `${node.id} refused a Try of ${data.transaction}, although it had enough free units`
        : undefined
    },
  }),
}

/**
 * Checks that participants with a stock of `units` refuse a Try only if too few units are free. It counts the free units with the
 * fence records on disk.
 */
export const lastUnitsAreSold = (units: number): Check => ({
  name: 'last-units-are-sold',
  kind: 'guarantee',
  monitor(run) {
    return pairCalls(
      ({ body }: MessageView<BranchRequest<number>>) => (body.type === 'try' ? body : undefined),
      ({ from, body }: MessageView<Partial<BranchReply> | undefined>, request) => {
        if (body?.done !== false) return undefined
        const records = nodeOf(run.nodes, from).readDisk<FenceRecord<number>>('fences')
        const fences = new Map(records.map((record) => [branchKey(record), record]))
        // A known branch is refused because it was cancelled.
        if (fences.size === 0 || fences.has(branchKey(request))) return undefined
        let free = units
        for (const { status, wants } of fences.values())
          if (status === 'tried' || status === 'confirmed') free -= wants
        return request.wants <= free
          ? `${from} refused ${request.transaction}, although it wanted ${request.wants} and ${free} of ${units} units were free`
          : undefined
      },
    )
  },
})

/** The guarantees of TCC. @public */
export const tccInvariants: readonly Check[] = checkList([
  conservation,
  confirmCancelAtMostOnce,
  branchesAgree,
  confirmedOnlyIfTried,
  cancelledOnlyForCause,
  refusedOnlyForCause,
  answersHold,
  noOrphanReservation,
  everyTransactionEnds,
  bookedAsAsked,
])
