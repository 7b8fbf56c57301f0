import type { DiagramData } from '../html/story-data.js'
import { formatInteger, addHtml, formatMs, addSvg } from './dom.js'
import type { Frame } from './frame.js'
import { formatApproximateTime, type CrowdedRange } from './messages.js'

/** A notice in the diagram about messages or operations that it does not show. */
export interface Notice {
  readonly from: number
  readonly to: number
  readonly row: number
  readonly short: string
  readonly text: string
  /** The kind of data that is missing from the page. Undefined if the data is present, but too dense to draw. */
  readonly absent?: 'messages' | 'operations'
}

const NOTICE_HEIGHT = 15

/** Returns the notices for a period. Each kind has its own row. */
export function buildNotices(
  { missing }: DiagramData,
  crowds: readonly CrowdedRange[],
  from: number,
  to: number,
): { readonly notices: readonly Notice[]; readonly rows: number } {
  const period = (a: number, b: number): string =>
    `between ${formatApproximateTime(a, to - from)} and ${formatApproximateTime(b, to - from)}`
  const crowded = crowds.map((crowd) => {
    const what = `${formatInteger(crowd.left)} of ${formatInteger(crowd.count)} messages`
    return {
      ...crowd,
      kind: 'crowd',
      short: `${what} not drawn: zoom in`,
      text: `${what} ${period(crowd.from, crowd.to)} are not drawn: zoom in.`,
    }
  })
  const gone = missing
    .filter((gap) => gap.to >= from && gap.from <= to)
    .map(({ what, ...gap }) => {
      const absent = isMessageGap(what) ? ('messages' as const) : ('operations' as const)
      const text = `${what} ${period(gap.from, gap.to)} are not in this page.`
      return { ...gap, kind: absent, absent, short: `${what} not in this page`, text }
    })
  const kinds: string[] = []
  const notices = [...crowded, ...gone].map(({ kind, ...notice }) => {
    if (!kinds.includes(kind)) kinds.push(kind)
    return { ...notice, row: kinds.indexOf(kind) }
  })
  return { notices, rows: kinds.length }
}

/** Returns whether the description of omitted data, such as `3,412 messages`, refers to messages. */
export const isMessageGap = (what: string): boolean => /message/.test(what)

export function drawNotices(frame: Frame, notices: readonly Notice[]): void {
  const { root, top, bottom } = frame
  for (const { from, to, row, short, text, absent } of notices) {
    const x = frame.clip(from)
    const width = Math.max(3, frame.clip(to) - x)
    const y = 18 + row * NOTICE_HEIGHT
    if (absent === 'messages')
      addSvg(root, 'rect', { x, y: top - 8, width, height: bottom - top + 8, class: 'gone' })
    const kind = absent === undefined ? 'notice' : 'notice absent'
    frame.explain(addSvg(root, 'rect', { x, y, width, height: NOTICE_HEIGHT - 2, rx: 3, class: kind }), text)
    frame.label(x + 5, y + 10, short, width - 8, 'notice-text')
  }
}

/** Lists the notices below the diagram, with the command that writes a page with the missing data. */
export function listNotices(
  list: Element,
  notices: readonly Notice[],
  frame: Frame,
  selected: number,
  load?: (at: number) => void,
): void {
  list.replaceChildren()
  for (const { text } of notices.slice(0, 4)) addHtml(list, 'li', '', text)
  if (notices.length > 4)
    addHtml(list, 'li', '', `${notices.length - 4} more parts are marked in the picture.`)
  const gone = notices.filter(({ absent }) => absent !== undefined)
  if (gone.length === 0) return
  const { from, to } = frame
  const isSelected =
    frame.shows(selected) && gone.some((notice) => selected >= notice.from && selected <= notice.to)
  const shown = (notice: Notice): number => Math.min(to, notice.to) - Math.max(from, notice.from)
  const widest = gone.reduce((a, b) => (shown(b) > shown(a) ? b : a))
  addMissingDataHint(
    addHtml(list, 'li'),
    frame.story,
    isSelected ? selected : Math.max(from, widest.from) + shown(widest) / 2,
    load,
  )
}

/**
 * Adds the command that writes a page with the missing data around a time.
 *
 * @param load - shows the missing data; a button that calls it replaces the command
 */
export function addMissingDataHint(
  parent: Element,
  { end, command }: DiagramData,
  at: number,
  load?: (at: number) => void,
): void {
  const moment = Math.round(Math.min(at, end))
  if (load !== undefined) {
    const button = addHtml(parent, 'button', '', `Show what happened around ${formatMs(moment)}`)
    button.type = 'button'
    button.addEventListener('click', () => load(moment))
    return
  }
  addHtml(
    parent,
    'span',
    '',
    `This command writes a page that shows what happened around ${formatMs(moment)}: `,
  )
  const call = `run(scenario, { …, trace: true, traceAround: [${moment}] })`
  addHtml(parent, 'code', '', command === undefined ? call : `${command} --around ${moment}`)
}
