import { describe, expect, it } from 'vitest'
import { at, type Env, type Fault, run } from 'seedbed'
import type { FileOperation } from 'seedbed/protocols/file-system'
import { DataNode, type DataRequest, type ReplicaEntry } from '../data-node.js'
import { NameNode, nameNode } from '../name-node.js'
import { fileSystemDeadWriter } from '../scenarios.js'

describe('a writer that dies', () => {
  const append = (name: string): FileOperation => ({
    f: 'append',
    file: 'f',
    values: [`${name}1`, `${name}2`],
    pause: 5_000,
  })

  /** Client c1 writes and fails at 13 s. Returns the outcomes of the others, and their times in s. */
  async function runPlan(fault: Fault) {
    const inputs: readonly (readonly [at: number, client: string, input: FileOperation])[] = [
      [10_000, 'c1', append('a')],
      [20_000, 'c2', append('b')],
      [150_000, 'c3', { f: 'read', file: 'f' }],
    ]
    const operations = inputs.map(([ms, client, input], id) => ({ id, client, at: ms, input }))
    const { history, violations } = await run(fileSystemDeadWriter, {
      seed: 1,
      plan: { operations, faults: [fault], calm: true, probes: false },
    })
    expect(violations).toEqual([])
    return history.map(({ outcome, output, completed }) => [
      outcome,
      output ?? Math.round(completed! / 1_000),
    ])
  }

  it('is replaced after a minute, and its confirmed values remain', async () => {
    const [first, second, read] = await runPlan(at(13_000).crash('c1').lasting(200_000))
    expect(first[0]).toBe('info')
    // The lease was renewed last at 10 s. The second client asks every 5 s, and writes for 10 s.
    expect(second).toEqual(['ok', 85])
    expect(read).toEqual(['ok', ['a1', 'b1', 'b2']])
  })

  it('is refused when it wakes up', async () => {
    const [first, , read] = await runPlan(at(13_000).pause('c1').lasting(100_000))
    expect(first[0]).toBe('info')
    expect(read).toEqual(['ok', ['a1', 'b1', 'b2']])
  })
})

it('a copy fills a replica that has the newest stamp but missed its values', async () => {
  const entries: ReplicaEntry[] = []
  const disk = { append: (_: string, entry: ReplicaEntry) => entries.push(entry), flush() {} }
  const node = new DataNode({ disk } as unknown as Env)
  await node.serve({ type: 'begin', file: 'f', stamp: 5, length: 0 })
  await node.serve({ type: 'replace', file: 'f', stamp: 5, values: ['a', 'b'] })
  expect(node.serve({ type: 'read', file: 'f', stamp: 5, length: 2, isOpen: false })).toEqual(['a', 'b'])
  expect(entries.at(-1)).toEqual({ file: 'f', stamp: 5, values: ['a', 'b'] })
})

it('a late copy of a write does not hide confirmed values after a restart', async () => {
  const entries: ReplicaEntry[] = [{ file: 'f', stamp: 1, values: ['a', 'b'] }]
  const env = { disk: { recover: () => entries }, send() {}, setTimer() {} }
  const node = new DataNode(env as unknown as Env)
  node.start()
  await node.serve({ type: 'write', file: 'f', stamp: 1, position: 0, value: 'a', rest: [] })
  expect(node.serve({ type: 'read', file: 'f', stamp: 1, length: 0, isOpen: true })).toBeNull()
  expect(node.serve({ type: 'read', file: 'f', stamp: 1, length: 2, isOpen: false })).toEqual(['a', 'b'])
})

it('a data node leads each recovery once', async () => {
  const disk = { append() {}, flush() {} }
  const call = async (_to: string, request: DataRequest) => node.serve(request)
  const node: DataNode = new DataNode({ disk, call } as unknown as Env)
  const request: DataRequest = { type: 'recover', file: 'f', stamp: 2, members: ['data-1'] }
  expect(await node.serve(request)).toEqual({ length: 0, members: ['data-1'] })
  expect(await node.serve(request)).toBeNull()
})

it('a name node refuses a minimum above the number of replicas', () => {
  expect(() => nameNode({ dataNodes: ['data-1'], replication: 1, minReplication: 2 })).toThrow(
    'found 2; expected a number from 1 to 1',
  )
})

it('a late copy of a pipeline does not shorten a file that its client has opened again', () => {
  const replicas = ['data-1', 'data-2']
  const env = {
    disk: { append() {}, flush() {} },
    uptime: () => 0,
    random: () => ({ shuffle: () => replicas }),
  }
  const limits = { replication: 2, minReplication: 2, softLimit: 1, hardLimit: 1, deadAfter: 1 }
  const node = new NameNode(env as unknown as Env, { dataNodes: replicas, ...limits })
  const lease = { file: 'f', writer: 'c1' }
  const pipeline = { ...lease, type: 'pipeline', stamp: 1, replicas, length: 0 } as const
  node.serve({ ...lease, type: 'open' })
  node.serve({ ...lease, type: 'stamp' })
  expect(node.serve(pipeline)).toBe('done')
  node.serve({ ...pipeline, type: 'close', length: 2 })
  node.serve({ ...lease, type: 'open' })
  expect(node.serve(pipeline)).toBeNull()
  expect(node.serve({ type: 'locate', file: 'f' })).toMatchObject({ length: 2 })
})
