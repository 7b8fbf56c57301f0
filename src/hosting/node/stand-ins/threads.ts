import crypto from 'node:crypto'
import zlib from 'node:zlib'
import type { Incarnation } from '../incarnation.js'
import {
  answerLater,
  inThread,
  OUTSIDE_POOL,
  promiseLater,
  route,
  type AnyFunction,
  type Realm,
} from './route.js'

/** Replaces functions that use Node's thread pool. The work is done immediately, and the callback runs in a separate event. */
export function routeThreads(): void {
  routeCompression()
  routeCryptography()
  route(Blob.prototype, { stream })
}

/** Replaces `Blob.stream`, which uses real timers in some versions of Node. */
function stream(this: Blob): ReadableStream {
  return new ReadableStream({
    type: 'bytes',
    pull: async (controller) => {
      const bytes = new Uint8Array(await this.arrayBuffer())
      if (bytes.length > 0) controller.enqueue(bytes)
      controller.close()
    },
  })
}

/** The native part of a stream of `node:zlib`. */
interface Compressor {
  onerror: (this: Compressor, ...error: unknown[]) => void
  writeSync(...given: unknown[]): void
}

const makers = [
  'createGzip',
  'createBrotliCompress',
  'createBrotliDecompress',
  'createZstdCompress',
  'createZstdDecompress',
]

/** Replaces the function with which all functions and streams of `node:zlib` pass data to a thread. */
function routeCompression(): void {
  for (const maker of makers) {
    const make = (zlib as unknown as Record<string, (() => zlib.Gzip) | undefined>)[maker]
    if (make === undefined) continue
    const stream = make()
    routeCompressor(
      Object.getPrototypeOf((stream as unknown as { readonly _handle: object })._handle) as object,
    )
    stream.destroy()
  }
}

function routeCompressor(compressor: object): void {
  const callback = new WeakMap<Compressor, () => void>()
  const originals: Record<'init' | 'write', AnyFunction> = route(compressor, {
    init(this: Compressor, _life, ...given: unknown[]) {
      callback.set(this, given.find((one) => typeof one === 'function') as () => void)
      return originals.init.apply(this, given)
    },
    write(this: Compressor, incarnation, ...given: unknown[]) {
      const { onerror } = this
      let error: unknown[] | undefined
      this.onerror = (...found) => (error = found)
      this.writeSync(...given)
      this.onerror = onerror
      inThread(incarnation, () =>
        error === undefined ? callback.get(this)!.call(this) : onerror.apply(this, error),
      )
    },
  })
}

/** Replaces asynchronous functions of `node:crypto` by their synchronous variants. */
function routeCryptography(): void {
  const functions = crypto as unknown as Record<string, (...given: unknown[]) => unknown>
  for (const name of ['pbkdf2', 'scrypt', 'hkdf', 'checkPrime', 'argon2'])
    routeToTwin(name, (...given) => functions[`${name}Sync`](...given))
  for (const name of ['verify', 'diffieHellman', 'decapsulate'])
    routeToTwin(name, (...given) => functions[name](...given))
}

function routeToTwin(name: string, twin: (...given: unknown[]) => unknown): void {
  const originals: Record<string, AnyFunction> = route(crypto, {
    [name](incarnation: Incarnation, ...given: unknown[]) {
      const callback = given.at(-1)
      // Without a callback, Node's function works synchronously or throws an error.
      if (typeof callback !== 'function') return originals[name](...given)
      return answerLater(incarnation, callback as () => void, () => twin(...given.slice(0, -1)))
    },
  })
}

type Bytes = ArrayBuffer | ArrayBufferView

/** The parts of `WebAssembly` that are used here. Node's types do not declare them. */
interface Wasm {
  readonly Module: new (code: Uint8Array) => object
  readonly Instance: new (module: object, imports?: object) => object
}

/** Replaces the asynchronous functions of `WebAssembly`. Compiled modules are cached, because they have no state. */
export function routeWebAssembly(realm: Realm): void {
  const wasm = (realm as unknown as { readonly WebAssembly: Wasm }).WebAssembly
  const compiled = new Map<string, object>()
  const compile = (code: Bytes): object => {
    const bytes = ArrayBuffer.isView(code)
      ? new Uint8Array(code.buffer, code.byteOffset, code.byteLength)
      : new Uint8Array(code)
    const key = crypto.createHash('sha256').update(bytes).digest('hex')
    let module = compiled.get(key)
    if (module === undefined) compiled.set(key, (module = new wasm.Module(bytes)))
    return module
  }
  const instantiate = (code: Bytes | object, imports?: object): object => {
    if (code instanceof wasm.Module) return new wasm.Instance(code, imports)
    const module = compile(code as Bytes)
    return { module, instance: new wasm.Instance(module, imports) }
  }
  const codeOf = async (response: Response | Promise<Response>): Promise<ArrayBuffer> =>
    (await response).arrayBuffer()
  route(wasm, {
    compile: (incarnation, code: Bytes) => promiseLater(incarnation, () => compile(code), OUTSIDE_POOL),
    instantiate: (incarnation, code: Bytes | object, imports?: object) =>
      promiseLater(incarnation, () => instantiate(code, imports), OUTSIDE_POOL),
    async compileStreaming(incarnation, response: Response) {
      const code = await codeOf(response)
      return promiseLater(incarnation, () => compile(code), OUTSIDE_POOL)
    },
    async instantiateStreaming(incarnation, response: Response, imports?: object) {
      const code = await codeOf(response)
      return promiseLater(incarnation, () => instantiate(code, imports), OUTSIDE_POOL)
    },
  })
}
