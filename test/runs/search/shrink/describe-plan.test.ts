import { describe, expect, it } from 'vitest'
import { describePlan } from 'seedbed/search'
import type { Plan } from 'seedbed'

const get = (id: number, at: number) => ({ id, client: 'c1', at, input: { f: 'get', key: 'k' } })
const crash = (at: number) => ({ fault: 'crash', node: 'n1', at }) as const

describe('describePlan', () => {
  it('merges faults and operations in the order of time for a failure', () => {
    const plan: Plan = { faults: [crash(20), crash(10)], operations: [get(1, 15)], duration: 30, storyEnd: 5 }
    expect(describePlan(plan, { byTime: true })).toEqual([
      'the story, until 5 ms',
      'at 10 ms crash n1',
      'at 15 ms c1: get "k"',
      'at 20 ms crash n1',
      'at 30 ms the faults end',
    ])
  })

  it('lists the faults in time order, the operations and the decisions of a small plan', () => {
    const plan: Plan = {
      faults: [crash(20), crash(10)],
      operations: [get(1, 15)],
      calm: true,
      chanceOf: 5,
      overrides: [
        { stream: 'link/n1>n2/latency', n: 3, value: 0.75 },
        { stream: 'node/n1/0/election', n: 0, value: 0 },
      ],
      delays: [{ link: 'n2>n1', n: 4, ms: 5 }],
    }
    expect(describePlan(plan)).toEqual([
      'at 10 ms crash n1',
      'at 20 ms crash n1',
      'at 15 ms c1: get "k"',
      'every latency is the median of its model',
      'random values are those of seed 5',
      'the 4th message from n1 to n2 is slower than 75 % of messages',
      'the 1st random value "election" of n1 is 0',
      'the 5th message from n2 to n1 takes 5 ms more',
    ])
  })

  it('names the nodes of equal faults in one line', () => {
    const upgrade = (node: string, at: number) =>
      ({ fault: 'operate', node, command: 'upgrade', at }) as const
    const faults = [upgrade('n1', 5), upgrade('n2', 5), upgrade('n3', 5), upgrade('n1', 9)]
    expect(describePlan({ faults, operations: [] })).toEqual([
      'at 5 ms operator at n1, n2 and n3: upgrade',
      'at 9 ms operator at n1: upgrade',
    ])
    expect(describePlan({ faults, operations: [] }, { most: 1 })[0]).toBe('3 earlier faults')
  })

  it('lists up to 40 faults completely, and the last 12 of more', () => {
    const linesOf = (length: number) =>
      describePlan({ faults: Array.from({ length }, (_, i) => crash(i)), operations: [] })
    expect(linesOf(40)[0]).toBe('at 0 ms crash n1')
    expect(linesOf(41)[0]).toBe('29 earlier faults')
  })

  it('says when a shortened duration ends a fault', () => {
    const plan: Plan = { faults: [crash(10)], operations: [], duration: 80 }
    expect(describePlan(plan)).toEqual(['at 10 ms crash n1', 'at 80 ms the faults end'])
    expect(describePlan({ ...plan, faults: [{ ...crash(10), until: 900 }] })).toHaveLength(2)
    expect(describePlan({ ...plan, faults: [{ ...crash(10), until: 50 }] })).toHaveLength(1)
    expect(describePlan(plan, { until: 70 })).toEqual(['at 10 ms crash n1'])
  })

  it('distinguishes the random streams of a node before and after restarts', () => {
    const overrides = [1, 2, 3].map((life) => ({ stream: `node/n1/${life}/a/b`, n: 2, value: 0.5 }))
    expect(describePlan({ faults: [], operations: [], overrides }).slice(1)).toEqual([
      'the 3rd random value "a/b" of n1 is 0.5',
      'the 3rd random value "a/b" of n1 after its 1st restart is 0.5',
      'the 3rd random value "a/b" of n1 after its 2nd restart is 0.5',
    ])
  })

  it('numbers messages with English ordinals, starting at 1st', () => {
    const numbers = [0, 1, 2, 3, 10, 11, 12, 20, 110, 120]
    const plan = { faults: [], operations: [], delays: numbers.map((n) => ({ link: 'n1>n2', n, ms: 1 })) }
    expect(
      describePlan(plan)
        .slice(1)
        .map((line) => line.split(' ')[1]),
    ).toEqual(
      ['1st', '2nd', '3rd', '4th', '11th', '12th', '13th', '21st', '111th', '121st'], // prettier-ignore
    )
  })

  it('summarises lists longer than `most`, and omits entries after `until`', () => {
    const plan: Plan = {
      faults: [crash(1), crash(2), crash(3), crash(99)],
      operations: [get(1, 1), get(2, 2), get(3, 3), get(4, 99)],
      schedule: { kind: 'pos', window: 20 },
      overrides: [0, 1, 2].map((n) => ({ stream: 's', n, value: 0 })),
      delays: [0, 1, 2].map((n) => ({ link: 'n1>n2', n, ms: 1 })),
    }
    expect(describePlan(plan, { most: 2, until: 50 })).toEqual([
      '1 earlier fault',
      'at 2 ms crash n1',
      'at 3 ms crash n1',
      '3 client operations',
      'messages wait up to 20 ms more, as the schedule "pos" decides',
      '3 single decisions',
      '3 delayed messages',
    ])
  })
})

it.each([
  [{ fault: 'disk-slow', by: 200 }, '; from 50 ms on, their flushes take 200 ms more'],
  [{ fault: 'disk-full', until: 200 }, '; from 50 to 200 ms, their disks are full'],
  [{ fault: 'disk-full', write: 2 }, '; from 50 ms on, the 2nd write of each fails'],
  [{ fault: 'disk-full', until: 100 }, '', 'at 50 ms fill the disk of n1 and n2 until 100 ms'],
] as const)(
  'describePlan describes simultaneous crashes after %j as a power loss',
  (impairment, suffix, ...earlier) => {
    const faults = ['n1', 'n2'].flatMap((node) => [
      { ...impairment, at: 50, node },
      { fault: 'crash' as const, at: 200, until: 210, node },
    ])
    expect(describePlan({ faults, operations: [] })).toEqual([
      ...earlier,
      `at 200 ms n1 and n2 lose power until 210 ms${suffix}`,
    ])
  },
)
