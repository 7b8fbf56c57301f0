import crypto, { KeyObject, type webcrypto } from 'node:crypto'
import type { Incarnation } from '../incarnation.js'
import { aes, type CryptoAlgorithm, bytesOf, decrypt, derive, encrypt, hashOf } from './algorithms.js'
import { unsupportedCall } from '../../machine/refusal.js'
import { type Answer, type AnyFunction, promiseLater, refuseLater, route } from './route.js'

type CryptoKey = webcrypto.CryptoKey

type Named = string | CryptoAlgorithm

const hashes = new Set(crypto.getHashes().map((name) => name.toLowerCase()))

const algorithmOf = (given: Named): CryptoAlgorithm => (typeof given === 'string' ? { name: given } : given)

const bufferOf = (bytes: Uint8Array): ArrayBuffer => new Uint8Array(bytes).buffer

/** The key objects of keys that cannot be exported. Node prints a warning if they are converted. */
const inside = new WeakMap<CryptoKey, KeyObject>()

const objectOf = (key: CryptoKey): KeyObject => inside.get(key) ?? KeyObject.from(key)

/** Returns the key object. Throws Node's error if the key does not allow this use. */
function keyFor(use: webcrypto.KeyUsage, key: CryptoKey): KeyObject {
  if (key.usages.includes(use)) return objectOf(key)
  throw new DOMException(`Unable to use this key to ${use}`, 'InvalidAccessError')
}

/** Replaces the Web Cryptography API, which works in threads, by synchronous functions of `node:crypto`. */
export function routeWebCryptography(): void {
  const subtle = Object.getPrototypeOf(crypto.webcrypto.subtle) as object
  async function load(this: SubtleCrypto, ...given: ImportArguments): Promise<CryptoKey> {
    const [format, data, algorithm, , uses] = given
    const key = (await originals.importKey.apply(this, given)) as CryptoKey
    if (key.extractable) return key
    const object =
      key.type === 'secret' && format.startsWith('raw')
        ? crypto.createSecretKey(bytesOf(data as ArrayBuffer))
        : KeyObject.from(
            (await originals.importKey.call(this, format, data, algorithm, true, uses)) as CryptoKey,
          )
    inside.set(key, object)
    return key
  }
  const at =
    (make: (incarnation: Incarnation, ...given: any[]) => unknown): Answer =>
    (incarnation, ...given: unknown[]) =>
      promiseLater(incarnation, () => make(incarnation, ...given))
  const withAes =
    (use: 'encrypt' | 'decrypt', work: typeof encrypt): Answer =>
    (incarnation, given: Named, key: CryptoKey, data: ArrayBuffer) => {
      const algorithm = algorithmOf(given)
      if (aes.test(algorithm.name))
        return promiseLater(incarnation, () => bufferOf(work(algorithm, keyFor(use, key), bytesOf(data))))
      const own = key.algorithm as unknown as CryptoAlgorithm
      if (own.name === 'RSA-OAEP')
        return promiseLater(incarnation, () =>
          bufferOf(withRsa(use, own, keyFor(use, key), algorithm, bytesOf(data))),
        )
      const call = `crypto.subtle.${use} with ${own.name}`
      return Promise.reject(
        unsupportedCall(incarnation, call, 'the seed decides AES-GCM, AES-CBC, AES-CTR and RSA-OAEP'),
      )
    }
  const originals: Record<'exportKey' | 'importKey', AnyFunction> = route(subtle, {
    importKey(this: SubtleCrypto, _life, ...given: ImportArguments) {
      return load.apply(this, given)
    },
    digest: at((_life, algorithm: Named, data: ArrayBuffer) => {
      const hash = hashOf({ name: '', hash: algorithmOf(algorithm).name })
      if (!hashes.has(hash)) throw new DOMException('Unrecognized algorithm name', 'NotSupportedError')
      return bufferOf(crypto.createHash(hash).update(bytesOf(data)).digest())
    }),
    sign: at((_life, algorithm: Named, key: CryptoKey, data: ArrayBuffer) =>
      bufferOf(sign(algorithmOf(algorithm), key, bytesOf(data))),
    ),
    verify: at((_life, algorithm: Named, key: CryptoKey, signature: ArrayBuffer, data: ArrayBuffer) =>
      verify(algorithmOf(algorithm), key, bytesOf(signature), bytesOf(data)),
    ),
    encrypt: withAes('encrypt', encrypt),
    decrypt: withAes('decrypt', decrypt),
    deriveBits: at((_life, algorithm: CryptoAlgorithm, key: CryptoKey, length: number | null) =>
      bufferOf(derive(algorithm, keyFor('deriveBits', key), length)),
    ),
    async deriveKey(
      this: SubtleCrypto,
      incarnation,
      algorithm: CryptoAlgorithm,
      key: CryptoKey,
      of: CryptoAlgorithm,
      extractable: boolean,
      uses: webcrypto.KeyUsage[],
    ) {
      const length = of.length ?? (/512|384/.test(hashOf(of)) ? 1024 : 512)
      const bits = await promiseLater(incarnation, () => derive(algorithm, keyFor('deriveKey', key), length))
      return load.call(this, 'raw', bits, of, extractable, uses)
    },
    async generateKey(
      this: SubtleCrypto,
      _life,
      algorithm: CryptoAlgorithm,
      extractable: boolean,
      uses: webcrypto.KeyUsage[],
    ) {
      const bits = secretLength(algorithm)
      if (bits !== undefined)
        return load.call(this, 'raw', crypto.randomBytes(bits >> 3), algorithm, extractable, uses)
      const { publicKey, privateKey } = crypto.generateKeyPairSync(...kindOf(algorithm))
      const spki = publicKey.export({ type: 'spki', format: 'der' })
      const pkcs8 = privateKey.export({ type: 'pkcs8', format: 'der' })
      const [forPublic, forPrivate] = [true, false].map((open) =>
        uses.filter((use) => publicUses.has(use) === open),
      )
      return {
        publicKey: await load.call(this, 'spki', spki, algorithm, true, forPublic),
        privateKey: await load.call(this, 'pkcs8', pkcs8, algorithm, extractable, forPrivate),
      }
    },
    async exportKey(this: SubtleCrypto, _life, format: string, key: CryptoKey) {
      if (!/^(spki|pkcs8)$/.test(format) || !key.extractable)
        return originals.exportKey.call(this, format, key)
      return bufferOf(objectOf(key).export({ type: format as 'spki', format: 'der' }))
    },
    ...Object.fromEntries(
      ['wrapKey', 'unwrapKey', 'encapsulateBits', 'encapsulateKey', 'decapsulateBits', 'decapsulateKey'].map(
        (name) => [
          name,
          refuseLater(`crypto.subtle.${name}`, 'it works in a thread, the functions of node:crypto do not'),
        ],
      ),
    ),
  })
}

type SubtleCrypto = webcrypto.SubtleCrypto
type ImportArguments = [
  format: string,
  data: unknown,
  algorithm: Named,
  extractable: boolean,
  uses: webcrypto.KeyUsage[],
]

/** The uses of a public key. */
const publicUses = new Set<webcrypto.KeyUsage>(['verify', 'encrypt', 'wrapKey'])

function withRsa(
  use: 'encrypt' | 'decrypt',
  own: CryptoAlgorithm,
  key: KeyObject,
  { label }: CryptoAlgorithm,
  data: Buffer,
): Buffer {
  const options = { key, oaepHash: hashOf(own), oaepLabel: label && bytesOf(label) }
  return use === 'encrypt' ? crypto.publicEncrypt(options, data) : crypto.privateDecrypt(options, data)
}

function sign(algorithm: CryptoAlgorithm, key: CryptoKey, data: Buffer): Buffer {
  const object = keyFor('sign', key)
  const own = key.algorithm as unknown as CryptoAlgorithm
  if (own.name === 'HMAC') return crypto.createHmac(hashOf(own), object).update(data).digest()
  return crypto.sign(digestFor(algorithm, own), data, { key: object, ...paddingOf(algorithm) })
}

function verify(algorithm: CryptoAlgorithm, key: CryptoKey, signature: Buffer, data: Buffer): boolean {
  const object = keyFor('verify', key)
  const own = key.algorithm as unknown as CryptoAlgorithm
  if (own.name !== 'HMAC')
    return crypto.verify(digestFor(algorithm, own), data, { key: object, ...paddingOf(algorithm) }, signature)
  const expected = crypto.createHmac(hashOf(own), object).update(data).digest()
  return expected.length === signature.length && crypto.timingSafeEqual(expected, signature)
}

const digestFor = (algorithm: CryptoAlgorithm, own: CryptoAlgorithm): string | null => {
  const named = algorithm.hash === undefined ? own : algorithm
  return named.hash === undefined ? null : hashOf(named)
}

const paddingOf = ({ name, saltLength }: CryptoAlgorithm): object =>
  name === 'RSA-PSS'
    ? { padding: crypto.constants.RSA_PKCS1_PSS_PADDING, saltLength }
    : name === 'ECDSA'
      ? { dsaEncoding: 'ieee-p1363' }
      : {}

/** Returns the length of a secret key in bits. Returns undefined for key pairs. */
function secretLength(algorithm: CryptoAlgorithm): number | undefined {
  if (algorithm.name === 'HMAC') return algorithm.length ?? (/512|384/.test(hashOf(algorithm)) ? 1024 : 512)
  return algorithm.name.startsWith('AES-') ? algorithm.length : undefined
}

function kindOf({
  name,
  namedCurve,
  modulusLength,
  publicExponent,
}: CryptoAlgorithm): ['ec', { namedCurve: string }] {
  const kind = name.startsWith('RSA') ? 'rsa' : name.startsWith('EC') ? 'ec' : name.toLowerCase()
  const exponent =
    publicExponent === undefined
      ? {}
      : { publicExponent: Number(`0x${Buffer.from(publicExponent).toString('hex')}`) }
  // `generateKeyPairSync` has a type for each kind.
  return [kind, { namedCurve, modulusLength, ...exponent }] as unknown as ['ec', { namedCurve: string }]
}
