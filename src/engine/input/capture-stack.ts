/** Captures stack traces. Runs, programs and test runners may have changed `Error.stackTraceLimit` and `Error.prepareStackTrace`. */

/** A frame of V8's structured stack trace. The engine compiles without Node's types. */
export interface CallSite {
  getFileName(): string | null | undefined
  getLineNumber(): number | null
  getColumnNumber(): number | null
  getPosition(): number
}

/** `Error`, typed with V8's extensions. Engines without `stackTraceLimit` always capture a stack trace. */
const errorConstructor = Error as unknown as {
  stackTraceLimit?: number
  prepareStackTrace?: unknown
  captureStackTrace?(holder: object, below: object): void
}

/**
 * Creates an error without capturing a stack trace, which is the expensive part. Use it for simulated errors, such as RPC timeouts, whose
 * stack would show only the simulator's event loop.
 */
export function createWithoutStack<E extends Error>(make: () => E): E {
  const before = setStackTraceLimit(0)
  try {
    return make()
  } finally {
    setStackTraceLimit(before)
  }
}

/** Sets the number of frames in the stack traces of new errors, and returns the number before. */
export function setStackTraceLimit(frames: number | undefined): number | undefined {
  const before = errorConstructor.stackTraceLimit
  if (before !== undefined && before !== frames) errorConstructor.stackTraceLimit = frames
  return before
}

/** Returns an error with the frame of this function and `frames` more. Its stack is formatted only when it is read, which is slow. */
export function captureStack(frames: number): Error {
  const before = setStackTraceLimit(frames + 1)
  const error = new Error()
  setStackTraceLimit(before)
  return error
}

/** Calls `read` with a `prepareStackTrace`. V8 formats a stack when it is first read. */
export function withStackFormat<T>(
  format: ((error: Error, sites: never) => unknown) | undefined,
  read: () => T,
): T {
  const before = errorConstructor.prepareStackTrace
  errorConstructor.prepareStackTrace = format
  try {
    return read()
  } finally {
    errorConstructor.prepareStackTrace = before
  }
}

/** Returns the innermost frames that have led to the function `below`, without source maps. It needs V8. */
export function captureCallSites<Site = CallSite>(frames: number, below: object = captureCallSites): Site[] {
  const holder: { stack?: unknown } = {}
  const before = setStackTraceLimit(frames)
  const sites = withStackFormat(
    (_, all) => all,
    () => (errorConstructor.captureStackTrace?.(holder, below), holder.stack),
  )
  setStackTraceLimit(before)
  return Array.isArray(sites) ? (sites as Site[]) : []
}

/** Returns an object whose `stack` has the innermost frames that have led to the function `below`. */
export function captureStackBelow(frames: number, below: object): { readonly stack?: string } {
  const holder = {}
  const before = setStackTraceLimit(frames)
  errorConstructor.captureStackTrace?.(holder, below)
  setStackTraceLimit(before)
  return holder
}

/** Returns the frame that has called a running function. */
export const findCaller = (callee: object): CallSite | undefined =>
  captureCallSites(2, callee).find((site) => site.getFileName())
