import { judge, propertiesOf, type Lab } from 'seedbed/lab'
import { describe, expect, it } from 'vitest'
import { neverFinish } from './fixtures/never-finish.js'

describe.each(Object.entries(neverFinish))('the lab %s', { tags: 'long' }, (name, solutions) => {
  it.each(Object.entries(solutions))('deducts points from a solution that %s', async (_what, server) => {
    const { default: lab } = (await import(`../../../labs/${name}/lab.ts`)) as { default: Lab }
    const verdicts: string[] = []
    for (const property of propertiesOf(lab)) {
      verdicts.push((await judge(property, server, { explain: false })).verdict)
      if (verdicts.at(-1) !== 'pass') break
    }
    expect(verdicts.at(-1)).not.toBe('pass')
  })
})
