import type { Operation } from '../../history/operation.js'
import type { Model } from '../model.js'
import { createInputClassifier } from '../own-model/probe.js'
import { JoinedTextSplitter, listLeaves, listParts } from './element-flow.js'

/**
 * The operations that the responses of a history show, found without the model. The rarest strings and numbers of an input identify its
 * operation, and a response *observes* the operation if it contains one of them. All of this is a hint, and may be wrong.
 *
 * Operations with the same values, such as retries, form a *group*. Its n-th operation here stands for the n-th one that takes effect.
 */
export class Observations {
  /** For each completed operation, the others that its response observes. */
  readonly observed = new Map<Operation, Operation[]>()
  /** The observed operations of each array or string in a response, in their order there. */
  readonly lists: Operation[][] = []
  /** The group of each operation that a response cannot tell from others. */
  readonly groups = new Map<Operation, readonly Operation[]>()
  private readonly kindOf: (input: unknown) => string
  /** The number of inputs with each value. */
  private readonly counts = new Map<unknown, number>()
  private readonly owners = new Map<unknown, Operation[]>()
  private readonly splitter: JoinedTextSplitter
  private readonly observedKinds = new Set<string>()

  /** @param operations - a history without failed operations, in order of invocation */
  constructor(operations: readonly Operation[], model: Model) {
    const { counts } = this
    this.kindOf = createInputClassifier(operations)
    const inputs = new Map(operations.map((one) => [one, [...new Set(listLeaves(one.input))]]))
    for (const leaf of [...inputs.values()].flat()) counts.set(leaf, (counts.get(leaf) ?? 0) + 1)
    for (const [operation, leaves] of inputs) {
      if (model.pure?.(operation.input, undefined)) continue
      const least = leaves.reduce((min: number, leaf) => Math.min(min, counts.get(leaf)!), Infinity)
      for (const leaf of leaves) if (counts.get(leaf) === least) this.addOwner(leaf, operation)
    }
    this.splitter = new JoinedTextSplitter([...counts.keys()])
    for (const [operation, own] of inputs) if (operation.outcome === 'ok') this.readResponse(operation, own)
    for (const { input } of mergeLists(this.observed.values())) this.observedKinds.add(this.kindOf(input))
  }

  /** Returns whether responses observe operations of this kind. Such operations write. */
  isObservable({ input }: Operation): boolean {
    return this.observedKinds.has(this.kindOf(input))
  }

  /** Returns a key that is equal for operations that differ only in values that no other operation has. */
  getShape({ input }: Operation): string {
    return [this.kindOf(input), ...listLeaves(input).filter((leaf) => this.counts.get(leaf)! > 1)].join()
  }

  /** Returns the pairs of operations that equal requests have observed one after the other, as the removals from a queue do. */
  listSuccessions(): Operation[][] {
    const last = new Map<string, Operation>()
    return [...this.observed].flatMap(([response, found]) => {
      if (found.length !== 1) return []
      const shape = this.getShape(response)
      const before = last.get(shape)
      last.set(shape, response)
      const [earlier] = before && before.completed! < response.invoked ? this.observed.get(before)! : found
      return earlier === found[0] ? [] : [[earlier, found[0]]]
    })
  }

  /** A later operation of another kind only refers to the value, as a removal does. */
  private addOwner(leaf: unknown, operation: Operation): void {
    const earlier = this.owners.get(leaf)
    if (!earlier) this.owners.set(leaf, [operation])
    else if (this.kindOf(earlier[0].input) === this.kindOf(operation.input)) earlier.push(operation)
  }

  /** @param own - the values of the request, which its response may repeat */
  private readResponse(response: Operation, own: readonly unknown[]): void {
    // The number that an insertion returns is a position or a size.
    if (typeof response.output === 'number' && own.some((leaf) => this.counts.get(leaf) === 1)) return
    const occurrences = new Map<unknown, number>()
    const findOwner = (leaf: unknown): Operation[] => {
      const group = this.owners.get(leaf)
      if (group === undefined || group[0].invoked > response.completed! || own.includes(leaf)) return []
      if (group.length === 1) return group
      if (!this.groups.has(group[0])) for (const one of group) this.groups.set(one, group)
      const at = occurrences.get(leaf) ?? 0
      occurrences.set(leaf, at + 1)
      return group.slice(at, at + 1)
    }
    const visit = (value: unknown, depth: number): Operation[] => {
      const parts = listParts(value, depth)
      if (parts === undefined && (typeof value !== 'string' || this.counts.has(value)))
        return findOwner(value)
      const inner =
        parts?.map((part) => visit(part, depth + 1)) ?? this.splitter.split([value]).map(findOwner)
      const found = mergeLists(inner)
      const isList = parts === undefined || Symbol.iterator in (value as object)
      if (isList && found.length > 1 && inner.every(({ length }) => length <= 1)) this.lists.push(found)
      return found
    }
    this.observed.set(response, visit(response.output, 0))
  }
}

/** Returns each operation of the lists once. `flat` takes several times as long. */
function mergeLists(lists: Iterable<readonly Operation[]>): Operation[] {
  const all = new Set<Operation>()
  for (const list of lists) for (const operation of list) all.add(operation)
  return [...all]
}
