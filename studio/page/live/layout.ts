/** Places the nodes around the edge of the stage, so that its middle is free for arrows. Lengths are in pixels. */
import type { Film } from '../../engine/live/film.js'
import { isEmbedded } from '../address.js'

export interface Point {
  readonly x: number
  readonly y: number
}

interface Size {
  readonly width: number
  readonly height: number
}

/** The box of a node, and the point at which its messages leave and arrive. */
export interface Seat extends Point, Size {
  readonly port: Point
}

export interface Layout extends Size {
  /** The middle of the servers. */
  readonly centre: Point
  readonly seats: ReadonlyMap<string, Seat>
}

export const isNarrow = (): boolean => innerWidth < (isEmbedded ? 640 : 900)

const GAP = 8

/** With an odd number of servers, the first sits at the top. The others take turns on the left and on the right. Clients sit at the bottom. */
export function layoutOf(nodes: Film['nodes'], places: Film['look']['places'] = {}): Layout {
  const [servers, clients] = [false, true].map((wanted) =>
    nodes.filter(({ isClient }) => isClient === wanted),
  )
  const top = servers.length % 2
  const rows = Math.floor(servers.length / 2)
  const box = isNarrow() ? { width: 112, height: 54 } : { width: 164, height: 68 }
  const width = isNarrow() ? Math.min(600, document.documentElement.clientWidth - 2 * GAP) : 590
  const height = Math.max(isNarrow() ? 170 + 40 * (top + rows) : 360, (rows + 1.6) * (box.height + GAP))
  const ofServers = height - (clients.length > 0 ? box.height + 2 * GAP : 0)
  const centre = { x: width / 2, y: ofServers * (top === 1 ? 0.6 : 0.5) }
  const seats = new Map<string, Seat>()
  /** Returns the place on the edge of a box that is nearest to its middle, but not below a server. */
  const inFreeMiddle = (middle: number, x: number, size: Size): number =>
    Math.max(
      x + 16,
      Math.min(x + size.width - 16, Math.max(box.width + 30, Math.min(width - box.width - 30, middle))),
    )
  const seat = (id: string, usual: Point, size: Size, isSideways: boolean): void => {
    const place = Object.hasOwn(places, id) ? places[id] : undefined
    const { x, y } = place
      ? { x: (place[0] * (width - size.width)) / 100, y: (place[1] * (height - size.height)) / 100 }
      : usual
    const middle = { x: x + size.width / 2, y: y + size.height / 2 }
    const port = (place ? Math.abs(place[0] - 50) > Math.abs(place[1] - 50) : isSideways)
      ? { x: middle.x < centre.x ? x + size.width : x, y: middle.y }
      : {
          x: place ? middle.x : inFreeMiddle(middle.x, x, size),
          y: middle.y < centre.y ? y + size.height : y,
        }
    seats.set(id, { x, y, ...size, port })
  }
  if (top === 1) seat(servers[0].id, { x: centre.x - box.width / 2, y: 0 }, box, false)
  const from = top * box.height * (rows === 1 ? 1.2 : 0.8)
  const pitch = (ofServers - from) / rows
  servers.slice(top).forEach(({ id }, i) => {
    const y = from + pitch * (i >> 1) + (pitch - box.height) / 2
    seat(id, { x: i % 2 === 0 ? 0 : width - box.width, y }, box, true)
  })
  const client = { width: Math.min(250, width / clients.length - GAP), height: box.height }
  clients.forEach(({ id }, i) => {
    const x = centre.x + (i - (clients.length - 1) / 2) * (client.width + GAP) - client.width / 2
    seat(id, { x, y: height - box.height }, client, false)
  })
  return { width, height, centre, seats }
}

export const centreOf = ({ x, y, width, height }: Seat): Point => ({ x: x + width / 2, y: y + height / 2 })

export const between = (a: Point, b: Point, part = 0.5): Point => ({
  x: a.x + (b.x - a.x) * part,
  y: a.y + (b.y - a.y) * part,
})

/** A curve through the free middle. The two directions of a link keep to their own sides. */
export class Way {
  private readonly via: Point

  /** @param lane - the number of other messages on this link */
  constructor(
    private readonly from: Point,
    private readonly to: Point,
    centre: Point,
    lane: number,
  ) {
    const { x, y } = between(between(from, to), centre, 0.35)
    const aside = (24 + 44 * Math.min(lane, 2)) / Math.hypot(to.x - from.x, to.y - from.y)
    this.via = { x: x - (to.y - from.y) * aside, y: y + (to.x - from.x) * aside }
  }

  at(part: number): Point {
    return between(between(this.from, this.via, part), between(this.via, this.to, part), part)
  }

  /** Returns the path of its first part. */
  path(part: number): string {
    const via = between(this.from, this.via, part)
    const end = this.at(part)
    return `M${this.from.x} ${this.from.y}Q${via.x} ${via.y} ${end.x} ${end.y}`
  }
}

/** The radius of the letter on an arrow, and the places along an arrow that it can have. */
const LETTER = 16
const PARTS = Array.from({ length: 33 }, (_, i) => 0.1 + i / 40)
/** The most arrows whose labels are moved apart. */
const MAX_SPREAD = 16

/** Moves each letter along its arrow to the nearest place at which it hides no other arrow or letter, or else to the place with the most room. */
export function spread(
  arrows: readonly { readonly way: Way; readonly isLost: boolean; part: number }[],
): void {
  if (arrows.length > MAX_SPREAD) return
  const lines = arrows.map(({ way, isLost }) =>
    PARTS.filter((part) => !isLost || part < 0.6).map((part) => way.at(part)),
  )
  const letters: Point[] = []
  for (const [i, arrow] of arrows.entries()) {
    const others = lines.toSpliced(i, 1).flat()
    const roomAt = (part: number): number => {
      const { x, y } = arrow.way.at(part)
      const distance = (other: Point): number => Math.hypot(other.x - x, other.y - y)
      return Math.min(LETTER, ...others.map(distance), ...letters.map((one) => distance(one) - LETTER))
    }
    const places = PARTS.filter((part) => part > 0.15 && part < (arrow.isLost ? 0.6 : 0.8))
      .map((part) => ({ part, room: roomAt(part), way: Math.abs(part - arrow.part) }))
      .sort((a, b) => b.room - a.room || a.way - b.way)
    letters.push(arrow.way.at((arrow.part = places[0].part)))
  }
}

/** Returns the outer ends of walls from the centre that separate the groups; undefined if the servers of a group do not sit side by side. */
export function wallsOf(
  { seats, centre, width, height }: Layout,
  groups: readonly (readonly string[])[],
): Point[] | undefined {
  const ring = groups
    .flatMap((ids, group) => ids.map((id) => ({ group, ...centreOf(seats.get(id)!) })))
    .map(({ group, x, y }) => ({ group, angle: Math.atan2(y - centre.y, x - centre.x) }))
    .sort((a, b) => a.angle - b.angle)
  const lowest = Math.max(
    ...groups.flat().map((id) => seats.get(id)!.y + seats.get(id)!.height),
    centre.y + 40,
  )
  const walls = ring.flatMap(({ group, angle }, i) => {
    const next = ring[(i + 1) % ring.length]
    const middle = (angle + next.angle) / 2 + (i === ring.length - 1 ? Math.PI : 0)
    const dx = Math.cos(middle)
    const dy = Math.sin(middle)
    const length = Math.min(
      width / 2 / Math.abs(dx),
      (dy < 0 ? centre.y : Math.min(height, lowest) - centre.y) / Math.abs(dy),
    )
    return group === next.group ? [] : { x: centre.x + length * dx, y: centre.y + length * dy }
  })
  return walls.length === groups.length ? walls : undefined
}
