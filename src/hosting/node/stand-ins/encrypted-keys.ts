import crypto, { type KeyObject } from 'node:crypto'
import type { Incarnation } from '../incarnation.js'
import { fill } from '../../machine/effects.js'
import { unsupportedCall } from '../../machine/refusal.js'
import { type AnyFunction, route } from './route.js'

interface ExportOptions {
  readonly type: string
  readonly format: string
  readonly cipher: string
  readonly passphrase: string | Buffer
}

/** Replaces the export of a private key with a passphrase. The seed determines its salt and its initialisation vector. */
export function routeEncryptedKeys(): void {
  const sample = Buffer.from(`302e020100300506032b657004220420${'00'.repeat(32)}`, 'hex')
  const privateKeys = Object.getPrototypeOf(
    crypto.createPrivateKey({ key: sample, format: 'der', type: 'pkcs8' }),
  ) as object
  const originals: Record<'export', AnyFunction> = route(privateKeys, {
    export(this: KeyObject, incarnation, options?: ExportOptions) {
      // This call also checks the options.
      const real = originals.export.call(this, options)
      if (typeof options?.cipher !== 'string' || options.format === 'jwk') return real
      if (crypto.getCipherInfo(options.cipher)?.mode !== 'cbc') {
        const call = `export of a key with the cipher ${options.cipher}`
        throw unsupportedCall(incarnation, call, 'the seed decides ciphers such as aes-256-cbc')
      }
      const plain = originals.export.call(this, { type: options.type, format: 'der' }) as Buffer
      if (options.type !== 'pkcs8') return traditional(incarnation, real as string, plain, options)
      const der = pkcs8(
        incarnation,
        originals.export.call(this, { ...options, format: 'der' }) as Buffer,
        plain,
        options,
      )
      return options.format === 'der' ? der : withBody(real as string, der)
    },
  })
}

const SEQUENCE = 0x30
const INTEGER = 0x02
const OCTETS = 0x04

/** Returns views of all values with a tag in nested sequences of DER. */
function valuesIn(der: Buffer, wanted: number): Buffer[] {
  if (der.length === 0) return []
  const [tag, first] = der
  const start = 2 + (first < 0x80 ? 0 : first - 0x80)
  const end = start + (first < 0x80 ? first : der.readUIntBE(2, start - 2))
  const value = der.subarray(start, end)
  const own = tag === SEQUENCE ? valuesIn(value, wanted) : tag === wanted ? [value] : []
  return [...own, ...valuesIn(der.subarray(end), wanted)]
}

/** Overwrites the salt, the vector and the data of a key that OpenSSL has encrypted (RFC 8018, section 6.2). */
function pkcs8(
  incarnation: Incarnation,
  der: Buffer,
  plain: Buffer,
  { cipher, passphrase }: ExportOptions,
): Buffer {
  const [salt, vector, data] = valuesIn(der, OCTETS)
  const [rounds] = valuesIn(der, INTEGER)
  const { keyLength } = crypto.getCipherInfo(cipher)!
  const key = crypto.pbkdf2Sync(
    passphrase,
    fill(incarnation, salt),
    rounds.readUIntBE(0, rounds.length),
    keyLength,
    'sha256',
  )
  encrypted(plain, cipher, key, fill(incarnation, vector)).copy(data)
  return der
}

/** Does the same for OpenSSL's older format, whose key is a chain of MD5 hashes (`EVP_BytesToKey`). */
function traditional(
  incarnation: Incarnation,
  pem: string,
  plain: Buffer,
  { cipher, passphrase }: ExportOptions,
): string {
  const { keyLength, ivLength } = crypto.getCipherInfo(cipher)!
  const vector = fill(incarnation, Buffer.alloc(ivLength!))
  let key = Buffer.alloc(0)
  while (key.length < keyLength) {
    const hash = crypto.createHash('md5').update(key.subarray(-16)).update(passphrase)
    key = Buffer.concat([key, hash.update(vector.subarray(0, 8)).digest()])
  }
  const head = pem.replace(/(?<=^DEK-Info: .*,)\w+/m, vector.toString('hex').toUpperCase())
  return withBody(head, encrypted(plain, cipher, key.subarray(0, keyLength), vector))
}

function encrypted(plain: Buffer, name: string, key: Buffer, vector: Buffer): Buffer {
  const cipher = crypto.createCipheriv(name, key, vector)
  return Buffer.concat([cipher.update(plain), cipher.final()])
}

/** Replaces the bytes in a PEM text. */
const withBody = (pem: string, bytes: Buffer): string =>
  pem.replace(/^(?:[\w+/=]+\n)+/m, bytes.toString('base64').replace(/.{1,64}/g, '$&\n'))
