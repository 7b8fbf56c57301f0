import { frameOf } from '../../engine/input/index.js'

/** A property instead of a WeakMap, because a process may load this module twice. */
const mark = Symbol.for('seedbed.origin')

/** Records the calls that are creating a scenario, so that other threads can load its module. */
export function withOrigin<T extends { readonly options: object }>(scenario: T): T {
  Object.defineProperty(scenario.options, mark, { value: new Error() })
  return scenario
}

/** Returns the files of the calls that have created a scenario, the innermost first. */
export function originOf({ options }: { readonly options: object }): string[] {
  const { stack = '' } = (options as { readonly [mark]?: Error })[mark] ?? {}
  return stack.split('\n').flatMap((line) => frameOf(line)?.path ?? [])
}
