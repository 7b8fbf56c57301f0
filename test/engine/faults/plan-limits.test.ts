import { describe, expect, it } from 'vitest'
import { type Fault, validateFaults } from 'seedbed/faults'

const node = 'n1'

describe('a fault plan', () => {
  const bounds = { nodes: [node], duration: 1e6 }
  const many = (length: number, fault: (i: number) => object): Fault[] =>
    Array.from({ length }, (_, i) => fault(i) as Fault)

  it('may have 10,000 faults at the same time, and no more', () => {
    const loss = (i: number) => ({ fault: 'loss', at: i, rate: 0.1 })
    expect(validateFaults(many(10_000, loss), bounds)).toHaveLength(10_000)
    expect(() => validateFaults(many(10_001, loss), bounds)).toThrow(
      'faults: 10,001 faults overlap at 10000 ms; at most 10,000 may last at the same time',
    )
  })

  it('may have up to 500,000 faults if they do not overlap', () => {
    const command = (i: number) => ({ fault: 'operate', at: i, node, command: 'repair' })
    expect(validateFaults(many(10_001, command), bounds)).toHaveLength(10_001)
    expect(() => validateFaults(new Array(500_001), bounds)).toThrow('a plan may have at most 500,000')
  })
})
