import type { Check, MessageView, NodeView, Sometimes } from 'seedbed'
import type { Outcome } from 'seedbed/protocols/atomic-commit'
import { bodyOf, branchesOn } from '../atomic-commit/invariants/facts.js'
import type { BranchStatus } from '../atomic-commit/resource-manager.js'
import { commitSometimes, sometimesNoted } from '../atomic-commit/sometimes.js'
import { past } from '../atomic-commit/invariants/decisions.js'

/** The states that no running participant may have when a decision is made. */
const FORBIDDEN: Readonly<Record<Outcome, ReadonlySet<BranchStatus>>> = {
  commit: new Set(['working', 'prepared', 'aborted']),
  abort: new Set(['precommitted', 'committed']),
}

/**
 * Checks the condition that makes three-phase commit nonblocking (D. Skeen, "Nonblocking Commit Protocols", 1981, §3):
 * no participant commits while a running one does not know that all have voted yes, and none aborts while a running one
 * knows it. Participants that were down since their vote do not count, because they ask the others.
 * @internal
 */
export const nobodyIsUncertain: Check = {
  name: 'nobody-is-uncertain',
  kind: 'conformance',
  monitor: (run) => ({
    kinds: ['decided'],
    noted({ id }, _kind, { transaction, outcome }: { transaction: string; outcome: Outcome }) {
      for (const node of run.nodes) {
        const branch = branchesOn(node).get(transaction)
        if (branch === undefined || node.id === id || hasBeenDown(node, transaction)) continue
        if (FORBIDDEN[outcome].has(branch.status))
          return `${id} has ${past[outcome]} transaction ${transaction} while ${node.id} is ${branch.status} in it`
      }
      return
    },
  }),
}

function hasBeenDown({ process }: NodeView, transaction: string): boolean {
  return (process as { recovered?: ReadonlySet<string> }).recovered?.has(transaction) === true
}

/**
 * Checks that a participant still knows after a crash that all have voted yes if it has acknowledged this to the
 * coordinator (D. Skeen, "Nonblocking Commit Protocols", 1981, §6). Otherwise, after a crash of all participants, none
 * knows that one may have committed, and they abort.
 * @internal
 */
export const precommitsKept: Check = {
  name: 'precommits-kept',
  kind: 'conformance',
  monitor() {
    /** The transactions that each participant has acknowledged. */
    const acknowledged = new Map<string, Set<string>>()
    const incarnations = new Map<string, number>()
    return {
      sent(message: MessageView) {
        const body = bodyOf(message)
        if (body?.type !== 'precommitted') return undefined
        const known = acknowledged.get(message.from) ?? new Set()
        acknowledged.set(message.from, known.add(body.transaction))
        return undefined
      },
      changed(node) {
        if (!node.up || incarnations.get(node.id) === node.incarnation) return undefined
        incarnations.set(node.id, node.incarnation)
        const branches = branchesOn(node)
        const forgotten = [...(acknowledged.get(node.id) ?? [])].find(
          (transaction) => branches.get(transaction)?.status === 'prepared',
        )
        return (
          forgotten &&
          `${node.id} had acknowledged that all have voted yes in transaction ${forgotten}, and after a restart does not know it`
        )
      },
    }
  },
}

/** States that a campaign of three-phase commit must reach to test it well. @internal */
export const threePhaseSometimes: readonly Sometimes[] = [
  ...commitSometimes.filter(({ name }) => !name.startsWith('a participant that had not voted')),
  sometimesNoted('participants that ended a transaction without the coordinator', 'terminated'),
  sometimesNoted(
    'participants that committed without the coordinator',
    'terminated',
    ({ outcome }) => outcome === 'commit',
  ),
]
