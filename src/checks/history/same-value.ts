import { isObjectPrototype, isUint8Array } from '../../engine/input/any-realm.js'
import { areSameBytes, type BinaryData, toBinaryString, viewAsBytes } from '../../engine/input/bytes.js'
import { getTypeName, getValueKind, readContents } from '../../engine/input/value-kind.js'

/**
 * Returns whether two recorded values are equal: primitives by value, objects by their contents.
 *
 * @throws TypeError for a cycle, or if the result depends on contents that cannot be read, such as `#private` fields
 * @public
 */
export function sameValue(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return a === b
  try {
    if (Array.isArray(a) && Array.isArray(b)) {
      if (a.length !== b.length) return false
      for (let i = 0; i < a.length; i++) if (!sameValue(a[i], b[i])) return false
      return true
    }
    if (isPlainObject(a) && isPlainObject(b)) return hasSameProperties(a, b)
    return isUint8Array(a) && isUint8Array(b) ? areSameBytes(a, b) : hasSameContents(a, b)
  } catch (error) {
    // A later part may differ visibly.
    if (isAboutHiddenContents(error) && visibleKey(a) !== visibleKey(b)) return false
    throw explainOverflow(error)
  }
}

const isPlainObject = (value: object): value is Record<string, unknown> =>
  isObjectPrototype(Object.getPrototypeOf(value))

/** Compares properties. A missing property equals one with the value undefined, as in `valueKey`. */
function hasSameProperties(a: Record<string, unknown>, b: Record<string, unknown>): boolean {
  for (const name of Object.keys(a))
    if (!sameValue(a[name], Object.hasOwn(b, name) ? b[name] : undefined)) return false
  return Object.keys(b).every((name) => b[name] === undefined || Object.hasOwn(a, name))
}

function hasSameContents(a: object, b: object): boolean {
  if (computeKey(a, VISIBLE) !== computeKey(b, VISIBLE)) return false
  return instanceKey(a) === instanceKey(b) || valueKey(a) === valueKey(b)
}

/** The differences between the kinds of keys. */
interface KeyRules {
  /** Returns the part of the key that stands for the hidden contents of an object. */
  readonly hidden: (value: object) => string
  /** Whether a typed array has the key of an object with the same numbered fields, and an `ArrayBuffer` lists its bytes. Both are slow. */
  readonly listsBytes?: true
}

/**
 * How objects with hidden contents are compared.
 *
 * - `never`: each key of such an object is an error
 * - `by-instance`: an object equals only itself
 * - `by-visible-parts`: hidden contents are ignored
 * - a Map: they are ignored until two values differ in nothing else, which is an error. It has the first value of each key
 */
type HiddenComparison = 'never' | 'by-instance' | 'by-visible-parts' | Map<string, unknown>

/** The numbers of objects with hidden contents. It is no plain object, because those must be equal in all threads of a test. */
const instances = new (class {
  readonly numbers = new WeakMap<object, number>()
  count = 0
  comparison: HiddenComparison = 'never'
})()

function numberInstance(value: object): string {
  if (instances.comparison === 'by-visible-parts') return ''
  if (!instances.numbers.has(value)) instances.numbers.set(value, ++instances.count)
  return `@${instances.numbers.get(value)};`
}

const HIDDEN_CONTENTS = 'hides its contents; convert it to plain data'

const isAboutHiddenContents = (error: unknown): boolean => String(error).includes(HIDDEN_CONTENTS)

function rejectHidden(value: object): never {
  throw new TypeError(`${getTypeName(value)} ${HIDDEN_CONTENTS}`)
}

function markHidden(value: object): string {
  if (instances.comparison === 'never') rejectHidden(value)
  return instances.comparison === 'by-instance' ? numberInstance(value) : ''
}

const STRICT: KeyRules = { hidden: markHidden }
const BY_INSTANCE: KeyRules = { hidden: numberInstance }
const VISIBLE: KeyRules = { hidden: () => '' }
const RELEASED: KeyRules = { hidden: markHidden, listsBytes: true }
const REJECTING: KeyRules = { hidden: rejectHidden }

/** @throws TypeError if an earlier value has this key, and only hidden contents could tell the two apart */
function assertUnambiguous(key: string, value: unknown, earlier: Map<string, unknown>): void {
  if (!earlier.has(key)) earlier.set(key, value)
  else if (instanceKey(earlier.get(key)) !== instanceKey(value))
    computeKey([earlier.get(key), value], REJECTING)
}

const createKeyFunction =
  (rules: KeyRules) =>
  (value: unknown): string => {
    try {
      const key = computeKey(value, rules)
      const { comparison } = instances
      if (typeof comparison !== 'string' && rules.hidden === markHidden)
        assertUnambiguous(key, value, comparison)
      return key
    } catch (error) {
      throw explainOverflow(error)
    }
  }

/** Returns a string that is equal exactly for values that `sameValue` takes for equal. @throws TypeError like `structureKey` */
export const valueKey = createKeyFunction(STRICT)

/** Like `valueKey`, but an object with hidden contents equals only itself. It is for caches, where a miss costs only time. */
export const instanceKey = createKeyFunction(BY_INSTANCE)

/** Like `valueKey`, but ignores hidden contents. It can show that values differ, and never that they are equal. */
export const visibleKey = createKeyFunction(VISIBLE)

const releasedKey = createKeyFunction(RELEASED)

/**
 * Returns a string that is equal only for values of equal structure: primitives by type and value, arrays in order, plain objects without
 * regard to the order of their properties, and sets and maps without regard to the order of insertion. A typed array has the key of an
 * object with the same numbered fields.
 *
 * @throws TypeError for functions, symbols, promises, cycles, and objects whose contents cannot be read, such as `#private` fields
 * @public
 */
export function structureKey(value: unknown): string {
  // Programs hash these keys into their messages, so the keys of plain data are part of digests.
  return releasedKey(value)
}

function callComparing<R>(comparison: HiddenComparison, action: () => R): R {
  const before = instances.comparison
  instances.comparison = comparison
  try {
    return action()
  } finally {
    instances.comparison = before
  }
}

function retryIfHidden<R>(action: () => R, retry: (error: unknown) => R): R {
  try {
    return action()
  } catch (error) {
    if (!isAboutHiddenContents(error)) throw error
    return retry(error)
  }
}

/** Calls a checker whose values may have hidden contents. @throws TypeError if two of them differ in nothing that is visible */
export const checkWithHiddenValues = <R>(check: () => R): R =>
  retryIfHidden(check, () => callComparing(new Map(), check))

/** Calls a function that explains or verifies a known violation, for which the visible parts of values are enough. */
export const explainWithHiddenValues = <R>(explain: () => R): R =>
  retryIfHidden(explain, () => callComparing('by-visible-parts', explain))

/**
 * Calls a search for an order of operations whose values may have hidden contents. A pass holds if each such object equals only itself,
 * and a violation holds if hidden contents are ignored. Any other verdict would be a guess, so the error stays.
 *
 * @param dependsOnInequality - returns whether equal values can also cause a violation, so that neither conclusion holds
 */
export function searchWithHiddenValues<R extends { readonly verdict: string }>(
  search: () => R,
  dependsOnInequality: () => boolean,
): R {
  return retryIfHidden(search, (error) => {
    if (dependsOnInequality()) return callComparing(new Map(), search)
    const strictest = callComparing('by-instance', search)
    if (strictest.verdict === 'ok') return strictest
    const mildest = callComparing('by-visible-parts', search)
    if (mildest.verdict === 'violation') return mildest
    throw error
  })
}

const explainOverflow = (error: unknown): unknown =>
  (error as Error | null)?.name === 'RangeError'
    ? new TypeError('it is circular, or nested too deeply')
    : error

function computeKey(value: unknown, rules: KeyRules): string {
  switch (typeof value) {
    case 'string':
      // The length prefix separates adjacent values: no text can look like the end of one string and the start of another.
      return `s${value.length}:${value}`
    case 'number':
      return `n${value};`
    case 'boolean':
      return value ? 't' : 'f'
    case 'undefined':
      return 'u'
    case 'bigint':
      return `i${value};`
    case 'object':
      return value === null ? 'z' : computeObjectKey(value, rules)
    default:
      throw new TypeError(
        `a ${typeof value} has no structure to compare; use strings, numbers, booleans, null, arrays, objects, sets or maps`,
      )
  }
}

function computeObjectKey(value: object, rules: KeyRules): string {
  if (Array.isArray(value)) {
    let key = '['
    for (const item of value) key += computeKey(item, rules)
    return key + ']'
  }
  const record = value as Record<string, unknown>
  if (typeof record.then === 'function')
    throw new TypeError('a promise has no structure to compare; await it first')
  let key = '{'
  if (Object.getPrototypeOf(value) !== Object.prototype) {
    const kind = getValueKind(value)
    if (!rules.listsBytes && (kind === 'bytes' || kind === 'buffer')) return computeBinaryKey(value, kind)
    if (kind === 'hidden') key += rules.hidden(value)
    else if (kind !== 'record' && kind !== 'bytes')
      return computeBuiltInKey(kind, readContents(value, kind), rules)
  }
  for (const name of Object.keys(record).sort()) {
    // Skips undefined properties, so that `{ a: undefined }` equals `{}`.
    if (record[name] !== undefined) key += `s${name.length}:${name}${computeKey(record[name], rules)}`
  }
  return key + '}'
}

/** Typed arrays of different classes are equal if they have the same numbers. */
function computeBinaryKey(value: object, kind: 'bytes' | 'buffer'): string {
  if (kind === 'buffer') return `A${computeKey(toBinaryString(viewAsBytes(value as BinaryData)), STRICT)}`
  const items = value as Uint8Array
  if (isUint8Array(value)) return `B${items.length}:${toBinaryString(items)}`
  const hasOnlyBytes = items.every((item) => typeof item === 'number' && item === (item & 0xff))
  return hasOnlyBytes ? computeBinaryKey(new Uint8Array(items), kind) : `N${typeof items[0]}${items.join()};`
}

function computeBuiltInKey(kind: string, contents: unknown, rules: KeyRules): string {
  const joinSorted = (keys: string[]): string => keys.sort().join('')
  if (kind === 'set')
    return `S(${joinSorted((contents as unknown[]).map((item) => computeKey(item, rules)))})`
  if (kind === 'map')
    return `M(${joinSorted((contents as unknown[][]).map(([k, v]) => computeKey(k, rules) + computeKey(v, rules)))})`
  if (kind === 'date') return `D${contents as number};`
  return `{${kind === 'text' ? 'T' : `<${kind}>`}${computeKey(contents, rules)}}`
}
