import { afterEach, describe, expect, it, vi } from 'vitest'
import { sourcesOf } from '../../../src/services/requests/index.js'
import { User } from '../../../src/services/requests/user.js'
import { type Call, FakeService, folderWith, missed, siteOf } from './fake-service.js'

const read = (files: Record<string, unknown>) => sourcesOf({}, siteOf(folderWith(files)))
const api = (paths: object) => ({ openapi: '3.0.0', paths })

describe('no route is lost while documents are read', () => {
  it.each([
    ['@b = http://localhost/api/', '{{b}}notes', '{{b}}bookings', '/notes', '/bookings'],
    ['', '{{b}}api/notes', '{{b}}api/bookings', '/api/notes', '/api/bookings'],
    ['@b = http://h/api\n@n = {{b}}/notes\n@k = {{b}}/bookings', '{{n}}', '{{k}}?a=1', '/notes', '/bookings'],
    ['@b = http://h/api\n@n = /notes\n@k = /bookings', '{{b}}{{n}}', '{{b}}{{k}}', '/notes', '/bookings'],
    [
      '@s = http\n@h = localhost',
      '{{s}}://{{h}}/api/notes',
      '{{s}}://{{h}}/api/bookings',
      '/api/notes',
      '/api/bookings',
    ],
    [
      '@n = http://h/api/notes\n@k = http://h/api/bookings',
      '{{n}}/x',
      '{{k}}/x',
      '/api/notes/x',
      '/api/bookings/x',
    ],
  ])('%j, %s', async (variables, first, second, ...paths) => {
    const files = { 'a.http': `${variables}\nPOST ${first}\n###\nPOST ${second}` }
    expect((await read(files))[0].routes).toEqual(paths.map((path) => `POST ${path}`))
    const service = new FakeService({ 'POST /api/(notes|bookings)(/x)?': () => [200] })
    expect(await missed(files, service)).toEqual([])
  })

  it('tells one path at two hosts apart', async () => {
    const [{ routes }] = await read({ 'a.http': 'POST http://a:1/items\n###\nPOST http://b:2/items' })
    expect(routes).toEqual(['POST a:1/items', 'POST b:2/items'])
  })

  it('finds the path in a host of Postman', async () => {
    const item = ['notes', 'bookings'].map((name) => ({
      request: { method: 'POST', url: { host: [`{{b}}${name}`] } },
    }))
    const info = { schema: 'https://schema.getpostman.com/json/collection/v2.1.0/collection.json' }
    const [{ routes }] = await read({
      'c.json': { info, item, variable: [{ key: 'b', value: 'http://h/api/' }] },
    })
    expect(routes).toEqual(['POST /notes', 'POST /bookings'])
  })

  it('lists the routes that are not sent, and the documents that cannot be read', async () => {
    const sources = await read({
      'a.json': api({
        '/a': { POST: {} },
        '/b': { post: {} },
        '/c': { $ref: '#/none' },
        '/seed': { post: {} },
      }),
      'b.json': api({ '/a': { post: {} }, '/b': { post: {} }, '/d': { put: {} } }),
      'c.http': 'GET /a\n###\ncurl -X PUT http://h/e\n###\ncurl http://h/f',
      'd.http': 'POST /g\nno header',
      'e.http': '# nothing',
    })
    expect(sources[0].routes).toEqual(['POST /a', 'POST /b'])
    expect(sources.flatMap(({ unsent }) => [...unsent!.keys()])).toEqual([
      '* /c',
      'POST /seed',
      'PUT /d',
      'curl -X PUT http://h/e',
    ])
    expect(sources[0].unread).toEqual([expect.stringContaining('d.http')])
  })
})

describe('a cookie', () => {
  afterEach(() => void vi.useRealTimers())

  it.each([
    ['Expires=Mon, 01 Jan 2029 00:00:00 GMT', false, false],
    ['Expires=Tue, 01 Jan 2030 00:00:30 GMT', true, false],
    ['Expires=never; Path=/1970', true, true],
    ['Max-Age=-1', false, false],
    ['Max-Age=030', true, false],
    ['Max-Age=90; Expires=Thu, 01 Jan 1970 00:00:00 GMT', true, true],
  ])('with %s is kept: %s, and after a minute: %s', (attributes, ...kept) => {
    vi.useFakeTimers({ now: Date.UTC(2030, 0, 1) })
    const user = new User('ann')
    user.receive(
      { status: 200, text: '', headers: { 'set-cookie': ['sid=old', `sid=s%3A1; ${attributes}`] } },
      false,
    )
    const first = user.cookies.get('sid')
    vi.advanceTimersByTime(60_000)
    expect([first, user.cookies.get('sid')]).toEqual(kept.map((isKept) => (isKept ? 's%3A1' : undefined)))
  })
})

describe('a login that only a written request can make', () => {
  const post = { post: { responses: {} } }
  const files = {
    'openapi.json': { openapi: '3.0.0', paths: { '/notes': post, '/tags': post } },
    'enter.http':
      'POST /login\nContent-Type: application/json\n\n{ "email": "ann@example.com", "password": "open sesame" }',
  }
  const service = (isGuarded: boolean): FakeService => {
    const write = ({ headers }: Call): [number] => [!isGuarded || headers.cookie === 'sid=7' ? 201 : 401]
    return new FakeService({
      'POST /login': ({ body }) =>
        body.password === 'open sesame' ? [200, {}, { 'set-cookie': ['sid=7'] }] : [401],
      'POST /notes': write,
      'POST /tags': write,
    })
  }

  it('also opens the routes of a document that comes before it', async () => {
    expect(await missed(files, service(true))).toEqual([])
  })

  it('does not make seedbed send a document twice that needs no login', async () => {
    const open = service(false)
    await missed(files, open)
    expect(open.good('POST /notes')).toHaveLength(1)
  })
})
