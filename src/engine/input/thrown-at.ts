import { frameOf, placeOf, type Frame } from './stack-frame.js'
import { sharedByCopies } from './copies.js'

/** The location in the user's code where an error was thrown. It omits directories and columns, so that it is the same on every machine. */
export interface ThrownAt {
  /** `file:line`. */
  readonly place: string
  /** The call stack, innermost first, one frame per line: `at Server.bump (server.ts:8)`. */
  readonly stack: string
}

const MOST_FRAMES = 5

/** The folder of this package, with a slash at its end. Undefined if its code was bundled to another place. */
const home = /^(.*\/)(?:src|dist)\//.exec(framesOf(new Error())[0]?.path ?? '')?.[1]

/**
 * Finds the user's code in the stack of an error. Frames of seedbed, of Node and of installed packages are left out. In a clone of
 * seedbed, its servers, protocols and scenarios count as the user's code when nothing else is on the stack.
 *
 * @returns undefined when the error has no stack, or none of its frames is left
 */
export function thrownAt(error: unknown): ThrownAt | undefined {
  const isOutside = ({ path }: Frame): boolean =>
    !/^node:|(^|\/)node_modules\//.test(path) && !isIn(path, ['src', 'dist'])
  const shown = framesOf(error)
  const outside = (shown.some(isOutside) ? shown : allFramesOf(error)).filter(isOutside)
  const users = outside.filter(({ path }) => !isIn(path, ['servers', 'protocols', 'scenarios']))
  const frames = users.length > 0 ? users : outside
  if (frames.length === 0) return undefined
  const lines = frames.slice(0, MOST_FRAMES).map((frame) => {
    const place = placeOf(frame)
    return frame.call === undefined ? `at ${place}` : `at ${frame.call} (${place})`
  })
  return { place: placeOf(frames[0]), stack: lines.join('\n') }
}

/** Returns the installed package that threw an error, with a string such as `the package pg (lib/client.js:12)`; undefined if other code threw it. */
export function throwingPackage(
  error: unknown,
): { readonly name: string; readonly text: string } | undefined {
  const frames = allFramesOf(error).filter(({ path }) => !path.startsWith('node:'))
  const inPackage = ({ path }: Frame): RegExpExecArray | null =>
    isIn(path, ['src', 'dist']) ? null : IN_PACKAGE.exec(path)
  const end = frames.findIndex((frame) => inPackage(frame) === null)
  // Ignore packages that seedbed itself has called: they are not the user's dependencies.
  if (frames.length === 0 || end === 0 || (end > 0 && isIn(frames[end].path, ['src', 'dist'])))
    return undefined
  const [, name, file] = inPackage(frames[0])!
  const called = end > 0 ? inPackage(frames[end - 1])![1] : name
  return {
    name,
    text: `the package ${name} (${file}:${frames[0].line})${called === name ? '' : `, through ${called}`}`,
  }
}

/** Returns the installed package of the innermost frame outside Node and seedbed; undefined if that frame is in other code. @internal */
export function runningPackage(error: unknown): string | undefined {
  const frame = framesOf(error).find(({ path }) => !path.startsWith('node:') && !isIn(path, ['src', 'dist']))
  const found = frame && IN_PACKAGE.exec(frame.path)
  return found ? `the package ${found[1]} (${found[2]}:${frame.line})` : undefined
}

const IN_PACKAGE = /^(?:.*\/)?node_modules\/((?:@[^/]+\/)?[^/.][^/]*)\/(.+)$/

const laterFrames = sharedByCopies('later-frames', new WeakMap<object, () => readonly string[]>())

/** Attaches the frames that an error's stack trace has cut off. After deep calls within packages, only these frames show the user's code. @internal */
export function keepLaterFrames(error: object, frames: () => readonly string[]): void {
  laterFrames.set(error, frames)
}

/** The details that distinguish uncaught errors with the same message. */
export interface ErrorOrigin {
  /** The error's class name, if a check threw it rather than the code under test. */
  readonly thrownByCheck?: string | undefined
  /** The class of the EventEmitter that emitted the error without a listener. */
  readonly emitter?: string | undefined
  /** The package that threw the error, or opened the failed connection. */
  readonly package?: string | undefined
  /** The remote end of the failed connection. */
  readonly peer?: string
  /** The source line that last used or opened the failed connection. */
  readonly line?: string | undefined
}

interface Remarks {
  readonly lines: readonly string[]
  readonly origin?: ErrorOrigin
}

const remarks = sharedByCopies('remarks', new WeakMap<object, () => Remarks>())

/** Attaches details for the failure report to an error whose stack has no frame in the user's code. @internal */
export function keepRemarks(error: object, find: () => Remarks): void {
  remarks.set(error, find)
}

export const remarksOn = (error: unknown): Remarks => remarks.get(error as object)?.() ?? { lines: [] }

/** Appends an error's source location to the first line of a message. */
export function withPlace(sentence: string, at: Pick<ThrownAt, 'place'> | undefined): string {
  return at === undefined ? sentence : sentence.replace(/:?$/m, (end) => ` at ${at.place}${end}`)
}

function isIn(path: string, folders: readonly string[]): boolean {
  return home !== undefined && folders.some((folder) => path.startsWith(`${home}${folder}/`))
}

function allFramesOf(error: unknown): Frame[] {
  // Read `error.stack` first, because that fills `laterFrames`.
  const shown = framesOf(error)
  const later = laterFrames.get(error as object)?.() ?? []
  return [...shown, ...later.flatMap((text) => frameOf(text) ?? [])]
}

/** Returns the stack frames that are in files. Only V8's format is supported: stacks of other engines yield none. */
function framesOf(error: unknown): Frame[] {
  try {
    const { stack, message } = error as Error
    if (typeof stack !== 'string') return []
    // A message may contain lines that look like frames.
    const frames = stack.includes(message) ? stack.slice(stack.indexOf(message) + message.length) : stack
    return frames.split('\n').flatMap((text) => frameOf(text) ?? [])
  } catch {
    // Anything can be thrown: `null`, or an object whose getters throw.
    return []
  }
}
