import type { MessageTuple } from '../html/story-events.js'
import type { DiagramData } from '../html/story-data.js'
import { formatInteger, formatMs, addSvg } from './dom.js'
import { type Frame, measureLabel } from './frame.js'

/** A time range with too many messages to draw them all. */
export interface CrowdedRange {
  readonly from: number
  to: number
  count: number
  left: number
  part: number
}

export interface MessageSelection {
  readonly drawn: readonly MessageTuple[]
  /** The number of messages in the visible range, including those that are not drawn. */
  readonly count: number
  readonly crowds: readonly CrowdedRange[]
}

/** The number of time buckets in which messages are downsampled separately. */
const SAMPLING_BUCKETS = 40

/** Returns the messages that explain the violation. */
function getDecisiveMessages({ decisive, messages }: DiagramData): ReadonlySet<MessageTuple> {
  return new Set(decisive.map((index) => messages[index]))
}

/**
 * Selects the messages to draw. In a crowded part of the view, only every n-th message is drawn, and those that explain the violation.
 *
 * @param isShown - returns whether messages of a type are shown
 */
export function downsampleMessages(
  story: DiagramData,
  { from, to, most }: { readonly from: number; readonly to: number; readonly most: number },
  isShown: (type: string) => boolean,
): MessageSelection {
  const types = story.types.map(isShown)
  const visible = story.messages.filter(
    (message) => message[3] >= from && message[0] <= to && types[message[4]],
  )
  if (visible.length <= most) return { drawn: visible, count: visible.length, crowds: [] }
  const decisive = getDecisiveMessages(story)
  const wide = (to - from) / SAMPLING_BUCKETS
  const parts: MessageTuple[][] = Array.from({ length: SAMPLING_BUCKETS }, () => [])
  for (const message of visible)
    parts[Math.max(0, Math.min(SAMPLING_BUCKETS - 1, Math.floor((message[0] - from) / wide)))].push(message)
  const crowds: CrowdedRange[] = []
  const drawn = parts.flatMap((part, i) => {
    const every = Math.ceil(part.length / (most / SAMPLING_BUCKETS))
    if (every <= 1) return part
    const kept = part.filter((message, k) => k % every === 0 || decisive.has(message))
    let last = crowds.at(-1)
    // Merge crowded buckets that are separated by one quiet bucket, so that they share a notice.
    if (last === undefined || last.part < i - 2)
      crowds.push((last = { from: from + i * wide, to: 0, count: 0, left: 0, part: i }))
    last.part = i
    last.to = from + (i + 1) * wide
    last.count += part.length
    last.left += part.length - kept.length
    return kept
  })
  return { drawn, count: visible.length, crowds }
}

/** The fraction of its full length at which the arrow of a lost message ends. */
const LOST_ARROW_FRACTION = 0.7

/** Returns the place where a message arrives, or where the cross of a lost message is drawn. */
function getArrowEnd(
  frame: Frame,
  [sent, from, to, arrived, , , lost]: MessageTuple,
): readonly [x: number, y: number] {
  const x1 = frame.x(sent)
  const y1 = frame.y(from)
  const x2 = frame.x(arrived)
  const y2 = frame.y(to)
  const far = lost === undefined ? 1 : LOST_ARROW_FRACTION
  return [x1 + (x2 - x1) * far, y1 + (y2 - y1) * far]
}

/** Draws messages as arrows. Those that explain the violation are drawn last and bolder. Returns the function that adds labels. */
export function drawMessages(
  frame: Frame,
  { drawn, crowds }: MessageSelection,
  messageOf: WeakMap<Element, MessageTuple>,
): () => void {
  const { story, root } = frame
  const decisive = getDecisiveMessages(story)
  const opacity = decisive.size > 0 ? 0.25 : crowds.length > 0 ? 0.4 : 0.85
  const group = addSvg(root, 'g', { 'clip-path': `url(#${getClipPathId(frame)})` })
  const isDecisive = (message: MessageTuple): boolean => decisive.has(message)
  for (const message of [...drawn.filter((one) => !isDecisive(one)), ...drawn.filter(isDecisive)]) {
    const [sent, from, , , type, , lost] = message
    const x1 = frame.x(sent)
    const y1 = frame.y(from)
    const [x2, y2] = getArrowEnd(frame, message)
    const strong = isDecisive(message)
    const line = addSvg(group, 'g', {
      class: `message type-${type % 8}${lost === undefined ? '' : ' lost'}${strong ? ' decisive' : ''}`,
      opacity: strong ? 1 : opacity,
    })
    messageOf.set(line, message)
    addSvg(line, 'line', { x1, y1, x2, y2, class: 'wide' })
    addSvg(line, 'line', { x1, y1, x2, y2 })
    if (lost !== undefined) addSvg(line, 'path', { d: `M${x2 - 3} ${y2 - 3}l6 6m0 -6l-6 6` })
    else if (drawn.length < 700)
      addSvg(line, 'path', { d: buildArrowheadPath(x1, y1, x2, y2), class: 'head' })
    frame.explain(line, describeMessage(story, message))
  }
  const others = drawn.length <= MAX_LABELLED_ARROWS ? drawn.filter((one) => !isDecisive(one)) : []
  return () => [...others, ...drawn.filter(isDecisive)].reverse().forEach((one) => drawLabel(frame, one))
}

/** With more arrows than this, only those that explain the violation get a label. */
const MAX_LABELLED_ARROWS = 20

/** Writes the type of a message on its arrow, at the first free place between two lanes. */
function drawLabel(frame: Frame, message: MessageTuple): void {
  const [sent, from, to, , type] = message
  const text = frame.story.types[type]
  const x1 = frame.x(sent)
  const y1 = frame.y(from)
  const [x2, y2] = getArrowEnd(frame, message)
  const width = measureLabel(text)
  for (let lane = Math.min(from, to); lane < Math.max(from, to); lane++)
    for (const shift of [0, -8, 8]) {
      const y = (frame.y(lane) + frame.y(lane + 1)) / 2 + shift
      const part = (y - y1) / (y2 - y1)
      const x = x1 + part * (x2 - x1)
      if (part > 1) continue
      if ([0.5, 1, 0].some((side) => frame.label(x - side * width, y + 4, text, width + 1, 'asked'))) return
    }
}

export function getClipPathId(frame: Frame): string {
  return `${frame.root.id || 'picture'}-lanes`
}

function buildArrowheadPath(x1: number, y1: number, x2: number, y2: number): string {
  const length = Math.hypot(x2 - x1, y2 - y1) || 1
  const dx = (x2 - x1) / length
  const dy = (y2 - y1) / length
  const corner = (side: number): string => `${x2 - dx * 7 - dy * 3 * side} ${y2 - dy * 7 + dx * 3 * side}`
  return `M${x2} ${y2}L${corner(1)}L${corner(-1)}Z`
}

const PREVIEW_LENGTH = 140

/** Returns the text of a message. The page may contain only its beginning, and `length` is the length of the whole. */
export function getMessageText(
  { texts }: DiagramData,
  message: MessageTuple,
): { readonly text: string; readonly length: number } {
  const text = texts[message[5]]
  return typeof text === 'string' ? { text, length: text.length } : { text: text[0], length: text[1] }
}

/** Returns a preview of a message's text, and whether the preview is complete. */
export function previewMessage(
  story: DiagramData,
  message: MessageTuple,
): { readonly short: string; readonly isWhole: boolean } {
  const { text, length } = getMessageText(story, message)
  return length > PREVIEW_LENGTH
    ? { short: `${text.slice(0, PREVIEW_LENGTH - 1)}…`, isWhole: false }
    : { short: text, isWhole: true }
}

function describeMessage(story: DiagramData, message: MessageTuple): string {
  const [sent, from, to, arrived, type, , lost] = message
  const { nodes, types } = story
  const end = lost === undefined ? `arrived ${formatMs(arrived)}` : `lost: ${lost}`
  return `${types[type]} · ${nodes[from]} → ${nodes[to]} · sent ${formatMs(sent)}, ${end} · ${previewMessage(story, message).short}`
}

/** Describes the visible period, such as `0 ms to 500 ms · 1,204 messages`. */
export function describeView(from: number, to: number, count: number): string {
  return `${formatApproximateTime(from, to - from)} to ${formatApproximateTime(to, to - from)} · ${formatInteger(count)} ${count === 1 ? 'message' : 'messages'}`
}

/** Formats a time, rounded to whole ms if the visible period is longer than 50 ms. */
export function formatApproximateTime(at: number, period: number): string {
  return formatMs(period > 50 ? Math.round(at) : at)
}
