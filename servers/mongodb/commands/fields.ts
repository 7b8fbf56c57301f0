import { allowOnly, fail } from '../errors.js'
import { isNumber } from '../numbers.js'
import { type Document, fieldOf, isDocument, isNil, typeOf } from '../values.js'

/** The fields that drivers add to all commands. */
const COMMON =
  '$db $clusterTime $readPreference lsid txnNumber autocommit startTransaction readConcern writeConcern maxTimeMS comment apiVersion apiStrict apiDeprecationErrors'

/** The further fields of commands and their statements. Each is either simulated or without an effect on the answer, such as `allowDiskUse`. */
const FIELDS: Readonly<Record<string, string>> = {
  find: 'filter projection sort skip limit batchSize singleBatch hint collation let tailable awaitData allowDiskUse allowPartialResults noCursorTimeout oplogReplay',
  aggregate: 'pipeline cursor hint collation let allowDiskUse bypassDocumentValidation',
  count: 'query skip limit hint collation fields',
  distinct: 'key query hint collation',
  getmore: 'collection batchSize',
  killcursors: 'cursors',
  insert: 'documents ordered bypassDocumentValidation',
  update: 'updates ordered bypassDocumentValidation let',
  updates: 'q u multi upsert arrayFilters sort hint collation',
  delete: 'deletes ordered bypassDocumentValidation let',
  deletes: 'q limit hint collation',
  bulkwrite: 'ops nsInfo ordered errorsOnly bypassDocumentValidation let cursor',
  findandmodify:
    'query update remove new upsert fields sort arrayFilters hint collation let bypassDocumentValidation',
  create:
    'capped size max validator validationLevel validationAction collation changeStreamPreAndPostImages storageEngine indexOptionDefaults',
  collmod: 'validator validationLevel validationAction changeStreamPreAndPostImages index',
  createindexes: 'indexes commitQuorum',
  dropindexes: 'index',
  listindexes: 'cursor',
  listcollections: 'filter cursor nameOnly authorizedCollections',
  listdatabases: 'filter nameOnly authorizedDatabases',
  renamecollection: 'to dropTarget',
  drop: '',
  dropdatabase: '',
  committransaction: 'recoveryToken',
  aborttransaction: 'recoveryToken',
}

const TYPES: Readonly<Record<string, RegExp>> = {
  object: /^(filter|projection|sort|collation|let|cursor|query|q|fields|validator)$/,
  array: /^(pipeline|documents|updates|deletes|arrayFilters|indexes|cursors|ops|nsInfo)$/,
  number: /^(skip|limit|batchSize|maxTimeMS|size|max)$/,
}

/** Options that MongoDB has, and that change nothing while they are false. */
const FLAGS = /^(returnKey|showRecordId|explain)$/

const REQUIRED = /^(pipeline|documents|updates|deletes|indexes|cursors|ops|nsInfo|key|q|u|to)$/

function checked(given: Document, name: string, more: readonly string[]): Document {
  const known = FIELDS[name].split(' ')
  if (name === 'find' && given.filter === null) fail(14, 'Expected field filter to be of type object')
  const fields = Object.entries(given).filter(
    ([field, value]) => !isNil(value) && !(value === false && FLAGS.test(field)),
  )
  const result = Object.fromEntries(fields)
  allowOnly(result, [...known, ...more], name)
  for (const field of known)
    if (REQUIRED.test(field) && !(field in result))
      fail(40_414, `BSON field '${name}.${field}' is missing but a required field`)
  for (const [field, value] of fields) {
    const wanted = Object.keys(TYPES).find((type) => TYPES[type].test(field))
    if (wanted !== undefined && wanted !== (isNumber(value) ? 'number' : typeOf(value)))
      fail(
        14,
        `BSON field '${name}.${field}' is the wrong type '${typeOf(value)}', expected type '${wanted}'`,
      )
    if (wanted === 'number' && Number(value) < 0 && !(name === 'count' && field === 'limit'))
      fail(2, `BSON field '${field}' value must be >= 0, actual value '${Number(value)}'`)
    if (/^(documents|updates|deletes|indexes)$/.test(field) && !(value as unknown[]).every(isDocument))
      fail(14, `BSON field '${name}.${field}' must be an array of objects`)
    if (wanted === 'number') result[field] = Math.trunc(Number(value)) || 0
    if (/^(documents|updates|deletes|ops)$/.test(field) && (value as unknown[]).length === 0)
      fail(16, 'Write batch sizes must be between 1 and 100000. Got 0 operations.')
    if (field === 'updates' || field === 'deletes')
      result[field] = (value as Document[]).map((one) => checked(one, field, []))
  }
  return result
}

/**
 * Returns a command without its fields that are null.
 *
 * @throws ServerError for a field that is invalid or not simulated
 */
export function checkedCommand(command: Document): Document {
  const [name] = Object.keys(command)
  const { readConcern, writeConcern } = command
  if (isDocument(readConcern))
    allowOnly(readConcern, ['level', 'afterClusterTime', 'atClusterTime'], 'readConcern')
  if (isDocument(writeConcern))
    allowOnly(writeConcern, ['w', 'j', 'fsync', 'wtimeout', 'wtimeoutMS'], 'writeConcern')
  if (command.apiStrict === true && name === 'distinct')
    fail(323, 'Provided apiStrict:true, but the command distinct is not in API Version 1')
  return fieldOf(FIELDS, name.toLowerCase()) === undefined
    ? command
    : checked(command, name.toLowerCase(), [name, ...COMMON.split(' ')])
}
