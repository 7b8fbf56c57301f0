/** Gives coordinates to the lanes, rows and arrows of a figure. Time runs down, and each row gets only the room that it needs. */
import { groupBy } from '../values.js'
import type { Arrow, Figure, Line, Row } from './figure.js'
import { LINE_HEIGHT, measure, type Point, type Segment, VerticalIndex, wrap } from './geometry.js'

/** The width of the column of times, and the height of the title and the names of the lanes. All lengths are in px. */
export const GUTTER = 64
export const TOP = 92
const MAX_BOX_WIDTH = 190
const BOX_PADDING = 14
export const MIN_LANE_GAP = 112
/** A figure with few lanes is spread to this width, by at most `MAX_SPREAD` between two lanes. */
const WIDTH = { least: 560, spread: 900 }
const MAX_SPREAD = 120
/** The least vertical distance between the two ends of an arrow. */
const MIN_DROP = 28

export interface Place {
  /** Where messages arrive. */
  readonly y: number
  /** Where the box begins and ends. */
  readonly top: number
  readonly bottom: number
  /** Where messages leave. */
  readonly out: number
  readonly width: number
  readonly lines: readonly Line[]
}

export interface Frame {
  readonly x: (node: string) => number
  readonly width: number
  readonly bottom: number
  readonly places: ReadonlyMap<Row, Place>
  readonly routes: ReadonlyMap<Arrow, readonly Segment[]>
}

/** Returns the position of each lane. Two lanes are far enough apart for the labels of the arrows between them. */
export function placeLanes({ lanes, arrows }: Figure): Pick<Frame, 'x' | 'width'> {
  const indexes = new Map(lanes.map(({ id }, i) => [id, i]))
  const gaps = lanes.slice(1).map(() => MIN_LANE_GAP)
  const spans = arrows
    .flatMap(({ from, to, text, end }) => {
      const [left, right] = [indexes.get(from)!, indexes.get(to)!].sort((a, b) => a - b)
      return end ? { left, right, width: measure(text) + 40 } : []
    })
    .sort((a, b) => a.right - a.left - (b.right - b.left))
  const sum = (left: number, right: number): number => gaps.slice(left, right).reduce((a, b) => a + b, 0)
  for (const { left, right, width } of spans) {
    const missing = Math.max(0, width - sum(left, right))
    for (let i = left; i < right; i++) gaps[i] += missing / (right - left)
  }
  const spare = (WIDTH.spread - GUTTER - MAX_BOX_WIDTH - sum(0, gaps.length)) / Math.max(1, gaps.length)
  const spread = Math.max(0, Math.min(MAX_SPREAD, spare))
  const xs = lanes.map((_, i) => Math.round(GUTTER + MAX_BOX_WIDTH / 2 + sum(0, i) + spread * i))
  return {
    x: (node) => xs[indexes.get(node)!],
    width: Math.max(WIDTH.least, (xs.at(-1) ?? 0) + MAX_BOX_WIDTH / 2 + 12),
  }
}

/** @param extra - the additional height of rows whose labels need it */
export function placeRows(
  { rows, arrows }: Figure,
  { x, width }: Pick<Frame, 'x' | 'width'>,
  extra: ReadonlyMap<Row | undefined, number>,
): Frame {
  const arriving = groupBy(arrows, ({ end }) => end)
  const places = new Map<Row, Place>()
  /** The last row with a box, and the height from which there is room again, by lane. Banners have no lane. */
  const lastBoxes = new Map<string | undefined, Row>()
  const free = new Map<string | undefined, number>()
  /** A box must not touch a neighbour. Nor may it seem to precede an earlier one, which would change the order of operations. */
  const clearBoxes = ({ node, event }: Row, own: number, isArrival: boolean): number[] =>
    [...lastBoxes.values()].map((other) => {
      const place = places.get(other)!
      const isApart = node && other.node && Math.abs(x(node) - x(other.node)) > (own + place.width) / 2 + 4
      if (!isApart || (!isArrival && other.event.at < event.at)) return place.bottom + 6
      return other.event.at + 1 < event.at ? place.y + LINE_HEIGHT : 0
    })
  /** An arrow must pass below the boxes of the lanes between that begin before it does. */
  const passBoxes = ({ from, to, start }: Arrow): number[] =>
    [...lastBoxes].map(([node, other]) => {
      const { top, bottom } = places.get(other)!
      const isBetween = node !== undefined && (x(node) - x(from)) * (x(node) - x(to)) < 0
      return isBetween && top - 8 < (places.get(start!)?.out ?? TOP) ? bottom + 12 : 0
    })
  const findTop = (row: Row, own: number, y: number): number => {
    const [arrow] = arriving.get(row) ?? []
    const lane = row.node === undefined ? Math.max(y + 12, ...free.values()) : (free.get(row.node) ?? 0)
    const least = Math.max(
      lane,
      free.get(undefined) ?? 0,
      ...(own > 0 ? clearBoxes(row, own, arrow !== undefined) : []),
    )
    if (arrow === undefined) return Math.max(least, y + (row.event.kind === 'invoke' ? 0 : 10))
    const sent =
      (places.get(arrow.start!)?.out ?? TOP) + MIN_DROP + Math.abs(x(arrow.to) - x(arrow.from)) / 60
    return Math.max(least, sent, y + 8, ...passBoxes(arrow)) + (extra.get(row) ?? 0) / 2
  }
  let y = TOP + 8
  for (const row of rows) {
    const room = (row.node === undefined ? width - GUTTER - 26 : MAX_BOX_WIDTH) - BOX_PADDING
    const lines = row.lines.flatMap((line) =>
      wrap(line.text, room, line.isBold).map((text) => ({ ...line, text })),
    )
    const own = Math.max(0, ...lines.map(({ text, isBold }) => measure(text, isBold) + BOX_PADDING))
    y = findTop(row, own, y)
    const top = y + (arriving.has(row) && own > 0 ? 8 : 0)
    const bottom = top + (own === 0 ? 0 : lines.length * LINE_HEIGHT + 4)
    const out = bottom + 6 + (extra.get(row) ?? 0)
    places.set(row, { y, top, bottom, out, lines, width: own })
    free.set(row.node, out + 12)
    if (own > 0) lastBoxes.set(row.node, row)
  }
  const boxes = new VerticalIndex<Box>()
  for (const [{ node }, place] of places)
    if (node !== undefined && place.width > 0) boxes.add({ ...place, x: x(node) }, place.top, place.bottom)
  const routes = new Map(arrows.map((arrow) => [arrow, route(arrow, x, places, boxes)]))
  return { x, width, bottom: Math.max(y, ...free.values()) + 28, places, routes }
}

interface Box extends Place {
  readonly x: number
}

/** Returns a straight arrow, or one that bends around boxes. It never runs upwards. */
function route(
  { from, to, start, end, isLost }: Arrow,
  x: Frame['x'],
  places: Frame['places'],
  boxes: VerticalIndex<Box>,
): Segment[] {
  const side = Math.sign(x(to) - x(from))
  let point: Point = [x(from), start ? places.get(start)!.out : TOP]
  // A message without an arrival is a stub, and a lost one ends before its lane.
  const finish: Point = end
    ? [x(to) - side * (isLost ? 26 : 3), places.get(end)!.y]
    : [x(from) + side * 26, point[1] + 22]
  const segments: Segment[] = []
  for (const box of end ? boxes.find(point[1], finish[1]).sort((a, b) => side * (a.x - b.x)) : []) {
    const [near, far] = [-1, 1].map((sign) => box.x + sign * side * (box.width / 2 + 4))
    const [x1, y1] = point
    const yAt = (at: number): number =>
      y1 + Math.max(0, Math.min(1, (at - x1) / (finish[0] - x1))) * (finish[1] - y1)
    const isInSpan = side * (far - x1) > 0 && side * (finish[0] - near) > 0
    if (!isInSpan || yAt(far) < box.top - 3 || yAt(near) > box.bottom + 3) continue
    const corners: Point[] = [
      [far, box.top - 8],
      [near, box.bottom + 8],
    ]
    const corner = corners.find(
      ([at, level]) => level >= y1 && level <= finish[1] && (at - x1) * (at - finish[0]) < 0,
    )
    if (corner) segments.push([point, (point = corner)])
  }
  return [...segments, [point, finish]]
}
