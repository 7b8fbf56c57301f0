import type { Lab } from 'seedbed/lab'
import { describe, expect, it } from 'vitest'
import { neverFinish } from './fixtures/never-finish.js'
import { judgeMistake } from './lost-property.js'

describe.each(Object.entries(neverFinish))('the lab %s', (name, solutions) => {
  it.each(Object.entries(solutions))(
    'deducts points from a solution that %s',
    async (what, { loses, server }) => {
      const { default: lab } = (await import(`../../../labs/${name}/lab.ts`)) as { default: Lab }
      expect((await judgeMistake(lab, what, loses, server)).verdict).not.toBe('pass')
    },
  )
})
