/** The changes that give a refused route the rows that it needs. */
import { type Attempt, type SentField, slotOf } from '../builder.js'
import { type Data, type Lookup, meets, schemaOfColumn } from '../data/data.js'
import { depthOf, insert } from '../data/new-rows.js'
import { at } from '../json.js'
import { isDenied, isReading, isScalar, isSuccess, type Scalar, type Schema, textIn } from '../operation.js'
import { isEntry } from '../roles.js'
import type { Exchange, Progress, Sender } from '../sender.js'
import type { User } from '../user.js'

export interface Change {
  /** Tells it from the other changes after the same refusal. */
  readonly key: string
  /** See `Reached.isFurther`. */
  readonly aim: SentField | boolean
  /** Whether it is no part of the budget of its route. */
  readonly isFree?: boolean
  /** Changes the route or the data. Returns false if it cannot. */
  apply(): boolean | Promise<boolean>
  /** Replaces the usual test of whether the request has come further. */
  readonly isFurther?: (next: Exchange) => boolean
  /** Is called if the request has come further. */
  keep?(): void
}

/** A route that was refused, and the data at that time. */
export interface Stuck {
  readonly sender: Sender
  readonly route: Progress
  readonly refusal: Exchange
  readonly data: Data
}

/** The largest numbers of lookups that are followed, of existing rows that are tried for each, and of states of rows. */
const MOST = { lookups: 4, rows: 3, states: 8 }

/** Returns a change of the way in which the requests of a route are built. */
export function setting(
  route: Progress,
  key: string,
  parts: Partial<Attempt>,
  aim: Change['aim'] = false,
): Change {
  return { key, aim, apply: () => Boolean(Object.assign(route, parts)) }
}

export function bind(route: Progress, field: SentField, make: () => Scalar): true {
  route.bound = new Map([...route.bound, [slotOf(field), make]])
  return true
}

/** Returns the fields whose value a statement has looked up. A small number may be in several. */
export const fieldsIn = ({ built }: Exchange, { value }: Lookup): SentField[] =>
  built.fields.filter(
    (field) =>
      field.value !== undefined &&
      typeof field.value !== 'boolean' &&
      field.schema.enum === undefined &&
      textIn(field.value).toLowerCase() === value.toLowerCase(),
  )

/** Returns whether the service has looked for a thing that the request names. */
export const namesThing = ({ data, refusal }: Stuck): boolean =>
  data.lookupsIn(refusal.statements).some((lookup) => fieldsIn(refusal, lookup).length > 0)

/** A lookup, with the field whose value it has looked for. */
interface Open {
  readonly lookup: Lookup
  readonly field?: SentField
  readonly isMissing: boolean
}

/** Returns the lookups that may have caused a refusal: those of its fields, and those that have found nothing. A table without rows has none to find. */
function openLookups({ refusal, data }: Stuck): Open[] {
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
  const nameOf = (one: Open): string => `${one.lookup.table} ${one.field && slotOf(one.field)}`
  return all
    .filter((one, i) => all.findIndex((other) => nameOf(other) === nameOf(one)) === i)
    .sort((a, b) => Number('field' in b) - Number('field' in a) || Number(b.isMissing) - Number(a.isMissing))
    .slice(0, MOST.lookups)
}

/** Returns the changes that give a request the rows that its statements have looked for: existing ones, and new ones from the route that makes them. */
export function suppliesFor(stuck: Stuck, isNested = false): Change[] {
  const { sender, route, data } = stuck
  if (route.role === 'login') return []
  const all = openLookups(stuck)
  if (all.length === 0) return newThingsFor(stuck)
  const groups = all.map(({ lookup, field }) => {
    const { table, column } = lookup
    // The two ends of a transfer must differ.
    const named = all.flatMap((one) => (one.lookup.table === table ? one.lookup.value : []))
    const others = field
      ? data.valuesFor(lookup, route.user).filter((one) => !named.includes(String(one)))
      : []
    const existing = others.slice(0, MOST.rows).map((value): Change => ({
      key: `${slotOf(field!)} = ${value}`,
      aim: true,
      apply: () => bind(route, field!, () => value),
    }))
    const maker = sender.makers.get(table)
    if (maker === undefined || maker.operation === route.operation || isEntry(maker.role)) return existing
    const make = async (user: User): Promise<boolean> => {
      const { answer, changes } = await remade(
        { ...stuck, route: { ...maker, user, isFresh: true } },
        isNested,
      )
      const value = changes.find((one) => one.table === table && one.change === 'added')?.row[column]
      return (
        isSuccess(answer) && (field === undefined || (isScalar(value) && bind(route, field, () => value)))
      )
    }
    const users = [...new Set([route.user, maker.user])]
    return [
      ...existing,
      ...users.map((user): Change => ({
        key: `new ${table} for ${field && slotOf(field)} of ${user.label}`,
        aim: true,
        apply: () => make(user),
      })),
    ]
  })
  // A statement with two wrong ids may get the same error while one is left.
  const firsts = all.flatMap(({ lookup, field, isMissing }, i) => {
    const taken = all.slice(0, i).filter((one) => one.lookup.table === lookup.table).length
    return isMissing && field ? groups[i].slice(taken, taken + 1) : []
  })
  const together = async (): Promise<boolean> => {
    for (const change of firsts) await change.apply()
    return true
  }
  const key = firsts.map((change) => change.key).join()
  return [...groups.flat(), ...(firsts.length > 1 ? [{ key, aim: true, apply: together }] : [])]
}

/** Returns the changes that send the route again which has issued an id of the request. The statements of a store without tables show no rows. */
function newThingsFor({ sender, route, refusal: { built, answer } }: Stuck): Change[] {
  return (isDenied(answer) || isReading(route.operation) ? [] : built.fields).flatMap((own) => {
    const { maker, keys = [] } = (own.known.length > 0 && sender.newIds.get(textIn(own.value))) || {}
    const field = built.fields.find(({ name }) => built.missing.includes(name)) ?? own
    const apply = async (): Promise<boolean> => {
      const id = at((await sender.exchange({ ...maker!, isFresh: true })).answer.json, ...keys)
      return isScalar(id) && bind(route, field, () => id)
    }
    return maker ? { key: `new ${slotOf(own)}`, aim: false, apply } : []
  })
}

/** Sends a route again. If its first request has used up a row, such as the last piece, it gets another one. */
async function remade(stuck: Stuck, isNested: boolean): Promise<Exchange> {
  const { sender, route } = stuck
  let refusal = await sender.exchange(route)
  for (const change of isNested ? [] : suppliesFor({ ...stuck, refusal }, true))
    if (!isSuccess(refusal.answer) && (await change.apply())) refusal = await sender.exchange(route)
  return refusal
}

/**
 * Returns the changes that insert a row which a statement has not found, and which no route makes.
 *
 * @param most - the largest number of empty tables to which its table may refer in a row
 */
export function insertionsFor(stuck: Stuck, most: number): Change[] {
  const { sender, route, data } = stuck
  if (route.role === 'login') return []
  return openLookups(stuck)
    .filter(
      ({ lookup, isMissing }) =>
        isMissing &&
        !sender.makers.has(lookup.table) &&
        data.columnsOf(lookup.table).length > 0 &&
        Math.min(3, depthOf(data, lookup.table)) <= most,
    )
    .map(({ lookup: { table, column, value, conditions }, field }): Change => ({
      key: `insert ${table} ${field && slotOf(field)}`,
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
          row !== undefined && (field === undefined || (isScalar(stored) && bind(route, field, () => stored)))
        )
      },
    }))
}

/** Returns the fields that a table would take: its columns, or those of its documents. */
function fieldsOfTable(data: Data, table: string): [string, Schema][] {
  const columns = data.columnsOf(table)
  if (columns.length === 0)
    return Object.entries(data.rows(table).at(0) ?? {})
      .filter(
        ([name, value]) =>
          isScalar(value) && !name.startsWith('_') && !/^\d{4}-\d\d-\d\dT/.test(String(value)),
      )
      .map(([name, value]) => [name, { type: typeof value }])
  return columns
    .filter(
      ({ type, hasDefault, isList }, position) => position > 0 && !isList && !(hasDefault && type === 'time'),
    )
    .map((column) => [column.name, schemaOfColumn(column)])
}

/** Returns the changes that give a body without known fields the columns of a table. Its handler probably passes it on whole. */
export function columnsFor({ route, refusal, data }: Stuck): Change[] {
  const isBlank =
    route.operation.body !== undefined && refusal.built.fields.every(({ place }) => place !== 'body')
  if (!isBlank || route.operation.call !== undefined) return []
  const tables = refusal.statements.toReversed().flatMap(({ reads, writes }) => [...writes, ...reads])
  return [...new Set(tables)]
    .filter((table) => data.inside.mayEdit(table) && fieldsOfTable(data, table).length > 0)
    .slice(0, 2)
    .map((table) => {
      const properties = Object.fromEntries(fieldsOfTable(data, table))
      const added = { properties, required: Object.keys(properties) }
      return setting(route, `columns of ${table}`, { added }, true)
    })
}

/**
 * Returns the changes that give another state to a row which the request names, for a route such as a refund. The state that it needs may come only
 * from outside, as with the webhook of a payment.
 */
export function statesFor(stuck: Stuck): Change[] {
  const { route, refusal, data } = stuck
  if (route.isEnrolling || ![400, 409, 412, 422].includes(refusal.answer.status)) return []
  const read = new Set(refusal.statements.flatMap(({ reads }) => reads))
  return openLookups(stuck)
    .filter(({ field, isMissing, lookup }) => field !== undefined && !isMissing && read.has(lookup.table))
    .flatMap(({ lookup: { table, column, value } }) => {
      const rows = data.rows(table).filter((one) => meets(one, { [column]: value }))
      const isOwn = data.rowsOf(route.user).at(0)?.table === table
      if (rows.length !== 1 || isOwn || !data.inside.mayEdit(table)) return []
      const where = { [column]: rows[0][column] }
      return data.columnsOf(table).flatMap(({ name, choices, isList }) =>
        choices
          .filter((choice) => !isList && choice !== rows[0][name])
          .map((choice) => {
            const sentence = `set ${name} to ${JSON.stringify(choice)} in the row of ${table} with ${column} ${value}`
            return {
              key: `${table} ${name} = ${choice}`,
              aim: false,
              apply: async () =>
                (await data.inside.edit({ table, values: { [name]: choice }, where }, sentence)) !==
                undefined,
            }
          }),
      )
    })
    .slice(0, MOST.states)
}
