/** The name and the value of a header, with one character per byte, and whether proxies must not store it in their tables. */
export type Field = readonly [name: string, value: string, sensitive?: boolean]

/** The static table (RFC 7541, appendix A). */
const STATIC: readonly Field[] = [
  ':authority|:method=GET|:method=POST|:path=/|:path=/index.html|:scheme=http|:scheme=https|:status=200|:status=204',
  ':status=206|:status=304|:status=400|:status=404|:status=500|accept-charset|accept-encoding=gzip, deflate',
  'accept-language|accept-ranges|accept|access-control-allow-origin|age|allow|authorization|cache-control',
  'content-disposition|content-encoding|content-language|content-length|content-location|content-range|content-type',
  'cookie|date|etag|expect|expires|from|host|if-match|if-modified-since|if-none-match|if-range|if-unmodified-since',
  'last-modified|link|location|max-forwards|proxy-authenticate|proxy-authorization|range|referer|refresh|retry-after',
  'server|set-cookie|strict-transport-security|transfer-encoding|user-agent|vary|via|www-authenticate',
]
  .flatMap((line) => line.split('|'))
  .map((entry) => [entry.split('=')[0], entry.split('=')[1] ?? ''])

/** The length of the Huffman code of each byte, in base 36 (appendix B). The code is canonical, so the lengths determine it. */
const LENGTHS =
  'dnsssssssoussussssssssusssssssss6aacd68baa8b8666555666666678f6cad67777777777777777777777878djde6f56565666577666567655677777fbeds' +
  'kmkkmmmnmnnnnnonoomnonnnnlmnmnnomlkmmnnlnmmolmnnllmlnmnnkmmmnmmnqqkjmnmpqqqrrqopjlqrrqrollqqsrrrkoklmllnmmppooqnqrqqrrrrrsrrrrrq'

const LONGEST_CODE = 30

/** Returns the characters by their Huffman code. Each code has a leading 1, which makes its length visible. */
function huffmanCodes(): Map<number, string> {
  const codes = new Map<number, string>()
  for (let length = 1, code = 2; length <= LONGEST_CODE; length++, code *= 2)
    for (let byte = 0; byte < LENGTHS.length; byte++)
      if (parseInt(LENGTHS[byte], 36) === length) codes.set(code++, String.fromCharCode(byte))
  return codes
}

let huffman: Map<number, string> | undefined

function decompressed(bytes: string): string {
  huffman ??= huffmanCodes()
  let text = ''
  let code = 1
  for (let bit = 0; bit < bytes.length * 8; bit++) {
    code = code * 2 + ((bytes.charCodeAt(bit >> 3) >> (7 - (bit & 7))) & 1)
    const character = huffman.get(code)
    if (character !== undefined) [text, code] = [text + character, 1]
  }
  // The padding is at most 7 bits, all 1.
  if (code > 0xff || (code & (code + 1)) !== 0) throw new RangeError('a header has an invalid Huffman code')
  return text
}

/** Returns a string with its length before it (section 5.2). */
function literal(text: string): string {
  if (text.length < 127) return String.fromCharCode(text.length) + text
  let length = '\x7f'
  let rest = text.length - 127
  for (; rest >= 128; rest >>= 7) length += String.fromCharCode((rest & 127) | 128)
  return length + String.fromCharCode(rest) + text
}

/** Encodes headers as literals (sections 6.2.2 and 6.2.3). Without compression they are readable in a trace, also in an excerpt of it. */
export const headerBlock = (fields: readonly Field[]): string =>
  fields
    .map(([name, value, sensitive]) => (sensitive ? '\x10' : '\0') + literal(name) + literal(value))
    .join('')

/** Returns the size that a header takes in a table (section 4.1). */
export const sizeOfField = ([name, value]: Field): number => name.length + value.length + 32

/** Decodes the header blocks of one direction of a connection, in their order. */
export class HeaderDecoder {
  /** The dynamic table, newest entry first. */
  private readonly table: Field[] = []
  private size = 0
  private capacity = 4096
  private block = ''
  private at = 0

  /** @throws RangeError when the block is invalid */
  decode(block: string): Field[] {
    const fields: Field[] = []
    for (this.block = block, this.at = 0; this.at < block.length;) {
      const first = block.charCodeAt(this.at)
      if (first >= 0x80) fields.push(this.entry(this.integer(7)))
      else if (first >= 0x40) {
        const field = this.field(6)
        fields.push(field)
        this.table.unshift(field)
        this.size += sizeOfField(field)
      } else if (first >= 0x20) this.capacity = this.integer(5)
      else fields.push(this.field(4, first >= 0x10))
      while (this.size > this.capacity) this.size -= sizeOfField(this.table.pop()!)
    }
    return fields
  }

  private field(bits: number, sensitive = false): Field {
    const index = this.integer(bits)
    const name = index === 0 ? this.string() : this.entry(index)[0]
    return sensitive ? [name, this.string(), true] : [name, this.string()]
  }

  private entry(index: number): Field {
    const field = STATIC[index - 1] ?? this.table[index - 1 - STATIC.length]
    if (field === undefined) throw new RangeError(`the table of headers has no entry ${index}`)
    return field
  }

  private string(): string {
    const isCompressed = this.block.charCodeAt(this.at) >= 0x80
    const bytes = this.take(this.integer(7))
    return isCompressed ? decompressed(bytes) : bytes
  }

  /** Reads a number that begins in the last `bits` of a byte (section 5.1). */
  private integer(bits: number): number {
    const most = (1 << bits) - 1
    let value = this.take(1).charCodeAt(0) & most
    for (let goesOn = value === most, weight = 1; goesOn; weight *= 128) {
      const byte = this.take(1).charCodeAt(0)
      value += (byte & 127) * weight
      goesOn = byte >= 128
    }
    return value
  }

  private take(count: number): string {
    if (!(this.at + count <= this.block.length)) throw new RangeError('a block of headers ends too early')
    return this.block.slice(this.at, (this.at += count))
  }
}
