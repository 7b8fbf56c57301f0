/** Returns the stack frame that has called a running function. It applies no source map, which would take longer than loading a small module. */
export function findCaller(callee: (...given: never[]) => unknown): NodeJS.CallSite | undefined {
  const settings = {
    prepareStackTrace: Reflect.get(Error, 'prepareStackTrace') as unknown,
    stackTraceLimit: Error.stackTraceLimit,
  }
  const holder: { stack?: NodeJS.CallSite } = {}
  Error.prepareStackTrace = (_, frames) => frames.find((frame) => frame.getFileName())
  Error.stackTraceLimit = 2
  Error.captureStackTrace(holder, callee)
  const frame = holder.stack
  Object.assign(Error, settings)
  return frame
}
