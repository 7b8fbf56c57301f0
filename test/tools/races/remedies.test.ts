import { expect, it } from 'vitest'
import { remedyFor } from '../../../src/tools/races/remedies.js'

const request = { route: 'POST /a', method: 'POST', url: 'http://api:3000/a', headers: {}, user: 'user 1' }

it.each([
  [404, '', { hasRoutes: false }, '--url http://api:3000/PREFIX'],
  [500, '', { unknownHosts: ['pay.example'] }, "'pay.example': stub({ 'POST /PATH': {} }),"],
  [500, '', { unknownHosts: ["a'; b"] }, '--save-har'],
  [429, '', {}, 'env: {'],
  [401, '', { request: { ...request, user: undefined } }, 'Authorization: Bearer TOKEN'],
  [401, '', {}, 'NAME: KEY'],
  [403, '', {}, '--value email=ADDRESS'],
  [403, '', { hasIssuer: true }, 'claims: {'],
  [500, 'Item.findAll is not a function', {}, '--save-har'],
  [400, '"size" must be even', {}, '--value size=VALUE'],
  [404, 'no such cart', {}, '--save-har'],
])('gives a line for status %i %s %j', (status, text, more, line) => {
  const answer = { status, text, headers: {} }
  const failed = { request, answer, statements: [], hasRoutes: true, unknownHosts: [], ...more }
  expect(remedyFor(failed as never).line).toContain(line)
})
