import { describe, expect, it } from 'vitest'
import { repeatInMacrotasks } from '../../../src/engine/kernel/macrotask.js'

const batch = { begins: () => {}, ends: () => {} }

/** Goes on for `hops` microtasks, then says so. */
async function chain(hops: number, done: () => void): Promise<void> {
  for (let hop = 0; hop < hops; hop++) await Promise.resolve()
  done()
}

describe('repeatInMacrotasks', () => {
  it('drains all promise chains between two calls', async () => {
    let open = 0
    const left: number[] = []
    let turn = 0
    await repeatInMacrotasks(() => {
      left.push(open)
      open++
      void chain(turn, () => open--)
      return ++turn < 200
    }, batch)
    expect(left).toEqual(new Array(200).fill(0))
  })

  it('stops when the callback returns false', async () => {
    let turns = 0
    await repeatInMacrotasks(() => ++turns < 40, batch)
    await new Promise((resolve) => setTimeout(resolve, 5))
    expect(turns).toBe(40)
  })

  it('stops and rejects when the callback throws', async () => {
    const thrown = new Error('enough')
    let turns = 0
    const work = (): boolean => {
      if (++turns === 5) throw thrown
      return true
    }
    await expect(repeatInMacrotasks(work, batch)).rejects.toBe(thrown)
    await new Promise((resolve) => setTimeout(resolve, 5))
    expect(turns).toBe(5)
  })

  it('runs calls in doubling batches that no other macrotask interrupts', async () => {
    let inBatch = false
    let batches = 0
    const others: boolean[] = []
    const timer = setInterval(() => others.push(inBatch), 0)
    const beside = (async () => {
      for (let n = 0; n < 200; n++) {
        await new Promise((resolve) => setImmediate(resolve))
        others.push(inBatch)
      }
    })()
    let turns = 0
    const ended: number[] = []
    await repeatInMacrotasks(() => ++turns < 2_000, {
      begins: () => void ((inBatch = true), batches++),
      ends: () => void ((inBatch = false), ended.push(turns)),
    })
    await beside
    clearInterval(timer)
    expect(ended.slice(0, 6)).toEqual([1, 3, 7, 15, 31, 63])
    expect([batches, ended.at(-1)]).toEqual([ended.length, 2_000])
    expect(others.length).toBeGreaterThanOrEqual(200)
    expect(others).not.toContain(true)
  })

  it('interleaves concurrent callers', async () => {
    const order: string[] = []
    const worker = (name: string) => (): boolean => {
      order.push(name)
      return order.filter((other) => other === name).length < 100
    }
    await Promise.all([repeatInMacrotasks(worker('a'), batch), repeatInMacrotasks(worker('b'), batch)])
    expect(order).toHaveLength(200)
    expect(order.indexOf('b')).toBeLessThan(100)
  })
})
