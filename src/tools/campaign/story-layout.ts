/** The column at which the text after a label begins. */
export const INDENT = 12

/** Returns the maximum length of a trace line: the width of the terminal. */
export function traceWidth(): number {
  return process.stdout.columns ?? 172
}

/** The lines that explain a violation, without headings. */
export interface Story {
  readonly race: readonly string[]
  readonly happened: readonly string[]
  /** How the run differs without each fault of a small plan. */
  readonly without?: readonly string[]
}
