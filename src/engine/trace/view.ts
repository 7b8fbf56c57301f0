/** Decides what the studio and reports show of a process. */
import type { Process, View } from '../kernel/process.js'

/** Returns the result of a process's `toView`. Errors are caught, because they must not change the run. */
export function viewOf(process: Process | null): View | undefined {
  try {
    const view = process?.toView?.()
    return typeof view === 'object' && view !== null ? view : undefined
  } catch (error) {
    return { toView: `threw ${String(error)}` }
  }
}

export type Box = Extract<View[string], readonly object[]>[number]
export type Quorum = Extract<View[string], { readonly needs: number }>
export type Lease = Extract<View[string], { readonly until: number }>
export type Choice = Extract<View[string], { readonly state: string }>

/** A field of a `View`, normalised to one of the shapes that reports can draw. */
export type Shown = string | readonly Box[] | Quorum | Lease | Choice

/** The view of a process at one moment. It shares nothing with the process. */
export interface ViewCopy {
  readonly role: string | undefined
  readonly values: Readonly<Record<string, Shown>>
  readonly onDisk: readonly string[] | undefined
}

export const isBoxes = (value: Shown): value is readonly Box[] => Array.isArray(value)
export const isQuorum = (value: Shown): value is Quorum => typeof value === 'object' && 'needs' in value
export const isLease = (value: Shown): value is Lease => typeof value === 'object' && 'until' in value
export const isChoice = (value: Shown): value is Choice => typeof value === 'object' && 'state' in value

export function copyOf({ role, onDisk, ...rest }: View): ViewCopy {
  const values = Object.entries(rest).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, normalizeField(value)] as const],
  )
  return {
    role: role === undefined ? role : textOf(role),
    values: Object.fromEntries(values),
    onDisk: onDisk && texts(onDisk),
  }
}

function textOf(value: unknown): string {
  if (typeof value === 'boolean') return value ? 'yes' : 'no'
  if (typeof value === 'number') return String(Math.round(value * 1000) / 1000)
  return typeof value === 'string' ? value : value === null || value === undefined ? '–' : '…'
}

const texts = (list: unknown): string[] => (Array.isArray(list) ? list.map(textOf) : [])

/** Normalises a field of a `View`. The field may have any type, because views are also written in plain JavaScript. */
function normalizeField(value: unknown): Shown {
  if (Array.isArray(value))
    return value.every((one) => typeof one === 'string') ? value.join(', ') || '–' : value.map(boxOf)
  const { has, of, needs, until, state } = Object(value) as Record<string, unknown>
  if (typeof needs === 'number') return { has: texts(has), of: texts(of), needs }
  if (typeof until === 'number') return { until }
  return typeof state === 'string' ? { state, of: texts(of) } : textOf(value)
}

function boxOf(value: unknown): Box {
  const { text = value, isFinal, index, term } = Object(value) as Record<string, unknown>
  return {
    text: textOf(text),
    ...(isFinal === true && { isFinal }),
    ...(Number.isSafeInteger(index) && { index: index as number }),
    ...(Number.isSafeInteger(term) && { term: term as number }),
  }
}

const MOST_BOXES = 6

/** Returns a value of a view as text. */
export function viewText(value: Shown): string {
  if (typeof value === 'string') return value
  if (isQuorum(value)) return `${value.has.join(' ') || '–'} (needs ${value.needs})`
  if (isLease(value)) return `until ${textOf(value.until)} ms`
  if (isChoice(value)) return value.state
  const boxes = value
    .slice(-MOST_BOXES)
    .map(
      ({ text, isFinal, term }) =>
        `[${`${term === undefined ? '' : `t${term}`} ${text}`.trim()}${isFinal ? ' ✓' : ''}]`,
    )
  return `${value.length > MOST_BOXES ? '… ' : ''}${boxes.join(' ')}`
}

/** Remembers the first entry that each server has shown as committed at each index of its log. */
export class Committed {
  private readonly entries = new Map<string, Map<number, Box>>()

  look(server: string, values: ViewCopy['values']): void {
    const known = this.entries.get(server) ?? new Map<number, Box>()
    this.entries.set(server, known)
    for (const box of Object.values(values).filter(isBoxes).flat())
      if (box.isFinal && box.index !== undefined && !known.has(box.index)) known.set(box.index, box)
  }

  of(server: string): Box[] {
    return [...(this.entries.get(server)?.values() ?? [])]
  }
}

const MOST_VALUES = 5

/** Finds a field to show as the role of a process that reports none: a boolean or enum-like field that changes during the run. */
export class FewValues {
  /** The changes of each field; null for a field that has another type or too many distinct values. */
  private readonly fields = new Map<
    string,
    { readonly values: Set<string>; readonly changes: [at: number, text: string | undefined][] } | null
  >()

  /** Records the current field values. @param fields - undefined while the node is down */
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
