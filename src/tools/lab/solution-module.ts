/** Runs the modules of a solution with the same global variables in each version of Node and in a browser. */
import { assertCommonPattern, COUNTER, instrument, TYPE_OF } from './instrument.js'
import type { ModuleCounter } from './steps.js'

/** The determinism guard never replaces these, and loops use them often. Variables are faster than names that `with` looks up. */
const FREQUENT = 'undefined Infinity NaN Object Array Number String Math JSON Map Set Promise'.split(' ')

/** The globals that Node 20 and the workers of browsers share, and those of `newer-built-ins.ts`. */
const COMMON = new Set([
  ...FREQUENT,
  ...`Boolean Symbol BigInt Date Proxy Reflect Intl WebAssembly WeakMap WeakSet WeakRef FinalizationRegistry
    Iterator DisposableStack AsyncDisposableStack SuppressedError
    Error AggregateError EvalError RangeError ReferenceError SyntaxError TypeError URIError DOMException
    ArrayBuffer DataView Int8Array Uint8Array Uint8ClampedArray Int16Array Uint16Array Int32Array Uint32Array
    Float32Array Float64Array BigInt64Array BigUint64Array
    parseFloat parseInt isFinite isNaN decodeURI decodeURIComponent encodeURI encodeURIComponent escape unescape
    console structuredClone queueMicrotask atob btoa setTimeout setInterval clearTimeout clearInterval
    performance crypto fetch TextEncoder TextDecoder URL URLSearchParams AbortController AbortSignal
    Event EventTarget CustomEvent MessageEvent MessageChannel MessagePort BroadcastChannel
    Blob File FormData Headers Request Response ReadableStream WritableStream TransformStream
    TextEncoderStream TextDecoderStream CompressionStream DecompressionStream`.split(/\s+/),
])

/** Code from a text would count no steps. */
function refuseCode(): never {
  throw new TypeError('new Function is not available to a solution')
}

function checked(given: unknown[]): unknown[] {
  const [source, flags] = given
  if (typeof source === 'string') assertCommonPattern(source, typeof flags === 'string' ? flags : '')
  return given
}

const REPLACED = {
  Function: new Proxy(Function, { apply: refuseCode, construct: refuseCode }),
  RegExp: new Proxy(RegExp, {
    apply: (target, self, given: unknown[]) => Reflect.apply(target, self, checked(given)) as RegExp,
    construct: (target, given: unknown[], subclass) =>
      Reflect.construct(target, checked(given), subclass) as RegExp,
  }),
}

/** The variables that each module gets from its server's `globalThis`. */
const OWN = [...FREQUENT, ...Object.keys(REPLACED), 'Buffer', 'globalThis', 'global']

/** The prototype of each server's `globalThis`. It reads the host's globals at each use, because the determinism guard replaces some. */
const shared: object = { ...REPLACED }
for (const name of COMMON) {
  const get = (): unknown => {
    const value: unknown = Reflect.get(globalThis, name)
    // Browsers refuse to call their functions as methods of another object.
    return typeof value === 'function' && /^[a-z]/.test(name) ? value.bind(globalThis) : value
  }
  function set(this: object, value: unknown): void {
    Object.defineProperty(this, name, { value, writable: true, configurable: true, enumerable: true })
  }
  Object.defineProperty(shared, name, { get, set })
}

/** Returns the `globalThis` of one server. @param Buffer - the class of Node, or its equivalent */
export function newGlobals(Buffer: unknown): object {
  const globals = Object.create(shared) as object
  return Object.assign(globals, { Buffer, globalThis: globals, global: globals })
}

/** Returns an object for `with`, which makes the other globals of this host behave as if they were not declared. */
function hiding(names: ReadonlySet<string>): object {
  const hidden = Object.create(null) as object
  for (const name of names) {
    const refuse = (): never => {
      const error = new ReferenceError(`${name} is not defined`)
      const { captureStackTrace } = Error as { captureStackTrace?: (error: Error, below: unknown) => void }
      captureStackTrace?.(error, refuse)
      throw error
    }
    Object.defineProperty(hidden, name, { get: refuse, set: refuse })
  }
  return hidden
}

function typeOf(read: () => string): string {
  try {
    return read()
  } catch {
    return 'undefined'
  }
}

interface Module {
  exports: object
}

/** Runs a module for one server. */
export type RunModule = (module: Module, require: (name: string) => unknown, globals: object) => void

/**
 * Compiles CommonJS code of a solution. Lines keep their numbers.
 *
 * @param evaluate - returns the value of an expression, outside of strict mode
 * @throws SyntaxError
 */
export function solutionModule(
  code: string,
  counter: ModuleCounter,
  evaluate: (expression: string) => unknown,
): RunModule {
  const words = code.match(/[\w$]+/g) ?? []
  const hidden = new Set(
    words.filter((word) => word in globalThis && !COMMON.has(word) && !OWN.includes(word)),
  )
  // The command's compiler turns `import()` into `jitiImport`. The innermost function lets a solution declare any of these names.
  const variables = `module, exports, require, jitiImport, ${COUNTER}, ${TYPE_OF}, { ${OWN.join(', ')} }`
  const run = `function (${variables}) {(function () {${instrument(code.replace(/^#!/, '//'), hidden)}\n})()}`
  const create = evaluate(`(function () { with (arguments[0]) return ${run} })`)
  const compiled = (create as (scope: object) => (...given: unknown[]) => void)(hiding(hidden))
  return (module, require, globals) => {
    const later = (name: string): Promise<unknown> => Promise.resolve().then(() => require(name))
    compiled(module, module.exports, require, later, counter, typeOf, globals)
  }
}
