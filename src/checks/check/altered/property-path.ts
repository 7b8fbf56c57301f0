import { isMap, isSet } from '../../../engine/input/any-realm.js'

/** The maximum numbers of values and named fields that a path stores. Additional fields count as collection items. */
const MAX_VALUES = 12
const MAX_FIELDS = 24

export const ITEMS_SEGMENT = '[]'

/** Returns the size of an array, a Set or a Map; undefined for other values. */
export function getCollectionSize(value: unknown): number | undefined {
  if (Array.isArray(value)) return value.length
  return isMap(value) || isSet(value) ? value.size : undefined
}

/** A property path in the data that a check reads, such as `log[].term`, with the values seen there on all nodes. */
export class PropertyPath {
  readonly fields = new Map<string, PropertyPath>()
  /** The primitive values seen at this path. */
  readonly values = new Set<unknown>()
  /** One object seen at this path. */
  sample: object | undefined
  /** The largest size seen at this path; undefined unless the value is a collection, or an object whose keys were enumerated. */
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

  /** The path as a string, such as `log[].term`. Process fields have no prefix. */
  get text(): string {
    const { parent, key } = this
    if (parent === undefined || parent.what === NODE_LABEL || parent.isProcess) return key
    return key === ITEMS_SEGMENT ? parent.text + key : `${parent.text}.${key}`
  }

  get isProcess(): boolean {
    return this.key === 'process' && this.parent?.what === NODE_LABEL
  }

  /** Whether the path leads into a process's state or a disk's contents. */
  get isState(): boolean {
    const { parent, key } = this
    return parent !== undefined && (parent.isProcess || parent.isState || key.startsWith('readDisk('))
  }

  /** Returns the path of a field. Keys with digits, such as `3` and `n1`, share one path. */
  field(key: string): PropertyPath {
    const known = this.fields.get(key)
    if (known !== undefined) return known
    const mayBeItem = this.what === undefined && !this.isProcess && !key.endsWith(')')
    const isItem = mayBeItem && key !== ITEMS_SEGMENT && (/\d/.test(key) || this.fields.size >= MAX_FIELDS)
    if (isItem) return this.field(ITEMS_SEGMENT)
    const path = new PropertyPath(
      key,
      this,
      key === ITEMS_SEGMENT && this.parent?.what ? ITEM_LABELS.get(this.key) : undefined,
    )
    this.fields.set(key, path)
    return path
  }

  /** Records a value. Returns whether it is the first of its type, or the first collection with items. */
  record(value: unknown): boolean {
    const isObject = typeof value === 'object' && value !== null
    const size = isObject ? getCollectionSize(value) : undefined
    if (isObject) this.sample = value
    else if (this.values.size < MAX_VALUES) this.values.add(value)
    if (size !== undefined) this.longest = Math.max(this.longest ?? 0, size)
    const type = size ? 'items' : value === null ? 'null' : typeof value
    return !this.types.has(type) && Boolean(this.types.add(type))
  }

  /** Returns all paths below this one. */
  below(): PropertyPath[] {
    return [...this.fields.values()].flatMap((path) => [path, ...path.below()])
  }
}

export const NODE_LABEL = 'a node'

/** Describes the items of the arrays in `Moment` and `RunEnd`, by field name. */
const ITEM_LABELS = new Map([
  ['notes', 'a note'],
  ['history', 'an operation'],
])
