/** Compares the messages of a run, to find the fields that tell them apart. */
import { isSameData } from '../../../engine/input/same-data.js'
import { isRecord } from './changes.js'
import { isNameless, type NamedContent, omit, openEnvelope } from './envelopes.js'
import { pickMessageNameField } from '../values.js'

/** The maximum number of levels, and of fields in one level, that are compared. A larger object is compared as a whole. */
const MAX_DEPTH = 5
const MAX_FIELDS = 40

/** A field with more values is an id or a time rather than a kind. */
const MAX_KINDS = 24

/** The values that were seen at a path. */
interface Sample {
  last: unknown
  count: number
  /** The number of values that differ from the one before. */
  changes: number
  /** The distinct values, up to one more than `MAX_KINDS`. */
  readonly values: Set<unknown>
}

/** A message, and the nodes between which it travels. */
export interface AddressedContent extends NamedContent {
  readonly from?: string | undefined
  readonly to?: string | undefined
}

const SENDER_FIELD = /^(?:from|src|source|sender)(?:_?id)?$/i
const RECEIVER_FIELD = /^(?:to|de?st|destination|target|receiver|recipient)(?:_?id)?$/i

const isOpenable = (value: unknown, depth: number): value is Readonly<Record<string, unknown>> =>
  isRecord(value) &&
  depth < MAX_DEPTH &&
  Object.keys(value).length > 0 &&
  Object.keys(value).length <= MAX_FIELDS

const isAddress = (field: string, value: unknown, { from, to }: AddressedContent): boolean =>
  (value === from && SENDER_FIELD.test(field)) || (value === to && RECEIVER_FIELD.test(field))

const isDefault = (value: unknown): boolean =>
  typeof value === 'object' && value !== null ? Object.keys(value).length === 0 : !value

export class MessageFields {
  /** The samples of each field, by its path: among all messages, and among those of each kind. */
  private readonly ofAll = new Map<string, Sample>()
  private readonly ofKinds = new Map<string, Map<string, Sample>>()
  private readonly kinds = new Set<string>()
  private readonly variants = new Set<string>()
  /** The number of tuples, by their first element. */
  private readonly tuples = new Map<string, number>()
  /** The messages that have not been compared yet. Most runs never need a comparison. */
  private readonly added: NamedContent[] = []

  add(message: NamedContent): void {
    this.added.push(message)
  }

  /**
   * Returns the content of a message without the fields that say nothing: its sender and receiver, and the fields that most kinds have,
   * but that are always empty in this kind. A format such as protobuf has all fields in every message.
   */
  omitUnused(message: AddressedContent): unknown {
    return this.select(message, () => true)
  }

  /** Like `omitUnused`, but also omits the fields that have the same value in all messages. */
  omitConstant(message: AddressedContent): unknown {
    return this.select(message, ({ changes, count }) => changes > 0 || count === 1)
  }

  /** Returns the kind of a message, which may only show in comparison with the others, and the result of `omitConstant`. */
  summarize(message: AddressedContent): NamedContent {
    const { name, isTuple } = message
    const content = this.omitConstant(message)
    // If all tuples begin with the same element, they are only envelopes.
    if (isTuple && this.tuples.size === 1 && this.tuples.get(name)! > 1) {
      const inner = openEnvelope('message', content)
      if (!isNameless(inner.name)) return inner
    }
    if (!isNameless(name)) return { name, content }
    // A union has its kind in the name of its only object.
    const variant = this.variants.size > 1 ? findOnlyObjectField(message.content) : undefined
    return variant === undefined
      ? (this.findNumberedKind(content) ?? { name, content })
      : { name: variant, content }
  }

  /** Returns a kind such as `t 2`, if the numbers of its field repeat. Those of a time do not. */
  private findNumberedKind(content: unknown): NamedContent | undefined {
    if (!isRecord(content)) return undefined
    const field = pickMessageNameField(Object.keys(content).filter((key) => Number.isInteger(content[key])))
    const sample = field === undefined ? undefined : this.ofAll.get(`.${field}`)
    if (sample === undefined || sample.values.size > Math.min(MAX_KINDS, sample.count / 2)) return undefined
    return { name: `${field} ${content[field!] as number}`, content: omit(content, field!) }
  }

  private compareAdded(): void {
    for (const { name, content, isTuple } of this.added.splice(0)) {
      if (isTuple) this.tuples.set(name, (this.tuples.get(name) ?? 0) + 1)
      this.compare(name, content, '', 0)
      const variant = isNameless(name) ? findOnlyObjectField(content) : undefined
      if (variant !== undefined) this.variants.add(variant)
    }
  }

  private select(message: AddressedContent, isKept: (sample: Sample) => boolean): unknown {
    const { name, content } = message
    this.compareAdded()
    const visit = (value: unknown, path: string, field: string, depth: number): unknown => {
      if (isOpenable(value, depth)) {
        const parts = Object.entries(value)
          .map(([key, part]) => [key, visit(part, `${path}.${key}`, key, depth + 1)] as const)
          .filter(([, part]) => part !== undefined)
        // Without a name, the field that most likely has the kind comes first.
        if (isNameless(name))
          parts.sort(([a], [b]) => this.rateAsKind(`${path}.${b}`) - this.rateAsKind(`${path}.${a}`))
        // An envelope without fields of its own is replaced by its message.
        if (
          depth === 0 &&
          parts.length === 1 &&
          isRecord(parts[0][1]) &&
          /^(?:message|msg)$/.test(parts[0][0])
        )
          return parts[0][1]
        return parts.length === 0 ? undefined : Object.fromEntries(parts)
      }
      const sample = this.ofAll.get(path)
      if (depth === 0 || sample === undefined) return value
      return isAddress(field, value, message) || this.isUnused(name, path) || !isKept(sample)
        ? undefined
        : value
    }
    return visit(content, '', '', 0)
  }

  /** A kind has few values, and changes between a request and its response. */
  private rateAsKind(path: string): number {
    const sample = this.ofAll.get(path)
    return sample === undefined || sample.values.size > MAX_KINDS ? 0 : sample.changes
  }

  private isUnused(name: string, path: string): boolean {
    const byKind = this.ofKinds.get(path)!
    const own = byKind.get(name)
    const isShared = byKind.size > Math.max(1, this.kinds.size / 2)
    return isShared && own !== undefined && own.changes === 0 && isDefault(own.last)
  }

  private compare(name: string, value: unknown, path: string, depth: number): void {
    if (isOpenable(value, depth)) {
      this.kinds.add(name)
      for (const [key, part] of Object.entries(value)) this.compare(name, part, `${path}.${key}`, depth + 1)
      return
    }
    if (!this.ofKinds.has(path)) this.ofKinds.set(path, new Map())
    addSample(this.ofAll, path, value)
    addSample(this.ofKinds.get(path)!, name, value)
  }
}

function findOnlyObjectField(content: unknown): string | undefined {
  const fields = isRecord(content) ? Object.keys(content).filter((key) => isRecord(content[key])) : []
  return fields.length === 1 ? fields[0] : undefined
}

function addSample(samples: Map<string, Sample>, key: string, value: unknown): void {
  const sample = samples.get(key)
  if (sample === undefined)
    return void samples.set(key, { last: value, count: 1, changes: 0, values: new Set([value]) })
  sample.count++
  if (!isSameData(sample.last, value)) sample.changes++
  if (sample.values.size <= MAX_KINDS) sample.values.add(value)
  sample.last = value
}
