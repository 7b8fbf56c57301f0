import type { Check, MessageView, NodeView } from 'seedbed'
import { JournalReader } from 'seedbed/protocols/journal'
import { eachEnds, type OpenItem } from '../common/settling.js'
import type { Outcome, Transaction } from 'seedbed/protocols/atomic-commit'
import { bodyOf, branchesOn } from '../atomic-commit/invariants/facts.js'
import { isInDoubt } from '../atomic-commit/resource-manager.js'
import { past } from '../atomic-commit/invariants/decisions.js'
import type { HeuristicCoordinator } from './xa/heuristic-coordinator.js'
import type { XaResourceManager } from './xa/xa-resource-manager.js'
import { heuristicCode } from './xa/codes.js'
import type { CoordinatorRecord } from './messages.js'
import { conformance, guarantee } from '../common/kinds.js'

/** Checks that the coordinator keeps no ended transactions after the faults. For servers with presumptions. @internal */
export const allIsForgotten: Check = conformance(
  eachEnds('all-is-forgotten', { within: 5_000 }, function* (nodes) {
    for (const { id, process } of nodes)
      for (const transaction of (process as Coordinator).transactions?.values() ?? [])
        if (transaction.outcome !== null)
          yield [
            `${id} ${transaction.id}`,
            `${id} still remembered transaction ${transaction.id}, because not all participants had acknowledged it`,
          ]
  }),
)

interface Coordinator {
  readonly transactions?: ReadonlyMap<string, Transaction>
}

/** The grace period for an overdue inquiry, ms. After a pause, a participant may handle a message before its timers fire. */
const INQUIRY_GRACE_PERIOD = 200

/** A participant's wait for the outcome of a transaction, by the participant's own clock. */
interface DecisionWait {
  since: number
  /** The time at which the check found the inquiry overdue. */
  overdue?: number
}

/** Options of `asksInTime`. @internal */
export interface AsksInTimeOptions {
  /** How long a participant in doubt may wait before it asks, and between two inquiries, ms. Choose several times the configured time. */
  readonly within: number
}

/**
 * Checks that a participant in doubt asks for the outcome again and again: until it knows the outcome, its records stay locked. The check reads votes,
 * inquiries and decisions.
 *
 * @example
 * ```ts
 * import { asksInTime } from './invariants.js'
 * asksInTime({ within: 1_000 }).name // => 'asks-in-time'
 * ```
 * @internal
 */
export function asksInTime({ within }: AsksInTimeOptions): Check {
  return {
    name: 'asks-in-time',
    kind: 'conformance',
    monitor(run) {
      const nodes = new Map(run.nodes.map((node) => [node.id, node]))
      const waits = new Map<string, { incarnation: number; readonly of: Map<string, DecisionWait> }>()
      const clock = (node: NodeView): number => node.monotonic?.() ?? run.now()
      const waitsOf = (node: NodeView): Map<string, DecisionWait> => {
        let known = waits.get(node.id)
        if (known?.incarnation !== node.incarnation)
          waits.set(node.id, (known = { incarnation: node.incarnation, of: new Map() }))
        return known.of
      }
      return {
        sent(message: MessageView) {
          const body = bodyOf(message)
          if (body === undefined) return
          const { type, transaction, vote } = body
          if (type !== 'inquiry' && (type !== 'vote' || vote !== 'yes')) return
          const node = nodes.get(message.from)!
          const known = waitsOf(node)
          known.delete(transaction)
          known.set(transaction, { since: clock(node) })
        },
        received(message: MessageView) {
          const body = bodyOf(message)
          if (body?.type === 'decision') waits.get(message.to)?.of.delete(body.transaction)
        },
        changed(node) {
          if (node.process === null || !waits.has(node.id)) return undefined
          const now = clock(node)
          const known = waitsOf(node)
          for (const [transaction, wait] of known) {
            // The map is in the order of the last inquiry, so all later entries have waited for less time.
            if (now - wait.since <= within) return undefined
            const branch = branchesOn(node).get(transaction)
            if (branch !== undefined && !isInDoubt(branch)) known.delete(transaction)
            else if (now - (wait.overdue ??= now) > INQUIRY_GRACE_PERIOD)
              return `${node.id} has voted yes in transaction ${transaction}, knows no outcome, and has not asked for it for ${Math.round(now - wait.since)} ms`
          }
          return undefined
        },
      }
    },
  }
}

/** A heuristic decision that a participant has written to disk. */
interface HeuristicDecision {
  readonly transaction: string
  readonly outcome: Outcome
}

/** Collects heuristic decisions from the resource managers after each event. */
class HeuristicDecisionTracker {
  private readonly byNode = new Map<string, Map<string, Outcome>>()

  /** Returns the decisions of a participant. */
  of(node: string): readonly HeuristicDecision[] {
    return [...(this.byNode.get(node) ?? [])].map(([transaction, outcome]) => ({ transaction, outcome }))
  }

  look(node: NodeView): void {
    const rm = getResourceManager(node)
    for (const xid of rm?.recover() ?? []) {
      const outcome = rm!.heuristicOf(xid)
      if (outcome === null) continue
      const made = this.byNode.get(node.id) ?? new Map<string, Outcome>()
      if (!made.has(xid.global)) this.byNode.set(node.id, made.set(xid.global, outcome))
    }
  }
}

/** Returns the resource manager of a running participant; null for other nodes. */
function getResourceManager({ process }: NodeView): XaResourceManager | null {
  return (process as { rm?: XaResourceManager } | null)?.rm ?? null
}

/** Returns the running coordinator; null for other nodes. */
function getHeuristicCoordinator({ process }: NodeView): HeuristicCoordinator | null {
  const coordinator = process as HeuristicCoordinator | null
  return coordinator?.reports === undefined ? null : coordinator
}

/**
 * Checks that a participant remembers its heuristic decision, also after crashes, until an operator has seen it at the
 * coordinator.
 * @internal
 */
export const heuristicsAreKept: Check = {
  name: 'heuristics-are-kept',
  kind: 'guarantee',
  monitor: () => {
    const made = new HeuristicDecisionTracker()
    /** The coordinator's log, which records the heuristic decisions that an operator has seen. */
    const records = new JournalReader<CoordinatorRecord>('coordinator', () => undefined)
    const seen = new Set<string>()
    return {
      changed(node) {
        for (const record of records.next(node))
          if (record.type === 'seen') seen.add(`${record.transaction} ${record.participant}`)
        made.look(node)
        const rm = getResourceManager(node)
        if (rm === null || made.of(node.id).length === 0) return
        const known = new Map(rm.recover().map((xid) => [xid.global, rm.heuristicOf(xid)]))
        for (const { transaction, outcome } of made.of(node.id))
          if (!seen.has(`${transaction} ${node.id}`) && known.get(transaction) !== outcome)
            return `${node.id} had ${past[outcome]} transaction ${transaction} heuristically, and forgot this decision before an operator had seen it`
        return
      },
    }
  },
}

const MAX_RECOVERY_TIME = 5_000

/**
 * Checks that the coordinator has a record of every heuristic decision that differs from its own. Atomicity (AC1) may be
 * violated, but not silently. The check runs at the end, after the faults.
 * @internal
 */
export const heuristicsAreReported: Check = {
  name: 'heuristics-are-reported',
  kind: 'guarantee',
  fairPhase: MAX_RECOVERY_TIME,
  monitor(run) {
    const made = new HeuristicDecisionTracker()
    function* listUnreported(nodes: readonly NodeView[]): Iterable<OpenItem> {
      for (const { reports, transactions } of nodes.flatMap((node) => getHeuristicCoordinator(node) ?? []))
        for (const { id } of nodes)
          for (const { transaction, outcome } of made.of(id)) {
            // Unknown transactions were not committed.
            const decided = transactions.get(transaction)?.outcome ?? 'abort'
            if (decided !== outcome && reports.get(`${transaction}/${id}`)?.code !== heuristicCode(outcome))
              yield [
                `${id} ${transaction}`,
                `${id} had ${past[outcome]} transaction ${transaction} heuristically while the others have ${past[decided]} it, and the coordinator has no record of that`,
              ]
          }
    }
    const settled = eachEnds(
      'heuristics-are-reported',
      { within: MAX_RECOVERY_TIME },
      listUnreported,
    ).monitor(run)
    return {
      ...settled,
      changed: (node) => void made.look(node),
    }
  },
}

/**
 * Checks that after the faults, `recover` of every resource manager returns nothing: no transaction is in doubt, and
 * all heuristic decisions are forgotten.
 * @internal
 */
export const nothingStaysInDoubt: Check = guarantee(
  eachEnds('nothing-stays-in-doubt', { within: 5_000 }, function* (nodes) {
    for (const node of nodes)
      for (const { global } of getResourceManager(node)?.recover() ?? [])
        yield [
          `${node.id} ${global}`,
          `${node.id} still has transaction ${global} in doubt, or has not received "forget" for it`,
        ]
  }),
)
