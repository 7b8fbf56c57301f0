import { describe, expect, it } from 'vitest'
import { at, callers, story } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import { cluster, deployment, memberClient, scaling } from 'seedbed/node'
import { of, ran } from './members.js'

async function listGaps(scenario) {
  const { reasons } = await judgeCampaign(scenario, { seeds: 1, shrink: 0, workers: 1 })
  return reasons.flatMap(({ gap }) => gap?.code ?? [])
}

describe('a client created by memberClient()', () => {
  const servers = cluster(({ id }) => ({
    role: id === 'n2' ? 'leader' : 'follower',
    get: () => ({ success: id === 'n2' }),
  }))
  const calling = (options) => ({
    clients: callers(memberClient(options), { request: () => ({ f: 'get' }) }),
  })

  it('needs the option "at" if members have roles, also in their view', async () => {
    const viewed = cluster(() => ({ get: () => 1 }), { view: () => ({ role: 'leader' }) })
    for (const one of [servers, viewed]) await expect(ran(one, calling())).rejects.toThrow('memberClient.at')
    for (const at of ['leader', 'any']) expect((await ran(servers, calling({ at }))).verdict).toBe('pass')
    expect(
      (
        await ran(
          cluster(() => ({ get: () => 1, role: 'cache' })),
          calling(),
        )
      ).verdict,
    ).toBe('pass')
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
  ['versions', ['old', 'new'], 'deploy', deployment('members'), 'version-never-deployed'],
  [
    'initial',
    2,
    'join',
    scaling('members', { between: [1, 3], every: [500, 2000] }),
    'cluster-option-unused',
  ],
])('the cluster option "%s"', (option, value, command, faults, code) => {
  const servers = cluster(() => ({}), { [option]: value })

  it('is an error without commands, and a gap if they do not use it', async () => {
    await expect(listGaps(of(servers))).rejects.toThrow(`cluster.${option}`)
    expect((await ran(servers)).idle).toMatchObject([{ code }])
  })

  it('is no gap if a generated, explicit or scripted command uses it', async () => {
    const scripted = story(of(servers), async (sim) => {
      sim.operate('n3', command)
      await sim.runFor(100)
    })
    for (const one of [
      of(servers, { faults }),
      of(servers, { faults: [at(100).operate('n3', command)] }),
      scripted,
    ])
      expect(await listGaps(one)).not.toContain(code)
  })
})

it('a version that a deployment skips is a gap', async () => {
  const servers = cluster(() => ({}), { versions: ['a', 'b', 'c'] })
  const { idle } = await ran(servers, { faults: [at(100).operate('n3', 'deploy')] })
  expect(idle).toMatchObject([{ code: 'version-never-deployed', subject: 'n1 b' }])
})

describe('the view function of a cluster whose members also throw an unrelated error', () => {
  const start = () => void setTimeout(() => JSON.parse('{'), 900)

  it('causes an InputError if it returns a promise', async () => {
    await expect(ran(cluster(start, { view: () => Promise.resolve({}) }))).rejects.toThrow('cluster.view')
  })

  it('makes the run undecided if it returns no object and mayFail allows the error', async () => {
    const { undecided } = await ran(cluster(start, { view: () => 1, mayFail: true }))
    expect(undecided.join()).toMatch(/the view of n\d returned 1/)
  })
})
