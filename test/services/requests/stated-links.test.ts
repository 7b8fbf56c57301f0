import { expect, it } from 'vitest'
import { sentFor } from './probes.js'

it('takes the value that a link states, and sends its route first', async () => {
  const links = { next: { operationId: 'second', parameters: { id: '$response.body#/a/1' } } }
  const paths = {
    '/things/{id}': { put: { operationId: 'second' } },
    '/things': { post: { responses: { 201: { links } } } },
  }
  const sent = await sentFor(
    { 'api.json': { openapi: '3.0.3', paths } },
    { 'POST /things': () => [201, { id: 'guessed', a: ['no', 'stated'] }], 'PUT /things/*': () => [200] },
  )
  expect(sent).toBe('POST /things 201\nPUT /things/stated 200')
})
