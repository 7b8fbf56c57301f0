/** Guesses about the files and the code of a service. Each has an example in test/services/requests/examples.ts. */
import { Words } from '../rules.js'

/** Matches a folder or a file that holds builds, packages or documents of other services. */
export const SKIPPED =
  /^(\.(?!postman).*|node_modules|dist|build|out|coverage|vendor|fixtures|seedbed-failures)$/
/** Matches the mark of an OpenAPI document, or of a collection or an environment of Postman. */
export const DOCUMENT_MARK =
  /(^|[{,\s])["']?(openapi|swagger)["']? *: *["']?[23](\.\d+){0,2}["']? *([,}#]|$)|schema\.(get)?postman\.com|"_postman_variable_scope"/m
/** An environment whose secrets are of no use in a simulation. */
export const PRODUCTION = new Words('prod production stage staging')
/** The environment of a `.http` file that is meant for a developer's machine. */
export const LOCAL = new Words('local* dev* test*')
/** Matches code that may serve a document. */
export const DOCUMENT_TOOL = /swagger|openapi/i
/** Matches a path at which a document or its page may be served. */
export const DOCUMENT_PATH = /^[^{]*(docs?|documentation|swagger|openapi|json|ya?ml)$/i
