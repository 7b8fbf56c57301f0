import crypto from 'node:crypto'
import type { Incarnation } from '../incarnation.js'
import { inThread } from '../stand-ins/route.js'
import { decode, encode } from './bcrypt.js'
import { ARGON2, argon2Hash, type Argon2Input, bcryptHash } from './hashes.js'

type Text = string | Uint8Array
type Callback = (error: Error | undefined, value?: unknown) => void
type Work = (...given: any[]) => unknown

const NONE = Buffer.alloc(0)
const bytesOf = (text: Text): Buffer => Buffer.from(text)

/** Returns a function that does the work at once, and passes the result to its last argument from the simulated thread pool. */
function withCallback(incarnation: Incarnation, work: Work): Work {
  return (...given: unknown[]) => {
    const callback = given.pop() as Callback
    let outcome: Parameters<Callback>
    try {
      outcome = [undefined, work(...given)]
    } catch (error) {
      outcome = [error as Error]
    }
    inThread(incarnation, () => callback(...outcome))
  }
}

/** Does the same as `withCallback` with a promise. */
function withPromise(incarnation: Incarnation, work: Work): Work {
  return (...given: unknown[]) =>
    new Promise((resolve, reject) => {
      const done: Callback = (error, value) => (error === undefined ? resolve(value) : reject(error))
      withCallback(incarnation, work)(...given, done)
    })
}

/** Returns the functions with promises under their names, and the synchronous ones with `Sync` at the end. */
const inBothForms = (incarnation: Incarnation, all: Readonly<Record<string, Work>>): object =>
  Object.fromEntries(
    Object.entries(all).flatMap(([name, work]) => [
      [name, withPromise(incarnation, work)],
      [`${name}Sync`, work],
    ]),
  )

/** The beginning of a bcrypt hash: version, cost and salt. */
const SETTING = /^\$(2[abxy]?)\$(0[4-9]|[12]\d|3[01])\$([./A-Za-z\d]{22})/

const settingOf = (version: string, cost: number, salt: Uint8Array): string =>
  `$${version}$${String(cost).padStart(2, '0')}$${encode(salt)}`

/** Returns a whole bcrypt hash, or undefined if the setting is invalid. */
function bcryptWith(password: Text, setting: string, wraps = false): string | undefined {
  const [, version, cost, salt] = SETTING.exec(setting) ?? []
  if (version === undefined) return undefined
  const whole = Buffer.concat([bytesOf(password), Buffer.alloc(version === '2' ? 0 : 1)])
  const key = whole.subarray(0, wraps ? Math.max(1, whole.length % 256) : 72)
  return settingOf(version, Number(cost), decode(salt)) + bcryptHash(key, decode(salt), Number(cost))
}

/** Returns the native functions of the package bcrypt, versions 5 and 6. */
export function bcryptBinding(incarnation: Incarnation): object {
  // Before version 2b, the length of a password was one byte. The package does not know 2x and 2y.
  const hash = (password: Text, setting: string): string | undefined =>
    /^\$2[xy]/.test(setting) ? undefined : bcryptWith(password, setting, !setting.startsWith('$2b'))
  const functions: Record<string, Work> = {
    gen_salt: (minor: string, cost: number, salt: Buffer) =>
      settingOf(`2${minor}`, Math.min(31, Math.max(4, cost & 255)), salt),
    encrypt(password: Text, setting: string) {
      const result = hash(password, setting)
      if (result !== undefined) return result
      throw new Error('Invalid salt. Salt must be in the form of: $Vers$log2(NumRounds)$saltvalue')
    },
    compare: (password: Text, hashed: string) => hash(password, hashed) === hashed,
  }
  const binding: Record<string, Work> = {
    get_rounds(hashed: string) {
      const cost = /^\$[^$]*\$(\d+)/.exec(hashed)?.[1]
      if (cost === undefined) throw new Error('invalid hash provided')
      return Number(cost)
    },
  }
  for (const [name, work] of Object.entries(functions))
    Object.assign(binding, { [name]: withCallback(incarnation, work), [`${name}_sync`]: work })
  return binding
}

/** The error of `@node-rs` packages for a wrong argument. */
const invalid = (message: string): Error => Object.assign(new Error(message), { code: 'InvalidArg' })

/** Returns the native functions of `@node-rs/bcrypt`, versions 1 and 2. Only version 2 passes the last two arguments of `hash`. */
export function rustBcryptBinding(incarnation: Incarnation): object {
  const DEFAULT_COST = 12
  const functions = inBothForms(incarnation, {
    genSalt: (cost: number, version?: string) => settingOf(version ?? '2b', cost, crypto.randomBytes(16)),
    hash(password: Text, cost?: number, salt?: Text, version?: unknown, rejectsLong?: unknown) {
      if (rejectsLong === true && bytesOf(password).length > 72)
        throw invalid('password must not exceed 72 bytes')
      const raw = Buffer.concat([bytesOf(salt ?? crypto.randomBytes(16))], 16)
      const isEncoded = typeof salt === 'string' && typeof rejectsLong === 'boolean'
      const made = settingOf(typeof version === 'string' ? version : '2b', cost ?? DEFAULT_COST, raw)
      const hash = bcryptWith(password, isEncoded ? salt : made)
      if (hash === undefined) throw invalid('the cost must be between 4 and 31, and the salt must be valid')
      return hash
    },
    verify: (password: Text, hash: Text) =>
      bcryptWith(password, String(bytesOf(hash))) === String(bytesOf(hash)),
  })
  const parseOptions = (hash: Text): object => {
    const [, version, cost] = SETTING.exec(String(bytesOf(hash))) ?? []
    if (version === undefined) throw invalid('invalid bcrypt hash')
    return { version, cost: Number(cost) }
  }
  return { ...functions, parseOptions, DEFAULT_COST, BCRYPT_API_VERSION: 2 }
}

/** The options of both packages for Argon2. */
interface Argon2Options extends Partial<Argon2Input> {
  readonly memoryCost?: number
  readonly timeCost?: number
  readonly parallelism?: number
  readonly associatedData?: Uint8Array
  readonly outputLen?: number
  readonly algorithm?: number
}

/** Returns the native function of the package argon2. Before version 0.40, it had three arguments and a callback. */
export function argon2Binding(incarnation: Incarnation): object {
  const older = withCallback(incarnation, (password: Buffer, salt: Buffer, options: Argon2Options) => {
    const { memoryCost: m, timeCost: t, parallelism: p, secret = NONE, associatedData: data = NONE } = options
    return argon2Hash({ ...options, password, salt, secret, data, m, t, p } as Argon2Input)
  })
  const newer = withPromise(incarnation, argon2Hash)
  const hash: Work = (...given: unknown[]) => (given.length === 1 ? newer : older)(...given)
  // Up to version 0.27, the package read these constants from its native code.
  const from = (min: number, bits = 32): object => ({ min, max: 2 ** bits - 1 })
  const limits = { hashLength: from(4), memoryCost: from(8), timeCost: from(1), parallelism: from(1, 24) }
  const types = Object.fromEntries(ARGON2.map((name, type) => [name, type]))
  return { hash, limits, types, names: [...ARGON2], version: 0x13 }
}

/** An Argon2 hash in the PHC string format. */
const PHC = /^\$(argon2(?:d|i|id))(?:\$v=(\d+))?\$([^$]+)\$([^$]+)\$([^$]+)$/

function parsed(text: Text): Omit<Argon2Input, 'password' | 'secret'> & { readonly hash: Buffer } {
  const [, name, version = 16, list, salt, encoded] = PHC.exec(String(bytesOf(text))) ?? []
  if (name === undefined) throw invalid('Invalid hashed password')
  const {
    m,
    t,
    p,
    data = '',
  } = Object.fromEntries(list.split(',').map((one) => one.split('=') as [string, string]))
  const hash = Buffer.from(encoded, 'base64')
  const bytes = { salt: Buffer.from(salt, 'base64'), data: Buffer.from(data, 'base64'), hash }
  const type = ARGON2.indexOf(name as never)
  return { ...bytes, type, version: Number(version), m: +m, t: +t, p: +p, hashLength: hash.length }
}

/** Returns the native functions of `@node-rs/argon2`. */
export function rustArgon2Binding(incarnation: Incarnation): object {
  const inputOf = (password: Text, options?: Argon2Options | null): Argon2Input => ({
    password: bytesOf(password),
    salt: options?.salt ?? crypto.randomBytes(16),
    secret: options?.secret ?? NONE,
    data: NONE,
    hashLength: options?.outputLen ?? 32,
    m: options?.memoryCost ?? 19_456,
    t: options?.timeCost ?? 2,
    p: options?.parallelism ?? 1,
    version: options?.version === 0 ? 0x10 : 0x13,
    type: options?.algorithm ?? 2,
  })
  const base64 = (bytes: Uint8Array): string => bytesOf(bytes).toString('base64').replaceAll('=', '')
  const functions = inBothForms(incarnation, {
    hashRaw: (password: Text, options?: Argon2Options) => argon2Hash(inputOf(password, options)),
    hash(password: Text, options?: Argon2Options) {
      const input = inputOf(password, options)
      const { type, version, m, t, p, salt } = input
      return `$${ARGON2[type]}$v=${version}$m=${m},t=${t},p=${p}$${base64(salt)}$${base64(argon2Hash(input))}`
    },
    verify(hashed: Text, password: Text, options?: Argon2Options) {
      const input = { ...parsed(hashed), password: bytesOf(password), secret: options?.secret ?? NONE }
      return argon2Hash(input).equals(input.hash)
    },
  })
  const parseOptions = (hashed: Text): object => {
    const { type, version, m, t, p, hashLength, salt } = parsed(hashed)
    const costs = { memoryCost: m, timeCost: t, parallelism: p }
    return {
      algorithm: type,
      version: Number(version === 0x13),
      ...costs,
      outputLen: hashLength,
      saltLen: salt.length,
    }
  }
  const enums = { Algorithm: { Argon2d: 0, Argon2i: 1, Argon2id: 2 }, Version: { V0x10: 0, V0x13: 1 } }
  return { ...functions, ...enums, parseOptions }
}
