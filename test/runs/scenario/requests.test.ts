import { workloadOf } from 'seedbed'
import { expect, it } from 'vitest'

it('workloadOf numbers the requests of a client consecutively, including recovery probes', () => {
  const workload = workloadOf(({ client, n }) => `${client}-${n}`, { requests: 2 })
  const site: any = { client: 'c2', random: { next: () => 0.5 }, duration: 100 }
  expect(workload.draw(site)).toEqual([1, 2].map((n) => ({ at: 50, input: `c2-${n}` })))
  expect(workload.probe({ ...site, asked: 1 })).toBe('c2-4')
  expect(() => workloadOf(() => 1, { requests: -1 })).toThrow('workloadOf.requests')
})
