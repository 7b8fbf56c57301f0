import lib from './lib/cases.cjs'

const { cases, each } = lib
const { subtle } = crypto
const hex = (bytes) => Buffer.from(bytes).toString('hex')
const data = new TextEncoder().encode('text')
const hmac = await subtle.importKey('raw', new Uint8Array(32), { name: 'HMAC', hash: 'SHA-256' }, true, [
  'sign',
  'verify',
])
const aes = await subtle.importKey('raw', new Uint8Array(32), 'AES-GCM', false, ['encrypt', 'decrypt'])

await cases({
  'digests and signatures': () =>
    each({
      digest: async () => hex(await subtle.digest('SHA-256', data)),
      'unknown digest': () => subtle.digest('SHA-5', data),
      sign: async () => hex(await subtle.sign('HMAC', hmac, data)),
      verify: async () => subtle.verify('HMAC', hmac, await subtle.sign('HMAC', hmac, data), data),
      ECDSA: async () => {
        const { privateKey, publicKey } = await subtle.generateKey(
          { name: 'ECDSA', namedCurve: 'P-256' },
          false,
          ['sign', 'verify'],
        )
        const by = { name: 'ECDSA', hash: 'SHA-256' }
        return subtle.verify(by, publicKey, await subtle.sign(by, privateKey, data), data)
      },
      'RSA-OAEP': async () => {
        const { privateKey, publicKey } = await subtle.generateKey(
          {
            name: 'RSA-OAEP',
            modulusLength: 1024,
            publicExponent: new Uint8Array([1, 0, 1]),
            hash: 'SHA-256',
          },
          false,
          ['encrypt', 'decrypt'],
        )
        return Buffer.from(
          await subtle.decrypt('RSA-OAEP', privateKey, await subtle.encrypt('RSA-OAEP', publicKey, data)),
        ).toString()
      },
    }),
  encryption: () =>
    each({
      'AES-GCM': async () =>
        hex(await subtle.encrypt({ name: 'AES-GCM', iv: new Uint8Array(12) }, aes, data)),
      back: async () => {
        const by = { name: 'AES-GCM', iv: new Uint8Array(12) }
        return Buffer.from(await subtle.decrypt(by, aes, await subtle.encrypt(by, aes, data))).toString()
      },
    }),
  keys: () =>
    each({
      shown: () => hmac,
      exported: async () => hex(await subtle.exportKey('raw', hmac)).length,
      'exported, not extractable': () => subtle.exportKey('raw', aes),
      jwk: async () => Object.keys(await subtle.exportKey('jwk', hmac)).sort(),
      'wrong length': () => subtle.importKey('raw', new Uint8Array(5), 'AES-GCM', true, ['encrypt']),
      'no uses': () => subtle.importKey('raw', new Uint8Array(32), 'AES-GCM', true, []),
      generated: async () =>
        (await subtle.generateKey({ name: 'AES-GCM', length: 256 }, true, ['encrypt'])).algorithm,
      PBKDF2: async () => {
        const key = await subtle.importKey('raw', data, 'PBKDF2', false, ['deriveBits', 'deriveKey'])
        const by = { name: 'PBKDF2', hash: 'SHA-256', salt: data, iterations: 5 }
        const derived = await subtle.deriveKey(by, key, { name: 'AES-GCM', length: 128 }, true, ['encrypt'])
        return [hex(await subtle.deriveBits(by, key, 64)), derived.algorithm.length]
      },
    }),
  'why a text cannot be decrypted': () =>
    each({
      damaged: () => subtle.decrypt({ name: 'AES-GCM', iv: new Uint8Array(12) }, aes, new Uint8Array(30)),
    }),
  'wrong arguments': () =>
    each({
      'with a key for something else': () => subtle.sign('HMAC', aes, data),
      'without iv': () => subtle.encrypt({ name: 'AES-GCM' }, aes, data),
    }),
  'wrapped keys': () =>
    each({
      wrapped: async () => {
        const key = await subtle.importKey('raw', new Uint8Array(16), 'AES-KW', true, [
          'wrapKey',
          'unwrapKey',
        ])
        return (await subtle.wrapKey('raw', hmac, key, 'AES-KW')).byteLength
      },
    }),
})
