import { describe, expect, it } from 'vitest'
import { at, run, scenario, seconds } from 'seedbed'
import type { FaultSource } from 'seedbed/faults'
import { client, programs } from 'seedbed/node'
import { redis, type RedisOptions } from 'seedbed/redis'
import { SimulatedRedis } from './servers.js'

type Servers = Readonly<Record<string, RedisOptions>>
/** What is asked when: a server, and a command of its client's. */
type Asked = readonly [at: number, server: string, ...command: string[]]

/** Asks these servers by an ordinary client, and returns what it answers, or its error. */
async function answers(
  servers: Servers,
  asked: readonly Asked[],
  faults: readonly FaultSource[] = [],
  duration = 8,
): Promise<unknown[]> {
  const nodes = Object.entries(servers).map(([name, options]) => [name, redis(options)] as const)
  const of = scenario({
    name: 'answers',
    servers: programs({
      ...Object.fromEntries(nodes),
      program: '../../../test/hosting/node/programs/asks-redis.cjs',
    }),
    clients: {
      count: 1,
      process: client(async (words: string[]) => {
        const reply = await fetch('http://program/', { method: 'POST', body: JSON.stringify(words) })
        return reply.json()
      }),
      workload: {
        draw: () => asked.map(([time, ...words]) => ({ at: time, input: words })),
        probe: () => ['redis', 'ping'],
      },
    },
    faults,
    duration: seconds(duration),
    defaultChecks: false,
    checks: [],
  })
  const { history, violations } = await run(of, { seed: 1, outsideModel: true })
  expect(violations).toEqual([])
  return history.slice(0, asked.length).map(({ output }) => output)
}

/** What is left of two keys, one written 3 s and one 200 ms before the machine crashes. */
async function left(options: RedisOptions): Promise<unknown> {
  const asked: Asked[] = [
    [100, 'redis', 'set', 'early', '1'],
    [3000, 'redis', 'set', 'late', '2'],
    [6000, 'redis', 'mget', 'early', 'late'],
  ]
  return (await answers({ redis: options }, asked, [at(3200).crash('redis').until(3500)]))[2]
}

describe('redis', () => {
  it.each([
    [{ appendfsync: 'always' }, ['1', '2']],
    [{ appendfsync: 'everysec' }, ['1', null]],
    [{ appendfsync: 'no' }, [null, null]],
    [{}, [null, null]],
    [{ save: '2 1' }, ['1', null]],
    [{ appendonly: true, save: '' }, ['1', null]],
  ] as const)('with %j has %j after a crash', async (options, expected) => {
    expect(await left(options)).toEqual(expected)
  })

  it.each([{}, { save: '1 1' }])('with %j lets keys expire by the clock of its node', async (options) => {
    const asked: Asked[] = [
      [100, 'redis', 'set', 'lock', 'mine', 'PX', '1000', 'NX'],
      [500, 'redis', 'set', 'lock', 'yours', 'PX', '1000', 'NX'],
      [1500, 'redis', 'set', 'lock', 'yours', 'PX', '1000', 'NX'],
      // A snapshot was written at 2 s.
      [6000, 'redis', 'set', 'lock', 'mine', 'PX', '1000', 'NX'],
      [6500, 'redis', 'set', 'lock', 'yours', 'PX', '1000', 'NX'],
    ]
    expect(await answers({ redis: options }, asked)).toEqual(['OK', null, 'OK', 'OK', null])
  })

  it('says which commands it lacks', async () => {
    const [answer] = await answers({ redis: {} }, [[100, 'redis', 'geoadd', 'k', '1', '2', 'm']])
    expect(answer).toEqual({
      error:
        "ERR unknown command 'geoadd', with args beginning with: 'k' '1' '2' 'm' (GEOADD is not simulated by seedbed)",
    })
  })

  it('has replicas that reject writes until an operator promotes one', async () => {
    const servers = { redis: {}, 'redis-2': { replicaOf: 'redis' } }
    const asked: Asked[] = [
      [3000, 'redis', 'set', 'k', 'v'],
      [3100, 'redis-2', 'get', 'k'],
      [3200, 'redis-2', 'set', 'k', 'w'],
      [5000, 'redis-2', 'set', 'k', 'w'],
      [7000, 'redis', 'get', 'k'],
    ]
    const faults = [
      at(3500).crash('redis').until(4500),
      at(4000).operate('redis-2', 'promote'),
      at(5500).operate('redis', 'follow', 'redis-2'),
    ]
    expect(await answers(servers, asked, faults)).toEqual([
      'OK',
      'v',
      { error: "READONLY You can't write against a read only replica." },
      'OK',
      'w',
    ])
  })

  it('loses changes that a replica had not received when it is promoted', async () => {
    const servers = { redis: {}, 'redis-2': { replicaOf: 'redis' } }
    const asked: Asked[] = [
      [2000, 'redis', 'set', 'k', 'old'],
      [3000, 'redis', 'set', 'k', 'new'],
      [4000, 'redis-2', 'get', 'k'],
    ]
    const faults = [
      at(2500).partition(['redis-2'], ['redis', 'program']).until(3600),
      at(3500).operate('redis-2', 'promote'),
    ]
    expect(await answers(servers, asked, faults)).toEqual(['OK', 'OK', 'old'])
  })

  it('rejects writes without enough replicas', async () => {
    const servers = {
      redis: { minReplicasToWrite: 1, minReplicasMaxLag: 2 },
      'redis-2': { replicaOf: 'redis' },
    }
    const asked: Asked[] = [
      [2000, 'redis', 'set', 'k', 'v'],
      [4000, 'redis', 'set', 'k', 'v'],
      [7000, 'redis', 'set', 'k', 'v'],
      [7100, 'redis', 'eval', "return redis.call('set', 'k', 'v')", '0'],
    ]
    const faults = [at(3000).partition(['redis-2'], ['redis', 'program']).until(9000)]
    const error = 'NOREPLICAS Not enough good replicas to write.'
    expect(await answers(servers, asked, faults)).toEqual([
      'OK',
      'OK',
      { error },
      { error: expect.stringContaining(`${error} script:`) as unknown },
    ])
  })

  it('has replicas that connect again after a reset, also when they are just sending', async () => {
    const servers = { redis: {}, 'redis-2': { replicaOf: 'redis' } }
    const asked: Asked[] = [
      [5500, 'redis', 'set', 'k', 'v'],
      [7500, 'redis-2', 'get', 'k'],
    ]
    const faults = [at(5000).fault('reset-connections', { node: 'redis-2' })]
    expect(await answers(servers, asked, faults)).toEqual(['OK', 'v'])
  })

  it('gives a replica the port of its master, and the replica notices a long partition', async () => {
    const servers = { redis: { port: 7000 }, 'redis-2': { replicaOf: 'redis' } }
    const role = ['redis-2', 'role'] as const
    const faults = [at(5000).partition(['redis'], ['redis-2']).until(100_000)]
    const roles = await answers(
      servers,
      [
        [4000, ...role],
        [50_000, ...role],
        [90_000, ...role],
      ],
      faults,
      100,
    )
    expect(roles).toMatchObject([
      ['slave', 'redis', 7000, 'connected', 0],
      ['slave', 'redis', 7000, 'connected', 0],
      ['slave', 'redis', 7000, 'connect', 0],
    ])
  })

  it('may return a key twice from SCAN while most keys are deleted, but misses no remaining key', async () => {
    const names = Array.from({ length: 200 }, (_, i) => `k${i}`)
    const staying = names.filter((_, i) => i % 11 === 0)
    let repeated = 0
    for (let seed = 1; seed <= 10; seed++) {
      const client = await new SimulatedRedis(seed * 123_456_789).connect()
      await client.ask([['MSET', ...names.flatMap((name) => [name, '1'])]])
      const found: string[] = []
      for (let cursor = '', step = 0; cursor !== '0'; step++) {
        const [reply] = await client.ask([['SCAN', cursor || '0']])
        cursor = (reply as [string, string[]])[0]
        found.push(...(reply as [string, string[]])[1])
        if (step === 7) await client.ask([['DEL', ...names.filter((name) => !staying.includes(name))]])
      }
      expect(found).toEqual(expect.arrayContaining(staying))
      repeated += found.length - new Set(found).size
    }
    expect(repeated).toBeGreaterThan(0)
  })

  it('refuses words that redis.conf does not have', () => {
    expect(() => redis({ appendfsync: 'never' as 'no' })).toThrow(
      'redis.appendfsync: "never" is not "always", "everysec" or "no"',
    )
    expect(() => redis({ save: '60' })).toThrow('redis.save: "60" is not a list of seconds and changes')
  })
})
