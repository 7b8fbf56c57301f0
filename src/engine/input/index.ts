export { InputError, invalidArgument, invalidValue, shown, unknownWord } from './input-error.js'
export { refuseUnknownFields } from './input-error.js'
export { nearest } from './input-error.js'
export { formatCount } from './format-count.js'
export {
  keepLaterFrames,
  runningPackage,
  keepRemarks,
  remarksOn,
  throwingPackage,
  thrownAt,
  withPlace,
  type ErrorOrigin,
  type ThrownAt,
} from './thrown-at.js'
export { frameOf, placeOf } from './stack-frame.js'
export { emitterOf, withHint } from './error-hint.js'
export { parseJson, withLine } from './json-text.js'
export { schemaError } from './schema-error.js'
export { isObject } from './is-object.js'
export { composeVariablesIn, interpolated, substituted } from './compose-variables.js'
export { sameInCopies, sharedByCopies } from './copies.js'
export { warn, withCode } from './warn.js'
