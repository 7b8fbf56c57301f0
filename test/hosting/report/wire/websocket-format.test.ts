import { expect, it } from 'vitest'
import { run, scenario } from 'seedbed'
import { programs } from 'seedbed/node'
import { traceLines } from 'seedbed/report'
import { readHttpOrWebSocket } from '../../../../src/hosting/report/wire/websocket-format.js'

const UPGRADE = 'GET / HTTP/1.1\r\nUpgrade: websocket\r\n\r\n'
const texts = (bytes: string): string[] =>
  readHttpOrWebSocket(bytes, true, () => bytes).map(({ text, cut }) => (cut ? `${text}…` : text))

it('the trace decodes the WebSocket frames that the ws package sends', async () => {
  const file = '../../node/programs/talks-websocket.mjs'
  const servers = programs({ server: file, client: { file, env: { URL: 'ws://server:3000' } } })
  const { trace } = await run(scenario({ name: 'ws', servers, duration: 900, checks: [] }), {
    seed: 0,
    trace: true,
  })
  const lines = traceLines(trace, { width: 100_000 }).join('\n')
  const received = (node: string): string[] =>
    [...lines.matchAll(new RegExp(`${node} +← \\w+ +(.*)`, 'g'))].flatMap(([, text]) =>
      text.split('; ').flatMap((one) => /^WebSocket (.*)/.exec(one)?.[1].slice(0, 30) ?? []),
    )
  expect(received('server')).toEqual([
    'text {"say":"grüß"}',
    'binary 3 bytes',
    'ping there?',
    'text one, two',
    `text ${'x'.repeat(25)}`,
    `text ${'y'.repeat(25)}`,
    expect.stringMatching(/^text, compressed to \d+ bytes$/),
    'close 4001 done',
  ])
  expect(received('client')).toEqual(['text welcome', 'pong there?', 'close 4001 done'])
})

it('readHttpOrWebSocket marks an incomplete WebSocket message as truncated', () => {
  expect(texts(`${UPGRADE}\x81\x05hel`)).toEqual(['GET /', 'WebSocket text hel…'])
  expect(texts(`${UPGRADE}\x01\x02he`)).toEqual(['GET /', 'WebSocket text he…'])
  expect(texts(`${UPGRADE}\x81`)).toEqual(['GET /', 'WebSocket text…'])
})

it('readHttpOrWebSocket continues to parse HTTP after a rejected upgrade', () => {
  expect(texts(`${UPGRADE}GET /poll HTTP/1.1\r\nhost: a\r\n\r\n`)).toEqual(['GET /', 'GET /poll'])
})
