/** Checks that may be right get a warning from a campaign. Checks that are right in an unusual way get none. */
import assert from 'node:assert'
import { expect, it } from 'vitest'
import { callers, run, scenario, services, story, variant } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import {
  always,
  atMostOnce,
  checkLinearizability,
  register,
  eventually,
  invariant,
  linearizable,
  monitor,
  never,
} from 'seedbed/check'
import { conversation, judge } from 'seedbed/lab'

const shop = (env) => ({
  stock: 1,
  title: 'two words',
  orders: [],
  start: () => env.note('opened', 1),
  serve: () => 'ok',
})
const withChecks = (...checks) =>
  scenario({
    name: 'shop',
    servers: services({ shop }),
    clients: callers('shop', { count: 1, requests: 1, request: () => 1 }),
    duration: 100,
    checks,
  })
const own = (hooks) => ({ name: 'own', monitor: () => hooks })
const first = ({ nodes }) => nodes[0].process

it.each([
  [always('own', (moment) => first(moment).title), 'a string, which counts as true'],
  [eventually('own', (moment) => first(moment).title), 'a string on its first call'],
  [own({ sent() {}, recieved: () => 'wrong' }), 'recieved, which nothing calls; it may mean received'],
  [own({ sent() {}, onEnd: () => 'wrong' }), 'onEnd, which nothing calls; it may mean end'],
  [own({ sent: () => undefined, finish: () => 'wrong' }), 'has the function finish, which nothing calls'],
])(
  'a check that has a likely mistake passes with a warning that names its source line (case %#)',
  async (check, doubt) => {
    const { verdict, doubts: all = [] } = await run(withChecks(check), { seed: 1 })
    expect([verdict, all]).toEqual(['pass', [expect.stringContaining(doubt)]])
    expect(all[0]).toMatch(/See check-warnings\.test\.js:\d+ \[[a-z-]+\]$/)
  },
)

it.each([
  [own({ kinds: ['opend'], noted: () => 'wrong' }), 'check-without-notes'],
  [monitor('own', { start: 'a', states: { a: { on: { opend: { wrong: 'x' } } } } }), 'idle-state-machine'],
  [linearizable({ name: 'own', init: () => 0, step: (n) => n + 1 }), 'model-accepts-everything'],
  [own({}), 'check-cannot-fail'],
])(
  'a check that has nothing to evaluate is a gap that names its source line (case %#)',
  async (check, code) => {
    const { idle } = await run(withChecks(check), { seed: 1 })
    expect(idle).toMatchObject([
      { code, message: expect.stringMatching(/See check-warnings\.test\.js:\d+$/) },
    ])
  },
)

class Counter {
  count = 0
  sent() {
    return this.add()
  }
  add() {
    return ++this.count > 99 && 'too many'
  }
}

it.each([
  never('own', ({ nodes }) => nodes.find(({ up }) => !up)),
  eventually('own', ({ nodes }) => nodes.find(({ up }) => up)?.id),
  invariant(
    'own',
    () =>
      ({ incarnation }) =>
        incarnation > 1 && 'it has restarted',
  ),
  invariant('own', () => ({ incarnation }) => { assert.ok(incarnation < 2) }), // prettier-ignore
  { name: 'own', monitor: () => new Counter() },
  { name: 'own', fairPhase: 1000, monitor: () => ({}) },
])('a correct but unusually written check passes without a warning (case %#)', async (check) => {
  const { verdict, doubts, idle } = await run(withChecks(check), { seed: 1 })
  expect([verdict, doubts, idle]).toEqual(['pass', undefined, undefined])
})

it.each([
  [own({ recieved: () => 'wrong' }), 'did you mean "received"?'],
  [{ name: 'own', monitor: async () => ({ end: () => 'wrong' }) }, 'returned a promise'],
  [monitor('own', { start: 'a', states: { a: { Hot: true } } }), 'did you mean "hot"?'],
])('a monitor with a misspelt key or an async factory is rejected (case %#)', async (check, message) => {
  await expect(run(withChecks(check), { seed: 1 })).rejects.toThrow(message)
})

it('sim.until warns if its condition returns an empty array, which counts as true', async () => {
  const { doubts } = await run(
    story(withChecks(), (sim) => sim.until(() => sim.node('shop').process.orders)),
    { seed: 1 },
  )
  expect(doubts).toEqual([
    expect.stringMatching(/^an empty array counts as true.* at check-warnings\.test\.js:\d+ \[[a-z-]+\]$/),
  ])
})

it('an unexercised check is a gap only if no run exercised it', async () => {
  const gapsOf = async (chance) => {
    const noting = (env) => ({ start: () => env.random('coin').chance(chance) && env.note('sold', 1) })
    const checks = [atMostOnce('sold', (key) => key)]
    const given = scenario({ name: 'shop', servers: services({ noting }), duration: 10, checks })
    return (await judgeCampaign(given, { seeds: 10 })).reasons.map(({ gap }) => gap.subject)
  }
  expect(await gapsOf(0)).toEqual(['a note of the kind sold'])
  expect(await gapsOf(0.5)).toEqual([])
})

it('a campaign of few seeds warns if no client request succeeded', async () => {
  const refusing = () => ({ serve: () => Promise.reject(new Error('forbidden')) })
  const given = variant(withChecks(), {
    server: refusing,
    checks: [{ name: 'own', fairPhase: 1, monitor: () => ({}) }],
  })
  expect((await judgeCampaign(given, { seeds: 2 })).warnings).toEqual([
    expect.stringContaining('[client-not-served]'),
  ])
})

it('checkLinearizability rejects operations with a field "result" instead of "output"', () => {
  const read = { id: 0, process: 0, input: { f: 'read' }, result: 7, outcome: 'ok', invoked: 0, completed: 1 }
  expect(() => checkLinearizability([read], register())).toThrow('found the field "result"')
})

it.each([
  [() => withChecks(), 'never uses the solution'],
  [
    conversation(async ({ next, broken }) => void (next('n2', 'pong') ?? broken('no pong'))),
    'next is not awaited',
  ],
  [conversation(async () => 'n1 does not answer'), 'n1 does not answer'],
  [[], 'an array of one or more parts'],
])(
  'the lab grader reports a property that does not properly test the solution (case %#)',
  async (test, problem) => {
    const { message } = await judge({ name: 'own', points: 1, rule: '', test }, shop).catch((error) => error)
    expect(message).toContain(problem)
  },
)
