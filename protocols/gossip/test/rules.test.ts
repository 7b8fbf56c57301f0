import { describe, expect, it } from 'vitest'
import { at, type Check, run, type Scenario, variant } from 'seedbed'
import { gCounter, type Message, type ReplicaOptions, replicas } from 'seedbed/protocols/gossip'
import { gossipMutants } from '../mutants.js'
import { happenedBefore } from '../vector-clock.js'
import { messageName } from '../causal-broadcast.js'
import { broadcast, crdtMap, scenarios } from 'seedbed/scenarios'

describe('vector clocks', () => {
  it('order two messages exactly if the origin of the second had delivered the first', async () => {
    let compared = 0
    const clocksAreRight: Check = {
      name: 'clocks-are-right',
      monitor: ({ nodes }) => ({
        end() {
          const logs = nodes
            .filter(({ role }) => role === 'server')
            .map((node) => ({ id: node.id, log: node.readDisk<Message>('delivered') }))
          for (const { id, log } of logs)
            for (const [i, later] of log.entries())
              if (later.origin === id)
                for (const [j, other] of log.entries()) {
                  compared++
                  if (happenedBefore(other.clock, later.clock) !== j < i)
                    return { verdict: 'fail', message: `${messageName(other)} and ${messageName(later)}` }
                }
          return { verdict: 'pass' }
        },
      }),
    }
    const watched = variant(broadcast, { name: 'watched', checks: [clocksAreRight] })
    for (let seed = 0; seed < 5; seed++) expect((await run(watched, { seed })).violations).toEqual([])
    expect(compared).toBeGreaterThan(1_000)
  })
})

describe('a replica', () => {
  it('answers without a connection to the others', async () => {
    const apart = [at(0).partition(['n1'], ['n2'], ['n3'], ['n4'], ['n5'])]
    const alone = variant(crdtMap, { name: 'alone', faults: apart })
    const { history, verdict } = await run(alone, { seed: 1 })
    expect(verdict).toBe('pass')
    expect(history.filter(({ outcome }) => outcome !== 'ok')).toEqual([])
  })

  it('is rejected without a type of data', () => {
    expect(() => replicas({} as ReplicaOptions)).toThrow(/with a function merge, such as account/)
  })
})

it('a counter that only grows does not shrink', () => {
  expect(() => gCounter.increment(gCounter.empty, 'n1', -1)).toThrow('cannot grow by -1')
})

/** One of these seeds shows each mutant. */
const SEEDS = 8
/** Looks at the exchange itself, which some mutants leave out. */
const EXCHANGE = 'comparisons-complete'

describe('each mutant of gossip', () => {
  it.each(gossipMutants.map((mutant) => [mutant.name, mutant.caughtBy, mutant] as const))(
    '%s is caught by %s, and by no other check of the outcome',
    async (_name, caughtBy, mutant) => {
      const scenario: Scenario = scenarios.find(({ name }) => name === mutant.scenario)!
      const blind: Scenario = {
        ...scenario,
        options(parameters) {
          const options = scenario.options(parameters)
          return {
            ...options,
            checks: options.checks.filter(({ name }) => ![caughtBy, EXCHANGE].includes(name)),
          }
        },
      }
      let caught: string[] = []
      for (let seed = 0; seed < SEEDS && (seed < 3 || caught.length === 0); seed++) {
        expect((await run(blind, { seed, mutant })).violations).toEqual([])
        if (caught.length === 0)
          caught = (await run(scenario, { seed, mutant })).violations.map(({ check }) => check)
      }
      expect(caught.filter((name) => name === caughtBy || name !== EXCHANGE)).toEqual([caughtBy])
    },
  )
})
