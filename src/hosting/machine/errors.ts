import util, { inspect } from 'node:util'
import { ERROR_NUMBERS } from './linux.js'

/** Returns an error with a code, like Node's own errors. */
export const nodeError = (Kind: ErrorConstructor, code: string, message: string, more = {}): Error =>
  Object.assign(new Kind(message), { code, ...more })

/** libuv knows more errors than `os.constants`. */
const NUMBERS: typeof ERROR_NUMBERS = {
  ...ERROR_NUMBERS,
  EUNATCH: 49,
  ENONET: 64,
  ESOCKTNOSUPPORT: 94,
  ESHUTDOWN: 108,
  EHOSTDOWN: 112,
  EREMOTEIO: 121,
}

/** The result of `util.getSystemErrorMap()` on Linux. */
export const SYSTEM_ERRORS = new Map(
  Array.from(util.getSystemErrorMap(), ([errno, entry]) => [-(NUMBERS[entry[0]] ?? -errno), entry]),
)

/** The number and the text of each error of the operating system, by code. */
const known = new Map([...SYSTEM_ERRORS].map(([errno, [code, text]]) => [code, { errno, text }]))

/** Returns the number of an error of the operating system, which is negative. */
export const errnoOf = (code: string): number => known.get(code)!.errno

/** Returns the error that Node throws when a call to the operating system fails, such as `connect ECONNREFUSED 10.0.0.2:80`. */
export function systemError(syscall: string, code: string, more = ''): NodeJS.ErrnoException {
  return Object.assign(new Error(`${syscall} ${code}${more}`), { errno: errnoOf(code), code, syscall })
}

/** The error code of a failed call on files or sockets. `fileError` adds the name and the paths of the call. */
export class Failure extends Error {
  constructor(readonly code: string) {
    super(code)
  }
}

/** Calls `act`. Returns 0, or the number of the `Failure` that it throws. */
export function statusOf(act: () => unknown): number {
  try {
    act()
    return 0
  } catch (error) {
    if (error instanceof Failure) return errnoOf(error.code)
    throw error
  }
}

const fullDiskErrors = new WeakSet<object>()

/** Returns whether a function of `fs` has failed with this very error because the simulated disk was full. */
export const isFullDiskError = (error: unknown): error is Error => fullDiskErrors.has(error as object)

/** Returns the error that functions of `fs` throw, such as `ENOENT: no such file or directory, open 'a.txt'`. */
export function fileError(code: string, syscall: string, file?: string, to?: string): Error {
  const { errno, text } = known.get(code)!
  const shown = [file, to].filter((one) => one !== undefined).map((one) => `'${one}'`)
  const where = shown.length > 0 ? ` ${shown.join(' -> ')}` : ''
  const path = { ...(file !== undefined && { path: file }), ...(to !== undefined && { dest: to }) }
  const error = Object.assign(new Error(`${code}: ${text}, ${syscall}${where}`), {
    errno,
    code,
    syscall,
    ...path,
  })
  if (code === 'ENOSPC') fullDiskErrors.add(error)
  return error
}

/** The error that Node's functions throw when an `AbortSignal` aborts them. */
export class AbortError extends Error {
  readonly code = 'ABORT_ERR'
  override readonly name = 'AbortError'

  constructor(signal: AbortSignal) {
    super('The operation was aborted', { cause: signal.reason })
  }
}

/** The error that Node throws for an unhandled rejection whose reason is not an error. */
class UnhandledPromiseRejection extends Error {
  readonly code = 'ERR_UNHANDLED_REJECTION'
  override readonly name = 'UnhandledPromiseRejection'

  constructor(reason: unknown) {
    const shown = typeof reason === 'string' ? reason : inspect(reason, { depth: 0 })
    super(
      'This error originated either by throwing inside of an async function without a catch block, or by rejecting a promise ' +
        `which was not handled with .catch(). The promise rejected with the reason "${shown}".`,
    )
  }
}

/** Returns the error that Node throws for an unhandled rejection. */
export const errorOfRejection = (reason: unknown): unknown =>
  typeof reason === 'object' && reason !== null && Object.hasOwn(reason, 'stack')
    ? reason
    : new UnhandledPromiseRejection(reason)
