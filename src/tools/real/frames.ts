/** A frame has a version of one byte, the length and the CRC-32 of its content in four bytes each, and the content. */
import { crc32 } from 'node:zlib'
import { LARGEST_MESSAGE } from '../../engine/kernel/encoding.js'
import { INCOMPATIBLE_RELEASE } from '../../stored/real-nodes.js'

const VERSION = 2
const HEADER = 9

/** The most bytes in the content of a frame: a message, and the line before it. */
export const LARGEST_FRAME = LARGEST_MESSAGE + 80

export function frameOf(content: Uint8Array): Buffer {
  const frame = Buffer.allocUnsafe(HEADER + content.length)
  frame[0] = VERSION
  frame.writeUInt32BE(content.length, 1)
  frame.writeUInt32BE(crc32(content), 5)
  frame.set(content, HEADER)
  return frame
}

/** Finds the frames in the chunks of a connection. */
export class FrameReader {
  private chunks: Buffer[] = []
  private size = 0
  private needed = HEADER

  /** @param largest - the most bytes in the next frame */
  constructor(public largest = LARGEST_FRAME) {}

  /** Returns the contents of the frames that a chunk completes. @throws Error at the first invalid frame */
  *read(chunk: Buffer): Generator<Buffer> {
    this.chunks.push(chunk)
    if ((this.size += chunk.length) < this.needed) return
    let bytes = this.chunks.length === 1 ? chunk : Buffer.concat(this.chunks)
    while (bytes.length >= (this.needed = HEADER + this.lengthIn(bytes))) {
      const content = bytes.subarray(HEADER, this.needed)
      if (crc32(content) !== bytes.readUInt32BE(5)) throw new Error('a frame does not match its checksum')
      bytes = bytes.subarray(this.needed)
      yield content
    }
    this.chunks = bytes.length === 0 ? [] : [bytes]
    this.size = bytes.length
  }

  private lengthIn(bytes: Buffer): number {
    if (bytes.length < HEADER) return 0
    if (bytes[0] === 1) throw new Error(`it runs ${INCOMPATIBLE_RELEASE}`)
    if (bytes[0] !== VERSION) throw new Error(`a frame has the version ${bytes[0]}; expected ${VERSION}`)
    const length = bytes.readUInt32BE(1)
    if (length > this.largest)
      throw new Error(`a frame has ${length} bytes; expected at most ${this.largest}`)
    return length
  }
}
