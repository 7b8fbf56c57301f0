import { callers, run, story } from 'seedbed'
import { cluster, memberClient } from 'seedbed/node'
import { expect, test } from 'vitest'
import { play, scenarioOf } from './play.js'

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

test('a story sends a request first to the member that it chooses, also in another role', async () => {
  const start = ({ id }) => ({ role: id === 'n3' ? 'follower' : 'leader', who: () => id })
  const servers = cluster(start, { beside: cluster(start, { names: ['inner'] }) })
  const clients = callers(memberClient({ at: 'leader' }), { request: () => ({ f: 'who' }) })
  const responses = []
  const asking = story(scenarioOf(servers, [], { clients }), async (sim) => {
    await sim.advance(100)
    responses.length = 0
    for (const server of ['n2', 'n1', 'n1', 'inner', 'n3'])
      responses.push(await sim.ask('c1', { f: 'who' }, { server }))
  })
  expect((await run(asking, { seed: 0 })).verdict).toBe('pass')
  expect(responses).toEqual(['n2', 'n1', 'n1', 'inner', 'n1'])
})
