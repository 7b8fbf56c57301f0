import { type Model, nondeterministic, createUnknownOperationError } from '../model.js'
import { sameValue, structureKey, valueKey, compareNumbers } from '../values.js'
import { linkLogStates } from './linked-log.js'

/** Inputs of {@link queue} and {@link unorderedQueue}. @public */
export type QueueInput = { f: 'enqueue'; value: unknown } | { f: 'dequeue' }

/**
 * Returns the model of a first-in first-out queue. `dequeue` removes and returns the oldest element, or returns `null` if the queue is
 * empty.
 *
 * @example
 * ```ts
 * checkLinearizability(history, queue())
 * ```
 * @public
 */
export function queue(): Model<readonly unknown[], QueueInput, unknown> {
  return markBuiltIn<readonly unknown[], QueueInput, unknown>({
    name: 'queue',
    init: () => [],
    step(elements, input, output) {
      if (input.f === 'enqueue') return [...elements, input.value]
      if (input.f !== 'dequeue')
        throw createUnknownOperationError('queue', (input as { f: unknown }).f, ['enqueue', 'dequeue'])
      if (elements.length === 0) return output === undefined || output === null ? elements : undefined
      return output === undefined || sameValue(elements[0], output) ? elements.slice(1) : undefined
    },
    pure: (input, output) => input.f === 'dequeue' && output === null,
    collection: {
      order: 'first-in-first-out',
      kind: ({ f }) => (f === 'enqueue' ? 'put' : f === 'dequeue' ? 'take' : 'other'),
      element: (input) => (input.f === 'enqueue' ? input.value : undefined),
    },
  })
}

/** Inputs of {@link priorityQueue}. @public */
export type PriorityQueueInput = { f: 'insert'; value: number } | { f: 'extract' }

/**
 * Returns the model of a priority queue of numbers. `extract` removes and returns the smallest element, or returns `null` if the queue is
 * empty.
 *
 * @example
 * ```ts
 * checkLinearizability(history, priorityQueue())
 * ```
 * @public
 */
export function priorityQueue(): Model<readonly number[], PriorityQueueInput, number | null> {
  return markBuiltIn<readonly number[], PriorityQueueInput, number | null>({
    name: 'priority-queue',
    init: () => [],
    step(elements, input, output) {
      if (input.f === 'insert') return [...elements, input.value].sort(compareNumbers)
      if (input.f !== 'extract')
        throw createUnknownOperationError('priority-queue', (input as { f: unknown }).f, [
          'insert',
          'extract',
        ])
      if (elements.length === 0) return output === undefined || output === null ? elements : undefined
      return output === undefined || elements[0] === output ? elements.slice(1) : undefined
    },
    pure: (input, output) => input.f === 'extract' && output === null,
    collection: {
      order: 'smallest',
      kind: ({ f }) => (f === 'insert' ? 'put' : f === 'extract' ? 'take' : 'other'),
      element: (input) => (input.f === 'insert' ? input.value : undefined),
    },
  })
}

/**
 * Returns the model of a queue without an order (a bag). `dequeue` removes and returns any element, or returns `null` if the queue is
 * empty.
 *
 * @example
 * ```ts
 * checkLinearizability(history, unorderedQueue())
 * ```
 * @public
 */
export function unorderedQueue(): Model<readonly (readonly string[])[], QueueInput, unknown> {
  const model = nondeterministic<readonly string[], QueueInput, unknown>({
    name: 'unordered-queue',
    init: () => [],
    // The state is the sorted array of serialized elements, so bags with the same contents are equal whatever the insertion order.
    *steps(elements, input, output) {
      if (input.f === 'enqueue') {
        yield [...elements, valueKey(input.value)].sort()
        return
      }
      if (input.f !== 'dequeue')
        throw createUnknownOperationError('unordered-queue', (input as { f: unknown }).f, [
          'enqueue',
          'dequeue',
        ])
      if (elements.length === 0 && (output === undefined || output === null)) {
        yield elements
        return
      }
      const taken = output === undefined ? elements : [valueKey(output)]
      for (const key of new Set(taken)) {
        const at = elements.indexOf(key)
        if (at !== -1) yield elements.filter((_, i) => i !== at)
      }
    },
    pure: (input, output) => input.f === 'dequeue' && output === null,
    collection: {
      order: 'any',
      kind: ({ f }) => (f === 'enqueue' ? 'put' : f === 'dequeue' ? 'take' : 'other'),
      element: (input) => (input.f === 'enqueue' ? input.value : undefined),
    },
  })
  return markBuiltIn(model)
}

/** Inputs of {@link stack}. @public */
export type StackInput = { f: 'push'; value: unknown } | { f: 'pop' }

/**
 * Returns the model of a stack. `pop` removes and returns the newest element, or returns `null` if the stack is empty.
 *
 * @example
 * ```ts
 * checkLinearizability(history, stack())
 * ```
 * @public
 */
export function stack(): Model<readonly unknown[], StackInput, unknown> {
  return markBuiltIn<readonly unknown[], StackInput, unknown>({
    name: 'stack',
    init: () => [],
    step(elements, input, output) {
      if (input.f === 'push') return [...elements, input.value]
      if (input.f !== 'pop')
        throw createUnknownOperationError('stack', (input as { f: unknown }).f, ['push', 'pop'])
      if (elements.length === 0) return output === undefined || output === null ? elements : undefined
      return output === undefined || sameValue(elements.at(-1), output) ? elements.slice(0, -1) : undefined
    },
    pure: (input, output) => input.f === 'pop' && output === null,
    collection: {
      order: 'last-in-first-out',
      kind: ({ f }) => (f === 'push' ? 'put' : f === 'pop' ? 'take' : 'other'),
      element: (input) => (input.f === 'push' ? input.value : undefined),
    },
  })
}

/** Inputs of {@link set}. @public */
export type SetInput =
  | { f: 'add'; value: unknown }
  | { f: 'remove'; value: unknown }
  | { f: 'contains'; value: unknown }
  | { f: 'read' }

/**
 * Returns the model of a set. `contains` returns a boolean, and `read` all elements in any order. `add` and `remove` may return whether
 * they changed the set. A boolean response is checked, and any other is ignored.
 *
 * Elements are independent, so a history without `read` is checked separately for each element.
 *
 * @example
 * ```ts
 * checkLinearizability(history, set())
 * ```
 * @public
 */
export function set(): Model<readonly string[], SetInput, unknown> {
  return markBuiltIn<readonly string[], SetInput, unknown>({
    name: 'set',
    init: () => [],
    partition: (input) => (input.f === 'read' ? undefined : structureKey(input.value)),
    // The state is the sorted array of serialized elements, so sets with the same contents are equal states.
    step(elements, input, output) {
      if (input.f === 'read') {
        if (output === undefined) return elements
        if (typeof output === 'string') return undefined
        const read = [...new Set([...(output as Iterable<unknown>)].map(valueKey))].sort()
        return read.length === elements.length && read.every((key, i) => key === elements[i])
          ? elements
          : undefined
      }
      const key = valueKey(input.value)
      const present = elements.includes(key)
      switch (input.f) {
        case 'add':
          if (typeof output === 'boolean' && output === present) return undefined
          return present ? elements : [...elements, key].sort()
        case 'remove':
          if (typeof output === 'boolean' && output !== present) return undefined
          return present ? elements.filter((other) => other !== key) : elements
        case 'contains':
          return output === undefined || output === present ? elements : undefined
        default:
          throw createUnknownOperationError('set', (input as { f: unknown }).f, [
            'add',
            'remove',
            'contains',
            'read',
          ])
      }
    },
    identity: (elements) => elements.join(''),
    growth: {
      shape: 'set',
      kind: ({ f }) => (f === 'add' || f === 'read' ? f : f === 'contains' ? 'has' : 'other'),
      element: (input) => (input.f === 'read' ? undefined : input.value),
    },
    pure: (input, output) => input.f === 'read' || input.f === 'contains' || output === false,
  })
}

/** Inputs of {@link appendLog}. @public */
export type AppendLogInput = { f: 'append'; value: unknown } | { f: 'read'; from?: number }

/**
 * Returns the model of a log. `append` adds an entry at the end and returns its offset, from 0; a response that is not a number is ignored.
 * `read` returns the entries from the offset `from` on (default 0).
 *
 * @example
 * ```ts
 * checkLinearizability(history, appendLog())
 * ```
 * @public
 */
export function appendLog(): Model<readonly unknown[], AppendLogInput, unknown> {
  return markBuiltIn<readonly unknown[], AppendLogInput, unknown>({
    name: 'append-log',
    init: () => [],
    step(entries, input, output) {
      if (input.f === 'append') {
        if (typeof output === 'number' && output !== entries.length) return undefined
        return [...entries, input.value]
      }
      if (input.f !== 'read')
        throw createUnknownOperationError('append-log', (input as { f: unknown }).f, ['append', 'read'])
      return output === undefined || sameValue(entries.slice(input.from ?? 0), output) ? entries : undefined
    },
    pure: (input) => input.f === 'read',
    growth: {
      shape: 'log',
      kind: ({ f }) => (f === 'append' ? 'add' : f === 'read' ? 'read' : 'other'),
      element: (input) => (input.f === 'append' ? input.value : undefined),
      from: (input) => (input.f === 'read' ? (input.from ?? 0) : 0),
      link: linkLogStates,
    },
    lookahead: {
      observes: (input, output) => output !== undefined && (input.f === 'read' || typeof output === 'number'),
      jump: () => undefined,
      reaches(entries, input, output) {
        if (input.f === 'append') return entries.length <= (output as number)
        const read = output as readonly unknown[]
        const seen = entries.slice(input.from ?? 0)
        return seen.length <= read.length && seen.every((entry, i) => sameValue(entry, read[i]))
      },
    },
  })
}

/** Marks a model as built in, so that checkers trust its optimization hints. A copy that overrides `step` loses this trust. */
export function markBuiltIn<S, I, O>(model: Model<S, I, O>): Model<S, I, O> {
  // eslint-disable-next-line @typescript-eslint/unbound-method -- it is compared, not called
  return { ...model, proven: model.step }
}
