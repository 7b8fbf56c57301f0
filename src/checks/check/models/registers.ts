import { ANY_VALUE_OPTION, parseOptions, NUMBER_OPTION } from '../../../engine/input/parse-options.js'
import { describeStepMismatch } from '../response-steps.js'
import { type Model, createUnknownOperationError } from '../model.js'
import { sameValue, formatAsJson, formatHistoryValue, formatKey, toKeyName } from '../values.js'
import { markBuiltIn } from './collections.js'

/** Returns the option `initial` of a model, `null` by default. */
function parseInitialOption<V>(model: string, options: { initial?: V }): V {
  parseOptions(model, options, { initial: ANY_VALUE_OPTION })
  return options.initial ?? (null as V)
}

/** Inputs of {@link register}. @public */
export type RegisterInput<V = unknown> = { f: 'read' } | { f: 'write'; value: V }

/**
 * Returns the model of a register. A read returns the value of the latest write.
 *
 * @param options.initial the result of a read before all writes (default `null`)
 * @example
 * ```ts
 * checkLinearizability(history, register({ initial: 0 }))
 * ```
 * @public
 */
export function register<V = unknown>(options: { initial?: V } = {}): Model<V, RegisterInput<V>, V> {
  const initial = parseInitialOption('register', options)
  const pure = (input: RegisterInput<V>): boolean => input.f === 'read'
  return markBuiltIn({
    name: 'register',
    init: () => initial,
    step(state, input, output) {
      if (input.f === 'write') return input.value
      if (input.f === 'read') return output === undefined || sameValue(state, output) ? state : undefined
      throw createUnknownOperationError('register', (input as { f: unknown }).f, ['read', 'write'])
    },
    pure,
    lookahead: {
      observes: (input, output) => input.f === 'read' && output !== undefined,
      jump: (input) => (input.f === 'write' ? input.value : undefined),
      reaches: (state, _input, output) => sameValue(state, output),
    },
    register: {
      kind: (input) => input.f,
      value: (input, output) => (input.f === 'write' ? input.value : output),
      initial: (state) => state,
    },
    describe: (input, output) =>
      input.f === 'write'
        ? `write ${formatHistoryValue(input.value)}`
        : output === undefined
          ? 'read'
          : `read → ${formatHistoryValue(output)}`,
  })
}

/** Inputs of {@link casRegister}. @public */
export type CasRegisterInput<V = unknown> =
  | { f: 'read' }
  | { f: 'write'; value: V }
  | { f: 'cas'; from: V; to: V }

/**
 * Returns the model of a register with compare-and-set. If the value is `from`, `cas` sets it to `to` and returns `true`. Otherwise it
 * changes nothing and returns `false`.
 *
 * @param options.initial the value before any operation (default `null`)
 * @example
 * ```ts
 * checkLinearizability(history, casRegister())
 * ```
 * @public
 */
export function casRegister<V = unknown>(
  options: { initial?: V } = {},
): Model<V, CasRegisterInput<V>, V | boolean> {
  const initial = parseInitialOption('casRegister', options)
  return markBuiltIn({
    name: 'cas-register',
    init: () => initial,
    step(state, input, output) {
      switch (input.f) {
        case 'read':
          return output === undefined || sameValue(state, output) ? state : undefined
        case 'write':
          return input.value
        case 'cas': {
          const succeeds = sameValue(state, input.from)
          if (output !== undefined && output !== succeeds) return undefined
          return succeeds ? input.to : state
        }
        default:
          throw createUnknownOperationError('cas-register', (input as { f: unknown }).f, [
            'read',
            'write',
            'cas',
          ])
      }
    },
    pure: (input, output) => input.f === 'read' || (input.f === 'cas' && output === false),
    lookahead: {
      observes: (input, output) => input.f === 'cas' || (input.f === 'read' && output !== undefined),
      // A compare-and-set with unknown outcome writes `to` if it takes effect.
      jump: (input, output) =>
        input.f === 'write' ? input.value : input.f === 'cas' && output !== false ? input.to : undefined,
      reaches(state, input, output) {
        if (input.f !== 'cas') return sameValue(state, output)
        return sameValue(state, input.from) === (output !== false)
      },
    },
    register: {
      kind: (input) => (input.f === 'cas' ? 'other' : input.f),
      value: (input, output) => (input.f === 'write' ? input.value : output),
      change: (input) => (input.f === 'cas' ? { from: input.from, to: input.to } : undefined),
      initial: (state) => state,
    },
    describe(input, output) {
      if (input.f === 'write') return `write ${formatHistoryValue(input.value)}`
      if (input.f === 'read') return output === undefined ? 'read' : `read → ${formatHistoryValue(output)}`
      return `cas ${formatHistoryValue(input.from)} → ${formatHistoryValue(input.to)}${output === undefined ? '' : output ? '' : ' refused'}`
    },
  })
}

/** A read or a write in a transaction: `['r', 'x', value read]`, `['w', 'x', value to write]`. @public */
export type RegisterStep = readonly ['r' | 'w', string, unknown]

/** Inputs of {@link multiRegister}. The output is the same array of steps, with the values read. @public */
export type MultiRegisterInput = { f: 'txn'; value: readonly RegisterStep[] }

/**
 * Returns the model of several registers with transactions. Each transaction takes effect at one moment.
 *
 * @param options.initial the value of each register before all writes (default `null`)
 * @example
 * ```ts
 * const transfer = { f: 'txn', value: [['r', 'x', null], ['w', 'y', 1]] }   // answered [['r', 'x', 3], ['w', 'y', 1]]
 * checkLinearizability(history, multiRegister())
 * ```
 * @public
 */
export function multiRegister(
  options: { initial?: unknown } = {},
): Model<Readonly<Record<string, unknown>>, MultiRegisterInput, readonly RegisterStep[]> {
  const initial = parseInitialOption('multiRegister', options)
  return markBuiltIn<Readonly<Record<string, unknown>>, MultiRegisterInput, readonly RegisterStep[]>({
    name: 'multi-register',
    init: () => ({}),
    step(state, input, output) {
      if (input.f !== 'txn')
        throw createUnknownOperationError('multi-register', (input as { f: unknown }).f, ['txn'])
      let next = state
      for (let i = 0; i < input.value.length; i++) {
        const [f, key, value] = input.value[i]
        if (f !== 'r' && f !== 'w')
          throw createUnknownOperationError('multi-register', f, ['transactions of the steps r and w'])
        const answer = output?.[i]
        const name = toKeyName(key)
        if (f === 'w') next = { ...next, [name]: value }
        else if (answer && !sameValue(Object.hasOwn(next, name) ? next[name] : initial, answer[2]))
          return undefined
      }
      return output === undefined || describeStepMismatch(input.value, output) === undefined
        ? next
        : undefined
    },
    pure: (input) => input.value.every(([f]) => f === 'r'),
  })
}

/** Inputs of {@link kv}. @public */
export type KvInput =
  | { f: 'get'; key: string }
  | { f: 'put'; key: string; value: unknown }
  | { f: 'append'; key: string; value: string }
  | { f: 'delete'; key: string }
  | { f: 'cas'; key: string; from: unknown; to: unknown }

/**
 * Returns the model of a key-value store. Keys are independent, so each is checked separately.
 *
 * `get` returns the value, or `initial` for a key without a value. `put`, `append` and `delete` may return anything. `cas` returns whether
 * the value was `from`, and sets it to `to` in that case. `append` concatenates strings; a missing value counts as the empty string.
 *
 * @param options.initial the result of `get` for a key that was never written or has been deleted (default `null`)
 * @example
 * ```ts
 * checkLinearizability(history, kv({ initial: '' }))
 * ```
 * @public
 */
export function kv(options: { initial?: unknown } = {}): Model<unknown, KvInput, unknown> {
  const initial = parseInitialOption('kv', options)
  return markBuiltIn({
    name: 'kv',
    init: () => initial,
    partition: (input) => input.key,
    step(state, input, output) {
      switch (input.f) {
        case 'get':
          return output === undefined || sameValue(state, output) ? state : undefined
        case 'put':
          return input.value
        case 'append':
          return toAppendableString(state) + input.value
        case 'delete':
          return initial
        case 'cas': {
          const succeeds = sameValue(state, input.from)
          if (output !== undefined && Boolean(output) !== succeeds) return undefined
          return succeeds ? input.to : state
        }
        default:
          throw createUnknownOperationError('kv', (input as { f: unknown }).f, [
            'get',
            'put',
            'append',
            'delete',
            'cas',
          ])
      }
    },
    pure: (input, output) => input.f === 'get' || isRefusedCas(input, output),
    lookahead: {
      observes: (input, output) => input.f === 'cas' || (input.f === 'get' && output !== undefined),
      jump(input, output) {
        if (input.f === 'put') return input.value
        if (input.f === 'delete') return initial
        return input.f === 'cas' && (output === undefined || output) ? input.to : undefined
      },
      reaches: canReachKvOutput,
      prefixes: {
        proven: canReachKvOutput,
        goal(input, output) {
          const needed = input.f === 'cas' ? input.from : output
          return isRefusedCas(input, output) || (typeof needed === 'string' && needed)
        },
        suffix: (input) =>
          input.f === 'append' && typeof input.value === 'string' ? input.value : undefined,
      },
    },
    register: {
      kind: (input) => (input.f === 'get' ? 'read' : input.f === 'put' ? 'write' : 'other'),
      value: (input, output) => (input.f === 'put' ? input.value : output),
      change(input) {
        if (input.f === 'delete') return { to: initial }
        return input.f === 'cas' ? { from: input.from, to: input.to } : undefined
      },
      initial: (state) => state,
    },
    describe(input, output) {
      const answer = output === undefined ? '' : ` → ${formatHistoryValue(output)}`
      switch (input.f) {
        case 'get':
          return `get ${formatKey(input.key)}${answer}`
        case 'put':
          return `put ${formatKey(input.key)} = ${formatHistoryValue(input.value)}`
        case 'append':
          return `append ${formatKey(input.key)} += ${formatHistoryValue(input.value)}`
        case 'delete':
          return `delete ${formatKey(input.key)}`
        case 'cas':
          return `cas ${formatKey(input.key)}: ${formatHistoryValue(input.from)} → ${formatHistoryValue(input.to)}${output === undefined || output ? '' : ' refused'}`
      }
    },
  })
}

const isRefusedCas = (input: KvInput, output: unknown): boolean =>
  input.f === 'cas' && output !== undefined && !output

function canReachKvOutput(state: unknown, input: KvInput, output: unknown): boolean {
  // A compare-and-set can fail from any state, because an append can always make the value differ from the expected one.
  return isRefusedCas(input, output) || canReachByAppending(state, input.f === 'cas' ? input.from : output)
}

/** Returns whether appending can lead from one value to another. */
function canReachByAppending(from: unknown, to: unknown): boolean {
  if (typeof from === 'string' && typeof to === 'string') return to.startsWith(from)
  if (sameValue(from, to)) return true
  return (
    typeof to === 'string' &&
    (typeof from === 'object' ? from === null : to.startsWith(toAppendableString(from)))
  )
}

function toAppendableString(value: unknown): string {
  return value === null || value === undefined ? '' : typeof value === 'string' ? value : formatAsJson(value)
}

/** Inputs of {@link counter}. @public */
export type CounterInput = { f: 'add'; value: number } | { f: 'add-and-get'; value: number } | { f: 'read' }

/**
 * Returns the model of a counter. `add` adds a number and may return anything, `add-and-get` adds a number and returns the sum, and `read`
 * returns the sum.
 *
 * @param options.initial the first value (default 0)
 * @example
 * ```ts
 * checkLinearizability(history, counter())
 * ```
 * @public
 */
export function counter(options: { initial?: number } = {}): Model<number, CounterInput, number> {
  parseOptions('counter', options, { initial: NUMBER_OPTION })
  const { initial = 0 } = options
  return markBuiltIn({
    name: 'counter',
    init: () => initial,
    step(count, input, output) {
      switch (input.f) {
        case 'add':
          return count + input.value
        case 'add-and-get':
          return output === undefined || output === count + input.value ? count + input.value : undefined
        case 'read':
          return output === undefined || output === count ? count : undefined
        default:
          throw createUnknownOperationError('counter', (input as { f: unknown }).f, [
            'add',
            'add-and-get',
            'read',
          ])
      }
    },
    pure: (input) => input.f === 'read',
  })
}
