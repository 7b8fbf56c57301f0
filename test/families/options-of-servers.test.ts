import { expect, it } from 'vitest'
import { invariant, linearizable, run, scenario, services, variant, type ProcessFactory } from 'seedbed'
import { kv } from 'seedbed/check'
import { ofEachGroup } from 'seedbed/protocols/shards'
import { shardedKv } from 'seedbed/scenarios'
import { byOptionsOfServers } from '../../protocols/common/options-of-servers.js'

const checks = byOptionsOfServers({ limit: 3 }, ({ limit }) => [
  invariant<{ count: number }>(
    'within-limit',
    () =>
      ({ process }) =>
        process!.count > limit ? `above ${limit}` : undefined,
  ),
])

/** A server that counts up to `count` after its start. */
const counting =
  (count: number, settings?: { limit: number }): ProcessFactory =>
  (env) => ({
    count: 0,
    settings,
    start: () => env.setTimer('count', 1),
    timeout(this: { count: number }) {
      this.count = count
    },
  })

it.each<[string, Record<string, ProcessFactory>, string[]]>([
  ['applies the default limit to a server without options', { a: counting(4) }, ['above 3']],
  ['applies a higher limit that the server sets', { a: counting(5, { limit: 5 }) }, []],
  ['applies a lower limit that the server sets', { a: counting(2, { limit: 1 }) }, ['above 1']],
  [
    'accepts servers within their different limits',
    { a: counting(1, { limit: 1 }), b: counting(5, { limit: 5 }) },
    [],
  ],
  [
    'reports a value above the limits of all servers',
    { a: counting(1, { limit: 1 }), b: counting(6, { limit: 5 }) },
    ['above 5'],
  ],
])('a check built with byOptionsOfServers %s', async (_what, servers, expected) => {
  const of = scenario({ name: 'limits', servers: services(servers), duration: 10, checks })
  const { violations } = await run(of, { seed: 1 })
  expect(violations.map(({ message }) => message)).toEqual(expected)
})

it('ofEachGroup throws for a check that could never fail when applied per replica group', async () => {
  const of = variant(shardedKv, { checks: [ofEachGroup(linearizable(kv()))] })
  await expect(run(of, { seed: 1 })).rejects.toThrow('it could never fail')
})
