import { describe, expect, test } from 'vitest'
import { callIn, effectiveStatus, sourcesOf } from '../../../src/services/requests/index.js'
import { FakeService, folderWith, missed, siteOf } from './fake-service.js'

const post = (body: unknown, target = '/api') => ({ method: 'POST', target, body: JSON.stringify(body) })
const get = (target: string) => ({ method: 'GET', target })

describe('the route of a request', () => {
  const two = 'query A { shop { id } } mutation B { pay }'
  test.each([
    ['mutation buy', post({ query: 'mutation Anything { x: buy(id: 1) { id } __typename }' })],
    ['query shop', post({ query: '# all\n{ shop { id } }' })],
    ['mutation pay', post({ query: two, operationName: 'B' })],
    ['mutation buy+pay', post({ query: 'fragment F on Mutation { pay } mutation { buy ...F }' })],
    ['mutation cart.add', post({ query: 'mutation { cart { add(id: 1) { id } } }' })],
    ['mutation checkout', post({ query: 'mutation { checkout { id lines(first: 1) { id } } }' })],
    ['mutation shop+pay', post([{ query: '{ shop }' }, { query: 'mutation { pay }' }])],
    ['mutation Broken', post({ query: 'mutation Broken { buy(' })],
    ['mutation Buy', post({ operationName: 'Buy', extensions: { persistedQuery: { sha256Hash: 'ab' } } })],
    ['mutation buy', { method: 'POST', target: '/', body: 'mutation { buy }' }],
    ['query shop', get('/api?query=%7Bshop%7D')],
    ['mutation cart.add', post({ id: 1 }, '/api/trpc/cart.add')],
    ['mutation cart.add', post({ json: { id: 1 } }, '/rpc/cart.add')],
    ['mutation add+pay', post({ 0: 1, 1: 2, 2: 3 }, '/rpc/add,add,pay?batch=1')],
    ['query cart.get', get('/rpc/cart.get?input=7')],
    [undefined, post({ query: 'query builders' })],
    [undefined, post({ query: '{"match":1}' })],
    [undefined, post({})],
    [undefined, post({ id: 1 }, '/files/a.json')],
    [undefined, post({ rows: [] }, '/import?batch=1')],
    [undefined, get('/convert?input=7')],
  ])('is %s for %j', (route, message) => {
    const call = callIn(message, {})
    expect(call && `${call.kind} ${call.name}`).toBe(route)
  })

  test('other values replace both variables and literals', () => {
    const query =
      'mutation($p: String) { join(user: { mail: "a@b.c", pin: $p, role: GUEST }, n: [1]) { id } }'
    const call = callIn(post({ query, variables: { p: 'x' } }), {})!
    expect(call.input).toEqual({ user: { mail: 'a@b.c', pin: 'x', role: 'GUEST' }, n: [1] })
    const input = { user: { mail: 'other@b.c', pin: 'y', role: 'GUEST' }, n: [25] }
    expect(callIn(call.wrap(input), {})!.input).toEqual(input)
    expect(call.unwrap({ data: { join: { id: 3 } } })).toEqual({ id: 3 })
  })

  test('a procedure keeps its batch and its transformer', () => {
    const call = callIn(post({ 0: { json: { id: 1 } } }, '/trpc/add?batch=1'), {})!
    expect(call.wrap({ id: 2 })).toEqual(post({ 0: { json: { id: 2 } } }, '/trpc/add?batch=1'))
    expect(call.unwrap([{ result: { data: { json: 5 } } }])).toBe(5)
  })
})

describe('the effective status', () => {
  const failed = (extensions: object) => ({ data: null, errors: [{ message: 'no', extensions }] })
  const procedure = { json: { message: 'no', code: -32001, data: { httpStatus: 401 } } }
  test.each([
    [200, { data: { buy: true } }],
    [200, { data: { buy: { id: 1, errors: ['of an import'] } }, errors: [] }],
    [200, { data: { buy: { userErrors: [] } } }],
    [200, { data: { buy: { owner: null } }, errors: [{ path: ['buy', 'owner'] }] }],
    [200, { data: null, errors: [{ path: ['buy', 'owner'] }] }],
    [400, { errors: [{ message: 'sold out' }] }],
    [400, failed({ code: 'INTERNAL_SERVER_ERROR' })],
    [400, failed({ code: 'constructor' })],
    [401, failed({ code: 'UNAUTHENTICATED' })],
    [403, failed({ code: 'FORBIDDEN' })],
    [409, failed({ code: 'INTERNAL_SERVER_ERROR', originalError: { statusCode: 409 } })],
    [400, { data: { buy: { __typename: 'OutOfStockError' } } }],
    [400, { data: { buy: { errorCode: 'OUT_OF_STOCK' } } }],
    [400, { data: { buy: { order: null, userErrors: [{ message: 'no' }] } } }],
    [401, [{ result: { data: 1 } }, { error: procedure }]],
  ])('is %i for %j', (status, body) => {
    expect(effectiveStatus('mutation buy', 200, JSON.stringify(body))).toBe(status)
    expect(effectiveStatus('POST /graphql', 200, JSON.stringify(body))).toBe(200)
  })
})

describe('written calls', () => {
  const service = () =>
    new FakeService({
      'POST /graphql': ({ body }) => [200, { data: { make: { id: 41 }, sent: body } }],
    })

  test.each([
    ['POST /graphql\nX-REQUEST-TYPE: GraphQL', '\n\n'],
    ['GRAPHQL http://localhost/graphql', '\n'],
  ])('%s has an operation, and then its variables', async (head, gap) => {
    const one = service()
    const text = [
      `# @name made\n${head}\n\nmutation { make(name: "{{who}}") { id } }`,
      `${head}\n\nmutation Use($id: ID!) {\n  use(id: $id, n: {{n}})\n}${gap}{ "id": {{made.response.body.$.data.make.id}} }`,
    ].join('\n\n###\n')
    expect(await missed({ 'a.http': `@n = 2\n${text}` }, one)).toEqual([])
    expect(JSON.parse(one.good('mutation use')[0].body!)).toEqual({
      query: 'mutation Use($id: ID!) {\n  use(id: $id, n: 2)\n}',
      operationName: 'Use',
      variables: { id: 41 },
    })
  })

  test('Postman, visitors and several endpoints', async () => {
    const item = (url: string, query: string) => ({
      request: { method: 'POST', url, body: { mode: 'graphql', graphql: { query, variables: '' } } },
    })
    const collection = {
      info: { schema: 'https://schema.getpostman.com/json/collection/v2.1.0/collection.json' },
      item: [
        item('/shop', 'mutation { login }'),
        item('/admin', 'mutation { login }'),
        item('/shop', '{ me }'),
      ],
    }
    const [source] = await sourcesOf({}, siteOf(folderWith({ 'c.json': collection })))
    expect([...source.formerNames!]).toEqual([
      ['mutation login at /shop', 'POST /shop'],
      ['mutation login at /admin', 'POST /admin'],
      ['query me', 'POST /shop'],
    ])
    const inputs = ['buy', 'sell'].map((name) => ({
      url: 'http://api:3000/q',
      body: { query: `mutation { ${name} }` },
    }))
    const [visitors] = await sourcesOf({}, siteOf(folderWith({}), service(), inputs))
    expect(visitors.routes).toEqual(['mutation buy', 'mutation sell'])
  })
})
