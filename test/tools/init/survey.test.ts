import { expect, it } from 'vitest'
import { programs } from 'seedbed/node'
import { redis } from 'seedbed/redis'
import { RequestFinder } from '../../../src/tools/init/requests.js'
import { survey } from '../../../src/tools/init/survey.js'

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

it.each([
  ['koa.cjs', '/v2/register', '/v2/products'],
  ['trpc.mjs', '/v2/register', 'mutation products.create'],
  ['graphql.cjs', 'register(email: $email', undefined],
])(
  'finds a sign-up for visitors in the running program %s',
  { tags: ['long'] },
  async (file, signUp, guarded) => {
    const sources = { folder: '/', files: [], code: new Map(), prisma: '' }
    const finder = new RequestFinder(
      new Map([['api', { sources, variables: new Map(), healthCheck: '', unset: [] }]]),
    )
    await survey(['api'], programs({ api: `../races/programs/stacks/${file}`, cache: redis() }), finder.visit)
    expect(finder.found.get('api')!.map((one) => JSON.stringify(one))).toContainEqual(
      expect.stringContaining(signUp),
    )
    expect(/needs a login for ([^,]*)/.exec(finder.notes.join())?.[1]).toBe(guarded)
  },
)
