export { InputError, invalidArgument, invalidValue, formatValue, unknownWord } from './input-error.js'
export { rejectUnknownFields } from './input-error.js'
export { findSimilarWord } from './input-error.js'
export { formatThousands } from './format-count.js'
export {
  attachTruncatedFrames,
  findRunningPackage,
  attachErrorDetails,
  getErrorDetails,
  findThrowingPackage,
  findThrowLocation,
  appendLocation,
  type ErrorOrigin,
  type ThrowLocation,
} from './thrown-at.js'
export { formatDuration, truncate } from './short-text.js'
export {
  captureCallSites,
  captureStack,
  createWithoutStack,
  findCaller,
  setStackTraceLimit,
  withStackFormat,
} from './capture-stack.js'
export { parseStackFrame, formatFrameLocation, tryDecodeUri } from './stack-frame.js'
export { findEmitterClass, appendErrorHint } from './error-hint.js'
export { parseJsonOrString } from './json-or-string.js'
export { toSchemaError } from './schema-error.js'
export { isObject } from './is-object.js'
export { parseComposeEnv, interpolateVariables, substituteVariable } from './compose-variables.js'
export { shareClassIdentity, shareAcrossCopies } from './copies.js'
export { appendWarningCode } from './warn.js'
