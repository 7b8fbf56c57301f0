import { expect, it } from 'vitest'
import { remedyFor } from '../../../src/services/races/remedies.js'
import { folderWith } from '../init/written.js'

const FILES = { 'db/all.sql': 'CREATE TABLE IF NOT EXISTS likes ()', 'up.js': "tables.createTable('Posts')" }
const request = { route: 'POST /a', method: 'POST', url: 'http://api:3000/a', headers: {}, user: 'user 1' }

it.each([
  [404, '', { hasRoutes: false }, '--url http://api:3000/PREFIX'],
  [500, '', { unknownHosts: ['pay.example'] }, "'pay.example': stub({ 'POST /PATH': {} }),"],
  [500, '', { unknownHosts: ["a'; b"] }, 'POST /a'],
  [429, '', {}, 'env: {'],
  [401, '', { request: { ...request, user: undefined } }, 'Authorization: Bearer TOKEN'],
  [401, '', {}, 'NAME: KEY'],
  [403, '', {}, '--value email=ADDRESS'],
  [403, '', { hasIssuer: true }, 'claims: {'],
  [500, 'Item.findAll is not a function', {}, 'POST /a'],
  [400, '"size" must be even', {}, '--value size=VALUE'],
  [404, 'no such cart', {}, 'POST /a'],
  [404, '', { statements: [{ reads: ['db/carts'] }] }, 'setUp:'],
  [500, '', { cause: 'a.js:3 throws "TypeError"', unknownHosts: ['traces.example'] }, 'POST /a'],
  [500, '', { cause: 'relation "public.likes" does not exist' }, "schema: './db/all.sql',"],
  [500, '', { cause: "Table 'app.Posts' doesn't exist" }, 'setUp:'],
  [500, '', { cause: 'error 42703: column "n" of relation "likes" does not exist' }, './FILE.sql'],
  [401, '', { hasFlow: true }, 'authorization: Bearer TOKEN'],
  [400, '"size" must be even', { hasFlow: true }, '"size": VALUE,'],
])('gives a line for status %i %s %j', (status, text, more, line) => {
  const answer = { status, text, headers: {} }
  const failed = {
    request,
    answer,
    statements: [],
    hasRoutes: true,
    unknownHosts: [],
    folder: folderWith(FILES),
    cause: '',
    unset: [],
    base: { tables: {} },
    ...more,
  }
  expect(remedyFor(failed as never).line).toContain(line)
})
