import { describe, expect, it } from 'vitest'
import { at, run, scenario } from 'seedbed'
import { oneLeader } from 'seedbed/check'
import { cluster } from 'seedbed/node'

const members = cluster(
  ({ note }) => void setInterval(() => note('read', [Date.now(), performance.now()]), 100),
)
const process = (env) => ({
  start: () => env.setTimer('tick', 100),
  timeout() {
    env.note('read', [env.now(), env.uptime()])
    this.start()
  },
})

it.each([
  ['member', members],
  ['process', { count: 3, process }],
])(
  'a check reads the same clock values as a %s despite clock jumps, drift and a restart',
  async (_, servers) => {
    const restarted = new Set()
    const noted = (node, _kind, clocks) => {
      expect([node.wallClock(), node.uptime()]).toEqual(clocks)
      expect(node.now()).toBeLessThan(3000)
      if (node.incarnation > 1) restarted.add(node.id)
    }
    const faults = [
      at(50).fault('clock-jump', { node: 'n2', by: 700 }),
      at(60).fault('clock-drift', { node: 'n2', rate: 1.13 }).lasting(500),
      at(250).fault('crash', { node: 'n2' }).lasting(100),
    ]
    const checks = [{ name: 'clocks', monitor: () => ({ kinds: ['read'], noted }) }]
    const { violations } = await run(scenario({ name: 'clocks', servers, faults, duration: 1000, checks }), {
      seed: 1,
    })
    expect([violations, [...restarted]]).toEqual([[], ['n2']])
  },
)

describe.each([
  ['wallClock() with Date.now()', () => Date.now(), (member) => member.wallClock()],
  ['now() with Date.now()', () => Date.now(), (member) => member.now()],
  ['now() with performance.now()', () => performance.now(), (member) => member.now()],
  [
    'now() and the start date with Date.now()',
    () => Date.now(),
    (member) => Date.UTC(2030, 0) + member.now(),
  ],
  ['a periodic function of now()', () => performance.now(), (member) => member.now() % 997],
])('a lease check that compares %s', (_, readInMember, readInCheck) => {
  it.each([
    ['passes leases that do not overlap', 50, 'pass'],
    ['fails overlapping leases', 150, 'fail'],
  ])('%s', async (_title, length, verdict) => {
    const start = ({ id }) => {
      const lease = { expires: 0 }
      setTimeout(() => (lease.expires = readInMember() + length), id === 'n1' ? 100 : 200)
      return lease
    }
    const checks = [oneLeader(({ expires }, member) => readInCheck(member) < expires)]
    const leases = scenario({ name: 'leases', servers: cluster(start, { count: 2 }), duration: 400, checks })
    expect((await run(leases, { seed: 1 })).verdict).toBe(verdict)
  })
})
