/**
 * Detects nondeterministic calls that bypass the patched globals through an earlier reference, as in `const { random } = Math`. It sets
 * debugger breakpoints on the original functions. These deoptimise the code, so they are used only for runs that look nondeterministic.
 */
import { captureStack } from '../../input/capture-stack.js'
import { type StackFrame, parseStackFrame, formatFrameLocation } from '../../input/stack-frame.js'
import { actingHost } from '../active-turn.js'
import { isOwnCode, findPackageFolder } from '../own-code.js'
import { isFormattingError } from './calling-line.js'
import { getCurrentEvent, outsideHandlers, getLightGuard } from './context.js'
import { CLOCK_ADVICE, listForbiddenFunctions, IMPORT_ORDER_ADVICE } from './forbidden.js'
import { hostGlobals, mainRealm } from './host.js'
import { InspectorSession } from './inspector-session.js'
import { unwrapFunction } from './wrappers.js'

/** A detected call of a nondeterministic function. */
export interface NondeterministicCall {
  /** A message that names the function and the user's source line. */
  readonly sentence: string
  /** Whether a process's handler made the nondeterministic call. From other code, such as a check, it may be harmless. */
  readonly byHandler: boolean
}

interface OriginalFunction {
  readonly holder: object
  readonly call: string
  readonly instead: string
}

let cachedOriginals: Map<unknown, OriginalFunction> | undefined

/** Returns the original clock and random functions. Timers and `fetch` are omitted: they create async resources, which every run detects. */
function getOriginalFunctions(): ReadonlyMap<unknown, OriginalFunction> {
  if (cachedOriginals !== undefined) return cachedOriginals
  cachedOriginals = new Map()
  for (const { holder, key, call, instead } of listForbiddenFunctions())
    if (holder !== (globalThis as object))
      cachedOriginals.set(unwrapFunction(holder[key]), { holder, call: `${call}()`, instead })
  const { Date: date } = hostGlobals
  if (date === undefined) return cachedOriginals
  cachedOriginals.set(unwrapFunction(Reflect.get(date, 'now')), {
    holder: date,
    call: 'Date.now()',
    instead: CLOCK_ADVICE,
  })
  return cachedOriginals.set(unwrapFunction(date), {
    holder: globalThis,
    call: 'new Date()',
    instead: CLOCK_ADVICE,
  })
}

/** Returns whether a value may be a stored reference to `Date.now`, `Math.random` or the like. @param holder - the object that stores it */
export function isClockOrRandomReference(value: unknown, holder?: object): boolean {
  if (typeof value !== 'function') return false
  const original = getOriginalFunctions().get(unwrapFunction(value))
  if (original !== undefined) return original.holder !== holder
  const name: unknown = Object.getOwnPropertyDescriptor(value, 'name')?.value
  const key = typeof name === 'string' && /^bound (\w+)$/.exec(name)?.[1]
  return Boolean(key) && [...getOriginalFunctions().values()].some(({ call }) => call.endsWith(`.${key}()`))
}

let sessionCount = 0

/**
 * Runs `work` with breakpoints on clock and random functions. Returns the first call by a handler, or else the first call by other user
 * code. Returns undefined if there is none, or if the runtime has no inspector.
 *
 * @param work - gets a function that returns whether a handler has made a call
 */
export async function findNondeterministicCall(
  work: (isFound: () => boolean) => Promise<unknown>,
): Promise<NondeterministicCall | undefined> {
  let found: NondeterministicCall | undefined
  const stop = setClockAndRandomBreakpoints((original) => {
    // Skip programs whose modules are loaded inside the simulation: they only ever see simulated clocks and random functions.
    const host = actingHost()
    if (found?.byHandler || (host !== null && host.sharesModules !== true)) return
    const inHandler = getLightGuard()?.handles === true || getCurrentEvent() !== null
    if (inHandler || found === undefined)
      found = outsideHandlers(() => describeNondeterministicCall(original, inHandler, host !== null)) ?? found
  })
  if (stop === undefined) return undefined
  try {
    await work(() => found?.byHandler === true)
    return found
  } finally {
    stop()
  }
}

/** Sets breakpoints that report each call of a clock or random function. Returns a function that removes them; undefined without an inspector. */
function setClockAndRandomBreakpoints(
  onCall: (original: OriginalFunction) => void,
): (() => void) | undefined {
  const session = InspectorSession.tryOpen()
  if (session === undefined) return undefined
  // Use a unique global name, not `Symbol.for(…)`: the breakpoint condition runs in the callee's scope, which may shadow `Symbol`.
  const name = `seedbed$savedCalls${sessionCount++}`
  const all = [...getOriginalFunctions()]
  Reflect.set(mainRealm, name, (index: number, argumentCount: number) => {
    const [, original] = all[index]
    // `new Date(value)` reads no clock.
    if (original.holder !== globalThis || argumentCount === 0) onCall(original)
  })
  const stop = (): void => {
    session.close()
    Reflect.deleteProperty(mainRealm, name)
  }
  try {
    for (const [i, [target]] of all.entries())
      session.evaluateOnCall(
        target as object,
        `${name}(${i}, typeof arguments === 'object' ? arguments.length : 0)`,
      )
    return stop
  } catch {
    // Breakpoints are unavailable: the JavaScript engine is not V8, or its inspector is disabled.
    stop()
    return undefined
  }
}

const MAX_STACK_FRAMES = 40

/** Describes the clock or random call that has just hit a breakpoint. Returns undefined if seedbed or Node made the call. */
function describeNondeterministicCall(
  { call, instead }: OriginalFunction,
  byHandler: boolean,
  byMember: boolean,
): NondeterministicCall | undefined {
  const lines = (captureStack(MAX_STACK_FRAMES).stack ?? '').split('\n')
  const folder = findPackageFolder(parseStackFrame(lines[1] ?? '')?.path ?? '') ?? ''
  const isOuter = ({ path }: StackFrame): boolean => !isOwnCode(path, folder) && !path.startsWith('node:')
  // Skip the frames of the breakpoint condition and of the original function.
  const below = lines.slice(lines.findIndex((line) => /^\s+at eval\b/.test(line)) + 2)
  const frames = below.flatMap((line) => parseStackFrame(line) ?? [])
  if (isFormattingError()) return undefined
  // Skip the frames of proxies that only forward the call.
  while (frames.length > 0 && !isOuter(frames[0]) && /\b(apply|construct)$/.test(frames[0].call ?? ''))
    frames.shift()
  const end = frames.findIndex((frame) => !isOuter(frame))
  const outer = end === -1 ? frames : frames.slice(0, end)
  const users = outer.find(({ path }) => !path.includes('/node_modules/'))
  const innermost = users ?? (byHandler ? outer.at(0) : undefined)
  if (innermost === undefined) return undefined
  const inPackage = /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(outer[0].path)?.[1]
  const line = `${formatFrameLocation(innermost)}${inPackage === undefined ? '' : `, through the package ${inPackage}`}`
  if (byMember)
    return { sentence: `a member called the real ${call} (${line}): ${IMPORT_ORDER_ADVICE}`, byHandler }
  const sentence = byHandler
    ? `a handler called ${call} (${line}) by a reference that was saved before the run: ${instead}, which the seed decides`
    : `${call} was called outside of handlers (${line}), and the seed does not decide its result`
  return { sentence, byHandler }
}
