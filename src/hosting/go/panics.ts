/** Turns the ways in which a Go program dies into errors that name a line of the user's code. */
import path from 'node:path'
import { Instance } from './binary.js'
import { type Exports, type Frame, parseReport } from './internals.js'
import { type Calls, Memory } from './memory.js'
import { type GoModule, importsFor } from './module.js'

/** Returns an error whose stack has the form of JavaScript's, with these frames only. */
function errorAt(message: string, frames: readonly Frame[]): Error {
  const error = new Error(message)
  error.stack = [
    String(error),
    ...frames.map(({ name, file, line }) => `    at ${name} (${file}:${line}:1)`),
  ].join('\n')
  return error
}

export const errorWithoutPlace = (message: string): Error => errorAt(message, [])

/** Returns whether a frame belongs to the user's packages. */
export const isOwn = ({ ownPackages }: GoModule, { name, file }: Frame): boolean =>
  name.startsWith('main.') || ownPackages.includes(path.posix.dirname(file).replace(/@[^/]*/, ''))

/** Returns the innermost frame of the user's packages, or else that of a library. */
export function ownFrame(module: GoModule, frames: readonly Frame[]): Frame[] {
  const found =
    frames.find((frame) => isOwn(module, frame)) ?? frames.find(({ name }) => /^[^/]+\.[^/]+\//.test(name))
  return found === undefined ? [] : [found]
}

/** Returns the error for what Go has written about a panic or a fatal error. */
export function errorOfReport(module: GoModule, report: string): Error {
  const { message, frames } = parseReport(report)
  return errorAt(message, ownFrame(module, frames))
}

/** Returns the user's line in a traceback as a text such as ` (main.go:12)`, or an empty text. */
export function placeIn(module: GoModule, traceback: string): string {
  const [frame] = ownFrame(module, parseReport(traceback).frames)
  return frame === undefined ? '' : ` (${path.posix.basename(frame.file)}:${frame.line})`
}

/** Lets a new instance print the lines of code addresses. It ends before any code of the user runs. */
export function tracebackOf(module: GoModule, addresses: readonly number[]): string {
  const memory = new Memory()
  const left = [...addresses]
  const end = new Error('end')
  let text = ''
  let now = 0
  const calls: Calls = {
    asked_address: () => left.shift() ?? 0,
    clock_time_get: (_clock: number, _precision: bigint, out: number) => memory.setU64(out, ++now),
    fd_write(_fd: number, vector: number, _count: number, out: number) {
      text += memory.vector(vector).toString()
      return memory.setU32(out, memory.vector(vector).length)
    },
    proc_exit() {
      throw end
    },
  }
  if (left.length === 0) return text
  const exports = new Instance(
    module.compiled,
    importsFor(module, (name) => calls[name] ?? (() => 0)),
  ).exports as Exports
  memory.use(exports.memory)
  try {
    exports._start()
  } catch (thrown) {
    if (thrown !== end) throw thrown
  }
  return text
}
