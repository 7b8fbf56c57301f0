import type { MessageLine } from '../html/story-events.js'
import type { Story } from '../html/story-data.js'
import { drawChain, placeSteps } from './causes.js'
import { svg } from './dom.js'
import { Frame, positionsIn, type Size } from './frame.js'
import {
  define,
  drawAxis,
  drawFaults,
  drawLanes,
  drawMark,
  drawMarks,
  drawOperations,
  drawRecovery,
  drawViolation,
  placeCallouts,
  placeFaults,
} from './layers.js'
import { drawMessages, thinned } from './messages.js'
import { drawNotices, type Notice, noticesOf } from './notices.js'

/** The user's current view: time range, selection and message filter. */
interface DiagramSettings {
  readonly from: number
  readonly to: number
  readonly selected: number
  /** The node of the selected step. */
  readonly node: string | undefined
  readonly mark: { readonly at: number; readonly text: string } | undefined
  readonly isShown: (type: string) => boolean
}

export interface Drawing {
  readonly frame: Frame
  readonly notices: readonly Notice[]
  /** The number of messages in the period. */
  readonly count: number
  readonly explained: WeakMap<Element, string>
  readonly messageOf: WeakMap<Element, MessageLine>
}

/** Draws all layers of the visible time range. Labels are placed in order of importance, and omitted if they do not fit. */
export function draw(root: SVGSVGElement, story: Story, size: Size, view: DiagramSettings): Drawing {
  const { from, to, selected, node, mark } = view
  const { width, left } = size
  const x = positionsIn(size, from, to)
  const faults = placeFaults(story, from, to, x)
  const chosen = thinned(story, { from, to, most: Math.max(400, width * 0.75) }, view.isShown)
  const { notices, rows } = noticesOf(story, chosen.crowds, from, to)
  const callouts = placeCallouts(story, (at) => x(at) - left, width - left - 8)
  const explained = new WeakMap<Element, string>()
  const messageOf = new WeakMap<Element, MessageLine>()
  const frame = new Frame(root, story, from, to, size, callouts.rows, rows, explained)
  const height = frame.bottom + 20 + faults.height + (story.violation === undefined ? 0 : 14)
  root.setAttribute('viewBox', `0 0 ${width} ${height}`)
  root.style.height = `${height}px`
  root.replaceChildren()
  define(frame, height)
  drawRecovery(frame, height)
  drawAxis(frame, height)
  drawNotices(frame, notices)
  drawFaults(frame, faults)
  const nameSpans = drawLanes(frame)
  const nameOperations = drawOperations(frame, callouts.callouts)
  drawChain(frame)
  const nameMessages = drawMessages(frame, chosen, messageOf)
  drawMarks(frame)
  if (frame.shows(selected)) {
    svg(root, 'line', { x1: x(selected), x2: x(selected), y1: 14, y2: height, class: 'cursor' })
    const cy = frame.y(story.nodes.indexOf(node ?? '')) as number | undefined
    if (cy !== undefined) svg(root, 'circle', { cx: x(selected), cy, r: 7, class: 'cursor' })
  }
  drawViolation(frame, height)
  if (mark !== undefined) drawMark(frame, mark, height)
  // Callouts were placed first to reserve their space. Move them in front of the arrows.
  root.append(...root.querySelectorAll('.asked.bad'))
  const drawSteps = placeSteps(frame)
  nameOperations()
  nameSpans()
  nameMessages()
  drawSteps()
  return { frame, notices, count: chosen.count, explained, messageOf }
}
