import { expect, it } from 'vitest'
import { readHttp } from '../../../../src/engine/trace/http-format.js'

const texts = (messages: readonly { readonly text: string; readonly cut?: boolean }[]): string[] =>
  messages.map(({ text, cut }) => (cut ? `${text}…` : text))

it('readHttp parses consecutive messages, and reports a truncated body', () => {
  const asked = 'PUT /orders/7 HTTP/1.1\r\ncontent-length: 4\r\n\r\npaidGET / HTTP/1.1\r\nhost: shop\r\n\r\n'
  expect(texts(readHttp(asked))).toEqual(['PUT /orders/7 paid', 'GET /'])
  expect(texts(readHttp('HTTP/1.1 502 Bad Gateway\r\nContent-Length: 9\r\n\r\nECONN'))).toEqual([
    'HTTP 502 (the body is cut off after 5 of 9 bytes) ECONN',
  ])
})

it('readHttp reports a truncated chunked body, but accepts a HEAD response without a body', () => {
  const head = 'HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n'
  expect(texts(readHttp(`${head}4\r\n10\r\n\r\n`))).toEqual([
    'HTTP 200 (the body is cut off before its last chunk) 10\r\n',
  ])
  expect(texts(readHttp(`${head}2\r\n10\r\n0\r\n\r\n${head}0\r\n\r\n`))).toEqual(['HTTP 200 10', 'HTTP 200 '])
  const bodiless = 'HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\n'
  expect(texts(readHttp(bodiless, false, () => 'HEAD / HTTP/1.1\r\nhost: a\r\n\r\n'))).toEqual(['HTTP 200'])
  expect(texts(readHttp(bodiless, false, () => 'GET / HTTP/1.1\r\nhost: a\r\n\r\n'))).toEqual([
    'HTTP 200 (the body is cut off after 0 of 9 bytes)',
  ])
})

it('readHttp extracts the text of an HTML error page', () => {
  const page =
    '<!DOCTYPE html>\n<html><head><title>Error</title></head><body><pre>Error: no table &quot;a&quot;<br> &nbsp;at f</pre></body></html>'
  expect(texts(readHttp(`HTTP/1.1 500 X\r\ncontent-length: ${page.length}\r\n\r\n${page}`))).toEqual([
    'HTTP 500 Error: no table "a" at f',
  ])
})
