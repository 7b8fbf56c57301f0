import { decode, encode, type Fields, isFields } from './bson.js'

const [OP_REPLY, OP_QUERY, OP_MSG] = [1, 2004, 2013]

/** The flags of OP_MSG. */
const HAS_CHECKSUM = 1
const MORE_TO_COME = 2
const EXHAUST_ALLOWED = 1 << 16

/** `maxMessageSizeBytes` */
const LARGEST = 48_000_000

/** A request or a reply, with its exact values. */
export interface Message {
  readonly id: number
  readonly body: Fields
  readonly isLegacy: boolean
  readonly wantsAnswer: boolean
  readonly acceptsSeveral: boolean
}

/** Cuts the data of a connection into messages. */
export class Messages {
  private parts: Buffer[] = []
  private size = 0
  /** The number of bytes with which the next message, or its length, is complete. */
  private needed = 4

  /**
   * Returns the messages that are complete with this data.
   *
   * @throws RangeError when the data is not a message
   */
  add(data: Buffer): Message[] {
    this.parts.push(data)
    this.size += data.length
    const messages: Message[] = []
    while (this.size >= this.needed) {
      const bytes = this.parts.length === 1 ? this.parts[0] : Buffer.concat(this.parts)
      const length = bytes.readInt32LE(0)
      if (length < 21 || length > LARGEST) throw new RangeError('invalid length of a message')
      const used = bytes.length < length ? 0 : length
      if (used > 0) messages.push(read(bytes.subarray(0, used)))
      this.size -= used
      this.parts = this.size === 0 ? [] : [bytes.subarray(used)]
      this.needed = used > 0 ? 4 : length
    }
    return messages
  }
}

function read(bytes: Buffer): Message {
  const [id, operation, flags] = [4, 12, 16].map((at) => bytes.readInt32LE(at))
  if (operation === OP_QUERY) {
    const end = bytes.indexOf(0, 20)
    const query = decode(bytes, end + 9)
    const [$db] = bytes.toString('utf8', 20, end).split('.')
    const body = { ...(isFields(query.$query) ? query.$query : query), $db }
    return { id, body, isLegacy: true, wantsAnswer: true, acceptsSeveral: false }
  }
  if (operation !== OP_MSG) throw new RangeError(`unknown operation ${operation}`)
  let body: Fields = {}
  const lists: Record<string, Fields[]> = {}
  const after = (at: number): number => at + Math.max(5, bytes.readInt32LE(at))
  for (let at = 20; at < bytes.length - (flags & HAS_CHECKSUM ? 4 : 0); at = after(at + 1)) {
    if (bytes[at] === 0) body = decode(bytes, at + 1)
    else {
      const named = bytes.indexOf(0, at + 5)
      const list: Fields[] = (lists[bytes.toString('utf8', at + 5, named)] = [])
      for (let from = named + 1; from < after(at + 1); from = after(from)) list.push(decode(bytes, from))
    }
  }
  return {
    id,
    body: Object.assign(body, lists),
    isLegacy: false,
    wantsAnswer: !(flags & MORE_TO_COME),
    acceptsSeveral: !!(flags & EXHAUST_ALLOWED),
  }
}

function framed(operation: number, head: Buffer, parts: readonly Buffer[]): Buffer {
  const bytes = Buffer.concat([head, ...parts])
  bytes.writeInt32LE(bytes.length, 0)
  bytes.writeInt32LE(operation, 12)
  return bytes
}

/** Returns the message for a command. The documents of an insert travel beside it, because together they may exceed the size of a document. */
export function request(command: Fields): Buffer {
  const { documents } = command
  if (!Array.isArray(documents) || !documents.every(isFields))
    return framed(OP_MSG, Buffer.alloc(21), [encode(command)])
  const list = Buffer.concat([Buffer.from('\x01\0\0\0\0documents\0'), ...documents.map(encode)])
  list.writeInt32LE(list.length - 1, 1)
  return framed(OP_MSG, Buffer.alloc(21), [encode({ ...command, documents: undefined }), list])
}

/** @param hasMore - whether further answers follow without a request */
export function response({ id, isLegacy }: Message, reply: Fields, hasMore: boolean): Buffer {
  const head = Buffer.alloc(isLegacy ? 36 : 21)
  head.writeInt32LE(id, 8)
  if (isLegacy) head.writeInt32LE(1, 32)
  else if (hasMore) head.writeInt32LE(MORE_TO_COME, 16)
  return framed(isLegacy ? OP_REPLY : OP_MSG, head, [encode(reply)])
}
