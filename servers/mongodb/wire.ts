import { type Frame, Framer, readFrame, responseFrame } from './frames.js'
import { decode, decodeExactly, type Document, encode } from './values.js'

/** A command, and how to answer it. */
export interface Request {
  readonly command: Document
  /** Returns the bytes of an answer; undefined if the client does not want one. */
  answer(reply: Document): string | undefined
  /** Returns the request that the server continues with by itself after this reply, if there is one. */
  next?(reply: Document): Request
}

/** Reads the requests of a connection. */
export class Messages {
  private readonly framer = new Framer()

  /**
   * Returns the requests that are complete with this data.
   *
   * @throws RangeError when the data is not a message
   */
  add(data: string): readonly Request[] {
    return this.framer.add(Buffer.from(data, 'latin1')).map(read)
  }
}

function read(message: Buffer): Request {
  const frame = readFrame(message, decodeExactly)
  const command = frame.namespace === undefined ? frame.body : { ...frame.body, $db: 'admin' }
  const isHello = /^(hello|ismaster)$/i.test(Object.keys(command)[0])
  if (isHello && frame.acceptsSeveral && Number(command.maxAwaitTimeMS) > 0)
    return streamedHello(frame, command)
  return { command, answer: (reply) => (frame.wantsAnswer ? answer(frame, reply, false) : undefined) }
}

/** Repeats `hello` until the connection closes. If these answers end, the driver regards the server as failed and closes all its connections. */
const streamedHello = (frame: Frame<Document>, command: Document): Request => ({
  command,
  answer: (reply) => answer(frame, reply, true),
  next: ({ topologyVersion }) => streamedHello({ ...frame, id: 0 }, { ...command, topologyVersion }),
})

/** Returns the command in a message of any client; undefined for other operations, and for a message that cannot be read. */
export function commandIn(message: Buffer): Document | undefined {
  try {
    const { body, namespace } = readFrame(message, decode)
    if (namespace === undefined) return body
    const collection = namespace.slice(namespace.indexOf('.') + 1)
    const query = (body.$query ?? body) as Document
    return collection === '$cmd' ? query : { find: collection, filter: query }
  } catch {
    return undefined
  }
}

const answer = (to: Frame<Document>, reply: Document, hasMore: boolean): string =>
  responseFrame(to, Buffer.from(encode(reply), 'latin1'), hasMore).toString('latin1')
