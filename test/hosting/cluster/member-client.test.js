import { callers } from 'seedbed'
import { cluster, memberClient } from 'seedbed/node'
import { expect, test } from 'vitest'
import { play } from './play.js'

test('memberClient calls the members of the outermost cluster, or those listed in "among"', async () => {
  const start = ({ note }) => ({ get: () => note('log', 'is asked') })
  const servers = cluster(start, { names: ['gateway'], beside: cluster(start, { names: ['catalog'] }) })
  const ask = (options) =>
    play(servers, [], { clients: callers(memberClient(options), { request: () => ({ f: 'get' }) }) })
  const { log, doubts } = await ask({})
  expect([[...new Set(log)], doubts]).toEqual([
    ['gateway is asked'],
    [expect.stringContaining('although catalog has it too')],
  ])
  expect([...new Set((await ask({ among: ['catalog'] })).log)]).toEqual(['catalog is asked'])
  await expect(ask({ among: ['catalogue'] })).rejects.toThrow(/"catalogue" is not a member/)
})
