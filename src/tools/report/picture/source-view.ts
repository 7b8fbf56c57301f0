import type { Inspected, InspectedStep, Place } from '../html/inspected-data.js'
import { html, shortened } from './dom.js'

/** An observed action of a step in a source line. */
interface Mark {
  readonly place: Place
  readonly kind: 'assignment' | 'effect' | 'caller'
  readonly text: string
  readonly field?: string | undefined
}

/** The numbers of lines that are shown before and after a marked line. */
const AROUND = { assignment: [5, 2], effect: [5, 2], caller: [2, 1] } as const

/** Shows the lines of the user's files that belong to a step. The other lines are folded. */
export class SourceView {
  private readonly rows = new Map<string, HTMLElement>()

  constructor(
    private readonly root: HTMLElement,
    private readonly files: Inspected['files'],
  ) {}

  /** @param path - the part of the state whose line is shown first */
  show({ effects, assignments }: InspectedStep, path?: string): void {
    const { root, files } = this
    root.replaceChildren()
    this.rows.clear()
    const marks = [
      ...assignments.map(([file, line, field]): Mark => ({
        place: [file, line],
        kind: 'assignment',
        text: `assigns ${field}`,
        field,
      })),
      ...effects.flatMap(({ text, places = [] }) =>
        places.map((place, i): Mark => ({ place, kind: i === 0 ? 'effect' : 'caller', text })),
      ),
    ].filter(({ place }) => files[place[0]].text !== undefined)
    for (const file of new Set(marks.map(({ place }) => place[0])))
      this.showFile(
        file,
        marks.filter(({ place }) => place[0] === file),
      )
    const hasSource = files.some(({ text }) => text !== undefined)
    const none = hasSource ? 'No line of your code is known for this step.' : 'This page has no source code.'
    if (marks.length === 0) return void html(root, 'p', '', none)
    this.reveal(((path && marks.find(({ field }) => field === path.split(/[.[]/)[0])) || marks[0]).place)
  }

  /** Scrolls to a marked line. The page itself stays where it is. */
  reveal(place: Place): void {
    const row = this.rows.get(place.join())
    if (row === undefined) return
    this.root.querySelector('.current')?.classList.remove('current')
    row.classList.add('current')
    this.root.scrollTop = row.offsetTop - this.root.clientHeight / 2
  }

  private showFile(file: number, marks: readonly Mark[]): void {
    const { name, text } = this.files[file]
    const section = html(this.root, 'div')
    html(section, 'h3', '', name)
    const lines = text!.trimEnd().split('\n')
    const isNear = (number: number): boolean =>
      marks.some(
        ({ place: [, line], kind }) => number >= line - AROUND[kind][0] && number <= line + AROUND[kind][1],
      )
    const addLine = (parent: Element, number: number): void => {
      const own = marks.filter(({ place }) => place[1] === number)
      const row = html(
        parent,
        'div',
        `line ${(own.find(({ kind }) => kind !== 'caller') ?? own.at(0))?.kind ?? ''}`,
      )
      html(row, 'span', 'number', String(number))
      const code = html(row, 'span', 'code', lines[number - 1])
      const notes = new Set(own.flatMap((mark) => (mark.kind === 'caller' ? [] : mark.text)))
      if (notes.size > 0) html(code, 'i', '', shortened([...notes].join(' · '), 90))
      if (own.length > 0) this.rows.set(`${file},${number}`, row)
    }
    for (let number = 1; number <= lines.length;) {
      const from = number
      while (number <= lines.length && !isNear(number)) number++
      const to = number
      if (to - from <= 2) {
        for (let one = from; one <= Math.min(to, lines.length); one++) addLine(section, one)
        number++
        continue
      }
      const folded = html(section, 'details')
      html(folded, 'summary', '', `lines ${from} to ${to - 1}`)
      const unfold = (): void => {
        for (let one = from; one < to; one++) addLine(folded, one)
      }
      folded.addEventListener('toggle', unfold, { once: true })
    }
  }
}
