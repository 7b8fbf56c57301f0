import { at, run, scenario } from 'seedbed'
import { onlyFaults } from 'seedbed/faults'
import { expect, it } from 'vitest'

it('a process restarts even if the grace period of its "stop" fault outlasts the fault', async () => {
  class Stubborn {
    sigterm() {}
  }
  const stopped = scenario({
    name: 'stopped',
    servers: { count: 1, process: Stubborn },
    faults: [at(10).fault('stop', { node: 'n1', grace: 500 }).until(20)],
    faultModel: onlyFaults('stop'),
    duration: 1000,
    checks: [],
  })
  const { trace } = await run(stopped, { seed: 1, trace: true })
  expect([...trace!].filter(({ kind }) => kind === 'start').map((event) => event.at)).toEqual([0, 510])
})
