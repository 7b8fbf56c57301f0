import { isMember } from '../../common/nodes.js'
import type { Check, CheckResult, NodeView, Operation, RunView } from 'seedbed'
import { readingInvariant, reportedLast } from 'seedbed/protocols/view'
import { serverOn, serversOf } from './server-on.js'
import { entryAt, lastIndexOf, PerNode } from './raft-view.js'
import { PASS } from 'seedbed/check'
import { isOperatorCommand } from '../operator.js'
import { conformance, guarantee } from '../../common/kinds.js'

/**
 * Checks that a leader begins no membership change before the last one is committed (dissertation §4.1). Otherwise,
 * majorities of the first and the last configuration may not overlap.
 * @internal
 */
export const oneChangeAtATime: Check = guarantee(
  reportedLast(
    readingInvariant('one-change-at-a-time', () => {
      const led = new PerNode(() => ({ term: -1, lastIndex: 0 }))
      return (node): string | void => {
        const server = serverOn(node)
        if (server?.role !== 'leader') return
        const before = led.get(node.id)
        const { currentTerm, commitIndex, log } = server
        const lastIndex = lastIndexOf(log)
        const first = before.term === currentTerm ? before.lastIndex + 1 : lastIndex + 1
        Object.assign(before, { term: currentTerm, lastIndex })
        for (let index = first; index <= lastIndex; index++) {
          if (entryAt(log, index)?.configuration === undefined) continue
          for (let earlier = commitIndex + 1; earlier < index; earlier++)
            if (entryAt(log, earlier)?.configuration !== undefined)
              return `${node.id} began a membership change at index ${index}, before the one at index ${earlier} was committed`
        }
      }
    }),
  ),
)

/** The number of completed membership requests from which the check requires at least one successful change. */
const MIN_CHANGE_REQUESTS = 20

/**
 * Checks that membership changes are possible (dissertation ch. 4): a cluster that rejects every change is safe, but
 * useless.
 * @internal
 */
export const changesMade: Check = {
  name: 'changes-made',
  kind: 'guarantee',
  needsClients: true,
  monitor: () => ({
    end({ history }): CheckResult {
      const answers = history.filter(
        ({ input, outcome }) =>
          outcome === 'ok' && isOperatorCommand(input) && input.f === 'changeMembership',
      )
      if (answers.length < MIN_CHANGE_REQUESTS || answers.some(({ output }) => output === true)) return PASS
      return {
        verdict: 'fail',
        message: `the operator asked for ${answers.length} membership changes, but every response reported that nothing had changed`,
        details: { operations: answers.slice(0, 1) },
      }
    },
  }),
}

/** The maximum time that is counted between two events of a server, ms. It keeps a pause from counting as leadership. */
const MAX_EVENT_GAP = 50

/**
 * Checks that a leader steps down after its removal from the voters is committed (dissertation §4.2.2).
 *
 * @param within - how long it may still lead, ms
 * @internal
 */
export const removedLeadersLeave = ({ within }: { readonly within: number }): Check =>
  conformance(
    reportedLast(
      readingInvariant('removed-leaders-leave', (run) => {
        const removed = new PerNode(() => ({ at: 0, led: 0 }))
        return (node): string | void => {
          const server = serverOn(node)
          const { voters, outgoing } = server?.configuration ?? { voters: [node.id] }
          const seen = removed.get(node.id)
          const isRemoved =
            server?.role === 'leader' && !voters.includes(node.id) && !outgoing?.includes(node.id)
          seen.led = isRemoved ? seen.led + Math.min(run.now() - seen.at, MAX_EVENT_GAP) : 0
          seen.at = run.now()
          if (seen.led > within)
            return `${node.id} still leads term ${server!.currentTerm}, ${within} ms after it was removed from the voters`
        }
      }),
    ),
  )

/** Options of `handsOver`. @internal */
export interface HandsOverOptions {
  /** How long a transfer may take, ms: the longest election timeout, and some retries of the operator. */
  readonly within: number
  /**
   * How long the cluster must have been stable before the transfer, ms: no server went down or came back, and the
   * leader stayed.
   */
  readonly settled: number
  /** Whether to skip the transfers after the first fault. Default: false, for a scenario whose only faults are crashes. */
  readonly isCalmOnly?: boolean
}

interface Transfer {
  readonly f: 'transferLeadership'
  readonly to: string
}

/**
 * Checks that leadership transfers work (dissertation §3.10): without failures, the target is elected next, and the
 * operator gets the response. If the target is down, the leader stays, and the operator learns that, too. `recovers` does
 * not notice failed transfers, because other elections follow.
 * @internal
 */
export function handsOver({ within, settled, isCalmOnly }: HandsOverOptions): Check {
  return {
    name: 'hands-over',
    kind: 'guarantee',
    monitor: (run: RunView) => {
      const elections: { readonly leader: string; readonly at: number }[] = []
      const disturbances = serversOf(run).map(({ id }) => ({ id, at: 0, up: true }))
      const seen = new PerNode(() => ({ incarnation: 1, up: true, term: -1 }))

      /** Returns an error message for a failed transfer, and nothing if a fault or another event interfered. */
      const checkTransfer = ({
        input,
        invoked,
        completed,
        outcome,
        output,
      }: Operation<Transfer>): string | void => {
        const until = invoked + within
        if (until > (run.fairPhase?.begun ?? run.fairPhase?.from ?? run.now())) return
        if (disturbances.some(({ at }) => at > invoked - settled && at <= until)) return
        if (elections.some(({ at }) => at > invoked - settled && at <= invoked)) return
        const before = elections.findLast(({ at }) => at <= invoked)
        if (before === undefined) return
        const elected = elections.filter(({ at }) => at > invoked && at <= until).map(({ leader }) => leader)
        const { to } = input
        const up = disturbances.findLast(({ id, at }) => id === to && at <= invoked)?.up ?? false
        const due = up && to !== before.leader ? [to] : []
        const what = `the transfer from ${before.leader} to ${to} at ${invoked} ms`
        if (elected.join() !== due.join())
          return `${what}: the following elections were won by ${elected.join(', then ') || 'nobody'}`
        if (outcome !== 'ok' || completed! > until)
          return `${what} did not return a response within its limit of ${within} ms`
        if (output !== up)
          return `${what} returned ${output}, while its target ${to} is ${up ? 'up' : 'down'}`
      }

      return {
        changed: (node: NodeView): undefined => {
          if (!isMember(node)) return
          const last = seen.get(node.id)
          const server = serverOn(node)
          if (last.up !== node.up || last.incarnation !== node.incarnation)
            disturbances.push({ id: node.id, at: run.now(), up: node.up })
          if (server?.role === 'leader' && server.currentTerm !== last.term) {
            last.term = server.currentTerm
            elections.push({ leader: node.id, at: run.now() })
          }
          last.up = node.up
          last.incarnation = node.incarnation
        },
        end: ({ history, calmUntil = 0 }): CheckResult => {
          const transfers = history.filter(isTransfer)
          for (const [i, transfer] of transfers.entries()) {
            if (isCalmOnly && transfer.invoked + within >= calmUntil) break
            const after = transfers.at(i + 1)
            // Skip transfers that are close together: a leader may still work on one after a retry has returned its
            // result.
            const isRecent = ({ completed = Infinity }: Operation): boolean =>
              completed > transfer.invoked - settled
            if (transfers.slice(0, i).some(isRecent)) continue
            if ((after?.invoked ?? Infinity) <= transfer.invoked + within) continue
            const message = checkTransfer(transfer)
            if (message !== undefined) return { verdict: 'fail', message }
          }
          return PASS
        },
      }
    },
  }
}

const isTransfer = (operation: Operation): operation is Operation<Transfer> =>
  isOperatorCommand(operation.input) && operation.input.f === 'transferLeadership'
