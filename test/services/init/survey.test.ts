import { expect, it } from 'vitest'
import { programs } from 'seedbed/node'
import { survey } from '../../../src/services/init/survey.js'

it.each([
  ['answers in another protocol', '', 'hello', false],
  ['is asked in another protocol', '{"id":1}', '', false],
  ['speaks HTTP by itself', 'GET / HTTP/1.1\r\n\r\n', 'HTTP/1.1 200 OK\r\n\r\n', true],
  ['shows no protocol', '', '', true],
])('decides whether visitors ask a TCP server that %s', async (_, request, answer, isAsked) => {
  const file = '../../hosting/node/programs/says.cjs'
  const servers = programs({ app: { file, args: [request, 'store'] }, store: { file, args: [answer] } })
  const { ports, otherPorts } = await survey(['app', 'store'], servers)
  expect([ports.get('store'), otherPorts]).toEqual(isAsked ? [[4000], []] : [[], ['store:4000']])
})
