// bcrypt as in Provos and Mazières, "A Future-Adaptable Password Scheme", section 5. Libraries for JavaScript accept only text, or stop at a zero byte.

const STANDARD = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/'
const OWN = './ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789'
/** The state of Blowfish is 18 subkeys and four S-boxes of 256 words. */
const SUBKEYS = 18
const WORDS = SUBKEYS + 4 * 256

const translated = (text: string, from: string, to: string): string =>
  Array.from(text, (letter) => to[from.indexOf(letter)] ?? '').join('')

/** Encodes bytes in bcrypt's variant of Base64. */
export const encode = (bytes: Uint8Array): string =>
  translated(Buffer.from(bytes).toString('base64'), STANDARD, OWN)

export const decode = (text: string): Buffer => Buffer.from(translated(text, OWN, STANDARD), 'base64')

let initial: Int32Array | undefined

/** Returns the first state of Blowfish: the fraction of π, by Machin's formula. */
function digitsOfPi(): Int32Array {
  const spare = 64n
  const one = 1n << (32n * BigInt(WORDS) + spare)
  const arctanOfInverse = (x: bigint): bigint => {
    let sum = 0n
    for (let power = one / x, n = 1n; power !== 0n; power /= -x * x, n += 2n) sum += power / n
    return sum
  }
  const digits = ((16n * arctanOfInverse(5n) - 4n * arctanOfInverse(239n)) >> spare).toString(16)
  return wordsOf(Buffer.from(digits.slice(1), 'hex'), WORDS)
}

/** Reads big-endian words from bytes that repeat. */
function wordsOf(bytes: Uint8Array, count: number): Int32Array {
  const words = new Int32Array(count)
  for (let i = 0; i < 4 * count; i++) words[i >> 2] = (words[i >> 2] << 8) | bytes[i % bytes.length]
  return words
}

/** Encrypts one block, and writes it to `into[at]` and the word after it. */
function encrypt(s: Int32Array, left: number, right: number, into: Int32Array, at: number): void {
  let l = left ^ s[0]
  let r = right
  for (let i = 1; i < 17; i += 2) {
    r ^=
      (((s[18 + (l >>> 24)] + s[274 + ((l >>> 16) & 255)]) ^ s[530 + ((l >>> 8) & 255)]) +
        s[786 + (l & 255)]) ^
      s[i]
    l ^=
      (((s[18 + (r >>> 24)] + s[274 + ((r >>> 16) & 255)]) ^ s[530 + ((r >>> 8) & 255)]) +
        s[786 + (r & 255)]) ^
      s[i + 1]
  }
  into[at] = r ^ s[17]
  into[at + 1] = l
}

function expandKey(state: Int32Array, salt: Int32Array, key: Int32Array): void {
  for (let i = 0; i < SUBKEYS; i++) state[i] ^= key[i]
  encrypt(state, salt[0], salt[1], state, 0)
  for (let i = 2; i < WORDS; i += 2)
    encrypt(state, state[i - 2] ^ salt[i & 2], state[i - 1] ^ salt[(i & 2) + 1], state, i)
}

/**
 * Returns the last 31 characters of a hash.
 *
 * @param key - the password with its final zero byte. Only the first 72 bytes count
 */
export function bcrypt(key: Uint8Array, salt: Uint8Array, cost: number): string {
  const state = (initial ??= digitsOfPi()).slice()
  const keyWords = wordsOf(key, SUBKEYS)
  const saltWords = wordsOf(salt, SUBKEYS)
  const zero = new Int32Array(4)
  expandKey(state, saltWords, keyWords)
  for (let round = 0; round < 2 ** cost; round++) {
    expandKey(state, zero, keyWords)
    expandKey(state, zero, saltWords)
  }
  const text = wordsOf(Buffer.from('OrpheanBeholderScryDoubt'), 6)
  for (let round = 0; round < 64; round++)
    for (let i = 0; i < text.length; i += 2) encrypt(state, text[i], text[i + 1], text, i)
  const bytes = Buffer.alloc(24)
  for (const [i, word] of text.entries()) bytes.writeInt32BE(word, 4 * i)
  return encode(bytes.subarray(0, 23))
}
