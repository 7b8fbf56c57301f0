import { expect, it } from 'vitest'
import { formatStartLine, extractBodyText } from '../../../src/engine/trace/http-format.js'

const head = (first: string, ...fields: string[]): string => [first, ...fields, '', ''].join('\r\n')

it.each([
  [head('PUT /orders/7 HTTP/1.1', 'host: shop'), 'PUT /orders/7', undefined],
  [`${head('HTTP/1.1 200 OK', 'Content-Length: 4')}paid`, 'HTTP 200', 'paid'],
  [
    `${head('HTTP/1.1 201 Created', 'Transfer-Encoding: chunked')}4\r\npaid\r\n1\r\n!\r\n0\r\n\r\n`,
    'HTTP 201',
    'paid!',
  ],
  ['incr visitors\n', undefined, 'incr visitors\n'],
  ['gr\u00c3\u00bcn', undefined, 'grün'],
  ['cut in the middle of a letter: \u00c3', undefined, 'cut in the middle of a letter: \u00c3'],
  ['\x1f\x8b\x08\x00', undefined, '4 bytes'],
])('the bytes %j are displayed with the HTTP start line %s and the body %s', (bytes, name, content) => {
  expect([formatStartLine(bytes), extractBodyText(bytes)]).toEqual([name, content])
})
