// @module-tag long
import assert from 'node:assert'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ensure, nemesis, scenario } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import { replay } from 'seedbed/search'
import { assertPasses } from 'seedbed/test'
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest'
import { isMoreFrequent } from '../../../src/tools/campaign/known-failures.js'
import { addAccepted, readAcceptedCauses } from '../../../src/tools/files/accepted.js'

const folder = mkdtempSync(join(tmpdir(), 'known-'))
const accepted = join(folder, 'lock.test.lock.accepted-causes.txt')
afterAll(() => rmSync(folder, { recursive: true }))
afterEach(() => vi.restoreAllMocks())

/** n1 leads. The known bug: n2 also leads after a restart. */
function lock({ leads = (id, hasRestarted) => id === 'n2' && hasRestarted, later = () => {} } = {}) {
  const process = (env) => ({
    balance: 0,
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

test('an accepted failure is recorded with its frequency, counted, and passes with other seeds', async () => {
  expect(readFileSync(accepted, 'utf8')).toMatch(
    /^one-leader: any violation {2}# \d+ of 80 runs, only with faults$/m,
  )
  const log = vi.spyOn(console, 'log')
  await check(lock(), { from: 1000 })
  expect(log.mock.calls.join()).toMatch(
    /no new violation.*known failure "one-leader: any violation" in \d+ of 80 runs/,
  )
})

test('the summary says when it has disappeared', async () => {
  const log = vi.spyOn(console, 'log')
  await check(lock({ leads: () => false }))
  expect(log.mock.calls.join()).toContain('did not occur in 80 runs')
})

test('a campaign that a new failure ends does not say that the known one has disappeared', async () => {
  const log = vi.spyOn(console, 'log')
  const tested = lock({ leads: () => assert.fail('a new bug') })
  await expect(check(tested)).rejects.toThrow('a new bug')
  expect(log.mock.calls.join()).not.toContain('did not occur')
})

test('a new bug that occurs only after the known one is found, and replays without the file', async () => {
  const tested = lock({ later: (server) => server.balance-- })
  const { verdict, findings } = await judgeCampaign(tested, { seeds: 80, accepted })
  expect([verdict, findings[0].failure.plan.ignoredChecks]).toEqual(['fail', ['one-leader']])
  expect(await replay(findings[0].failure, tested)).toMatchObject({
    sameDigest: true,
    result: { violations: [{ check: 'solvent' }] },
  })
})

test('a failed seed is announced before the test ends', async () => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  await expect(check(lock(), { accepted: [] })).rejects.toThrow('one-leader')
  expect(write.mock.calls[0][0]).toMatch(/^seedbed: "lock": seed \d+ has failed \(one-leader\)/)
})

test.each([
  ['has become more frequent', (_id, hasRestarted) => hasRestarted],
  ['now occurs without faults', (id) => id === 'n3'],
])('a known failure that %s fails', async (text, leads) => {
  await expect(check(lock({ leads }))).rejects.toThrow(text)
})

test('an accepted error does not accept another one', async () => {
  const options = { accepted: join(folder, 'errors.txt') }
  await accept(lock({ later: (server) => server.log.push(1) }), options)
  await check(lock({ later: (server) => server.log.push(2) }), options)
  await expect(check(lock({ later: (server) => server.peers.size }), options)).rejects.toThrow(
    "reading 'size'",
  )
})

test('accepting again updates counts, and keeps comments and the lines of earlier versions', () => {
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
  expect(readAcceptedCauses(file)).toEqual({
    file,
    ids: ['a: old', 'b: new'],
    frequencies: new Map([['b: new', frequency]]),
  })
})

test('the comparison of frequencies agrees with exact arithmetic', () => {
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
