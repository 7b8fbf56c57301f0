import { expect, it } from 'vitest'
import { played, recalled } from './probes.js'

it.each([
  ['a longer name', { id: 7 }, 'parentOrderId'],
  ['another key', { code: 7 }, 'orderCode'],
  ['a wrapper', { hasil: { id: 7, user: { id: 8 } }, meta: {} }, 'orderId'],
  ['the key of an object', { id: 8, createdBook: { id: 7 } }, 'bookId'],
  ['two things', { user: { id: 8 }, order: { id: 7 } }, 'orderId'],
  ['a list', [{ id: 7 }, { id: 8 }], 'order_ids'],
])('finds an id despite %s', (_, answer, name) => {
  expect(recalled(answer, name)).toHaveProperty('0', '7')
})

it.each<[string, Parameters<typeof played>[0][string]]>([
  ['JSON', [201, { bookId: 7 }]],
  ['Location', [201, undefined, { location: '/books/7?new=1' }]],
  ['a text', [201, '7']],
])('takes the id of a new thing from %s', async (_, reply) => {
  expect(await played({ 'POST /books': reply, 'GET /books/{id}': [200] })).toContain('GET /books/7 ')
})
