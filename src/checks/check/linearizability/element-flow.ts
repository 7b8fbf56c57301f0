import type { Operation } from '../../history/operation.js'
import { createInputClassifier } from '../own-model/probe.js'

/** Values are searched for elements down to this depth. */
const MAX_DEPTH = 4

/**
 * The flow of data in a history, found without the model. An *element* is a string or number that one operation passes in, and that
 * other operations may return. An input field carries elements if all operations of one kind have different values in it, and a response contains such a value.
 * A response may also be one string that joins several elements.
 */
export class ElementFlow {
  /** The element that each operation passes in. */
  readonly inserted = new Map<Operation, unknown>()
  /** The elements in the response of each other completed operation. */
  readonly returned = new Map<Operation, unknown[]>()
  /** The elements in the input of each other operation, as in a membership test. */
  readonly mentioned = new Map<Operation, unknown[]>()
  readonly kindOf: (input: unknown) => string

  /** @param operations - a history without failed operations */
  constructor(readonly operations: readonly Operation[]) {
    this.kindOf = createInputClassifier(operations)
    const kinds = new Map<string, Operation[]>()
    for (const operation of operations) {
      const kind = this.kindOf(operation.input)
      if (!kinds.get(kind)?.push(operation)) kinds.set(kind, [operation])
    }
    const splitter = new JoinedTextSplitter([...kinds.values()].flatMap(listDistinctColumns).flat())
    const answered = operations.filter(({ outcome }) => outcome === 'ok')
    const responses = new Map(answered.map((one) => [one, splitter.split(listLeaves(one.output))]))
    const outputs = new Set<unknown>()
    for (const [operation, leaves] of responses) {
      // A response may repeat its own request.
      const own = new Set(listLeaves(operation.input))
      for (const leaf of leaves) if (!own.has(leaf)) outputs.add(leaf)
    }
    for (const ofKind of kinds.values()) this.findElements(ofKind, outputs)
    const elements = new Set(this.inserted.values())
    const isElement = (leaf: unknown): boolean => elements.has(leaf)
    for (const operation of operations) {
      if (this.inserted.has(operation)) continue
      this.mentioned.set(operation, listLeaves(operation.input).filter(isElement))
      if (operation.outcome === 'ok')
        this.returned.set(operation, responses.get(operation)!.filter(isElement))
    }
  }

  private findElements(operations: readonly Operation[], outputs: ReadonlySet<unknown>): void {
    const column = listDistinctColumns(operations).find((one) => one.some((leaf) => outputs.has(leaf)))
    column?.forEach((element, i) => this.inserted.set(operations[i], element))
  }

  /**
   * Returns the history with a likely outcome for each unanswered insertion. It took effect before the first response with its element,
   * and never if no other operation has the element. Each linearization of the result is also one of the history.
   *
   * @returns for each operation of the new history, its original
   */
  guessOutcomes(): Map<Operation, Operation> {
    const firstSeen = new Map<unknown, number>()
    for (const [{ completed }, elements] of this.returned)
      for (const element of elements)
        firstSeen.set(element, Math.min(completed!, firstSeen.get(element) ?? Infinity))
    const mentioned = new Set([...this.mentioned.values()].flat())
    const originals = new Map<Operation, Operation>()
    for (const operation of this.operations) {
      const element = operation.outcome === 'ok' ? undefined : this.inserted.get(operation)
      const completed = firstSeen.get(element) ?? -Infinity
      if (completed >= operation.invoked)
        originals.set({ ...operation, outcome: 'ok', output: undefined, completed }, operation)
      else if (element === undefined || mentioned.has(element)) originals.set(operation, operation)
    }
    return originals
  }
}

/** Returns the values of each input field in which all operations of one kind differ. */
function listDistinctColumns(operations: readonly Operation[]): unknown[][] {
  const rows = operations.map(({ input }) => listLeaves(input))
  return rows[0]
    .map((_, at) => rows.map((row) => row[at]))
    .filter((column) => new Set(column).size === column.length)
}

/** Finds values in strings that join them, with any separator or none. The longest match counts, so `c1-10` does not contain `c1-1`. */
export class JoinedTextSplitter {
  private readonly values: ReadonlyMap<string, unknown>
  private readonly lengths: readonly number[]

  constructor(values: readonly unknown[]) {
    this.values = new Map(values.map((value) => [String(value), value]))
    this.lengths = [...new Set([...this.values.keys()].map(({ length }) => length))].sort((a, b) => b - a)
  }

  split(leaves: readonly unknown[]): unknown[] {
    const isJoined = (leaf: unknown): leaf is string =>
      typeof leaf === 'string' && this.values.get(leaf) !== leaf
    return leaves.flatMap((leaf) => (isJoined(leaf) ? this.splitText(leaf) : [leaf]))
  }

  private splitText(text: string): unknown[] {
    const found: unknown[] = []
    for (let at = 0; at < text.length;) {
      const length = this.lengths.find(
        (one) => at + one <= text.length && this.values.has(text.slice(at, at + one)),
      )
      if (length) found.push(this.values.get(text.slice(at, at + length)))
      at += length || 1
    }
    return found
  }
}

/** Returns the items or fields of a value, or undefined if it has none or is too deep. */
export function listParts(value: unknown, depth: number): unknown[] | undefined {
  if (typeof value !== 'object' || value === null || depth >= MAX_DEPTH || ArrayBuffer.isView(value))
    return undefined
  return Symbol.iterator in value
    ? [...(value as Iterable<unknown>)]
    : Object.values(value as Record<string, unknown>)
}

/** Returns the strings and numbers in a value. */
export function listLeaves(value: unknown, depth = 0, leaves: unknown[] = []): unknown[] {
  if (typeof value === 'string' || typeof value === 'number' || typeof value === 'bigint') leaves.push(value)
  else for (const part of listParts(value, depth) ?? []) listLeaves(part, depth + 1, leaves)
  return leaves
}
