/** Checks that may be right get a warning from a campaign. Checks that are right in an unusual way get none. */
import assert from 'node:assert'
import { expect, it } from 'vitest'
import { callers, run, scenario, services, story } from 'seedbed'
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
    return ++this.count < 100 || 'too many'
  }
}

it.each([
  never('own', ({ nodes }) => nodes.find(({ up }) => !up)),
  invariant(
    'own',
    () =>
      ({ incarnation }) =>
        incarnation < 2 || 'it has restarted',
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
  [own({ sent() {}, recieved: () => 'wrong' }), 'Did you mean received?'],
  [own({ sent() {}, onEnd: () => 'wrong' }), 'Did you mean end?'],
  [own({ sent: () => undefined, finish: () => 'wrong' }), 'has the function finish, which is no hook'],
  [eventually('own', (moment) => first(moment).title), 'returned "two words"; expected true or false'],
  [always('own', (moment) => first(moment).stock), 'returned 1; expected true or false'],
  [invariant('own', () => () => false), 'returned false; expected a string'],
  [{ name: 'own', monitor: async () => ({ end: () => 'wrong' }) }, 'returned a promise'],
  [monitor('own', { start: 'a', states: { a: { Hot: true } } }), 'did you mean "hot"?'],
])(
  'a check with a misspelt key, an async factory or an ambiguous result is rejected (case %#)',
  async (check, message) => {
    await expect(run(withChecks(check), { seed: 1 })).rejects.toThrow(message)
  },
)

it.each(['orders', 'title'])(
  'sim.until rejects the value of %s, which would always count as true',
  async (field) => {
    const waiting = story(withChecks(), (sim) => sim.until(() => sim.node('shop').process[field]))
    await expect(run(waiting, { seed: 1 })).rejects.toThrow('expected true or false')
  },
)

it.each([
  [always('own', (moment) => first(moment).title), expect.stringMatching(/^two words\n.*Boolean/)],
  [invariant('own', (run) => () => run.now() === 0), 'the check returned false'],
])('a message is a violation, and so is false after true (case %#)', async (check, message) => {
  expect((await run(withChecks(check), { seed: 1 })).violations).toMatchObject([{ check: 'own', message }])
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
