import { expect, it } from 'vitest'
import { remedyFor } from '../../../src/services/races/remedies.js'
import { folderWith } from '../init/written.js'

const FILES = { 'db/all.sql': 'CREATE TABLE IF NOT EXISTS likes ()', 'up.js': "tables.createTable('Posts')" }
const request = { route: 'POST /a', method: 'POST', url: 'http://api:3000/a', headers: {}, user: 'user 1' }
const lacking = (feature: string, software: string) => ({
  cause: `db answers "error ${feature} is not simulated by seedbed" to "find posts"`,
  servers: { db: software },
})

it.each([
  [404, '', { hasRoutes: false }, '--url http://api:3000/PREFIX'],
  [500, '', { unknownHosts: ['pay.example'] }, "'pay.example': stub({ 'POST /PATH': {} }),"],
  [500, '', { unknownHosts: ["a'; b"] }, undefined],
  [429, '', {}, 'env: {'],
  [401, '', { request: { ...request, user: undefined } }, 'Authorization: Bearer TOKEN'],
  [401, '', {}, 'NAME: KEY'],
  [403, '', {}, '--value email=ADDRESS'],
  [403, '', { hasIssuer: true }, 'claims: {'],
  [500, 'Item.findAll is not a function', {}, undefined],
  [400, '"size" must be even', {}, '--value size=VALUE'],
  [404, 'no such cart', {}, 'POST /a'],
  [404, '', { statements: [{ reads: ['db/carts'] }] }, 'setUp:'],
  [500, '', { cause: 'a.js:3 throws "TypeError"', unknownHosts: ['traces.example'] }, undefined],
  [500, '', { cause: 'relation "public.likes" does not exist' }, "schema: './db/all.sql',"],
  [500, '', { cause: "Table 'app.Posts' doesn't exist" }, 'setUp:'],
  [500, '', { cause: 'error 42703: column "n" of relation "likes" does not exist' }, './FILE.sql'],
  [401, '', { hasFlow: true }, 'authorization: Bearer TOKEN'],
  [400, '"size" must be even', { hasFlow: true }, '"size": VALUE,'],
  [500, '', lacking('$text', 'MongoDB 8.0.0 (simulated)'), 'mongodb({ server: true })'],
  [400, '"size" must be even', lacking('$text', 'MongoDB 8.0.0 (simulated)'), 'mongodb({ server: true })'],
  [500, '', lacking('a cursor WITH HOLD', 'PGlite 0.3'), 'postgres({ server: true })'],
  [500, '', lacking('$where', 'MongoDB 8.0.0 (simulated)'), undefined],
  [500, '', lacking('a time series collection', 'MongoDB 8.3.7'), undefined],
  [401, '', lacking('GEOADD', 'Redis (simulated)'), undefined],
  [0, '', {}, undefined],
])('gives a line or no advice for status %i %s %j', (status, text, more, line) => {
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
  expect(remedyFor(failed as never)?.line).toEqual(line && expect.stringContaining(line))
})
