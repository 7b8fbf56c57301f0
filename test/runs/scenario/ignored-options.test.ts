import { expect, it } from 'vitest'
import { defineFault, nemesis, onlyFaults } from '../../../src/engine/faults/index.js'
import { scenario, type ScenarioOptions } from '../../../src/runs/scenario/index.js'
import { campaign } from '../../../src/runs/search/index.js'

class Idle {}

const servers = (count: number, more = {}): Partial<ScenarioOptions> => ({
  servers: { count, process: Idle, ...more },
})

async function runOneSeed(parts: Partial<ScenarioOptions>): Promise<number> {
  const idle = scenario({
    name: 'idle',
    servers: { count: 3, process: Idle },
    duration: 100,
    checks: [],
    ...parts,
  })
  return (await campaign(idle, { seeds: 1 })).runs
}

const evict = defineFault({ kind: 'evict', nodes: ['n1'], inject: () => false })

it.each<[string, Partial<ScenarioOptions>]>([
  [
    'only: "exit" is never drawn, because the fault model lacks it',
    { faults: nemesis({ only: ['crash', 'exit'] }) },
  ],
  [
    'only: "clocks" is never drawn, because the fault model lacks it',
    { faults: [nemesis(), nemesis({ only: ['clocks'] })], faultModel: onlyFaults('loss') },
  ],
  ['only: "kill" is never drawn, because a majority', { faults: nemesis({ only: ['kill'] }), ...servers(2) }],
  [
    'only: "crash" is never drawn, because `mostDown` is 0',
    { faults: nemesis({ only: ['crash'], mostDown: 0 }) },
  ],
  [
    'only: "evict" is never drawn, because it applies to none',
    { faults: nemesis({ only: [evict], spare: ['n1'] }), customFaults: [evict] },
  ],
  ['nemesis.restartAfter: it has no effect', { faults: nemesis({ only: ['pause'], restartAfter: 0 }) }],
  [
    'nemesis.nodes: no fault targets "n1"',
    { faults: nemesis({ nodes: ['n1', 'n2'], spare: ['db'] }), ...servers(3, { groups: { db: 'n1' } }) },
  ],
  ['network.latency must be a latency', { network: { latency: 10 as never } }],
  ['network.loss: "loss" is a fault. Add at(0).loss(0.2) to faults', { network: { loss: 0.2 } as never }],
  ['Add at(0).duplicate(0.1) to faults', { network: { links: { duplicate: 0.1 as never } } }],
  ['Use constant(5)', { disk: { flush: 5 as never } }],
  ['network.links.n1>n2 must be a latency', { network: { links: { 'n1>n2': (() => 1) as never } } }],
  ['servers.quorum must be an integer from 1 to 3', servers(3, { quorum: 4 })],
])('a campaign rejects an ineffective option: %s', async (sentence, parts) => {
  await expect(runOneSeed(parts)).rejects.toThrow(sentence)
})

it('nemesis rejects a kind of fault as an option', () => {
  expect(() => nemesis({ loss: 0.2 } as never)).toThrow("Select it with only: ['loss']")
})

it.each<[string, Partial<ScenarioOptions>]>([
  [
    'a fault family that the fault model includes in part',
    { faults: nemesis({ only: ['links'] }), faultModel: onlyFaults('loss') },
  ],
  [
    'a kill that only a quorum of all would forbid',
    { faults: nemesis({ only: ['kill'], most: 1 }), ...servers(3, { quorum: 3 }) },
  ],
  ['the restart after a torn write', { faults: nemesis({ only: ['torn-write'], restartAfter: 0 }) }],
  ['a nemesis that is switched off', { faults: nemesis({ only: ['exit'], most: 0 }) }],
])('a campaign accepts %s', async (_what, parts) => {
  expect(await runOneSeed(parts)).toBe(1)
})

it('nemesis rejects most: Infinity', async () => {
  await expect(runOneSeed({ faults: nemesis({ most: Infinity }) })).rejects.toThrow(
    'nemesis.most must be a finite number of faults, but got Infinity',
  )
})
