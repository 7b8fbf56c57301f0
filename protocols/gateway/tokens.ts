import { hashes, sign, verify } from '@noble/ed25519'
import { hmac } from '@noble/hashes/hmac.js'
import { sha256, sha512 } from '@noble/hashes/sha2.js'
import { base64urlnopad, utf8 } from '@scure/base'
import { type Env, type ProcessFactory } from 'seedbed'
import { failure, type Result, Service, success } from 'seedbed/protocols/service'
import { positiveTime } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'

/** The claims of a token (RFC 7519, 4.1). Times are seconds since 1970, and may have fractions. @internal */
export interface TokenClaims {
  /** The issuer. */
  readonly iss: string
  /** The service that the token is for. */
  readonly aud: string
  /** The user. */
  readonly sub: string
  /** The time from which the token is valid. */
  readonly nbf: number
  /** The time from which the token is no longer valid. */
  readonly exp: number
}

/** A key for one algorithm, as a JSON Web Key (RFC 7517, RFC 8037). Bytes are base64url. @public */
export type TokenKey =
  | { readonly kid: string; readonly alg: 'HS256'; /** The secret. */ readonly k: string }
  | {
      readonly kid: string
      readonly alg: 'EdDSA'
      /** The public key. */
      readonly x: string
      /** The private key; absent if the key is only used to verify. */
      readonly d?: string
    }

/** The parts of a token. */
export interface ReadToken {
  readonly header: { readonly alg?: unknown; readonly kid?: unknown }
  readonly claims: Readonly<Partial<Record<keyof TokenClaims, unknown>>>
  /** The signed bytes: the first two parts, unchanged. */
  readonly signed: Uint8Array
  readonly signature: Uint8Array
}

/** Options of `tokenIssuer`. @public */
export interface TokenIssuerOptions {
  /** The key that signs the tokens. */
  readonly key: TokenKey
  /** The name of the issuer in tokens. Default: `issuer`. */
  readonly issuer?: string
  /** How long a token is valid, ms. Default: 1000. */
  readonly lifetime?: number
}

const ISSUER_RULES: rule.OptionRules<TokenIssuerOptions> = {
  key: rule.required({ expected: 'a TokenKey', accepts: (key) => 'alg' in Object(key) }),
  issuer: rule.string,
  lifetime: positiveTime,
}

/** Issues signed tokens. Its clock determines when they are valid. @internal */
export class TokenIssuer extends Service {
  constructor(
    env: Env,
    protected readonly settings: Required<TokenIssuerOptions>,
  ) {
    super(env)
  }

  /** Issues a token for a user and a service. It does not authenticate the user. */
  async issue({ user, audience }: { readonly user: string; readonly audience: string }): Promise<string> {
    const { key, issuer, lifetime } = this.settings
    const now = this.env.now()
    return signToken(
      { iss: issuer, aud: audience, sub: user, nbf: now / 1_000, exp: (now + lifetime) / 1_000 },
      key,
    )
  }
}

/**
 * Makes the node that issues tokens.
 *
 * @example
 * ```ts
 * import { tokenIssuer } from 'seedbed/protocols/gateway'
 * const issuer = tokenIssuer({ key: { kid: 'a', alg: 'HS256', k: 'c2VjcmV0' }, lifetime: 5_000 })
 * ```
 * @public
 */
export const tokenIssuer = readyFactory(
  'tokenIssuer',
  (options: TokenIssuerOptions, issuer: typeof TokenIssuer = TokenIssuer): ProcessFactory => {
    const settings = { issuer: 'issuer', lifetime: 1_000, ...options }
    return (env: Env) => new issuer(env, settings)
  },
  { options: ISSUER_RULES },
)

/**
 * Signs a token. The same claims and key always give the same token.
 *
 * @throws TypeError when the key can only verify
 *
 * @example
 * ```ts
 * import { signToken } from './tokens.js'
 * const claims = { iss: 'issuer', aud: 'shop', sub: 'ann', nbf: 0, exp: 60 }
 * signToken(claims, { kid: 'a', alg: 'HS256', k: 'c2VjcmV0' }).split('.').length // => 3
 * ```
 * @internal
 */
export function signToken(claims: TokenClaims, key: TokenKey): string {
  const signed = `${encoded({ alg: key.alg, typ: 'JWT', kid: key.kid })}.${encoded(claims)}`
  return `${signed}.${base64urlnopad.encode(signature(bytesOf(signed), key))}`
}

/** Splits a token into its parts; returns undefined if it is malformed. It does not verify the signature. */
export function readToken(token: unknown): ReadToken | undefined {
  const parts = typeof token === 'string' ? token.split('.') : []
  if (parts.length !== 3) return undefined
  try {
    const [header, claims] = parts
      .slice(0, 2)
      .map((part) => JSON.parse(utf8.encode(decodeBytes(part))) as unknown)
    if (!isRecord(header) || !isRecord(claims)) return undefined
    return { header, claims, signed: bytesOf(`${parts[0]}.${parts[1]}`), signature: decodeBytes(parts[2]) }
  } catch {
    return undefined
  }
}

// A synchronous hash without Node or browser APIs, so that replays give the same signatures everywhere.
hashes.sha512 = sha512

const bytesOf = (text: string): Uint8Array => utf8.decode(text)

/**
 * Decodes base64url.
 *
 * @throws Error when the text is malformed or has unused bits set
 */
const decodeBytes = (text: string): Uint8Array => base64urlnopad.decode(text)

const encoded = (value: object): string => base64urlnopad.encode(bytesOf(JSON.stringify(value)))

function signature(signed: Uint8Array, key: TokenKey): Uint8Array {
  if (key.alg === 'HS256') return hmacOf(signed, decodeBytes(key.k))
  if (key.d === undefined) throw new TypeError(`key "${key.kid}" has no private part: it can only verify`)
  return sign(signed, decodeBytes(key.d))
}

const hmacOf = (signed: Uint8Array, secret: Uint8Array): Uint8Array => hmac(sha256, secret, signed)

function isEdwardsSignature(signed: Uint8Array, made: Uint8Array, publicKey: Uint8Array): boolean {
  return made.length === 64 && verify(made, signed, publicKey)
}

const isRecord = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/** Options of a `TokenVerifier`. @public */
export interface TokenVerifierOptions {
  /** The accepted keys. Each has one algorithm. */
  readonly keys: readonly TokenKey[]
  /** The accepted issuer. */
  readonly issuer: string
  /** The service that tokens must be for. */
  readonly audience: string
  /** The accepted difference between this clock and that of the issuer, ms. Default: 0. */
  readonly leeway?: number
}

const refusals = [
  'malformed-token',
  'unknown-key',
  'wrong-algorithm',
  'wrong-signature',
  'wrong-issuer',
  'wrong-audience',
  'token-not-yet-valid',
  'token-expired',
] as const

/** The reason for rejecting a token. @internal */
export type TokenRefusal = (typeof refusals)[number]

/** Returns whether a call was rejected because of its token. @internal */
export const isTokenRefusal = (result: Result<unknown>): boolean =>
  !result.ok && refusals.some((reason) => reason === result.reason)

/** Noted as `token-accepted` by a verifier. Times in ms, by the wall clock of its node. @internal */
export interface AcceptedTokenNote {
  readonly now: number
  readonly notBefore: number
  readonly expires: number
  readonly leeway: number
}

/**
 * Verifies tokens: key, algorithm, signature, issuer, audience and time. It uses the wall clock of its own node, which may differ
 * from that of the issuer.
 *
 * @example
 * ```ts
 * import type { Env } from 'seedbed'
 * import { TokenVerifier } from 'seedbed/protocols/gateway'
 * const keys = [{ kid: 'a', alg: 'HS256', k: 'c2VjcmV0' }] as const
 * const verifier = (env: Env) => new TokenVerifier(env, { keys, issuer: 'issuer', audience: 'shop', leeway: 500 })
 * ```
 * @public
 */
export class TokenVerifier {
  constructor(
    protected readonly env: Env,
    protected readonly options: TokenVerifierOptions,
  ) {}

  /** Returns the claims of a valid token; otherwise `rejected`, with a `TokenRefusal` as the reason. */
  verify(token: string): Result<TokenClaims> {
    const read = readToken(token)
    if (read === undefined) return refused('malformed-token')
    const key = this.options.keys.find(({ kid }) => kid === read.header.kid)
    if (key === undefined) return refused('unknown-key')
    const algorithm = this.algorithmOf(key, read)
    if (read.header.alg !== algorithm) return refused('wrong-algorithm')
    if (!this.isSigned(read, key, algorithm)) return refused('wrong-signature')
    return this.judge(read.claims)
  }

  /** Returns the algorithm of the key. The header of the token must not decide, because anyone can write one. */
  protected algorithmOf(key: TokenKey, _token: ReadToken): unknown {
    return key.alg
  }

  protected isSigned({ signed, signature }: ReadToken, key: TokenKey, algorithm: unknown): boolean {
    const bytes = decodeBytes(key.alg === 'HS256' ? key.k : key.x)
    if (algorithm === 'HS256') return this.areEqual(hmacOf(signed, bytes), signature)
    return algorithm === 'EdDSA' && isEdwardsSignature(signed, signature, bytes)
  }

  /** Compares in constant time, regardless of the position of the first difference. */
  protected areEqual(expected: Uint8Array, given: Uint8Array): boolean {
    let difference = expected.length ^ given.length
    for (const [i, byte] of expected.entries()) difference |= byte ^ (given[i] ?? 0)
    return difference === 0
  }

  protected judge(claims: ReadToken['claims']): Result<TokenClaims> {
    const { issuer, audience, leeway = 0 } = this.options
    if (!isComplete(claims)) return refused('malformed-token')
    if (claims.iss !== issuer) return refused('wrong-issuer')
    if (claims.aud !== audience) return refused('wrong-audience')
    const now = this.env.now()
    const notBefore = claims.nbf * 1_000
    const expires = claims.exp * 1_000
    if (now < notBefore - leeway) return refused('token-not-yet-valid')
    if (this.isExpired(claims, now)) return refused('token-expired')
    const note: AcceptedTokenNote = { now, notBefore, expires, leeway }
    this.env.note('token-accepted', note)
    return success(claims)
  }

  protected isExpired({ exp }: TokenClaims, now: number): boolean {
    return now >= exp * 1_000 + (this.options.leeway ?? 0)
  }
}

const refused = (reason: TokenRefusal): Result<TokenClaims> => failure('rejected', reason)

function isComplete(claims: ReadToken['claims']): claims is TokenClaims {
  const { iss, aud, sub, nbf, exp } = claims
  return (
    [iss, aud, sub].every((text) => typeof text === 'string') && Number.isFinite(nbf) && Number.isFinite(exp)
  )
}

/**
 * The kinds of forged tokens:
 *
 * - `public-key`: signed by HMAC, with a public key of another party as the secret.
 * - `unsigned`: claims that it needs no signature.
 * - `other-user`: a valid token with a changed user.
 * - `cut`: a valid token without its end.
 * - `other-audience`: a valid token for another service.
 * @internal
 */
export type Forgery = (typeof forgeries)[number]

/** @internal */
export const forgeries = ['public-key', 'unsigned', 'other-user', 'cut', 'other-audience'] as const

const encodedPart = (value: object): string => base64urlnopad.encode(utf8.decode(JSON.stringify(value)))

/** Makes an invalid token from a valid one. `known` is a public key that the gateway also has. */
export function forge(kind: Exclude<Forgery, 'other-audience'>, token: string, known: TokenKey): string {
  const [header, body, signature] = token.split('.')
  const claims = JSON.parse(utf8.encode(base64urlnopad.decode(body))) as TokenClaims
  const wanted = { ...claims, sub: 'admin' }
  switch (kind) {
    case 'public-key':
      return signToken(wanted, { kid: known.kid, alg: 'HS256', k: known.alg === 'EdDSA' ? known.x : '' })
    case 'unsigned':
      return `${encodedPart({ alg: 'none', kid: known.kid })}.${encodedPart(wanted)}.`
    case 'other-user':
      return `${header}.${encodedPart(wanted)}.${signature}`
    case 'cut':
      return token.slice(0, -8)
  }
}
