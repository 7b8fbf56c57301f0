import { expect, it } from 'vitest'
import { readOpenApi } from '../../../src/tools/requests/openapi.js'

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
