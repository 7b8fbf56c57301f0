import { createHmac, createPrivateKey, generateKeyPairSync, sign } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import fc from 'fast-check'
import type { Env } from 'seedbed'
import { TokenVerifier, type TokenClaims, type TokenKey } from 'seedbed/protocols/gateway'
import { signToken } from '../tokens.js'

const claims: TokenClaims = { iss: 'issuer', aud: 'shop', sub: 'ann', nbf: 100, exp: 160 }
const secret: TokenKey = { kid: 'a', alg: 'HS256', k: Buffer.from('a secret').toString('base64url') }
const pair = generateKeyPairSync('ed25519')
const { d, x } = pair.privateKey.export({ format: 'jwk' }) as { d: string; x: string }
const signer: TokenKey = { kid: 'b', alg: 'EdDSA', x, d }

/** Judges tokens at so many ms of the wall clock, with a leeway of 5 s. */
function verify(at: number, tokens: readonly string[]): string[] {
  const env = { now: () => at, note: () => undefined } as unknown as Env
  const keys: TokenKey[] = [secret, { kid: 'b', alg: 'EdDSA', x }]
  const verifier = new TokenVerifier(env, { keys, issuer: 'issuer', audience: 'shop', leeway: 5_000 })
  return tokens.map((token) => {
    const result = verifier.verify(token)
    return result.ok ? result.value.sub : result.reason
  })
}

const inTime = 130_000

describe('a signed token', () => {
  it('has the same signature as one made by Node', () => {
    const [header, body, made] = signToken(claims, secret).split('.')
    expect(made).toBe(createHmac('sha256', 'a secret').update(`${header}.${body}`).digest('base64url'))
    const [head, rest, signature] = signToken(claims, signer).split('.')
    const key = createPrivateKey(pair.privateKey.export({ format: 'pem', type: 'pkcs8' }))
    expect(signature).toBe(sign(null, Buffer.from(`${head}.${rest}`), key).toString('base64url'))
    expect(JSON.parse(Buffer.from(body, 'base64url').toString())).toEqual(claims)
  })

  it('is accepted with either key, and identifies its user', () => {
    expect(verify(inTime, [signToken(claims, secret), signToken(claims, signer)])).toEqual(['ann', 'ann'])
  })

  it.each([
    [94_999, 'token-not-yet-valid'],
    [95_000, 'ann'],
    [164_999, 'ann'],
    [165_000, 'token-expired'],
  ])('at %i ms, with a leeway of 5 s: %s', (at, expected) => {
    expect(verify(at, [signToken(claims, secret)])).toEqual([expected])
  })

  it.each([
    [{ iss: 'somebody' }, 'wrong-issuer'],
    [{ aud: 'reports' }, 'wrong-audience'],
    [{ exp: undefined }, 'malformed-token'],
    [{ nbf: '100' }, 'malformed-token'],
  ])('with %j is refused: %s', (changed, reason) => {
    expect(verify(inTime, [signToken({ ...claims, ...changed } as TokenClaims, secret)])).toEqual([reason])
  })

  it('is rejected if it was signed with a different algorithm than that of its key', () => {
    const byPublicKey = signToken(claims, { kid: 'b', alg: 'HS256', k: x })
    const none = `${Buffer.from('{"alg":"none","kid":"a"}').toString('base64url')}.${byPublicKey.split('.')[1]}.`
    expect(verify(inTime, [byPublicKey, none])).toEqual(['wrong-algorithm', 'wrong-algorithm'])
  })

  it('is rejected after a change of any character', () => {
    const good = signToken(claims, secret)
    const letters = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.'
    const changed = fc
      .sample(fc.tuple(fc.nat(good.length - 1), fc.constantFrom(...letters)), { numRuns: 300, seed: 1 })
      .map(([i, letter]) => good.slice(0, i) + letter + good.slice(i + 1))
      .filter((token) => token !== good)
    expect(verify(inTime, changed)).not.toContain('ann')
  })

  it('can be any text without causing an error', () => {
    const anything = fc.sample(fc.string(), { numRuns: 100, seed: 1 })
    expect(new Set(verify(inTime, ['', '..', 'a.b.c', 'bnVsbA.bnVsbA.', ...anything]))).toEqual(
      new Set(['malformed-token']),
    )
  })
})
