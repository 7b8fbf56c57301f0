/** Decides what the studio and reports show of a process. */
import type { Process, View } from '../kernel/process.js'

/** Returns the view that a process declares. An error in it must not change the run. */
export function viewOf(process: Process | null): View | undefined {
  try {
    const view = process?.toView?.()
    return typeof view === 'object' && view !== null ? view : undefined
  } catch (error) {
    return { toView: `threw ${String(error)}` }
  }
}

const MOST_BOXES = 6

/** Returns a value of a view as text. */
export function viewText(value: View[string]): string {
  if (typeof value !== 'object') return typeof value === 'boolean' ? (value ? 'yes' : 'no') : String(value)
  if (!Array.isArray(value) || value.length === 0) return '–'
  const boxes = (value as NonNullable<Extract<View[string], object>>)
    .slice(-MOST_BOXES)
    .map(({ text, isFinal }) => `[${text}${isFinal ? ' ✓' : ''}]`)
  return `${value.length > MOST_BOXES ? '… ' : ''}${boxes.join(' ')}`
}

const MOST_VALUES = 5

/** Finds the field that serves as the role of a process without one. It has a few words or truth values, and it changes. */
export class FewValues {
  /** The changes of each field; null for a field with other or too many values. */
  private readonly fields = new Map<
    string,
    { readonly values: Set<string>; readonly changes: [at: number, text: string | undefined][] } | null
  >()

  /** @param fields - none while the node is down */
  look(at: number, fields: Iterable<readonly [string, unknown]> | undefined): void {
    if (fields === undefined) for (const field of this.fields.values()) field?.changes.push([at, undefined])
    for (const [name, value] of fields ?? []) {
      if (!this.fields.has(name)) this.fields.set(name, { values: new Set(), changes: [] })
      const field = this.fields.get(name)
      if (!field) continue
      const text =
        typeof value === 'boolean'
          ? `${value ? '' : 'not '}${name}`
          : typeof value === 'string' && /^[\p{L} _-]{1,24}$/u.test(value) && value
      if (text === false || field.values.add(text).size > MOST_VALUES) this.fields.set(name, null)
      else if (field.changes.at(-1)?.[1] !== text) field.changes.push([at, text])
    }
  }

  /** Returns the changes of the field with the most values. */
  get best(): readonly (readonly [at: number, text: string | undefined])[] {
    const changing = [...this.fields.values()].flatMap((field) =>
      field && field.values.size > 1 ? field : [],
    )
    return changing.sort((a, b) => b.values.size - a.values.size).at(0)?.changes ?? []
  }
}
