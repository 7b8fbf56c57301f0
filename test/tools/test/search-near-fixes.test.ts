import { mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { callers, type Env, nemesis, run, scenario, services, sometimes, ensure, variant } from 'seedbed'
import { type Check, recordedOnce } from 'seedbed/check'
import { drawPlan, failureOf, parseFailure, replay } from 'seedbed/search'
import { searchNearby } from '../../../src/runs/search/nearby/search.js'
import { assertPasses } from 'seedbed/test'
import { keepRegression, readRegressions, type Regression } from '../../../src/tools/files/regressions.js'

/** A bank that charges again for a repeated order, unless it remembers the order. */
const paying = ({
  remembers = 'nothing',
  retries = 1,
  timeout = 100,
  check = 'once',
  faults = {},
  extra = {},
  file = 'charges',
  checks = [] as Check[],
  duration = 1000,
} = {}) =>
  scenario({
    name: 'paying',
    servers: services({
      bank(env: Env) {
        const paid: string[] = []
        return {
          serve({ order }: any) {
            const known = {
              nothing: [],
              memory: paid,
              last: env.disk.read(file).slice(-1),
              disk: env.disk.read(file),
            }
            if (Reflect.get(known, remembers).includes(order)) return
            env.disk.append(file, order)
            env.disk.flush()
            paid.push(order)
          },
        }
      },
    }),
    clients: callers('bank', {
      count: 2,
      requests: 3,
      retries,
      timeout,
      request: ({ client, n }) => ({ order: client + n, amount: 1, ...extra }),
    }),
    faults: nemesis({ only: ['loss', 'crash'], ...faults }),
    duration,
    checks: [{ ...recordedOnce(file, (order: string) => order), name: check }, ...checks],
  })

const first = drawPlan(paying().options({}), 0).operations.find(({ client }) => client === 'c1')!
const plan = {
  faults: [],
  operations: [{ ...first, at: 10 }],
  losses: [{ link: 'bank>c1', n: 0 }],
  duration: 200,
}
const failure = failureOf(await run(paying(), { seed: 0, plan, trace: true }), 'paying')

const home = process.cwd()
beforeEach(() => process.chdir(mkdtempSync(join(tmpdir(), 'seedbed-fixes-'))))
afterEach(() => {
  const folder = process.cwd()
  process.chdir(home)
  rmSync(folder, { recursive: true })
  vi.unstubAllEnvs()
  vi.restoreAllMocks()
})

/** Returns the warnings of a test and its lines about stored failures, or its error. */
async function tested(code: Parameters<typeof paying>[0], seeds = 1): Promise<string> {
  const warn = vi.spyOn(console, 'warn').mockClear().mockReturnValue()
  const log = vi.spyOn(console, 'log').mockClear().mockReturnValue()
  return assertPasses(paying(code), { file: 'pay.js', seeds, report: false }).then(
    () => [...warn.mock.calls, ...log.mock.calls.filter(([text]) => text.includes('stored fail'))].join('\n'),
    ({ message }) => message,
  )
}

async function storeFailures(count: number, marks: Partial<Regression> = {}): Promise<void> {
  rmSync('pay.js.seedbed.json', { force: true })
  for (let seed = 0; seed < count; seed++) {
    const result = await run(paying(), { seed, plan: { ...plan, duration: 200 + seed }, trace: true })
    keepRegression('pay.js', { test: 'paying', failure: failureOf(result, 'paying'), ...marks })
  }
}

it.each([200, undefined])(
  'a stored plan with the duration %s keeps it if the scenario gets shorter',
  async (duration) => {
    const operations = [{ ...first, at: 150 }]
    const late = failureOf(
      await run(paying(), { seed: 0, plan: { ...plan, operations, duration }, trace: true }),
      'paying',
    )
    keepRegression('pay.js', { test: 'paying', failure: late, duration: duration ? undefined : 1000 })
    expect(await tested({ duration: 100 })).toContain('it was found before, and runs first')
  },
)

it('a recorded failure lists its steps in causal order', () => {
  expect(failure.situation?.steps).toEqual([
    { text: 'c1 begins an operation', after: [] },
    { text: 'bank gets a request from c1', after: [0] },
    { text: 'bank writes charges', after: [1] },
    { text: 'c1 misses the reply to a request from bank', after: [2] },
    { text: 'bank gets a request from c1 again', after: [3] },
  ])
})

it.each([
  ['a fix that a crash undoes', { remembers: 'memory' }, 'fails'],
  [
    'an in-memory fix in a scenario without crashes',
    { remembers: 'memory', faults: { only: ['loss'] } },
    'survived',
  ],
  [
    'an in-memory fix where only clients crash',
    { remembers: 'memory', faults: { nodes: ['client'] } },
    'survived',
  ],
  ['a fix that an interleaved request defeats', { remembers: 'last' }, 'fails'],
  ['an incomplete fix with a renamed check', { remembers: 'memory', check: 'single' }, 'fails'],
  ['a complete fix with a renamed check', { remembers: 'disk', check: 'single' }, 'unchecked'],
])('searchNearby evaluates %s (%j) as "%s"', async (_, code, answer) => {
  expect((await searchNearby(failure, paying(code), undefined, { maxWork: 100_000 })).answer).toBe(answer)
})

it('a test says once that its stored failure passes because one of its steps no longer occurs', async () => {
  keepRegression('pay.js', { test: 'paying', failure })
  expect(await tested({ retries: 0 })).toMatch(
    /^[^\n]*the step "bank gets a request from c1 again in one operation", which occurs neither with its plan nor with \d+ similar plans\. [^\n]* prevents this step\. Commit its file\. [^\n]* --nearby`$/,
  )
  // The first search is recorded, so later tests are silent.
  expect(readRegressions('pay.js')[0].fixed).toBeDefined()
  expect(await tested({ retries: 0 })).toBe('')
})

it.each([
  ['occurs in another order', 'c1 begins an operation', undefined],
  ['differs only by its latency', 'bank gets a request from c1 late', undefined],
  ['has got a name', 'bank gets a message from c1', undefined],
  ['names a timer', 'bank handles its timer renamed', undefined],
  ['names a file', 'bank writes renamed', undefined],
  ['occurs in no run', 'bank gets refund from c1', 9],
])('a step that %s (%s) has the index %s as missing', async (_, text, missing) => {
  // No run has ten such steps in a row.
  const texts = [...Array<string>(9).fill('bank writes charges'), text]
  const steps = texts.map((one, i) => ({ text: one, after: i === 0 ? [] : [i - 1] }))
  const search = (maxWork: number) =>
    searchNearby({ ...failure, situation: { steps, waits: {} } }, paying({ remembers: 'disk' }), undefined, {
      maxWork,
    })
  expect(await search(50_000)).toMatchObject({ answer: 'no-longer-occurs', missing })
  // A few runs are no evidence.
  if (missing) expect((await search(3000)).missing).toBeUndefined()
})

it('fixed failures take one line together, also after a refactoring', async () => {
  await storeFailures(3)
  expect(await tested({ remembers: 'disk' })).toMatch(
    /^seedbed: "paying": 3 stored failures pass \d+ nearby runs \(no proof of a fix\)\. Commit their file\. Search deeper: `npx seedbed replay pay\.js\.seedbed\.json --nearby`$/,
  )
  expect(await tested({ remembers: 'disk' })).toBe('')
  // The file gets another name, so no run has all stored steps.
  expect(await tested({ remembers: 'disk', file: 'payments' })).toMatch(
    /^seedbed: "paying": 3 stored failures pass \d+ nearby runs \(no proof of a fix\)\. Search deeper: .*$/,
  )
  expect(await tested({ retries: 0 }, 100)).toMatch(
    /^.* Check \w{8}: the failure had .*\. Also check \w{8}, \w{8}\. .*$/,
  )
  expect(await tested({ remembers: 'disk', check: 'single' })).toMatch(/^.* Check \w{8}: it is not tested.*$/)
})

it('outdated failures are gaps, and those with the same warning take one line together', async () => {
  await storeFailures(3, { uses: ['requests {amount, order}'] })
  expect(await tested({ remembers: 'disk', extra: { currency: 1 } })).toMatch(
    /has run no seeds\n.*outdated: the scenario no longer has requests \{amount, order\}\..*untested: \['stored-plan-outdated:/s,
  )
  rmSync('pay.js.seedbed.json')
  for (const seed of [0, 1])
    keepRegression('pay.js', { test: 'paying', failure: { ...failure, seed, parameters: { size: 1 } } })
  expect(await tested({ remembers: 'disk' })).toMatch(/^.*seed 0\), like \w{8}, was not run.*$/)
})

it('one write records the fixes of all stored failures', async () => {
  await storeFailures(3)
  const { ino } = statSync('pay.js.seedbed.json')
  const versions = new Set<number>()
  const watching: Check = {
    name: 'watching',
    alteredData: false,
    monitor: () => ({ end: () => (versions.add(statSync('pay.js.seedbed.json').ino), { verdict: 'pass' }) }),
  }
  await tested({ remembers: 'disk', checks: [watching] })
  expect([...versions]).toEqual([ino])
  expect(readRegressions('pay.js').map(({ fixed }) => fixed !== undefined)).toEqual([true, true, true])
})

it('SEEDBED_SEEDS below 100 adds no seeds, and lists what they have left open', async () => {
  const log = vi.spyOn(console, 'log').mockReturnValue()
  const never = sometimes('a miracle', () => ({ changed: () => false }))
  const of = variant(paying({ remembers: 'disk' }), { sometimes: [never] })
  vi.stubEnv('SEEDBED_SEEDS', '2')
  await assertPasses(of, { file: 'pay.js' })
  expect(log.mock.calls.join()).toMatch(/left open: none of 2 runs reached the state "a miracle"$/m)
  const typo = variant(of, { checks: [ensure('typo', ({ bank }: any) => !bank.typo)] })
  await expect(assertPasses(typo, { file: 'pay.js' })).rejects.toThrow('check-unknown-field')
})

/** A check that has nothing to judge in a run with fewer requests. */
const needingRequests = (name: string, least: number): Check => ({
  name,
  monitor: () => ({
    end: ({ history }) =>
      history.length >= least
        ? { verdict: 'pass' }
        : { verdict: 'undecided', reason: `${name} judged nothing`, isVacuous: true },
  }),
})

it('a test says so if the check of a stored failure has nothing to judge, but not if another check has', async () => {
  await storeFailures(1)
  const other = { remembers: 'disk', checks: [needingRequests('other', 6)] }
  expect(await tested(other)).toContain('its situation occurred again')
  expect(readRegressions('pay.js')[0].fixed).not.toHaveProperty('plan')
  expect(await tested({ ...other, timeout: 110 })).toBe('')
  await storeFailures(1)
  expect(
    await tested({ remembers: 'disk', check: 'single', checks: [needingRequests('once', 6)] }),
  ).toContain('and the stored plan is undecided: once judged nothing')
})

it('all stored failures of a test share one budget, which grows with its seeds', async () => {
  const countRuns = async (failures: number, seeds: number) => {
    await storeFailures(failures)
    return Number(/\d+(?= nearby runs)/.exec(await tested({ remembers: 'disk' }, seeds))![0])
  }
  const ofOne = await countRuns(1, 100)
  expect(ofOne).toBeLessThan(130)
  expect(await countRuns(3, 100)).toBeLessThan(1.1 * ofOne)
  expect(await countRuns(1, 200)).toBeGreaterThan(1.8 * ofOne)
})

it('a small budget also limits the runs that record a fix, and later searches repeat only those', async () => {
  const fixed = paying({ remembers: 'disk' })
  const onRun = vi.fn()
  const { runs, fix } = await searchNearby(failure, fixed, undefined, { maxWork: 4000, onRun })
  expect(onRun.mock.calls.length - runs).toBeLessThanOrEqual(3)
  keepRegression('pay.js', { test: 'paying', failure, fixed: fix })
  const later = await searchNearby(failure, fixed, undefined, { fix: readRegressions('pay.js')[0].fixed })
  expect(later.fix).toEqual(fix)
  expect(later.runs).toBeLessThanOrEqual(5)
})

it('a test with one seed still exposes an incomplete fix', async () => {
  keepRegression('pay.js', { test: 'paying', failure })
  expect(await tested({ remembers: 'memory' })).toContain('passes with the changed code, but')
})

it('a fix verified with SEEDBED_NEARBY later needs few runs and no warning, and a regression is still found', async () => {
  keepRegression('pay.js', { test: 'paying', failure })
  vi.stubEnv('SEEDBED_NEARBY', '1')
  expect(await tested({ remembers: 'disk' })).toMatch(
    /passes [\d,]+ nearby runs \(its situation occurred again; no proof of a fix\)\. This is recorded/,
  )
  vi.unstubAllEnvs()
  const [{ fixed: fix }] = readRegressions('pay.js')
  for (const [timeout, most] of [
    [100, 30],
    [150, 400],
  ]) {
    expect(await tested({ remembers: 'disk', timeout })).toBe('')
    expect(
      (await searchNearby(failure, paying({ remembers: 'disk', timeout }), undefined, { fix })).runs,
    ).toBeLessThanOrEqual(most)
  }
  // This edit makes the fix incomplete, although the stored plan has the same events. Earlier releases have recorded only its digest.
  const edited = paying({ remembers: 'memory' })
  expect((await replay(failure, edited)).result.digest).toBe(fix!.digests[0])
  for (const digests of [fix!.digests, fix!.digests.slice(0, 1)])
    expect((await searchNearby(failure, edited, undefined, { fix: { ...fix!, digests } })).answer).toBe(
      'fails',
    )
  expect(await tested({ timeout: 400 })).toMatch(/violates once.*pay\.js\.seedbed\.json/s)
})

it('searchNearby exposes an incomplete fix with a crash and further requests after the original failure', async () => {
  const counting = (stores: 'nothing' | 'memory' | 'disk') =>
    scenario({
      name: 'counting',
      servers: services({
        n1: (env: Env) => {
          let isClosed = false
          return {
            start: () => void (isClosed = stores === 'disk' && env.disk.recover('closed').length > 0),
            operate() {
              isClosed = stores !== 'nothing'
              env.disk.append('closed', true)
              env.disk.flush()
            },
            serve: () => (!isClosed && env.disk.read('closed').length > 0 ? 'late' : 'fine'),
          }
        },
      }),
      clients: callers('n1', { count: 1, request: ({ n }) => ({ n }) }),
      faults: nemesis({ only: ['crash'] }),
      duration: 1000,
      defaultChecks: false,
      checks: [
        {
          name: 'closed',
          monitor: () => ({
            end: ({ history }) =>
              history.some(({ output }) => output === 'late')
                ? { verdict: 'fail', message: 'served' }
                : { verdict: 'pass' },
          }),
        },
      ],
    })
  const closing = { fault: 'operate' as const, node: 'n1', command: 'close', at: 5 }
  const short = {
    faults: [closing],
    operations: [{ id: 1, client: 'c1', at: 0, input: { n: 1 } }],
    duration: 12,
    calm: true,
  }
  const found = failureOf(await run(counting('nothing'), { seed: 0, plan: short, trace: true }), 'counting')
  const { failed, runs } = await searchNearby(found, counting('memory'))
  expect(failed!.plan).toMatchObject({ calm: true, faults: [{ fault: 'operate' }, { fault: 'crash' }] })
  expect(failed!.plan.operations.at(-1)!.at).toBeGreaterThan(short.duration)
  expect(runs).toBeLessThan(10)
})

it('in watch mode, a real bug is stored as a regression, but an error that looks like a typo is not', async () => {
  vi.stubEnv('VITEST_MODE', 'WATCH')
  await expect(assertPasses(paying(), { file: 'pay.js', report: false })).rejects.toThrow('violates once')
  const lines = readRegressions('pay.js')
  expect(lines).toHaveLength(1)
  expect(await tested({ remembers: 'dsik' })).toContain(
    'is not stored, because the next test run finds it again',
  )
  expect(readRegressions('pay.js')).toEqual(lines)
})

it('a failure file still replays identically after its JSON keys are sorted', async () => {
  const sorted = JSON.stringify(failure, (_, value) =>
    value?.constructor === Object
      ? Object.fromEntries(
          Object.keys(value)
            .sort()
            .map((key) => [key, value[key]]),
        )
      : value,
  )
  expect(await replay(parseFailure(sorted), paying())).toMatchObject({ reproduced: true, sameDigest: true })
})
