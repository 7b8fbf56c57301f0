/** Places the labels of arrows. No label touches another text, and each avoids the arrows of other messages. */
import { groupBy } from '../values.js'
import type { Arrow, Figure } from './figure.js'
import { type Frame, GUTTER, TOP } from './frame.js'
import { along, isWithin, lengthOf, LINE_HEIGHT, measure, type Segment, VerticalIndex } from './geometry.js'

/** The cost of a label that an arrow crosses. */
const CROSSED = 10
/** The number of places that are tried along a segment. */
const PLACES = 19
const MARGIN = 2 * LINE_HEIGHT

export interface Label {
  readonly text: string
  /** The centre line of the text, from left to right. */
  readonly line: Segment
}

export interface Labels {
  readonly labels: readonly Label[]
  /** The arrows whose label has no good place. */
  readonly crowded: readonly Arrow[]
  /** The number of labels for which there is no room. */
  readonly unplaced: number
}

interface Candidate {
  readonly line: Segment
  readonly cost: number
}

interface Stroke {
  readonly segment: Segment
  readonly text: string
}

/** Places one label for each broadcast. Equal responses to it share a label if they are crowded. */
export function placeLabels({ arrows }: Figure, frame: Frame): Labels {
  const surface = new Surface(frame)
  const span = (group: readonly Arrow[]): number =>
    Math.max(
      ...group.map((arrow) =>
        arrow.end ? Math.max(...frame.routes.get(arrow)!.map(lengthOf)) : Number.MAX_VALUE,
      ),
    )
  // Short arrows have the fewest places, so they choose first. Stubs choose last.
  const groups = [
    ...groupBy(arrows, ({ start, end, text }) => `${(start ?? end)!.event.id} ${text}`).values(),
  ]
    .map((group) => (group.some(({ end }) => end) ? group.filter(({ end }) => end) : group))
    .sort((a, b) => span(a) - span(b))
  const labels: Label[] = []
  const crowded: Arrow[] = []
  const answered = new Set<string>()
  let unplaced = 0
  for (const group of groups) {
    const [{ request, to, text }] = group
    const best = surface.findPlace(group)
    const isCrowded = best === undefined || best.cost >= CROSSED
    const key = `${request} ${to} ${text}`
    if (isCrowded && request !== undefined && answered.has(key)) continue
    if (isCrowded) crowded.push(group[0])
    if (best === undefined) unplaced++
    else {
      labels.push({ text, line: best.line })
      surface.take(best.line)
      answered.add(key)
    }
  }
  return { labels, crowded, unplaced }
}

/** The texts and arrows that a further label must avoid. */
class Surface {
  private readonly texts = new VerticalIndex<Segment>()
  private readonly strokes = new VerticalIndex<Stroke>()

  constructor(private readonly frame: Frame) {
    for (const [{ node }, { top, width, lines }] of frame.places)
      for (const i of lines.keys()) {
        const y = top + 2 + (i + 0.5) * LINE_HEIGHT
        const [left, right] =
          node === undefined
            ? [0, frame.width]
            : [-1, 1].map((side) => frame.x(node) + side * (width / 2 - 6))
        this.take([
          [left, y],
          [right, y],
        ])
      }
    for (const [{ text }, route] of frame.routes)
      for (const segment of route) this.strokes.add({ segment, text }, segment[0][1], segment[1][1])
  }

  take(line: Segment): void {
    this.texts.add(line, line[0][1], line[1][1])
  }

  /** Returns the cheapest free place for the label of some arrows. */
  findPlace(group: readonly Arrow[]): Candidate | undefined {
    const [{ text }] = group
    let best: Candidate | undefined
    for (const own of group.flatMap((arrow) => this.frame.routes.get(arrow)!))
      for (const { line, cost } of listCandidates(own, measure(text), group[0].end === undefined)) {
        const sum =
          cost < (best?.cost ?? Infinity) ? cost + this.rate(line, { segment: own, text }) : Infinity
        if (sum < (best?.cost ?? Infinity)) best = { line, cost: sum }
      }
    return best
  }

  /** Returns the cost of a label's neighbours. It should not be crossed by an arrow, nor lie as near to another message as to its own. */
  private rate(line: Segment, own: Stroke): number {
    const [[left, y1], [right, y2]] = line
    const [top, bottom] = [Math.min(y1, y2), Math.max(y1, y2)]
    if (left < GUTTER || right > this.frame.width - 4 || top < TOP + 6 || bottom > this.frame.bottom - 6)
      return Infinity
    if (
      this.texts.find(top - MARGIN, bottom + MARGIN).some((other) => isWithin(line, other, LINE_HEIGHT + 1))
    )
      return Infinity
    return this.strokes
      .find(top - MARGIN, bottom + MARGIN)
      .filter(({ segment }) => segment !== own.segment && isWithin(line, segment, 16))
      .reduce(
        (sum, { segment, text }) => sum + (isWithin(line, segment, 8) ? CROSSED : Number(text !== own.text)),
        0,
      )
  }
}

/** Returns the places for a text: along its arrow, or level beside an arrow that is steep. A lower cost is better. */
function listCandidates(segment: Segment, width: number, isStub: boolean): Candidate[] {
  const [[x1, y1], [x2, y2]] = segment
  const length = lengthOf(segment)
  const [dx, dy] = [Math.abs(x2 - x1) / length, (Math.sign(x2 - x1) * (y2 - y1)) / length]
  return Array.from({ length: PLACES }, (_, i) => (i + 1) / (PLACES + 1)).flatMap((part) => {
    const [x, y] = along(segment, part)
    const cost = Math.abs(part - 0.45)
    const overhang = Math.max(0, width / 2 + 10 - Math.min(part, 1 - part) * length)
    const sloped = (above: number): Segment => [
      [x - (dx * width) / 2 + dy * above, y - (dy * width) / 2 - dx * above],
      [x + (dx * width) / 2 + dy * above, y + (dy * width) / 2 - dx * above],
    ]
    const gap = 10 / Math.abs(dy)
    const level = (left: number): Segment => [
      [left, y],
      [left + width, y],
    ]
    return [
      ...(!isStub && Math.abs(dy) < 0.7 && overhang < width / 2 ? [10, -11] : []).map((above) => ({
        line: sloped(above),
        cost: cost + overhang / 12 + (above > 0 ? 0 : 1.5),
      })),
      ...(Math.abs(dy) > 0.4 ? [x + gap, x - gap - width] : []).map((left) => ({
        line: level(left),
        cost: cost + 3,
      })),
    ]
  })
}
