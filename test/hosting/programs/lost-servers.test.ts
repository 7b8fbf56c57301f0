import { describe, expect, it } from 'vitest'
import {
  at,
  callers,
  nemesis,
  recovers,
  run,
  scenario,
  seconds,
  services,
  type Scenario,
  type ScenarioOptions,
} from 'seedbed'
import { answersEveryRequest, programs, staysUp, visitors } from 'seedbed/node'
import { written } from '../node/stand-ins.lab.js'

type Faults = NonNullable<ScenarioOptions['faults']>

const app = '../node/programs/version.cjs'

function visited(faults: Faults, more = {}) {
  return scenario({
    name: 'visited',
    servers: programs({ app, spare: app, third: app }),
    clients: visitors(['http://app:3000/', 'http://spare:3000/'], { requests: 20 }),
    faults,
    duration: seconds(10),
    checks: [answersEveryRequest()],
    // `recovers` would require the lost servers.
    defaultChecks: false,
    ...more,
  })
}

async function verdictsOf(of: Scenario, seeds = 3) {
  const verdicts = new Set()
  for (let seed = 0; seed < seeds; seed++) {
    const { violations, undecided } = await run(of, { seed })
    verdicts.add(violations[0]?.message ?? undecided[0] ?? 'pass')
  }
  return [...verdicts]
}

describe('a program that answers at once is not blamed', () => {
  it.each([
    ['another server is killed', [at(2000).kill('third')]],
    ['it is killed', [at(2000).kill('spare')]],
    ['a visitor is killed while it waits', [at(1000).pause('app').until(5000), at(4000).kill('c1')]],
  ])('if %s', async (_what, faults) => {
    expect(await verdictsOf(visited(faults))).toEqual(['pass'])
  })

  it('if the fair phase leaves it out of the core', async () => {
    const servers = { ...programs({ app, spare: app, third: app }), quorum: 1 }
    expect(await verdictsOf(visited([], { servers }), 5)).toEqual(['pass'])
  })

  it('if a partition lasts for more than a minute', async () => {
    const faults = [at(5000).partition(['app', 'spare'], ['client'])]
    expect(
      await verdictsOf(
        visited(faults, {
          duration: seconds(70),
          clients: visitors(['http://app:3000/'], { requests: 100 }),
        }),
      ),
    ).toEqual(['pass'])
  })
})

it('leaves a restart loop undecided if a server is gone for good', async () => {
  const needsStore = (faults: Faults) =>
    scenario({
      name: 'needs-store',
      servers: programs({ app: { file: '../node/programs/needs-store.cjs', mayFail: true }, store: app }),
      faults,
      duration: seconds(5),
      checks: [staysUp()],
    })
  expect(await verdictsOf(needsStore([at(2000).kill('store')]), 1)).toEqual([
    expect.stringContaining('stays-up: a server that may be needed was gone for good'),
  ])
})

describe('a nemesis', () => {
  const echo = () => ({ serve: (request: unknown) => request })
  const three = (faults: Faults, more = {}) =>
    scenario({
      name: 'three',
      servers: services({ a: echo, b: echo, c: echo }),
      clients: callers('a', { request: ({ n }) => n, requests: 2 }),
      faults,
      duration: 1000,
      checks: [recovers({ within: 5000 })],
      ...more,
    })
  async function mostKilled(of: Scenario) {
    let most = 0
    for (let seed = 0; seed < 60; seed++) {
      const { plan } = await run(of, { seed })
      most = Math.max(
        most,
        new Set(plan.faults.flatMap((one) => (one.fault === 'kill' ? one.node : []))).size,
      )
    }
    return most
  }

  it.each([
    ['alone', nemesis()],
    ['in a list', [nemesis(), nemesis({ only: ['crash'] })]],
  ])('%s kills no server that recovery needs', async (_how, faults) => {
    expect(await mostKilled(three(faults))).toBe(0)
  })

  it('kills as many servers as the quorum spares', async () => {
    const servers = { count: 5, names: [...'abcde'], process: echo, quorum: 4 }
    expect(await mostKilled(three([nemesis(), nemesis()], { servers }))).toBe(1)
  })

  it('kills a minority if it is asked by name, or if no check judges recovery', async () => {
    expect(await mostKilled(three([nemesis({ only: ['kill'] })]))).toBe(1)
    expect(await mostKilled(three(nemesis(), { checks: [], defaultChecks: false }))).toBe(1)
  })
})

it('passes all errors of ticks and microtasks to the listener of a program', async () => {
  const { lines, violations } = await written('throws-in-ticks.cjs')
  expect([lines, violations]).toEqual([['tick 1', 'tick 2', 'tick 3', 'microtask'], []])
})
