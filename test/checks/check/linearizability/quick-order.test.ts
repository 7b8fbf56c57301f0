import { expect, it } from 'vitest'
import { canLinearizeQuickly } from '../../../../src/checks/check/linearizability/quick-order.js'
import { bruteForce } from '../brute-force.js'
import { randomHistory, workloads } from '../random-history.js'
import { Random } from '../random.js'

const registers = workloads.filter(({ model }) => model.register !== undefined)

it.each(registers)(
  '$name: canLinearizeQuickly accepts most linearizable histories, and no others',
  (workload) => {
    const verdicts = Array.from({ length: 100 }, (_, seed) => {
      // It judges one partition.
      const history = randomHistory(new Random(seed + 1), workload, 6).filter(
        ({ input }) => input.key !== 'y',
      )
      return {
        isLegal: bruteForce(history, workload.model) === 'ok',
        isFound: canLinearizeQuickly(history, workload.model),
      }
    })
    const legal = verdicts.filter(({ isLegal }) => isLegal)
    expect(verdicts.filter(({ isLegal, isFound }) => isFound && !isLegal)).toEqual([])
    expect(legal.length).toBeLessThan(verdicts.length)
    expect(legal.filter(({ isFound }) => isFound).length).toBeGreaterThan(0.8 * legal.length)
  },
)
