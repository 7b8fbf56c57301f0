import type { DataStatement } from '../../../hosting/server/index.js'
import { meet } from '../judge/schedules.js'
import type { HttpRequest } from '../../requests/index.js'
import { tablesOf } from '../set-up.js'
import { changesBetween, sentBetween } from '../trials/changes.js'
import { type Service, sleep, type Snapshot } from '../trials/service.js'
import { SHORT, type Visit } from '../walk.js'
import { DUE, skipTo, Stage } from './stage.js'
import { type Sent, shapeOf } from './threads.js'
import { isIn } from './work-experiment.js'

/** A job, a timer or another piece of work in the background that was seen to change something. */
export interface Work {
  /** Equal for work with the same writes. */
  readonly key: string
  readonly node: string
  /** The shapes of its first statement outside the scripts of a queue, and of the first on a table that requests use. */
  readonly first: string
  readonly entry: string | undefined
  /** Whether another program sends its first statement too. */
  readonly hasReplica: boolean
  /** The tables that requests use too: all of them, and those that it writes. */
  readonly tables: readonly string[]
  readonly writes: readonly string[]
  /** The tables that name it. */
  readonly subject: readonly string[]
  readonly queue: readonly string[]
  /** The number of its writes. It grows with the number of rows that are due. */
  readonly size: number
  /** A time that is longer than any between two of its statements, ms. */
  readonly patience: number
}

/** A script that writes more than three kinds of keys at once keeps the books of a queue, as those of BullMQ do. */
const isOfQueue = ({ text, writes }: DataStatement): boolean => text.startsWith('EVAL') && writes.length > 3

/** Returns the tables whose rows requests read or change. Requests only add rows to a queue. */
export function usedTables(visits: readonly Visit[]): string[] {
  const used = visits.flatMap(({ outcome: { steps, changes } }) => {
    const changed = changes.filter(({ change }) => change !== 'added').map(({ table }) => table)
    return steps
      .filter((step) => !isOfQueue(step))
      .flatMap(({ reads, writes }) => [
        ...reads.filter((table) => !writes.includes(table)),
        ...writes.filter((table) => changed.includes(table)),
      ])
  })
  return [...new Set(used)]
}

/** Sends the requests, lets the time pass, and returns the work that the programs do after the last request. */
export async function observe(
  service: Service,
  base: Snapshot,
  plan: { readonly setUp: readonly HttpRequest[]; readonly starter: number; readonly wait: number },
  used: readonly string[],
): Promise<Work[]> {
  const stage = await Stage.begin(service, base, plan, [])
  const { threads } = stage
  await stage.send(0, plan.wait === 0 ? plan.starter : undefined)
  if (plan.wait > 0) await sleep(2000)
  const tables = await service.tables()
  const sent = await service.sent()
  const begin = Date.now()
  await (plan.wait === 0 ? stage.send(plan.starter) : skipTo(service, plan.wait))
  await sleep(DUE)
  threads.end()
  const changed = changesBetween(tables, await service.tables()).map(({ table }) => table)
  const hasSent = sentBetween(sent, await service.sent()).length > 0
  const all = [...threads.seen]
    .map(({ node, statements }) => ({
      node,
      statements: statements.filter((one) => one.at >= begin && tablesOf([one]).length > 0),
    }))
    .filter(({ statements }) => statements.length > 0)
  const works = new Map<string, Work>()
  for (const { node, statements } of all) {
    if (!hasSent && !statements.some(({ writes }) => meet(writes, changed))) continue
    const first = firstOf(statements)
    if (first === undefined) continue
    const hasReplica = all.some((other) => other.node !== node && firstOf(other.statements) === first)
    const work = { ...workOf(statements, used), node, first, hasReplica }
    if (!works.has(work.key)) works.set(work.key, work)
  }
  // A replica that has found nothing to do is no other work.
  return [...works.values()].filter(
    ({ first, size }, _, others) =>
      size > 0 || !others.some((other) => other.first === first && other.size > 0),
  )
}

function firstOf(statements: readonly DataStatement[]): string | undefined {
  const first = statements.find((one) => !isOfQueue(one))
  return first && shapeOf(first)
}

function workOf(
  statements: readonly Sent[],
  used: readonly string[],
): Omit<Work, 'node' | 'first' | 'hasReplica'> {
  const prefixes = tablesOf(statements.filter(isOfQueue)).map((key) => key.replace(/:[^:]*$/, ':'))
  const isUsed = (table: string): boolean => meet([table], used) && !isIn(prefixes, table)
  const own = statements.filter((one) => !isOfQueue(one))
  const entry = own.find((one) => tablesOf([one]).some(isUsed))
  const queue = [
    ...new Set([
      ...prefixes,
      ...tablesOf(statements.slice(0, 1)).filter((table) => !isUsed(table) && !isIn(prefixes, table)),
    ]),
  ]
  const writing = own.filter(({ writes }) => writes.length > 0)
  const written = [...new Set(writing.flatMap(({ writes }) => writes))].sort()
  const tables = tablesOf(own).filter(isUsed).sort()
  const writes = written.filter(isUsed)
  const active = statements.slice(0, statements.indexOf(writing.at(-1)!) + 1)
  const gaps = active.slice(1).map(({ at }, i) => at - active[i].at)
  return {
    key: [entry && shapeOf(entry), ...[...new Set(writing.map(shapeOf))].sort()].join('\n'),
    entry: entry && shapeOf(entry),
    tables,
    writes,
    subject: [writes, tables, written].find(({ length }) => length > 0) ?? queue,
    queue,
    size: writing.length,
    patience: Math.ceil(Math.max(0, ...gaps)) + SHORT,
  }
}
