import { join } from 'node:path'
import { scenario } from 'seedbed'
import { programs } from 'seedbed/node'
import { describeRaces, type RacesOptions, type RacesResult } from 'seedbed/races'
import { findRacesWith } from '../../../src/services/races/find-races.js'
import { RaceRunner, type Runners, type Searched } from '../../../src/services/races/runner.js'
import { redis } from 'seedbed/redis'
import { describe, expect, test } from 'vitest'

const requests = join(import.meta.dirname, 'programs/counters.http')
const BOTH = 'data in cache/both: POST /n00 twice'
const OWN = 'data in cache/n20: POST /n20 twice'

/** Returns a search that runs each batch only once for all tests, and lists the batches that it has asked for. */
function counters(fragile = '') {
  const servers = programs({ api: './programs/counters.cjs', cache: redis() }, { env: { FRAGILE: fragile } })
  const runner = new RaceRunner(scenario({ name: 'counters', servers, duration: 1000, checks: [] }), {
    requests,
  })
  const known = new Map<number, Searched>()
  return async (options: RacesOptions = {}): Promise<RacesResult & { batches: number[] }> => {
    const batches: number[] = []
    const runners: Runners = {
      size: 1,
      async search(batch, watch) {
        batches.push(batch)
        if (!known.has(batch)) known.set(batch, await runner.search(batch, watch))
        return known.get(batch)!
      },
      confirm: (attempts) => runner.confirm(attempts),
    }
    return { ...(await findRacesWith('counters', options, { runners })), batches }
  }
}

const inShards = async (find: ReturnType<typeof counters>, options: RacesOptions = {}) => [
  await find({ ...options, shard: '1/2' }),
  await find({ ...options, shard: '2/2' }),
]

describe('shards', { timeout: 600_000 }, () => {
  const find = counters()

  test('report a cause that two batches have only once', async () => {
    const whole = await find()
    expect(whole.findings).toMatchObject([
      { id: BOTH, also: expect.arrayContaining(['POST /n29 twice']) },
      { id: OWN },
    ])
    const shards = await inShards(find)
    expect(shards.map(({ findings }) => findings)).toEqual(whole.findings.map((finding) => [finding]))
    const routes = shards.flatMap((one) => one.routes)
    expect([routes.length, new Set(routes)]).toEqual([30, new Set(whole.routes)])
    expect(shards[0].share).toMatchObject({ writing: 30, shard: { leftToOthers: shards[1].share.raced } })
  })

  test('pass with the accepted ids of the whole, and one of them reports each unused id', async () => {
    const unused = [
      'gone',
      'data in cache/n25: POST /n25 twice',
      'data in cache/n01: POST /n01 and background work on cache/n01',
    ]
    const accepted = [BOTH, OWN, ...unused]
    expect(await find({ accepted })).toMatchObject({ verdict: 'pass', unusedAccepted: unused })
    expect(await inShards(find, { accepted })).toMatchObject([
      { verdict: 'pass', unusedAccepted: [unused[0]], batches: [0] },
      { verdict: 'pass', unusedAccepted: unused.slice(1) },
    ])
  })

  test('a shard without a batch says so', async () => {
    const result = await find({ shard: '3/3' })
    expect(result).toMatchObject({ verdict: 'pass', findings: [], batches: [2] })
    expect(describeRaces(result)).toMatch(
      /0 of 30 writing routes raced · shard 3\/3 leaves 30 to the others[^]*work for only 2 of 3 shards/,
    )
  })

  test.each([
    ['n0|n1[0-3]', 'pass'],
    ['n0|n2', 'undecided'],
  ])('have the verdict of the whole if the routes %s cannot be raced', async (fragile, verdict) => {
    const findFewer = counters(fragile)
    const accepted = [BOTH, OWN]
    const all = [await findFewer({ accepted }), ...(await inShards(findFewer, { accepted }))]
    expect(all.map((result) => result.verdict)).toEqual([verdict, verdict, verdict])
  })

  test('an invalid shard is refused', async () => {
    await expect(find({ shard: '3/2' })).rejects.toThrow(
      'shard must be INDEX/COUNT, such as 2/5 for the second of five shards, but got "3/2"',
    )
  })
})
