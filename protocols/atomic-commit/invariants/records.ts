import type { Check, MessageView, NodeView } from 'seedbed'
import type { Records, RecordsWork } from '../records.js'
import type { Transaction } from '../transaction-manager.js'
import { type Branch, isInDoubt } from '../resource-manager.js'
import type { BranchWork, Outcome, Results } from '../messages.js'
import { createDecisionMonitor } from './decisions.js'
import { bodyOf, branchesOn } from './facts.js'
import type { Operation } from 'seedbed/history'
import { nodeOf } from '../../common/nodes.js'

/** The fields of `Records` that checks read. Another resource may have them, too. */
export type RecordsView = Pick<Records, 'values' | 'locks' | 'changes'>

interface ResourceOwner {
  readonly resource?: Partial<RecordsView>
}

/** Returns the records of a running participant, which may share its node with the coordinator; null for other nodes and other resources. */
export function getRecords({ process }: { readonly process: unknown }): RecordsView | null {
  const own = process as (ResourceOwner & { readonly participant?: ResourceOwner }) | null
  const resource = own?.resource ?? own?.participant?.resource
  return resource?.values && resource.locks && resource.changes ? (resource as RecordsView) : null
}

/** The tolerance for floating-point sums, which depend on the order of addition. */
const MAX_ROUNDING_ERROR = 1e-6

/** The values with which the records of each participant begin. */
class OpeningBalances {
  private readonly byNode = new Map<string, ReadonlyMap<string, number>>()

  /** Copies the records after a node's first start, when nothing can have been committed yet. */
  observe({ id, process }: NodeView<unknown>): void {
    if (process === null || this.byNode.has(id)) return
    this.byNode.set(id, new Map(getRecords({ process })?.values))
  }

  of(node: string): ReadonlyMap<string, number> {
    return this.byNode.get(node) ?? new Map()
  }
}

/** Returns the transaction id of a lock holder. With XA, the holder is `transaction/branch`. */
export function parseTransactionId(name: string): string {
  return name.split('/')[0]
}

/** Returns the transactions of a running coordinator. */
export function getTransactions({ process }: NodeView): ReadonlyMap<string, Transaction> {
  return (process as { transactions?: ReadonlyMap<string, Transaction> } | null)?.transactions ?? new Map()
}

/**
 * Checks that at the end, the records of each participant contain the sum of all committed changes, each counted once,
 * and that no record was ever negative. So the check sees what was done, not only what was decided. Sums begin with the
 * initial values. A heuristic decision counts as the participant made it.
 * @internal
 */
export const recordsAddUp: Check = {
  name: 'records-add-up',
  kind: 'guarantee',
  monitor: (run) => {
    const works = new Map<string, readonly BranchWork<RecordsWork>[]>()
    const opening = new OpeningBalances()
    const committed = new Set<string>()
    /** The outcomes that participants report as their heuristic decisions, by transaction and participant. */
    const heuristicOutcomes = new Map<string, Outcome>()
    const decisions = createDecisionMonitor(run, ({ transaction, outcome }) => {
      if (outcome === 'commit') committed.add(transaction)
      return undefined
    })
    /** Adds the commits that a server has in its state, but did not emit as notes because it crashed. */
    const addKnownCommits = (node: NodeView): void => {
      for (const { transaction, status } of branchesOn(node).values())
        if (status === 'committed') committed.add(transaction)
      for (const { id, outcome } of getTransactions(node).values())
        if (outcome === 'commit') committed.add(id)
    }
    const computeExpectedValues = (node: NodeView): Map<string, number> => {
      const branches = branchesOn(node)
      const sums = new Map(opening.of(node.id))
      for (const [transaction, work] of works) {
        const branch = branches.get(transaction)
        const waits = branch !== undefined && isInDoubt(branch)
        const outcome = committed.has(transaction) && !waits ? 'commit' : 'abort'
        if ((heuristicOutcomes.get(`${transaction} ${node.id}`) ?? outcome) === 'abort') continue
        const { add = {} } = work.find(({ participant }) => participant === node.id)?.work ?? {}
        for (const [name, by] of Object.entries(add)) sums.set(name, (sums.get(name) ?? 0) + by)
      }
      return sums
    }
    return {
      sent(message: MessageView) {
        const body = bodyOf(message)
        if (body?.type === 'requestCommit')
          works.set(body.transaction, body.branches as readonly BranchWork<RecordsWork>[])
        else if (body?.type === 'heuristic')
          heuristicOutcomes.set(
            `${body.transaction} ${message.from}`,
            body.code === 'XA_HEURCOM' ? 'commit' : 'abort',
          )
        return undefined
      },
      noted: (...note) => decisions.noted!(...note),
      changed(node) {
        opening.observe(node)
        decisions.changed!(node)
        for (const [name, value] of getRecords(node)?.values ?? [])
          if (value < 0 && value !== opening.of(node.id).get(name))
            return `${name} of ${node.id} is ${value}, below 0`
        return
      },
      end(end) {
        decisions.end!(end)
        for (const node of run.nodes) addKnownCommits(node)
        for (const node of run.nodes) {
          const values = getRecords(node)?.values
          if (values === undefined) continue
          const sums = computeExpectedValues(node)
          for (const name of new Set([...values.keys(), ...sums.keys()])) {
            const actual = values.get(name) ?? 0
            const expected = sums.get(name) ?? 0
            const initial = opening.of(node.id).get(name)
            if (actual !== expected && !(Math.abs(actual - expected) < MAX_ROUNDING_ERROR))
              return {
                verdict: 'fail',
                message: `${node.id} has ${actual} in ${name}, but the sum of ${initial ? `the initial ${initial} and ` : ''}the committed changes is ${expected}`,
              }
          }
        }
        return { verdict: 'pass' }
      },
    }
  },
}

/**
 * Checks that a branch that has voted yes holds the locks of all records that it has read and changed. After a restart,
 * it needs only those that it will change. Ended and unknown branches must not hold locks.
 * @internal
 */
export const locksAreHeld: Check = {
  name: 'locks-are-held',
  kind: 'conformance',
  monitor: ({ nodes }) => ({
    /** Reads a participant when it sends a message about a transaction. */
    sent(message: MessageView) {
      const body = bodyOf(message)
      return body && findMissingLock(nodeOf(nodes, message.from), body.transaction)
    },
    changed: findLeakedLock,
  }),
}

/** Checks that ended and unknown branches hold no locks. Otherwise their records could never be used again. */
export const locksAreReleased: Check = {
  name: 'locks-are-released',
  kind: 'guarantee',
  monitor: () => ({ changed: findLeakedLock }),
}

/** Returns an error message if a branch that has ended holds a lock. */
function findLeakedLock(node: NodeView): string | undefined {
  const records = getRecords(node)
  if (records === null || records.locks.size === 0) return
  const branches = branchesOn(node)
  for (const [name, holder] of records.locks) {
    const transaction = parseTransactionId(holder)
    const branch = branches.get(transaction)
    if (branch === undefined || !isOpenBranch(branch))
      return `${name} of ${node.id} is locked by transaction ${transaction}, which is ${branch?.status ?? 'not known'} there`
  }
  return
}

/** Returns an error message if a branch in doubt has not locked a record. */
function findMissingLock(node: NodeView, transaction: string): string | undefined {
  const branch = branchesOn(node).get(transaction)
  const records = branch && isInDoubt(branch) ? getRecords(node) : null
  if (records === null || branch!.changes === null) return undefined
  const names = Object.keys({ ...(branch!.result as object | null), ...(branch!.changes as object) })
  const free = names.find((name) => parseTransactionId(records.locks.get(name) ?? '') !== transaction)
  return free && `${node.id} is prepared in transaction ${transaction}, which has not locked ${free}`
}

const isOpenBranch = (branch: Branch): boolean => branch.status === 'working' || isInDoubt(branch)

type RecordsOperation = Operation<readonly BranchWork<RecordsWork>[], ReadResults>

/** The results of reads, by participant and record. After a fault, a response may lack them. */
type ReadResults = Readonly<Record<string, Readonly<Record<string, number>> | null>>

/**
 * Checks that the result of a read is possible: it contains everything that was committed before the request, perhaps
 * changes that were requested before the response, and nothing else. Without faults, the client must get all results.
 * @internal
 */
export const readsSeeCommits: Check = {
  name: 'reads-see-commits',
  kind: 'guarantee',
  monitor: () => {
    const opening = new OpeningBalances()
    return {
      changed: (node) => void opening.observe(node),
      end({ history, faults, steeredFrom }) {
        const operations = history as readonly RecordsOperation[]
        const isFaultFree =
          steeredFrom === undefined && Object.values(faults).every(({ injected }) => injected === 0)
        for (const operation of operations) {
          if (operation.outcome !== 'ok') continue
          for (const { participant, work } of operation.input)
            for (const name of work.read ?? []) {
              const shown = operation.output?.[participant]?.[name]
              if (shown === undefined && !isFaultFree) continue
              const initial = opening.of(participant).get(name) ?? 0
              const [least, most] = computeChangeBounds(operations, operation, participant, name).map(
                (sum) => initial + sum,
              )
              if (
                shown !== undefined &&
                shown >= least - MAX_ROUNDING_ERROR &&
                shown <= most + MAX_ROUNDING_ERROR
              )
                continue
              const fits = least === most ? `${least}` : `${least} to ${most}`
              return {
                verdict: 'fail',
                message: `operation ${operation.id} read ${shown ?? 'nothing'} in ${name} of ${participant}, where it should have read ${fits}`,
              }
            }
        }
        return { verdict: 'pass' }
      },
    }
  },
}

/** Returns the possible sums of the changes to a record when an operation read it. */
function computeChangeBounds(
  operations: readonly RecordsOperation[],
  reader: RecordsOperation,
  participant: string,
  name: string,
): [least: number, most: number] {
  let least = 0
  let most = 0
  for (const { id, input, outcome, invoked, completed } of operations) {
    if (id === reader.id || outcome === 'fail' || invoked > reader.completed!) continue
    const by = input.find((branch) => branch.participant === participant)?.work.add?.[name] ?? 0
    const before = outcome === 'ok' && completed! < reader.invoked
    least += before ? by : Math.min(by, 0)
    most += before ? by : Math.max(by, 0)
  }
  return [least, most]
}

/**
 * Checks that the response to a committed transaction contains the results of all its reads, even after faults. Use it
 * for coordinators that log these results with the decision.
 * @public
 */
export const answersShowReads: Check = {
  name: 'answers-show-reads',
  kind: 'conformance',
  monitor: () => ({
    end({ history }) {
      for (const { id, input, outcome, output } of history as readonly Operation<
        RecordsTransaction,
        Results
      >[]) {
        if (outcome !== 'ok') continue
        const unshown = input.find(({ participant, work }) =>
          work.read?.some((name) => !hasReadResult(output, participant, name)),
        )
        if (unshown === undefined) continue
        const { participant, work } = unshown
        return {
          verdict: 'fail',
          message: `operation ${id} was committed, but its response lacks the result for ${work.read!.join(', ')} at ${participant}`,
        }
      }
      return { verdict: 'pass' }
    },
  }),
}

type RecordsTransaction = readonly BranchWork<RecordsWork>[]

function hasReadResult(output: Results | undefined, participant: string, name: string): boolean {
  return (output?.[participant] as Readonly<Record<string, number>> | null)?.[name] !== undefined
}
