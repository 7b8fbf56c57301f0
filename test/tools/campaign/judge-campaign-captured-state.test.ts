import { Writable } from 'node:stream'
import { finished } from 'node:stream/promises'
import { setImmediate } from 'node:timers/promises'
import { expect, it, vi } from 'vitest'
import { ensure, type Env, scenario, type Scenario } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'

/** Returns a scenario that fails if a function returns false. It gets a number from the seed. */
const judging = (isRight: (luck: number) => unknown, count = 1): Scenario =>
  scenario({
    name: 'judging',
    servers: {
      count,
      process: (env: Env) => ({ start() {}, answer: isRight(env.random('luck').int(0, 9)) }),
    },
    duration: 10,
    checks: [{ ...ensure('right', ({ n1 }) => n1.answer !== false), alteredData: false }],
  })

const verdictOf = async (of: Scenario): Promise<string> =>
  (await judgeCampaign(of, { seeds: 40, shrink: 0 })).verdict

it('a campaign confirms a failure with the current values of captured variables, not those of an earlier campaign', async () => {
  const settings = { isRight: true }
  const shared = judging(() => settings.isRight)
  expect(await verdictOf(shared)).toBe('pass')
  settings.isRight = false
  expect(await verdictOf(shared)).toBe('fail')
})

it('a failure is confirmed despite a counter that outlives runs, but is undecided if the counter causes it', async () => {
  let ids = 0
  const { verdict, findings } = await judgeCampaign(
    judging((luck) => ++ids > 0 && luck !== 7),
    { seeds: 40 },
  )
  expect([verdict, findings[0].failure?.violation.check]).toEqual(['fail', 'right'])
  let runs = 0
  expect(await verdictOf(judging(() => ++runs < 6))).toBe('undecided')
})

it.each(['pass', 'fail'])(
  'a campaign with the verdict %s does not hide or undo concurrent changes to a captured array',
  async (verdict) => {
    const list: string[] = []
    const judged = verdictOf(judging((luck) => list.push('run') > 0 && (verdict === 'pass' || luck !== 7)))
    for (let added = 0; (await Promise.race([judged, setImmediate()])) === undefined; added++) {
      expect(list.filter((one) => one === 'other')).toHaveLength(added)
      list.push('other')
    }
    expect(await judged).toBe(verdict)
  },
)

it('a campaign does not reset a stream that the scenario writes to', async () => {
  let received = 0
  // Extra runs have their own values of variables, but share the calls of a spy.
  const count = vi.fn()
  const log = new Writable({ write: (_chunk, _encoding, done) => (received++, done()) })
  log.cork()
  expect(await verdictOf(judging((luck) => (count(), log.write('x'), luck !== 7)))).toBe('fail')
  await finished(log.end())
  expect(received).toBe(count.mock.calls.length)
})

it('a campaign neither resets coverage counters nor warns about them', async () => {
  const actualCoverage = { statementMap: {}, fnMap: {}, s: { 0: 0 } }
  const { warnings } = await judgeCampaign(
    judging(() => actualCoverage.s[0]++, 2),
    { seeds: 1, strategy: 'swarm' },
  )
  expect(warnings).toEqual([])
  expect(actualCoverage.s[0]).toBeGreaterThanOrEqual(4)
})
