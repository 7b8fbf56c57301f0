/** The search and stories with programs. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { type Check, ensure, type Env, nemesis, run, scenario, type Sim, story, callers } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import { inProduction, programs, visitors } from 'seedbed/node'
import { campaign, recordFailure, shrink } from 'seedbed/search'
import { standIn } from '../../../src/hosting/node/stand-ins/index.js'
import { createProcess } from '../../../src/engine/kernel/index.js'

const folder = mkdtempSync(join(tmpdir(), 'seedbed-shrink-'))
afterAll(() => rmSync(folder, { recursive: true }))

it('a plan of programs loses most faults and requests in a dozen runs', async () => {
  const file = join(folder, 'app.cjs')
  writeFileSync(file, `require('http').createServer((req, res) => res.end(req.url)).listen(3000)`)
  const fewAnswers: Check = {
    name: 'few-answers',
    monitor: () => ({
      end: ({ history }) =>
        history.some(({ process, outcome }) => process === 'c2' && outcome === 'ok')
          ? { verdict: 'fail', message: 'a guest was served' }
          : { verdict: 'pass' },
    }),
  }
  const guests = scenario({
    name: 'guests',
    servers: programs({ app: file, other: file }),
    clients: visitors(['http://app:3000/{id}'], { count: 4, requests: 10 }),
    faults: nemesis({ only: ['exit'], nodes: ['other'] }),
    faultModel: inProduction,
    duration: 5_000,
    checks: [fewAnswers],
  })
  const { before, after } = (await shrink(await recordFailure(guests, { seed: 0 }), guests, { runs: 15 }))!
  expect(before.faults).toBeGreaterThan(0)
  expect([before.operations, after.faults]).toEqual([40, 0])
  expect(after.operations).toBeLessThanOrEqual(3)
})

it('the exports of a program count as its fields', async () => {
  const desk = programs({ desk: '../node/programs/ticket-desk.js' })
  const checks = [ensure('c', (all) => !(all.desk.exports.minutes > 5))]
  const { reasons } = await judgeCampaign(scenario({ name: 'desk', servers: desk, duration: 100, checks }), {
    seeds: 1,
  })
  expect(reasons[0].message).toMatch(/"exports.minutes" .*servers have: exports.seconds/)
})

it('a story goes on to the timers of a program, and shows its exports', async () => {
  const servers = programs({ desk: '../node/programs/ticket-desk.js' })
  const told = story(scenario({ name: 'desk', servers, duration: 1, checks: [] }), async (sim: Sim) => {
    await sim.nextTimer('desk')
    await sim.until(() => false, { within: 0 })
  })
  const { violations } = await run(told, { seed: 1, trace: true })
  expect(violations[0].message).toContain('desk is up · exports.seconds 1')
})

it('programs in production get the check for leaks, also behind a function of the user', () => {
  const { process, ...servers } = programs({ desk: '../node/programs/ticket-desk.js' })
  const wrapped = scenario({
    name: 'wrapped',
    servers: { ...servers, process: (env: Env) => createProcess(process, env) },
    clients: callers('desk', { count: 1, request: () => 1 }),
    faultModel: inProduction,
    duration: 100,
    checks: [],
  })
  expect(wrapped.options({}).checks.map(({ name }) => name)).toEqual(['recovers', 'no-leaks'])
})

// This replaces the clocks and sources of randomness for good, as an earlier test of programs in the same process does.
standIn()

it.each([
  ['Math.random', Math.random],
  ['Date.now', Date.now],
  ['performance.now', performance.now.bind(performance)],
])('a protocol that has saved %s fails also after programs have run', async (name, saved) => {
  const process = (env: Env) => ({ start: () => env.send('n1', { body: saved() >= 0 }), receive() {} })
  const sending = scenario({ name: 'sending', servers: { count: 1, process }, duration: 100, checks: [] })
  const { failures } = await campaign(sending, { seeds: 3 })
  expect(failures[0].violations[0].message).toContain(`${name}() (search.test.ts:`)
})
