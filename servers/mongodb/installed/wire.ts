import { type Frame, Framer, readFrame, requestFrame, responseFrame } from '../frames.js'
import { decode, encode, type Fields, isFields } from './bson.js'

/** A request or a reply, with its exact values. */
export type Message = Frame<Fields>

/** Reads the messages of a connection. */
export class Messages {
  private readonly framer = new Framer()

  /**
   * Returns the messages that are complete with this data.
   *
   * @throws RangeError when the data is not a message
   */
  add(data: Buffer): Message[] {
    return this.framer.add(data).map(read)
  }
}

function read(bytes: Buffer): Message {
  const message = readFrame(bytes, (document) => decode(document, 0))
  const { body, namespace } = message
  if (namespace === undefined) return message
  return {
    ...message,
    body: { ...(isFields(body.$query) ? body.$query : body), $db: namespace.split('.')[0] },
  }
}

/** Returns the message for a command. The documents of an insert travel beside it, because together they may exceed the size of a document. */
export function request(command: Fields): Buffer {
  const { documents } = command
  if (!Array.isArray(documents) || !documents.every(isFields)) return requestFrame(encode(command))
  const list = Buffer.concat([Buffer.from('\x01\0\0\0\0documents\0'), ...documents.map(encode)])
  list.writeInt32LE(list.length - 1, 1)
  return requestFrame(encode({ ...command, documents: undefined }), list)
}

/** @param hasMore - whether further answers follow without a request */
export const response = (to: Message, reply: Fields, hasMore: boolean): Buffer =>
  responseFrame(to, encode(reply), hasMore)
