const crypto = require('node:crypto')
const { promisify } = require('node:util')
const { cases, each } = require('./lib/cases.cjs')

const rsa = crypto.createPrivateKey(require('node:fs').readFileSync(`${__dirname}/lib/rsa.pem`))
const ec = crypto.createPrivateKey(require('node:fs').readFileSync(`${__dirname}/lib/ec.pem`))

cases({
  hashes: () =>
    each({
      sha256: () => crypto.createHash('sha256').update('a').update(Buffer.from('b')).digest('hex'),
      'hash()': () => crypto.hash?.('sha1', 'a') ?? crypto.createHash('sha1').update('a').digest('hex'),
      hmac: () => crypto.createHmac('sha256', 'key').update('a').digest('base64url'),
      copy: () => crypto.createHash('md5').update('a').copy().digest('hex'),
      unknown: () => crypto.createHash('nothing'),
      'digest twice': () => {
        const hash = crypto.createHash('sha256')
        hash.digest()
        return hash.digest()
      },
      'update with a number': () => crypto.createHash('sha256').update(5),
      getHashes: () => crypto.getHashes().includes('sha256'),
      timingSafeEqual: () => crypto.timingSafeEqual(Buffer.from('a'), Buffer.from('ab')),
      'as a stream': () => {
        const hash = crypto.createHash('sha256')
        hash.end('a')
        return hash.read().toString('hex')
      },
    }),
  ciphers: () =>
    each({
      gcm: () => {
        const [key, iv] = [Buffer.alloc(32, 1), Buffer.alloc(12, 2)]
        const cipher = crypto.createCipheriv('aes-256-gcm', key, iv)
        const data = Buffer.concat([cipher.update('text'), cipher.final()])
        const decipher = crypto.createDecipheriv('aes-256-gcm', key, iv).setAuthTag(cipher.getAuthTag())
        return [data.toString('hex'), decipher.update(data, undefined, 'utf8') + decipher.final('utf8')]
      },
      'a wrong tag': () => {
        const decipher = crypto
          .createDecipheriv('aes-256-gcm', Buffer.alloc(32), Buffer.alloc(12))
          .setAuthTag(Buffer.alloc(16))
        decipher.update('x')
        return decipher.final()
      },
      'a short key': () => crypto.createCipheriv('aes-256-cbc', Buffer.alloc(5), Buffer.alloc(16)),
      'a wrong iv': () => crypto.createCipheriv('aes-256-cbc', Buffer.alloc(32), Buffer.alloc(5)),
      getCipherInfo: () => crypto.getCipherInfo('aes-256-gcm').keyLength,
    }),
  'derived keys': () =>
    each({
      pbkdf2: async () => (await promisify(crypto.pbkdf2)('a', 'salt', 10, 8, 'sha256')).toString('hex'),
      scrypt: async () => (await promisify(crypto.scrypt)('a', 'salt', 8, { N: 16 })).toString('hex'),
      'scrypt, wrong': () => promisify(crypto.scrypt)('a', 'salt', 8, { N: 15 }),
      hkdf: async () =>
        Buffer.from(await promisify(crypto.hkdf)('sha256', 'a', 'salt', 'info', 8)).toString('hex'),
      'pbkdf2, unknown hash': () => promisify(crypto.pbkdf2)('a', 'salt', 10, 8, 'nothing'),
      'pbkdf2, no callback': () => crypto.pbkdf2('a', 'salt', 10, 8, 'sha256'),
      'pbkdf2, iterations 0': () => crypto.pbkdf2Sync('a', 'salt', 0, 8, 'sha256'),
    }),
  'random values': () =>
    each({
      randomBytes: () => crypto.randomBytes(5).length,
      'randomBytes(-1)': () => crypto.randomBytes(-1),
      'randomBytes(text)': () => crypto.randomBytes('5'),
      'randomBytes, called back': async () => (await promisify(crypto.randomBytes)(5)).length,
      randomInt: () => [crypto.randomInt(1), crypto.randomInt(5, 6)],
      'randomInt(0)': () => crypto.randomInt(0),
      'randomInt(2, 1)': () => crypto.randomInt(2, 1),
      'randomInt(1.5)': () => crypto.randomInt(1.5),
      'randomInt, called back': () => promisify(crypto.randomInt)(1),
      randomUUID: () =>
        /^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/.test(crypto.randomUUID()),
      'randomUUID(text)': () => crypto.randomUUID('x'),
      randomFillSync: () => crypto.randomFillSync(Buffer.alloc(3)).length,
      'randomFillSync, too far': () => crypto.randomFillSync(Buffer.alloc(3), 5),
      'randomFillSync of a part': () => crypto.randomFillSync(Buffer.alloc(4), 4).toString('hex'),
      getRandomValues: () => crypto.getRandomValues(new Uint8Array(3)).length,
      'getRandomValues of floats': () => crypto.getRandomValues(new Float32Array(3)),
      'getRandomValues, too many': () => crypto.getRandomValues(new Uint8Array(70_000)),
    }),
  'keys and signatures': () =>
    each({
      'RSA, PKCS #1': () => crypto.sign('sha256', Buffer.from('a'), rsa).toString('hex').slice(0, 20),
      'RSA-PSS': () => {
        const options = { key: rsa, padding: crypto.constants.RSA_PKCS1_PSS_PADDING }
        return crypto.verify(
          'sha256',
          Buffer.from('a'),
          options,
          crypto.sign('sha256', Buffer.from('a'), options),
        )
      },
      ECDSA: () => crypto.verify('sha256', Buffer.from('a'), ec, crypto.sign('sha256', Buffer.from('a'), ec)),
      'ECDSA, as JWT': () =>
        crypto.sign('sha256', Buffer.from('a'), { key: ec, dsaEncoding: 'ieee-p1363' }).length,
      createSign: () => {
        const signature = crypto.createSign('sha256').update('a').sign(ec, 'base64')
        return crypto.createVerify('sha256').update('a').verify(ec, signature, 'base64')
      },
      OAEP: () => crypto.privateDecrypt(rsa, crypto.publicEncrypt(rsa, Buffer.from('secret'))).toString(),
      'a text that is too long': () => crypto.publicEncrypt(rsa, Buffer.alloc(500)).length,
      'sign with no key': () => crypto.sign('sha256', Buffer.from('a'), 'x'),
      details: () => [rsa.asymmetricKeyDetails.modulusLength, ec.asymmetricKeyDetails, rsa.type],
      'generated pair': async () => {
        const { publicKey, privateKey } = await promisify(crypto.generateKeyPair)('ec', {
          namedCurve: 'P-256',
        })
        return [publicKey.type, privateKey.asymmetricKeyType, publicKey.export({ format: 'jwk' }).crv]
      },
      'generated text': () =>
        crypto
          .generateKeyPairSync('ed25519', {
            publicKeyEncoding: { type: 'spki', format: 'pem' },
            privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
          })
          .publicKey.split('\n')[0],
      'unknown kind': () => crypto.generateKeyPairSync('nothing'),
      'a curve that is missing': () => crypto.generateKeyPairSync('ec', {}),
      'secret key': () => crypto.generateKeySync('hmac', { length: 64 }).symmetricKeySize,
      'aes key of 5 bits': () => crypto.generateKeySync('aes', { length: 5 }),
      ecdh: () => {
        const [one, other] = [crypto.createECDH('prime256v1'), crypto.createECDH('prime256v1')]
        one.generateKeys()
        other.generateKeys()
        return one.computeSecret(other.getPublicKey()).equals(other.computeSecret(one.getPublicKey()))
      },
      prime: () => crypto.checkPrimeSync(crypto.generatePrimeSync(32)),
      'X509Certificate, wrong': () => new crypto.X509Certificate('x'),
    }),
  'of the module': () =>
    each({
      webcrypto: () => [crypto.webcrypto === globalThis.crypto, crypto.subtle === crypto.webcrypto.subtle],
      constants: () => crypto.constants.RSA_PKCS1_PADDING,
      getFips: () => crypto.getFips(),
      getCurves: () => crypto.getCurves().includes('prime256v1'),
    }),
})
