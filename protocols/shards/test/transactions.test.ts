import { expect, it } from 'vitest'
import { at, run, scenario } from 'seedbed'
import { constant } from 'seedbed/network'
import { accounts, shardInvariants, shards, transferClient } from 'seedbed/protocols/shards'
import { CONTROLLER, replicaGroups } from '../configuration.js'

const layout = { shards: 2, replicas: 1, joined: 2 }
const ids = ['n1', 'n2', 'n3']

/** Account `0` is in the first shard, account `1` in the second. */
const asked = {
  c1: { at: 500, input: { f: 'transfer', from: '0', to: '1', amount: 3 } },
  c2: { at: 800, input: { f: 'read', accounts: ['0', '1'] } },
}

/**
 * Returns the balances that the second client reads when the first one crashes after a number of effects of its transfer, while a
 * shard moves.
 */
async function dyingAfter(effects: number) {
  const { history, violations, faults } = await run(
    scenario({
      name: 'half-a-transfer',
      servers: {
        count: 3,
        process: shards({ stateMachine: accounts({ opening: 10 }), ...layout }),
        groups: replicaGroups(ids, 1),
      },
      clients: {
        count: 2,
        process: transferClient({ ...layout, holdsLast: 100 }),
        workload: {
          draw: ({ client }) => [asked[client as keyof typeof asked]],
          probe: () => asked.c2.input,
        },
      },
      network: { latency: constant(2) },
      faults: [
        at(500).crash('c1', { afterEffects: effects }).until(1_900),
        at(510).operate(CONTROLLER, 'move', { shard: 0, group: 'g2' }),
      ],
      duration: 2_000,
      checks: shardInvariants,
    }),
    { seed: 1 },
  )
  expect(violations).toEqual([])
  const read = history.find(({ process, outcome }) => process === 'c2' && outcome === 'ok')
  return { read: read?.output, struck: faults['crash:between-effects']?.effective === 1 }
}

it('a transfer is carried out completely or not at all, wherever its client crashes', async () => {
  const seen: string[] = []
  for (let effects = 1; ; effects++) {
    const { read, struck } = await dyingAfter(effects)
    if (!struck) break
    seen.push(JSON.stringify(read))
  }
  // The client sends two prepares, the decision, and two finishes.
  const [before, after] = ['{"0":10,"1":10}', '{"0":7,"1":13}']
  expect(seen).toEqual([before, before, after, after, after])
})
