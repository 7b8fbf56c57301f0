import type { MessageTuple } from '../html/story-events.js'
import type { DiagramData } from '../html/story-data.js'
import { drawChain, placeStepBadges } from './causes.js'
import { addSvg } from './dom.js'
import { Frame, createXScale, type DiagramSize } from './frame.js'
import {
  addSvgDefinitions,
  drawAxis,
  drawFaults,
  drawLanes,
  drawTimeMarker,
  drawMarks,
  drawOperations,
  drawRecovery,
  drawViolation,
  placeCallouts,
  placeFaults,
} from './layers.js'
import { drawMessages, downsampleMessages } from './messages.js'
import { drawNotices, type Notice, buildNotices } from './notices.js'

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
  readonly messageOf: WeakMap<Element, MessageTuple>
}

/** Draws all layers of the visible time range. Labels are placed in order of importance, and omitted if they do not fit. */
export function drawDiagram(
  root: SVGSVGElement,
  story: DiagramData,
  size: DiagramSize,
  view: DiagramSettings,
): Drawing {
  const { from, to, selected, node, mark } = view
  const { width, left } = size
  const x = createXScale(size, from, to)
  const faults = placeFaults(story, from, to, x)
  const chosen = downsampleMessages(story, { from, to, most: Math.max(400, width * 0.75) }, view.isShown)
  const { notices, rows } = buildNotices(story, chosen.crowds, from, to)
  const callouts = placeCallouts(story, (at) => x(at) - left, width - left - 8)
  const explained = new WeakMap<Element, string>()
  const messageOf = new WeakMap<Element, MessageTuple>()
  const frame = new Frame(root, story, from, to, size, callouts.rows, rows, explained)
  const height = frame.bottom + 20 + faults.height + (story.violation === undefined ? 0 : 14)
  root.setAttribute('viewBox', `0 0 ${width} ${height}`)
  root.style.height = `${height}px`
  root.replaceChildren()
  addSvgDefinitions(frame, height)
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
    addSvg(root, 'line', { x1: x(selected), x2: x(selected), y1: 14, y2: height, class: 'cursor' })
    const cy = frame.y(story.nodes.indexOf(node ?? '')) as number | undefined
    if (cy !== undefined) addSvg(root, 'circle', { cx: x(selected), cy, r: 7, class: 'cursor' })
  }
  drawViolation(frame, height)
  if (mark !== undefined) drawTimeMarker(frame, mark, height)
  // Callouts were placed first to reserve their space. Move them in front of the arrows.
  root.append(...root.querySelectorAll('.asked.bad'))
  const drawSteps = placeStepBadges(frame)
  nameOperations()
  nameSpans()
  nameMessages()
  drawSteps()
  return { frame, notices, count: chosen.count, explained, messageOf }
}
