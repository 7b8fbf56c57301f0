import {
  type Check,
  type CheckResult,
  type MessageView,
  type NodeView,
  recordInvariant,
  type RunView,
} from 'seedbed'
import { settles, written } from 'seedbed/protocols/journal'
import { eachEnds } from '../common/settling.js'
import type { ResultsTransaction } from './results.js'
import type { AppendRecord } from './source.js'
import type { Restore, StreamRecord, TaskMessage } from './task.js'
import { guarantee } from '../common/kinds.js'
import { nodeOf } from '../common/nodes.js'

/** Checks that readers of committed results see each record once. @public */
export const resultsAppearOnce: Check = guarantee(
  recordInvariant('results-appear-once', (run) => {
    const output = written<ResultsTransaction>(run, 'results')
    const known = new Map<string, string>()
    return (node) => {
      const { entries, anew } = output.of(node)
      if (anew) known.clear()
      for (const { transaction, results } of entries)
        for (const { id } of results) {
          const first = known.get(id)
          if (first !== undefined)
            return `the result of ${id} was committed twice: in the transactions ${first} and ${transaction}`
          known.set(id, transaction)
        }
      return undefined
    }
  }),
)

/** Checks that the counts of each key are 1, 2, 3 and so on. Otherwise the recovered state lacks a record, or contains one twice. @internal */
export const countsAreCorrect: Check = guarantee(
  recordInvariant('counts-are-correct', (run) => {
    const output = written<ResultsTransaction>(run, 'results')
    const counts = new Map<string, number>()
    return (node) => {
      const { entries, anew } = output.of(node)
      if (anew) counts.clear()
      for (const { id, key, count } of entries.flatMap(({ results }) => results)) {
        const expected = (counts.get(key) ?? 0) + 1
        if (count !== expected)
          return `${id} is result ${expected} with the key ${key}, but its count is ${count}`
        counts.set(key, count)
      }
      return undefined
    }
  }),
)

/** Checks that the results of each source follow its log, without a gap. @internal */
export const resultsKeepOrder: Check = guarantee(
  recordInvariant('results-keep-order', (run) => {
    const output = written<ResultsTransaction>(run, 'results')
    /** By source: the number of its results. */
    const positions = new Map<string, number>()
    return (node) => {
      const { entries, anew } = output.of(node)
      if (anew) positions.clear()
      for (const { id } of entries.flatMap(({ results }) => results)) {
        const source = run.nodes.find(
          (one) => one.readDisk<StreamRecord>('input')[positions.get(one.id) ?? 0]?.id === id,
        )
        if (source === undefined)
          return `the result of ${id} was committed, but it is not the next record of any source`
        positions.set(source.id, (positions.get(source.id) ?? 0) + 1)
      }
      return undefined
    }
  }),
)

/**
 * Checks that each record in a source gets a committed result in the end.
 *
 * @param within - the longest time after the faults, ms
 * @internal
 */
export const recordsGetResults = (within: number): Check =>
  guarantee(
    eachEnds('records-get-results', { within }, function* (nodes) {
      const read = <E>(file: string): readonly E[] =>
        nodes.flatMap((node: NodeView) => node.readDisk<E>(file))
      const known = new Set(
        read<ResultsTransaction>('results').flatMap(({ results }) => results.map(({ id }) => id)),
      )
      for (const { id } of read<StreamRecord>('input'))
        if (!known.has(id)) yield [id, `${id} had no committed result`]
    }),
  )

/** The windows and the watermarks of a scenario. Times in ms. @internal */
export interface EventTime {
  readonly size: number
  readonly outOfOrderness: number
}

/** Returns the number of records in each committed window. */
const committedWindows = (nodes: RunView['nodes']): ReadonlyMap<number, number> =>
  new Map(
    nodes
      .flatMap((node) => node.readDisk<ResultsTransaction>('results').flatMap(({ results }) => results))
      .map(({ key, count }) => [Number(key), count]),
  )

/**
 * Checks that each window contains its punctual records: those that are at most `outOfOrderness` older than an earlier one of their source.
 * Records of a source that was idle before are not judged, because the others have not waited for it. No watermark may make a
 * punctual record late.
 * @internal
 */
export const punctualRecordsCount = ({ size, outOfOrderness }: EventTime): Check => ({
  name: 'punctual-records-count',
  kind: 'guarantee',
  monitor({ nodes }) {
    /** By source: the number of records until it was idle for the first time. */
    const judged = new Map<string, number>()
    const recordsOf = (id: string): readonly StreamRecord[] =>
      nodeOf(nodes, id).readDisk<StreamRecord>('input')
    return {
      sent({ from, body }: MessageView<TaskMessage>) {
        if (body?.type !== 'element' || body.element.type !== 'watermark') return undefined
        const { time, isIdle } = body.element
        const records = recordsOf(from)
        if (isIdle && !judged.has(from)) judged.set(from, records.length)
        const lowest = records.reduce((latest, record) => Math.max(latest, record.time!), 0) - outOfOrderness
        return time >= lowest
          ? `${from} has sent the watermark ${time}, although a record of ${lowest} ms would still be punctual`
          : undefined
      },
      end(): CheckResult {
        const punctual = new Map<number, number>()
        for (const { id } of nodes) {
          let latest = 0
          for (const { time } of recordsOf(id).slice(0, judged.get(id))) {
            const window = Math.floor(time! / size)
            if (time! >= latest - outOfOrderness) punctual.set(window, (punctual.get(window) ?? 0) + 1)
            latest = Math.max(latest, time!)
          }
        }
        for (const [window, count] of committedWindows(nodes)) {
          const least = punctual.get(window) ?? 0
          if (count >= least) continue
          const message = `the window from ${window * size} ms has ${count} records, but ${least} were punctual`
          return { verdict: 'fail', message }
        }
        return { verdict: 'pass' }
      },
    }
  },
})

/**
 * Checks that each window gets a result when records are late enough to end it.
 *
 * @param within - the longest time after the faults, ms
 * @internal
 */
export function windowsEnd({ size, outOfOrderness }: EventTime, within: number): Check {
  const without = (late: ReadonlySet<string>): Check =>
    settles('windows-end', { within }, (nodes) => {
      const records = nodes.flatMap((node) => node.readDisk<StreamRecord>('input'))
      const known = committedWindows(nodes)
      const end = Math.max(0, ...records.map(({ time }) => time!)) - outOfOrderness
      const open = records
        .filter(({ id }) => !late.has(id))
        .map(({ time }) => Math.floor(time! / size))
        .find((window) => (window + 1) * size <= end && !known.has(window))
      return open === undefined ? undefined : `the window from ${open * size} ms had no result`
    })
  return guarantee({
    ...without(new Set()),
    monitor(run) {
      /** The records that arrived after a watermark beyond their window. A window with only such records has no result. */
      const late = new Set<string>()
      let watermark = -Infinity
      return {
        ...without(late).monitor(run),
        received({ body }: MessageView<TaskMessage>) {
          if (body?.type !== 'element') return undefined
          const { element } = body
          if (element.type === 'watermark') watermark = Math.max(watermark, element.time)
          if (element.type !== 'record' || element.record.time === undefined) return undefined
          const lastTime = (Math.floor(element.record.time / size) + 1) * size - 1
          if (lastTime <= watermark) late.add(element.record.id)
          return undefined
        },
      }
    },
  })
}

/**
 * Checks that a source does not hold up windows or give them up too soon. Its watermark follows its latest record, and it is idle only after
 * `idleTimeout` without a record.
 * @internal
 */
export const watermarksFollowRecords = ({ outOfOrderness }: EventTime, idleTimeout: number): Check => ({
  name: 'watermarks-follow-records',
  kind: 'conformance',
  monitor({ nodes }) {
    /** By source: its clock when the last record arrived, ms. */
    const arrived = new Map<string, number>()
    /** By source and attempt: the latest time of a record that it has sent, and its clock when it was last active, ms. */
    const sources = new Map<string, { latest: number; active: number }>()
    return {
      received({ to, body }: MessageView<Restore | AppendRecord | null | undefined>) {
        if (body?.type === 'append') arrived.set(to, nodeOf(nodes, to).monotonic!())
        if (body?.type !== 'restore' || sources.has(`${to} ${body.attempt}`)) return undefined
        const read = nodeOf(nodes, to).readDisk<StreamRecord>('input').slice(0, Number(body.state))
        sources.set(`${to} ${body.attempt}`, {
          latest: Math.max(0, ...read.map(({ time }) => time!)),
          active: nodeOf(nodes, to).monotonic!(),
        })
        return undefined
      },
      sent({ from, body }: MessageView<TaskMessage | null | undefined>) {
        const source = body?.type === 'element' ? sources.get(`${from} ${body.attempt}`) : undefined
        if (body?.type !== 'element' || source === undefined) return undefined
        const { element } = body
        if (element.type === 'record') {
          source.latest = Math.max(source.latest, element.record.time ?? 0)
          source.active = Math.max(source.active, arrived.get(from) ?? 0)
        }
        if (element.type !== 'watermark') return undefined
        if (element.time < source.latest - outOfOrderness - 1)
          return `${from} has sent the watermark ${element.time} after a record of ${source.latest} ms`
        const quiet = Math.round(nodeOf(nodes, from).monotonic!() - source.active)
        // The speed of a clock may change while its timer runs.
        return element.isIdle && quiet < idleTimeout / 2
          ? `${from} is idle only ${quiet} ms after its last record`
          : undefined
      },
    }
  },
})
