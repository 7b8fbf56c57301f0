import { expect, it } from 'vitest'
import { run, scenario, type Plan } from 'seedbed'
import { kv, linearizable } from 'seedbed/check'
import { campaign, unreached } from 'seedbed/search'
import { Adder, smallOptions } from '../../runs/run/small.js'

const judged = { ...smallOptions, name: 'judged', faults: [], checks: [linearizable(kv())] }

it('the linearizable check fails a run with an operation that the model does not support', async () => {
  const { verdict, violations } = await run(scenario(judged), { seed: 1 })
  expect(verdict).toBe('fail')
  expect(violations[0]).toMatchObject({
    check: 'linearizable',
    message: expect.stringMatching(
      /^the history cannot be judged: the model kv knows get, put, append, delete, cas; found "add" \(operation 0 by c\d: add\)$/,
    ) as unknown,
  })
})

it('the linearizable check is rejected in a scenario without clients', () => {
  const { clients: _clients, ...silent } = judged
  expect(() => scenario(silent)).toThrow(
    'scenario "judged": checks: linearizable checks the operations of clients, but the scenario has no clients',
  )
})

it('the linearizable check flags a campaign in which no operation completed, even with defaultChecks: false', async () => {
  class Mute extends Adder {
    override receive(): void {
      this.sum++
    }
  }
  const plan: Plan = { faults: [], operations: [] }
  const vacuous = scenario({
    ...judged,
    servers: { count: 3, process: Mute },
    clients: { ...judged.clients!, workload: { draw: () => [], probe: () => ({ f: 'get', key: 'x' }) } },
    duration: 50,
    defaultChecks: false,
  })
  expect(await run(vacuous, { seed: 1, plan })).toMatchObject({ verdict: 'pass', reached: [] })
  expect(unreached(await campaign(vacuous, { seeds: 100 }))).toEqual(['a client that was answered'])
})
