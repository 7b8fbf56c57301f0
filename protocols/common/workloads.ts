import type { Check, RunEnd, Workload } from 'seedbed'
import { PASS } from 'seedbed/check'
import type { OperatorCommand } from 'seedbed/protocols/raft'
import type { BranchWork, RecordsWork } from 'seedbed/protocols/atomic-commit'

/** The commands of operators. Multi-Paxos uses the same one to change its members. */
const operatorCommands: readonly unknown[] = [
  'transferLeadership',
  'changeMembership',
] satisfies OperatorCommand['f'][]

/** Returns a check of some operations. It ignores all others. */
export function restrictedTo(check: Check, counts: (input: unknown) => boolean): Check {
  return {
    ...check,
    monitor: (run) => {
      const monitor = check.monitor(run)
      const some = (end: RunEnd): RunEnd => ({
        ...end,
        history: end.history.filter(({ input }) => counts(input)),
      })
      return { ...monitor, end: (end) => monitor.end?.(some(end)) ?? PASS }
    },
  }
}

/** Returns a check that ignores the operations of operators. */
export const withoutOperator = (check: Check): Check =>
  restrictedTo(check, (input) => !operatorCommands.includes((input as { f?: unknown } | null)?.f))

/** Returns the workload with one client as the operator, which sends a command at regular intervals. */
export function operated<Command>(
  workload: Workload,
  operator: {
    readonly client: string
    readonly every: readonly [min: number, max: number]
    readonly command: (random: Parameters<Workload['draw']>[0]['random']) => Command
  },
): Workload {
  const { client, every, command } = operator
  return {
    ...workload,
    draw(site) {
      if (site.client !== client) return workload.draw(site)
      const { random, duration } = site
      const commands: { at: number; input: Command }[] = []
      for (let at = random.between(...every); at < duration; at += random.between(...every))
        commands.push({ at: Math.round(at), input: command(random) })
      return commands
    },
  }
}

/** The numbers of participants, of records for each, and of transactions for each client. */
interface Transfers {
  /** The number of the first participant's node. */
  readonly first?: number
  readonly participants: number
  readonly records: number
  readonly operations: number
}

/**
 * Returns a workload of transactions with several participants. Most change records of two or more; some use missing
 * records, and some only read.
 */
export function transfers({ first = 2, participants, records, operations }: Transfers): Workload {
  const names = Array.from({ length: participants }, (_, i) => `n${i + first}`)
  return {
    draw: ({ random, duration }) =>
      Array.from({ length: operations }, () => Math.round(duration * random.next()))
        .sort((a, b) => a - b)
        .map((at) => {
          const chosen = random.shuffle(names).slice(0, random.int(Math.min(2, participants), participants))
          const input: BranchWork<RecordsWork>[] = chosen.map((participant) => {
            const record = `r${random.int(1, records)}`
            if (random.chance(0.15)) return { participant, work: { read: [record] } }
            const by = random.chance(0.1) ? -1_000 : random.int(1, 5)
            return { participant, work: { add: { [record]: by } } }
          })
          return { at, input }
        }),
    probe: () => names.map((participant) => ({ participant, work: { add: { probe: 1 } } })),
  }
}
