import type { InspectorData, InspectedStep, SourceLocation } from '../html/inspected-data.js'
import { addHtml, truncate } from './dom.js'
import { highlight, type Token } from './highlight.js'

/** An annotation on a source line that a step has executed. */
interface LineMark {
  readonly place: SourceLocation
  readonly kind: 'assignment' | 'effect' | 'caller'
  readonly text: string
  readonly field?: string | undefined
}

/** The numbers of lines that are shown before and after a marked line. */
const LINES_BEFORE = 12
const LINES_AFTER = 8

/** Shows the lines of the user's files that belong to a step. The other lines are folded. */
export class SourceView {
  private readonly rows = new Map<string, HTMLElement>()
  private readonly highlighted: Token[][][] = []

  constructor(
    readonly root: HTMLElement,
    private readonly files: InspectorData['files'],
  ) {}

  /**
   * @param path - the part of the state whose line is shown first
   * @param nearby - a line of another step of the node. If this step has no lines, the code around it is shown without marks
   */
  show({ effects, assignments, line }: InspectedStep, path?: string, nearby?: SourceLocation): void {
    const { root, files } = this
    root.replaceChildren()
    this.rows.clear()
    const marks = [
      ...assignments.map(([file, line, field]): LineMark => ({
        place: [file, line],
        kind: 'assignment',
        text: `assigns ${field}`,
        field,
      })),
      ...effects.flatMap(({ text, places = [] }) =>
        places.map((place, i): LineMark => ({ place, kind: i === 0 ? 'effect' : 'caller', text })),
      ),
    ].filter(({ place }) => files[place[0]].text !== undefined)
    for (const file of new Set(marks.map(({ place }) => place[0]))) this.showFile(file, marks)
    if (marks.length === 0) return this.showUnmarked(nearby)
    const first =
      marks.find(({ field }) => path && field === path.split(/[.[]/)[0]) ??
      marks.find(({ place }) => files[place[0]].name === line?.file && place[1] === line.line)
    this.reveal((first ?? marks[0]).place)
  }

  private showUnmarked(place: SourceLocation | undefined): void {
    const { root, files } = this
    const hasSource = files.some(({ text }) => text !== undefined)
    const note = hasSource ? 'No line was observed in this step.' : 'This page has no source code.'
    if (place === undefined || files[place[0]].text === undefined) return void addHtml(root, 'p', '', note)
    this.showFile(place[0], [])
    addHtml(root.querySelector('h3')!, 'span', '', note)
    root.scrollTop = (this.rows.get(place.join())?.offsetTop ?? 0) - root.clientHeight / 2
  }

  /** Scrolls to a marked line. The page itself stays where it is. */
  reveal(place: SourceLocation): void {
    const row = this.rows.get(place.join())
    if (row === undefined) return
    this.root.querySelector('.current')?.classList.remove('current')
    row.classList.add('current')
    this.root.scrollTop = row.offsetTop - this.root.clientHeight / 2
  }

  private showFile(file: number, all: readonly LineMark[]): void {
    const marks = all.filter(({ place }) => place[0] === file)
    const { name, text } = this.files[file]
    const section = addHtml(this.root, 'div')
    addHtml(section, 'h3', '', name)
    const lines = (this.highlighted[file] ??= highlight(text!.trimEnd()))
    const isNear = (number: number): boolean =>
      marks.length === 0 ||
      marks.some(({ place: [, line] }) => number >= line - LINES_BEFORE && number <= line + LINES_AFTER)
    const addLine = (parent: Element, number: number): void => {
      const own = marks.filter(({ place }) => place[1] === number)
      const strongest = own.find(({ kind }) => kind !== 'caller') ?? own.at(0)
      const row = addHtml(parent, 'div', `line ${strongest?.kind ?? ''}`)
      addHtml(row, 'span', 'number', String(number))
      const code = addHtml(row, 'span', 'code')
      for (const [token, kind] of lines[number - 1])
        if (kind === '') code.append(token)
        else addHtml(code, 'span', kind, token)
      const notes = new Set(own.flatMap((mark) => (mark.kind === 'caller' ? [] : mark.text)))
      if (notes.size > 0) addHtml(code, 'i', '', truncate([...notes].join(' · '), 70))
      this.rows.set(`${file},${number}`, row)
    }
    const addFold = (from: number, to: number): void => {
      const fold = addHtml(section, 'details')
      addHtml(fold, 'summary', '', from === to ? `line ${from}` : `lines ${from} to ${to}`)
      fold.ontoggle = () => {
        fold.ontoggle = null
        for (let one = from; one <= to; one++) addLine(fold, one)
      }
    }
    for (let number = 1; number <= lines.length; number++) {
      const from = number
      while (number <= lines.length && !isNear(number)) number++
      if (number > from) addFold(from, number - 1)
      if (number <= lines.length) addLine(section, number)
    }
  }
}
