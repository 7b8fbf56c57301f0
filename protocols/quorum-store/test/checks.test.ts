import { expect, it } from 'vitest'
import { at, type Plan, run, scenario } from 'seedbed'
import { constant } from 'seedbed/network'
import { quorumStore } from 'seedbed/protocols/quorum-store'
import { hintsArrive } from '../invariants/replicas.js'
import { logClient } from 'seedbed/protocols/replicated-log'
import { quorumStoreMembers, quorumStoreSloppy } from 'seedbed/scenarios'

it('exchanges-go-both-ways accepts a server that restarts between its request and the answer', async () => {
  const plan: Plan = {
    faults: [
      { fault: 'clog', at: 12, until: 596, from: ['n2'], to: ['n4', 'n5'] },
      { fault: 'crash', at: 28, until: 29, node: 'n5' },
      { fault: 'crash', at: 545.087, until: 546, node: 'n5' },
    ],
    operations: [{ id: 17, client: 'c1', at: 336, input: { f: 'put', key: 'k2', value: 'c1.2' } }],
    duration: 631,
    calm: true,
    overrides: [
      { stream: 'node/c1/1/server', n: 0, value: 0.2164118380959328 },
      { stream: 'node/c2/1/server', n: 0, value: 0.3731840555947486 },
      { stream: 'node/c3/1/server', n: 0, value: 0.05908704679821815 },
      { stream: 'node/c4/1/server', n: 0, value: 0.01777067423461388 },
      { stream: 'node/c1/1/retry', n: 0, value: 0.3807906990405172 },
      { stream: 'link/n5>n1/latency', n: 0, value: 0.20038032718002796 },
      { stream: 'link/n1>n5/latency', n: 0, value: 0.6758297067135572 },
      { stream: 'link/n5>n1/latency', n: 1, value: 0.13405252364464104 },
      { stream: 'link/n1>n5/latency', n: 1, value: 0.5111056240275502 },
      { stream: 'link/n5>n1/latency', n: 2, value: 0.39728824351914227 },
      { stream: 'link/n1>n5/latency', n: 2, value: 0.14383783121593297 },
      { stream: 'link/n5>n1/latency', n: 3, value: 0.3073250486049801 },
      { stream: 'link/n1>n5/latency', n: 3, value: 0.7723069717176259 },
    ],
  }
  expect((await run(quorumStoreSloppy, { seed: 293, plan })).violations).toEqual([])
})

it('hints-arrive accepts a coordinator that is paused from its write until its crash', async () => {
  const put = { f: 'put', key: 'k', value: 1 }
  const servers = ['n1', 'n2', 'n3']
  const paused = scenario({
    name: 'paused-coordinator',
    servers: { count: 3, process: quorumStore() },
    clients: {
      count: 1,
      process: logClient({ timeout: 400 }),
      workload: { draw: () => [{ at: 100, input: put }], probe: () => ({ f: 'get', key: 'other' }) },
    },
    network: { latency: constant(2) },
    // The request arrives at 102 ms, and its writes would arrive at 104 ms.
    faults: servers.flatMap((server) => [
      at(103).pause(server).until(1_600),
      at(1_500).crash(server).until(1_700),
    ]),
    duration: 2_000,
    checks: [hintsArrive],
    defaultChecks: false,
  })
  expect((await run(paused, { seed: 1 })).violations).toEqual([])
})

it('exchanges-go-both-ways accepts a server that learns of a new replica while its request is in transit', async () => {
  const plan: Plan = {
    faults: [{ at: 400, fault: 'operate', node: 'n1', command: 'leave', given: { server: 'n4' } }],
    operations: [
      { id: 1, client: 'c1', at: 0.001, input: { f: 'put', key: 'k2', value: 'a' } },
      { id: 2, client: 'c2', at: 600, input: { f: 'delete', key: 'k2' } },
    ],
    duration: 1050,
    calm: true,
  }
  expect((await run(quorumStoreMembers, { seed: 156010441, plan })).violations).toEqual([])
})
