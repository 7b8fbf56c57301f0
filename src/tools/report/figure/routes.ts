/** Routes the arrows of a figure past its boxes and the heads of other arrows. */
import type { Arrow } from './figure.js'
import { along, isWithin, lengthOf, type Point, type Segment, VerticalIndex } from './geometry.js'

/** The length of an arrowhead, and the least distance of other arrows from its axis. All lengths are in px. */
export const HEAD_LENGTH = 12
export const HEAD_CLEARANCE = 7
/** The additional distance that a cross needs above and below. */
export const CROSS_REACH = 4
/** The size of the stub of a message whose arrival is not shown. */
export const STUB = { width: 40, height: 14 }
/** The costs of the flaws of a route, as the height that a figure may spend to avoid one. */
export const COST = { collision: 200, bend: 40, tail: 60 }

/** The corners of detours: their place along the straight line, and their distance below it. */
const DETOURS = [14, -14, 30, -30, 56, -56].flatMap((offset) =>
  [0.5, 0.75, 0.25].map((part) => [part, offset]),
)

export interface Box {
  readonly x: number
  readonly width: number
  readonly top: number
  readonly bottom: number
}

/** Returns the axis of the head of an arrow. For a lost message, it is the middle of the cross. */
export function getHead({ isLost }: Arrow, route: readonly Segment[]): Segment {
  const last = route.at(-1)!
  const [x, y] = last[1]
  return isLost
    ? [
        [x, y - CROSS_REACH],
        [x, y + CROSS_REACH],
      ]
    : [along(last, 1 - HEAD_LENGTH / lengthOf(last)), last[1]]
}

/** Keeps the boxes and arrows that are placed so far. */
export class Router {
  readonly routes = new Map<Arrow, readonly Segment[]>()
  private readonly boxes = new VerticalIndex<Box>()
  private readonly heads = new VerticalIndex<Segment>()
  private readonly tails = new VerticalIndex<Point>()
  private readonly lines = new VerticalIndex<Segment>()

  constructor(private readonly x: (node: string) => number) {}

  addBox(box: Box): void {
    this.boxes.add(box, box.top, box.bottom)
  }

  addTail(point: Point): void {
    this.tails.add(point, point[1], point[1])
  }

  add(arrow: Arrow, route: readonly Segment[]): void {
    this.routes.set(arrow, route)
    const head = getHead(arrow, route)
    this.heads.add(head, head[0][1], head[1][1])
    // Two arrows with one corner would look like one.
    for (const [corner] of route.slice(1)) this.addTail(corner)
    for (const line of route) this.lines.add(line, line[0][1], line[1][1])
  }

  /** Returns a straight arrow between two heights, or one that bends around boxes. It never runs upwards. */
  route({ from, to, end, isLost }: Arrow, start: number, arrival: number): Segment[] {
    const side = Math.sign(this.x(to) - this.x(from))
    let point: Point = [this.x(from), start]
    if (!end) return [[point, [point[0] + side * STUB.width, arrival]]]
    // A lost message ends before its lane.
    const finish: Point = [this.x(to) - side * (isLost ? 22 : 3), arrival]
    const segments: Segment[] = []
    for (const box of this.boxes.find(start, arrival).sort((a, b) => side * (a.x - b.x))) {
      if (!crosses([point, finish], box)) continue
      const [near, far] = [-1, 1].map((sign) => box.x + sign * side * (box.width / 2 + 4))
      const [x1, y1] = point
      const corners: Point[] = [
        [far, box.top - 8],
        [near, box.bottom + 8],
      ]
      const corner = corners.find(
        ([at, level]) => level >= y1 && level <= arrival && (at - x1) * (at - finish[0]) < 0,
      )
      if (corner) segments.push([point, (point = corner)])
    }
    return [...segments, [point, finish]]
  }

  /** Returns the routes that have the ends of another one, and one bend above or below the straight line. */
  listDetours(route: readonly Segment[]): Segment[][] {
    const [start, finish] = [route[0][0], route.at(-1)![1]]
    return DETOURS.flatMap(([part, offset]) => {
      const [x, y] = along([start, finish], part)
      const corner: Point = [x, y + offset]
      return corner[1] < start[1] || corner[1] > finish[1]
        ? []
        : [
            [
              [start, corner],
              [corner, finish],
            ] as Segment[],
          ]
    })
  }

  /** Returns the cost of a route. An arrow that runs through the head or the tail of another one seems to be a part of it. */
  rate(arrow: Arrow, route: readonly Segment[]): number {
    const [first] = route[0]
    const head = getHead(arrow, route)
    const [top, bottom] = [first[1] - HEAD_LENGTH, head[1][1] + HEAD_LENGTH]
    const touches = (other: Segment, most: number): boolean => route.some((own) => isWithin(own, other, most))
    // A response leaves just below the head of its request.
    const isAtStart = ([x, y]: Point): boolean => Math.abs(x - first[0]) <= 3 && y <= first[1]
    const collisions = [
      ...this.boxes.find(top, bottom).filter((box) => route.some((own) => crosses(own, box))),
      ...this.heads.find(top, bottom).filter((other) => touches(other, HEAD_CLEARANCE)),
      ...this.lines
        .find(head[0][1] - HEAD_LENGTH, bottom)
        .filter((other) => isWithin(other, head, HEAD_CLEARANCE)),
    ]
    const tails = this.tails.find(top, bottom).filter((tail) => !isAtStart(tail) && touches([tail, tail], 5))
    return COST.collision * collisions.length + COST.bend * (route.length - 1) + COST.tail * tails.length
  }
}

function crosses([[x1, y1], [x2, y2]]: Segment, { x, width, top, bottom }: Box): boolean {
  // An arrow leaves its own lane below the box of its step.
  if (x === x1 && top <= y1) return false
  const [a, b] = [-1, 1].map((side) => (x + side * (width / 2 + 2) - x1) / (x2 - x1)).sort((i, k) => i - k)
  if (b <= 0 || a >= 1) return false
  return y1 + Math.min(1, b) * (y2 - y1) > top - 3 && y1 + Math.max(0, a) * (y2 - y1) < bottom + 3
}
