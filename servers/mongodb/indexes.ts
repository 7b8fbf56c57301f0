import { collationOf } from './collation.js'
import { allowOnly, fail, failure, type ServerError } from './errors.js'
import { checkValues } from './index-rules.js'
import { isNumber } from './numbers.js'
import { isPattern } from './patterns.js'
import { isConditions, query } from './queries.js'
import { keysAt } from './sort.js'
import { type Document, isDocument, isTrue, keyOf, reached, same, shown } from './values.js'

export interface Index {
  readonly v: number
  readonly key: Readonly<Record<string, unknown>>
  readonly name: string
  readonly unique?: boolean
  readonly sparse?: boolean
  readonly hidden?: boolean
  readonly partialFilterExpression?: Document
  readonly expireAfterSeconds?: number
  readonly collation?: Document
  readonly language_override?: string
}

/** Whether it keeps its keys in order, unlike a text, geo, hashed or wildcard index. */
export const isOrdered = ({ key }: Index): boolean =>
  Object.entries(key).every(([path, direction]) => isNumber(direction) && !path.endsWith('$**'))

/** Whether a sparse or partial index contains a document. */
export function contains(
  { key, sparse, partialFilterExpression, collation }: Index,
  document: Document,
): boolean {
  if (partialFilterExpression !== undefined)
    return query(partialFilterExpression, { collation: collationOf(collation) })(document)
  return (
    sparse !== true ||
    Object.keys(key).some((path) => reached(document, path.split('.')).some((value) => value !== undefined))
  )
}

/** Returns the path of the first array on the way to a field. */
function arrayOn(document: Document, path: string): string | undefined {
  const names = path.split('.')
  const index = names.findIndex((_, at) => Array.isArray(reached(document, names.slice(0, at + 1))[0]))
  return index < 0 || /^\d+$/.test(names[index + 1] ?? '') ? undefined : names.slice(0, index + 1).join('.')
}

/** @throws ServerError if the index cannot hold the values of a document, such as all combinations of two arrays */
export function checkIndexable(index: Index, document: Document): void {
  const paths = Object.keys(index.key)
  if (!isOrdered(index) && contains(index, document))
    checkValues(index.key, index.language_override, document)
  if (paths.length < 2 || !isOrdered(index)) return
  const [first, second] = new Set(paths.flatMap((path) => arrayOn(document, path) ?? []))
  if (second !== undefined && contains(index, document))
    fail(171, `cannot index parallel arrays [${second}] [${first}]`)
}

/** Returns the combinations of values of a document. Fields of one element of an array stay together. */
function keysOf(document: Document, paths: readonly string[]): unknown[][] {
  const shared = paths.length > 1 ? paths.map((path) => arrayOn(document, path)).find(Boolean) : undefined
  const [elements] = shared === undefined ? [] : (reached(document, shared.split('.')) as unknown[][])
  if (elements === undefined || elements.length === 0)
    return paths.reduce<unknown[][]>(
      (all, path) => all.flatMap((one) => keysAt(document, path).map((value) => [...one, value])),
      [[]],
    )
  const inner = paths.map((path) =>
    `${path}.`.startsWith(`${shared}.`) ? `element${path.slice(shared!.length)}` : `document.${path}`,
  )
  return elements.flatMap((element) => keysOf({ element, document }, inner))
}

/** Returns the entries of a document in a unique index, each with its values. */
export function entriesOf(index: Index, document: Document): Map<string, unknown[]> {
  const fold = collationOf(index.collation)?.fold
  const keys = contains(index, document) ? keysOf(document, Object.keys(index.key)) : []
  return new Map(
    keys.map((values) => [
      keyOf(
        values.map((value) => (value === undefined ? [] : value)),
        fold,
      ),
      values,
    ]),
  )
}

export function duplicateKey(
  ns: string,
  { key: keyPattern, name }: Index,
  values: readonly unknown[],
): ServerError {
  const keyValue = Object.fromEntries(Object.keys(keyPattern).map((path, at) => [path, values[at] ?? null]))
  const message = `E11000 duplicate key error collection: ${ns} index: ${name} dup key: ${shown(keyValue)}`
  return failure(11_000, message, { keyPattern, keyValue })
}

/** The options of an index, in the order of `listIndexes`. Those of text and geo indexes only matter to queries that are refused. */
const OPTIONS =
  'background unique hidden partialFilterExpression sparse expireAfterSeconds weights default_language language_override textIndexVersion 2dsphereIndexVersion bits min max collation wildcardProjection'.split(
    ' ',
  )

const isPartialFilter = (filter: Document): boolean =>
  Object.entries(filter).every(([path, value]) => {
    if (path.startsWith('$')) return /^\$(and|or)$/.test(path) && (value as Document[]).every(isPartialFilter)
    if (!isConditions(value)) return !isPattern(value)
    return Object.entries(value).every(([name, operand]) =>
      name === '$exists' ? isTrue(operand) : /^\$(eq|gte?|lte?|in|type)$/.test(name),
    )
  })

/**
 * Returns an index as MongoDB stores it.
 *
 * @param inherited - the collation of the collection
 * @throws ServerError if it is invalid
 */
export function indexOf(given: Document, inherited: unknown): Index {
  allowOnly(given, ['v', 'key', 'name', 'ns', 'dropDups', ...OPTIONS], 'an index')
  const { key, name, expireAfterSeconds, partialFilterExpression } = given
  if (!isDocument(key) || typeof name !== 'string')
    fail(9, "The 'key' and 'name' fields are required properties of an index specification")
  for (const flag of ['unique', 'sparse', 'background'])
    if (flag in given && typeof given[flag] !== 'boolean' && !isNumber(given[flag]))
      fail(14, `The field '${flag}' has value ${shown(given[flag])}, which is not convertible to bool`)
  const invalid = (reason: string): never =>
    fail(67, `Error in specification ${shown(given)} :: caused by :: ${reason}`)
  const kinds = Object.values(key)
  if (
    kinds.length === 0 ||
    !kinds.every((kind) => (isNumber(kind) ? isTrue(kind) : /^(text|hashed|2d|2dsphere)$/.test(String(kind))))
  )
    invalid('Values in the index key pattern must be numbers other than 0, or names of index types')
  if (expireAfterSeconds !== undefined) {
    if (
      !isNumber(expireAfterSeconds) ||
      !(Number(expireAfterSeconds) >= 0 && Number(expireAfterSeconds) < 2 ** 31)
    )
      invalid("TTL index 'expireAfterSeconds' option must be a number from 0 to 2147483647")
    if (kinds.length > 1)
      invalid('TTL indexes are single-field indexes, compound indexes do not support TTL.')
  }
  if (partialFilterExpression !== undefined) {
    query(partialFilterExpression as Document)
    if (isTrue(given.sparse)) invalid('cannot mix "partialFilterExpression" and "sparse" options')
    if (!isPartialFilter(partialFilterExpression as Document))
      invalid('Expression not supported in partial index')
  }
  if (
    same(key, { _id: 1 }) &&
    ['unique', 'sparse', 'expireAfterSeconds', 'partialFilterExpression'].some((option) => option in given)
  )
    fail(197, 'This option is not valid for an _id index specification.')
  if (kinds.includes('hashed') && isTrue(given.unique))
    fail(16_764, 'Currently hashed indexes cannot guarantee uniqueness. Use a regular index.')
  const full: Document = {
    ...(kinds.includes('2dsphere') && { '2dsphereIndexVersion': 3 }),
    ...given,
    ...(kinds.includes('text') && textOptions(key, given)),
    unique: isTrue(given.unique) || undefined,
    hidden: isTrue(given.hidden) || undefined,
    ...('sparse' in given && { sparse: isTrue(given.sparse) }),
    ...(expireAfterSeconds !== undefined && { expireAfterSeconds: Math.trunc(Number(expireAfterSeconds)) }),
    collation: collationOf(given.collation ?? inherited)?.options,
  }
  const options = OPTIONS.filter((option) => full[option] !== undefined).map(
    (option) => [option, full[option]] as const,
  )
  return { v: 2, key: full.key as Document, name, ...Object.fromEntries(options) }
}

function textOptions(
  key: Document,
  { weights, default_language = 'english', language_override = 'language' }: Document,
): Document {
  const fields = Object.entries(key)
  const texts = fields.filter(([, kind]) => kind === 'text').map(([path]) => [path, 1] as const)
  const all = Object.entries({ ...Object.fromEntries(texts), ...(weights as Document) }).sort(([a], [b]) =>
    a < b ? -1 : 1,
  )
  return {
    key: Object.fromEntries(
      fields.flatMap(([path, kind]): [string, unknown][] =>
        kind === 'text'
          ? [
              ['_fts', 'text'],
              ['_ftsx', 1],
            ]
          : [[path, kind]],
      ),
    ),
    weights: Object.fromEntries(all),
    default_language,
    language_override,
    textIndexVersion: 3,
  }
}

/** The options in which two indexes of one collection may differ. */
const signature = ({
  key,
  unique = false,
  sparse = false,
  partialFilterExpression,
  collation,
}: Index): unknown => [key, unique, sparse, partialFilterExpression, collation]

/**
 * Returns whether one of the indexes equals a new one.
 *
 * @throws ServerError if one conflicts with it
 */
export function isAmong(index: Index, indexes: readonly Index[]): boolean {
  if (same(index.key, { _id: 1 })) return true
  const twin = indexes.find(
    (other) => same(signature(other), signature(index)) || ('_fts' in other.key && '_fts' in index.key),
  )
  const namesake = indexes.find(({ name }) => name === index.name)
  if (namesake !== undefined && namesake !== twin)
    fail(
      86,
      `An existing index has the same name as the requested index. When index names are not specified, they are auto generated and can cause conflicts. Requested index: ${shown(index)}, existing index: ${shown(namesake)}`,
    )
  if (twin === undefined) return false
  if (twin.name !== index.name) fail(85, `Index already exists with a different name: ${twin.name}`)
  if (twin.expireAfterSeconds !== index.expireAfterSeconds)
    fail(
      85,
      `An equivalent index already exists with the same name but different options. Requested index: ${shown(index)}, existing index: ${shown(twin)}`,
    )
  return true
}
