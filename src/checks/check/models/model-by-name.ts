import { distance } from 'fastest-levenshtein'
import { ANY_VALUE_OPTION, parseOptions } from '../../../engine/input/parse-options.js'
import type { Model } from '../model.js'
import { appendLog, priorityQueue, queue, set, stack, unorderedQueue } from './collections.js'
import { casRegister, counter, kv, multiRegister, register } from './registers.js'
import { fencedLock, mutex } from './locks.js'

const MODEL_FACTORIES: Record<string, (options: { initial?: unknown }) => Model> = {
  register: (options) => register(options),
  'cas-register': (options) => casRegister(options),
  'multi-register': (options) => multiRegister(options),
  kv: (options) => kv(options),
  counter: ({ initial }) => counter({ initial: (initial ?? 0) as number }),
  set: () => set(),
  queue: () => queue(),
  'unordered-queue': () => unorderedQueue(),
  stack: () => stack(),
  'priority-queue': () => priorityQueue(),
  mutex: () => mutex(),
  'fenced-lock': () => fencedLock(),
  'append-log': () => appendLog(),
}

/** The names that {@link modelByName} knows. @public */
export const modelNames: readonly string[] = Object.keys(MODEL_FACTORIES)

/**
 * Returns the built-in model with a name, such as one from the command line.
 *
 * @param options.initial the value before all operations, for models that have one
 * @throws Error naming the nearest known model, for an unknown name
 * @example
 * ```ts
 * modelByName('kv', { initial: '' })
 * ```
 * @public
 */
export function modelByName(name: string, options: { initial?: unknown } = {}): Model {
  parseOptions('modelByName', options, { initial: ANY_VALUE_OPTION })
  const make = Object.hasOwn(MODEL_FACTORIES, name) ? MODEL_FACTORIES[name] : undefined
  if (make) return make(options)
  const nearest = [...modelNames].sort((a, b) => distance(name, a) - distance(name, b))[0]
  throw new Error(`there is no model ${name}; did you mean ${nearest}? Known are ${modelNames.join(', ')}`)
}
