import type { Operation } from '../../history/operation.js'
import { createInputClassifier } from '../own-model/probe.js'

/** Values are searched for elements down to this depth. */
const MAX_DEPTH = 4

/**
 * The flow of data in a history, found without the model. An *element* is a string or number that one operation passes in, and that
 * other operations may return. An input field carries elements if all operations of one kind have different values in it, and a response contains such a value.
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
    const outputs = new Set<unknown>()
    for (const operation of operations as readonly Operation<unknown, unknown>[]) {
      const kind = this.kindOf(operation.input)
      if (!kinds.get(kind)?.push(operation)) kinds.set(kind, [operation])
      // A response may repeat its own request.
      const own = new Set(listLeaves(operation.input))
      for (const leaf of listLeaves(operation.output)) if (!own.has(leaf)) outputs.add(leaf)
    }
    for (const ofKind of kinds.values()) this.findElements(ofKind, outputs)
    const elements = new Set(this.inserted.values())
    const listElements = (value: unknown): unknown[] => listLeaves(value).filter((leaf) => elements.has(leaf))
    for (const operation of operations) {
      if (this.inserted.has(operation)) continue
      this.mentioned.set(operation, listElements(operation.input))
      if (operation.outcome === 'ok') this.returned.set(operation, listElements(operation.output))
    }
  }

  private findElements(operations: readonly Operation[], outputs: ReadonlySet<unknown>): void {
    const rows = operations.map(({ input }) => listLeaves(input))
    for (let at = 0; at < rows[0].length; at++) {
      const column = rows.map((row) => row[at])
      if (new Set(column).size < column.length || !column.some((leaf) => outputs.has(leaf))) continue
      operations.forEach((operation, i) => this.inserted.set(operation, column[i]))
      return
    }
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

/** Returns the strings and numbers in a value. */
function listLeaves(value: unknown, depth = 0, leaves: unknown[] = []): unknown[] {
  if (typeof value === 'string' || typeof value === 'number' || typeof value === 'bigint') leaves.push(value)
  else if (typeof value === 'object' && value !== null && depth < MAX_DEPTH && !ArrayBuffer.isView(value))
    for (const part of Symbol.iterator in value ? (value as Iterable<unknown>) : Object.values(value))
      listLeaves(part, depth + 1, leaves)
  return leaves
}
