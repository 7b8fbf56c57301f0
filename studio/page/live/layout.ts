/** Places nodes around the edge of the stage, and labels in its middle. Lengths are in pixels at 1280 × 720. */
export interface Point {
  readonly x: number
  readonly y: number
}

export interface Box extends Point {
  readonly width: number
  readonly height: number
}

/** The box of a node, and the point at which its messages leave and arrive. */
export interface Seat extends Box {
  readonly port: Point
}

export const STAGE = { width: 830, height: 500 }
const [SERVER, CLIENT, LABEL] = [
  { width: 210, height: 160 },
  { width: 290, height: 50 },
  { width: 190, height: 42 },
]
const GAP = 8

/** With an odd number of servers, the first sits at the top. The others take turns on the left and on the right. */
export function seatsOf(servers: readonly string[], clients: readonly string[]): Map<string, Seat> {
  const seats = new Map<string, Seat>()
  const top = servers.length % 2
  const rows = Math.floor(servers.length / 2)
  const middle = STAGE.width / 2
  if (top === 1)
    seats.set(servers[0], {
      ...SERVER,
      x: middle - SERVER.width / 2,
      y: 0,
      port: { x: middle, y: SERVER.height },
    })
  const from = top * (rows === 1 ? 130 : rows === 2 ? 70 : 0)
  const pitch = (STAGE.height - CLIENT.height - GAP - from) / rows
  servers.slice(top).forEach((id, i) => {
    const height = Math.min(SERVER.height, pitch - GAP / 2)
    const y = from + pitch * (i >> 1) + (pitch - height) / 2
    const x = i % 2 === 0 ? 0 : STAGE.width - SERVER.width
    seats.set(id, {
      x,
      y,
      width: SERVER.width,
      height,
      port: { x: x || SERVER.width, y: y + height * (rows === 1 ? 0.5 : 0.75) },
    })
  })
  const width = Math.min(CLIENT.width, STAGE.width / clients.length - GAP)
  clients.forEach((id, i) => {
    const [x, y] = [middle + (i - (clients.length - 1) / 2) * (width + GAP), STAGE.height - CLIENT.height]
    seats.set(id, { x: x - width / 2, y, width, height: CLIENT.height, port: { x, y } })
  })
  return seats
}

export const centreOf = ({ x, y, width, height }: Box): Point => ({ x: x + width / 2, y: y + height / 2 })

export const between = (a: Point, b: Point, part = 0.5): Point => ({
  x: a.x + (b.x - a.x) * part,
  y: a.y + (b.y - a.y) * part,
})

const areApart = (a: Box, b: Box, gap: number): boolean =>
  a.x >= b.x + b.width + gap ||
  b.x >= a.x + a.width + gap ||
  a.y >= b.y + b.height + gap ||
  b.y >= a.y + a.height + gap

const distance = (a: Point, b: Point): number => Math.hypot(a.x - b.x, a.y - b.y)

/** Returns the free box for a label that is nearest to a point; undefined if the stage is full. It keeps away from ports, so that arrows stay visible. */
export function labelNear(point: Point, seats: readonly Seat[], labels: readonly Box[]): Box | undefined {
  const ports = seats.map(({ port }) => ({ ...port, width: 0, height: 0 }))
  let best: Box | undefined
  for (let x = SERVER.width + 10; x <= STAGE.width - SERVER.width - LABEL.width; x += 20)
    for (let y = 0; y <= STAGE.height - LABEL.height; y += 6) {
      const box = { x, y, ...LABEL }
      if (best !== undefined && distance(centreOf(box), point) >= distance(centreOf(best), point)) continue
      if (
        [...seats, ...labels].every((other) => areApart(box, other, 4)) &&
        ports.every((port) => areApart(box, port, 22))
      )
        best = box
    }
  return best
}
