import { asText } from '../../../engine/trace/message-format.js'

const DEEPEST = 32

/** Reads MessagePack for reports. Unlike the usual libraries, it says where a value ends. Bytes are characters. */
export class MessagePack {
  constructor(
    private readonly bytes: string,
    /** The position of the next value. */
    public at: number,
  ) {}

  /** @throws RangeError if the bytes are no whole value */
  read(depth = DEEPEST): unknown {
    const tag = this.whole(1)
    if (depth === 0 || tag === 0xc1) throw new RangeError('this is not MessagePack')
    if (tag < 0x80 || tag >= 0xe0) return (tag << 24) >> 24
    if (tag < 0x90) return this.map(tag - 0x80, depth)
    if (tag < 0xa0) return this.list(tag - 0x90, depth)
    if (tag >= 0xde) return this.map(this.whole(2 << (tag - 0xde)), depth)
    return tag >= 0xdc ? this.list(this.whole(2 << (tag - 0xdc)), depth) : this.scalar(tag)
  }

  private scalar(tag: number): unknown {
    if (tag < 0xc0) return asText(this.take(tag - 0xa0))
    if (tag < 0xc4) return tag === 0xc0 ? null : tag === 0xc3
    if (tag < 0xc7) return asText(this.take(this.whole(1 << (tag - 0xc4))))
    if (tag < 0xca) return this.extension(this.whole(1 << (tag - 0xc7)))
    if (tag < 0xcc) return tag === 0xca ? this.view(4).getFloat32(0) : this.view(8).getFloat64(0)
    if (tag < 0xd0) return this.whole(1 << (tag - 0xcc))
    if (tag < 0xd4) return this.whole(1 << (tag - 0xd0), true)
    return tag < 0xd9 ? this.extension(1 << (tag - 0xd4)) : asText(this.take(this.whole(1 << (tag - 0xd9))))
  }

  private extension(length: number): string | undefined {
    const bytes = this.take(1 + length)
    // Libraries for JavaScript write undefined in this way.
    return bytes === '\0\0' ? undefined : `extension ${bytes.charCodeAt(0)}`
  }

  private list(length: number, depth: number): unknown[] {
    const list: unknown[] = []
    while (list.length < length) list.push(this.read(depth - 1))
    return list
  }

  private map(size: number, depth: number): object {
    const parts = this.list(2 * size, depth)
    return Object.fromEntries(parts.flatMap((key, i) => (i % 2 === 0 ? [[String(key), parts[i + 1]]] : [])))
  }

  private whole(length: number, isSigned = false): number {
    const bytes = this.take(length)
    let value = isSigned && bytes.charCodeAt(0) >= 0x80 ? -1 : 0
    for (const byte of bytes) value = value * 256 + byte.charCodeAt(0)
    return value
  }

  private view(length: number): DataView {
    return new DataView(Uint8Array.from(this.take(length), (byte) => byte.charCodeAt(0)).buffer)
  }

  private take(length: number): string {
    if (this.at + length > this.bytes.length) throw new RangeError('the value has no end')
    return this.bytes.slice(this.at, (this.at += length))
  }
}
