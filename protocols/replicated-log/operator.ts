/** A workload in which an operator changes the members and transfers the leadership. */
import type { NodeId, RandomStream, ScenarioOptions, Workload } from 'seedbed'
import { InputError, invalidArgument } from '../../src/engine/input/index.js'

/** How an operator works with the servers of a ready protocol. */
export interface Operator {
  /** Draws a command that the servers' options allow. */
  readonly drawCommand: (random: RandomStream, servers: readonly NodeId[]) => unknown
  /** Returns a scenario whose clients can send the commands, and whose faults respect changing members. */
  readonly prepare: (parts: ScenarioOptions) => ScenarioOptions
}

/** The average numbers of commands in a run. Few commands finish undisturbed, and many overlap. */
const COMMAND_COUNTS = [4, 12, 36]

/**
 * Adds the commands of an operator to a workload, for the servers of `raft` or `multiPaxos`. At random times, the clients then also change
 * the members and transfer the leadership, as far as the servers' options allow. Checks of data skip these commands.
 *
 * @throws InputError in a scenario with other servers
 *
 * @example
 * ```ts
 * import { kvWorkload } from 'seedbed'
 * import { withOperator } from 'seedbed/protocols/replicated-log'
 * const workload = withOperator(kvWorkload())
 * ```
 * @public
 */
export function withOperator(workload: Workload): Workload {
  if (typeof workload?.draw !== 'function')
    throw invalidArgument('withOperator', 'the argument', 'a workload, such as kvWorkload()', workload)
  const fit = (parts: ScenarioOptions): ScenarioOptions => {
    const { operator } = parts.servers.process as { readonly operator?: Operator }
    // A variant with other servers keeps the commands of the ready ones.
    if (operator === undefined && parts.clients!.workload !== unfitted) return parts
    if (operator === undefined)
      throw new InputError(
        'withOperator',
        'needs the servers of raft() or multiPaxos(). For other servers, add their commands to your own workload.',
      )
    const prepared = operator.prepare(parts)
    const draw = addCommands(workload, operator, parts)
    return { ...prepared, clients: { ...prepared.clients!, workload: { ...unfitted, draw } } }
  }
  const unfitted: Workload = { ...workload, fit }
  return unfitted
}

function addCommands(workload: Workload, operator: Operator, parts: ScenarioOptions): Workload['draw'] {
  const { count, names = Array.from({ length: count }, (_, i) => `n${i + 1}`) } = parts.servers
  const draw: Workload['draw'] = (site) => {
    const { random, duration } = site
    const operations = [...workload.draw(site)]
    for (let left = Math.ceil(random.pick(COMMAND_COUNTS) / parts.clients!.count); left > 0; left--)
      operations.push({
        at: Math.floor(duration * random.next()),
        input: operator.drawCommand(random, names),
      })
    return operations.sort((a, b) => a.at - b.at)
  }
  // Keep the workload's requests after the faults, but not its lazy schedule, which lacks the commands.
  return Object.assign(draw, (workload as { readonly draw: object }).draw, { timetable: undefined })
}
