import { expect, it, onTestFinished, vi } from 'vitest'
import { sentFor } from './probes.js'

it.each([
  ['$datetime iso8601 1 d', '2030-02-01T10:00:00.000Z'],
  ['$datetime rfc1123 -2 h', 'Thu, 31 Jan 2030 08:00:00 GMT'],
  ["$localDatetime 'DD-MM-YYYY' 1 M", '28-02-2030'],
  ['$timestamp -30 s', '1896083970'],
  ['$isoTimestamp', '2030-01-31T10:00:00.000Z'],
])('gives {{%s}} its offset and format', async (name, text) => {
  vi.useFakeTimers({ now: Date.parse('2030-01-31T10:00:00Z'), toFake: ['Date'] })
  onTestFinished(() => void vi.useRealTimers())
  const files = { 'a.http': `POST /a\nContent-Type: text/plain\n\n{{${name}}}` }
  expect(await sentFor(files, { 'POST /a': () => [200] })).toBe(`POST /a ${text} 200`)
})

it('takes the constants of scripts, also from folders and earlier requests, but not from comments', async () => {
  const script = (listen: string, ...exec: string[]) => ({ listen, script: { exec } })
  const post = (path: string) => ({ method: 'POST', url: `http://localhost/${path}?v={{kind}}-{{size}}` })
  const collection = {
    info: { schema: 'https://schema.getpostman.com/json/collection/v2.1.0/collection.json' },
    variable: [{ key: 'size', value: '1' }],
    event: [script('prerequest', 'pm.variables.set("kind", "gold")', '// pm.variables.set("kind", "lead")')],
    item: [
      { request: post('a'), event: [script('test', "pm.environment.set('size', 7)")] },
      { request: post('b') },
    ],
  }
  const sent = await sentFor({ 'shop.postman_collection.json': collection }, { 'POST /*': () => [200] })
  expect(sent).toBe('POST /a?v=gold-1 200\nPOST /b?v=gold-7 200')
})
