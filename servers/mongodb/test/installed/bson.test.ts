import {
  Binary,
  BSONRegExp,
  Code,
  Decimal128,
  Double,
  Long,
  MaxKey,
  ObjectId,
  serialize,
  Timestamp,
} from 'bson'
import { expect, it } from 'vitest'
import { decode, encode } from '../../installed/bson.js'
import { Messages, request } from '../../installed/wire.js'

it('encodes a document to the bytes from which it was decoded', () => {
  const order = new Map<string, unknown>([
    ['b', 1],
    ['7', 2],
    ['__proto__', { $ref: 'a', $id: 1 }],
  ])
  const numbers = [1, new Double(1), -0, 0.5, Number.NaN, Long.MIN_VALUE, new Decimal128('0.10')]
  const others = [
    new Binary(Buffer.alloc(3000), 5),
    new BSONRegExp('a', 'x'),
    new Code('f', { a: 1 }),
    new MaxKey(),
  ]
  const times = [new Date(-1), new Timestamp(5n), ObjectId.createFromTime(1)]
  const bytes = Buffer.from(
    serialize({ order, numbers, others, times, ü: ['\0é😀', '', null, true, [], {}] }),
  )
  expect(encode(decode(bytes))).toEqual(bytes)
})

it('reads messages that arrive in pieces', () => {
  const commands = [{ insert: 'a', documents: [{ n: 1 }, { n: 2n }] }, { ping: 1 }]
  const messages = new Messages()
  const found = [...Buffer.concat(commands.map(request))].flatMap((byte) => messages.add(Buffer.of(byte)))
  expect(found.map(({ body }) => body)).toEqual(commands)
})

it('rejects data that is not a message', () => {
  expect(() => new Messages().add(Buffer.from('GET / HTTP/1.1\r\n'))).toThrow(RangeError)
  const bytes = request({ ping: 'a' })
  bytes.writeInt32LE(-20, bytes.indexOf('ping') + 5)
  expect(() => new Messages().add(bytes)).toThrow(RangeError)
})
