import { expect, it } from 'vitest'
import { constant } from 'seedbed'
import type { Fault } from 'seedbed/faults'
import { flow } from './flows.js'

it.each<Fault>([
  { at: 230, until: 257, fault: 'clog' },
  { at: 150, until: 200, fault: 'clog' },
  { at: 50, until: 150, fault: 'latency', extra: constant(300) },
  { at: 50, until: 150, fault: 'bandwidth', bytesPerSecond: 100 },
])('a FIFO link keeps the message order if a clog fault overlaps the fault %o', async (other) => {
  const faults: Fault[] = [{ at: 100, until: 255, fault: 'clog' }, other]
  const { arrivals } = await flow({
    network: { latency: constant(5), fifo: true },
    nodes: ['n1', 'n2'],
    faults,
  })
  expect(arrivals.filter(({ from }) => from === 'n1').map(({ n }) => n)).toEqual(
    Array.from({ length: 50 }, (_, n) => n),
  )
})
