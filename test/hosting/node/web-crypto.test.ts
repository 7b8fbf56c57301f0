import { webcrypto } from 'node:crypto'
import { expect, it } from 'vitest'
import { inProgram } from './stand-ins.lab.js'

const subtle: any = webcrypto.subtle
const bytes = (length: number) => Uint8Array.from({ length }, (_, i) => i + 1)
const hex = (data: ArrayBuffer) => Buffer.from(data).toString('hex')
const data = bytes(32)
const rsa = { modulusLength: 1024, publicExponent: new Uint8Array([1, 0, 1]), hash: 'sha-256' }
const SIGNS = ['sign', 'verify']
const ENCRYPTS = ['encrypt', 'decrypt', 'wrapKey', 'unwrapKey']
const DERIVES = ['deriveBits', 'deriveKey']

/** The name of an algorithm, the parameters of its keys, their usages, and the parameters of a use. Node 20 rejects the last two. */
const ALGORITHMS: [name: string, ofKey: object, usages: string[], ofUse: object][] = [
  ['HMAC', { hash: 'SHA-512' }, SIGNS, {}],
  ['HMAC', { hash: { name: 'sha-1' }, length: 128 }, SIGNS, {}],
  ['RSASSA-PKCS1-v1_5', rsa, SIGNS, {}],
  ['RSA-PSS', { ...rsa, modulusLength: 1280 }, SIGNS, { saltLength: 16 }],
  ['RSA-OAEP', rsa, ENCRYPTS, {}],
  ['RSA-OAEP', rsa, ENCRYPTS, { label: bytes(3).buffer }],
  ['ECDSA', { namedCurve: 'P-256' }, SIGNS, { hash: 'sha-512' }],
  ['ECDSA', { namedCurve: 'P-521' }, SIGNS, { hash: { name: 'SHA-1' } }],
  ['ECDH', { namedCurve: 'P-384' }, DERIVES, {}],
  ['Ed25519', {}, SIGNS, {}],
  ['Ed448', {}, SIGNS, {}],
  ['X25519', {}, DERIVES, {}],
  ['X448', {}, DERIVES, {}],
  ['AES-GCM', { length: 256 }, ENCRYPTS, { iv: bytes(12), additionalData: bytes(2), tagLength: 96 }],
  ['AES-CBC', { length: 192 }, ENCRYPTS, { iv: bytes(16) }],
  ['AES-CTR', { length: 128 }, ENCRYPTS, { counter: new Uint8Array(16).fill(255), length: 8 }],
  ['AES-KW', { length: 128 }, ['wrapKey', 'unwrapKey'], {}],
  ['AES-OCB', { length: 128 }, ENCRYPTS, { iv: bytes(12) }],
  ['ChaCha20-Poly1305', {}, ENCRYPTS, { iv: bytes(12) }],
]

const named = (name: string, fields: object) =>
  Object.keys(fields).length === 0 ? name : { name, ...fields }
const describeKey = ({ type, extractable, usages, algorithm }: any) =>
  JSON.parse(JSON.stringify({ type, extractable, usages: usages.toSorted(), algorithm }))

async function attempt(call: () => unknown): Promise<unknown> {
  try {
    return await call()
  } catch (error: any) {
    return `${error.constructor.name} ${error.name} ${error.code}: ${error.message}`
  }
}

/** Generates keys, and uses them with every method. Returns what does not depend on their bytes. */
async function useKeys(name: string, ofKey: object, usages: string[], ofUse: object, extractable: boolean) {
  const made = await subtle.generateKey(named(name, ofKey), extractable, usages)
  const { publicKey = made, privateKey = made } = made
  const [use, other] = [named(name, ofUse), { name, public: publicKey }]
  const aes = { name: 'AES-GCM', length: 128 }
  const wrapped = await subtle.importKey('raw', bytes(16), aes, true, ['encrypt'])
  const calls = [
    () => [describeKey(publicKey), describeKey(privateKey)],
    async () => subtle.verify(use, publicKey, await subtle.sign(use, privateKey, data), data),
    () => subtle.verify(use, publicKey, bytes(64), data),
    async () => hex(await subtle.decrypt(use, privateKey, await subtle.encrypt(use, publicKey, data))),
    async () => (await subtle.deriveBits(other, privateKey, null)).byteLength,
    async () => describeKey(await subtle.deriveKey(other, privateKey, aes, false, ['encrypt'])),
    ...['raw', 'jwk'].map((format) => async () => {
      const sealed = await subtle.wrapKey(format, wrapped, publicKey, use)
      const key = await subtle.unwrapKey(format, sealed, privateKey, use, aes, true, ['encrypt'])
      return hex(await subtle.exportKey('raw', key))
    }),
    ...['raw', 'spki', 'pkcs8', 'jwk'].flatMap((format) =>
      [publicKey, privateKey].map((key) => async () => {
        const exported = await subtle.exportKey(format, key)
        return describeKey(await subtle.importKey(format, exported, named(name, ofKey), false, key.usages))
      }),
    ),
  ]
  const results = []
  for (const call of calls) results.push(await attempt(call))
  return results
}

async function expectAlike(operation: () => Promise<unknown>): Promise<void> {
  expect(await inProgram(operation)).toEqual({ output: await operation(), violations: [] })
}

it.each(ALGORITHMS)('%s with %j works as in plain Node, in any spelling', (name, ...rest) =>
  expectAlike(async () => [
    await attempt(() => useKeys(name, ...rest, true)),
    await attempt(() => useKeys(name.toLowerCase(), ...rest, false)),
  ]),
)

it.each(ALGORITHMS.filter(([name]) => /PSS|OAEP|ECDSA|448|GCM/.test(name)))(
  'the seed decides all results of %s with %j',
  async (name, ofKey, usages, ofUse) => {
    const operation = async () => {
      const made = await subtle.generateKey(named(name, ofKey), true, usages)
      const { publicKey = made, privateKey = made } = made
      const [use, wrapped] = [
        named(name, ofUse),
        await subtle.importKey('raw', data, 'AES-KW', true, ['wrapKey']),
      ]
      return [
        JSON.stringify(await subtle.exportKey('jwk', privateKey)),
        await attempt(async () => hex(await subtle.sign(use, privateKey, data))),
        await attempt(async () => hex(await subtle.encrypt(use, publicKey, data))),
        await attempt(async () => hex(await subtle.wrapKey('raw', wrapped, publicKey, use))),
      ]
    }
    const first = await inProgram(operation, 1)
    expect(await inProgram(operation, 1)).toEqual(first)
    expect((await inProgram(operation, 2)).output[0]).not.toBe(first.output[0])
  },
)

it('accepts and rejects the same buffers and arguments as plain Node', () =>
  expectAlike(async () => {
    const { buffer } = bytes(32)
    const buffers = [
      ...[
        buffer,
        new DataView(buffer, 8, 16),
        new Uint32Array(buffer, 4, 4),
        new Float64Array(buffer),
        Buffer.from('text'),
      ],
      ...[new Uint8Array(), new Uint8Array(new SharedArrayBuffer(4)), 'text', [1], null, undefined],
    ]
    const [password, material] = await Promise.all(
      ['pbkdf2', 'hkdf'].map((name) => subtle.importKey('raw', data, name, false, DERIVES)),
    )
    const aes = await subtle.importKey('raw', data, 'aes-gcm', false, ENCRYPTS)
    const hmac = await subtle.importKey('raw', data, { name: 'HMAC', hash: 'SHA-256' }, false, SIGNS)
    const hkdf = { name: 'hkdf', hash: 'sha-256', salt: data, info: data }
    class Sha {
      get name() {
        return 'sha-384'
      }
    }
    const calls = [
      ...buffers.flatMap((one) => [
        () => subtle.digest('sha-1', one),
        () => subtle.digest({ name: 'SHA-512' }, one),
        () => subtle.sign('HMAC', hmac, one),
        async () => [Number(await subtle.verify('HMAC', hmac, await subtle.sign('hmac', hmac, one), one))],
        () => subtle.encrypt({ name: 'aes-gcm', iv: bytes(12), additionalData: one }, aes, one),
        () =>
          subtle.deriveBits({ name: 'Pbkdf2', hash: 'Sha-256', salt: one, iterations: '2' }, password, 64),
        () => subtle.deriveBits({ ...hkdf, info: one }, material, 64),
      ]),
      ...[new Sha(), { name: 'SHA-256', log() {} }, 'md5', 'sha256', 'SHA3-256', {}, null].map(
        (name) => () => subtle.digest(name, data),
      ),
      ...[0, 7, null].map((length) => () => subtle.deriveBits(hkdf, material, length)),
      async () =>
        subtle.exportKey(
          'raw',
          await subtle.deriveKey(hkdf, material, { name: 'hmac', hash: 'sha-384' }, true, new Set(['sign'])),
        ),
      () => subtle.digest('SHA-256'),
      () => subtle.digest.call({}, 'SHA-256', data),
      () => subtle.decrypt({ name: 'AES-GCM', iv: bytes(12) }, aes, data),
      () => subtle.encrypt({ name: 'AES-CBC', iv: bytes(16) }, aes, data),
      () => subtle.generateKey('Ed25519', true, []),
      () => subtle.generateKey('Ed25519', true, ['encrypt']),
      () => subtle.generateKey({ name: 'AES-GCM', length: 100 }, true, ['encrypt']),
      () => subtle.generateKey({ name: 'ECDSA', namedCurve: 'secp256k1' }, true, SIGNS),
      () => subtle.generateKey('RSA-PSS', true, SIGNS),
    ]
    const results = []
    for (const call of calls) results.push(await attempt(async () => hex(await call())))
    return results
  }))
