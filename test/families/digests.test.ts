import { describe, expect, it } from 'vitest'
import { run, type Scenario } from 'seedbed'
import { raftKv } from 'seedbed/scenarios'
import { small } from '../runs/run/small.js'

/**
 * A pinned digest covers everything that happens in a run. If one changes, stored seeds and failure files give other runs, so the
 * changelog must say so. `npx vitest run --project unit test/families/digests.test.ts -u` writes the new digests.
 */
const digests = async (scenario: Scenario, seeds: readonly number[], strategy = 'portfolio-1') => {
  const found: Record<number, string> = {}
  for (const seed of seeds) found[seed] = (await run(scenario, { seed, strategy })).digest
  return found
}

describe('run digests keep their recorded values', () => {
  it('for a small fixture scenario', async () => {
    expect(await digests(small, [0, 1, 2, 3, 7, 42, 1_000_000, Number.MAX_SAFE_INTEGER]))
      .toMatchInlineSnapshot(`
        {
          "0": "934f1fe9db05c315",
          "1": "bbce8f1ee7814785",
          "1000000": "59586010ee211dbb",
          "2": "0e58e6a55825d53f",
          "3": "e42ad6b392621ae6",
          "42": "a570aa31d5bbd102",
          "7": "73279ad65e1cb804",
          "9007199254740991": "0f400db4f84b6153",
        }
      `)
  })

  it('for raft-kv with generated faults', async () => {
    expect(await digests(raftKv, [10, 11, 12, 14], 'portfolio')).toMatchInlineSnapshot(`
      {
        "10": "84e4998490bede84",
        "11": "c436391c2131f764",
        "12": "5575e52caef6e5d6",
        "14": "01a1646af0af7b12",
      }
    `)
  })

  it('for raft-kv with the strategy portfolio-1', async () => {
    expect(await digests(raftKv, [0, 1, 2, 3, 7, 42, 1_000_000])).toMatchInlineSnapshot(`
      {
        "0": "be5364afe5b1ede4",
        "1": "e2d726a945ecfbbe",
        "1000000": "57392f4f3d7461e5",
        "2": "50e1bec48508a43a",
        "3": "99cd6e97ccca300d",
        "42": "8ce05e40117b7c99",
        "7": "792c9368c58a599b",
      }
    `)
  })
})
