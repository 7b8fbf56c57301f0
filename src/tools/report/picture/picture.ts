import type { MessageTuple } from '../html/story-events.js'
import type { DiagramData } from '../html/story-data.js'
import { type Action, addControls, KEY_BINDINGS } from './controls.js'
import { addHtml, addSvg } from './dom.js'
import { onDrag } from './drag.js'
import { chooseInitialWindow } from './first-view.js'
import { drawDiagram, type Drawing } from './layout.js'
import { addLegend, addMessageTypeFilter } from './legend.js'
import { describeView } from './messages.js'
import { listNotices } from './notices.js'
import { Overview } from './overview.js'
import { TimeScale } from './time-scale.js'

/** The time, node and messages at a clicked position. */
export interface ClickTarget {
  readonly at: number
  /** The node whose lane is nearest. */
  readonly node: string
  /** The messages under the pointer; several where arrows cross, the nearest first. */
  readonly messages: readonly MessageTuple[]
  /** Whether a step's number badge was clicked. */
  readonly isStep: boolean
  /** The event id of the step whose badge was clicked. */
  readonly step?: number | undefined
  /** The position in the window, in px. */
  readonly x: number
  readonly y: number
}

/** Functions that are called when a user navigates. */
export interface Listeners {
  /** Called when a time is selected. */
  readonly select?: (at: number, message?: MessageTuple) => void
  /** Called when the visible time range changes. */
  readonly look?: (from: number, to: number) => void
  /** Called when the diagram is clicked. */
  readonly pick?: (picked: ClickTarget) => void
  /** Called when message types are hidden or shown. */
  readonly filter?: () => void
  /** Loads the events around a time that was omitted from a long run. By default, the page shows a command that reports on that time. */
  readonly load?: (at: number) => void
}

export interface PictureOptions extends Listeners {
  /** Aborting this signal removes the diagram's event listeners from `window`. */
  readonly signal?: AbortSignal
  /** A time to mark with a line and a text. */
  readonly mark?: { readonly at: number; readonly text: string }
  /** Whether lanes are low, so that two diagrams fit on a screen. Default: false. */
  readonly compact?: boolean
  /** Returns the height that all lanes should share, in px. Default: they have a fixed height. */
  readonly lanesHeight?: () => number
}

/** Returns the distance between the line of an arrow and a point of the window, in px. */
function measureDistance(arrow: Element, x: number, y: number): number {
  const line = arrow.querySelector('line')!
  const [a, b] = [0, line.getTotalLength()].map((along) =>
    line.getPointAtLength(along).matrixTransform(line.getScreenCTM()!),
  )
  return Math.abs((b.x - a.x) * (y - a.y) - (b.y - a.y) * (x - a.x)) / (Math.hypot(b.x - a.x, b.y - a.y) || 1)
}

/** The number of diagrams in the page, so that their ids differ. */
let pictureCount = 0

/** The diagram of a run: messages between nodes over time. It is drawn again for each visible period. */
export class Picture {
  readonly hidden = new Set<string>()
  private from: number
  private to: number
  private selected: number
  /** The length of the run in the overview. Later events may be drawn after the end of the run. */
  private readonly whole: number
  private limit: number
  private readonly left: number
  private readonly shown: HTMLElement
  private readonly main: SVGSVGElement
  private readonly overviewRoot: SVGSVGElement
  private readonly overview: Overview
  private readonly notices: HTMLElement
  private scale: TimeScale
  private drawing!: Drawing
  /** The node of the selected step. */
  private node: string | undefined

  constructor(
    root: HTMLElement,
    readonly story: DiagramData,
    private readonly options: PictureOptions = {},
  ) {
    ;[this.from, this.to] = story.focus
    this.selected = story.moment
    this.whole = story.end * 1.03 || 1
    this.limit = Math.max(this.to, this.whole)
    root.replaceChildren()
    root.classList.add('picture')
    this.scale = new TimeScale(options.compact === true ? undefined : story)
    const rescale = (isEven: boolean): void => {
      this.scale = new TimeScale(isEven ? undefined : story)
      this.showInitialView()
    }
    this.shown = addControls(
      root,
      story,
      (action) => this.act(action),
      this.scale.isEven ? undefined : rescale,
    )
    const id = `picture-${++pictureCount}`
    this.overviewRoot = addSvg(root, 'svg', { class: 'overview', role: 'img', 'aria-label': 'the whole run' })
    this.main = addSvg(root, 'svg', {
      id,
      class: 'space-time',
      tabindex: 0,
      role: 'application',
      'aria-label': 'messages between nodes over time; use the arrow keys, plus and minus',
    })
    this.notices = addHtml(root, 'ul', 'missing')
    const detail = addHtml(root, 'p', 'detail')
    addHtml(
      detail,
      'span',
      'mouse',
      'Point to read, click to select, drag to move, scroll to zoom. Keys: ← → + − 0',
    )
    addHtml(detail, 'span', 'touch', 'Tap anything to read and select it.')
    addMessageTypeFilter(root, story.types, this.hidden, () => {
      this.draw()
      options.filter?.()
    })
    addLegend(root, story)
    const longest = Math.max(...story.nodes.map((name) => name.length))
    this.left = Math.max(48, Math.min(this.main.clientWidth < 500 ? 84 : 140, longest * 8.6 + 20))
    this.overview = new Overview(this.overviewRoot, story, this.left, this.whole)
    this.main.addEventListener('pointerover', ({ target }) => {
      const text = this.explanationOf(target as Element)
      if (text !== undefined) detail.textContent = text
    })
    this.listen()
    this.showInitialView()
  }

  /** Returns the visible period. */
  window(): readonly [from: number, to: number] {
    return [this.from, this.to]
  }

  /** Returns the selected time. */
  at(): number {
    return this.selected
  }

  look(from: number, to: number): void {
    const width = Math.max(1, Math.min(to - from, this.limit))
    this.from = Math.max(0, Math.min(from, this.limit - width))
    this.to = this.from + width
    this.draw()
    this.options.look?.(this.from, this.to)
  }

  /** Selects a time, and shows it if it is not visible. */
  select(at: number, message?: MessageTuple, node?: string): void {
    this.node = node
    this.selected = Math.max(0, Math.min(at, this.story.end))
    this.reveal(this.selected)
    this.options.select?.(this.selected, message)
  }

  private act(action: Action): void {
    if (action === 'left' || action === 'right') this.shift(action === 'left' ? -1 / 3 : 1 / 3)
    else if (action === 'in' || action === 'out') this.zoom(action === 'in' ? 0.5 : 2)
    else if (action === 'all') this.look(0, this.whole)
    else {
      this.showInitialView()
      this.select(this.story.moment)
    }
  }

  /** Shows the range from `a` to `b`, given as fractions of `view`: 0 is its left edge, and 1 its right edge. */
  private lookBetween(a: number, b: number, view = this.window()): void {
    const { scale } = this
    const [from, to, limit] = [...view, this.limit].map((at) => scale.position(at))
    const width = Math.min(limit, (b - a) * (to - from))
    const start = Math.max(0, Math.min(from + a * (to - from), limit - width))
    this.look(scale.time(start), scale.time(start + width))
  }

  private shift(part: number, view = this.window()): void {
    this.lookBetween(part, 1 + part, view)
  }

  private zoom(factor: number, around = 0.5): void {
    this.lookBetween(around * (1 - factor), around + (1 - around) * factor)
  }

  /** Moves a time to the middle if it is not visible. */
  private reveal(at: number): void {
    const [from, to, wanted] = [this.from, this.to, at].map((one) => this.scale.position(one))
    if (at < this.from || at > this.to) this.shift((wanted - from) / (to - from) - 0.5)
    else this.draw()
  }

  private showInitialView(): void {
    const [from, to] = chooseInitialWindow(this.story, this.main.clientWidth, this.scale)
    this.limit = Math.max(this.limit, to)
    this.look(from, to)
  }

  private draw(): void {
    const { main, story, from, to, left, scale, selected, options } = this
    const usual = options.compact === true ? 30 : story.nodes.length > 4 ? 50 : 60
    const lane = Math.max(26, Math.min(usual, (options.lanesHeight?.() ?? Infinity) / story.nodes.length))
    const size = { width: main.clientWidth || 1000, left, lane, scale }
    const isShown = (type: string): boolean => !this.hidden.has(type)
    const view = { from, to, selected, node: this.node, mark: options.mark, isShown }
    this.drawing = drawDiagram(main, story, size, view)
    this.overview.show(from, to)
    listNotices(this.notices, this.drawing.notices, this.drawing.frame, selected, options.load)
    this.shown.textContent = describeView(from, to, this.drawing.count)
  }

  private explanationOf(target: Element | null): string | undefined {
    for (let element = target; element !== null && element !== this.main; element = element.parentElement) {
      const text = this.drawing.explained.get(element)
      if (text !== undefined) return text
    }
    return undefined
  }

  private listen(): void {
    const { main, overviewRoot } = this
    const { signal } = this.options
    const within = (root: Element, x: number): number =>
      (x - root.getBoundingClientRect().left - this.left) / (root.clientWidth - this.left - 8)
    onDrag(main, {
      start: () => this.window(),
      move: (start, by) => this.shift(-by / (main.clientWidth - this.left), start),
      click: (event) => this.click(event),
    })
    onDrag(overviewRoot, {
      start: ({ clientX }) => {
        const at = within(overviewRoot, clientX) * this.whole
        this.reveal(at)
        return [this.from, this.to, clientX]
      },
      move: ([from, to, x], by) => {
        const moved = (within(overviewRoot, x + by) - within(overviewRoot, x)) * this.whole
        this.look(from + moved, to + moved)
      },
    })
    const onWheel = (event: WheelEvent): void => {
      const isSideways = Math.abs(event.deltaX) > Math.abs(event.deltaY)
      if (!event.ctrlKey && !event.metaKey && isSideways) this.shift(event.deltaX / main.clientWidth)
      else this.zoom(event.deltaY > 0 ? 1.25 : 0.8, within(main, event.clientX))
      event.preventDefault()
    }
    main.addEventListener('wheel', onWheel, { passive: false })
    main.addEventListener('keydown', (event) => {
      if (!(event.key in KEY_BINDINGS) || event.ctrlKey || event.metaKey || event.altKey) return
      this.act(KEY_BINDINGS[event.key])
      event.preventDefault()
    })
    addEventListener('resize', () => this.draw(), signal === undefined ? {} : { signal })
  }

  /** Selects the clicked time and calls `pick`. It reads the elements under the pointer first, because selecting redraws the diagram. */
  private click({ clientX: x, clientY: y }: PointerEvent): void {
    const under = document.elementsFromPoint(x, y)
    const messages = under
      .flatMap((element) => element.closest('.message') ?? [])
      .sort((a, b) => measureDistance(a, x, y) - measureDistance(b, x, y))
      .flatMap((arrow) => {
        const message = this.drawing.messageOf.get(arrow)
        return message === undefined ? [] : [message]
      })
    const step = under.map((element) => element.closest('[data-time]')).find((found) => found !== null)
    const id = step?.getAttribute('data-step')
    const { top, left } = this.main.getBoundingClientRect()
    const time = step?.getAttribute('data-time') ?? this.drawing.frame.timeAt(x - left)
    const distance = (node: number): number => Math.abs(top + this.drawing.frame.y(node) - y)
    const node = this.story.nodes.reduce((best, _, i) => (distance(i) < distance(best) ? i : best), 0)
    this.select(Number(time), messages[0])
    this.options.pick?.({
      at: this.selected,
      node: this.story.nodes[node],
      messages: [...new Set(messages)],
      isStep: step !== undefined,
      step: id ? Number(id) : undefined,
      x,
      y,
    })
  }
}
