import type { DiagramData } from '../html/story-data.js'
import { truncate, addSvg } from './dom.js'
import type { TimeScale } from './time-scale.js'

/** The height of a row of names above a lane, in px. */
const LABEL_ROW_HEIGHT = 15

/** The height of the time axis above the lanes, in px. */
const AXIS_HEIGHT = 26

export interface DiagramSize {
  readonly width: number
  /** The width of the names of nodes. */
  readonly left: number
  /** The height of a lane. */
  readonly lane: number
  readonly scale: TimeScale
}

/** The drawing context for the visible time range: maps times and nodes to coordinates, and places labels. */
export class Frame {
  readonly width: number
  readonly left: number
  /** The vertical position of each lane. */
  private readonly lanes: number[] = []
  readonly top: number
  /** The lower end of the lanes. */
  readonly bottom: number
  readonly scale: TimeScale
  /** Returns the horizontal position of a time. */
  readonly x: (at: number) => number
  /** The areas already occupied by labels and badges. */
  private readonly taken: (readonly [left: number, right: number, y: number])[] = []

  /**
   * @param rowsAbove - the number of rows for names above each lane
   * @param notices - the number of rows for notices below the axis
   */
  constructor(
    readonly root: SVGSVGElement,
    readonly story: DiagramData,
    readonly from: number,
    readonly to: number,
    size: DiagramSize,
    rowsAbove: readonly number[] = [],
    notices = 0,
    private readonly explained = new WeakMap<Element, string>(),
  ) {
    const { width, left, lane, scale } = size
    this.width = width
    this.left = left
    this.scale = scale
    this.x = createXScale(size, from, to)
    this.top = AXIS_HEIGHT + notices * LABEL_ROW_HEIGHT
    let y = this.top
    for (const node of story.nodes.keys()) {
      y += (rowsAbove[node] ?? 0) * LABEL_ROW_HEIGHT
      this.lanes.push(y + lane / 2)
      y += lane
    }
    this.bottom = y
  }

  /** Returns the time at a horizontal position. */
  timeAt(x: number): number {
    const { scale, left, width } = this
    const from = scale.position(this.from)
    const to = scale.position(this.to)
    return scale.time(from + ((x - left) / (width - left - 8)) * (to - from))
  }

  /** Returns the position of a time, or the edge of the diagram if the time is not visible. */
  clip(at: number): number {
    return Math.max(this.left, Math.min(this.width - 4, this.x(at)))
  }

  y(node: number): number {
    return this.lanes[node]
  }

  shows(from: number, to = from): boolean {
    return to >= this.from && from <= this.to
  }

  /** Sets the tooltip of an element. */
  explain(element: SVGElement, text: string): void {
    this.explained.set(element, text)
    addSvg(element, 'title', {}, text)
  }

  /** Reserves space for one line of text with its middle at `y`, unless some of it is taken or outside the diagram. */
  claim(x: number, y: number, width: number): boolean {
    const isFree = this.taken.every(
      ([a, b, other]) => b <= x || a >= x + width || Math.abs(other - y) >= LABEL_ROW_HEIGHT,
    )
    if (!isFree || x < this.left - 2 || x + width > this.width) return false
    this.taken.push([x - 2, x + width + 2, y])
    return true
  }

  /** Adds a text, shortened to the available space. It moves right within that space to avoid other texts, or else is left out. */
  label(x: number, y: number, text: string, maxWidth: number, kind: string): boolean {
    const fits = Math.floor((maxWidth / measureLabel(text)) * text.length)
    if (fits < Math.min(6, text.length)) return false
    const short = truncate(text, fits)
    const width = measureLabel(short)
    for (let by = 0; by === 0 || by + width <= maxWidth; by += 8) {
      if (!this.claim(x + by, y - 4, width)) continue
      addSvg(this.root, 'text', { x: x + by, y, class: kind }, short)
      return true
    }
    return false
  }
}

/** Returns the function that gives the horizontal position of a time, in px. */
export function createXScale(
  { width, left, scale }: DiagramSize,
  from: number,
  to: number,
): (at: number) => number {
  const first = scale.position(from)
  const last = scale.position(to)
  return (at) => left + ((scale.position(at) - first) / (last - first)) * (width - left - 8)
}

const measuringContext = document.createElement('canvas').getContext('2d')!
measuringContext.font = '600 11px ui-sans-serif, system-ui, sans-serif'

/** Returns the width of a text in the widest font of labels, in px. */
export const measureLabel = (text: string): number => measuringContext.measureText(text).width

/** Assigns a row to each bar, so that bars in one row do not overlap. `least` is the minimum length of a bar. */
export function assignRows(
  bars: readonly { readonly from: number; readonly to: number }[],
  least: number,
): number[] {
  const ends: number[] = []
  return bars.map(({ from, to }) => {
    const free = ends.findIndex((end) => end <= from)
    const row = free < 0 ? ends.length : free
    ends[row] = Math.max(to, from + least)
    return row
  })
}
