/** Draws operations as bars from their request to their response, with a valid order or the conflict. */
import type { Counterexample, LinearizabilityResult } from '../../../checks/check/linearizability/index.js'
import type { Operation } from '../../../checks/history/index.js'
import { escapeHtml } from '../html/escape.js'

interface Bar {
  readonly client: string
  readonly text: string
  /** The grid column in which the bar starts. Each request, response and linearization point has its own column. */
  readonly from: number
  to?: number
  /** The operation's linearization point: its grid column, and its position in the valid order. */
  point?: { readonly column: number; readonly number: number }
  readonly isInConflict: boolean
}

export interface HistoryLayout {
  readonly bars: readonly Bar[]
  readonly columns: number
  /** The number of operations that are left out. */
  readonly more: number
}

/** The maximum numbers of operations to draw: the most recent ones of a valid history, and those of a counterexample. */
const MAX_OPERATIONS = { last: 6, inConflict: 12 }

/** The evidence from the linearizability checker: a valid order for each key, or a counterexample. */
interface CheckerEvidence {
  readonly orders?: readonly (readonly Operation[])[] | undefined
  readonly counterexample?: Counterexample | undefined
}

export const getCheckerEvidence = (result: LinearizabilityResult | undefined): CheckerEvidence =>
  result?.verdict === 'ok'
    ? { orders: result.partitions.map((partition) => partition.order()) }
    : { counterexample: result?.counterexample }

export function layOutHistory(
  all: readonly Operation[],
  { orders = [], counterexample }: CheckerEvidence,
  textOf: (operation: Operation) => string,
): HistoryLayout {
  const conflict = new Set(counterexample?.operations.slice(-MAX_OPERATIONS.inConflict).map(({ id }) => id))
  const shown =
    conflict.size > 0 && all.length > MAX_OPERATIONS.last
      ? all.filter(({ id }) => conflict.has(id))
      : all.slice(-MAX_OPERATIONS.last)
  const hasEnded = ({ outcome }: Operation): boolean => outcome === 'ok' || outcome === 'fail'
  const events = [
    ...shown.map((operation) => ({ at: operation.invoked, operation })),
    ...shown.filter(hasEnded).map((operation) => ({ at: operation.completed!, operation })),
  ].sort((a, b) => a.at - b.at)
  const waiting = orders.map((order) => order.filter(({ id }) => shown.some((one) => one.id === id)))
  const bars = new Map<number, Bar>()
  let column = 0
  let number = 0
  for (const { operation } of events) {
    const { id, process } = operation
    const bar = bars.get(id)
    if (bar === undefined) {
      const client = String(process).replace(/\.\d+$/, '')
      bars.set(id, { client, text: textOf(operation), from: ++column, isInConflict: conflict.has(id) })
      continue
    }
    // Place the linearization point just before the response, after any unplaced points that precede it in the order.
    for (const order of waiting)
      for (const one of order.splice(0, order.findIndex((other) => other.id === id) + 1))
        bars.get(one.id)!.point = { column: ++column, number: ++number }
    bar.to = ++column
  }
  return { bars: [...bars.values()], columns: column + 1, more: all.length - shown.length }
}

export function renderHistoryView({ bars, columns, more }: HistoryLayout): { hint: string; body: string } {
  const clients = [...new Set(bars.map(({ client }) => client))].sort()
  // A client needs a second lane if it abandoned an operation, which then overlaps its later ones.
  const lanes: Bar[][] = []
  for (const client of clients)
    for (const bar of bars.filter((one) => one.client === client)) {
      const isFree = (lane: Bar[]): boolean =>
        lane[0].client === client && (lane.at(-1)!.to ?? Infinity) < bar.from
      if (!lanes.find(isFree)?.push(bar)) lanes.push([bar])
    }
  const cells = lanes.flatMap((lane, row) => {
    const at = (from: number, to = from): string => `style="grid-area:${row + 1}/${from + 1}/auto/${to + 2}"`
    return [
      `<b class="client" ${at(0)}>${escapeHtml(lane[0].client)}</b>`,
      ...lane.flatMap(({ text, from, to, point, isInConflict }) => [
        `<span class="operation${to ? '' : ' open'}${isInConflict ? ' conflict' : ''}" ${at(from, to ?? columns)}>${isInConflict ? '✕ ' : ''}${escapeHtml(text)}</span>`,
        point ? `<i class="point" ${at(point.column)}>${point.number}</i>` : '',
      ]),
    ]
  })
  const ordered = bars.filter(({ point }) => point).sort((a, b) => a.point!.number - b.point!.number)
  const verdict = bars.some(({ isInConflict }) => isInConflict)
    ? '<p class="conflict">No order of the operations with ✕ explains their answers.</p>'
    : ordered.length < 2
      ? ''
      : `<p>A valid order: ${ordered.map(({ text, point }) => `<span class="item"><i class="point">${point!.number}</i> ${escapeHtml(text)}</span>`).join(' ')}</p>`
  return {
    hint: `A bar lasts from request to answer${more > 0 ? `; ${more} more are left out` : ''}.`,
    body: `<div class="bars" style="grid-template-columns:auto repeat(${columns},minmax(min-content,auto))">${cells.join('')}</div>${verdict}`,
  }
}
