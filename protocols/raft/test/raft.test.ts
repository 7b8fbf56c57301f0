import { expect } from 'vitest'
import type { Sim } from 'seedbed'
import { raftKv } from 'seedbed/scenarios'
import { simTest } from 'seedbed/vitest'

const options = { seeds: 3 }
const put = (value: string) => ({ f: 'put', key: 'x', value }) as const
const get = { f: 'get', key: 'x' } as const

async function settledLeader(sim: Sim<typeof raftKv>) {
  await sim.advance(1_000)
  return sim.until(() => sim.servers.find(({ process }) => process?.role === 'leader'))
}

simTest('five Raft servers agree on one leader', raftKv, options, async (sim) => {
  const leader = await settledLeader(sim)
  for (const { process } of sim.servers)
    expect([process!.leaderId, process!.currentTerm]).toEqual([leader.id, leader.process!.currentTerm])
})

simTest('Raft keeps a write when its leader crashes', raftKv, options, async (sim) => {
  await sim.ask('c1', put('a'))
  const old = await settledLeader(sim)
  const { currentTerm } = old.process!
  sim.crash(old)
  expect(await sim.ask('c1', get)).toBe('a')
  sim.restart(old)
  expect((await settledLeader(sim)).process!.currentTerm).toBeGreaterThan(currentTerm)
  expect(old.process).toMatchObject({ role: 'follower', commitIndex: 2, lastApplied: 2 })
})

simTest('Raft keeps writes when all servers restart', raftKv, options, async (sim) => {
  for (const value of ['a', 'b']) await sim.ask('c1', { f: 'append', key: 'x', value })
  for (const server of sim.servers) sim.restart(server)
  expect(await sim.ask('c1', get)).toBe('ab')
})

simTest('Raft commits nothing without a majority', raftKv, options, async (sim) => {
  await settledLeader(sim)
  for (const server of sim.servers.slice(2)) sim.crash(server)
  await expect(sim.ask('c1', put('a'))).rejects.toThrow('unknown outcome')
  expect(sim.servers.flatMap(({ process }) => process?.commitIndex ?? [])).toEqual([0, 0])
})

simTest('Raft overwrites uncommitted entries of an old leader', raftKv, options, async (sim) => {
  const old = await settledLeader(sim)
  sim.request('c1', put('lost'))
  await sim.until(() => old.process!.log.entries.length)
  sim.isolate(old)
  sim.crash('c1')
  await sim.ask('c2', put('kept'))
  sim.heal()
  await sim.advance(1_000)
  for (const { process } of sim.servers)
    expect(process!.log.entries).toMatchObject([{ command: { input: put('kept') } }])
})
