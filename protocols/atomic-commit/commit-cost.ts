import { run, scenario, type ProcessFactory, type Trace } from 'seedbed'
import { constant } from 'seedbed/network'
import { transactionClient } from './client.js'
import type { BranchWork } from './messages.js'

/** The cost to commit one transaction, without the work. @internal */
export interface CommitCost {
  /** Messages between different servers until the last participant knows the outcome. */
  readonly messages: number
  /** The number of consecutive message delays before the last participant knows the outcome. */
  readonly delays: number
  /** The messages after all participants know the outcome, such as acknowledgements. */
  readonly afterwards: number
  /** Records that were forced to disk. */
  readonly forcedWrites: number
}

/** A transaction without faults, in which all messages take the same time. @internal */
export interface CommitTrial {
  readonly server: ProcessFactory
  readonly servers: number
  readonly branches: readonly BranchWork[]
}

/** The message types that distribute the work. They are not part of the commit's cost. */
const WORK_MESSAGE_TYPES = new Set(['work', 'worked'])

/**
 * Runs one transaction and counts messages and disk writes in its trace, as J. Gray and L. Lamport do ("Consensus on
 * Transaction Commit", 2006, §3.3). Counting begins with the first message after the work. Messages of a node to itself
 * do not count.
 *
 * @example
 * ```ts
 * import { commitCost, Records } from 'seedbed/protocols/atomic-commit'
 * import { twoPhaseCommit } from 'seedbed/protocols/two-phase-commit'
 * const server = twoPhaseCommit({ resource: () => new Records() })
 * const branches = ['n2', 'n3'].map((participant) => ({ participant, work: { add: { a: 1 } } }))
 * const { forcedWrites } = await commitCost({ server, servers: 3, branches })
 * forcedWrites // => 3
 * ```
 * @public
 */
export async function commitCost({ server, servers, branches }: CommitTrial): Promise<CommitCost> {
  const one = scenario({
    name: 'one-transaction',
    servers: { count: servers, process: server },
    clients: {
      count: 1,
      process: transactionClient({ retry: 1_000, timeout: 1_000 }),
      workload: { draw: () => [{ at: 10, input: branches }], probe: () => branches },
    },
    network: { latency: constant(1) },
    duration: 500,
    checks: [],
    defaultChecks: false,
  })
  const { trace } = await run(one, { seed: 1, trace: true })
  return measureCost(trace!)
}

function measureCost(trace: Trace): CommitCost {
  const sent: number[] = []
  let forcedWrites = 0
  let known = 0
  for (const { kind, at, node, peer, payload } of trace) {
    // Writes at the start of servers belong to no transaction.
    if (kind === 'flush' && at > 0) forcedWrites++
    if (kind === 'note' && (payload as { kind: string }).kind === 'learned') known = at
    if (kind !== 'send' || node === peer || isClient(node) || isClient(peer)) continue
    if (!WORK_MESSAGE_TYPES.has((payload as { type: string }).type)) sent.push(at)
  }
  const messages = sent.filter((at) => at < known).length
  return { messages, delays: known - sent[0], afterwards: sent.length - messages, forcedWrites }
}

const isClient = (node: string | undefined): boolean => node?.startsWith('c') === true
