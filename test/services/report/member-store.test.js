import { run, scenario } from 'seedbed'
import { cluster } from 'seedbed/node'
import { expect, it } from 'vitest'
import { rowTexts } from '../../tools/report/table-text.js'

it('the store of a member shows what has changed, and the whole value after a lost write', async () => {
  const servers = cluster(
    ({ store }) => {
      const state = { ticks: 0 }
      setInterval(() => {
        const { count = 0 } = store.get('state') ?? {}
        store.set('state', { count: count + 1, log: ['oldest'] }, { flush: count < 2 })
        state.ticks++
      }, 10)
      return state
    },
    { count: 1 },
  )
  const faults = [{ fault: 'crash', node: 'n1', at: 35, until: 40 }]
  const checks = [{ name: 'fails', monitor: () => ({ end: () => ({ verdict: 'fail', message: 'always' }) }) }]
  const result = await run(scenario({ name: 'storing', servers, faults, duration: 55, checks }), {
    seed: 0,
    trace: true,
    outsideModel: true,
  })
  expect(
    rowTexts(result)
      .join('\n')
      .match(/stores .*/g)
      .slice(0, 4),
  ).toEqual([
    'stores state = {count: 1, log: [oldest]}',
    'stores state.count 1 → 2',
    'stores state.count 2 → 3',
    'stores state = {count: 3, log: [oldest]}',
  ])
})
