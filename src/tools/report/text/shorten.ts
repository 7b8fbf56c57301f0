import { brief } from '../values.js'

/** The text for omitted parts of a value. */
const LEFT_OUT = '…'
/** The largest number of characters of a string within a value. */
const LONGEST = 40
/** The largest number of scalars of one value that are read. A message may contain a whole database. */
const MOST_READ = 500
/** The largest number of them that are tried for a line. */
const MOST_TRIED = 40
/** The rank of a scalar that neither differs between the lines nor stands beside a name. */
const OTHERS = 3

/** A scalar, or an empty object or list, within a value. */
interface Leaf {
  readonly path: readonly string[]
  /** The name of its field, or of the list that contains it. */
  readonly field: string
  readonly text: string
}

/** Formats the values of one list of lines, so that the differences between them stay visible. */
export class Shortener {
  /** For each name of a field, its texts in each value that has it. */
  private readonly texts = new Map<string, Set<string>>()

  /**
   * @param values - all values of the lines
   * @param isNamed - returns whether a text contains a name from the violation
   */
  constructor(
    values: readonly unknown[],
    private readonly isNamed: (text: string) => boolean,
  ) {
    for (const value of values) {
      const own = new Map<string, Set<string>>()
      for (const { field, text } of leavesOf(value)) own.set(field, (own.get(field) ?? new Set()).add(text))
      for (const [field, texts] of own)
        this.texts.set(field, (this.texts.get(field) ?? new Set()).add([...texts].join()))
    }
  }

  /**
   * Formats a value on one line. Of a long value, it keeps first the fields that differ between the lines, and then the others. Within each
   * group, objects with names from the violation come first, and outer fields before inner ones: `{"view":1,"entries":[{"key":"k0",…}],…}`.
   *
   * @param extra - the number of characters by which differing and named fields may exceed `most`
   */
  show(value: unknown, most: number, extra: number, prefersNames: boolean): string {
    const whole = brief(value, most)
    if (!whole.endsWith(LEFT_OUT) || !isContainer(value)) return whole
    const leaves = leavesOf(value)
    const parentOf = ({ path }: Leaf): string => path.slice(0, -1).join()
    const named = leaves.filter(({ field, text }) => this.isNamed(`${field}: ${text.replace(/^"|"$/g, '')}`))
    // A key means little without the value beside it.
    const relevant = new Set(prefersNames ? named.map(parentOf) : [])
    const ranked = leaves.map((leaf) => {
      const differs = (this.texts.get(leaf.field)?.size ?? 0) > 1
      return { leaf, rank: (differs ? 0 : 2) + (relevant.has(parentOf(leaf)) ? 0 : 1) }
    })
    ranked.sort((a, b) => a.rank - b.rank || a.leaf.path.length - b.leaf.path.length)
    let kept: Leaf[] = []
    for (const { leaf, rank } of ranked.slice(0, MOST_TRIED))
      if (written(value, [...kept, leaf]).length <= (rank < OTHERS ? most + extra : most))
        kept = [...kept, leaf]
    return kept.length === 0 ? whole : written(value, kept)
  }
}

const isContainer = (value: unknown): value is object =>
  typeof value === 'object' &&
  value !== null &&
  !(value instanceof Uint8Array) &&
  Object.keys(value).length > 0

function leavesOf(value: unknown, path: readonly string[] = [], field = '', found: Leaf[] = []): Leaf[] {
  if (!isContainer(value)) {
    const text = typeof value === 'string' ? JSON.stringify(brief(value, LONGEST)) : brief(value ?? null)
    found.push({ path, field, text })
    return found
  }
  for (const [name, part] of Object.entries(value)) {
    if (found.length >= MOST_READ) break
    if (part !== undefined) leavesOf(part, [...path, name], Array.isArray(value) ? field : name, found)
  }
  return found
}

/** Formats a value with only these leaves. One mark at the end of an object stands for its other fields. A list shows where its gaps are. */
function written(value: unknown, leaves: readonly Leaf[], depth = 0): string {
  if (!isContainer(value)) return leaves[0].text
  const isList = Array.isArray(value)
  const parts: string[] = []
  let hasMore = false
  for (const [name, part] of Object.entries(value)) {
    const own = leaves.filter(({ path }) => path[depth] === name)
    if (own.length > 0)
      parts.push(`${isList ? '' : `${JSON.stringify(name)}:`}${written(part, own, depth + 1)}`)
    else if (!isList) hasMore ||= part !== undefined
    else if (parts.at(-1) !== LEFT_OUT) parts.push(LEFT_OUT)
  }
  return isList ? `[${parts.join(',')}]` : `{${[...parts, ...(hasMore ? [LEFT_OUT] : [])].join(',')}}`
}
