import { describe, expect, it } from 'vitest'
import { at, constant, run, scenario } from 'seedbed'
import type { Written } from 'seedbed/faults'
import { agreement, tendermint } from 'seedbed/protocols/byzantine'
import type { CertifiedBlock } from '../tendermint-messages.js'
import { bftSlowNetwork } from 'seedbed/scenarios'

/** Runs four servers with the timeouts of CometBFT. Returns the time, s, and the round of each block on the disk of n1. */
async function blocksOf(faults: readonly Written[]): Promise<[number, number][]> {
  const { trace, violations } = await run(
    scenario({
      name: 'four-servers',
      servers: { count: 4, process: tendermint() },
      network: { latency: constant(1) },
      faults,
      duration: 20_000,
      checks: [agreement],
    }),
    { seed: 1, trace: true },
  )
  expect(violations).toEqual([])
  return [...trace!].flatMap(({ kind, node, at, payload }) => {
    const { file, payload: record } = (payload ?? {}) as { file?: string; payload?: CertifiedBlock }
    return kind === 'write' && node === 'n1' && file === 'blocks' ? [[at / 1_000, record!.round]] : []
  })
}

describe('Tendermint', () => {
  it('commits a block 3 message delays after its proposal', async () => {
    const blocks = await blocksOf([])
    expect(blocks.slice(0, 3)).toEqual([
      [0.003, 0],
      [1.006, 0],
      [2.009, 0],
    ])
  })

  it('loses 4 s by a silent leader', async () => {
    const blocks = await blocksOf([at(500).kill('n2')])
    expect(blocks.slice(0, 2)).toEqual([
      [0.003, 0],
      [5.008, 1],
    ])
  })

  it('recovers on a slow network after many restarts have led to long timeouts', async () => {
    const { violations } = await run(bftSlowNetwork, { seed: 150 })
    expect(violations).toEqual([])
  })
})
