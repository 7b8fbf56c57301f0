import { scryptSync } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import vm from 'node:vm'
import { argon2d, argon2i, argon2id } from '@noble/hashes/argon2.js'
import LRUMap from 'mnemonist/lru-map.js'
import { outsideHandlers } from '../../../engine/kernel/guard/index.js'
import { bcrypt } from './bcrypt.js'

/** Results by their input. A hash is a pure function, so runs can share them. */
const known = new LRUMap<string, string>(10_000)

function remembered(input: readonly (Uint8Array | number | string)[], compute: () => string): string {
  const key = input.map((one) => (typeof one === 'object' ? Buffer.from(one).toString('hex') : one)).join()
  let result = known.get(key)
  if (result === undefined) known.set(key, (result = outsideHandlers(compute)))
  return result
}

/** See {@link bcrypt}. */
export const bcryptHash = (key: Uint8Array, salt: Uint8Array, cost: number): string =>
  remembered(['bcrypt', key, salt, cost], () => bcrypt(key, salt, cost))

type Scrypt = (
  password: string | Uint8Array,
  salt: string | Uint8Array,
  options: Record<string, number>,
) => unknown

/**
 * Returns the module `@noble/hashes/scrypt` with the same results from Node's own code. In JavaScript, one login of better-auth takes seconds. Invalid
 * options and reports of progress are left to the package.
 */
export function withFastScrypt(exports: Readonly<Record<'scrypt' | 'scryptAsync', Scrypt>>): object {
  const fast: Scrypt = (password, salt, { N, r, p, dkLen = 32, maxmem = 2 ** 30, onProgress }) => {
    const isUsual =
      onProgress === undefined && N > 1 && r > 0 && p > 0 && dkLen > 0 && 128 * r * (N + p + 1) <= maxmem
    try {
      const [key, seed] = [password, salt].map((one) => Buffer.from(one))
      const compute = (): string =>
        scryptSync(key, seed, dkLen, { N, r, p, maxmem: 2 * maxmem }).toString('hex')
      return isUsual
        ? new Uint8Array(Buffer.from(remembered(['scrypt', key, seed, N, r, p, dkLen], compute), 'hex'))
        : undefined
    } catch {
      return undefined
    }
  }
  const scrypt: Scrypt = (...given) => fast(...given) ?? exports.scrypt(...given)
  const scryptAsync: Scrypt = (...given) => Promise.resolve(fast(...given) ?? exports.scryptAsync(...given))
  return Object.defineProperty({ ...exports, scrypt, scryptAsync }, '__esModule', { value: true })
}

/** The variants of Argon2, by their numbers. */
export const ARGON2 = ['argon2d', 'argon2i', 'argon2id'] as const

/** The inputs of Argon2, as in RFC 9106, section 3.1. */
export interface Argon2Input {
  readonly password: Uint8Array
  readonly salt: Uint8Array
  readonly secret: Uint8Array
  readonly data: Uint8Array
  readonly hashLength: number
  readonly m: number
  readonly t: number
  readonly p: number
  readonly version: number
  readonly type: number
}

/** @throws Error with the message of the reference implementation */
export function argon2Hash(input: Argon2Input): Buffer {
  const { password, salt, secret, data, hashLength, m, t, p, version, type } = input
  if (hashLength < 4) throw new Error('Output is too short')
  if (salt.length < 8) throw new Error('Salt is too short')
  if (m < 8 * p) throw new Error('Memory cost is too small')
  if (t < 1) throw new Error('Time cost is too small')
  if (p < 1) throw new Error('Too few lanes')
  if (!(type in ARGON2)) throw new Error('There is no such version of Argon2')
  const hex = remembered([type, password, salt, secret, data, hashLength, m, t, p, version], () => {
    if (version === 0x13 && data.length === 0 && password.length > 0) return inWebAssembly(input)
    // This library is several times slower, but accepts all inputs.
    const options = { m, t, p, version, key: secret, personalization: data, dkLen: hashLength }
    return Buffer.from([argon2d, argon2i, argon2id][type](password, salt, options)).toString('hex')
  })
  return Buffer.from(hex, 'hex')
}

let context: vm.Context | undefined

/** Makes the compilation of WebAssembly independent of the event loop. */
const COMPILE_AT_ONCE = `
  WebAssembly.compile = async (code) => new WebAssembly.Module(code)
  WebAssembly.instantiate = async (module, imports) => new WebAssembly.Instance(module, imports)
`

/** Calls hash-wasm, whose functions return promises. In a context with its own microtask queue, they settle before `runInContext` returns. */
function inWebAssembly({ password, salt, secret, hashLength, m, t, p, type }: Argon2Input): string {
  if (context === undefined) {
    const file = createRequire(import.meta.url).resolve('hash-wasm/dist/argon2.umd.min.js')
    context = vm.createContext({}, { microtaskMode: 'afterEvaluate' })
    vm.runInContext(COMPILE_AT_ONCE + readFileSync(file, 'utf8'), context)
  }
  const options = { password, salt, secret, hashLength, memorySize: m, iterations: t, parallelism: p }
  Object.assign(context, { options, hash: undefined, failure: undefined })
  const call = `hashwasm.${ARGON2[type]}(options).then((hex) => { hash = hex }, (error) => { failure = error.message })`
  vm.runInContext(call, context)
  const { hash, failure } = context as { hash?: string; failure?: string }
  if (hash === undefined) throw new Error(failure)
  return hash
}
