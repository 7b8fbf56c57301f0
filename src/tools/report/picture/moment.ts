import type { MessageTuple } from '../html/story-events.js'
import type { StateTimeline } from '../html/states.js'
import type { DiagramData } from '../html/story-data.js'
import { formatInteger, addHtml, formatMs } from './dom.js'
import { previewMessage, getMessageText } from './messages.js'
import { showLogs } from './logs.js'
import { addMissingDataHint, isMessageGap } from './notices.js'

/** The number of log lines to list before and after the selected time, and the number of messages to list. */
const LINES_BEFORE = 40
const LINES_AFTER = 15
const MAX_MESSAGES = 14

/** The last known fields of a node. */
interface NodeState {
  readonly fields: Record<string, string>
  changed: ReadonlySet<string>
  at?: number
}

export interface TimePanelOptions {
  /** Selects another time. */
  readonly move: (at: number) => void
  /** Adds buttons to a message in the list. */
  readonly act?: (row: HTMLElement, message: MessageTuple) => void
  /** The element in which the servers' replicated logs are drawn. */
  readonly logs?: Element | null
  /** Loads the events around a time that was omitted from a long run. */
  readonly load?: (at: number) => void
}

/** Details of the selected time: the state of each node, and the notes, log lines and messages around it. */
export class SelectedTimePanel {
  private readonly title: HTMLElement
  private readonly states: HTMLElement
  private readonly lines: HTMLElement
  private readonly messages: HTMLElement

  constructor(
    root: HTMLElement,
    private readonly story: DiagramData,
    private readonly options: TimePanelOptions,
  ) {
    this.kept = story.states
    root.replaceChildren()
    root.classList.add('moment')
    this.title = addHtml(root, 'h2')
    const bar = addHtml(root, 'div', 'controls')
    for (const [text, by] of [
      ['previous change', -1],
      ['next change', 1],
    ] as const) {
      const button = addHtml(bar, 'button', '', text)
      button.type = 'button'
      button.addEventListener('click', () => {
        const at = this.changeFrom(by)
        if (at !== undefined) options.move(at)
      })
    }
    this.states = addHtml(root, 'div', 'states')
    addHtml(root, 'h3', '', 'Notes and log lines')
    this.lines = addHtml(root, 'ol', 'card events lines')
    this.lines.tabIndex = 0
    addHtml(root, 'h3', '', 'Messages nearest to this moment')
    this.messages = addHtml(root, 'ol', 'card events messages')
    const longest = Math.max(...story.nodes.map((name) => name.length))
    this.messages.style.setProperty('--pair', `${Math.min(26, longest * 2 + 3)}ch`)
  }

  private selected = 0
  private kept: StateTimeline | undefined
  private other: StateTimeline | undefined

  /**
   * Replaces the recorded states.
   *
   * @param other - the states of another run, to show the differences
   */
  setStates(states: StateTimeline, other?: StateTimeline): void {
    this.kept = states
    this.other = other
    this.showStates()
  }

  /** Returns the time of the change before or after the selected time. */
  changeFrom(by: 1 | -1): number | undefined {
    const { lines } = this.story
    const changes = this.kept === undefined || this.kept.changes.length === 0 ? lines : this.kept.changes
    const times = changes.map(([at]) => at)
    return by > 0 ? times.find((at) => at > this.selected) : times.findLast((at) => at < this.selected)
  }

  /** @param isShown - returns whether messages of a type are shown */
  show(at: number, isShown: (type: string) => boolean, opened?: MessageTuple): void {
    this.selected = at
    this.title.textContent = `At ${formatMs(at)}`
    this.showStates()
    this.showLines()
    this.showMessages(isShown, opened)
  }

  private showStates(): void {
    const { states, story, selected, kept, other } = this
    states.replaceChildren()
    if (this.options.logs && kept?.logs !== undefined)
      showLogs(this.options.logs, story.nodes, kept.logs, selected)
    if (kept === undefined) return
    if (selected < kept.from || selected > kept.to) {
      const period = `from ${formatMs(Math.round(kept.from))} to ${formatMs(Math.round(kept.to))}`
      addMissingDataHint(
        addHtml(states, 'p', 'sub', `This page holds the states of nodes ${period}. `),
        story,
        selected,
        this.options.load,
      )
      return
    }
    const others = other && getStatesAt(story.nodes, other, selected)
    getStatesAt(story.nodes, kept, selected).forEach(({ fields, changed, at }, node) => {
      const names = Object.keys(fields)
      if (names.length === 0) return
      const card = addHtml(states, 'div', 'state')
      const isDown = story.spans.some(
        (span) => span.node === node && span.kind === 'down' && span.from <= selected && span.to > selected,
      )
      addHtml(card, 'b', '', `${story.nodes[node]}${isDown ? ' · down' : ''}`)
      addHtml(card, 'span', 'sub', ` changed at ${formatMs(at!)}`)
      const list = addHtml(card, 'dl')
      for (const name of names.sort((a, b) => Number(changed.has(b)) - Number(changed.has(a)))) {
        const kind = changed.has(name) ? 'changed' : ''
        addHtml(list, 'dt', kind, name)
        const value = addHtml(list, 'dd', kind, fields[name])
        const before = others?.[node]?.fields[name]
        if (before !== undefined && before !== fields[name])
          addHtml(value, 'del', '', before).title = 'in the original run'
      }
    })
  }

  private showLines(): void {
    const { lines: list, story, selected } = this
    const { lines, linesLeft, nodes } = story
    list.replaceChildren()
    const before = lines.filter(([at]) => at <= selected).length
    const first = Math.max(0, before - LINES_BEFORE)
    const last = Math.min(lines.length, before + LINES_AFTER)
    if (first > 0) addHtml(list, 'li', 'sub', `${formatInteger(first)} earlier lines are in this page`)
    let next: HTMLElement | undefined
    for (const [at, node, text] of lines.slice(first, last)) {
      const row = addHtml(list, 'li', at <= selected ? '' : 'later')
      if (at > selected) next ??= row
      addHtml(row, 'span', 'when', formatMs(at))
      addHtml(row, 'b', '', nodes[node] ?? '')
      addHtml(row, 'span', '', text)
    }
    const after = lines.length - last
    if (after > 0) addHtml(list, 'li', 'sub', `${formatInteger(after)} later lines are in this page`)
    if (linesLeft > 0)
      addHtml(
        list,
        'li',
        'sub',
        `${formatInteger(linesLeft)} lines far from the moment that matters are not in this page`,
      )
    if (lines.length === 0) addHtml(list, 'li', 'sub', 'No node noted or logged anything.')
    list.scrollTop = next ? next.offsetTop - list.offsetTop - list.clientHeight * 0.7 : list.scrollHeight
  }

  private showMessages(isShown: (type: string) => boolean, opened?: MessageTuple): void {
    const { messages: list, story, selected } = this
    list.replaceChildren()
    const isMissing = story.missing.some(
      ({ what, from, to }) => isMessageGap(what) && selected > from && selected < to,
    )
    if (isMissing) {
      const where = 'The command above writes a page that has them.'
      addHtml(list, 'li', '', `The messages around this moment are not in this page. ${where}`)
      return
    }
    const distance = (message: MessageTuple): number =>
      message === opened ? -1 : Math.min(Math.abs(message[0] - selected), Math.abs(message[3] - selected))
    const near = story.messages
      .filter((message) => message === opened || isShown(story.types[message[4]]))
      .map((message) => ({ message, far: distance(message) }))
      .sort((a, b) => a.far - b.far)
      .slice(0, MAX_MESSAGES)
      .sort((a, b) => a.message[0] - b.message[0])
    for (const { message } of near) this.showMessage(message, message === opened)
    if (near.length === 0) addHtml(list, 'li', 'sub', 'No messages.')
  }

  private showMessage(message: MessageTuple, isOpened: boolean): void {
    const { messages: list, story } = this
    const [sent, from, to, arrived, type, , lost] = message
    const row = addHtml(list, 'li', isOpened ? 'opened' : '')
    addHtml(row, 'span', 'when', formatMs(sent))
    addHtml(row, 'b', '', `${story.nodes[from]} → ${story.nodes[to]}`)
    const content = addHtml(row, 'div')
    addHtml(content, 'span', `kind type-${type % 8}`, story.types[type])
    if (lost === undefined) addHtml(content, 'span', 'sub', ` arrived ${formatMs(arrived)}`)
    else addHtml(content, 'span', 'never', ` lost: ${lost}`)
    this.options.act?.(content, message)
    const { text, length } = getMessageText(story, message)
    const { short, isWhole } = previewMessage(story, message)
    if (isWhole) {
      addHtml(content, 'div', '', text)
      return
    }
    const details = addHtml(content, 'details')
    addHtml(details, 'summary', '', short)
    addHtml(details, 'pre', '', text)
    if (text.length < length)
      addHtml(
        details,
        'p',
        'sub',
        `Cut: this page holds ${formatInteger(text.length)} of its ${formatInteger(length)} characters.`,
      )
    details.open = isOpened
  }
}

/** Returns the fields of each node at a time, and those that changed last. */
function getStatesAt(nodes: readonly string[], { changes }: StateTimeline, selected: number): NodeState[] {
  const now: NodeState[] = nodes.map(() => ({ fields: {}, changed: new Set() }))
  for (const [at, node, fields] of changes) {
    if (at > selected) break
    const state = now[node]
    state.changed = new Set([...(at === state.at ? state.changed : []), ...Object.keys(fields)])
    state.at = at
    Object.assign(state.fields, fields)
  }
  return now
}
