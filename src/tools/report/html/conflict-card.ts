import type { Explanation } from '../causes/explanation.js'
import { scalarsOf } from '../causes/changes.js'
import { plain } from '../values.js'
import { escape } from './escape.js'
import { time } from './numbers.js'

/** The largest number of notes that still make a conflict. */
const MOST = 4

const words = (value: unknown): string =>
  ` ${String(value)
    .replace(/[^\p{L}\p{N}]+/gu, ' ')
    .trim()} `

/**
 * Returns the notes that conflict: one of the violating step, and earlier ones of its kind. A note belongs to them if the message of the
 * violation contains all its values. Unlike a field, a note is never overwritten.
 */
export function conflictCard({ run, violation }: Explanation): string {
  const message = words(violation.message)
  const candidates = run.all.flatMap(({ event, results }) =>
    results.flatMap(({ kind, payload }) => {
      if (kind !== 'note') return []
      const { kind: name, data } = payload as { readonly kind: string; readonly data?: unknown }
      const values = [...scalarsOf(data).values()]
      return values.every((one) => message.includes(words(one))) ? [{ event, name, data, values }] : []
    }),
  )
  // A number within a text, as in "request 1", is no value of its own.
  const texts = new Set(candidates.flatMap(({ values }) => values.filter((one) => typeof one === 'string')))
  const rest = [...texts].reduce((left, text) => left.replaceAll(words(text), ' '), message)
  const notes = candidates.filter(
    ({ values }) =>
      values.length > 0 && values.every((one) => typeof one === 'string' || rest.includes(words(one))),
  )
  const last = notes.findLast(({ event }) => event.at === violation.at && event.node === violation.node)
  const distinct = new Map<string, (typeof notes)[number]>()
  for (const note of notes.filter(({ name }) => name === last?.name)) {
    const key = `${plain(note.data)} ${message.includes(words(note.event.node)) ? note.event.node : ''}`
    if (!distinct.has(key)) distinct.set(key, note)
  }
  if (distinct.size < 2 || distinct.size > MOST) return ''
  const rows = [...distinct.values()].map(
    ({ event: { id, at, node }, name, data }) =>
      `<tr data-at="${at}" data-step="${id}" tabindex="0"><td class="number">${time(at)}</td><td><b>${escape(node!)}</b> notes ${escape(`${name} ${plain(data, 200)}`)}</td></tr>`,
  )
  return `<h3>The notes that the violation names</h3><table id="conflict" class="wide-last">${rows.join('')}</table>`
}
