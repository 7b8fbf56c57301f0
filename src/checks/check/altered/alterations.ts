/**
 * Lists the mutations of the data that a check reads, to test whether the check can fail. A mutation keeps the value's type, and a field
 * that is always undefined stays undefined. Otherwise a check that reads a misspelt field would seem to work.
 */
import { isMap, isSet } from '../../../engine/input/any-realm.js'
import { Copy } from './lens.js'
import { ITEMS, NODE, type Path } from './path.js'

export interface Alteration {
  readonly path: Path
  /** Whether the mutation only switches something on: `false` → `true`, 0 → 1, or a first item in a collection. */
  readonly isFlag: boolean
  readonly alter: (value: unknown, holder: object, key: unknown) => unknown
}

/** Additional replacement values and options for mutating a check's input. */
export interface Hints {
  /** Strings and numbers that the check has read at any path. */
  readonly read: readonly unknown[]
  /** Strings that the system under test could produce, such as the name of a state that only a bug reaches. */
  readonly texts: readonly string[]
  /** Limits with which the check may compare its values. */
  readonly limits: readonly number[]
  /** Whether to invent items for a collection that was always empty. Until the run ends, it may still get real items. */
  readonly makesUpItems: boolean
  /** Whether to try values of another type. */
  readonly triesTypes: boolean
  /** Returns whether the system under test could set a field that no object has had so far. */
  maySet(path: Path): boolean
}

export const NO_HINTS: Hints = {
  read: [],
  texts: [],
  limits: [],
  makesUpItems: false,
  triesTypes: false,
  maySet: () => false,
}

const FAR = 1_000_000
const MOST_ITEMS = 5_000
const UNKNOWN = '?'

/** The node fields that the scenario sets, and that no process can change. */
const FIXED = new Set(['id', 'role', 'twinOf', 'isBeside', 'isAbsent', 'has()'])

type Alter = Alteration['alter']

export function alterationsOf(path: Path, hints: Hints): Alteration[] {
  if (path.parent?.what === NODE && FIXED.has(path.key)) return []
  const all: Alteration[] = []
  const add = (alters: readonly Alter[], isFlag = false): void => {
    for (const alter of alters) all.push({ path, isFlag, alter })
  }
  const known = [...path.values].filter((value) => value !== undefined && value !== null)
  const has = (type: string): boolean => known.some((value) => typeof value === type)
  /** Returns one mutation for each of `values` with the given type. It replaces any value of that type. */
  const instead = (type: string, values: readonly unknown[]): Alter[] =>
    [...new Set(values)].flatMap((other) => (typeof other === type ? ofType(type, () => other) : []))

  if (path.values.size > 1 || (path.values.size === 1 && path.sample)) {
    const others = [...path.values].slice(0, 4)
    add(others.map((other) => () => other))
    if (path.sample) add([() => new Copy(path.sample!)])
  }
  if (has('boolean')) add([ofType('boolean', (value: boolean) => !value)], true)
  if (has('bigint')) add([1, -1, FAR, -FAR].map((by) => ofType('bigint', (n: bigint) => n + BigInt(by))))
  if (has('number')) {
    const distances = [1, FAR, ...hints.limits.map((limit) => limit + 1)]
    add([ofType('number', (n: number) => n || 1)], true)
    add(distances.flatMap((by) => [by, -by]).map((by) => ofType('number', (n: number) => n + by)))
    add(instead('number', [0, ...hints.limits, ...hints.read]))
  }
  if (has('string')) {
    add([ofType('string', (text: string) => text + UNKNOWN), ...instead('string', hints.texts)], true)
    add(instead('string', ['', ...hints.read]))
  }
  if (path.longest !== undefined) {
    if (path.longest === 0 && !hints.makesUpItems) return all
    add([ofItems((items) => grown(items, items.length + 1, path, hints))], true)
    add(waysToChangeItems(path, hints).map(ofItems))
  } else if (path.sample && path.fields.size === 0 && path.key !== ITEMS) add([() => null])
  if (path.key === ITEMS && path.values.has(undefined)) add([itemOfOtherKey], true)
  else if (isAlwaysEmpty(path) && (path.exists || isOfMadeUpItem(path) || hints.maySet(path)))
    add(
      [true, 1, UNKNOWN, ...hints.texts, ...hints.read].map((other) => () => other),
      true,
    )
  if (hints.triesTypes && (known.length > 0 || (path.sample && path.isState)))
    add(
      [undefined, null, UNKNOWN, 0.5, NaN].map((other) => () => other),
      true,
    )
  return all
}

const isAlwaysEmpty = ({ values, sample }: Path): boolean =>
  sample === undefined &&
  values.size > 0 &&
  [...values].every((value) => value === undefined || value === null)

const isOfMadeUpItem = ({ parent }: Path): boolean => parent?.key === ITEMS && parent.parent?.longest === 0

const ofType =
  (type: string, alter: (value: never) => unknown): Alter =>
  (value) =>
    typeof value === type ? alter(value as never) : value

/** Turns a failed dictionary lookup into a hit, by returning the item of another key of the same type. */
function itemOfOtherKey(value: unknown, holder: object, key: unknown): unknown {
  if (value !== undefined) return value
  const items = itemsOf(holder)
  return items.length === 0 ? UNKNOWN : items.find(([other]) => typeof other === typeof key)?.[1]
}

/** The key and the value of a collection item. Arrays and Sets ignore the key. */
type Item = readonly [key: unknown, value: unknown]

function itemsOf(collection: object): Item[] {
  if (isMap(collection)) return [...collection]
  if (Array.isArray(collection) || isSet(collection)) return [...collection].map((value, i) => [i, value])
  return Object.entries(collection)
}

const ofItems =
  (alter: (items: Item[]) => Item[]): Alter =>
  (value) => {
    if (typeof value !== 'object' || value === null) return value
    const items = alter(itemsOf(value))
    if (Array.isArray(value)) return items.map(([, item]) => item)
    if (isMap(value)) return new Map(items)
    // Added items must differ, because a Set drops duplicate strings and numbers.
    if (isSet(value)) return new Set(items.map(([, item], i) => (i < value.size ? item : otherThan(item, i))))
    return Object.fromEntries(items as [string, unknown][])
  }

function waysToChangeItems(path: Path, hints: Hints): ((items: Item[]) => Item[])[] {
  const sizes = [
    3,
    ...hints.limits.filter((limit) => limit > 2 && limit < MOST_ITEMS).map((limit) => limit + 1),
  ]
  const longer = sizes.map(
    (size) => (items: Item[]) => grown(items, Math.max(size, 2 * items.length), path, hints),
  )
  if (path.longest === 0) {
    const named = [{}, ...hints.read, ...hints.texts].map((value) => (): Item[] => [[value, value]])
    return [...longer, ...named]
  }
  return [
    () => [],
    (items) => items.slice(1),
    (items) => items.slice(0, -1),
    (items) => items.reverse(),
    ...longer,
  ]
}

/** Pads `items` to `size` with copies. An empty collection gets distinct items. */
function grown(items: readonly Item[], size: number, path: Path, { read }: Hints): Item[] {
  const { sample, values } = path.fields.get(ITEMS) ?? {}
  const first = sample ?? [...(values ?? [])].find((value) => value !== undefined) ?? read.at(0) ?? UNKNOWN
  return Array.from({ length: size }, (_, i): Item => {
    if (i < items.length) return items[i]
    if (items.length === 0) return [otherThan(UNKNOWN, i), otherThan(first, i)]
    const [key, value] = items[(i - items.length) % items.length]
    return [otherThan(key, i), typeof value === 'object' ? otherThan(value, i) : value]
  })
}

/** Returns a value of the same type that differs for each `i`. */
function otherThan(value: unknown, i: number): unknown {
  if (typeof value === 'object' && value !== null) return value instanceof Copy ? value : new Copy(value)
  if (typeof value === 'number') return value + FAR + i
  return typeof value === 'string' ? `${value}${UNKNOWN}${i}` : value
}
