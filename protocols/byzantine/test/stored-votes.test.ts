import { expect, it } from 'vitest'
import { run } from 'seedbed'
import { bftTwinLeader } from '../scenarios.js'

it('a prevote counts that was stored before a crash and never sent', async () => {
  expect((await run(bftTwinLeader, { seed: 8 })).violations).toEqual([])
})

it('two proposals of one block with different valid rounds both count', async () => {
  expect((await run(bftTwinLeader, { seed: 2774 })).violations).toEqual([])
})
