import { SIGNAL_NUMBERS } from './linux.js'

export { SIGNAL_NUMBERS }

/** Returns the name of a signal that is given by its name or its number; undefined if there is no such signal. */
export const signalNamed = (signal: unknown): string | undefined =>
  Object.keys(SIGNAL_NUMBERS).find((name) => name === signal || SIGNAL_NUMBERS[name] === signal)

/** The signals without effect on a program that does not listen to them. Node and Go both ignore the last two. */
export const IGNORED_SIGNALS: ReadonlySet<string> = new Set([
  'SIGCHLD',
  'SIGCONT',
  'SIGURG',
  'SIGWINCH',
  'SIGPIPE',
  'SIGUSR1',
])
