import assert from 'node:assert'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ensure, nemesis, scenario, story, variant } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import { replay } from 'seedbed/search'
import { assertPasses } from 'seedbed/test'
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest'
import { isMoreFrequent } from '../../../src/tools/campaign/failure-rate.js'
import { getFailureId } from '../../../src/runs/run/failure-id.js'
import { CampaignSeeds } from '../../../src/tools/campaign/campaign-seeds.js'
import { runCampaign } from '../../../src/tools/campaign/pipeline.js'
import { createCampaignJob } from '../../../src/tools/campaign/options.js'
import { addAccepted, readAcceptedCauses } from '../../../src/tools/files/accepted.js'

const folder = mkdtempSync(join(tmpdir(), 'known-'))
const accepted = join(folder, 'lock.test.lock.accepted-causes.txt')
afterAll(() => rmSync(folder, { recursive: true }))
afterEach(() => vi.restoreAllMocks())

/** Without a bug, the data of these checks never changes. */
const UNCHANGING = ['check-sees-no-change:one-leader', 'check-sees-no-change:solvent']

/** n1 leads. The known bug: n2 also leads after a restart. */
function lock({ leads = (id, hasRestarted) => id === 'n2' && hasRestarted, later = () => {} } = {}) {
  const process = (env) => ({
    balance: 0,
    coin: env.random('coin').chance(0.5),
    start() {
      this.isRival = leads(env.id, env.disk.read('starts').length > 0)
      env.disk.append('starts', 1)
      env.disk.flush()
      if (this.isRival) env.setTimer('later', 5)
    },
    timeout() {
      later(this)
    },
  })
  const checks = [
    ensure('one-leader', (all) => !Object.values(all).some(({ isRival }) => isRival)),
    ensure('solvent', (all) => Object.values(all).every(({ balance }) => balance >= 0)),
  ]
  return scenario({
    name: 'lock',
    servers: { count: 5, process },
    faults: nemesis({ only: ['crash'], most: 1 }),
    duration: 1000,
    checks,
    untested: UNCHANGING,
  })
}

const check = (tested, options) =>
  assertPasses(tested, {
    file: join(folder, 'lock.test.js'),
    seeds: 80,
    store: false,
    shrink: 20,
    ...options,
  })

async function accept(tested, options) {
  vi.stubEnv('SEEDBED_ACCEPT', '1')
  await check(tested, options).finally(() => vi.unstubAllEnvs())
}

beforeAll(() => accept(lock()))

test('a failure accepted as known is recorded with its frequency, and is counted without failing the test on other seeds', async () => {
  expect(readFileSync(accepted, 'utf8')).toMatch(
    /^one-leader: any violation {2}# \d+ of 80 runs, only with faults$/m,
  )
  const log = vi.spyOn(console, 'log')
  await check(lock(), { from: 1000 })
  expect(log.mock.calls.join()).toMatch(
    /no new violation.*known failure "one-leader: any violation" in \d+ of 80 runs\s+This check is off/,
  )
})

test('the test summary says when a known failure no longer occurs', async () => {
  const log = vi.spyOn(console, 'log')
  await check(lock({ leads: () => false }))
  expect(log.mock.calls.join()).toContain('did not occur in 80 runs')
})

test('a campaign stopped by a new failure does not claim that the known one has disappeared', async () => {
  const log = vi.spyOn(console, 'log')
  const tested = lock({ leads: () => assert.fail('a new bug') })
  await expect(check(tested)).rejects.toThrow('a new bug')
  expect(log.mock.calls.join()).not.toContain('did not occur')
})

test('a new bug hidden behind a known failure is found, and replays without the known-failures file', async () => {
  const tested = lock({ later: (server) => server.balance-- })
  const { verdict, findings } = await judgeCampaign(tested, { seeds: 80, accepted })
  expect([verdict, findings[0].failure.plan.ignoredChecks]).toEqual(['fail', ['one-leader']])
  expect(await replay(findings[0].failure, tested)).toMatchObject({
    sameDigest: true,
    result: { violations: [{ check: 'solvent' }] },
  })
})

test.each([
  ['has become more frequent', (_id, hasRestarted) => hasRestarted],
  ['now occurs without faults', (id) => id === 'n3'],
])('a known failure fails the test if it %s', async (text, leads) => {
  await expect(check(lock({ leads }))).rejects.toThrow(text)
})

test.each([
  ['1.3.0 is compared without the seeds of the newer blackouts strategy', '', 5, 'pass'],
  ['1.3.0 still fails the test if the older strategies exceed it', '', 1, 'fail'],
  ['this version is compared with all seeds, including the blackouts strategy', '[scenario]\n', 5, 'fail'],
])('the rate of a known failure recorded by %s', async (_, heading, count, verdict) => {
  const file = join(folder, 'rate.txt')
  writeFileSync(file, `${heading}no-joint-restart: any violation  # 1 of 5000 runs, only with faults\n`)
  const process = (env) => ({
    startedAt: env.now(),
    start: () => env.setTimer('save', 100),
    timeout() {
      env.disk.append('log', 1)
      this.start()
    },
  })
  const isRare = (all) => {
    const times = Object.values(all).map(({ startedAt }) => startedAt)
    return times.filter((at) => at > 0 && at === times[0]).length < count
  }
  const tested = scenario({
    name: 'restarts',
    servers: { count: 5, process },
    faults: nemesis(),
    duration: 1000,
    checks: [ensure('no-joint-restart', isRare)],
  })
  expect((await judgeCampaign(tested, { from: 20, seeds: 60, accepted: file })).verdict).toBe(verdict)
})

test('marking one uncaught error as known does not suppress a different one', async () => {
  const options = { accepted: join(folder, 'errors.txt') }
  await accept(lock({ later: (server) => server.log.push(1) }), options)
  await check(lock({ later: (server) => server.log.push(2) }), options)
  await expect(check(lock({ later: (server) => server.peers.size }), options)).rejects.toThrow(
    "reading 'size'",
  )
})

let files = 0
/** Returns the options of a short test with its own files. */
const separate = () => ({ file: join(folder, `${files++}.test.js`), seeds: 12, shrink: 0, report: false })
const withRivals = (later) => lock({ leads: (id) => id === 'n2', later })

test('a violation of determinism cannot be marked as known', async () => {
  await expect(
    accept(
      withRivals(() => Math.random()),
      separate(),
    ),
  ).rejects.toThrow('violates determinism')
})

test('a known violation does not suppress another violation at the same event', async () => {
  const checks = ['first', 'second'].map((name) => ensure(name, () => false))
  const options = { ...separate(), accepted: ['first: any violation'] }
  await expect(check(variant(lock(), { checks }), options)).rejects.toThrow('violates second')
})

test('a known error hides a later error in the same run only in the old file format without headings', async () => {
  const options = { ...separate(), accepted: join(folder, 'later.txt') }
  const failing = (...messages) => {
    const process = (env) => ({
      start: () => env.setTimer(messages[env.id[1] - 1], Number(env.id[1])),
      timeout: (text) => assert.fail(text),
    })
    return scenario({
      name: 'failing',
      servers: { count: messages.length, process },
      duration: 9,
      checks: [],
    })
  }
  await accept(failing('known'), options)
  await expect(check(failing('known', 'later'), options)).rejects.toThrow(/AssertionError.*later/)
  writeFileSync(options.accepted, readFileSync(options.accepted, 'utf8').replace(/^\[.*\n| \{.*/gm, ''))
  await check(failing('known', 'later'), options)
})

test('a known assertion failure still matches on another line, but does not suppress a different assertion', async () => {
  const options = separate()
  await accept(
    withRivals(({ balance }) => assert.strictEqual(balance, 1)),
    options,
  )
  await check(
    withRivals(({ balance }) => assert.strictEqual(balance, 1)),
    options,
  )
  const other = withRivals(({ balance }) => assert.strictEqual(balance, 100))
  await expect(check(other, options)).rejects.toThrow('now comes from another assertion')
})

test('a known assertion failure in a test script does not suppress an identical assertion on a second line', async () => {
  const options = separate()
  const tell = (hasSecond) =>
    story(lock(), async (sim) => {
      if (hasSecond && sim.node('n1').process.coin) assert.strictEqual(0, 1)
      assert.strictEqual(0, 1)
    })
  await accept(tell(false), options)
  await check(tell(false), options)
  await expect(check(tell(true), options)).rejects.toThrow('now occurs at')
})

test.each([
  ["ENOSPC: no space, mkdir '/data/dq'", "ENOSPC: no space, mkdir '/data/xr/sync'", true],
  ["ENOENT: open 'abc.json'", "ENOENT: open 'xyz.json'", true],
  ['cannot save ./data/ab', 'cannot save C:\\data\\cd', true],
  ["ENOSPC: no space, mkdir '/a'", "ENOSPC: no space, open '/a'", false],
  ["undefined (reading 'size')", "undefined (reading 'push')", false],
])('getFailureId ignores only paths: "%s" and "%s" get the same id: %s', (one, other, isSame) => {
  const idOf = (message) => getFailureId({ check: 'no-uncaught-errors', message })
  expect(idOf(one) === idOf(other)).toBe(isSame)
})

test('a known failure id from 1.3.0 that contains a path still matches', async () => {
  const tested = withRivals(() => assert.fail(new Error("cannot open '/data/log'")))
  const ids = [
    'one-leader: any violation',
    "no-uncaught-errors: a handler of * threw Error: cannot open '/data/log'",
  ]
  await check(tested, { ...separate(), accepted: ids })
})

test('a known failure applies only to the test and parameters that it was recorded for', async () => {
  const options = separate()
  const { servers, checks, duration } = withRivals().options({})
  const tested = scenario({
    name: 'lock',
    parameters: { size: 1 },
    build: () => ({ servers, checks, duration, untested: UNCHANGING }),
  })
  await accept(tested, options)
  await check(tested, { ...options, parameters: { size: 1 } })
  for (const other of [{ name: 'other' }, { parameters: { size: 2 } }])
    await expect(check(tested, { ...options, ...other })).rejects.toThrow('violates one-leader')
})

test('SEEDBED_ACCEPT suppresses a stored regression only if it fails at the time of acceptance', async () => {
  const options = { ...separate(), store: true, seeds: 40 }
  await expect(check(withRivals(), { ...options, shrink: 50 })).rejects.toThrow('one-leader')
  await accept(withRivals(), options)
  await check(withRivals(), options)
  await accept(lock(), options)
  await expect(check(withRivals(), options)).rejects.toThrow('it was found before')
})

test('a stored regression re-enables a check whose failure is no longer marked as known', async () => {
  const options = { ...separate(), store: true }
  const tested = withRivals((server) => server.balance--)
  await expect(check(tested, { ...options, accepted: ['one-leader: any violation'] })).rejects.toThrow(
    'solvent',
  )
  await expect(check(withRivals(), options)).rejects.toThrow(/violates one-leader.*was stored for solvent/s)
})

test('the stored regression of a renamed test fails that test even if it now violates a different check', async () => {
  const options = { ...separate(), store: true }
  const named = (name) => ({ ...options, name, position: { id: name, tests: [name] } })
  await expect(check(withRivals(), named('old'))).rejects.toThrow('violates one-leader')
  const changed = variant(withRivals(), { name: 'lock', checks: [ensure('other', () => false)] })
  await expect(check(changed, named('new'))).rejects.toThrow(
    /violates other.*this violation is new: a plan that was stored by "old" for one-leader/s,
  )
})

test.each([
  ['a test is renamed', { test: 'old', runner: undefined }, {}],
  ['a test and its scenario are renamed', { test: 'old' }, { name: 'new' }],
  ['two tests share a name', { shared: true }, {}],
])('a stored plan fails with any error after its code has changed, if %s', async (_, fields, renamed) => {
  const options = { ...separate(), store: true }
  await expect(check(withRivals(), options)).rejects.toThrow('violates one-leader')
  const file = `${options.file}.seedbed.json`
  const [line] = JSON.parse(readFileSync(file, 'utf8')).regressions
  const runner = { name: 'vitest', title: expect.getState().currentTestName }
  writeFileSync(file, JSON.stringify({ regressions: [{ ...line, runner, ...fields }] }))
  const throws = variant(lock({ leads: (id, hasRestarted) => hasRestarted && assert.fail('a wrong fix') }), {
    name: 'lock',
    ...renamed,
  })
  await expect(check(throws, { ...options, store: false })).rejects.toThrow(
    /a wrong fix.*this violation is new/s,
  )
})

test('the stored plan of another test fails this one only with a failure that is not known', async () => {
  const options = { ...separate(), store: true }
  await accept(withRivals(), options)
  const other = { ...separate(), store: true, name: 'other' }
  await expect(check(withRivals(), other)).rejects.toThrow('violates one-leader')
  writeFileSync(`${options.file}.seedbed.json`, readFileSync(`${other.file}.seedbed.json`))
  await check(withRivals(), options)
  const insolvent = withRivals((server) => server.balance--)
  await expect(check(insolvent, options)).rejects.toThrow(
    /violates solvent.*was stored by "other" for one-leader/s,
  )
})

test('an interrupted test records no known failures', async () => {
  const options = { ...separate(), accepted: join(folder, 'interrupted.txt') }
  const signal = { aborted: false }
  const listener = { onRun: ({ seed }) => (signal.aborted = seed >= 3) }
  const job = await createCampaignJob(withRivals(), { ...options, signal }, options.file, listener, {
    accepts: true,
  })
  const { verdict } = await runCampaign(await CampaignSeeds.of(job))
  expect([verdict, existsSync(options.accepted)]).toEqual(['fail', false])
})

test('known failures are kept per test, and are shared between each test and the command line', () => {
  const file = join(folder, 'owners.txt')
  const [a, b, command] = ['a "x"]', 'b', undefined].map((test) => ({ test, configuration: ', size=2' }))
  for (const [id, owner] of [
    ['a: 1', a],
    ['b: 1', b],
    ['all: 1', command],
    ['a: 2', a],
  ])
    addAccepted(file, [id], 'seedbed', undefined, owner)
  const ids = [a, b, command, { configuration: '' }].map((owner) =>
    readAcceptedCauses(file, owner).ids.join(),
  )
  expect(ids).toEqual(['a: 1,a: 2,all: 1', 'b: 1,all: 1', 'a: 1,a: 2,b: 1,all: 1', ''])
})

test('marking a failure as known again updates its counts, and keeps comments and entries from earlier versions', () => {
  const file = join(folder, 'old.txt')
  writeFileSync(file, '# why\r\na: old\r\nb: new  # 1 of 9 runs, only with faults\r\n')
  const frequency = { count: 2, runs: 10, occursWithoutFaults: true }
  addAccepted(
    file,
    ['a: old', 'b: new'],
    'seedbed',
    new Map([
      ['a: old', frequency],
      ['b: new', frequency],
    ]),
  )
  expect(readFileSync(file, 'utf8')).toBe(
    '# why\r\na: old\r\nb: new  # 2 of 10 runs, also without faults\r\n',
  )
  expect(readAcceptedCauses(file, { configuration: '' })).toMatchObject({
    file,
    ids: ['a: old', 'b: new'],
    frequencies: new Map([['b: new', frequency]]),
  })
})

test("isMoreFrequent agrees with Fisher's exact test computed with bigints", () => {
  const choose = (n, k) =>
    k < 0 || k > n ? 0n : k === 0 ? 1n : (choose(n - 1, k - 1) * BigInt(n)) / BigInt(k)
  for (let before = 0; before <= 40; before++)
    for (let now = 1; now <= 25; now++) {
      let tail = 0n
      for (let k = now; k <= 25; k++) tail += BigInt(choose(25, k) * choose(40, before + now - k))
      const expected = 1000n * tail < choose(65, before + now) && 80 * now >= 75 * before
      expect(isMoreFrequent({ count: now, runs: 25 }, { count: before, runs: 40 })).toBe(expected)
    }
})
