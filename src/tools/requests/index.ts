export { prefixOf } from './addresses.js'
export { errorText } from './calls/call.js'
export { graphql } from './calls/graphql-package.js'
export { effectiveStatus, isCall } from './calls/status.js'
export { callIn } from './calls/written.js'
export { lineAt, nameOf, parsed, textOf } from './documents.js'
export { escaped, queryOf } from './encoding.js'
export { OF_ISSUER } from './issuer.js'
export { playAll } from './logins.js'
export { isOpenApi, readOpenApi } from './openapi.js'
export { fieldsOf, isReading, isScalar, jsonIn, type Operation, plain, type Schema } from './operation.js'
export { redirectedStatus, searchable, valueInText } from './recording/answer-text.js'
export { occurrencesOf } from './recording/places.js'
export { recordedValues, type RecordedValues } from './recording/recording.js'
export { REFERENCE, withValues } from './recording/references.js'
export { PLACEHOLDER } from './recording/secrets.js'
export { isId, substituteFor } from './recording/shapes.js'
export { rewritten } from './recording/slots.js'
export type { Document } from './references.js'
export { observe } from './running/observe.js'
export { offeredBy } from './running/offered.js'
export type { Inspect } from './running/reach.js'
export { roleOf } from './roles.js'
export { complaintsIn } from './complaints.js'
export { collected, decided, type Decision, when, wordsIn } from './rules.js'
export {
  codeAmong,
  filesIn,
  documentIn,
  documentPaths,
  documentsAmong,
  holdsDocument,
  isHttpFile,
  type Served,
} from './search.js'
export type { HttpAnswer, HttpRequest, Inside, RequestOptions, Sending, Session, Source } from './source.js'
export { routeKey, type Site, sourcesOf } from './sources.js'
export { type Field, flattened, Values } from './values.js'
export { PASSWORD } from './words/fields.js'
