import { hashString } from '../../../engine/kernel/hash.js'
import type { DataRow } from '../../../hosting/server/index.js'
import { append, type HttpRequest } from '../../requests/index.js'
import { type Change, rowIdOf, minus } from '../trials/changes.js'
import type { Outcome } from '../trials/trial.js'
import { TIME, timeNamesOf } from './times.js'

/** Marks the path of a field that programs change in the background. Whether it is null does not count either. */
const SOMETIMES = '?'
/** Mark the path of a field whose new time was equal in two serial trials, and of one whose time has differed. */
const [FIXED, MOVING] = ['=', '~']

/** Matches UUIDs, ObjectIds, and integers from `FIRST_ID` on. */
const ID = /(?<![\da-z])(?:[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|[\da-f]{24}|7\d{8})(?![\da-z])/gi
/** Matches JSON Web Tokens, hashes of passwords, and long hexadecimal numbers. */
const TOKEN =
  /eyJ[\w-]+\.[\w-]+\.[\w-]+|\$(?:2[aby]|argon2\w+)\$[\w$./+=,]+|(?<![\da-z])[\da-f]{32,}(?![\da-z])/g

/** Returns the ids and tokens in a value. */
export function identifiersIn(value: unknown): string[] {
  const text = JSON.stringify(value) ?? ''
  return [...(text.match(ID) ?? []), ...(text.match(TOKEN) ?? [])]
}

/** A change without the values that differ each time. */
export interface NormalRow extends Change {
  readonly text: string
}

export interface Reply {
  readonly status: number
  readonly location: unknown
  readonly body: unknown
}

export interface Normal {
  readonly outcome: Outcome
  readonly rows: readonly NormalRow[]
  /** The rows in which new ids also say where else they occur. */
  readonly linked: readonly NormalRow[]
  /** Equal for outcomes with the same data. */
  readonly state: string
  readonly statuses: readonly (number | undefined)[]
  readonly answers: string
  /** The status, the `Location` and the body of each answer. */
  readonly replies: readonly (Reply | undefined)[]
  /** The values of rows and answers, by path. */
  readonly leaves: ReadonlyMap<string, readonly string[]>
}

/** Concurrent requests, with the outcomes to which they are compared. */
export interface Race<Serial = Normal> {
  readonly trial: Normal
  readonly serial: readonly Serial[]
  /** The outcomes of each request without the other. */
  readonly alone: readonly Normal[]
  readonly requests: readonly HttpRequest[]
}

/** The facts with which the outcomes of the same requests are normalised. */
export interface Context {
  readonly requests: readonly HttpRequest[]
  /** Returns whether an id or a token has existed before the trials. It then keeps its identity. */
  readonly isKnown: (identifier: string) => boolean
  /** The time of the trials, ms since 1970. */
  readonly now: number
  /** The tables, and the paths such as `db/users.slug`, that are not compared. */
  readonly noise: ReadonlySet<string>
}

/** Returns whether a row has this number as its id. Other counters differ between serial trials, and become noise. */
const isIssued = (id: string, { tables = [], changes }: Outcome): boolean =>
  [changes.map(({ row }) => row), ...tables.flatMap((one) => Object.values(one))].some((rows) =>
    rows.some(
      (row) =>
        String(row._id ?? row.id ?? (/id$/i.test(Object.keys(row)[0]) && Object.values(row)[0])) === id,
    ),
  )

/**
 * Replaces new ids, times, tokens and noise, and sorts rows and lists.
 *
 * @param timeOf - must be the same for all outcomes that are compared
 */
export function normalise(
  outcome: Outcome,
  shared: Context,
  timeOf = timeNamesOf([outcome], shared.now),
): Normal {
  const isKnown = (id: string): boolean => shared.isKnown(id) || (id.length === 9 && !isIssued(id, outcome))
  const context = { ...shared, isKnown, timeOf: (text: string) => timeOf(text, outcome.now ?? shared.now) }
  const changes = outcome.changes.filter(({ table }) => !context.noise.has(table))
  const homes = new Map(
    changes
      .filter(({ change, isSent }) => change === 'added' && !isSent)
      .flatMap(({ table, row }) =>
        'id' in row || '_id' in row
          ? [[rowIdOf(row).replaceAll('"', ''), table.replace(/^[^/]*\//, '')]]
          : [],
      ),
  )
  const nameOf = (id: string): string => `new ${homes.get(id) ?? 'id'}`
  const given = JSON.stringify(context.requests)
  const keys = [...homes.keys()].filter((key) => /^[\w-]{12,}$/.test(key) && !given.includes(key))
  const normaliser = new Normaliser(context, keys, nameOf)
  const rows = normaliser.rowsOf(changes)
  const places = (id: string): string => [...(normaliser.occurrences.get(id) ?? [])].sort().join()
  const linkOf = (id: string): string => (hashString(places(id)) >>> 0).toString(36).slice(0, 4)
  const linked = new Normaliser(context, keys, (id) => `${nameOf(id)} ${linkOf(id)}`).rowsOf(changes)
  const replies = outcome.answers.map((answer, i): Reply | undefined => {
    if (answer === undefined) return undefined
    const { status, headers, json, text } = answer
    const path = `${context.requests[i].route} ${status}`
    const location = headers.location && normaliser.valueOf(headers.location, `${path} location`)
    return { status, location, body: normaliser.valueOf(json ?? text, path) }
  })
  return {
    outcome,
    rows,
    linked,
    state: linked.map(({ text }) => text).join('\n'),
    statuses: outcome.answers.map((answer) => answer?.status),
    answers: JSON.stringify(replies.map((reply) => reply?.body)),
    replies,
    leaves: normaliser.leaves,
  }
}

const normalTextOf = ({ text }: NormalRow): string => text

/** Returns the rows of two outcomes, and those among them that the other lacks. Links between new rows count only if nothing else differs. */
export function compared(
  a: Normal,
  b: Normal,
): Record<'a' | 'b' | 'extra' | 'missing', readonly NormalRow[]> {
  const differ = a.state === b.state || a.rows.map(normalTextOf).join() !== b.rows.map(normalTextOf).join()
  const [own, other] = differ ? [a.rows, b.rows] : [a.linked, b.linked]
  return {
    a: own,
    b: other,
    extra: minus(own, other, normalTextOf),
    missing: minus(other, own, normalTextOf),
  }
}

const byText = (a: { readonly text: string }, b: { readonly text: string }): number =>
  a.text < b.text ? -1 : Number(a.text > b.text)

class Normaliser {
  readonly leaves = new Map<string, string[]>()
  /** The rows and paths at which each new id occurs. */
  readonly occurrences = new Map<string, string[]>()
  private found: (readonly [id: string, path: string])[] = []

  constructor(
    private readonly context: Context & { readonly timeOf: (text: string) => string },
    /** The ids of new rows. They may have any form, such as that of nanoid. */
    private readonly keys: readonly string[],
    private readonly nameOf: (id: string) => string,
  ) {}

  rowsOf(changes: readonly Change[]): NormalRow[] {
    return changes.flatMap((change) => this.rowOf(change) ?? []).sort(byText)
  }

  valueOf(value: unknown, path: string): unknown {
    const { noise } = this.context
    if ((noise.has(path) && value !== null) || noise.has(path + SOMETIMES)) return '<varies>'
    if (Array.isArray(value))
      return value
        .map((item) => this.valueOf(item, path))
        .map((item) => ({ item, text: JSON.stringify(item) }))
        .sort(byText)
        .map(({ item }) => item)
    if (typeof value === 'object' && value !== null) return this.fieldsOf(value, path, true)
    const text = typeof value === 'string' || typeof value === 'number' ? String(value) : undefined
    const replaced = text && this.masked(text, path)
    const leaf = replaced === text ? value : replaced
    append(this.leaves, path, JSON.stringify(leaf))
    return leaf
  }

  /** Returns undefined for a row in which only times or noise have changed. */
  private rowOf(change: Change): NormalRow | undefined {
    const { table } = change
    const before =
      change.before && new Normaliser(this.context, this.keys, this.nameOf).fieldsOf(change.before, table)
    this.found = []
    const row = this.fieldsOf(change.row, table)
    if (before !== undefined && canonical(before) === canonical(row)) return undefined
    const text = `${table} ${change.change} ${canonical(row)}`
    for (const [id, path] of this.found) append(this.occurrences, id, `${path} ${text}`)
    return { ...change, row, ...(before && { before }), text }
  }

  private fieldsOf(fields: object, path: string, isEmbedded = false): DataRow {
    // mongoose counts the changes of lists in `__v`, and gives embedded documents ids of their own.
    const entries = Object.entries(fields).filter(([key]) => key !== '__v' && !(isEmbedded && key === '_id'))
    return Object.fromEntries(
      entries.map(([key, value]) => {
        const name = this.masked(key, path)
        return [name, this.valueOf(value, `${path}.${name}`)]
      }),
    )
  }

  private masked(text: string, path: string): string {
    if (text.length < 9) return text
    const { isKnown, noise, timeOf } = this.context
    const asNew = (id: string): string => {
      this.found.push([id, path])
      return `<${this.nameOf(id)}>`
    }
    return this.keys
      .reduce((rest, key) => rest.replaceAll(key, asNew), text)
      .replace(TOKEN, (token) => (isKnown(token) ? `<token ${token.slice(-6)}>` : '<new token>'))
      .replace(ID, (id) => (isKnown(id) ? id : asNew(id)))
      .replace(TIME, (time) => (noise.has(path + FIXED) && !noise.has(path + MOVING) ? time : timeOf(time)))
  }
}

/** Returns a value as JSON with sorted keys. */
export const canonical = (value: unknown): string =>
  JSON.stringify(value, (_, item: unknown) =>
    typeof item === 'object' && item !== null && !Array.isArray(item)
      ? Object.fromEntries(Object.entries(item).sort(([a], [b]) => (a < b ? -1 : 1)))
      : item,
  )

const changedFields = ({ table, row, before }: Change): string[] =>
  Object.keys(before === undefined ? {} : row)
    .filter((field) => canonical(row[field]) !== canonical(before![field]))
    .map((field) => `${table}.${field}`)

/**
 * Compares two outcomes of the same trial, and adds what differs to `noise`. Returns false if the statuses differ, or the number of rows in a table that the
 * requests write: the service then has state that was not restored.
 */
export function learnNoise(a: Outcome, b: Outcome, context: Context, noise: Set<string>): boolean {
  const statusesOf = ({ answers }: Outcome): string =>
    answers.flatMap((answer) => answer?.status ?? []).join()
  if (statusesOf(a) !== statusesOf(b)) return false
  const written = new Set([...a.steps, ...b.steps].flatMap(({ writes }) => writes))
  const countIn = ({ changes }: Outcome, name: string): string =>
    ['added', 'removed']
      .map((kind) => changes.filter(({ table, change }) => table === name && change === kind).length)
      .join()
  const uneven = [...a.changes, ...b.changes].filter(
    ({ table }) => !context.noise.has(table) && countIn(a, table) !== countIn(b, table),
  )
  if (uneven.some(({ table, isSent }) => isSent === true || written.has(table))) return false
  for (const { table } of uneven) noise.add(table)
  const [own, other] = [a, b].map(({ changes }) =>
    changes.filter(({ table }) => !written.has(table)).flatMap(changedFields),
  )
  for (const path of [...minus(own, other, String), ...minus(other, own, String)]) noise.add(path + SOMETIMES)
  learnTimes(a, b, noise)
  const timeOf = timeNamesOf([a, b], context.now)
  const [first, second] = [a, b].map((outcome) => normalise(outcome, context, timeOf).leaves)
  const valuesOf = (values: readonly string[] = []): string => [...values].sort().join()
  for (const path of new Set([...first.keys(), ...second.keys()]))
    if (valuesOf(first.get(path)) !== valuesOf(second.get(path))) noise.add(path)
  return true
}

/** A value that only looks like a time, or a deadline that is extended, is the same in each trial. It is then compared exactly. */
function learnTimes(a: Outcome, b: Outcome, noise: Set<string>): void {
  const timesAt = ({ changes }: Outcome, path: string): string =>
    changes
      .flatMap(
        ({ table, row }) =>
          (path.startsWith(`${table}.`) && String(row[path.slice(table.length + 1)]).match(TIME)) || [],
      )
      .sort()
      .join()
  const isApart = Math.abs(Number(a.times?.[0]) - Number(b.times?.[0])) >= 1000
  const fixed = [...noise].filter((path) => path.endsWith(FIXED)).map((path) => path.slice(0, -1))
  for (const path of new Set([...a.changes.flatMap(changedFields), ...fixed]))
    if (timesAt(a, path) !== timesAt(b, path)) noise.add(path + MOVING)
    else if (isApart && timesAt(a, path) !== '') noise.add(path + FIXED)
}
