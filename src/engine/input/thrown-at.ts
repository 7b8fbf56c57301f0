import { parseStackFrame, formatFrameLocation, type StackFrame } from './stack-frame.js'
import { shareAcrossCopies } from './copies.js'

/** The location in the user's code where an error was thrown. It omits directories and columns, so that it is the same on every machine. */
export interface ThrowLocation {
  /** `file:line`. */
  readonly place: string
  /** The call stack, innermost first, one frame per line: `at Server.bump (server.ts:8)`. */
  readonly stack: string
}

const MAX_FRAMES = 5

/** The folder of this package, with a slash at its end. Undefined if its code was bundled to another place. */
const PACKAGE_ROOT = /^(.*\/)(?:src|dist)\//.exec(parseFrames(new Error())[0]?.path ?? '')?.[1]

/**
 * Finds the user's code in an error's stack, skipping frames of seedbed, Node and installed packages. In a checkout of seedbed, frames in
 * the folders `servers`, `protocols` and `scenarios` are used if no others remain.
 *
 * @returns undefined when the error has no stack, or none of its frames is left
 */
export function findThrowLocation(error: unknown): ThrowLocation | undefined {
  const isOutside = ({ path }: StackFrame): boolean =>
    !/^node:|(^|\/)node_modules\//.test(path) && !isInSeedbedFolder(path, ['src', 'dist'])
  const shown = parseFrames(error)
  const outside = (shown.some(isOutside) ? shown : parseAllFrames(error)).filter(isOutside)
  const users = outside.filter(({ path }) => !isInSeedbedFolder(path, ['servers', 'protocols', 'scenarios']))
  const frames = users.length > 0 ? users : outside
  if (frames.length === 0) return undefined
  const lines = frames.slice(0, MAX_FRAMES).map((frame) => {
    const place = formatFrameLocation(frame)
    return frame.call === undefined ? `at ${place}` : `at ${frame.call} (${place})`
  })
  return { place: formatFrameLocation(frames[0]), stack: lines.join('\n') }
}

/** Returns the installed package that threw an error, with a string such as `the package pg (lib/client.js:12)`; undefined if other code threw it. */
export function findThrowingPackage(
  error: unknown,
): { readonly name: string; readonly text: string } | undefined {
  const frames = parseAllFrames(error).filter(({ path }) => !path.startsWith('node:'))
  const inPackage = ({ path }: StackFrame): RegExpExecArray | null =>
    isInSeedbedFolder(path, ['src', 'dist']) ? null : PACKAGE_PATH_PATTERN.exec(path)
  const end = frames.findIndex((frame) => inPackage(frame) === null)
  // Ignore packages that seedbed itself has called: they are not the user's dependencies.
  if (frames.length === 0 || end === 0 || (end > 0 && isInSeedbedFolder(frames[end].path, ['src', 'dist'])))
    return undefined
  const [, name, file] = inPackage(frames[0])!
  const called = end > 0 ? inPackage(frames[end - 1])![1] : name
  return {
    name,
    text: `the package ${name} (${file}:${frames[0].line})${called === name ? '' : `, through ${called}`}`,
  }
}

/** Returns the installed package of the innermost frame outside Node and seedbed; undefined if that frame is in other code. @internal */
export function findRunningPackage(error: unknown): string | undefined {
  const frame = parseFrames(error).find(
    ({ path }) => !path.startsWith('node:') && !isInSeedbedFolder(path, ['src', 'dist']),
  )
  const found = frame && PACKAGE_PATH_PATTERN.exec(frame.path)
  return found ? `the package ${found[1]} (${found[2]}:${frame.line})` : undefined
}

/** Returns `file:line` of the innermost frame outside Node and seedbed; undefined if that frame is in a package, or there is none. */
export function findCallingPlace(error: unknown): string | undefined {
  const frame = parseFrames(error).find(
    ({ path }) =>
      !path.startsWith('node:') &&
      !isInSeedbedFolder(path, ['src', 'dist', 'servers', 'protocols', 'scenarios']),
  )
  return frame === undefined || PACKAGE_PATH_PATTERN.test(frame.path) ? undefined : formatFrameLocation(frame)
}

const PACKAGE_PATH_PATTERN = /^(?:.*\/)?node_modules\/((?:@[^/]+\/)?[^/.][^/]*)\/(.+)$/

const truncatedFrames = shareAcrossCopies('later-frames', new WeakMap<object, () => readonly string[]>())

/** Attaches the frames that an error's stack trace has cut off. After deep calls within packages, only these frames show the user's code. @internal */
export function attachTruncatedFrames(error: object, frames: () => readonly string[]): void {
  truncatedFrames.set(error, frames)
}

/** The details that distinguish uncaught errors with the same message. */
export interface ErrorOrigin {
  /** The value that a failed assertion has expected, if it is a primitive. */
  readonly expected?: string
  /** The class of the EventEmitter that emitted the error without a listener. */
  readonly emitter?: string | undefined
  /** The package that threw the error, or opened the failed connection. */
  readonly package?: string | undefined
  /** The remote end of the failed connection. */
  readonly peer?: string
  /** The source line that last used or opened the failed connection. */
  readonly line?: string | undefined
}

interface ErrorDetails {
  readonly lines: readonly string[]
  readonly origin?: ErrorOrigin
}

const detailsByError = shareAcrossCopies('remarks', new WeakMap<object, () => ErrorDetails>())

/** Attaches extra context for the failure report to an error, for cases where the stack trace does not show the user's code. @internal */
export function attachErrorDetails(error: object, find: () => ErrorDetails): void {
  detailsByError.set(error, find)
}

export const getErrorDetails = (error: unknown): ErrorDetails =>
  detailsByError.get(error as object)?.() ?? { lines: [] }

/** Appends an error's source location to the first line of a message. */
export function appendLocation(sentence: string, at: Pick<ThrowLocation, 'place'> | undefined): string {
  return at === undefined ? sentence : sentence.replace(/:?$/m, (end) => ` at ${at.place}${end}`)
}

function isInSeedbedFolder(path: string, folders: readonly string[]): boolean {
  return PACKAGE_ROOT !== undefined && folders.some((folder) => path.startsWith(`${PACKAGE_ROOT}${folder}/`))
}

function parseAllFrames(error: unknown): StackFrame[] {
  // Read `error.stack` first, because that fills `truncatedFrames`.
  const shown = parseFrames(error)
  const later = truncatedFrames.get(error as object)?.() ?? []
  return [...shown, ...later.flatMap((text) => parseStackFrame(text) ?? [])]
}

/** Returns the stack frames that are in files. Only V8's format is supported: stacks of other engines yield none. */
function parseFrames(error: unknown): StackFrame[] {
  try {
    const { stack, message } = error as Error
    if (typeof stack !== 'string') return []
    // A message may contain lines that look like frames.
    const frames = stack.includes(message) ? stack.slice(stack.indexOf(message) + message.length) : stack
    return frames.split('\n').flatMap((text) => parseStackFrame(text) ?? [])
  } catch {
    // Anything can be thrown: `null`, or an object whose getters throw.
    return []
  }
}
