import { addHtml } from '../../src/tools/report/picture/dom.js'
import { type Change, isChangeOf } from '../engine/changes.js'
import type { EditablePart } from '../engine/plan-parts.js'
import type { Ran } from '../engine/requests.js'

/** The number of items up to which the list of a new run is open. */
const MAX_OPEN = 8

/** The faults of the original run, each with buttons to remove and to change it. */
export class FaultList {
  private changes: readonly Change[] = []

  constructor(
    private readonly root: HTMLDetailsElement,
    private readonly onChange: (changes: readonly Change[]) => void,
  ) {}

  /** @param isNew - whether it is another run than before */
  show({ parts, story }: Ran, changes: readonly Change[], isNew: boolean): void {
    const { root } = this
    const focused = [...root.querySelectorAll('li')].findIndex((row) => row.contains(document.activeElement))
    this.changes = changes
    root.hidden = parts.length === 0
    if (isNew) root.open = parts.length <= MAX_OPEN
    root.querySelector('summary')!.textContent = `What if? Remove or change a fault (${parts.length})`
    const list = root.querySelector('ul')!
    list.replaceChildren()
    for (const part of parts) this.addRow(list, part, story.nodes)
    if (focused >= 0) list.children.item(focused)?.querySelector('button')!.focus()
  }

  private addRow(list: HTMLElement, part: EditablePart, nodes: readonly string[]): void {
    const { values, ...named } = part
    const own = this.changes.find((change) => isChangeOf(change, part))
    const row = addHtml(list, 'li', own?.kind ?? '')
    const addButton = (text: string, act: () => void): void => {
      const button = addHtml(row, 'button', '', text)
      button.type = 'button'
      button.ariaLabel = `${text}: ${part.text}`
      button.addEventListener('click', act)
    }
    if (own) addButton('restore', () => this.replace(part))
    else addButton('remove', () => this.replace(part, { kind: 'remove', ...named }))
    if (Object.keys(values).length > 0)
      addButton('change', () => {
        const form = row.querySelector('form')
        if (form) form.remove()
        else this.addForm(row, part, own?.kind === 'edit' ? own.values : {}, nodes)
      })
    addHtml(row, 'span', '', part.text)
  }

  private addForm(
    row: HTMLElement,
    part: EditablePart,
    edits: EditablePart['values'],
    nodes: readonly string[],
  ): void {
    const { values, ...named } = part
    const form = addHtml(row, 'form')
    for (const [name, value] of Object.entries({ ...values, ...edits })) {
      const field = addHtml(addHtml(form, 'label', '', `${name} `), name === 'node' ? 'select' : 'input')
      // A fault may also name a role, such as the leader.
      if (field instanceof HTMLSelectElement)
        field.append(...[...new Set([String(values.node), ...nodes])].map((id) => new Option(id)))
      else Object.assign(field, { type: 'number', step: 'any', required: name !== 'until' })
      Object.assign(field, { name, value: value ?? '' })
    }
    addHtml(form, 'button', '', 'apply')
    form.querySelector('input')?.focus()
    form.addEventListener('submit', (event) => {
      event.preventDefault()
      const edited = [...new FormData(form)]
        .map(
          ([name, text]) =>
            [name, name === 'node' ? (text as string) : text === '' ? null : Number(text)] as const,
        )
        .filter(([name, value]) => value !== values[name])
      this.replace(
        part,
        edited.length > 0 ? { kind: 'edit', ...named, values: Object.fromEntries(edited) } : undefined,
      )
    })
  }

  private replace(part: EditablePart, change?: Change): void {
    this.onChange([...this.changes.filter((other) => !isChangeOf(other, part)), ...(change ? [change] : [])])
  }
}
