import { expect, it } from 'vitest'
import { readOpenApi } from '../../../src/services/requests/openapi.js'
import { FakeService, missed } from './fake-service.js'

it('reads the links of successful responses', () => {
  const byId = { operationId: 'pay', parameters: { 'path.ref': '$response.body#/a' }, requestBody: { b: 1 } }
  const links = {
    value: { $ref: '#/components/links/byId' },
    byPointer: { operationRef: '#/paths/~1orders~1%7Bref%7D/delete', parameters: { ref: 7 } },
    unknown: { operationId: 'gone' },
  }
  const paths = {
    '/orders': { post: { responses: { 201: { links }, 404: { links } } } },
    '/orders/{ref}': { put: { operationId: 'pay' }, delete: {} },
  }
  const value = { openapi: '3.0.3', paths, components: { links: { byId } } }
  expect(readOpenApi({ name: 'api', value }, '.', true).operations[0].links).toEqual([
    { route: 'PUT /orders/{ref}', parameters: { ref: '$response.body#/a' }, body: { b: 1 } },
    { route: 'DELETE /orders/{ref}', parameters: { ref: 7 } },
  ])
})

type Sent = FakeService['log'][number]

/** Returns the first request for an operation. */
async function sent(path: string, post: object, more: object = { openapi: '3.1.0' }): Promise<Sent> {
  const service = new FakeService({ 'POST /.{0,200}': () => [201] })
  await missed({ 'api.json': { paths: { [path]: { post } }, ...more } }, service, { url: 'http://api:3000' })
  return { ...service.log[0], url: service.log[0].url.slice('http://api:3000'.length) }
}
const taking = (type: string, media: object): object => ({ requestBody: { content: { [type]: media } } })
const [LIST, OBJECT] = [{ const: ['a b', 'c'] }, { const: { x: 1, y: 'z' } }]

it.each([
  ['path', undefined, undefined, '/a/a%20b,c', '/a/x,1,y,z'],
  ['path', 'simple', true, '/a/a%20b,c', '/a/x=1,y=z'],
  ['path', 'label', false, '/a/.a%20b,c', '/a/.x,1,y,z'],
  ['path', 'label', true, '/a/.a%20b.c', '/a/.x=1.y=z'],
  ['path', 'matrix', false, '/a/;p=a%20b,c', '/a/;p=x,1,y,z'],
  ['path', 'matrix', true, '/a/;p=a%20b;p=c', '/a/;x=1;y=z'],
  ['query', undefined, undefined, '/a?p=a%20b&p=c', '/a?x=1&y=z'],
  ['query', 'form', false, '/a?p=a%20b,c', '/a?p=x,1,y,z'],
  ['query', 'spaceDelimited', undefined, '/a?p=a%20b%20c', '/a?p=x%201%20y%20z'],
  ['query', 'pipeDelimited', undefined, '/a?p=a%20b%7Cc', '/a?p=x%7C1%7Cy%7Cz'],
  ['query', 'deepObject', true, '/a?p%5B0%5D=a%20b&p%5B1%5D=c', '/a?p%5Bx%5D=1&p%5By%5D=z'],
  ['header', undefined, undefined, 'a b,c', 'x,1,y,z'],
  ['header', 'simple', true, 'a b,c', 'x=1,y=z'],
  ['cookie', 'form', false, 'p=a b,c', 'p=x,1,y,z'],
])(
  'writes a parameter in the %s with style %s and explode %s',
  async (place, style, explode, ...expected) => {
    const texts = []
    for (const schema of [LIST, OBJECT]) {
      const parameters = [{ name: 'p', in: place, required: true, style, explode, schema }]
      const { url, headers } = await sent(place === 'path' ? '/a/{p}' : '/a', { parameters })
      texts.push(headers.p ?? headers.cookie ?? url)
    }
    expect(texts).toEqual(expected)
  },
)

it('writes a parameter with `content` as JSON, and keeps reserved characters if that is allowed', async () => {
  const parameters = [
    { name: 'p', in: 'query', required: true, content: { 'application/json': { schema: LIST } } },
    { name: 'q', in: 'query', required: true, allowReserved: true, example: 'a/b:c&' },
  ]
  expect((await sent('/a', { parameters })).url).toBe('/a?p=%5B%22a%20b%22%2C%22c%22%5D&q=a/b:c%26')
})

it.each([
  [undefined, 'p=1,2'],
  ['ssv', 'p=1%202'],
  ['tsv', 'p=1%092'],
  ['pipes', 'p=1%7C2'],
  ['multi', 'p=1&p=2'],
])('follows the collectionFormat %s', async (collectionFormat, expected) => {
  const list = { name: 'p', required: true, type: 'array', default: [1, 2], collectionFormat }
  const parameters = ['query', 'formData'].map((place) => ({ ...list, in: place }))
  expect(await sent('/a', { parameters }, { swagger: '2.0' })).toMatchObject({
    url: `/a?${expected}`,
    body: expected,
  })
})

it('follows the `encoding` of forms', async () => {
  const file = { type: 'string', format: 'binary' }
  const schema = { properties: { a: LIST, b: OBJECT, c: OBJECT } }
  const encoding = {
    a: { explode: false },
    b: { style: 'deepObject' },
    f: { contentType: 'application/pdf' },
  }
  const form = await sent('/a', taking('application/x-www-form-urlencoded', { schema, encoding }))
  expect(decodeURIComponent(form.body!)).toBe('a=a b,c&b[x]=1&b[y]=z&c={"x":1,"y":"z"}')
  const parts = await sent(
    '/a',
    taking('multipart/form-data', { schema: { properties: { c: OBJECT, f: file } }, encoding }),
  )
  expect(parts.body).toContain('name="c"\r\nContent-Type: application/json\r\n\r\n{"x":1,"y":"z"}')
  expect(parts.body).toContain('filename="document.pdf"\r\nContent-Type: application/pdf\r\n\r\n%PDF')
  expect((await sent('/a', taking('image/jpeg', {}))).body).toMatch(/^\xff\xd8/)
})

it('writes XML if `consumes` asks for it', async () => {
  const properties = {
    key: { default: 7, xml: { attribute: true } },
    text: { default: 'a<b', xml: { name: 'Text', prefix: 's', namespace: 'urn:s' } },
    flat: { default: [1, 2] },
    all: { default: [3], xml: { wrapped: true }, items: { xml: { name: 'one' } } },
  }
  const post = { parameters: [{ in: 'body', name: 'b', schema: { $ref: '#/definitions/Pet' } }] }
  const more = { swagger: '2.0', consumes: ['application/xml'], definitions: { Pet: { properties } } }
  expect(await sent('/a', post, more)).toMatchObject({
    headers: { 'content-type': 'application/xml' },
    body: '<?xml version="1.0" encoding="UTF-8"?><Pet key="7"><s:Text xmlns:s="urn:s">a&#60;b</s:Text><flat>1</flat><flat>2</flat><all><one>3</one></all></Pet>',
  })
})

it.each([
  ['v2', 'api.json', ['/v2']],
  ['./v1.1/', 'http://api:3000/shop/api.json', ['/shop/v1.1/', '/v1.1/']],
  ['localhost:3000/v2', 'api.json', ['localhost:3000/v2']],
])('resolves the server %s of %s', (url, name, expected) => {
  const value = { openapi: '3.0.0', servers: [{ url }], paths: { '/a': { get: {} } } }
  expect(readOpenApi({ name, value }, '.', true).operations[0].servers).toEqual(expected)
})

it('sends a new Idempotency-Key although it is optional, also to a route that seeds one thing', async () => {
  const parameters = ['Idempotency-Key', 'X-Other'].map((name) => ({ name, in: 'header', example: 'old' }))
  const { headers } = await sent('/plants/{id}/seed', { parameters })
  expect(headers['idempotency-key']).toMatch(/^[\da-f-]{36}$/)
  expect(headers).not.toHaveProperty('x-other')
})

it('tries the other security requirements after status 401', async () => {
  const securitySchemes = { a: { scheme: 'basic' }, b: { type: 'apiKey', in: 'query', name: 'key' } }
  const paths = { '/a': { post: { security: [{}, { a: [] }, { b: [] }] } } }
  const service = new FakeService({ 'POST /a': ({ query }) => [query.get('key') === 'k' ? 201 : 401] })
  const document = { openapi: '3.0.0', paths, components: { securitySchemes } }
  expect(await missed({ 'api.json': document }, service, { values: { key: 'k' } })).toEqual([])
})
