import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { sourcesOf } from '../../../src/services/requests/index.js'
import { FakeService, folderWith, missed, shop, siteOf } from './fake-service.js'

const HTTP = `@base = http://localhost:9999/v1
@email = {{$random.uuid}}@example.com

### Sign up
POST {{base}}/auth/register HTTP/1.1
Content-Type: application/json

{ "email": "{{email}}", "password": "Secret-123" }

###
POST {{base}}/auth/confirm

{ "token": "{{confirmationToken}}" }

###
# @name login
POST {{base}}/auth/login

{ "email": "{{email}}", "password": "Secret-123" }

@auth = Token {{login.response.body.$.tokens.access.token}}

###
POST {{base}}/products
Authorization: {{auth}}

< ./product.json

> {% client.global.set("made", response.body.data.id) %}

###
DELETE {{base}}/products/{{made}}
Authorization: {{auth}}

###
// A comment
GET {{base}}/products/{{productId}}
    ?full=1
`
const PRODUCT = '{ "name": "Tea", "categoryId": 77 }'

describe('a .http file', () => {
  it.each([
    ['LF', HTTP],
    ['CRLF and UTF-16', Buffer.from(`\uFEFF${HTTP.replaceAll('\n', '\r\n')}`, 'utf16le')],
  ])('is sent as written, with %s', async (_, text) => {
    const service = shop()
    expect(await missed({ 'shop.http': text, 'product.json': PRODUCT }, service)).toEqual([])
    expect(service.good('POST /products')).toMatchObject([{ body: PRODUCT, user: 'user 1' }])
    expect(service.good('GET /products/{productId}')[0].url).toBe('http://api:3000/v1/products/500?full=1')
    expect(service.good('DELETE /products/{made}')).toMatchObject([
      { isUndone: true, variants: [{ user: 'user 2', headers: { authorization: 'Token t3' } }] },
    ])
  })

  it('keeps the effects of an undone step if a later one needs them, and no others', async () => {
    const service = new FakeService({
      'POST /order/cancel': ({ data }) => [200, { voucher: (data.voucher = 'v7') }],
      'DELETE /cart': ({ data }) => [204, void (data.hasNoCart = true)],
      'POST /refunds': ({ data }) => [data.voucher ? 201 : 409],
      'POST /vouchers/*': (_, code) => [code === 'v7' ? 200 : 404],
    })
    const steps = [
      '# @name cancel\nPOST /order/cancel',
      'DELETE /cart',
      'POST /refunds',
      'POST /vouchers/{{cancel.response.body.$.voucher}}',
    ]
    expect(await missed({ 'a.http': steps.join('\n###\n') }, service)).toEqual([])
    expect(service.data).toEqual({ voucher: 'v7' })
  })

  it('keeps the text of an answer as text', async () => {
    const service = new FakeService({
      'POST /a': () => [200, { x: '{{secret}} $&' }],
      'POST /b': () => [200],
    })
    const text = '@secret = 1\n# @name a\nPOST /a\n###\nPOST /b\n\n"{{a.response.body.$.x}}"'
    await missed({ 'a.http': text }, service)
    expect(service.good('POST /b')[0].body).toBe('"{{secret}} $&"')
  })

  it('sends a multipart body with line breaks of HTTP', async () => {
    const service = new FakeService({ 'POST /files': () => [201] })
    const part =
      '--part\nContent-Disposition: form-data; name="f"; filename="a.png"\n\n< ./gone.png\n--part--'
    await missed(
      { 'a.http': `POST /files\nContent-Type: multipart/form-data; boundary=part\n\n${part}` },
      service,
    )
    const [{ body, headers }] = service.good('POST /files')
    const form = await new Response(Buffer.from(body!, 'latin1'), { headers }).formData()
    expect((form.get('f') as Blob).size).toBe(70)
  })
})

const item = (method: string, url: unknown, body?: unknown, more: object = {}): object => ({
  request: { method, url, ...(body !== undefined && { body: { mode: 'raw', raw: JSON.stringify(body) } }) },
  ...more,
})

describe('a Postman collection', () => {
  const account = { email: '{{EMAIL}}', password: '{{PASSWORD}}' }

  it('inherits credentials, and takes variables from scripts, answers and its environment', async () => {
    const exec = ['const json = pm.response.json()', 'pm.environment.set("key", json.tokens.access.token);']
    const apikey = [
      { key: 'key', value: 'Authorization' },
      { key: 'value', value: 'Token {{key}}' },
    ]
    const product = { host: ['{{url}}'], path: ['products', ':id'], variable: [{ key: 'id', value: '' }] }
    const collection = {
      variable: [{ key: 'title', value: 'Tea' }],
      item: [
        item('POST', '{{url}}/auth/register', account),
        item('POST', '{{url}}/auth/confirm', { token: '{{token}}' }),
        item('POST', '{{url}}/auth/login', account, { event: [{ script: { exec } }] }),
        {
          auth: { type: 'apikey', apikey },
          item: [
            item('POST', '{{url}}/products', { name: '{{title}}', categoryId: 77 }),
            item('DELETE', product),
          ],
        },
      ],
    }
    const values = [
      { key: 'url', value: 'https://shop.example.com/v1' },
      { key: 'title', value: 'Coffee' },
    ]
    const folder = folderWith({ 'c.json': collection, 'e.json': { values } })
    const service = shop()
    const requests = ['c.json', 'e.json'].map((name) => join(folder, name))
    const [source] = await sourcesOf({ requests }, siteOf(folder))
    await source.play(service)
    expect(source.routes.filter((route) => service.good(route).length === 0)).toEqual([])
    expect(source.notes).toEqual([expect.stringContaining('its scripts do not run')])
    expect(service.log.filter(({ route }) => route.includes('/products'))).toMatchObject([
      { body: '{"name":"Coffee","categoryId":77}', status: 201 },
      { url: 'http://api:3000/v1/products/500', status: 204 },
    ])
  })

  it('replaces ids and tokens that have expired', async () => {
    const auth = { type: 'bearer', bearer: { token: 'expired' } }
    const collection = {
      info: { schema: 'https://schema.getpostman.com/json/collection/v2.0.0/collection.json' },
      auth,
      item: [
        item('DELETE', 'localhost:1/v1/products/12'),
        item('POST', 'localhost:1/v1/products', { name: 'Tea', categoryId: 3 }),
        item('GET', 'localhost:1/v1/categories'),
        item('POST', 'localhost:1/v1/auth/login', { email: 'gone@example.com', password: 'Secret-123' }),
        item('POST', 'localhost:1/v1/auth/confirm', { token: 'old' }),
        item('POST', 'localhost:1/v1/auth/register', { email: 'a@example.com', password: 'Secret-123' }),
      ],
    }
    expect(await missed({ 'c.json': collection }, shop())).toEqual([])
  })
})
