import { createHash } from 'node:crypto'
import { binary, type Fields, isFields, keyOf, listOf, numberOf, timestamp } from './bson.js'
import { batchIn, cursorIn, errorIn, isOk } from './mongod.js'
import { type Names, withoutRealNames } from './names.js'
import { commandName, DEFINITIONS, namespaceOf } from './refusals.js'
import type { Translation } from './translation.js'

/** Fields that describe the real replica set. */
const OF_REAL_SET = ['opTime', 'electionId', 'lastCommittedOpTime', 'topologyVersion', 'collectionUUID']

/** A server without authentication does not sign its times. */
const SIGNATURE = { hash: binary(Buffer.alloc(20)), keyId: 0n }

/** Returns a reply with virtual times, and without real names. */
export function outward(command: Fields, given: Fields, names: Names): Fields {
  const time = timestamp(names.last.virtual)
  const scrubbed = (part: Fields): Fields =>
    typeof part.errmsg === 'string' ? { ...part, errmsg: withoutRealNames(part.errmsg) } : part
  const reply = { ...scrubbed(given) }
  for (const key of OF_REAL_SET) delete reply[key]
  if ('writeErrors' in reply) reply.writeErrors = listOf(reply.writeErrors).map(scrubbed)
  if ('nErrors' in reply) reply.cursor = { ...cursorIn(reply), firstBatch: batchIn(reply).map(scrubbed) }
  const snapshot = (command.readConcern as Fields | undefined)?.atClusterTime ?? time
  if ('atClusterTime' in reply) reply.atClusterTime = snapshot
  // The driver keeps the time of the first batch.
  if ('atClusterTime' in cursorIn(reply))
    reply.cursor = { ...cursorIn(reply), atClusterTime: 'getMore' in command ? undefined : snapshot }
  return { ...reply, $clusterTime: { clusterTime: time, signature: SIGNATURE }, operationTime: time }
}

/** Returns values in an order that depends only on them and on the salt. */
export function shuffled<T>(
  items: readonly T[],
  salt: number,
  by: (item: T) => unknown = (item) => item,
): T[] {
  return items
    .map((item) => ({
      item,
      key: createHash('sha1')
        .update(`${salt} ${keyOf(by(item))}`)
        .digest('hex'),
    }))
    .sort((a, b) => (a.key < b.key ? -1 : 1))
    .map(({ item }) => item)
}

/** Translates a complete list of collections. */
export function collectionList(reply: Fields, names: Names, salt: number): Fields {
  const firstBatch = shuffled(batchIn(reply), salt, ({ name }) => name).map((one) =>
    isFields(one.info) && 'uuid' in one.info
      ? { ...one, info: { ...one.info, uuid: names.uuid(one.info.uuid) } }
      : one,
  )
  return { ...reply, cursor: { ...cursorIn(reply), firstBatch } }
}

/** Translates a list of databases. The sizes of the real files depend on the real clock, so all are 0. */
export function databaseList(reply: Fields): Fields {
  if (!('totalSize' in reply)) return reply
  const databases = listOf(reply.databases).map((one) => ({ ...one, sizeOnDisk: 0n, empty: false }))
  return { ...reply, databases, totalSize: 0n, totalSizeMb: 0n }
}

/** Returns what a command has changed, as the built-in server names it: `insert shop.orders`. */
export function changesBy({ command, spaces, output }: Translation, reply: Fields): string[] {
  const name = commandName(command)
  const ns = name === 'renameCollection' ? String(command.to) : namespaceOf(command)
  const some = (count: unknown, op: string): string[] =>
    numberOf(count) > 0 ? spaces.map((one) => `${op} ${one}`) : []
  if (output !== undefined) return [`insert ${output}`]
  if (!isOk(reply) || 'retriedStmtId' in reply) return []
  if (Array.isArray(reply.retriedStmtIds) && reply.retriedStmtIds.length === reply.n) return []
  switch (name) {
    case 'insert':
    case 'delete':
      return some(reply.n, name)
    case 'update': {
      // An `updateMany` that fails does not count the documents that it has changed before.
      const mayBePartial = errorIn(reply) !== undefined && listOf(command.updates).some(({ multi }) => multi)
      return [
        ...some(listOf(reply.upserted).length, 'insert'),
        ...some(mayBePartial ? 1 : reply.nModified, 'replace'),
      ]
    }
    case 'findAndModify': {
      const { n, updatedExisting } = reply.lastErrorObject as Fields
      return some(n, updatedExisting === undefined ? 'delete' : updatedExisting ? 'replace' : 'insert')
    }
    case 'bulkWrite':
      return [
        ...some(numberOf(reply.nInserted) + numberOf(reply.nUpserted), 'insert'),
        ...some(numberOf(reply.nModified) + numberOf(reply.nErrors), 'replace'),
        ...some(reply.nDeleted, 'delete'),
      ]
    case 'createIndexes':
      if (reply.numIndexesBefore === reply.numIndexesAfter && reply.createdCollectionAutomatically !== true)
        return []
  }
  return DEFINITIONS.has(name) ? [`${DEFINITIONS.get(name)} ${ns}`] : []
}
