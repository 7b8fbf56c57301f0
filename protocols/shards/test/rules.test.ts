import { describe, expect, it } from 'vitest'
import { at, type ProcessFactory, run, type RunView, scenario } from 'seedbed'
import type { FaultSource } from 'seedbed/faults'
import { constant } from 'seedbed/network'
import { multiPaxos } from 'seedbed/protocols/multi-paxos'
import { raft } from 'seedbed/protocols/raft'
import {
  balanced,
  type GroupId,
  shardClient,
  shardInvariants,
  shards,
  type ShardsOptions,
} from 'seedbed/protocols/shards'
import { CONTROLLER, replicaGroups } from '../configuration.js'
import { shardsArrive, shardsBalanced } from '../invariants.js'
import { kv, type StateMachine } from 'seedbed/protocols/state-machines'
import { zab } from 'seedbed/protocols/zab'

const DELAY = 2
const layout = { shards: 2, replicas: 3, joined: 2 }
const ids = Array.from({ length: 9 }, (_, i) => `n${i + 1}`)

/** Key `0` is in shard 0, which g1 has at the beginning, and key `1` in shard 1, which g2 has. */
const get = (key: string) => ({ f: 'get', key })
const append = (key: string, value: string) => ({ f: 'append', key, value })

interface Asked {
  readonly at: number
  readonly input: unknown
}

const move = (time: number, shard: number, group: string) =>
  at(time).operate(CONTROLLER, 'move', { shard, group })

/** One client, and two groups that have a shard each. */
const twoShards = (
  asked: readonly Asked[],
  faults: readonly FaultSource[],
  options: Partial<ShardsOptions> = {},
) =>
  scenario({
    name: 'two-shards',
    servers: {
      count: ids.length,
      process: shards({ stateMachine: kv, ...layout, ...options }),
      groups: replicaGroups(ids, 3),
    },
    clients: {
      count: 1,
      process: shardClient(layout),
      workload: { draw: () => asked, probe: () => get('0') },
    },
    network: { latency: constant(DELAY) },
    faults,
    duration: 2_500,
    checks: [...shardInvariants, shardsArrive({ within: 2_000 })],
  })

async function ask(
  asked: readonly Asked[],
  faults: readonly FaultSource[] = [],
  options?: Partial<ShardsOptions>,
) {
  const { history, violations } = await run(twoShards(asked, faults, options), { seed: 1 })
  expect(violations).toEqual([])
  const answers = history.slice(0, asked.length)
  return {
    results: answers.map(({ outcome, output }) => (outcome === 'ok' ? output : outcome)),
    times: answers.map(({ invoked, completed }) => completed! - invoked),
  }
}

describe('a shard that moves', () => {
  it('keeps its keys, even if it moves back', async () => {
    const { results } = await ask(
      [
        { at: 500, input: append('0', 'a') },
        { at: 1_000, input: append('0', 'b') },
        { at: 2_000, input: get('0') },
      ],
      [move(700, 0, 'g2'), move(1_300, 0, 'g1')],
    )
    expect(results).toEqual([null, null, 'ab'])
  })

  it('does not block other shards', async () => {
    const reads = Array.from({ length: 40 }, (_, i) => ({ at: 600 + 15 * i, input: get('1') }))
    const still = await ask(reads)
    const moving = await ask(reads, [move(700, 0, 'g2')])
    expect(moving.times).toEqual(still.times)
  })

  it('moves with its sessions, so that a retry counts once', async () => {
    const unanswered = at(495).rule({ type: 'clientReply', action: 'drop' }).until(900)
    const { results } = await ask(
      [
        { at: 500, input: append('0', 'a') },
        { at: 1_500, input: get('0') },
      ],
      [unanswered, move(520, 0, 'g2')],
    )
    expect(results).toEqual([null, 'a'])
  })

  it('needs a majority of both groups', async () => {
    const without = (group: string) => replicaGroups(ids, 3)[group].slice(1)
    const cut = without('g2').map((id) => at(600).crash(id).until(1_400))
    const { results, times } = await ask(
      [
        { at: 500, input: append('0', 'a') },
        { at: 800, input: get('0') },
      ],
      [...cut, move(700, 0, 'g2')],
    )
    expect(results).toEqual([null, 'a'])
    expect(times[1]).toBeGreaterThan(600)
  })
})

it('a controller remembers its decisions after all its servers were down', async () => {
  const down = ['n1', 'n2', 'n3'].map((id) => at(900).crash(id).until(1_200))
  const faults = [move(500, 0, 'g2'), ...down]
  await ask([], faults)
  // Without an entry of its own, a new leader does not know the last decisions, and the checks detect this.
  const log = (stateMachine: () => StateMachine) => raft({ stateMachine, noOpOnElection: false })
  const { violations } = await run(twoShards([], faults, { log }), { seed: 1 })
  expect(violations).toMatchObject([{ check: 'shards-arrive' }])
})

it('the last group cannot leave', async () => {
  const leave = (time: number, group: string) => at(time).operate(CONTROLLER, 'leave', { group })
  const { results } = await ask(
    [
      { at: 500, input: append('0', 'a') },
      { at: 2_000, input: get('0') },
    ],
    [leave(600, 'g1'), leave(1_000, 'g2')],
  )
  expect(results).toEqual([null, 'a'])
})

describe('invalid input is rejected', () => {
  it('a command without a key', async () => {
    await expect(ask([{ at: 500, input: { f: 'get' } }])).rejects.toThrow('a string in the field key')
  })

  it.each([
    ['split', {}, 'split is no command of a shard controller; use join, leave or move'],
    ['join', { group: 'g9' }, 'join: group is "g9"; it must be one of g1, g2'],
    ['move', { group: 'g1', shard: 2 }, 'move: shard is 2; it must be a whole number from 0 to 1'],
  ])('the command %s %o of an operator', async (command, given, sentence) => {
    const { violations } = await run(twoShards([], [at(500).operate('n1', command, given)]), { seed: 1 })
    expect(violations).toMatchObject([{ message: expect.stringContaining(sentence) }])
  })

  it('too few servers, or a number that does not fit', () => {
    expect(() => replicaGroups(ids, 2)).toThrow('9 servers cannot be divided into groups of 2')
  })
})

it.each<[string, (stateMachine: () => StateMachine) => ProcessFactory]>([
  ['Multi-Paxos', (stateMachine) => multiPaxos({ stateMachine })],
  ['ZAB', (stateMachine) => zab({ stateMachine })],
])('the logs may be those of %s', async (_name, log) => {
  const { results } = await ask(
    [
      { at: 600, input: append('0', 'a') },
      { at: 2_000, input: get('0') },
    ],
    [move(900, 0, 'g2')],
    { log },
  )
  expect(results).toEqual([null, 'a'])
})

const groups = (count: number): GroupId[] => Array.from({ length: count }, (_, i) => `g${i + 1}`)
const spread = (shards: number, among: readonly GroupId[]): readonly GroupId[] =>
  balanced(
    Array.from({ length: shards }, () => ''),
    among,
  )
const moved = (before: readonly GroupId[], after: readonly GroupId[]): number =>
  after.filter((owner, shard) => owner !== before[shard]).length
const sizes = (owners: readonly GroupId[], among: readonly GroupId[]): number[] =>
  among.map((group) => owners.filter((owner) => owner === group).length)

describe('a group that joins', () => {
  it('gets its share of ten shards, and no other shard moves', () => {
    const moves = [1, 2, 3, 4].map((count) => {
      const before = spread(10, groups(count))
      return moved(before, balanced(before, groups(count + 1)))
    })
    expect(moves).toEqual([5, 3, 2, 2])
  })

  it('gets ⌊shards / groups⌋ for any numbers', () => {
    for (let shards = 1; shards <= 20; shards++)
      for (let count = 1; count <= 8; count++) {
        const before = spread(shards, groups(count))
        const after = balanced(before, groups(count + 1))
        expect(moved(before, after)).toBe(Math.floor(shards / (count + 1)))
      }
  })
})

it('when a group leaves, only its shards move', () => {
  const before = spread(10, groups(4))
  const others = ['g1', 'g3', 'g4']
  const after = balanced(before, others)
  expect(moved(before, after)).toBe(before.filter((owner) => owner === 'g2').length)
  expect(sizes(after, others).sort()).toEqual([3, 3, 4])
})

describe('shards-balanced', () => {
  const found = (...owners: readonly (readonly [groups: string, owners: string])[]): unknown => {
    const { sent } = shardsBalanced.monitor({} as RunView)
    const findings = owners.map(([groups, list], n) => {
      const configuration = { number: n + 1, groups: groups.split(' '), owners: list.split(' ') }
      return sent!({ from: 'n1', to: 'n4', kind: 'message', body: { type: 'configuration', configuration } })
    })
    return findings.find(Boolean)
  }

  it('accepts joins, leaves and single moves', () => {
    expect(found(['a b', 'a a b b'], ['a b c', 'a c b b'], ['a b c', 'b c b b'], ['a c', 'a c c a'])).toBe(
      undefined,
    )
  })

  it.each([
    ['a b', 'a a a a', 'n1: in configuration 2 the groups a, b have 4, 0 shards'],
    ['a b', 'b a a c', 'n1: in configuration 2 shard 3 belongs to c, which is not one of the groups a, b'],
    ['a', 'a a a a', 'n1: in configuration 2 0 shards move, although no group has joined or left'],
  ])('reports groups %s with owners %s', (groups, owners, message) => {
    expect(found(['a', 'a a a a'], [groups, owners])).toBe(message)
  })
})
