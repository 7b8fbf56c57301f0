import { describe, expect, it } from 'vitest'
import { buildModel, explore } from 'seedbed/explore'
import { explorables } from 'seedbed/scenarios'

const explored = (name: string, parameters: Record<string, number>, options = {}) => {
  const found = explorables.find((candidate) => candidate.name === name)!
  const { states, generated, depth, endedBy, violations, unreached } = explore(
    buildModel(found, parameters).model,
    options,
  )
  return { states, generated, depth, endedBy, violations, unreached }
}
const complete = { endedBy: 'exhausted', violations: [], unreached: [] }
const toDepth = { ...complete, endedBy: 'depth' }

/**
 * Stateright's published examples: an unordered network that neither loses nor doubles, one put and then one get a client, the
 * history of the clients part of the state. Its own report gives the states generated as well.
 */
describe('exploration reproduces the published results of Stateright', () => {
  it('a single-copy register with one server and two clients has 93 states', () => {
    expect(explored('single-copy-register', { clients: 2 })).toEqual({
      states: 93,
      generated: 121,
      depth: 9,
      ...complete,
    })
  })

  it('an ABD register with two servers and two clients has 544 states', () => {
    expect(explored('abd-register', {})).toEqual({ states: 544, generated: 875, depth: 25, ...complete })
  })

  it('a Paxos register with three servers and one client has 265 states', () => {
    expect(explored('paxos-register', { clients: 1 })).toEqual({
      states: 265,
      generated: 482,
      depth: 14,
      ...complete,
    })
  })

  it('a Paxos register with three servers and two clients has 16,668 states', () => {
    expect(explored('paxos-register', { clients: 2 })).toEqual({
      states: 16_668,
      generated: 32_971,
      depth: 21,
      ...complete,
    })
  })

  it('a register on two unsynchronised servers violates linearizability in four steps', () => {
    const { violations } = explored('single-copy-register', { servers: 2 })
    expect(violations.map(({ property, path }) => [property, path.length])).toEqual([['linearizable', 4]])
  })
})

describe('exhaustive exploration of Paxos finds no violation', () => {
  it('with three acceptors and two proposers', () => {
    expect(explored('synod', {})).toEqual({ states: 10_388, generated: 20_511, depth: 19, ...complete })
  })

  it('with one proposer and duplicated messages', () => {
    expect(explored('synod', { proposers: 1, duplication: 2 })).toMatchObject(complete)
  })

  it('with a crash between any two effects', () => {
    expect(explored('synod', { proposers: 1, crashes: 2 })).toEqual({
      states: 9_342,
      generated: 30_328,
      depth: 14,
      ...complete,
    })
    // No mistake that takes a crash needs more than eleven steps to show (`world-mutants.test.ts`).
    expect(explored('synod', { crashes: 1 }, { depth: 12 })).toEqual({
      states: 59_896,
      generated: 127_522,
      depth: 12,
      ...toDepth,
    })
  })

  it('in the full server with one writer and one reader', () => {
    // Two servers are a quorum: here a read has followed a write after sixteen steps.
    const two = { servers: 2, writers: 1, readers: 1 }
    expect(explored('paxos', two)).toMatchObject({ states: 151, depth: 16, ...complete })
    expect(explored('paxos', { writers: 1, readers: 1 }, { depth: 16 })).toMatchObject(toDepth)
  })
})

describe('exhaustive exploration of Raft finds no violation', () => {
  it('with one election and one command', () => {
    expect(explored('raft', { elections: 1 })).toMatchObject({ states: 2_715, depth: 17, ...complete })
  })

  it('with two elections', () => {
    expect(explored('raft', { elections: 2, commands: 0 })).toMatchObject({
      states: 37_876,
      depth: 18,
      ...complete,
    })
  })

  it('with one election, one command, and a crash between any two effects', () => {
    expect(explored('raft', { elections: 1, crashes: 1 })).toMatchObject({
      states: 33_031,
      depth: 19,
      ...complete,
    })
  })
})
