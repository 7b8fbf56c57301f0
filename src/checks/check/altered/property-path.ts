import { isMap, isSet } from '../../../engine/input/any-realm.js'

/** Limits for one property path: the distinct values that it remembers, and its named child fields. Further fields share the path `[]`. */
const MAX_VALUES_PER_PATH = 12
const MAX_FIELDS = 24

export const ANY_ITEM_PATH_SEGMENT = '[]'

/** Returns the size of an array, a Set or a Map; undefined for other values. */
export function getCollectionSize(value: unknown): number | undefined {
  if (Array.isArray(value)) return value.length
  return isMap(value) || isSet(value) ? value.size : undefined
}

/** A property path in the data that a check reads, such as `log[].term`, with the values seen there on all nodes. */
export class PropertyPath {
  readonly fields = new Map<string, PropertyPath>()
  /** The primitive values that the check has read at this property path, such as 1 and 2 for `log[].term`. */
  readonly values = new Set<unknown>()
  /** The most recent object that the check has read at this property path. */
  sample: object | undefined
  /** The largest size of the collection at this property path. Undefined unless it is a collection, or an object whose keys were listed. */
  longest: number | undefined
  /** Whether any object has had this field. */
  exists = false
  private readonly types = new Set<string>()

  /**
   * @param key - the last segment of the path
   * @param what - a description, only for seedbed's own objects, such as `a message`
   */
  constructor(
    readonly key: string,
    readonly parent?: PropertyPath,
    readonly what?: string,
  ) {}

  /** The property path as a string, such as `log[].term`. The prefix `node.process` is omitted. */
  get text(): string {
    const { parent, key } = this
    if (parent === undefined || parent.what === NODE_PATH_DESCRIPTION || parent.isProcess) return key
    return key === ANY_ITEM_PATH_SEGMENT ? parent.text + key : `${parent.text}.${key}`
  }

  get isProcess(): boolean {
    return this.key === 'process' && this.parent?.what === NODE_PATH_DESCRIPTION
  }

  /** Whether the path leads into a process's state or a disk's contents. */
  get isState(): boolean {
    const { parent, key } = this
    return parent !== undefined && (parent.isProcess || parent.isState || key.startsWith('readDisk('))
  }

  /** Returns the child path for a field name. Names with digits, such as `3` and `n1`, look like collection keys, so all map to `[]`. */
  field(key: string): PropertyPath {
    const known = this.fields.get(key)
    if (known !== undefined) return known
    const mayBeItem = this.what === undefined && !this.isProcess && !key.endsWith(')')
    const isItem =
      mayBeItem && key !== ANY_ITEM_PATH_SEGMENT && (/\d/.test(key) || this.fields.size >= MAX_FIELDS)
    if (isItem) return this.field(ANY_ITEM_PATH_SEGMENT)
    const path = new PropertyPath(
      key,
      this,
      key === ANY_ITEM_PATH_SEGMENT && this.parent?.what ? ARRAY_ITEM_DESCRIPTIONS.get(this.key) : undefined,
    )
    this.fields.set(key, path)
    return path
  }

  /**
   * Records a value that the check has read at this property path. Returns true if no value of its type was read here before. Non-empty
   * collections count as a type of their own.
   */
  record(value: unknown): boolean {
    const isObject = typeof value === 'object' && value !== null
    const size = isObject ? getCollectionSize(value) : undefined
    if (isObject) this.sample = value
    else if (this.values.size < MAX_VALUES_PER_PATH) this.values.add(value)
    if (size !== undefined) this.longest = Math.max(this.longest ?? 0, size)
    const type = size ? 'items' : value === null ? 'null' : typeof value
    return !this.types.has(type) && Boolean(this.types.add(type))
  }

  /** Returns all paths below this one. */
  below(): PropertyPath[] {
    return [...this.fields.values()].flatMap((path) => [path, ...path.below()])
  }
}

export const NODE_PATH_DESCRIPTION = 'a node'

/** How messages refer to one item of the arrays `notes` and `history` that checks receive. */
const ARRAY_ITEM_DESCRIPTIONS = new Map([
  ['notes', 'a note'],
  ['history', 'an operation'],
])
