/** The changes of a request and of the data that may lead a refused route further. */
import { integer } from 'fast-check'
import type { SentField } from '../builder.js'
import { type Data, type Lookup, meets } from '../data/data.js'
import { complaintsIn } from '../complaints.js'
import { literalsOnLinesWith, patternsNear } from '../data/literals.js'
import { depthOf, insert } from '../data/new-rows.js'
import { isNumeric, isScalar, isSuccess, itemsOf, type Scalar, textIn } from '../operation.js'
import { matches, textsFor } from '../patterns.js'
import { isEntry } from '../roles.js'
import type { Exchange, Progress, Sender } from '../sender.js'
import type { User } from '../user.js'
import { USUAL_PASSWORD } from '../value-rules.js'
import type { Values } from '../values.js'
import { mentions } from './progress.js'

export interface Change {
  /** Tells it from the other changes after the same refusal. */
  readonly key: string
  /** See `Reached.isFurther`. */
  readonly aim: SentField | boolean
  /** Whether it is no part of the budget of its route. */
  readonly isFree?: boolean
  /** Changes the route or the data. Returns false if it cannot. */
  apply(): boolean | Promise<boolean>
  /** Is called if the request has come further. */
  keep?(): void
}

/** A route that was refused, and the data at that time. */
export interface Stuck {
  readonly sender: Sender
  readonly route: Progress
  readonly refusal: Exchange
  readonly data: Data | undefined
}

/** The largest numbers of lookups that are followed, of existing rows that are tried for each, and of regular expressions for a field. */
const MOST = { lookups: 4, rows: 3, patterns: 3 }
const LONGEST_TEXT = 300
const DAY = 86_400_000

function bind(route: Progress, name: string, make: () => Scalar): true {
  route.bound = new Map([...route.bound, [name, make]])
  return true
}

/** Returns the fields whose value a statement has looked up. A small number may be in several. */
const fieldsIn = ({ built }: Exchange, { value }: Lookup): SentField[] =>
  built.fields.filter(
    (field) =>
      field.value !== undefined &&
      typeof field.value !== 'boolean' &&
      field.schema.enum === undefined &&
      textIn(field.value).toLowerCase() === value.toLowerCase(),
  )

/** Returns whether the service has looked for a thing that the request names. */
export const namesThing = ({ data, refusal }: Stuck): boolean =>
  data?.lookupsIn(refusal.statements).some((lookup) => fieldsIn(refusal, lookup).length > 0) === true

/** A lookup, with the field whose value it has looked for. */
interface Open {
  readonly lookup: Lookup
  readonly field?: SentField
  readonly isMissing: boolean
}

/** Returns the lookups that may have caused a refusal: those of its fields, and those that have found nothing. A table without rows has none to find. */
function openLookups({ refusal }: Stuck, data: Data): Open[] {
  const empty = (refusal.statements.findLast(({ reads }) => reads.length > 0)?.reads ?? [])
    .filter((table) => data.inside.mayEdit(table) && !table.endsWith('*') && data.rows(table).length === 0)
    .map((table): Lookup => ({ table, column: '', value: '', conditions: {} }))
  const all = [...data.lookupsIn(refusal.statements), ...empty].flatMap((lookup): Open[] => {
    const { table, column, value, conditions } = lookup
    const isMissing = !data.rows(table).some((row) => meets(row, { ...conditions, [column]: value }))
    const fields = fieldsIn(refusal, lookup)
    return fields.length > 0
      ? fields.map((field) => ({ lookup, field, isMissing }))
      : isMissing
        ? [{ lookup, isMissing }]
        : []
  })
  const nameOf = (one: Open): string => `${one.lookup.table} ${one.field?.name}`
  return all
    .filter((one, i) => all.findIndex((other) => nameOf(other) === nameOf(one)) === i)
    .sort((a, b) => Number('field' in b) - Number('field' in a) || Number(b.isMissing) - Number(a.isMissing))
    .slice(0, MOST.lookups)
}

/** Returns the changes that give a request the rows that its statements have looked for: existing ones, and new ones from the route that makes them. */
export function suppliesFor(stuck: Stuck): Change[] {
  const { sender, route, data } = stuck
  if (data === undefined || route.role === 'login') return []
  return openLookups(stuck, data).flatMap(({ lookup, field }) => {
    const { table, column } = lookup
    const others = field
      ? data.valuesFor(lookup, route.user).filter((one) => String(one) !== lookup.value)
      : []
    const existing = others.slice(0, MOST.rows).map((value): Change => ({
      key: `${field!.name} = ${value}`,
      aim: true,
      apply: () => bind(route, field!.name, () => value),
    }))
    const maker = sender.makers.get(table)
    if (maker === undefined || maker.operation === route.operation || isEntry(maker.role)) return existing
    const make = async (user: User): Promise<boolean> => {
      const { answer, changes } = await sender.exchange({ ...maker, user, isFresh: true, pick: undefined })
      const value = changes.find((one) => one.table === table && one.change === 'added')?.row[column]
      return (
        isSuccess(answer) &&
        (field === undefined || (isScalar(value) && bind(route, field.name, () => value)))
      )
    }
    const users = [...new Set([route.user, maker.user])]
    return [
      ...existing,
      ...users.map((user): Change => ({
        key: `new ${table} of ${user.label}`,
        aim: true,
        apply: () => make(user),
      })),
    ]
  })
}

/**
 * Returns the changes that insert a row which a statement has not found, and which no route makes.
 *
 * @param most - the largest number of empty tables to which its table may refer in a row
 */
export function insertionsFor(stuck: Stuck, most: number): Change[] {
  const { sender, route, data } = stuck
  if (data === undefined || route.role === 'login') return []
  return openLookups(stuck, data)
    .filter(
      ({ lookup, isMissing }) =>
        isMissing &&
        !sender.makers.has(lookup.table) &&
        data.columnsOf(lookup.table).length > 0 &&
        Math.min(3, depthOf(data, lookup.table)) <= most,
    )
    .map(({ lookup: { table, column, value, conditions }, field }): Change => ({
      key: `insert ${table} ${field?.name}`,
      aim: true,
      async apply() {
        const cells = { ...conditions, ...(field === undefined && column !== '' && { [column]: value }) }
        const isKey =
          data.columnsOf(table)[0].name === column || data.column(table, column)?.hasDefault === true
        const needs = { data, values: sender.values, user: route.user }
        const row = await insert(
          needs,
          table,
          field === undefined || isKey ? cells : { ...cells, [column]: value },
        )
        const stored = row?.[column]
        return (
          row !== undefined &&
          (field === undefined || (isScalar(stored) && bind(route, field.name, () => stored)))
        )
      },
    }))
}

/** Returns the changes that add or leave out the optional fields, and that give one field another value: those that the refusal names, or else all. */
export function variationsFor(stuck: Stuck): Change[] {
  const { sender, route, refusal } = stuck
  const { status } = refusal.answer
  if (status === 401) return []
  const apply = (): boolean => Boolean(Object.assign(route, { isBare: !route.isBare, isMinimal: false }))
  const optional = sender.builder.hasOptionalFields(route)
    ? [{ key: 'optional fields', aim: true, apply }]
    : []
  // The only statement of a denied request has read its user.
  return status === 403 && refusal.statements.length <= 1 ? optional : [...optional, ...otherValues(stuck)]
}

function otherValues(stuck: Stuck): Change[] {
  const { route, refusal } = stuck
  const fields = refusal.built.fields.filter(
    ({ place, name }, i, all) => place !== 'header' && all.findIndex((one) => one.name === name) === i,
  )
  const named = fields.filter((field) => mentions(refusal, field))
  // An id that has reached its table has the right form.
  const ids = (stuck.data?.lookupsIn(refusal.statements) ?? []).filter(({ table, column, value }) =>
    stuck.data!.rows(table).some((row) => textIn(row[column]) === value && value.length >= 6),
  )
  const isKnown = (field: SentField): boolean =>
    ids.some((lookup) => fieldsIn(refusal, lookup).includes(field))
  const varied = (named.length > 0 ? named : fields.filter(({ value }) => value !== undefined)).filter(
    (field) => !isKnown(field),
  )
  return varied
    .flatMap((field) =>
      valuesFor(stuck, field).map(([kind, make], position) => ({
        position,
        key: `${field.name} as ${kind}`,
        aim: field,
        apply: () => bind(route, field.name, make),
      })),
    )
    .sort((a, b) => a.position - b.position)
}

type Variation = readonly [kind: string, make: () => Scalar]

const constants = (values: readonly unknown[]): Variation[] =>
  [...new Set(values.filter(isScalar))].map((value) => [String(value), () => value])

function valuesFor(stuck: Stuck, field: SentField): Variation[] {
  const { name, schema, value, place } = field
  const limits = numbersSaidOf(stuck.refusal, name)
  if (schema.enum !== undefined)
    return constants(
      itemsOf(schema.enum)
        .filter((one) => one !== value)
        .slice(0, 4),
    )
  if (typeof value === 'boolean') return constants([!value])
  // The statements of a store without tables do not show which id is wanted.
  const answered = stuck.sender.newIds.slice(0, MOST.rows)
  const ids = [...answered, ...(stuck.data?.someIds ?? [])]
  if (isNumeric(schema))
    return constants(
      [
        ...limits.flatMap((limit) => [limit, limit + 1, limit - 1]),
        ...ids.filter((id) => /^\d+$/.test(String(id))),
        ...(place === 'path' ? [] : [100, 1]),
      ].filter((one) => String(one) !== String(value)),
    )
  // A lookup of any id shows the table, and `suppliesFor` then takes the right one.
  if (place === 'path' || schema.format === 'uuid') return constants(ids)
  if (textIn(schema.format).startsWith('date') || /^\d{4}-\d\d-\d\d/.test(textIn(value)))
    return [10, -1].map((days) => [
      `day ${days}`,
      () => new Date(Date.now() + days * DAY).toISOString().slice(0, textIn(value).length),
    ])
  return schema.format === undefined
    ? [
        ...constants(choicesFor(stuck, name)),
        ...shapesFor(stuck, field, limits),
        ...constants(answered),
        ...formsOf(stuck.sender.values, ids),
      ]
    : []
}

/** Returns the numbers in the complaints about a field. In any language, they are probably its limits. */
const numbersSaidOf = ({ answer }: Exchange, name: string): number[] =>
  complaintsIn(answer)
    .filter(({ path }) => path.at(-1) === name)
    .flatMap(({ text }) => text.match(/(?<![\w.-])\d{1,9}\b/g) ?? [])
    .slice(0, 2)
    .map(Number)

/** Returns texts for a field that a refusal names: some that match regular expressions of the code, and some with these lengths. */
function shapesFor(
  { data, refusal, sender: { values } }: Stuck,
  field: SentField,
  lengths: number[],
): Variation[] {
  if (!mentions(refusal, field) || refusal.statements.length > 1) return []
  const textFor = (pattern: string): string => {
    for (const text of textsFor(pattern, values.draw(integer()), 1, LONGEST_TEXT))
      if (matches(pattern, text) === true) return text
    return ''
  }
  const patterns = [
    ...patternsNear(data?.inside.code ?? [], field.name)
      .filter((pattern) => matches(pattern, textIn(field.value)) === false)
      .slice(0, MOST.patterns),
    ...lengths.filter((n) => n > 0 && n <= LONGEST_TEXT).flatMap((n) => [`^[a-z]{${n}}$`, `^[1-9]{${n}}$`]),
  ]
  return patterns.map((pattern) => [pattern, () => textFor(pattern)])
}

/** Returns the values that columns with the name of a field allow, and the texts beside it in the code that the refusal quotes. */
function choicesFor({ data, refusal }: Stuck, name: string): string[] {
  if (data === undefined) return []
  const allowed = Object.keys(data.tables).flatMap((table) => data.column(table, name)?.choices ?? [])
  const quoted = refusal.answer.text.slice(0, 1000)
  const inCode = literalsOnLinesWith(data.inside.code, name).filter(
    (text) => /^[\w-]+$/.test(text) && text !== name && quoted.includes(text),
  )
  return [...allowed, ...inCode].slice(0, 3)
}

/** Returns the forms of text that services demand most often. */
const formsOf = (values: Values, ids: readonly Scalar[]): Variation[] => [
  ['address', () => `${values.word()}@example.com`],
  ['password', () => USUAL_PASSWORD],
  ...constants(ids.slice(0, 1)),
  ['time', () => new Date(Date.now() + DAY).toISOString()],
  ['URL', () => `https://example.com/${values.word()}`],
  ['digits', () => `08${values.draw(integer({ min: 1e9, max: 2e9 }))}`],
  ['sentence', () => `Some words about ${values.word()} for a test`],
]
