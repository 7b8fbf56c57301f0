import type { Cause } from './owners.js'

/** The number of lines in the place of a step. */
const LINES = 3

/** Returns the text of a statement or an error without its strings, numbers and ids. */
export const withoutValues = (text: string): string =>
  text.replace(/'(?:[^']|'')*'|"[^"]*"(?!\s*[:.,=)])|[\da-f-]*\d[\da-f-]*/g, '?')

/** A stack, and the statements that it has sent, without their values. */
interface CallerStack {
  readonly stack: readonly string[]
  readonly statements: Set<string>
}

export function callersOf(
  sent: readonly { readonly cause: Cause; readonly text: string }[],
): Map<string, CallerStack> {
  const callers = new Map<string, CallerStack>()
  for (const { cause, text } of sent) {
    const caller = callers.get(cause.stack.join()) ?? { stack: cause.stack, statements: new Set() }
    caller.statements.add(withoutValues(text))
    callers.set(cause.stack.join(), caller)
  }
  return callers
}

/** Returns a stack without its helpers. A line is a helper if it sends other statements for another caller: the caller then decides what is sent. */
export function placeOf(stack: readonly string[], callers: ReadonlyMap<string, CallerStack>): string[] {
  const own = callers.get(stack.join())!.statements
  let helpers = 0
  for (const other of callers.values())
    if (![...other.statements].some((statement) => own.has(statement)))
      helpers = Math.max(
        helpers,
        stack.findIndex((line, i) => i < other.stack.length && line !== other.stack[i]),
      )
  return stack.slice(helpers, helpers + LINES)
}
