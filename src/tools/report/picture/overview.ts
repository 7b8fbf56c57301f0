import type { DiagramData } from '../html/story-data.js'
import { addSvg } from './dom.js'
import { isMessageGap } from './notices.js'

const LANE_HEIGHT = 4

/** The small diagram of the whole run, with a frame around the visible period. */
export class Overview {
  private frame!: SVGRectElement
  private drawnFor = 0

  /** @param length - the length of the overview, in ms */
  constructor(
    private readonly root: SVGSVGElement,
    private readonly story: DiagramData,
    private readonly left: number,
    private readonly length: number,
  ) {}

  /** Shows the visible period. The rest is drawn again only if the width has changed. */
  show(from: number, to: number): void {
    const width = this.root.clientWidth || 1000
    if (this.drawnFor !== width) this.draw((this.drawnFor = width))
    const x = this.x(from)
    this.frame.setAttribute('x', String(x))
    this.frame.setAttribute('width', String(Math.max(3, this.x(to) - x)))
  }

  private x(at: number): number {
    return this.left + (Math.min(at, this.length) / this.length) * (this.drawnFor - this.left - 8)
  }

  private draw(width: number): void {
    const { root, story } = this
    const { nodes, faults, operations, spans, violation, missing, end, recovery } = story
    const height = nodes.length * LANE_HEIGHT + 10
    root.setAttribute('viewBox', `0 0 ${width} ${height}`)
    root.style.height = `${height}px`
    root.replaceChildren()
    const bar = (from: number, to: number, y: number, tall: number, kind: string): void =>
      void addSvg(root, 'rect', {
        x: this.x(from),
        y,
        width: Math.max(1.5, this.x(to) - this.x(from)),
        height: tall,
        class: kind,
      })
    if (recovery !== undefined) bar(recovery, end, 0, height, 'recovery')
    for (const { from, to, groups, family } of faults)
      if (groups === undefined) bar(from, to, 0, 3, `fault ${family}`)
      else bar(from, to, 0, height, 'cut')
    const asking = operations.filter(({ node }) => node >= 0)
    for (const { from, to = end, node, outcome } of asking)
      bar(from, to, 6 + node * LANE_HEIGHT, LANE_HEIGHT - 1, `operation ${outcome}`)
    for (const { from, to, node, kind } of spans)
      bar(from, to, 6 + node * LANE_HEIGHT, LANE_HEIGHT - 1, `span ${kind}`)
    if (violation !== undefined) bar(violation.at, violation.at, 0, height, 'violation-bar')
    const first = asking.reduce((least, { node }) => Math.min(least, node), Infinity)
    const last = asking.reduce((most, { node }) => Math.max(most, node), 0)
    for (const { from, to, what } of missing)
      if (isMessageGap(what)) bar(from, to, height - 3, 3, 'absent')
      else bar(from, to, 6 + first * LANE_HEIGHT, (last - first + 1) * LANE_HEIGHT - 2, 'absent faint')
    this.frame = addSvg(root, 'rect', { y: 0.5, height: height - 1, rx: 3, class: 'window' })
  }
}
