import crypto, { KeyObject } from 'node:crypto'
import type { Incarnation } from '../incarnation.js'
import { curves, inverse, oaep, pkcs1, pointOf, pss, toBytes, toNumber } from './algorithms.js'
import { drawBelow } from './keys.js'
import { fill } from '../../machine/effects.js'
import { unsupportedCall } from '../../machine/refusal.js'
import { answerLater, type AnyFunction, route } from './route.js'

interface SignOptions {
  readonly key?: unknown
  readonly dsaEncoding?: 'der' | 'ieee-p1363'
  readonly padding?: number
  readonly saltLength?: number
}

interface EncryptOptions {
  readonly padding?: number
  readonly oaepHash?: string
  readonly oaepLabel?: Uint8Array
  readonly encoding?: BufferEncoding
}

type Signer = crypto.Sign

const { CryptoKey } = globalThis as unknown as { readonly CryptoKey: new () => crypto.webcrypto.CryptoKey }
const { RSA_PKCS1_PADDING, RSA_NO_PADDING, RSA_PKCS1_OAEP_PADDING, RSA_PKCS1_PSS_PADDING } = crypto.constants

/**
 * Makes signatures depend only on the seed. RSA (PKCS #1 v1.5) and Ed25519 contain nothing random; for ECDSA and RSA-PSS,
 * the seed determines the random numbers. Other algorithms throw an error.
 */
export function routeSignatures(): void {
  const originals: Record<string, AnyFunction> = route(crypto, {
    sign(
      incarnation,
      algorithm: string | null,
      data: Uint8Array,
      key: unknown,
      callback?: (error: unknown) => void,
    ) {
      const sign = (): unknown =>
        randomized(incarnation, algorithm, data, key) ?? originals.sign(algorithm, data, key)
      return callback === undefined ? sign() : answerLater(incarnation, callback, sign)
    },
    createSign: (_life, algorithm: string, ...given: unknown[]) => signer(algorithm, given),
    Sign: (_life, algorithm: string, ...given: unknown[]) => signer(algorithm, given),
    publicEncrypt(incarnation, given: unknown, message: Uint8Array | string) {
      const { padding = RSA_PKCS1_OAEP_PADDING, oaepHash, oaepLabel, encoding } = given as EncryptOptions
      if (padding === RSA_NO_PADDING) return originals.publicEncrypt(given, message)
      const key = publicKeyOf(given)
      const bytes = typeof message === 'string' ? Buffer.from(message, encoding) : message
      const length = (key.asymmetricKeyDetails?.modulusLength ?? 0) / 8
      const draw = (count: number): Buffer => fill(incarnation, Buffer.alloc(count))
      const padded =
        padding === RSA_PKCS1_OAEP_PADDING
          ? oaep(bytes, length, draw, { hash: oaepHash, label: oaepLabel && Buffer.from(oaepLabel) })
          : pkcs1(bytes, length, draw)
      // Node's own function throws the error.
      if (padded === undefined) return originals.publicEncrypt(given, message)
      return originals.publicEncrypt({ key, padding: RSA_NO_PADDING }, padded)
    },
  })
  const given = new WeakMap<Signer, { readonly algorithm: string; readonly data: Buffer[] }>()
  const signer = (algorithm: string, rest: unknown[]): Signer => {
    const made = originals.createSign(algorithm, ...rest) as Signer
    given.set(made, { algorithm, data: [] })
    return made
  }
  const methods: Record<'update' | 'sign', AnyFunction> = route(crypto.Sign.prototype as object, {
    update(this: Signer, _life, data: string | Uint8Array, encoding?: BufferEncoding) {
      given.get(this)?.data.push(typeof data === 'string' ? Buffer.from(data, encoding) : Buffer.from(data))
      return methods.update.call(this, data, encoding)
    },
    sign(this: Signer, incarnation, key: unknown, encoding?: BufferEncoding | 'buffer') {
      const { algorithm, data } = given.get(this)!
      const signature = randomized(incarnation, algorithm, Buffer.concat(data), key)
      if (signature === undefined) return methods.sign.call(this, key, encoding)
      return encoding === undefined || encoding === 'buffer' ? signature : signature.toString(encoding)
    },
  })
}

function keyObjectOf(key: unknown): KeyObject {
  if (key instanceof KeyObject) return key
  if (key instanceof CryptoKey) return KeyObject.from(key)
  const { key: inner } = key as SignOptions
  if (inner instanceof KeyObject || inner instanceof CryptoKey) return keyObjectOf(inner)
  return crypto.createPrivateKey(key as crypto.PrivateKeyInput)
}

function publicKeyOf(given: unknown): KeyObject {
  const key = given instanceof CryptoKey ? KeyObject.from(given) : given
  if (key instanceof KeyObject) return key.type === 'private' ? crypto.createPublicKey(key) : key
  const { key: inner } = key as SignOptions
  if (inner instanceof KeyObject || inner instanceof CryptoKey) return publicKeyOf(inner)
  return crypto.createPublicKey(key as crypto.PublicKeyInput)
}

/** Returns a signature that contains random numbers; undefined for keys whose signatures contain none. */
function randomized(
  incarnation: Incarnation,
  algorithm: string | null,
  data: Uint8Array,
  given: unknown,
): Buffer | undefined {
  const key = keyObjectOf(given)
  const type = key.asymmetricKeyType!
  const { dsaEncoding = 'der', padding = RSA_PKCS1_PADDING, saltLength } = given as SignOptions
  if (/^ed(25519|448)$/.test(type) || (type === 'rsa' && (padding === RSA_PKCS1_PADDING || saltLength === 0)))
    return undefined
  if (type === 'rsa' && padding === RSA_PKCS1_PSS_PADDING) {
    const draw = (count: number): Buffer => fill(incarnation, Buffer.alloc(count))
    const { modulusLength } = key.asymmetricKeyDetails!
    const padded = pss(data, modulusLength!, draw, { hash: algorithm ?? 'sha256', saltLength })
    return crypto.privateEncrypt({ key, padding: RSA_NO_PADDING }, padded)
  }
  const jwk = type === 'ec' ? key.export({ format: 'jwk' }) : {}
  const curve = curves.find((one) => one.jwk === jwk.crv)
  if (curve === undefined) {
    const instead = 'its signatures contain real randomness, those of RSA, ECDSA and Ed25519 do not'
    throw unsupportedCall(incarnation, `sign of node:crypto with a key of the kind ${type}`, instead)
  }
  const { order, bytes } = curve
  const digest = crypto
    .createHash(algorithm ?? 'sha256')
    .update(data)
    .digest()
  const hashed = toNumber(digest.subarray(0, bytes))
  const secret = toNumber(Buffer.from(jwk.d!, 'base64url'))
  // FIPS 186-4, section 6.4.
  const nonce = drawBelow(incarnation, order)
  const r = toNumber(pointOf(curve, nonce)[0]) % order
  const s = (inverse(nonce, order) * (hashed + r * secret)) % order
  if (dsaEncoding === 'ieee-p1363') return Buffer.concat([toBytes(r, bytes), toBytes(s, bytes)])
  const both = Buffer.concat([derNumber(r), derNumber(s)])
  return Buffer.concat([
    Buffer.from(both.length > 127 ? [0x30, 0x81, both.length] : [0x30, both.length]),
    both,
  ])
}

/** Encodes a number as an INTEGER of ASN.1. It gets a zero byte in front if its highest bit is set, because that bit is the sign. */
function derNumber(number: bigint): Buffer {
  const bytes = toBytes(number, (number.toString(2).length >> 3) + 1)
  return Buffer.concat([Buffer.from([2, bytes.length]), bytes])
}
