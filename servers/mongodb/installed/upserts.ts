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
    const { filter, change } = this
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

/** Returns the command `bulkWrite` with ids for its upserts. */
export function withIds(command: Fields, newId: () => unknown): Fields {
  const ops = listOf(command.ops).map((op) => {
    const { filter, updateMods, upsert } = op
    if (!isSet(upsert) || !isFields(filter)) return op
    if (isReplacement(updateMods) && !namesId(filter) && !('_id' in updateMods))
      throw refusal('in client.bulkWrite, replaceOne with upsert and without _id')
    return { ...op, updateMods: withId(filter, updateMods, newId()) }
  })
  return { ...command, ops }
}
