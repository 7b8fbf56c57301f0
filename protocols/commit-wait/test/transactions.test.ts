import { describe, expect, it } from 'vitest'
import { at, type Fault } from 'seedbed'
import { commitWaitTransactions, type TransactionRequest } from 'seedbed/protocols/commit-wait'
import { WoundWaitLocks } from '../transactions/wound-wait-locks.js'
import { askServers, clock, read, type Question } from './ask-servers.js'

type Asked = readonly (readonly [number, Question])[]

const ask = async (questions: Asked, faults: readonly Fault[] = []) =>
  (await askServers(commitWaitTransactions({ bound: 20 }), questions, faults)).map(({ output }) => output)

const to = (server: string, request: TransactionRequest): Question => ({ to: server, request })
const lock = (server: string, transaction = 't', age = 1): Question =>
  to(server, { type: 'lock', transaction, age, keys: [server] })

/** Writes to both servers a key that is called as the server. */
const commit = (transaction = 't'): Question =>
  to('n1', {
    type: 'coordinate',
    transaction,
    branches: {
      n1: { life: 1, writes: { n1: transaction } },
      n2: { life: 1, writes: { n2: transaction } },
    },
  })

const both = (time: number): Asked => [
  [time, lock('n1')],
  [time, lock('n2')],
  [time + 5, commit()],
]

describe('a transaction over two servers', () => {
  it('commits at or above all prepare timestamps, and repeated requests get the same answer', async () => {
    const asked: Asked = [
      ...both(100),
      [130, commit()],
      [300, read('n1', 300, 'n1')],
      [300, read('n2', 300, 'n2')],
    ]
    const [, , timestamp, again, ...values] = await ask(asked, [clock('n2', 15)])
    expect(timestamp).toBeCloseTo(107 + 15 + 20)
    expect(again).toBe(timestamp)
    expect(values).toEqual(['t', 't'])
  })

  it('makes a snapshot read at a participant wait', async () => {
    const reads = await askServers(commitWaitTransactions({ bound: 20 }), [
      ...both(100),
      [110, read('n2', 150, 'n2')],
    ])
    expect(reads.at(-1)).toEqual({ output: 't', took: 109 + 40 - 110 + 1 })
  })

  it('is aborted when a participant has lost its locks in a restart', async () => {
    const [, , timestamp, relocked] = await ask(
      [...both(100).slice(0, 2), [200, commit()], [150, lock('n2')]],
      [at(110).crash('n2').lasting(1)],
    )
    expect(relocked).toMatchObject({ life: 2 })
    expect(timestamp).toBeNull()
  })

  it('commits at a participant that crashes after it has prepared, but not before', async () => {
    const values = async (crash: number) => {
      const reads: Asked = [
        [400, read('n1', 400, 'n1')],
        [400, read('n2', 400, 'n2')],
      ]
      return (await ask([...both(100), ...reads], [at(crash).crash('n2').lasting(1)])).slice(-2)
    }
    expect(await values(106.5)).toEqual([null, null])
    expect(await values(107.5)).toEqual(['t', 't'])
  })

  it('commits when its coordinator crashes after the decision, but not before', async () => {
    const values = async (crash: number) => {
      const reads: Asked = [
        [400, read('n1', 400, 'n1')],
        [400, read('n2', 400, 'n2')],
      ]
      return (await ask([...both(100), ...reads], [at(crash).crash('n1').lasting(1)])).slice(-2)
    }
    expect(await values(107.5)).toEqual([null, null])
    expect(await values(108.5)).toEqual(['t', 't'])
  })
})

describe('wound-wait', () => {
  const [old, young] = [
    { transaction: 'old', age: 1 },
    { transaction: 'young', age: 2 },
  ]

  it('lets a younger transaction wait for an older one', async () => {
    const locks = new WoundWaitLocks()
    await locks.acquire(old, ['k'])
    const waits = locks.acquire(young, ['k'])
    expect(locks.keysOf('young')).toEqual([])
    locks.release('old')
    expect(await waits).toBe(true)
  })

  it('takes the locks of a younger one, which gets no further locks', async () => {
    const locks = new WoundWaitLocks()
    await locks.acquire(young, ['a', 'b'])
    expect(await locks.acquire(old, ['b'])).toBe(true)
    expect(locks.prepare('young')).toBe(false)
    expect(await locks.acquire(young, ['c'])).toBe(false)
  })

  it('does not take the locks of a prepared transaction', async () => {
    const locks = new WoundWaitLocks()
    await locks.acquire(young, ['k'])
    expect(locks.prepare('young')).toBe(true)
    const waits = locks.acquire(old, ['k'])
    expect(locks.keysOf('young')).toEqual(['k'])
    locks.release('young')
    expect(await waits).toBe(true)
  })
})

it('a patience of 0 ms is rejected', () => {
  expect(() => commitWaitTransactions({ patience: 0 })).toThrow(
    'patience must be a positive, finite number of milliseconds',
  )
})
