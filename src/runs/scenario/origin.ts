import { frameOf } from '../../engine/input/index.js'

/** The key of a scenario's creation stack. It is a property instead of a WeakMap, because a process may load this module twice. */
const mark = Symbol.for('seedbed.origin')

/** Records the stack at which a scenario is created, so that worker threads can find and load its module. */
export function withOrigin<T extends { readonly options: object }>(scenario: T): T {
  Object.defineProperty(scenario.options, mark, { value: new Error() })
  return scenario
}

/** Returns the files on the stack at which a scenario was created, the innermost first. */
export function originOf({ options }: { readonly options: object }): string[] {
  const { stack = '' } = (options as { readonly [mark]?: Error })[mark] ?? {}
  return stack.split('\n').flatMap((line) => frameOf(line)?.path ?? [])
}
