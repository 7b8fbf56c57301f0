import { describe, expect, it } from 'vitest'
import { valueForField } from '../../../src/tools/init/bodies.js'
import { describedRoutes, routesIn } from '../../../src/tools/init/described-routes.js'
import { sourcesIn } from '../../../src/tools/init/files.js'
import { isAvoided, type Route } from '../../../src/tools/init/route.js'
import { folderWith } from './written.js'

it.each([
  '/skills',
  '/presets',
  '/clearance',
  '/exits',
  '/deleted-items',
  '/flushing',
  '/blogout',
  '/biometrics',
  '/api/apiDocsets',
  '/crashes',
])('tries %s, which only contains a word that is avoided', (path) => expect(isAvoided(path)).toBe(false))

it.each([
  '/kill',
  '/db/reset',
  '/resetAll',
  '/resetdb',
  '/log_out',
  '/v1/sign-out',
  '/api-docs',
  '/favicon.ico',
  '/DELETE',
])('avoids %s', (path) => expect(isAvoided(path)).toBe(true))

it.each(['country', 'account', 'message', 'stockholder', 'island', 'doner'])(
  'gives the field %s a text',
  (name) => {
    expect(valueForField(name)).toBe('test-{id}')
  },
)

describe('an OpenAPI document', () => {
  const routes = (value: object): Route[] => routesIn({ name: 'api', value }, '')
  const book = { required: ['isbn'], properties: { isbn: { type: 'string' }, note: { type: 'string' } } }
  const inBody = (schema: object): object[] => [{ in: 'body', name: 'book', schema }]
  const posting = (schema: object, type = 'application/json'): object => ({
    post: { requestBody: { content: { [type]: { schema } } } },
  })

  it('gives the GET and POST requests, with its prefix and its examples', () => {
    const user = {
      required: ['email', 'age'],
      properties: { email: { type: 'string' }, age: { type: 'integer', example: 7 }, note: {} },
    }
    const paths = {
      '/users': posting({ $ref: '#/components/user' }),
      '/users/{id}': { get: {}, delete: {} },
      '/logout': { get: {} },
    }
    const [first, second, ...others] = routes({
      openapi: '3.0.0',
      servers: [{ url: 'https://example.com/v1' }],
      paths,
      components: { user },
    })
    expect([first, second.path, second.bodies![0], others]).toEqual([
      { path: '/v1/users/1' },
      '/v1/users',
      { email: '{id}@example.com', age: 7 },
      [],
    ])
  })

  it('makes the address in the example of a whole body unique', () => {
    const example = { email: 'ann@example.com', password: 'secret1', tags: ['a'] }
    const [{ bodies }] = routes({ openapi: '3.1.0', paths: { '/users': posting({ example }) } })
    expect(bodies![0]).toEqual({ ...example, email: '{id}@example.com' })
  })

  it.each([
    ['a parameter', { post: { parameters: inBody(book) } }],
    ['a definition', { post: { parameters: inBody({ $ref: '#/definitions/book' }) } }],
    ['a shared parameter', { post: { parameters: [{ $ref: '#/parameters/book' }] } }],
    ['a parameter of the path', { parameters: inBody(book), post: {} }],
    ['the second part of allOf', { post: { parameters: inBody({ allOf: [{ type: 'object' }, book] }) } }],
    [
      'the fields of a form',
      { post: { parameters: [{ in: 'formData', name: 'isbn', type: 'string', required: true }] } },
    ],
  ])('of version 2 has a body in %s', (_, item) => {
    const shared = { definitions: { book }, parameters: { book: inBody(book)[0] } }
    const [{ path, bodies }] = routes({
      swagger: '2.0',
      basePath: '/v2',
      paths: { '/books': item },
      ...shared,
    })
    expect([path, bodies![0]]).toEqual(['/v2/books', { isbn: 'test-{id}' }])
  })

  it('gives the required parameters, and the type of a body', () => {
    const parameters = [
      { in: 'path', name: 'shelf', schema: { enum: ['top'] } },
      { in: 'query', name: 'page', required: true, schema: { type: 'integer' } },
      { in: 'query', name: 'email', required: true, schema: { type: 'string' } },
      { in: 'header', name: 'x-tenant', required: true, example: 'a' },
    ]
    const paths = { '/{shelf}/books': { parameters, ...posting(book, 'application/vnd.api+json') } }
    expect(routes({ openapi: '3.0.0', paths })).toMatchObject([
      {
        path: '/top/books',
        query: '?page=1&email=1%40example.com',
        headers: { 'x-tenant': 'a', 'content-type': 'application/vnd.api+json' },
      },
    ])
  })

  it('is found under any name, may refer to other files, and gives a note if it is invalid', () => {
    const root = folderWith({
      'docs/api.json': {
        swagger: '2.0',
        paths: { '/books': { post: { parameters: inBody({ $ref: 'book.json' }) } } },
      },
      'docs/book.json': book,
      'openapi.yaml': 'openapi: 3.0.0\npaths: 7',
    })
    const { routes: found, notes } = describedRoutes(sourcesIn(root))
    expect(found.map(({ bodies }) => bodies![0])).toEqual([{ isbn: 'test-{id}' }])
    expect(notes).toEqual([
      expect.stringContaining('openapi.yaml, at paths: expected an object with the routes'),
    ])
  })
})
