import { describe, expect, it, vi } from 'vitest'
import { stringify } from 'yaml'
import { type Call, FakeService, missed, type Reply, shop } from './fake-service.js'

const text = { type: 'string' }
const taking = (properties: object, type = 'application/json'): object => ({
  requestBody: { content: { [type]: { schema: { properties, required: Object.keys(properties) } } } },
})
const api = (paths: object, more: object = {}): object => ({ openapi: '3.0.3', paths, ...more })

// The order is the worst one, and the host and the prefix are wrong.
const SHOP = api(
  {
    '/auth/logout': { post: {} },
    '/products/{id}': { delete: {}, get: {} },
    '/orders/{orderId}/cancel': { post: {} },
    '/orders': { post: {} },
    '/cart/items': { post: taking({ productId: { type: 'integer' }, quantity: { type: 'integer' } }) },
    '/products': { post: taking({ name: { example: 'Tea' }, categoryId: { type: 'integer', example: 1 } }) },
    '/categories': { get: {} },
    '/users/{id}/follow': { post: {} },
    '/reports': { post: {} },
    '/auth/reset-password': { post: taking({ code: text, password: text }) },
    '/auth/forgot-password': { post: taking({ email: text }) },
    '/auth/refresh': { post: taking({ refreshToken: text }) },
    '/auth/login': { post: taking({ email: text, password: text }) },
    '/auth/confirm': { post: taking({ token: text }) },
    '/auth/register': { post: taking({ email: { example: 'ann@example.com' }, password: text }) },
  },
  { servers: [{ url: 'https://shop.example.com' }] },
)

describe('a shop with an OpenAPI document', () => {
  it('reaches all routes but that of the administrator, with few requests', async () => {
    const service = shop()
    expect(await missed({ 'docs/api.json': SHOP }, service)).toEqual(['POST /reports'])
    expect(service.log.length).toBeLessThan(3 * 16)
  })

  it('logs in with the given account, and signs up others', async () => {
    const service = shop()
    const values = { email: 'root@shop.test', password: 'seeded' }
    expect(await missed({ 'api.json': SHOP }, service, { values, url: 'http://api:3000/v1/' })).toEqual([])
    expect(service.good('POST /reports')[0].user).toBe('given user')
    expect(service.data.users).toHaveLength(3)
  })

  it('undoes what spoils, and offers variants from the other user and with other values', async () => {
    const service = shop()
    await missed({ 'api.json': SHOP }, service)
    for (const route of ['POST /auth/logout', 'DELETE /products/{id}', 'POST /orders/{orderId}/cancel'])
      expect(service.good(route)[0].isUndone).toBe(true)
    const [{ user, body, isUndone, variants }] = service.good('POST /products')
    expect([user, isUndone, JSON.parse(body!)]).toEqual(['user 1', false, { name: 'Tea', categoryId: 77 }])
    expect(variants).toMatchObject([
      { user: 'user 2', body, headers: { authorization: 'Token t3' } },
      { user: 'user 1', body: expect.stringMatching(/"Tea\w+"/) },
    ])
  })

  it('sends the same requests for a file in any usual form', async () => {
    vi.useFakeTimers({ toFake: ['Date'] })
    const yaml = stringify(SHOP)
    const windows = `\uFEFF${yaml.replaceAll('\n', '\r\n')}`
    const logs = []
    for (const files of [
      { 'api.json': SHOP },
      { 'api.yml': yaml },
      { 'api.yml': windows },
      { 'api.yml': Buffer.from(windows, 'utf16le') },
      { 'api.json': Buffer.from(`\uFEFF${JSON.stringify(SHOP)}`, 'utf16le').swap16() },
    ]) {
      const service = shop()
      await missed(files, service)
      logs.push(service.log)
    }
    vi.useRealTimers()
    for (const log of logs) expect(log).toEqual(logs[0])
  })
})

/** Returns the body that is sent for an operation. */
async function bodyFor(document: object, more: Record<string, unknown> = {}): Promise<any> {
  const service = new FakeService({ 'POST /things': () => [201] })
  await missed({ 'api.json': document, ...more }, service, { url: 'http://api:3000' })
  const [{ body, headers }] = service.log
  return headers['content-type'].includes('json') ? JSON.parse(body!) : body
}

describe('values', () => {
  it('honour the keywords of a schema', async () => {
    const properties = {
      key: { type: 'string', format: 'uuid' },
      plate: { type: 'string', pattern: '^[A-Z]{2}-\\d{3}$' },
      long: { type: 'string', minLength: 30 },
      short: { type: ['null', 'string'], maxLength: 3 },
      size: { enum: ['S', 'M'] },
      kind: { const: 'box' },
      weight: { type: 'number', exclusiveMinimum: 7, multipleOf: 5 },
      made: { type: 'string', readOnly: true },
      day: { type: 'string', format: 'date' },
      both: { allOf: [{ properties: { a: { example: 1 } } }, { properties: { b: { examples: [2] } } }] },
      either: { oneOf: [{ type: 'null' }, { type: 'boolean' }] },
      tags: { type: 'array', minItems: 2, items: text },
      password: text,
      confirmPassword: { example: 'other' },
    }
    const body = await bodyFor(api({ '/things': { post: taking(properties) } }))
    expect(body).toEqual({
      key: expect.stringMatching(/^[\da-f-]{36}$/),
      plate: expect.stringMatching(/^[A-Z]{2}-\d{3}$/),
      long: expect.stringMatching(/^.{30}$/),
      short: expect.stringMatching(/^.{3}$/),
      size: 'S',
      kind: 'box',
      weight: 10,
      day: expect.stringMatching(/^\d{4}-\d\d-\d\d$/),
      both: { a: 1, b: 2 },
      either: true,
      tags: [expect.any(String), expect.any(String)],
      password: body.password,
      confirmPassword: body.password,
    })
  })

  it('end for a recursive schema in another file', async () => {
    const self = { $ref: '#/Tree' }
    const Tree = {
      allOf: [self],
      required: ['label'],
      properties: { label: { example: 'x' }, left: self, all: { items: self } },
    }
    const document = api({ '/things': { post: taking({ tree: { $ref: 'parts/tree.yml#/Tree' } }) } })
    const body = await bodyFor(document, { 'parts/tree.yml': stringify({ Tree }) })
    expect(body.tree.label).toBe('x')
    expect(JSON.stringify(body).length).toBeLessThan(200)
  })

  it('come from the parameters of version 2, with an image for a file', async () => {
    const things = (...parameters: object[]): object => ({
      swagger: '2.0',
      paths: { '/things': { post: { parameters } } },
    })
    const title = { in: 'formData', name: 'title', type: 'string', default: 'é &' }
    expect(await bodyFor(things({ in: 'body', name: 'b', schema: { example: { a: 1 } } }))).toEqual({ a: 1 })
    expect(await bodyFor(things(title))).toBe('title=%C3%A9%20%26')
    const body = Buffer.from(
      await bodyFor(things(title, { in: 'formData', name: 'photo', type: 'file' })),
      'latin1',
    )
    const type = { 'content-type': 'multipart/form-data; boundary=seedbed-boundary' }
    const form = await new Response(body, { headers: type }).formData()
    expect(form.get('title')).toBe('é &')
    expect(Buffer.from(await (form.get('photo') as Blob).arrayBuffer()).toString('hex', 0, 4)).toBe(
      '89504e47',
    )
  })
})

describe('a refused request', () => {
  it.each<[string, unknown]>([
    [
      'Joi',
      { message: '"extra" is not allowed, "size" must be one of [big, small], "count" must be a number' },
    ],
    [
      'class-validator',
      {
        message: [
          'property extra should not exist',
          'size must be one of the following values: big, small',
          'count must be an integer number',
        ],
      },
    ],
    [
      'a map of fields',
      {
        errors: {
          extra: ['is not allowed'],
          size: 'must be one of: big, small',
          count: ['must be a number'],
        },
      },
    ],
    [
      'zod',
      {
        issues: [
          { path: [], message: "Unrecognized key(s) in object: 'extra'" },
          { path: ['size'], message: 'Invalid', options: ['big'] },
          { path: ['count'], message: 'Required', expected: 'number' },
        ],
      },
    ],
  ])('is corrected from the errors of %s', async (_, errors) => {
    const check = ({ body }: any): Reply =>
      JSON.stringify(body) === '{"size":"big","count":1}' ? [201] : [400, errors]
    const document = api({ '/things': { post: taking({ size: text, extra: text }) } })
    expect(await missed({ 'api.json': document }, new FakeService({ 'POST /things': check }))).toEqual([])
  })

  it('gets an id from a seeded row', async () => {
    const tables = { 'db/public.cinema_shows': [{ id: 41 }] }
    const service = new FakeService(
      { 'POST /shows/*/bookings': (_, id) => [id === '41' ? 201 : 404] },
      { tables },
    )
    expect(await missed({ 'api.json': api({ '/shows/{id}/bookings': { post: {} } }) }, service)).toEqual([])
  })
})

it('keeps a session cookie and a CSRF token for each user', async () => {
  const service = new FakeService(
    {
      'GET /csrf': ({ data }) => [
        200,
        { csrfToken: `c${++data.n}` },
        { 'set-cookie': [`_csrf=${data.n}; Path=/`] },
      ],
      'POST /signup': ({ headers }) => [
        201,
        {},
        { 'set-cookie': [`sid=s${headers['x-csrf-token']}; HttpOnly`] },
      ],
      'POST /notes': ({ headers }) => [
        /^_csrf=(\d); sid=sc\1 c\1$/.test(`${headers.cookie} ${headers['x-csrf-token']}`) ? 201 : 403,
      ],
    },
    { n: 0 },
  )
  const paths = {
    '/notes': { post: {} },
    '/signup': { post: taking({ email: text, password: text }) },
    '/csrf': { get: {} },
  }
  expect(await missed({ 'api.json': api(paths) }, service)).toEqual([])
  expect(service.good('POST /notes')[0].variants![0].headers.cookie).toBe('_csrf=2; sid=sc2')
})

it('sends a number of requests that is linear in the number of routes', async () => {
  const paths = Object.fromEntries(
    Array.from({ length: 100 }, (_, i) => [
      [`/kind${i}/{id}`, { get: {}, delete: {} }] as const,
      [`/kind${i}`, { post: taking({ name: text }) }] as const,
    ]).flat(),
  )
  const own = (_: unknown, kind: string, id: string): Reply => [id === `of-${kind}` ? 200 : 404]
  const service = new FakeService({
    'POST /*': (_, kind) => [201, { id: `of-${kind}` }],
    'GET /*/*': own,
    'DELETE /*/*': own,
  })
  expect(await missed({ 'api.json': api(paths) }, service, { url: 'http://api:3000' })).toEqual([])
  expect(service.log).toHaveLength(300)
})

it('offers the last piece, and creates another for the next route that needs one', async () => {
  const take = ({ body, data }: Call): Reply =>
    data.stock[body.productId] >= body.quantity
      ? [201, void data.stock[body.productId]--]
      : [400, { error: 'Out of stock' }]
  const service = new FakeService(
    {
      'POST /products': ({ body, data }) => [201, { outcome: { id: data.stock.push(body.stock) - 1 } }],
      'POST /reservations': take,
      'POST /orders': take,
    },
    { stock: [] },
  )
  const demand = { post: taking({ productId: { type: 'integer' }, quantity: { example: 3 } }) }
  const paths = {
    '/orders': demand,
    '/reservations': demand,
    '/products': { post: taking({ stock: { example: 50 } }) },
  }
  expect(await missed({ 'api.json': api(paths) }, service)).toEqual([])
  expect(service.data.stock).toEqual([0, 0])
})

it('opens two accounts for a transfer', async () => {
  const service = new FakeService(
    {
      'POST /accounts': ({ data }) => [201, { id: ++data.n }],
      'POST /transfers': ({ body }) => [
        [body.fromAccountId, body.toAccountId].sort().join() === '1,2' ? 201 : 400,
      ],
    },
    { n: 0 },
  )
  const paths = {
    '/transfers': { post: taking({ fromAccountId: text, toAccountId: text }) },
    '/accounts': { post: {} },
  }
  expect(await missed({ 'api.json': api(paths) }, service)).toEqual([])
})

it('logs in although the document names no fields, and lets the other user bid', async () => {
  const service = new FakeService({
    'POST /register': ({ body }) => [body.email && body.password ? 201 : 400],
    'POST /login': ({ body }) => [200, { token: body.email }],
    'POST /lots': ({ headers, data }) => [201, { id: 5, owner: (data.owner = headers.authorization) }],
    'POST /lots/5/bids': ({ headers, data }) =>
      headers.authorization === data.owner ? [400, 'This is your own lot'] : [201],
    'DELETE /reset-db': () => [200],
  })
  const paths = Object.fromEntries(
    ['/lots/{id}/bids', '/lots', '/login', '/register'].map((path) => [path, { post: {} }]),
  )
  expect(await missed({ 'api.json': api({ ...paths, '/reset-db': { delete: {} } }) }, service)).toEqual([])
  expect(service.good('POST /lots/{id}/bids')[0].user).toBe('user 2')
  expect(service.good('DELETE /reset-db')).toEqual([])
})
