import { parseStackFrame } from '../../engine/input/index.js'

/** The key of a scenario's creation stack. It is a property instead of a WeakMap, because a process may load this module twice. */
const CREATION_STACK_KEY = Symbol.for('seedbed.origin')

/** Records the stack at which a scenario is created, so that worker threads can find and load its module. */
export function recordCreationStack<T extends { readonly options: object }>(scenario: T): T {
  Object.defineProperty(scenario.options, CREATION_STACK_KEY, { value: new Error() })
  return scenario
}

/** Returns the files on the stack at which a scenario was created, the innermost first. */
export function getCreationFiles({ options }: { readonly options: object }): string[] {
  const { stack = '' } = (options as { readonly [CREATION_STACK_KEY]?: Error })[CREATION_STACK_KEY] ?? {}
  return stack.split('\n').flatMap((line) => parseStackFrame(line)?.path ?? [])
}
