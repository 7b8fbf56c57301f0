import type { Check, CheckResult, Disk, NodeView } from 'seedbed'
import type { Operation } from 'seedbed/history'
import type { Json } from 'seedbed/protocols/state-machines'
import { structureKey } from 'seedbed/check'
import { eachEnds } from '../common/settling.js'

/** Options of `settles`. @public */
export interface SettlesOptions {
  /** How long it may take until everything has ended, ms of virtual time after the faults. */
  readonly within: number
}

/**
 * Makes a liveness check: after the faults, and without new requests, everything under way must end. The check judges
 * the end of the fair phase, and is undecided without one. While clients still send requests, it fails only if `unsettled` has
 * returned the same clause at least `within` ms earlier, and is undecided otherwise.
 *
 * @param name - in kebab case
 * @param unsettled - returns a clause about something that is still under way on these nodes, or undefined
 *
 * @example
 * ```ts
 * import { settles } from 'seedbed/protocols/journal'
 * const idle = settles('idle', { within: 2_000 }, (nodes) => nodes.find(({ process }) => process.busy)?.id)
 * idle.fairPhase // => 2000
 * ```
 * @public
 */
export function settles(
  name: string,
  { within }: SettlesOptions,
  unsettled: (nodes: readonly NodeView[]) => string | undefined,
): Check {
  return eachEnds(name, { within, listsFirstOnly: true }, (nodes) => {
    const clause = unsettled(nodes)
    return clause === undefined ? [] : [[clause, clause]]
  })
}

/** A change that a server must make for an operation. @internal */
export interface AskedChange {
  readonly node: string
  readonly change: Json
}

/** Options of `doneAsAsked`. @public */
export interface DoneAsAskedOptions<I, O> {
  /** Returns the changes of an operation; none if it only reads. */
  readonly asked: (input: I) => readonly AskedChange[]
  /** Returns whether this answer means that all changes were made. Any other answer means that none was. */
  readonly succeeded: (output: O) => boolean
  /** Returns the changes that are in effect according to the disk of a node. */
  readonly done: (node: NodeView) => Iterable<Json>
}

/**
 * Makes a check that compares the changes on the servers with the requests of clients. Each change of a successful
 * operation must be in effect once. A change of an operation with an unknown outcome may be in effect. There must be no
 * other changes. The check reads operations and disks, so it finds a request that was carried out twice under two
 * names, with other values, or only in part.
 *
 * @example
 * ```ts
 * import { doneAsAsked } from 'seedbed/protocols/journal'
 * const check = doneAsAsked('paid-as-asked', {
 *   asked: (amount: number) => [{ node: 'n1', change: amount }],
 *   succeeded: (output) => output === 'paid',
 *   done: (node) => node.readDisk<number>('payments'),
 * })
 * check.name // => 'paid-as-asked'
 * ```
 * @public
 */
export function doneAsAsked<I, O>(name: string, options: DoneAsAskedOptions<I, O>): Check {
  return {
    name,
    needsClients: true,
    monitor: ({ nodes }) => ({
      end({ history, recovery }): CheckResult {
        const changes = new Map<string, Tally>()
        for (const operation of history as readonly Operation<I, O>[]) countAsked(changes, operation, options)
        for (const node of nodes)
          if (node.role === 'server')
            for (const change of options.done(node)) tallyOf(changes, node.id, change).done++
        // Without a fair phase, or without a quorum in it, a successful operation may still be under way.
        const settled = recovery !== undefined && recovery.core.length > 0
        for (const tally of changes.values()) {
          const wrong = difference(tally, settled)
          if (wrong === undefined) continue
          const { node, change, operations } = tally
          return {
            verdict: 'fail',
            message: `${node}: the change ${JSON.stringify(change)} ${wrong}`,
            details: { operations },
          }
        }
        return { verdict: 'pass' }
      },
    }),
  }
}

/** How often a change was requested, and how often it was made. */
interface Tally {
  readonly node: string
  readonly change: Json
  /** The number of successful operations with this change. */
  certain: number
  /** The number of operations with an unknown outcome. */
  possible: number
  done: number
  readonly operations: Operation[]
}

function tallyOf(changes: Map<string, Tally>, node: string, change: Json): Tally {
  const key = structureKey([node, change])
  let tally = changes.get(key)
  if (tally === undefined)
    changes.set(key, (tally = { node, change, certain: 0, possible: 0, done: 0, operations: [] }))
  return tally
}

function countAsked<I, O>(
  changes: Map<string, Tally>,
  operation: Operation<I, O>,
  { asked, succeeded }: DoneAsAskedOptions<I, O>,
): void {
  const { outcome, input, output } = operation
  if (outcome === 'fail' || (outcome === 'ok' && !succeeded(output as O))) return
  for (const { node, change } of asked(input)) {
    const tally = tallyOf(changes, node, change)
    if (outcome === 'ok') tally.certain++
    else tally.possible++
    tally.operations.push(operation)
  }
}

function difference({ certain, possible, done }: Tally, settled: boolean): string | undefined {
  const most = certain + possible
  if (done > most) return `was made ${times(done)}, and clients asked for it ${times(most)} at most`
  if (settled && done < certain)
    return `was made ${times(done)}, and operations with it succeeded ${times(certain)}`
  return undefined
}

function times(count: number): string {
  return count === 1 ? 'once' : `${count} times`
}

const FILE = 'starts'

/**
 * Returns the number of this start of the process, from 1. The number is on disk before the function returns, so it is
 * unique.
 *
 * @example
 * ```ts
 * import { countStart } from 'seedbed/protocols/journal'
 * const disk = { recover: () => [2], replace() {}, flush() {} }
 * countStart(disk) // => 3
 * ```
 * @public
 */
export function countStart(disk: Pick<Disk, 'recover' | 'replace' | 'flush'>): number {
  const [before = 0] = disk.recover<number>(FILE)
  disk.replace(FILE, [before + 1])
  disk.flush()
  return before + 1
}
