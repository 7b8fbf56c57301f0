/** The frames of MongoDB's wire protocol. The built-in server and the gate of an installed one decode their documents differently. */

const [OP_REPLY, OP_QUERY, OP_MSG] = [1, 2004, 2013]

/** The flags of OP_MSG. */
const HAS_CHECKSUM = 1
const MORE_TO_COME = 2
const EXHAUST_ALLOWED = 1 << 16

/** The length of a head with an empty document, and `maxMessageSizeBytes`. */
const [SMALLEST, LARGEST] = [21, 48_000_000]

/** A request or a reply. */
export interface Frame<D> {
  readonly id: number
  /** The command or reply, with the lists of documents that travel beside it. */
  readonly body: D
  /** The `database.collection` of an OP_QUERY. Only old clients and the first `hello` use this operation. */
  readonly namespace: string | undefined
  readonly wantsAnswer: boolean
  readonly acceptsSeveral: boolean
}

/** Cuts the data of a connection into messages. */
export class Framer {
  private parts: Buffer[] = []
  private size = 0
  /** The number of bytes with which the next message, or its length, is complete. */
  private needed = 4

  /**
   * Returns the messages that are complete with this data.
   *
   * @throws RangeError when the data is not a message
   */
  add(data: Buffer): Buffer[] {
    this.parts.push(data)
    this.size += data.length
    const messages: Buffer[] = []
    while (this.size >= this.needed) {
      const bytes = this.parts.length === 1 ? this.parts[0] : Buffer.concat(this.parts)
      const length = bytes.readInt32LE(0)
      if (length < SMALLEST || length > LARGEST) throw new RangeError('invalid length of a message')
      const used = bytes.length < length ? 0 : length
      if (used > 0) messages.push(bytes.subarray(0, used))
      this.size -= used
      this.parts = this.size === 0 ? [] : [bytes.subarray(used)]
      this.needed = used > 0 ? 4 : length
    }
    return messages
  }
}

/** @throws RangeError for another operation than OP_MSG and OP_QUERY */
export function readFrame<D extends object>(bytes: Buffer, decode: (document: Buffer) => D): Frame<D> {
  const [id, operation, flags] = [4, 12, 16].map((at) => bytes.readInt32LE(at))
  const after = (at: number): number => at + Math.max(5, bytes.readInt32LE(at))
  const documentAt = (at: number): D => decode(bytes.subarray(at, after(at)))
  if (operation === OP_QUERY) {
    const end = bytes.indexOf(0, 20)
    const namespace = bytes.toString('utf8', 20, end)
    return { id, body: documentAt(end + 9), namespace, wantsAnswer: true, acceptsSeveral: false }
  }
  if (operation !== OP_MSG)
    throw new RangeError(`the operation ${operation} of MongoDB's protocol is not supported`)
  let body = {} as D
  const lists: Record<string, D[]> = {}
  for (let at = 20; at < bytes.length - (flags & HAS_CHECKSUM ? 4 : 0); at = after(at + 1)) {
    if (bytes[at] === 0) body = documentAt(at + 1)
    else {
      const named = bytes.indexOf(0, at + 5)
      const list: D[] = (lists[bytes.toString('utf8', at + 5, named)] = [])
      for (let from = named + 1; from < after(at + 1); from = after(from)) list.push(documentAt(from))
    }
  }
  return {
    id,
    body: Object.assign(body, lists),
    namespace: undefined,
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

/** Returns the message for an encoded command, and the sections that follow it. */
export const requestFrame = (...parts: readonly Buffer[]): Buffer => framed(OP_MSG, Buffer.alloc(21), parts)

/** @param hasMore - whether further answers follow without a request */
export function responseFrame(
  { id, namespace }: Pick<Frame<unknown>, 'id' | 'namespace'>,
  reply: Buffer,
  hasMore: boolean,
): Buffer {
  const isLegacy = namespace !== undefined
  const head = Buffer.alloc(isLegacy ? 36 : 21)
  head.writeInt32LE(id, 8)
  if (isLegacy) head.writeInt32LE(1, 32)
  else if (hasMore) head.writeInt32LE(MORE_TO_COME, 16)
  return framed(isLegacy ? OP_REPLY : OP_MSG, head, [reply])
}
