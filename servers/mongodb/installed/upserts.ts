import { refusal } from '../errors.js'
import { type Fields, isFields, isRegex, listOf, numberOf } from './bson.js'
import { errorIn } from './mongod.js'
import { commandName } from './refusals.js'

/** A condition that no document meets, and that adds no field to an inserted one. */
const NEVER = { _seedbed: { $exists: true } }

/** The error for a repeated `findAndModify` whose first attempt has inserted. */
const WAS_INSERT = 40_608

/** The two steps of a command with one upsert: it looks for a document, and inserts one if there is none. */
export class Upsert {
  private constructor(
    private readonly filter: Fields,
    private readonly change: unknown,
    private readonly commandWith: (filter: Fields, change: unknown, upsert: boolean) => Fields,
  ) {}

  /** Returns undefined for any other command. */
  static in(command: Fields): Upsert | undefined {
    const [statement, ...others] = listOf(command.updates)
    const { query = {}, update, upsert, remove } = command
    if (commandName(command) === 'findAndModify' && isSet(upsert) && !isSet(remove) && isFields(query))
      return new Upsert(query, update, (query, update, upsert) => ({ ...command, query, update, upsert }))
    if (others.length > 0 || !isSet(statement?.upsert) || !isFields(statement.q)) return undefined
    return new Upsert(statement.q, statement.u, (q, u, upsert) => ({
      ...command,
      updates: [{ ...statement, q, u, upsert }],
    }))
  }

  /** Returns the command that changes an existing document. */
  look(): Fields {
    return this.commandWith(this.filter, this.change, false)
  }

  foundNothing(reply: Fields): boolean {
    const error = errorIn(reply)
    if (error !== undefined) return error.code === WAS_INSERT
    return numberOf((isFields(reply.lastErrorObject) ? reply.lastErrorObject : reply).n) === 0
  }

  /** @param isBlind - whether it ignores documents that have appeared since the look */
  insert(id: unknown, isBlind: boolean): Fields {
    const [filter, change] = withFixedOrder(this.filter, this.change)
    return this.commandWith(isBlind ? { ...filter, ...NEVER } : filter, withId(filter, change, id), true)
  }

  /** Returns whether the server would begin again after this reply: it does after a duplicate key, if the filter asks for exactly that key. */
  isRepeatedAfter(reply: Fields): boolean {
    const { code, keyPattern } = errorIn(reply) ?? {}
    if (code !== 11_000 || !isFields(keyPattern)) return false
    const conditions = conditionsOf(this.filter)
    return (
      conditions.every(([path, value]) => path in keyPattern && isEquality(value)) &&
      Object.keys(keyPattern).every((key) => conditions.some(([path]) => path === key))
    )
  }
}

export const isSet = (flag: unknown): boolean => flag === true || numberOf(flag) > 0

/** Returns the conditions that every selected document meets. */
function conditionsOf(filter: Fields): [path: string, value: unknown][] {
  return Object.entries(filter).flatMap(([path, value]) => {
    const parts = listOf(value)
    if (path === '$and' || (path === '$or' && parts.length === 1)) return parts.flatMap(conditionsOf)
    return path === '$comment' ? [] : [[path, value]]
  })
}

function isEquality(value: unknown): boolean {
  if (!isFields(value) || !commandName(value).startsWith('$')) return !isRegex(value)
  const { $in = value.$all } = value
  return '$eq' in value || (Array.isArray($in) && $in.length === 1 && !isRegex($in[0]))
}

const isId = (path: string): boolean => path === '_id' || path.startsWith('_id.')

const namesId = (filter: Fields): boolean =>
  conditionsOf(filter).some(([path, value]) => isId(path) && isEquality(value))

const isReplacement = (change: unknown): change is Fields =>
  isFields(change) && !commandName(change).startsWith('$')

/** Returns a change with which an inserted document gets this id, unless it has one. A replacement then fits no existing document. */
function withId(filter: Fields, change: unknown, _id: unknown): unknown {
  if (namesId(filter)) return change
  if (Array.isArray(change)) {
    const $cond = [{ $eq: [{ $type: '$_id' }, 'missing'] }, _id, '$_id']
    return [...(change as unknown[]), { $set: { _id: { $cond } } }]
  }
  if (!isFields(change)) return change
  if (!commandName(change).startsWith('$')) return { _id, ...change }
  if (Object.values(change).some((fields) => !isFields(fields) || Object.keys(fields).some(isId)))
    return change
  return { ...change, $setOnInsert: { ...(change.$setOnInsert as Fields | undefined), _id } }
}

/** Returns the fields that an inserted document gets from a filter, without `_id`. */
const equalitiesOf = (filter: Fields): [path: string, value: unknown][] =>
  conditionsOf(filter)
    .filter(([path, value]) => path !== '_id' && !path.startsWith('$') && isEquality(value))
    .map(([path, value]) => {
      if (!isFields(value) || !commandName(value).startsWith('$')) return [path, value]
      return [path, '$eq' in value ? value.$eq : ((value.$in ?? value.$all) as unknown[])[0]]
    })

const overlap = (a: string, b: string): boolean => `${a}.`.startsWith(`${b}.`) || `${b}.`.startsWith(`${a}.`)

/**
 * Returns the filter and the change for an insert. The server copies the fields of a filter in the order of a hash table, so several of them move into the change.
 *
 * @throws ServerError when several must stay, because the change computes with them
 */
function withFixedOrder(filter: Fields, change: unknown): [filter: Fields, change: unknown] {
  const all = equalitiesOf(filter)
  // The server rejects these filters.
  const isInvalid = '$expr' in filter || all.some(([a], i) => all.slice(0, i).some(([b]) => overlap(a, b)))
  if (all.length < 2 || isInvalid || isReplacement(change)) return [filter, change]
  const rest = { ...Object.fromEntries(conditionsOf(filter).filter(([path]) => path === '_id')), ...NEVER }
  if (Array.isArray(change)) {
    const $set = Object.fromEntries(all.map(([path, $literal]) => [path, { $literal }]))
    return [rest, [{ $set }, ...(change as unknown[])]]
  }
  const { $set, $setOnInsert } = change as Record<string, Fields | undefined>
  const changed = listOf(Object.values(change as Fields)).flatMap((fields) => Object.keys(fields))
  const needed = all.filter(([path]) => !Object.hasOwn({ ...$set, ...$setOnInsert }, path))
  const staying = needed.filter(([path]) => changed.some((one) => overlap(one, path)))
  if (staying.length > 1) throw refusal('an upsert that computes with several fields of its filter')
  const moved = Object.fromEntries(needed.filter((one) => !staying.includes(one)))
  return [
    { ...rest, ...Object.fromEntries(staying.map(([path, $eq]) => [path, { $eq }])) },
    { ...(change as Fields), $setOnInsert: { ...$setOnInsert, ...moved } },
  ]
}

/** Returns the command `bulkWrite` with ids for its upserts. */
export function withIds(command: Fields, newId: () => unknown): Fields {
  const ops = listOf(command.ops).map((op) => {
    const { filter, updateMods, upsert } = op
    if (!isSet(upsert) || !isFields(filter)) return op
    if (isReplacement(updateMods) && !namesId(filter) && !('_id' in updateMods))
      throw refusal('in client.bulkWrite, replaceOne with upsert and without _id')
    if (!isReplacement(updateMods) && equalitiesOf(filter).length > 1)
      throw refusal('in client.bulkWrite, an upsert with several fields in its filter')
    return { ...op, updateMods: withId(filter, updateMods, newId()) }
  })
  return { ...command, ops }
}
