import { describe, expect, it } from 'vitest'
import { at } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import { cluster, programs, smokeTest, syncDevices } from 'seedbed/node'
import { recordFailure, replay, shrink } from 'seedbed/search'
import { collectSmokeWarnings } from '../../../src/runs/search/campaign-warnings.js'
import { of, ran } from '../cluster/members.js'

const FILE = './fixtures/exiting.mjs'
const judge = (servers, parts, options) =>
  judgeCampaign(of(servers, parts), { seeds: 2, shrink: 0, workers: 1, ...options })
const exitOnce = ({ store }) => {
  if (store.get('exited')) return
  store.set('exited', true)
  setTimeout(() => process.exit(1), 10)
}

describe('a non-zero exit', () => {
  it('causes one warning for all members and seeds, also in seeds without stack traces', async () => {
    const { verdict, warnings } = await judge(cluster(exitOnce), {}, { from: 104 })
    expect(verdict).toBe('pass')
    expect(warnings).toEqual([expect.stringMatching(/at exits.test.js:\d+: 6 times, .* n1 in seed 104/)])
  })

  it.each([
    ['exit', 2],
    ['exitCode', 3],
    ['abort', 4],
  ])('by process.%s names its line once, although the smoke test exits too', async (WAY, line) => {
    const servers = programs({ job: FILE }, { env: { WAY }, restartAfter: Infinity })
    const { warnings } = await judge(servers, { checks: [smokeTest({ optional: ['job'] })] })
    expect(warnings).toEqual([expect.stringContaining(`at exiting.mjs:${line}: 2 times`)])
  })

  it('replaces the warning of the smoke test about a program that recovers', async () => {
    const { warnings } = await judge(programs({ job: './fixtures/exiting-once.mjs' }))
    expect(warnings).toEqual([expect.stringContaining('[non-zero-exit]')])
  })

  it('does not suppress other warnings of the smoke test', () => {
    const smoke = { warnings: ['job exited', 'db stayed idle'], exitWarnings: ['job exited'] }
    expect(collectSmokeWarnings(smoke)).toEqual([expect.stringContaining('db stayed idle')])
  })

  it('is a violation with failOnExit, even with mayFail', async () => {
    expect((await ran(cluster(exitOnce, { mayFail: true, failOnExit: true }))).verdict).toBe('fail')
  })

  it('causes no warning with mayFail', async () => {
    expect((await judge(cluster(exitOnce, { mayFail: true }))).warnings).toEqual([])
  })

  it.each([
    [0, 'pass'],
    [143, 'pass'],
    [undefined, 'pass'],
    [1, 'fail'],
  ])('after SIGTERM with the code %s has the verdict %s under failOnExit', async (code, verdict) => {
    const start = () => void (code === undefined || process.on('SIGTERM', () => process.exit(code)))
    const faults = [at(100).operate('n1', 'leave')]
    expect((await ran(cluster(start, { failOnExit: true }), { faults })).verdict).toBe(verdict)
  })

  it('is a violation with failOnExit, which shrinks and replays', async () => {
    const strict = of(cluster(exitOnce, { failOnExit: true }), { faults: [at(5).crash('n3').lasting(10)] })
    const { failure } = await shrink(await recordFailure(strict, { seed: 0 }), strict)
    expect(failure.violation.message).toMatch(/exit with code 1 at exits.test.js:\d+/)
    expect(failure.plan.faults).toEqual([])
    expect(await replay(failure, strict)).toMatchObject({ reproduced: true, sameDigest: true })
  })
})

describe('a device in a module', () => {
  const runDevices = (IN, WAY) =>
    ran(
      { count: 1, process: () => ({}) },
      syncDevices(FILE, {
        env: { IN, WAY },
        count: 2,
        changes: 1,
        duration: 2000,
        within: 5000,
        idleRate: 0,
      }),
    )

  it.each(['change', 'read'])('fails the run if %s throws a TypeError', async (name) => {
    expect((await runDevices(name, 'bug')).violations).toMatchObject([
      { check: 'no-uncaught-errors', place: 'exiting.mjs:6' },
    ])
  })

  it.each(['offline', 'fetch'])('may reject a change with an expected error: %s', async (way) => {
    expect((await runDevices('change', way)).violations).toEqual([])
  })

  it('has its non-zero exits counted', async () => {
    expect((await runDevices('change', 'exit')).exits).toMatchObject([{ where: 'at exiting.mjs:2' }])
    expect((await runDevices('change', 'success')).exits).toBeUndefined()
  })
})
