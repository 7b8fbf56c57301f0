/** Draws what explains a violation: the numbers of the steps, and the causal chain. */
import { addSvg } from './dom.js'
import type { Frame } from './frame.js'
import { getClipPathId } from './messages.js'

/** The candidate offsets of a step's number badge, in px and in order of preference. All are closer to the step's lane than to another. */
const BADGE_OFFSETS = [0, -10, 10, -22, 22, -36, 36].flatMap((x) => [15, -15].map((y) => [x, y]))

/** Reserves space for the numbers of the listed steps, and returns the function that draws them. A number without space is left out. */
export function placeStepBadges(frame: Frame): () => void {
  const { story, root } = frame
  const badges = story.steps.toReversed().flatMap(({ at, nodes, trigger, change = '', number, ids }) => {
    if (number === undefined || !story.nodes.includes(nodes[0]) || !frame.shows(at)) return []
    const x = frame.x(at)
    const y = frame.y(story.nodes.indexOf(nodes[0]))
    const width = 9 + 6 * String(number).length
    const place = BADGE_OFFSETS.find(([dx, dy]) => frame.claim(x + dx - width / 2, y + dy, width))
    if (place === undefined) return []
    return (): void => {
      const cx = x + place[0]
      const cy = y + place[1]
      const group = addSvg(root, 'g', { class: 'step-number', 'data-time': at, 'data-step': ids?.[0] ?? '' })
      addSvg(group, 'line', { x1: x, y1: y, x2: cx, y2: cy })
      addSvg(group, 'rect', { x: cx - width / 2, y: cy - 7, width, height: 14, rx: 7 })
      addSvg(group, 'text', { x: cx, y: cy + 3.5, 'text-anchor': 'middle' }, String(number))
      frame.explain(group, `${number}. ${nodes.join(' ')} ${trigger}${change && ` ⇒ ${change}`}`)
    }
  })
  return () => badges.forEach((draw) => draw())
}

/** Draws the causal chain as a wide band behind its messages. Waits are thin lines on the lane, so that the node's role stays visible. */
export function drawChain(frame: Frame): void {
  const links = frame.story.chain.filter((link) => frame.shows(link[0], link[4]))
  if (links.length === 0) return
  const group = addSvg(frame.root, 'g', { class: 'chain', 'clip-path': `url(#${getClipPathId(frame)})` })
  const waits = links.map(
    ([since, from, sent]) => `M${frame.clip(since)} ${frame.y(from)}H${frame.clip(sent)}`,
  )
  const ways = links.map(
    ([, from, sent, to, arrived]) => `M${frame.x(sent)} ${frame.y(from)}L${frame.x(arrived)} ${frame.y(to)}`,
  )
  addSvg(group, 'path', { d: waits.join('') })
  addSvg(group, 'path', { d: ways.join(''), class: 'band' })
  frame.explain(
    group,
    'The causal chain: each step on it has sent the message of the next one, or set its timer.',
  )
}
