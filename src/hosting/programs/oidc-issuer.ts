import {
  createHash,
  createPrivateKey,
  createPublicKey,
  type KeyObject,
  randomUUID,
  sign,
  verify,
} from 'node:crypto'
import { type InputError, invalidValue, isObject, rejectUnknownFields } from '../../engine/input/index.js'
import type { HostEnv, ProcessFactory } from '../../engine/kernel/index.js'
import { Program } from '../machine/program.js'
import { inNode } from '../node/runtime.js'
import { inverse, toBytes } from '../node/stand-ins/algorithms.js'
import { serve, type StubRequest, type StubResponse } from './stub.js'
import { hosting } from '../plug-in.js'

type Claims = Readonly<Record<string, unknown>>

/** The distances of two primes from 3 × 2^1022 and 7 × 2^1021. The key must be the same after a crash, and in each replay. */
const OFFSETS = [1037n, 309n]
const KEY_ID = 'seedbed'
/** The lifetimes of tokens and of authorization codes, s. */
const [TOKEN_LIFETIME, CODE_LIFETIME] = [86_400, 600]

/**
 * Returns a node that replaces an OpenID Connect provider, such as Auth0 or Keycloak. It signs in anybody without asking, and `seedbed races` takes the tokens
 * of its users from it. It listens on the ports 80 and 443, and on `port`.
 *
 * @throws InputError when an option is invalid
 *
 * @example
 * ```ts
 * import { oidcIssuer, programs } from 'seedbed/node'
 * const auth = oidcIssuer({ issuer: 'https://auth/realms/shop', audience: 'orders', claims: { roles: ['admin'] } })
 * programs({ auth }).count // => 1
 * ```
 * @public
 */
export function oidcIssuer(
  options: {
    /** The claim `iss`. Default: `http://` and the name of the node. */
    readonly issuer?: string
    /** The claim `aud` of access tokens. Default: the audience or the id that the client sends, or `seedbed`. */
    readonly audience?: string | readonly string[]
    /** More claims, or a function that returns them for a user such as `user1`. Default: none. */
    readonly claims?: Claims | ((user: string) => Claims)
    /** Another port at which it listens. Default: that of `issuer`. */
    readonly port?: number
  } = {},
): ProcessFactory {
  rejectUnknownFields('oidcIssuer', options, { issuer: true, audience: true, claims: true, port: true })
  const { issuer, audience = [], claims = {}, port = 80 } = options
  const refuse = (field: keyof typeof options, expected: string): InputError =>
    invalidValue(`oidcIssuer.${field}`, expected, options[field])
  if (issuer !== undefined && (typeof issuer !== 'string' || issuer === ''))
    throw refuse('issuer', 'a string such as "https://auth/"')
  if ([audience].flat().some((one) => typeof one !== 'string'))
    throw refuse('audience', 'a string or an array of strings')
  if (typeof claims !== 'function' && !isObject(claims))
    throw refuse('claims', 'an object, or a function that returns one')
  if (!Number.isInteger(port) || port < 1 || port > 65_535) throw refuse('port', 'an integer from 1 to 65535')
  return hosting((env: HostEnv) => {
    const main = (): object => new Issuer(issuer ?? `http://${env.id}`, options).listen()
    return new Program(env, inNode({ main }))
  })
}

/** The access that a user has granted to a client. */
interface Grant {
  readonly user?: string | undefined
  readonly client_id?: string | undefined
  readonly [parameter: string]: string | undefined
}

const now = (): number => Math.floor(Date.now() / 1000)
const inBase64 = (value: unknown): string => Buffer.from(JSON.stringify(value)).toString('base64url')
const formOf = (body: unknown): Grant =>
  (isObject(body) ? body : Object.fromEntries(new URLSearchParams(String(body)))) as Grant
const INVALID_TOKEN: StubResponse = {
  status: 401,
  headers: { 'www-authenticate': 'Bearer error="invalid_token"' },
  body: { error: 'invalid_token' },
}
const refusal = (error: string): StubResponse => ({ status: 400, body: { error } })

/** Follows OpenID Connect Core 1.0 and Discovery 1.0, RFC 6749 and RFC 7636. Providers differ in their paths, so only the end of a path counts, and any other path has the keys. */
class Issuer {
  private readonly key = privateKey()
  private readonly publicKey = createPublicKey(this.key)
  private readonly codes = new Map<string, Grant & { readonly end: string }>()
  private readonly refreshTokens = new Map<string, Grant>()
  private readonly url: URL | undefined

  constructor(
    private readonly issuer: string,
    private readonly options: NonNullable<Parameters<typeof oidcIssuer>[0]>,
  ) {
    this.url = /^https?:/.test(issuer) && URL.canParse(issuer) ? new URL(issuer) : undefined
  }

  listen(): object {
    const keys = [{ ...this.publicKey.export({ format: 'jwk' }), kid: KEY_ID, use: 'sig', alg: 'RS256' }]
    const routes = [
      {
        method: 'GET',
        path: /\/\.well-known\/(openid-configuration|oauth-authorization-server)/,
        answer: (request: StubRequest) => this.metadata(request),
      },
      ...['GET', 'POST'].flatMap((method) => [
        {
          method,
          path: /\/auth(orize)?$/,
          answer: ({ query, body }: StubRequest) => this.authorize(method === 'GET' ? query : formOf(body)),
        },
        { method, path: /\/userinfo$/, answer: (request: StubRequest) => this.userInfo(request) },
      ]),
      { method: 'POST', path: /\/token$/, answer: (request: StubRequest) => this.token(request) },
      { method: 'GET', path: /^/, answer: { keys } },
    ]
    return {
      ...serve(routes, [...new Set([80, 443, this.options.port ?? Number(this.url?.port || 80)])]),
      issuer: this.issuer,
    }
  }

  private metadata({ headers, path }: StubRequest): object {
    const base = `${this.url?.protocol ?? 'http:'}//${String(headers.host)}${path.split('/.well-known/')[0]}`
    return {
      issuer: this.issuer,
      authorization_endpoint: `${base}/authorize`,
      token_endpoint: `${base}/token`,
      userinfo_endpoint: `${base}/userinfo`,
      jwks_uri: `${base}/.well-known/jwks.json`,
      response_types_supported: ['code'],
      grant_types_supported: ['authorization_code', 'refresh_token', 'client_credentials', 'password'],
      subject_types_supported: ['public'],
      id_token_signing_alg_values_supported: ['RS256'],
      code_challenge_methods_supported: ['S256', 'plain'],
      token_endpoint_auth_methods_supported: ['client_secret_basic', 'client_secret_post', 'none'],
    }
  }

  private authorize(query: Grant): StubResponse {
    const { redirect_uri: back = '', state, login_hint: user = 'user1' } = query
    if (query.response_type !== 'code') return refusal('unsupported_response_type')
    if (!URL.canParse(back) || !('client_id' in query)) return refusal('invalid_request')
    const wantsTime = 'max_age' in query || query.claims?.includes('auth_time') === true
    const code = randomUUID()
    const location = new URL(back)
    this.codes.set(code, {
      ...query,
      user,
      auth_time: wantsTime ? String(now()) : undefined,
      end: String(now() + CODE_LIFETIME),
    })
    location.searchParams.set('code', code)
    if (state !== undefined) location.searchParams.set('state', state)
    return { status: 302, headers: { location: location.href } }
  }

  private token({ body, headers }: StubRequest): StubResponse {
    const given = formOf(body)
    const basic = /^Basic (.*)/.exec(String(headers.authorization))?.[1]
    const client_id =
      given.client_id ?? (basic && formOf(`id=${Buffer.from(basic, 'base64').toString().split(':')[0]}`).id)
    const grant = this.grantOf({ ...given, client_id })
    if (typeof grant === 'string') return refusal(grant)
    const { user, nonce, scope, auth_time: time } = grant
    const common = { iss: this.issuer, iat: now(), exp: now() + TOKEN_LIFETIME, azp: client_id }
    const client = client_id ?? 'seedbed'
    const own = user === undefined ? { sub: client_id } : this.claimsOf(user)
    const refreshToken = randomUUID()
    this.refreshTokens.set(refreshToken, { ...grant, nonce: undefined })
    return {
      status: 200,
      headers: { 'cache-control': 'no-store' },
      body: {
        access_token: this.signed({
          ...common,
          aud: this.options.audience ?? grant.audience ?? client,
          scope,
          ...own,
        }),
        token_type: 'Bearer',
        expires_in: TOKEN_LIFETIME,
        ...(user !== undefined && {
          id_token: this.signed({ ...common, ...own, aud: client, nonce, auth_time: time && Number(time) }),
          refresh_token: refreshToken,
        }),
      },
    }
  }

  /** Returns the code of the error if there is no grant. */
  private grantOf(given: Grant): Grant | string {
    const { grant_type: type, username, refresh_token: token = '' } = given
    if (type === 'client_credentials') return { ...given, user: undefined }
    if (type === 'password') return username ? { ...given, user: username } : 'invalid_request'
    const earlier = this.refreshTokens.get(token)
    if (type === 'refresh_token')
      return earlier && earlier.client_id === (given.client_id ?? earlier.client_id)
        ? earlier
        : 'invalid_grant'
    return type === 'authorization_code' ? (this.redeem(given) ?? 'invalid_grant') : 'unsupported_grant_type'
  }

  /** A code works once, and only for the client that has asked for it. */
  private redeem({ code = '', code_verifier: verifier, redirect_uri, client_id }: Grant): Grant | undefined {
    const grant = this.codes.get(code)
    this.codes.delete(code)
    if (grant === undefined || Number(grant.end) < now()) return undefined
    const hash = createHash('sha256').update(verifier ?? '')
    const challenge = grant.code_challenge_method === 'S256' ? hash.digest('base64url') : verifier
    const isSame =
      grant.code_challenge === challenge &&
      grant.redirect_uri === redirect_uri &&
      grant.client_id === client_id
    return isSame ? grant : undefined
  }

  private userInfo({ headers }: StubRequest): StubResponse {
    const [, text = '', payload = '', signature = ''] =
      /^Bearer ([\w-]+\.([\w-]+))\.([\w-]+)$/i.exec(String(headers.authorization)) ?? []
    if (!verify('sha256', Buffer.from(text), this.publicKey, Buffer.from(signature, 'base64url')))
      return INVALID_TOKEN
    const all = Object.entries(JSON.parse(Buffer.from(payload, 'base64url').toString()) as Claims)
    if (all.some(([name, value]) => name === 'exp' && Number(value) <= now())) return INVALID_TOKEN
    return {
      status: 200,
      body: Object.fromEntries(all.filter(([name]) => !/^(iss|aud|azp|iat|exp|scope)$/.test(name))),
    }
  }

  private claimsOf(user: string): Claims {
    const { claims } = this.options
    // Services often store the subject in a column of the type uuid.
    const sub = createHash('sha256')
      .update(user)
      .digest('hex')
      .replace(/(.{8})(.{4}).(.{3}).(.{3})(.{12}).*/, '$1-$2-4$3-8$4-$5')
    const email = user.includes('@') ? user : `${user}@example.com`
    return {
      sub,
      name: user,
      preferred_username: user,
      email,
      email_verified: true,
      ...(typeof claims === 'function' ? claims(user) : claims),
    }
  }

  private signed(claims: Claims): string {
    const text = `${inBase64({ alg: 'RS256', typ: 'JWT', kid: KEY_ID })}.${inBase64(claims)}`
    return `${text}.${sign('sha256', Buffer.from(text), this.key).toString('base64url')}`
  }
}

/** Returns an RSA key of 2048 bits (RFC 8017, section 3.2). */
function privateKey(): KeyObject {
  const p = (3n << 1022n) + OFFSETS[0]
  const q = (7n << 1021n) + OFFSETS[1]
  const e = 65_537n
  const d = inverse(e, (p - 1n) * (q - 1n))
  const numbers = Object.entries({
    n: p * q,
    e,
    d,
    p,
    q,
    dp: d % (p - 1n),
    dq: d % (q - 1n),
    qi: inverse(q, p),
  })
  const texts = numbers.map(
    ([name, one]) => [name, toBytes(one, (one.toString(16).length + 1) >> 1).toString('base64url')] as const,
  )
  return createPrivateKey({ key: { kty: 'RSA', ...Object.fromEntries(texts) }, format: 'jwk' })
}
