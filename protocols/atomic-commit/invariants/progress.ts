import type { Check, MessageView, NodeView } from 'seedbed'
import { eachEnds, type OpenItem } from '../../common/settling.js'
import { bodyOf, branchesOn, exposesCommitFields, type CommitView } from './facts.js'
import { withDerivedNotes, HeldFacts, past } from './decisions.js'
import { guarantee } from '../../common/kinds.js'
import type { Outcome } from '../messages.js'
import { attributed } from '../../common/late-findings.js'
import { findEndOfCalm } from '../../common/calm.js'

const FINAL_STATUSES = new Set(['committed', 'aborted', 'read-only'])

const HEURISTIC_OUTCOMES: Readonly<Record<string, Outcome | undefined>> = {
  XA_HEURCOM: 'commit',
  XA_HEURRB: 'abort',
}

const MAX_RECOVERY_TIME = 5_000

/** Returns whether a server's options let a participant wait for longer than the check does. */
function hasLongTimeout({ process }: NodeView): boolean {
  const { settings } = Object(process) as { readonly settings?: Record<string, number> }
  return ['patience', 'workTimeout', 'inquiry'].some((name) => (settings?.[name] ?? 0) >= MAX_RECOVERY_TIME)
}

/** Returns whether a participant uses XA, whose resource manager keeps no record of a branch that has ended. */
function usesXa({ process }: NodeView): boolean {
  const { how } = Object(process) as { readonly how?: { readonly heuristicAfter?: number | null } }
  return typeof how?.heuristicAfter === 'number'
}

/**
 * Checks AC5: after the faults, every participant learns the outcome of all transactions for which it works or has
 * voted yes. A heuristic decision counts only if it agrees with the coordinator's.
 * @internal
 */
export const participantsDecide: Check = guarantee(
  withDerivedNotes({
    name: 'participants-decide',
    fairPhase: MAX_RECOVERY_TIME,
    monitor(run) {
      const votes = new HeldFacts<string>()
      const yes = new Map<string, Set<string>>()
      /**
       * The transaction and server of each decision made since that server's last vote. Servers of `asCommit` and XA
       * participants may then forget the transaction.
       */
      const decided = new Set<string>()
      /** The current decisions of each `asCommit` server. An abort may arrive before the request for a vote. */
      const shown = new Map<string, CommitView['decisions']>()
      /** Describes the heuristic decisions that differ from the coordinator's, by transaction and participant. */
      const mismatches = new Map<string, string>()
      const count = (node: string, transaction: string): void => {
        const known = yes.get(node) ?? new Set<string>()
        yes.set(node, known.add(transaction))
      }
      function* listUndecided(nodes: readonly NodeView[]): Iterable<OpenItem> {
        for (const node of nodes) {
          const branches = branchesOn(node)
          for (const { transaction, status } of branches.values())
            if (!FINAL_STATUSES.has(status))
              yield [
                `${transaction} ${node.id}`,
                `${node.id} was ${status} in transaction ${transaction}, and knew no outcome`,
              ]
          for (const transaction of yes.get(node.id) ?? []) {
            if (branches.has(transaction)) continue
            const part = `${transaction} ${node.id}`
            if (mismatches.has(part)) yield [part, mismatches.get(part)!]
            else if (!decided.has(part))
              yield [
                part,
                `${node.id}, which had voted yes, knew ${exposesCommitFields(node) ? 'no outcome' : 'nothing'} of transaction ${transaction}`,
              ]
          }
        }
      }
      const settled = eachEnds('participants-decide', { within: MAX_RECOVERY_TIME }, listUndecided).monitor(
        run,
      )
      return {
        ...settled,
        sent(message: MessageView) {
          const body = bodyOf(message)
          if (body?.type !== 'heuristic') return undefined
          const report = body as typeof body & { readonly code: string; readonly decided: Outcome }
          const own = HEURISTIC_OUTCOMES[report.code]
          if (own === undefined) return undefined
          const part = `${body.transaction} ${message.from}`
          if (own !== report.decided)
            mismatches.set(
              part,
              `${message.from} had ${past[own]} transaction ${body.transaction} by a heuristic decision, although the coordinator had ${past[report.decided]} it`,
            )
          return undefined
        },
        noted(node, kind, data: { transaction: string; vote?: string }) {
          for (const transaction of votes.release(node)) count(node.id, transaction)
          if (kind === 'voted' && data.vote === 'yes') votes.hold(node, data.transaction)
          if (kind === 'learned' && usesXa(node)) decided.add(`${data.transaction} ${node.id}`)
          if (exposesCommitFields(node)) {
            const part = `${data.transaction} ${node.id}`
            if (kind === 'shown') shown.set(node.id, (data as unknown as CommitView).decisions)
            if (kind === 'voted' && shown.get(node.id)?.has(data.transaction) !== true) decided.delete(part)
            if (kind === 'decided') decided.add(part)
          }
          return undefined
        },
        changed(node) {
          for (const transaction of votes.release(node)) count(node.id, transaction)
          votes.over(node)
          return undefined
        },
        end(end) {
          const result = settled.end!(end)
          if (result.verdict !== 'fail' || !run.nodes.some(hasLongTimeout)) return result
          return {
            verdict: 'undecided',
            reason: `participants-decide waits only ${MAX_RECOVERY_TIME} ms. Choose a shorter patience, workTimeout and inquiry, or use commitSafety`,
          }
        },
      }
    },
  }),
)

/** The notes that servers send after a timeout. */
const TIMEOUT_NOTES = new Map([
  ['in-doubt', 'had to ask what was decided on'],
  ['ballot', 'had to lead a ballot for'],
])

/**
 * Checks that all participants that voted yes and all clients learn the outcome before a timeout. Use it in scenarios
 * without faults and delays. Otherwise, retries would hide a message that is never sent.
 * @public
 */
export const nobodyWaitsInVain: Check = {
  name: 'nobody-waits-in-vain',
  kind: 'conformance',
  monitor: () => ({
    noted({ id }, kind, { transaction }: { transaction: string }) {
      const waited = TIMEOUT_NOTES.get(kind)
      return waited && `nothing had failed, and ${id} ${waited} transaction ${transaction}`
    },
    end({ history }) {
      const unanswered = history.find(({ outcome }) => outcome !== 'ok' && outcome !== 'fail')
      if (unanswered === undefined) return { verdict: 'pass' }
      return {
        verdict: 'fail',
        message: `operation ${unanswered.id} received no response, although nothing had failed`,
      }
    },
  }),
}

/** The messages that ask for the outcome of a transaction. In Paxos Commit, a participant in doubt repeats its vote. */
const OUTCOME_REQUESTS = new Set(['inquiry', 'stateRequest', 'phase2a', 'requestCommit'])

/** The maximum delay between the messages that announce one decision, ms. */
const MAX_ANNOUNCEMENT_DELAY = 30

/** The servers and clients to which a server has sent an outcome since its last start. */
interface Announcement {
  /** The time at which the decision was first sent without an inquiry, ms. */
  since: number
  readonly to: Set<string>
}

/**
 * Checks that a server sends its decision to every participant that waits for it, and to the client. Otherwise, the
 * receiver must ask, which hides the mistake, and keeps its locks until then. Responses to inquiries do not count. The
 * check evaluates the time before the first fault.
 * @internal
 */
export const toldUnasked: Check = {
  name: 'told-unasked',
  kind: 'conformance',
  monitor(run) {
    const nodesById = new Map(run.nodes.map((node) => [node.id, node]))
    const announced = new Map<string, Announcement>()
    /**
     * By server: the sender and the transaction of the last inquiry. The server handles nothing else while it answers.
     */
    const asked = new Map<string, string>()
    /** The nodes that have sent their request or vote, by server and transaction. */
    const heard = new Set<string>()
    let wrong: string | undefined
    let foundAt = Infinity
    const keyOf = (id: string, transaction: string): string =>
      `${id} ${nodesById.get(id)!.incarnation} ${transaction}`
    return {
      sent(message: MessageView) {
        const body = bodyOf(message)
        if (body?.type !== 'decision' && body?.type !== 'ended') return undefined
        const { from, to } = message
        const key = keyOf(from, body.transaction)
        const known = announced.get(key) ?? { since: Infinity, to: new Set() }
        announced.set(key, known)
        known.to.add(to)
        if (body.type === 'decision' && asked.get(from) !== `${to} ${body.transaction}`)
          known.since = Math.min(known.since, run.now())
        return undefined
      },
      received(message: MessageView) {
        const { from, to } = message
        const body = bodyOf(message)
        asked.set(to, '')
        if (body === undefined || !OUTCOME_REQUESTS.has(body.type)) return undefined
        const { type, transaction } = body
        asked.set(to, `${from} ${transaction}`)
        const key = keyOf(to, transaction)
        // The first request or vote is not an inquiry. It may arrive after the decision.
        const speaksFirst = type === 'requestCommit' || type === 'phase2a'
        const first = speaksFirst && !heard.has(`${key} ${from}`)
        if (speaksFirst) heard.add(`${key} ${from}`)
        const known = announced.get(key)
        if (
          known === undefined ||
          first ||
          known.to.has(from) ||
          run.now() - known.since < MAX_ANNOUNCEMENT_DELAY
        )
          return undefined
        foundAt = Math.min(foundAt, run.now())
        wrong ??= attributed(
          run,
          `${to} has sent the outcome of transaction ${transaction} to ${[...known.to].join(', ')}, but not to ${from}, which had to ask`,
        )
        return undefined
      },
      end(end) {
        return wrong === undefined || foundAt >= findEndOfCalm(end)
          ? { verdict: 'pass' }
          : { verdict: 'fail', message: wrong }
      },
    }
  },
}
