import { join } from 'node:path'
import { expect, test } from 'vitest'
import { withoutPrivate, withReferences } from '../../../src/services/races/trials/private-data.js'
import { Secrets } from '../../../src/services/races/trials/secrets.js'
import { substituteFor, withValues } from '../../../src/services/requests/index.js'
import { folderWith } from '../requests/fake-service.js'

function privateIn(mimeType: string, text: string, response: object = {}): string[] {
  const request = { method: 'POST', url: 'http://localhost/orders', postData: { mimeType, text } }
  const har = { log: { entries: [{ request, response: { status: 201, ...response } }] } }
  return new Secrets()
    .privateIn([join(folderWith({ 'flow.har': har }), 'flow.har')])
    .map(({ value }) => value)
}
const part = (head: string, value: string) =>
  `--x\r\nContent-Disposition: form-data; ${head}\r\n\r\n${value}\r\n--x--`
const named = (value: string) => [{ name: 'recorded-value-1', value, mayVary: true }]

test.each([
  ['application/json', '{"a":[{"b":846}]}'],
  ['application/json', '{"query":"mutation { pay(a: \\"846\\") { id } }"}'],
  ['application/json', '{"a":"https://846@example.com/hooks"}'],
  ['application/x-www-form-urlencoded', 'a=%7B%22b%22%3A846%7D'],
  ['multipart/form-data', part('name="a"', '846')],
  ['multipart/form-data', part('name="a"; filename="a.csv"\r\nContent-Type: text/csv', 'a,b\n1,846')],
  ['text/xml', '<a b="846"></a>'],
  ['text/plain', 'a: 846'],
])('a value is private in %s: %j', (type, text) => expect(privateIn(type, text)).toContain('846'))

test.each([
  [{ content: { text: '<b>846</b>' } }, []],
  [{ content: { text: '<b>18460</b>' } }, ['846']],
  [{ status: 400, content: { text: '846 is wrong' } }, ['846']],
  [{ headers: [{ name: 'set-cookie', value: 'a=846' }] }, ['846']],
])('only a successful answer makes a value public: %j', (response, values) => {
  expect(
    privateIn('application/json', '{"a":846,"b":2,"c":500,"d":"orders","e":"http://localhost"}', response),
  ).toEqual(values)
})

const json = JSON.stringify
test.each([
  'plum "ladder" & é/\\ 5%',
  'ladder\\',
  '"ladder"',
  'ladder@example.com',
  'ladder, "é"\n'.repeat(500),
])('a reference gives the same request again: %#', (value) => {
  const inForm = (a: string) => String(new URLSearchParams({ a }))
  const varied = value.replace(/(?=@)|$/, 'b2')
  for (const text of [
    value,
    json(value),
    json(json(value)),
    inForm(value),
    inForm(json(value)),
    json(varied),
  ]) {
    const hidden = withReferences(text, named(value))
    expect(hidden).not.toContain('ladder')
    expect(withValues(hidden, () => value)).toBe(text)
  }
})

test('results lack what a service has made from a value', () => {
  const value = "O'Neil & Söhne"
  const bytes = Buffer.from(value)
  const forms = [
    "O''Neil & Söhne",
    'O&#39;Neil &amp; Söhne',
    "O'Neil \\u0026 S\\u00F6hne",
    value.toUpperCase(),
    "O'Neil &…",
  ]
  for (const text of [...forms, bytes.toString('hex'), bytes.toString('base64'), bytes.toString('latin1')])
    expect(withoutPrivate(text, named(value))).toMatch(/^recorded-value-1…?$/)
})

test('a number is hidden in rows, but not in statuses and lines', () => {
  const finding = (value: number | string) => ({
    status: 201,
    place: ['shop.js:201'],
    rows: [{ table: 'db/a', row: { state: value, [value]: 1201 } }],
  })
  expect(withoutPrivate(finding(201), named('201'))).toEqual(finding('recorded-value-1'))
})

test('a substitute keeps no letter of another script', () =>
  expect(substituteFor('пароль', 'a')).toMatch(/^[a-z]{6}$/))
