import { once } from 'node:events'
import http2 from 'node:http2'
import { Duplex } from 'node:stream'
import { describe, expect, it } from 'vitest'
import {
  bytesOf,
  END_HEADERS,
  type Frame,
  frame,
  FrameReader,
  PREFACE,
} from '../../../src/hosting/http2/frames.js'
import { headerBlock } from '../../../src/hosting/http2/hpack.js'
import { Http2Calls } from '../../../src/hosting/http2/calls.js'
import { readHttp } from '../../../src/engine/trace/http-format.js'
import { readHttp2 } from '../../../src/hosting/http2/describe.js'
import { routeOf } from '../../../src/hosting/runs/smoke/traffic.js'
import { joined } from '../../../src/hosting/report/wire/decoding.js'
import { protobufText } from '../../../src/hosting/http2/protobuf.js'

const GRPC = { 'content-type': 'application/grpc' }
const headers = (stream: number, all: Record<string, string>): string =>
  frame('HEADERS', END_HEADERS, stream, headerBlock(Object.entries(all)))
const message = (bytes: string): string => `\0${bytesOf(bytes.length)}${bytes}`
const described = (bytes: string, fromClient: boolean): string =>
  joined(readHttp2(bytes, fromClient).flatMap(({ text }) => text || []))

const asked = [
  PREFACE + frame('SETTINGS', 0, 0),
  headers(1, { ':method': 'POST', ':path': '/bank.v1.Ledger/Book', 'grpc-timeout': '2S', ...GRPC }),
  frame('DATA', 0, 1, message('\n\x03ann\x10\x05').slice(0, 7)),
  frame('DATA', 1, 1, message('\n\x03ann\x10\x05').slice(7)),
  headers(3, { ':method': 'GET', ':path': '/orders/7' }),
  headers(5, { ':method': 'GET', ':path': '/slow' }),
  frame('RST_STREAM', 0, 5, bytesOf(8)),
].join('')

const answered = [
  headers(3, { ':status': '404' }),
  frame('DATA', 1, 3, 'no such order'),
  headers(1, { ':status': '200', ...GRPC }),
  headers(1, { 'grpc-status': '14', 'grpc-message': 'caf%C3%A9%20closed' }),
  frame('GOAWAY', 0, 0, `${bytesOf(5)}${bytesOf(11)}too_many_pings`),
].join('')

describe('HTTP/2 in reports', () => {
  it('shows requests with their messages', () => {
    expect(described(asked, true)).toBe(
      'gRPC /bank.v1.Ledger/Book #1 within 2000 ms {1: "ann", 2: 5}; GET /orders/7 #3; GET /slow #5 cancelled',
    )
  })

  it('shows statuses and GOAWAY', () => {
    expect(described(answered, false)).toBe(
      'HTTP 404 #3 no such order; #1 grpc-status 14 UNAVAILABLE: café closed; GOAWAY ENHANCE_YOUR_CALM after #5 too_many_pings',
    )
  })

  it('says why a client of HTTP/1 gets no answer', () => {
    expect(readHttp(frame('SETTINGS', 0, 0))).toMatchObject([{ text: 'the server speaks only HTTP/2' }])
  })

  it('says where the bytes are invalid', () => {
    expect(described(frame('PING', 0, 0, 'short'), false)).toBe(
      'invalid HTTP/2: a frame has the invalid length 5',
    )
  })

  it.each([
    ['\x08\x96\x01\x12\x02\x08\x01', '{1: 150, 2: {1: 1}}'],
    [`\x08${'\xff'.repeat(9)}\x01\x15\0\0\xc0\x3f`, '{1: -1, 2: 1.5}'],
    ['\x12\x05ab', undefined],
    ['{"json":true}', undefined],
  ])('shows the message %j as %s', (bytes, text) => {
    expect(protobufText(bytes)).toBe(text)
  })

  it('counts answers, also when they arrive byte by byte and in another order', () => {
    const ended: string[] = []
    const calls = new Http2Calls({
      routeOf,
      asked() {},
      served() {},
      ended: (...given) => void ended.push(given.join(' ')),
    })
    for (const byte of asked) calls.read(true, byte)
    for (const byte of answered) calls.read(false, byte)
    expect(ended).toEqual(['GET /slow none', 'GET /orders/:id 404', 'gRPC /bank.v1.Ledger/Book 503'])
  })

  it("reads the compressed and padded headers of Node's own client", async () => {
    const reader = new FrameReader(true)
    const frames: Frame[] = []
    const socket = new Duplex({
      read() {},
      write(chunk: Buffer, _encoding, done) {
        reader.add(chunk.toString('latin1'))
        for (let next; (next = reader.next()) !== undefined;) if (next.type === 'HEADERS') frames.push(next)
        if (frames.length === 3) this.emit('complete')
        done()
      },
    })
    const paddingStrategy = http2.constants.PADDING_STRATEGY_MAX
    const session = http2.connect('http://shop', { createConnection: () => socket, paddingStrategy })
    // With many short codes, Huffman coding pays although the value has every byte.
    const bytes = Array.from({ length: 223 }, (_, i) => String.fromCharCode(33 + i))
      .join('')
      .replace('\x7f', '')
    const own = { 'user-agent': 'test', 'www-authenticate': 'no', all: bytes + 'a'.repeat(1500) }
    const sent = [own, own, { ...own, long: 'b'.repeat(30_000) }]
    for (const one of sent) session.request(one)
    await once(socket, 'complete')
    session.destroy()
    const pseudo = { ':method': 'GET', ':authority': 'shop:80', ':scheme': 'http', ':path': '/' }
    expect(
      frames.map(({ fields }) => Object.fromEntries(fields.map(([name, value]) => [name, value]))),
    ).toEqual(sent.map((one) => ({ ...pseudo, ...one })))
  })
})
