import { notSimulated } from '../../src/hosting/server/internal.js'

type Fields = Readonly<Record<string, unknown>>

/** MongoDB's names of error codes. It calls the others `Location` with the number. */
const NAMES: Readonly<Record<number, string>> = {
  2: 'BadValue',
  9: 'FailedToParse',
  13: 'Unauthorized',
  14: 'TypeMismatch',
  15: 'Overflow',
  16: 'InvalidLength',
  18: 'AuthenticationFailed',
  20: 'IllegalOperation',
  24: 'LockTimeout',
  26: 'NamespaceNotFound',
  27: 'IndexNotFound',
  28: 'PathNotViable',
  40: 'ConflictingUpdateOperators',
  43: 'CursorNotFound',
  47: 'NoMatchingDocument',
  48: 'NamespaceExists',
  50: 'MaxTimeMSExpired',
  52: 'DollarPrefixedFieldName',
  53: 'InvalidIdField',
  54: 'NotSingleValueField',
  56: 'EmptyFieldName',
  59: 'CommandNotFound',
  66: 'ImmutableField',
  67: 'CannotCreateIndex',
  72: 'InvalidOptions',
  73: 'InvalidNamespace',
  85: 'IndexOptionsConflict',
  86: 'IndexKeySpecsConflict',
  112: 'WriteConflict',
  117: 'ConflictingOperationInProgress',
  121: 'DocumentValidationFailure',
  136: 'CappedPositionLost',
  168: 'InvalidPipelineOperator',
  171: 'CannotIndexParallelArrays',
  175: 'QueryPlanKilled',
  197: 'InvalidIndexSpecificationOption',
  224: 'QueryFeatureNotAllowed',
  225: 'TransactionTooOld',
  238: 'NotImplemented',
  241: 'ConversionFailure',
  251: 'NoSuchTransaction',
  256: 'TransactionCommitted',
  260: 'InvalidResumeToken',
  263: 'OperationNotSupportedInTransaction',
  280: 'ChangeStreamFatalError',
  323: 'APIStrictError',
  10_107: 'NotWritablePrimary',
  10_334: 'BSONObjectTooLarge',
  11_000: 'DuplicateKey',
  11_602: 'InterruptedDueToReplStateChange',
  13_297: 'DatabaseDifferCase',
  13_435: 'NotPrimaryNoSecondaryOk',
}

/** An error of a command, in the form in which MongoDB answers it. */
export class ServerError extends Error {
  constructor(
    readonly code: number,
    readonly codeName: string,
    message: string,
    /** More fields of the answer, such as `keyValue`. */
    readonly more: Fields = {},
  ) {
    super(message)
  }

  get reply(): Fields {
    return { ok: 0, errmsg: this.message, code: this.code, codeName: this.codeName, ...this.more }
  }

  /** Whether the member is not, or no longer, the primary. */
  get isAboutRole(): boolean {
    return [10_107, 11_602, 13_435].includes(this.code)
  }

  get isRefusal(): boolean {
    return this.message.endsWith(REFUSAL)
  }
}

export const failure = (code: number, message: string, more?: Fields): ServerError =>
  new ServerError(code, NAMES[code] ?? `Location${code}`, message, more)

/** Throws the error with this code. */
export function fail(code: number, message: string): never {
  throw failure(code, message)
}

const REFUSAL = 'is not simulated by seedbed'

export const refusal = (feature: string, code = 238, subject = feature): ServerError =>
  failure(code, notSimulated(feature, subject))

/** Refuses a feature of MongoDB that this server lacks. */
export function refuse(feature: string, code = 238): never {
  throw refusal(feature, code)
}

/** Refuses all fields but the known ones, so that none is silently ignored. */
export function allowOnly(given: Fields, known: readonly string[], owner: string): void {
  for (const name of Object.keys(given)) if (!known.includes(name)) refuse(`the field ${name} of ${owner}`)
}

export const writeConflict = (): ServerError =>
  failure(
    112,
    'Caused by :: Write conflict during plan execution and yielding is disabled. :: Please retry your operation or multi-document transaction.',
  )

export const notPrimary = (): ServerError => failure(10_107, 'not primary')

export const notPrimaryNoSecondaryOk = (): ServerError => failure(13_435, 'not primary and secondaryOk=false')

export const steppedDown = (): ServerError =>
  failure(11_602, 'operation was interrupted because the member is no longer the primary')
