import { getContainerKind, groupBy, isTypeName, formatPlain, NAME_FIELDS } from '../values.js'

/** The text for omitted parts of a value. */
const ELLIPSIS = '…'
/** The maximum number of characters of a string within a long value. */
const MAX_STRING_LENGTH = 40
/** The maximum number of scalars of one value that are read. A message may contain a whole database. */
const MAX_LEAVES = 300
/** The maximum number of scalars that are considered for a shortened value. */
const MAX_CANDIDATE_LEAVES = 60

/** A scalar, or an empty object or list, within a value. */
interface Leaf {
  readonly path: readonly string[]
  /** The name of its field, or of the list that contains it. */
  readonly field: string
  readonly text: string
}

/** Formats the values of one table, so that the differences between them stay visible. */
export class ValueShortener {
  /** The distinct formatted values of each field name across the table. */
  private readonly texts = new Map<string, Set<string>>()

  /**
   * @param values - all values of the table
   * @param maxTypeDepth - the number of levels within which the type of a value is kept
   */
  constructor(
    values: readonly unknown[],
    private readonly maxTypeDepth = Infinity,
  ) {
    for (const value of values)
      for (const [field, own] of groupBy(collectLeaves(value), (leaf) => leaf.field)) {
        const text = [...new Set(own.map((leaf) => leaf.text))].join()
        this.texts.set(field, (this.texts.get(field) ?? new Set()).add(text))
      }
  }

  /**
   * Formats a value on one line. A long value keeps its type, then the fields that differ between the rows, and outer fields before inner
   * ones: `{view: 1, entries: [{key: k0, …}], …}`.
   *
   * @param extra - the number of characters by which differing fields may exceed `most`
   */
  show(value: unknown, most: number, extra: number): string {
    if (!isContainer(value)) return formatPlain(value, most + extra)
    const leaves = collectLeaves(value)
    if (formatWithLeaves(value, leaves).length <= most) return formatWithLeaves(value, leaves)
    const ranked = leaves.toSorted((a, b) => this.rate(b) - this.rate(a) || a.path.length - b.path.length)
    const type = findTypeLeaf(leaves.filter(({ path }) => path.length <= this.maxTypeDepth))
    const kept = [type ?? ranked[0]]
    for (const leaf of ranked.slice(0, MAX_CANDIDATE_LEAVES))
      if (formatWithLeaves(value, [...kept, leaf]).length <= (this.differs(leaf) ? most + extra : most))
        kept.push(leaf)
    return formatWithLeaves(value, kept)
  }

  /** A differing flag inside an envelope, such as `voteGranted`, says more than the ids around it. */
  private rate(leaf: Leaf): number {
    const isInnerFlag = leaf.path.length > 1 && (leaf.text === 'true' || leaf.text === 'false')
    return this.differs(leaf) ? 1 + Number(isInnerFlag) : 0
  }

  /** An empty list counts as a difference, because other rows may show its elements under their own names. */
  private differs({ field, text }: Leaf): boolean {
    return text === '[]' || (this.texts.get(field)?.size ?? 0) > 1
  }
}

const findTypeLeaf = (leaves: readonly Leaf[]): Leaf | undefined =>
  leaves
    .filter(({ field, text }) => NAME_FIELDS.includes(field) && isTypeName(text))
    .sort((a, b) => a.path.length - b.path.length)[0]

const isContainer = (value: unknown): value is object =>
  ['array', 'record'].includes(getContainerKind(value) ?? '') && listParts(value as object).size > 0

interface Parts {
  readonly size: number
  /** The position of each part, without the fields that are undefined. */
  readonly positions: ReadonlyMap<string, number>
}

/** A value is formatted once for each leaf that may be added, and may have thousands of parts. The values of a trace never change. */
const partsCache = new WeakMap<object, Parts>()

function listParts(container: object): Parts {
  if (!partsCache.has(container)) {
    const all = Object.entries(container)
    const kept = Array.isArray(container) ? all : all.filter(([, part]) => part !== undefined)
    partsCache.set(container, { size: all.length, positions: new Map(kept.map(([name], i) => [name, i])) })
  }
  return partsCache.get(container)!
}

/** Returns the first and the last parts of a long list, and all parts of other containers. */
function sampleEntries(container: object): [string, unknown][] {
  const parts = Object.entries(container).filter(([, part]) => part !== undefined)
  // Prefer the last elements, because the newest entries of a log are at its end.
  return Array.isArray(container) && parts.length > 6 ? [parts[0], ...parts.slice(-3).reverse()] : parts
}

function collectLeaves(value: unknown, path: readonly string[] = [], field = '', found: Leaf[] = []): Leaf[] {
  if (!isContainer(value)) {
    found.push({ path, field, text: formatPlain(value ?? null, MAX_STRING_LENGTH) })
    return found
  }
  for (const [name, part] of sampleEntries(value)) {
    if (found.length >= MAX_LEAVES) break
    collectLeaves(part, [...path, name], Array.isArray(value) ? field : name, found)
  }
  return found
}

/** Formats only the given leaves of a value. Omitted fields become `…`, and omitted array elements become `…N more`. */
function formatWithLeaves(value: unknown, leaves: readonly Leaf[], depth = 0): string {
  if (!isContainer(value)) return leaves[0].text
  const isList = Array.isArray(value)
  const parts: string[] = []
  const { positions } = listParts(value)
  const groups = [...groupBy(leaves, ({ path }) => path[depth])]
  let next = 0
  for (const [name, own] of groups.sort(([a], [b]) => positions.get(a)! - positions.get(b)!)) {
    const skipped = positions.get(name)! - next
    if (isList && skipped > 0) parts.push(`${ELLIPSIS}${skipped} more`)
    next += skipped + 1
    parts.push(`${isList ? '' : `${name}: `}${formatWithLeaves(Reflect.get(value, name), own, depth + 1)}`)
  }
  const missing = positions.size - (isList ? next : groups.length)
  if (missing > 0) parts.push(isList ? `${ELLIPSIS}${missing} more` : ELLIPSIS)
  return isList ? `[${parts.join(', ')}]` : `{${parts.join(', ')}}`
}
