import fc from 'fast-check'
import { pack } from 'msgpackr'
import { describe, expect, it } from 'vitest'
import { formatPlain } from '../../../../src/tools/report/values.js'
import { readFrames } from '../../../../src/hosting/report/wire/frames.js'
import { MessagePack } from '../../../../src/hosting/report/wire/message-pack.js'

const word = (n: number) => String.fromCharCode(n >> 8, n & 255)
const frames: Record<string, (body: string) => string> = {
  'no header': (body) => body,
  'a length of two bytes': (body) => word(body.length) + body,
  'a length of four bytes and a type': (body) => `\0\0${word(body.length)}\x03${body}`,
  'a little-endian length': (body) =>
    `${String.fromCharCode(body.length & 255, body.length >> 8)}\0\0${body}`,
  'a netstring': (body) => `${body.length}:${body},`,
  'a line end': (body) => `${body}\r\n`,
}
// Some lengths are bytes with which values begin.
const messages = Array.from({ length: 260 }, (_, n) => ({ type: 'vöte "}', term: n, log: ['x'.repeat(n)] }))

describe.each([
  ['JSON', (value: unknown) => Buffer.from(JSON.stringify(value))],
  ['MessagePack', pack],
])('readFrames with %s messages', (_, encode) => {
  it.each(Object.entries(frames))('decodes a stream framed with %s', (__, frame) => {
    const bytes = messages.map((message) => frame(encode(message).toString('latin1'))).join('')
    expect(readFrames(bytes)?.map(({ text }) => text)).toEqual(
      messages.map((message) => formatPlain(message)),
    )
  })
})

it('the MessagePack decoder reads the values that an independent library encoded', () => {
  const scalar = fc.oneof(
    fc.integer(),
    fc.double({ noNaN: true }).map((n) => n + 0),
    fc.string({ maxLength: 300, size: 'max' }),
    fc.constantFrom(null, true, false),
  )
  const same = fc.property(fc.array(fc.record({ a: scalar, b: fc.array(scalar) })), (value) => {
    expect(new MessagePack(pack(value).toString('latin1'), 0).read()).toEqual(value)
  })
  fc.assert(same, { seed: 1, numRuns: 50 })
})

it('readFrames does not mistake random bytes or plain text for messages', () => {
  const all = fc.sample(fc.uint8Array({ minLength: 8, maxLength: 120, size: 'max' }), {
    seed: 1,
    numRuns: 300,
  })
  expect(all.flatMap((bytes) => readFrames(Buffer.from(bytes).toString('latin1')) ?? [])).toEqual([])
  expect(readFrames('[1] this line of a log is no message\n')).toBeUndefined()
})

it('readFrames formats each frame separately, with its kind or type field first', () => {
  const sender = { id: 'x'.repeat(2_000) }
  const bytes = [
    { sender, kind: 'heartbeat' },
    { sender, body: { count: 2, type: 'takeover' } },
  ].map((message) => frames['a length of two bytes'](JSON.stringify(message)))
  expect(readFrames(bytes.join(''))?.map(({ text }) => text)).toEqual([
    expect.stringMatching(/^\{kind: heartbeat, sender: /),
    expect.stringMatching(/^\{body: \{type: takeover, count: 2\}, sender: /),
  ])
})
