/** Turns processes and messages into the few words that fit a projector. */
import type { Process } from 'seedbed'
import type { SimulatedDisk } from '../../../src/engine/storage/index.js'
import { findReplicatedLog } from '../../../src/engine/trace/replicated-log.js'
import { getProcessRole } from '../../../src/engine/trace/state-log.js'
import {
  copyView,
  RoleFieldFinder,
  type ViewValue,
  readLabel,
  readProcessView,
} from '../../../src/engine/trace/view.js'
import type { Card } from './film.js'

/** Writes a value without brackets and quotes. Only the outer fields have names. */
export function words(value: unknown, depth = 0): string {
  if (typeof value === 'number') return String(Math.round(value * 1000) / 1000)
  if (typeof value === 'boolean') return value ? 'yes' : 'no'
  if (typeof value !== 'object' || value === null) return String((value as string | null) ?? '–').slice(0, 80)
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
  return readLabel(body, ends) ?? words(content).replace(/^–$/, '')
}

/** @param fields - returns a copy of the fields of the process */
export function stateOf(
  process: Process,
  fields: () => NonNullable<Card['fields']>,
): Pick<Card, 'role' | 'values' | 'fields'> & { readonly onDisk?: readonly string[] | undefined } {
  const view = readProcessView(process)
  if (view !== undefined) return copyView(view)
  const copy = fields()
  return { role: getProcessRole(copy), values: {}, fields: copy }
}

/** Returns the fields `matchIndex` and `nextIndex` of a process, if they are maps or objects with a number for each follower. */
export function progressOf(process: Process): Card['progress'] {
  return ['matchIndex', 'nextIndex'].flatMap((name) => {
    const field: unknown = Object.getOwnPropertyDescriptor(process, name)?.value
    const entries =
      field instanceof Map ? [...field] : Array.isArray(field) ? [] : Object.entries(Object(field) as object)
    const followers = entries.flatMap(([id, index]) =>
      Number.isSafeInteger(index) ? { id: String(id), index: index as number } : [],
    )
    return followers.length > 0 ? { name, followers } : []
  })
}

const MAX_FILES = 3

/** Describes each file by its last record. */
export const filesOf = (disk: SimulatedDisk): Card['files'] =>
  Object.fromEntries(
    [...disk.contents()]
      .filter(([, records]) => records.length > 0)
      .slice(0, MAX_FILES)
      .map(([file, records]) => [
        `file ${file}`,
        `${records.length > 1 ? '… ' : ''}${words(records.at(-1))}`,
      ]),
  )

const MAX_VALUES = 4

/**
 * Gives the cards of processes without a view a role and values. Fields that change come first, and among them single values.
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
    const few = new RoleFieldFinder()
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
      .slice(0, MAX_VALUES)
    for (const card of cards)
      if (card.fields)
        card.values = Object.fromEntries(shown.map(({ name }) => [name, fieldValue(name, card.fields!)]))
  }
}

function fieldValue(name: string, fields: NonNullable<Card['fields']>): ViewValue {
  const value = fields[name]
  const log = name === 'log' ? findReplicatedLog(fields) : undefined
  if (!Array.isArray(value) && log === undefined) return words(value)
  const boxes = log?.terms
    .flatMap(([term, count]) => Array<number>(count).fill(term))
    .map((term, i) => ({
      text: '',
      term,
      index: log.first + i,
      isFinal: log.first + i <= (log.committed ?? 0),
    }))
  const list = boxes ?? (value as unknown[]).map((one) => ({ text: words(one, 1) }))
  return list.length === 0 ? '–' : list
}
