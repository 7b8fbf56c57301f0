import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { nemesis, run, scenario, seconds } from 'seedbed'
import { maelstrom, type MaelstromOptions } from 'seedbed/node'

/** A checkout of github.com/jepsen-io/maelstrom, whose programs run here as they are. */
const checkout = process.env.SEEDBED_MAELSTROM ?? ''
const folder = join(checkout, 'demo/js')
const present = checkout !== '' && existsSync(folder)
const SEEDS = 20

if (!present)
  console.warn(
    `Maelstrom's own programs are NOT tested: ${checkout === '' ? 'SEEDBED_MAELSTROM does not name a checkout of them' : `there is no ${folder}`}`,
  )

describe.skipIf(!present)("Maelstrom's own programs (SEEDBED_MAELSTROM=<checkout>)", () => {
  it.each<[string, MaelstromOptions, string[]]>([
    ['echo_minimal', { workload: 'echo' }, []],
    ['echo', { workload: 'echo' }, []],
    ['gossip', { workload: 'broadcast' }, []],
    ['crdt_gset', { workload: 'g-set' }, []],
    ['crdt_pn_counter', { workload: 'pn-counter' }, []],
    ['single_key_txn', { workload: 'txn-list-append', services: ['lin-kv'] }, []],
    // Where no answer comes from lin-kv, it carries out the transaction again, though it may have taken place.
    [
      'multi_key_txn',
      { workload: 'txn-list-append', services: ['lin-kv', 'lww-kv'] },
      ['strict-serializable'],
    ],
  ])('%s under loss, latency and partitions', async (program, options, expected) => {
    const demo = scenario({
      name: 'demo',
      ...maelstrom(join(folder, `${program}.js`), options),
      faults: nemesis({ only: ['partition', 'loss', 'latency'] }),
      duration: seconds(20),
    })
    const found = new Set<string>()
    for (let seed = 0; seed < SEEDS; seed++)
      for (const { check } of (await run(demo, { seed })).violations) found.add(check)
    expect([...found]).toEqual(expected)
  })
})
