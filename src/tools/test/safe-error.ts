import { getActiveStory } from '../../engine/kernel/guard/context.js'
import { currentCheck } from '../../runs/run/monitors.js'
import { sanitizeText } from '../report/text/safe-text.js'

/**
 * Escapes text that a test runner prints, as the command escapes its output. On a terminal, the colours of a failed `expect` stay. Inside
 * a run the text stays as it is: it becomes a violation, whose id contains it, and is escaped when that is printed.
 */
export function escapeForRunner(text: string): string {
  if (getActiveStory() !== null || currentCheck.isRunning) return text
  const { stdout, env } = process
  const isColoured = !env.NO_COLOR && env.FORCE_COLOR !== '0' && (stdout.isTTY || 'FORCE_COLOR' in env)
  return sanitizeText(text, isColoured)
}

/** Escapes the message and the stack of an error, and throws it. */
export function throwEscaped(error: unknown): never {
  for (const field of ['stack', 'message']) {
    const text: unknown = Reflect.get(Object(error) as object, field)
    const safe = typeof text === 'string' ? escapeForRunner(text) : text
    if (safe !== text) Reflect.set(error as object, field, safe)
  }
  throw error
}
