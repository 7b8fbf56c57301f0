/** What a script has done is not the mistake of a server. */
import { expect, it } from 'vitest'
import { callers, type Check, createSim, type Env, external, run, scenario, services, story } from 'seedbed'
import { raftKv, twoPhaseCommit } from 'seedbed/scenarios'

it('a correct Raft passes if a script fires the election timer of a voter', async () => {
  const sim = await createSim(raftKv, { seed: 1 })
  const leader = await sim.until(() => sim.servers.find((node) => node.process?.role === 'leader'))
  sim.crash(leader)
  const voter = sim.servers.find((node) => node.id !== leader.id && node.process?.votedFor === leader.id)!
  await sim.expire(voter, 'election')
  await sim.advance(500)
  expect((await sim.end()).violations).toEqual([])
})

it.each([
  ['conformance', 100, true, 'pass'],
  ['conformance', 20, false, 'fail'],
  ['guarantee', 100, true, 'fail'],
] as const)('a %s for a timer of %i ms, fired early: %s, gives %s', async (kind, ms, isFired, verdict) => {
  const waits: Check = {
    name: 'waits',
    kind,
    monitor: ({ now }) => ({ noted: () => (now() < 100 ? 'too early' : undefined) }),
  }
  const alarm = (env: Env) => ({ start: () => env.setTimer('ring', ms), timeout: () => env.note('rang') })
  const clock = scenario({ name: 'clock', servers: services({ alarm }), duration: 1, checks: [waits] })
  const script = story(clock, async (sim) => {
    await sim.advance(10)
    if (isFired) await sim.expire('alarm', 'ring')
    await sim.advance(200)
  })
  expect((await run(script, { seed: 0 })).verdict).toBe(verdict)
})

it('a coordinator may abort if a script holds the votes', async () => {
  const script = story(twoPhaseCommit, async (sim) => {
    const held = sim.hold({ type: 'vote' })
    sim.request(
      'c1',
      ['n2', 'n3'].map((participant) => ({ participant, work: { add: { a1: 0 } } })),
    )
    await sim.advance(3000)
    held.end()
  })
  const { violations, history } = await run(script, { seed: 1 })
  expect([violations, history[0].outcome]).toEqual([[], 'fail'])
})

const bank = external({ charges: new Map<number, string>() })

it('a live simulation repeats, rewinds and copies with an external object of a module', async () => {
  const shop = () => ({ serve: (order: string) => bank.charges.set(bank.charges.size, order).size })
  const clients = callers('shop', { count: 1, request: () => 'last' })
  const sim = await createSim(
    scenario({ name: 'shop', servers: services({ shop }), clients, duration: 100, checks: [] }),
  )
  await sim.ask('c1', 'first')
  const moment = sim.moves
  await sim.ask('c1', 'undone')
  await sim.rewind(moment)
  const copy = await sim.copy()
  expect([await copy.ask('c1', 'a'), await copy.ask('c1', 'b'), await sim.ask('c1', 'second')]).toEqual([
    2, 3, 2,
  ])
  expect((await copy.end()).verdict).toBe('pass')
  expect((await sim.end()).verdict).toBe('pass')
  expect([...bank.charges.values()]).toEqual(['first', 'second', 'last'])
})
