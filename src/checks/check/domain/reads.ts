import type { Operation } from '../../history/operation.js'
import type { Check } from '../check.js'
import { showValue, structureKey } from '../values.js'
import { unknownOperation } from '../model.js'
import {
  domainResult,
  type DomainResult,
  historyCheck,
  type HistoryCheckOptions,
  type Problem,
  wrongAnswers,
} from './history-check.js'

const reads: readonly string[] = ['read', 'get']
const writes: readonly string[] = ['write', 'put', 'delete', 'cas']
const known: readonly string[] = [...reads, ...writes]

type Call = { f: string; key?: unknown; value?: unknown; to?: unknown }

interface Written {
  readonly operation: Operation
  /** A key that identifies the value. */
  readonly value: string
}

/**
 * Finds stale reads: the returned value was overwritten before the read began. For each of them there is a write that began after every
 * write of the returned value had ended, and that ended before the read began. This takes O(n log n), and is weaker than linearizability.
 * Each reported read is an error, independent of the rest of the history.
 *
 * Reads are `{ f: 'read' | 'get', key? }`, writes `{ f: 'write' | 'put', key?, value }`, `{ f: 'delete', key }`, `{ f: 'cas', key?, from,
 * to }` answered `true` or `false`. A key that was never written reads `null`.
 *
 * @example
 * ```ts
 * import { checkStaleReads } from 'seedbed/check'
 * const done = (id, input, output) => ({ id, process: 'c1', input, output, outcome: 'ok', invoked: 2 * id, completed: 2 * id + 1 })
 * const history = [done(0, { f: 'write', value: 1 }), done(1, { f: 'write', value: 2 }), done(2, { f: 'read' }, 1)]
 * checkStaleReads(history).problems[0].description // => 'stale: operation 2 read 1, which operation 1 (write 2) had overwritten'
 * ```
 * @public
 */
export function checkStaleReads(history: readonly Operation[]): DomainResult<'stale'> {
  const keys = new Map<string, { written: Written[]; read: Operation[] }>()
  let observed = false
  for (const operation of history) {
    const { f, key, value, to } = operation.input as Call
    if (!known.includes(f)) throw unknownOperation('no-stale-read', f, known)
    const name = structureKey(key)
    let of = keys.get(name)
    if (of === undefined) keys.set(name, (of = { written: [], read: [] }))
    if (reads.includes(f)) {
      if (operation.outcome !== 'ok') continue
      of.read.push(operation)
      observed = true
    } else if (operation.outcome !== 'fail' && !(f === 'cas' && operation.output === false)) {
      const content = f === 'delete' ? null : f === 'cas' ? to : value
      of.written.push({ operation, value: structureKey(content) })
    }
  }
  const problems = [...keys.values()].flatMap(({ written, read }) => staleAmong(read, written))
  return domainResult(problems, observed)
}

function staleAmong(read: readonly Operation[], written: readonly Written[]): Problem<'stale'>[] {
  /** The end of the last write of each value; never, if that is not known. */
  const settled = new Map<string, number>([[structureKey(null), -Infinity]])
  const ended = (operation: Operation): number =>
    operation.outcome === 'ok' ? operation.completed! : Infinity
  for (const { operation, value } of written)
    settled.set(value, Math.max(settled.get(value) ?? -Infinity, ended(operation)))
  // The write with the latest beginning, among all writes that have ended by a time.
  const inOrder = written
    .map(({ operation }) => operation)
    .filter(({ outcome }) => outcome === 'ok')
    .sort((a, b) => a.completed! - b.completed!)
  const problems: Problem<'stale'>[] = []
  let next = 0
  let latest: Operation | undefined
  for (const operation of [...read].sort((a, b) => a.invoked - b.invoked)) {
    for (; next < inOrder.length && inOrder[next].completed! < operation.invoked; next++)
      if (latest === undefined || inOrder[next].invoked > latest.invoked) latest = inOrder[next]
    const since = settled.get(structureKey(operation.output ?? null))
    if (since === undefined || latest === undefined || latest.invoked <= since) continue
    const { f, value, to } = latest.input as Call
    const by = f === 'delete' ? f : `${f} ${showValue(f === 'cas' ? to : value)}`
    problems.push({
      kind: 'stale',
      operations: [latest, operation],
      description: `stale: operation ${operation.id} read ${showValue(operation.output)}, which operation ${latest.id} (${by}) had overwritten`,
    })
  }
  return problems
}

/**
 * Checks that no client reads a value that was overwritten before the read began; see `checkStaleReads` for the operations. It is fast for
 * long histories, for which `linearizable` may run out of steps.
 *
 * @example
 * ```ts
 * import { noStaleRead } from 'seedbed/check'
 * noStaleRead().name // => 'no-stale-read'
 * ```
 * @public
 */
export function noStaleRead(options: HistoryCheckOptions = {}): Check {
  return historyCheck({ name: 'no-stale-read', judge: checkStaleReads, telling: reads }, options)
}

type ForkRead = Operation<{ f: string }, Record<string, unknown> | readonly Step[]>
type Step = readonly [f: string, key: string | number, value: unknown]

/**
 * Finds long forks, which are allowed under parallel snapshot isolation, but not under snapshot isolation: two reads of the same keys, each
 * of which shows a write that the other does not. Each key must be written at most once; reads are `{ f: 'read' }`, answered `{ key: value,
 * … }` with `null` for a key not written yet, or as Jepsen's workload has it: `[["r", key, value], …]`.
 *
 * @example
 * ```ts
 * checkLongFork(history).verdict
 * ```
 * @public
 */
export function checkLongFork(history: readonly ForkRead[]): DomainResult<'long-fork' | 'wrong-answer'> {
  const wrong = wrongAnswers(history)
  if (wrong.length > 0) return domainResult(wrong, true)
  const groups = new Map<string, { read: ForkRead; shows: Set<string> }[]>()
  for (const read of history) {
    const values = read.outcome === 'ok' ? valuesOf(read) : undefined
    if (values === undefined) continue
    const keys = Object.keys(values).sort()
    const shows = new Set(keys.filter((key) => values[key] !== null && values[key] !== undefined))
    const group = keys.map((key) => `${key.length}:${key}`).join()
    const reads = groups.get(group)
    if (reads) reads.push({ read, shows })
    else groups.set(group, [{ read, shows }])
  }
  const problems: Problem<'long-fork'>[] = []
  for (const reads of groups.values()) {
    // Without a fork, the reads of a group form a chain: a read that shows more writes shows all writes of a read that shows fewer.
    reads.sort((a, b) => a.shows.size - b.shows.size)
    for (let i = 1; i < reads.length; i++) {
      const [less, more] = [reads[i - 1], reads[i]]
      const only = [...less.shows].find((key) => !more.shows.has(key))
      if (only === undefined) continue
      const other = [...more.shows].find((key) => !less.shows.has(key))
      problems.push({
        kind: 'long-fork',
        operations: [less.read, more.read],
        description: `long-fork: operation ${less.read.id} read ${showValue(less.read.output)} and operation ${more.read.id} ${showValue(more.read.output)}: the one saw ${only} written before ${other}, the other ${other} before ${only}`,
      })
    }
  }
  return domainResult(problems, groups.size > 0)
}

/** Returns the values of a read by key; undefined for a write. */
function valuesOf({ input, output }: ForkRead): Record<string, unknown> | undefined {
  if (output === undefined || output === null) return undefined
  if (!Array.isArray(output)) return input.f === 'read' ? (output as Record<string, unknown>) : undefined
  const steps = output as readonly Step[]
  return steps.every(([f]) => f === 'r')
    ? Object.fromEntries(steps.map(([, key, value]) => [key, value]))
    : undefined
}

/**
 * Checks that no two reads see two writes in opposite orders. This is `checkLongFork` for a scenario, with its operation `read` of several
 * keys.
 *
 * @example
 * ```ts
 * import { longFork } from 'seedbed/check'
 * longFork().name // => 'long-fork'
 * ```
 * @public
 */
export function longFork(options: HistoryCheckOptions = {}): Check {
  return historyCheck(
    {
      name: 'long-fork',
      judge: checkLongFork as never,
      telling: ['read'],
      isUsable: (read) => valuesOf(read as ForkRead) !== undefined,
    },
    options,
  )
}
