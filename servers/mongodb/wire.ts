import { decode, decodeExactly, type Document, encode } from './values.js'

const [OP_REPLY, OP_QUERY, OP_MSG] = [1, 2004, 2013]

/** A flag of OP_MSG: the sender continues without waiting for an answer. */
const MORE_TO_COME = 2
/** A flag of OP_MSG: the client accepts several answers. */
const EXHAUST_ALLOWED = 1 << 16
const HAS_CHECKSUM = 1

/** A command, and how to answer it. */
export interface Request {
  readonly command: Document
  /** Returns the bytes of an answer; undefined if the client does not want one. */
  answer(reply: Document): string | undefined
  /** Returns the request that the server continues with by itself after this reply, if there is one. */
  next?(reply: Document): Request
}

/** Cuts the data of a connection into messages. */
export class Messages {
  private rest: Buffer = Buffer.alloc(0)

  /** Returns the requests that are complete with this data. */
  add(data: string): readonly Request[] {
    this.rest = Buffer.concat([this.rest, Buffer.from(data, 'latin1')])
    const requests: Request[] = []
    while (this.rest.length >= 4 && this.rest.length >= this.rest.readInt32LE(0)) {
      const size = this.rest.readInt32LE(0)
      requests.push(read(this.rest.subarray(0, size)))
      this.rest = this.rest.subarray(size)
    }
    return requests
  }
}

function read(message: Buffer): Request {
  const id = message.readInt32LE(4)
  const operation = message.readInt32LE(12)
  if (operation === OP_QUERY) {
    const start = message.indexOf(0, 20) + 9
    const command = { ...decode(documentAt(message, start)), $db: 'admin' }
    return { command, answer: (reply) => oldAnswer(id, reply) }
  }
  if (operation !== OP_MSG)
    throw new Error(`the operation ${operation} of MongoDB's protocol is not supported`)
  const [flags, command] = [message.readUInt32LE(16), sectionsOf(message, decodeExactly)]
  const isHello = /^(hello|ismaster)$/i.test(Object.keys(command)[0])
  if (isHello && flags & EXHAUST_ALLOWED && Number(command.maxAwaitTimeMS) > 0)
    return streamedHello(id, command)
  return { command, answer: (reply) => (flags & MORE_TO_COME ? undefined : answer(id, reply)) }
}

/** Repeats `hello` until the connection closes. If these answers end, the driver regards the server as failed and closes all its connections. */
const streamedHello = (id: number, command: Document): Request => ({
  command,
  answer: (reply) => answer(id, reply, MORE_TO_COME),
  next: ({ topologyVersion }) => streamedHello(0, { ...command, topologyVersion }),
})

/** Returns the command in a message of any client; undefined for other operations, and for a message that cannot be read. */
export function commandIn(message: Buffer): Document | undefined {
  try {
    const operation = message.readInt32LE(12)
    if (operation !== OP_QUERY) return operation === OP_MSG ? sectionsOf(message) : undefined
    const end = message.indexOf(0, 20)
    const collection = message.toString('utf8', message.indexOf('.', 20) + 1, end)
    const given = decode(documentAt(message, end + 9))
    const query = (given.$query ?? given) as Document
    return collection === '$cmd' ? query : { find: collection, filter: query }
  } catch {
    return undefined
  }
}

/** Reads the sections of an OP_MSG: the command, and lists of documents. */
export function sectionsOf(message: Buffer, read = decode): Document {
  const command: Record<string, unknown> = {}
  const end = message.length - (message.readUInt32LE(16) & HAS_CHECKSUM ? 4 : 0)
  for (let offset = 20; offset < end;) {
    const isList = message[offset] === 1
    const section = documentAt(message, offset + 1)
    offset += 1 + section.length
    if (!isList) {
      Object.assign(command, read(section))
      continue
    }
    const nameEnd = section.indexOf(0, 4)
    const list: Document[] = []
    for (let at = nameEnd + 1; at < section.length; at += section.readInt32LE(at))
      list.push(read(documentAt(section, at)))
    command[section.toString('utf8', 4, nameEnd)] = list
  }
  return command
}

const documentAt = (bytes: Buffer, offset: number): Buffer =>
  bytes.subarray(offset, offset + bytes.readInt32LE(offset))

const answer = (to: number, reply: Document, flags = 0): string =>
  headed(OP_MSG, to, Buffer.from([flags, 0, 0, 0, 0]), reply)

function oldAnswer(to: number, reply: Document): string {
  const fields = Buffer.alloc(20)
  fields.writeInt32LE(1, 16)
  return headed(OP_REPLY, to, fields, reply)
}

function headed(operation: number, to: number, fields: Buffer, reply: Document): string {
  const body = encode(reply)
  const head = Buffer.alloc(16)
  head.writeInt32LE(16 + fields.length + body.length, 0)
  head.writeInt32LE(to, 8)
  head.writeInt32LE(operation, 12)
  return head.toString('latin1') + fields.toString('latin1') + body
}
