/** Turns processes and messages into the few words that fit a projector. */
import type { Process, View } from 'seedbed'
import { logOf } from '../../../src/engine/trace/log-of.js'
import { roleOf } from '../../../src/engine/trace/state-log.js'
import { FewValues, viewOf, viewText } from '../../../src/engine/trace/view.js'
import type { Card, Row } from './film.js'

/** Writes a value without brackets and quotes. Only the outer fields have names. */
export function words(value: unknown, depth = 0): string {
  if (typeof value === 'number') return String(Math.round(value * 1000) / 1000)
  if (typeof value !== 'object' || value === null) return viewText((value ?? null) as string).slice(0, 80)
  const parts = Object.entries(value)
  if (parts.length === 0 || depth > 2) return parts.length === 0 ? '–' : '…'
  const isNamed = (name: string): boolean =>
    depth === 0 && !Array.isArray(value) && !['f', 'type', 'key', 'value'].includes(name)
  return parts
    .slice(0, 6)
    .map(([name, part]) => `${isNamed(name) ? `${name} ` : ''}${words(part, depth + 1)}`)
    .join(parts.some(([name]) => isNamed(name)) ? ', ' : ' ')
}

/** Returns the label that the sender or the receiver gives a message, or else its fields. */
export function labelOf(body: unknown, content: unknown, ends: readonly (Process | null)[]): string {
  for (const process of ends) {
    try {
      const label = process?.toLabel?.(body)
      if (label !== undefined) return String(label)
    } catch (error) {
      return `toLabel threw ${String(error)}`
    }
  }
  return words(content).replace(/^–$/, '')
}

/** @param fields - returns a copy of the fields of the process */
export function stateOf(
  process: Process,
  fields: () => NonNullable<Card['fields']>,
): Pick<Card, 'role' | 'rows' | 'fields'> {
  const view = viewOf(process)
  if (view === undefined) {
    const copy = fields()
    return { role: roleOf(copy), rows: [], fields: copy }
  }
  const { role, ...rest } = view
  return {
    role,
    rows: Object.entries(rest).flatMap(([name, value]) => (value === undefined ? [] : rowOf(name, value))),
  }
}

function rowOf(name: string, value: View[string]): Row {
  if (!Array.isArray(value) || value.length === 0) return { name, text: words(value) }
  const boxes = (value as NonNullable<Row['boxes']>).map((box) => ({
    text: words(box?.text ?? box, 1),
    isFinal: box?.isFinal === true,
  }))
  return { name, text: viewText(boxes), boxes }
}

const MOST_ROWS = 4

/**
 * Gives the cards of processes without a view a role and rows. Fields that change come first, and among them single values.
 *
 * @param nodes - the cards of each node, in the order of time
 */
export function completeCards(nodes: readonly (readonly Card[])[]): void {
  const changing = new Set<string>()
  for (const cards of nodes)
    for (const { fields = {} } of cards)
      for (const name in fields)
        if (
          fields[name] !== cards.at(-1)!.fields?.[name] &&
          words(fields[name]) !== words(cards.at(-1)!.fields?.[name])
        )
          changing.add(name)
  for (const cards of nodes) {
    const few = new FewValues()
    cards.forEach(({ fields = {} }, i) => few.look(i, Object.entries(fields)))
    const bars = cards.some(({ role }) => role !== undefined) ? [] : few.best
    const isList = (name: string): boolean =>
      cards.some(({ fields }) => Object(fields?.[name]) === fields?.[name])
    const isRole = (name: string): boolean =>
      cards.every(({ fields, role }) => fields === undefined || fields[name] === role)
    cards.forEach((card, i) => (card.role ??= bars.findLast(([at]) => at <= i)?.[1]))
    const names = [...new Set(cards.flatMap(({ fields = {} }) => Object.keys(fields)))].filter(
      (name) => !isRole(name),
    )
    const rank = (name: string): number =>
      (changing.has(name) ? 0 : 2) + Number(name !== 'log' && isList(name))
    const shown = names
      .map((name) => ({ name, rank: rank(name) }))
      .sort((a, b) => a.rank - b.rank)
      .slice(0, MOST_ROWS)
    for (const card of cards)
      if (card.fields) card.rows = shown.map(({ name }) => fieldRow(name, card.fields!))
  }
}

function fieldRow(name: string, fields: NonNullable<Card['fields']>): Row {
  const log = name === 'log' ? logOf(fields) : undefined
  if (log === undefined) return rowOf(name, fields[name] as View[string])
  const terms = log.terms.flatMap(([term, count]) => Array<number>(count).fill(term))
  return rowOf(
    name,
    terms.map((term, i) => ({ text: `t${term}`, isFinal: log.first + i <= (log.committed ?? 0) })),
  )
}
