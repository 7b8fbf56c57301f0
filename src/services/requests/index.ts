export { errorText } from './calls/call.js'
export { effectiveStatus, isCall } from './calls/status.js'
export { callIn } from './calls/written.js'
export { complaintsIn } from './complaints.js'
export { fromJson, lineAt, nameOf, parsed, statOf, textOf, versionOf } from './documents.js'
export { FlowPass, type FlowStep, readFlow, stepName } from './flow.js'
export { OF_ISSUER } from './issuer.js'
export { keysIn } from './json.js'
export { loginsOf, playAll } from './logins.js'
export {
  append,
  fieldsOf,
  isDenied,
  isReading,
  isScalar,
  jsonIn,
  leavesOf,
  mapValues,
  plain,
} from './operation.js'
export { cookiesOf, redirectedStatus, searchable, valueIn } from './recording/answer-text.js'
export { occurrencesOf, quotedForPattern } from './recording/places.js'
export { isRecordingFile, recordedValues, type RecordedValues } from './recording/recording.js'
export { mapRequest, REFERENCE, withSecrets, withValues } from './recording/references.js'
export { isId, substituteFor } from './recording/shapes.js'
export { rewritten } from './recording/slots.js'
export { isShared, roleOf } from './roles.js'
export { collected, decided, type Decision, when, wordsIn } from './rules.js'
export type { Inspect } from './running/reach.js'
export { codeAmong, filesIn, isFlow, SOURCE_FILE, textOrNothing } from './search.js'
export type { HttpAnswer, HttpRequest, Inside, RequestOptions, Sending, Session, Source } from './source.js'
export { routeKey, type ServiceContext, sourcesOf } from './sources.js'
export { NOBODY } from './user.js'
export { PASSWORD } from './words/fields.js'
export { SIGN_UP } from './words/routes.js'
export { asOther } from './written/step-request.js'
