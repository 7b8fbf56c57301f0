import { describe, expect, it } from 'vitest'
import { scenario } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import { oneLeader } from 'seedbed/check'
import { campaign } from 'seedbed/search'

describe('a check that had nothing to check', () => {
  const election = (chance) =>
    scenario({
      name: 'election',
      servers: {
        count: 2,
        process: (env) => ({ leads: env.id === 'n1' && env.random('lead').chance(chance) }),
      },
      duration: 10,
      checks: [oneLeader(({ leads }) => leads, { within: 10 })],
      untested: ['unreached-state:a second leader that one-leader can judge'],
    })

  it('makes its run undecided, but not a campaign in which other runs exercise it', async () => {
    const verdicts = []
    await campaign(election(0.5), { seeds: 10, onRun: ({ verdict }) => verdicts.push(verdict) })
    expect(verdicts).toContain('undecided')
    expect((await judgeCampaign(election(0.5), { seeds: 10, bail: true })).verdict).toBe('pass')
  })

  it('makes the campaign undecided if no run exercises it', async () => {
    expect(await judgeCampaign(election(0), { seeds: 10 })).toMatchObject({
      verdict: 'undecided',
      result: { passed: 0, undecided: 10 },
      reasons: [{ message: expect.stringContaining('no member has ever led') }],
    })
  })
})
