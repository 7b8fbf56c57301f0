import { describe, expect, it } from 'vitest'
import { at, callers, story } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import { cluster, deployment, memberClient, scaling } from 'seedbed/node'
import { of, ran } from './members.js'

async function listCodes(scenario) {
  const { warnings } = await judgeCampaign(scenario, { seeds: 1, shrink: 0, workers: 1 })
  return warnings.map((text) => /\[([a-z-]+)\]$/.exec(text)[1])
}

describe('a client created by memberClient()', () => {
  const servers = cluster(({ id }) => ({
    role: id === 'n2' ? 'leader' : 'follower',
    get: () => ({ success: id === 'n2' }),
  }))
  const calling = (options) => ({
    clients: callers(memberClient(options), { request: () => ({ f: 'get' }) }),
  })

  it('warns that it never calls followers, unless the option "at" is set', async () => {
    expect(await listCodes(of(servers, calling()))).toEqual(['followers-not-called'])
    for (const at of ['leader', 'any']) expect(await listCodes(of(servers, calling({ at })))).toEqual([])
  })

  it('tries the next member if isRejectedResult matches the response', async () => {
    const { history } = await ran(
      servers,
      calling({ at: 'any', isRejectedResult: ({ success }) => !success }),
    )
    const served = history.filter(({ outcome }) => outcome === 'ok')
    expect(new Set(served.map(({ output }) => output.success))).toEqual(new Set([true]))
  })

  it.each([[({ a }) => a.b], [() => Promise.resolve(false)]])(
    'rejects an isRejectedResult that throws or is async (%#)',
    async (isRejectedResult) => {
      await expect(ran(servers, calling({ isRejectedResult }))).rejects.toThrow(
        'memberClient.isRejectedResult',
      )
    },
  )
})

describe.each([
  ['versions', ['old', 'new'], 'deploy', deployment('members')],
  ['initial', 2, 'join', scaling('members', { between: [1, 3], every: [500, 2000] })],
])('the cluster option "%s"', (option, value, command, faults) => {
  const servers = cluster(() => ({}), { [option]: value })

  it('causes a warning if no deployment or scaling command uses it', async () => {
    expect(await listCodes(of(servers))).toEqual(['cluster-option-unused'])
  })

  it('causes no warning if a generated, explicit or scripted command uses it', async () => {
    const scripted = story(of(servers), async (sim) => {
      sim.operate('n3', command)
      await sim.runFor(100)
    })
    for (const one of [
      of(servers, { faults }),
      of(servers, { faults: [at(100).operate('n3', command)] }),
      scripted,
    ])
      expect(await listCodes(one)).not.toContain('cluster-option-unused')
  })
})

describe('the view function of a cluster whose members also throw an unrelated error', () => {
  const start = () => void setTimeout(() => JSON.parse('{'), 900)

  it('causes an InputError if it returns a promise', async () => {
    await expect(ran(cluster(start, { view: () => Promise.resolve({}) }))).rejects.toThrow('cluster.view')
  })

  it('causes a warning if it throws, and none if it works', async () => {
    expect(await listCodes(of(cluster(start, { view: ({ a }) => a.b })))).toEqual(['unusable-view'])
    expect(await listCodes(of(cluster(start, { view: () => ({}) })))).toEqual([])
  })

  it('makes the run undecided if it returns no object and mayFail allows the error', async () => {
    const { undecided } = await ran(cluster(start, { view: () => 1, mayFail: true }))
    expect(undecided.join()).toMatch(/the view of n\d returned 1/)
  })
})
