import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { callers, type Check, ensure, type Env, nemesis, run, type Scenario, scenario, story } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import { failureOf, strategies } from 'seedbed/search'
import type { NearbyOptions } from '../../../src/runs/search/nearby/search.js'
import { checkFix } from '../../../src/tools/campaign/check-fix.js'
import { RunReviewer } from '../../../src/tools/campaign/run-reviewer.js'

const folder = mkdtempSync(join(tmpdir(), 'extra-runs-'))
afterAll(() => rmSync(folder, { recursive: true }))

class Server {
  starts = 0
  served = 0
  constructor(protected readonly env: Env) {}
  start() {
    this.env.disk.append('starts', 1)
    this.env.disk.flush()
    this.starts = this.env.disk.read('starts').length
  }
  serve() {
    return ++this.served
  }
}

const PARTS = {
  servers: { count: 1, process: Server },
  clients: callers('n1', { count: 1, requests: 2, request: () => 'get' }),
  faults: nemesis({ only: ['crash'] }),
  duration: 200,
}
const systemOf = (checks: Check[], parts = {}): Scenario =>
  scenario({ name: 'system', ...PARTS, checks, ...parts })
const holds = (name: string, condition: (server: Server) => boolean): Check => ({
  ...ensure(name, (all) => Object.values(all).every(condition)),
  alteredData: false,
})
const undecidedIf = (condition: (server: Server) => boolean): Check => ({
  name: 'unsure',
  monitor: ({ nodes }) => ({
    end: () =>
      nodes[0].up && condition(nodes[0].process as Server)
        ? { verdict: 'undecided', reason: 'cannot tell' }
        : { verdict: 'pass' },
  }),
})
const [BUG, FIXED] = [holds('stored', ({ served }) => served === 0), holds('stored', () => true)]
const NEVER_RESTARTS = holds('other', ({ starts }) => starts < 2)
const PLAN = { faults: [], operations: [{ id: 1, at: 10, client: 'c1', input: 'get' }] }

const createFailure = async () =>
  failureOf(await run(systemOf([BUG]), { seed: 0, plan: PLAN, trace: true }), 'system')

function createReviewer(tested: Scenario) {
  const job: any = { code: { scenario: tested, parameters: {} }, signal: { aborted: false } }
  return new RunReviewer(job, (_, label) => `${label}.json`)
}

/** Searches near a fixed failure, for at most 60 runs. */
async function search(tested: Scenario<any>, options: NearbyOptions, parameters = {}) {
  const signal = { aborted: false }
  const onRun = (runs: number): void => void (signal.aborted = runs >= 60)
  return checkFix({ ...(await createFailure()), parameters }, createReviewer(tested), {
    signal,
    onRun,
    ...options,
  })
}

it.each(['fresh seeds', 'further faults'] as const)(
  'verifying a fix with %s stops at an undecided run',
  async (only) => {
    const { failed } = await search(systemOf([FIXED, undecidedIf(({ starts }) => starts > 1)]), { only })
    expect(failed?.undecided).toEqual([expect.stringContaining('cannot tell')])
  },
)

it('verifying a fix writes a warning and a failure file if a similar plan violates a different check', async () => {
  const { failed, warnings } = await search(systemOf([FIXED, holds('other', ({ served }) => served < 2)]), {
    only: 'similar plans',
  })
  expect([failed?.verdict, warnings]).toEqual([
    undefined,
    [expect.stringMatching(/violated other.*similar-\w+\.json/)],
  ])
})

it('a run that is undecided without recovery load stays undecided even if it passes with load', async () => {
  const tested = systemOf([undecidedIf(({ served }) => served < 4)])
  expect((await run(tested, { seed: 0, plan: { ...PLAN, load: 'steady' } })).verdict).toBe('undecided')
})

it('a stored plan is undecided if it fails once and passes when repeated', async () => {
  let calls = 0
  const reviewer = createReviewer(systemOf([holds('stored', () => calls++ > 0)]))
  const { failed } = await reviewer.runStored({ test: 'system', failure: await createFailure() })
  expect(failed?.undecided).toEqual([expect.stringContaining('did not recur')])
})

it('a scripted test with furtherFaults finds a new violation behind a known one', async () => {
  const judge = (...checks: Check[]) => {
    const told = story(
      systemOf([NEVER_RESTARTS, ...checks]),
      async (sim) => void (await sim.ask('c1', 'get')),
      { furtherFaults: 1 },
    )
    return judgeCampaign(told, { seeds: 1, shrink: 0, accepted: ['other: any violation'] })
  }
  expect((await judge()).reasons).toEqual([])
  const { reasons } = await judge(holds('behind', ({ starts, served }) => starts < 2 || served === 0))
  expect(reasons[0].message).toContain('violates behind')
})

it('a known failure that interrupts the last request of a story leaves no gap', async () => {
  const script = story(systemOf([NEVER_RESTARTS]), async (sim) => void (await sim.ask('c1', 'other')), {
    furtherFaults: 1,
  })
  const { reasons } = await judgeCampaign(script, { seeds: 3, shrink: 0, accepted: ['other: any violation'] })
  expect(reasons).toEqual([])
})

it('a new violation is reported if it occurs while a known failure is rerun without faults', async () => {
  const needsFaults: Check = {
    name: 'calm',
    alteredData: false,
    monitor: () => ({
      end: ({ faults }) =>
        Object.keys(faults).length > 0 ? { verdict: 'pass' } : { verdict: 'fail', message: 'no fault' },
    }),
  }
  const tested = systemOf([NEVER_RESTARTS, needsFaults])
  const accepted = join(folder, 'accepted.txt')
  const judge = async (faults: string) => {
    writeFileSync(accepted, `other: any violation  # 3 of 3 runs, ${faults} faults\n`)
    return (await judgeCampaign(tested, { seeds: 3, shrink: 0, strategy: 'random', accepted })).reasons
  }
  expect(await judge('also without')).toEqual([])
  expect((await judge('only with'))[0].message).toContain('violates calm')
})

it('the guided strategy reports a failure in a seed that it ran only to learn from', async () => {
  const process = (env: Env) => ({ coin: env.random('coin').int(0, 1e9) })
  const avoiding = (isLucky: (coin: number) => boolean) =>
    systemOf([ensure('lucky', ({ n1 }) => isLucky(n1.coin) || `${n1.coin}`)], {
      servers: { count: 1, process },
      clients: undefined,
    })
  const [guide] = strategies.find(({ name }) => name === 'guided')!.learnsFrom!(99)
  const [{ message: unlucky }] = (
    await run(
      avoiding(() => false),
      { seed: guide },
    )
  ).violations
  const tested = avoiding((coin) => `${coin}` !== unlucky)
  const { reasons } = await judgeCampaign(tested, { from: 99, seeds: 1, strategy: 'guided', shrink: 0 })
  expect(reasons.map(({ message }) => message)).toEqual([
    expect.stringContaining(`seed ${guide} violates lucky`),
  ])
})

it('verifying a fix re-enables a check whose failure is no longer marked as known', async () => {
  const faults = [{ at: 50, until: 60, fault: 'crash', node: 'n1' } as const]
  const fix = { followed: 0, digests: [], plan: { ...PLAN, faults, ignoredChecks: ['stored'] } }
  const { answer, runs } = await search(systemOf([{ ...NEVER_RESTARTS, name: 'stored' }]), { fix })
  expect([answer, runs]).toEqual(['fails', 2])
})

it("verifying a fix runs fresh seeds with the test's parameters, not those of the shrunk failure", async () => {
  const tested = scenario({
    name: 'system',
    parameters: { count: 3 },
    shrinks: { count: 1 },
    build: ({ count }) => ({
      ...PARTS,
      servers: { count, quorum: count, process: Server },
      checks: [FIXED, holds('survives-a-crash', ({ starts }) => count > 1 || starts < 2)],
    }),
  })
  const searchWith = (count: number) =>
    search(tested, { only: 'fresh seeds', parameters: { count } }, { count: 1 })
  expect((await searchWith(3)).failed?.violations).toBeUndefined()
  expect((await searchWith(1)).answer).toBe('fails')
})
