import {
  parseStackFrame,
  formatFrameLocation,
  shareClassIdentity,
  captureStack,
  withStackFormat,
} from '../../input/index.js'
import { isOwnCode, findPackageFolder } from '../own-code.js'

const MAX_STACK_FRAMES = 100

/** Which Node API a handler has called, and from which source line. Fields are undefined if the stack trace does not show them. */
export interface CallOrigin {
  /** The function of Node that was called, such as `getRandomValues()`. */
  readonly call: string | undefined
  /**
   * The innermost line of the user's code as `file:line`, without folders, which differ between machines. If a package made the call, it is
   * named too: `server.ts:8, through lib0`.
   */
  readonly line: string | undefined
}

/** Returns the source location of the current call. Call it within `outsideHandlers`, because source map support may run arbitrary code. */
export function findCallOrigin(): CallOrigin {
  const [here = '', ...frames] = (captureStack(MAX_STACK_FRAMES).stack ?? '')
    .split('\n')
    .filter((frame) => getFrameLocation(frame) !== undefined)
  const isOwn = createSeedbedFrameMatcher(here)
  const isOuter = (frame: string): boolean => !isOwn(frame) && !frame.includes('node:')
  const first = frames.findIndex(isOuter)
  if (first === -1) return { call: undefined, line: undefined }
  // Stop at seedbed's next frame: the code beyond it, such as a test runner, only started the simulation.
  const end = frames.findIndex((frame, i) => i > first && isOwn(frame))
  const outer = frames.slice(first, end === -1 ? undefined : end).filter(isOuter)
  const users = outer.find((frame) => !frame.includes('node_modules'))
  const inPackage = getFramePackage(outer[0])
  const through =
    inPackage === undefined ? '' : `, ${users === undefined ? 'in' : 'through'} the package ${inPackage}`
  return { call: findNodeCall(frames, first), line: `${getFrameLocation(users ?? outer[0])}${through}` }
}

/** The number of stack frames to capture: enough to get past helpers such as `callQuorum`, but not to reach the simulator's caller. */
const SHORT_STACK_FRAMES = 10

/**
 * Returns the stack of the running call without formatting it. Formatting is slow, and few of these stacks are needed.
 *
 * @param more - the number of additional frames
 */
export const captureShortStack = (more = 0): Error => captureStack(SHORT_STACK_FRAMES + more)

/**
 * Returns the frames of the user's code, innermost first, from a stack captured by `captureShortStack`.
 *
 * @param hasAwaiters - whether to include the async functions that await the running one
 */
export function getUserFrames(call: Error, hasAwaiters = false): string[] {
  const [, here = '', ...frames] = (call.stack ?? '').split('\n')
  // In a browser bundle, file paths do not distinguish the user's code from seedbed's.
  if (findPackageFolder(getFramePath(here)) === undefined) return []
  const isOwn = createSeedbedFrameMatcher(here)
  // Cut the stack at Node's event loop. What follows are async frames, not real callers, and Vitest strips the `async` prefix that marks them.
  const loop = frames.findIndex((frame) => /node:internal\/(?:timers|process\/task_queues):/.test(frame))
  return frames
    .slice(0, loop === -1 || hasAwaiters ? undefined : loop)
    .filter((frame) => !isOwn(frame) && !/node:|node_modules|<anonymous>\)/.test(frame))
    .filter((frame) => hasAwaiters || !frame.includes('at async '))
}

/** Returns the name of the Node API called by `frames[position]`, such as `randomUUID()`, skipping seedbed's frames in between. */
function findNodeCall(frames: readonly string[], position: number): string | undefined {
  const frame = frames.slice(0, position).findLast((one) => one.includes('node:')) ?? ''
  const [, isNew = '', name, alias] =
    /at (?:async )?(new )?(?:[\w$.]+\.)?([\w$]+)(?: \[as ([\w$]+)\])? \(node:/.exec(frame) ?? []
  return name === undefined ? undefined : `${isNew}${alias ?? name}()`
}

/** Returns a predicate that recognises seedbed's own stack frames, given one such frame. */
function createSeedbedFrameMatcher(own: string): (frame: string) => boolean {
  const folder = findPackageFolder(getFramePath(own))
  return (frame) => (folder === undefined ? frame.includes(own) : isOwnCode(getFramePath(frame), folder))
}

const getFramePath = (frame: string): string => parseStackFrame(frame)?.path ?? frame

/** Returns the `file:line` that the program under test is executing. It prefers the program's own code to code in `node_modules`. */
export function findProgramLine(): string | undefined {
  const [here, ...frames] = captureFullStack()
  const isOwn = createSeedbedFrameMatcher(here)
  const outer = frames.filter((frame) => !isOwn(frame) && !/node:|\(<anonymous>\)/.test(frame))
  return getFrameLocation(outer.find((frame) => !frame.includes('node_modules')) ?? outer[0])
}

/** Returns the npm package of the innermost caller outside seedbed and Node; undefined if that caller is the user's own code. */
export function findCallingPackage(): string | undefined {
  const [here, ...frames] = captureFullStack()
  const isOwn = createSeedbedFrameMatcher(here)
  return getFramePackage(frames.find((frame) => !isOwn(frame) && !/node:|\(<anonymous>\)/.test(frame)) ?? '')
}

/** Returns the npm package of a stack frame. `node_modules/.vite`, from which Vite serves seedbed, is not a package. */
const getFramePackage = (frame: string): string | undefined =>
  /.*node_modules[/\\](?!\.vite)((?:@[^/\\]+[/\\])?[^/\\]+)/.exec(frame)?.[1]

/** Returns the name of the Node API that the program under test is calling, such as `spawn()`. */
export function findProgramCall(): string | undefined {
  const [here, ...frames] = captureFullStack()
  const isOwn = createSeedbedFrameMatcher(here)
  const first = frames.findIndex((frame) => !isOwn(frame) && !/node:|\(<anonymous>\)/.test(frame))
  return findNodeCall(frames, first)
}

/** Returns the current stack trace as lines, including seedbed's own frames. It bypasses any custom `Error.prepareStackTrace`. */
export function captureFullStack(): string[] {
  const stack = withStackFormat(undefined, () => captureStack(MAX_STACK_FRAMES + 2).stack)
  // The heading and three frames precede this function's.
  return stack!.split('\n').slice(4)
}

/**
 * Returns whether the running code is only formatting an error, so that its nondeterministic calls are harmless. For example, `source-map`
 * calls `Math.random` while jest formats a stack, and `node:assert` opens the terminal to detect colour support.
 */
export function isFormattingError(): boolean {
  return captureFullStack().some((frame) => /^[^(]*(prepareStackTrace|\bgetStd(out|err)\b)/.test(frame))
}

/** Returns a string such as ` (shop.js:12)`, or an empty string if the line is unknown. */
export function formatLineSuffix(line: string | undefined): string {
  return line === undefined ? '' : ` (${line})`
}

/** Returns a string such as `; the line is shop.js:12`, or an empty string if the line is unknown. */
export function formatLineClause(line: string | undefined): string {
  return line === undefined ? '' : `; the line is ${line}`
}

function getFrameLocation(frame: string | undefined): string | undefined {
  if (frame === undefined) return undefined
  const found = parseStackFrame(frame)
  // Firefox and Safari write `call@url:line:column`.
  return found === undefined ? /([^/]+:\d+):\d+$/.exec(frame)?.[1] : formatFrameLocation(found)
}

/** The error for a handler that called a nondeterministic function. It is thrown at the call site. */
export class NondeterminismError extends Error {
  override readonly name = 'NondeterminismError'
}
shareClassIdentity('NondeterminismError', NondeterminismError)
