import { at, run } from 'seedbed'
import { encodeSnapshot } from '../../../src/engine/kernel/encoding.js'
import { multiPaxos } from 'seedbed/protocols/multi-paxos'
import { type Json, kv } from 'seedbed/protocols/state-machines'
import { describe, expect, it } from 'vitest'
import { ballot, Bench, put } from './bench.js'
import { commands, operation, type Operation } from './operation.js'

const get = { f: 'get', key: 'x' }

/** Returns how each command of one client ends. */
async function outcomes(inputs: readonly unknown[], more: Partial<Operation> = {}) {
  const workload = commands(300, () => inputs)
  const { violations, history } = await run(operation({ workload, checks: [], ...more }), { seed: 1 })
  expect(violations).toEqual([])
  return history.slice(0, inputs.length).map(({ outcome, output }) => [outcome, output])
}

const fails = (reason: RegExp) => ['fail', expect.stringMatching(reason)]
const nested = (levels: number): Json => (levels === 0 ? 0 : [nested(levels - 1)])
const restartOfAll = (time: number) =>
  ['n1', 'n2', 'n3'].map((id) =>
    at(time)
      .crash(id)
      .until(time + 20),
  )

describe('a Multi-Paxos client request', () => {
  it('fails if the state machine rejects it, even if responses are lost, and does not prevent a restart', async () => {
    const faults = [
      at(0).rule({ type: 'refused', to: 'c1', action: 'drop' }).until(600),
      ...restartOfAll(1_200),
    ]
    expect(await outcomes([null, { f: 'sing' }, get, get, get], { faults })).toEqual([
      fails(/field f/),
      fails(/field f/),
      ...Array(3).fill(['ok', null]),
    ])
  })

  it('fails the run if it triggers a bug in the state machine', async () => {
    const stateMachine = () => ({
      apply: (command: { f: string }) => command.f,
      snapshot: () => 0,
      restore() {},
    })
    const buggy = operation({ workload: commands(1, () => [null]), options: { stateMachine }, checks: [] })
    expect((await run(buggy, { seed: 1 })).verdict).toBe('fail')
  })

  it('is rejected if it is too large or too deeply nested', async () => {
    const inputs = ['x'.repeat(900), nested(60)].map((value) => ({ f: 'put', key: 'x', value }))
    expect(await outcomes([...inputs, get], { options: { maxMessageBytes: 1_000 } })).toEqual([
      fails(/expected at most 500/),
      fails(/nested more than/),
      ['ok', null],
    ])
  })

  it('gets an error if its response exceeds maxMessageBytes', async () => {
    const append = { f: 'append', key: 'x', value: 'x'.repeat(400) }
    const all = await outcomes([append, append, append, get], { options: { maxMessageBytes: 1_000 } })
    expect(all.at(-1)).toEqual(['info', expect.stringMatching(/^the answer has \d+ bytes/)])
  })

  it('is rejected if it is a membership change with unknown or malformed server names', async () => {
    const changes = [{ add: ['n9'] }, { remove: ['n9'] }, { add: 'n3' }, { remove: null }, { add: ['n3'] }]
    const inputs = changes.map((change) => ({ f: 'changeMembership', ...change }))
    expect(await outcomes(inputs, { options: { members: 2 } })).toEqual([
      ...Array(4).fill(fails(/must be a list of different servers among n1, n2, n3/)),
      ['ok', true],
    ])
  })

  it.each([
    null,
    7,
    { type: 'prepare', ballot: ballot(9, 'c1'), from: 1 },
    { type: 'clientRequest' },
    { ...put(1), client: 'nobody' },
  ])('is ignored if it is malformed: %j', (message) => {
    const bench = new Bench()
    bench.hear('c1', message as never)
    expect(bench.did).toEqual([])
  })

  it('whose rejection is delivered to a server does not crash that server', () => {
    expect(new Bench().hear('n2', { type: 'refused', serial: 1, reason: 'no' })).toEqual([])
  })
})

describe('a membership change in the Multi-Paxos log', () => {
  function benchAfter(change: object): Bench {
    const bench = new Bench({ members: 3, window: 1 })
    const values = [{ client: 'c2', serial: 1, input: { f: 'changeMembership', ...change } }]
    bench.hear('n2', { type: 'chosen', promised: ballot(1, 'n2'), slot: 1, values })
    return bench
  }

  it.each([{ add: null }, { add: 4 }, { remove: {} }])('changes nothing if it is malformed: %j', (change) => {
    expect(benchAfter(change).server.configurations.of(2)).toEqual(['n1', 'n2', 'n3'])
  })

  it("limits a later leader's proposals to the smaller window that was stored with the change", () => {
    const bench = new Bench({ window: 8 })
    const value = { client: 'c2', serial: 1, input: { f: 'changeMembership', remove: ['n5'] }, window: 2 }
    bench.elapse('election')
    bench.promise('n2', [{ slot: 1, ballot: ballot(0, 'n2'), value }])
    bench.promise('n3')
    for (const serial of [1, 2, 3]) bench.hear('c1', put(serial))
    expect([...bench.server.proposals.keys()]).toEqual([1, 2])
  })

  it('may add an unknown server, which gets no messages and can be removed again', () => {
    const bench = benchAfter({ add: ['n9'] })
    expect(bench.server.configurations.of(2)).toEqual(['n1', 'n2', 'n3', 'n9'])
    expect(bench.server.firstMembers).toEqual(['n1', 'n2', 'n3'])
    bench.lead()
    const sent = bench.hear('c1', { ...put(1), command: { f: 'changeMembership', remove: ['n9'] } })
    expect(sent.map(([to, { type }]) => `${type} ${to}`)).toEqual(['accept n2', 'accept n3'])
  })
})

it('a Multi-Paxos snapshot preserves values that JSON lacks, such as bytes, bigints and NaN', async () => {
  const value = [NaN, -0, 10n, undefined, Uint8Array.of(1, 2), '~u']
  const more = { options: { snapshotThreshold: 1 }, faults: restartOfAll(650) }
  const [, [, read]] = await outcomes([{ f: 'put', key: 'x', value }, get], more)
  expect(encodeSnapshot(read)).toBe(encodeSnapshot(value))
})

it('multiPaxos rejects a maxMessageBytes below 1000', () => {
  expect(() => multiPaxos({ stateMachine: kv, maxMessageBytes: 999 })).toThrow(
    'maxMessageBytes must be an integer of at least 1000',
  )
})
