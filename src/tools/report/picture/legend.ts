import type { DiagramData } from '../html/story-data.js'
import { addHtml } from './dom.js'

/** Adds the meaning of each colour and sign that occurs in the diagram. */
export function addLegend(
  parent: Element,
  { spans, operations, faults, messages, marks, steps, chain }: DiagramData,
): void {
  const has = (kind: string): boolean => spans.some((span) => span.kind === kind)
  const ended = (...outcomes: string[]): boolean =>
    operations.some(({ outcome }) => outcomes.includes(outcome))
  const entries: [isThere: boolean, colour: string, sign: '' | 'dot' | 'number' | '×', meaning: string][] = [
    [chain.length > 0, 'chain', '', 'causal chain'],
    [steps.some(({ number }) => number !== undefined), 'ink', 'number', 'step in the list'],
    [has('leads'), 'leads', '', 'leader'],
    [has('role'), 'role', '', 'other role, such as candidate'],
    [has('down'), 'down', '', 'down'],
    [has('paused'), 'paused', '', 'paused'],
    [ended('ok'), 'good', '', 'operation answered'],
    [ended('info', 'open'), 'unsure', '', 'operation without an answer'],
    [ended('fail'), 'soft', '', 'operation that failed'],
    [faults.some(({ groups }) => groups !== undefined), 'partitions', '', 'partition'],
    [messages.some((message) => message.length > 6), 'bad', '×', 'message lost'],
    [marks.some(({ kind }) => kind === 'crash'), 'bad', 'dot', 'crash'],
    [marks.some(({ kind }) => kind === 'start'), 'good', 'dot', 'restart'],
    [marks.some(({ kind }) => kind === 'note'), 'accent', 'dot', 'note of a node'],
  ]
  const legend = addHtml(parent, 'div', 'controls legend')
  for (const [isThere, colour, sign, meaning] of entries) {
    if (!isThere) continue
    const entry = addHtml(legend, 'span')
    const text = sign === '×' ? sign : sign === 'number' ? '1' : ''
    const swatch = addHtml(entry, 'i', sign === '×' ? 'sign' : sign, text)
    if (sign === '' || sign === 'dot') swatch.style.background = `var(--${colour})`
    entry.append(meaning)
  }
}

/** Adds a checkbox for each type of message, which puts it into `hidden` or removes it. */
export function addMessageTypeFilter(
  root: Element,
  types: readonly string[],
  hidden: Set<string>,
  onChange: () => void,
): void {
  if (types.length === 0) return
  const details = addHtml(root, 'details', 'types')
  addHtml(
    details,
    'summary',
    '',
    types.length === 1 ? '1 type of message' : `${types.length} types of messages`,
  )
  const boxes = addHtml(details, 'div', 'controls')
  types.forEach((type, i) => {
    const label = addHtml(boxes, 'label')
    label.style.setProperty('--swatch', `var(--t${i % 8})`)
    const box = addHtml(label, 'input')
    box.type = 'checkbox'
    box.checked = true
    label.append(type)
    box.addEventListener('change', () => {
      if (box.checked) hidden.delete(type)
      else hidden.add(type)
      onChange()
    })
  })
}
