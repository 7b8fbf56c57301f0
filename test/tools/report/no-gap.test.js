import { callers, callQuorum, Durable, ensure, run, scenario, services, Sessions } from 'seedbed'
import { CircuitBreaker, standard } from 'seedbed/protocols/circuit-breaker'
import { failure } from 'seedbed/protocols/service'
import { rowTexts } from './table-text.js'
import { mutants, scenarios } from 'seedbed/scenarios'
import { describe, expect, it } from 'vitest'
import { changesOf } from '../../../src/tools/report/causes/changes.js'
import { explain } from '../../../src/tools/report/causes/explanation.js'
import { rowsOf } from '../../../src/tools/report/causes/rows.js'
import { keptFailures } from '../../families/kept-failures.js'

const options = { seed: 0, trace: true, quiet: true, outsideModel: true }
const textOf = (result, most) => rowTexts(result, { ...(most && { most }) }).join('\n')

/** Returns the listed arrivals whose sending is in no listed step. It follows the causes in the trace, not those of the steps. */
function gapsIn(result) {
  const { shown, trace } = explain(result, { most: Infinity })
  const begins = new Set(shown.map(({ event }) => event.id))
  // The end of a wait has no cause. It follows the last event of its node.
  const before = ({ id, node, cause }) =>
    cause ?? [...trace].findLast((one) => one.id < id && one.node === node && one.kind !== 'drop')?.id
  const isShown = (id, node) => {
    const event = id === undefined ? {} : trace.get(id)
    return event.node === node && (begins.has(id) || (isPartOfCause(event) && isShown(before(event), node)))
  }
  // A step goes on after a flush, and with a message that it has sent to itself.
  const isPartOfCause = ({ kind, node, peer }) => kind !== 'timeout' && (kind !== 'deliver' || peer === node)
  return shown
    .filter(({ received }) => received?.sender !== undefined && !received.isOfProgram)
    .filter(({ event }) => !isShown(event.cause, event.peer))
    .map(({ event }) => `${event.node} at ${event.at} ms`)
}

// All of them take four minutes, so only the nightly workflow sets MUTANTS=all.
describe('the failures of the mutants', { tags: ['long'] }, () => {
  it.each([...new Set(mutants.map(({ family }) => family))])(
    'of %s have the sender of each message among all steps, and otherwise its time',
    async (family) => {
      const failures = keptFailures(family).filter((_, i) => process.env.MUTANTS === 'all' || i % 8 === 0)
      for (const { mutant: name, seed, parameters, plan } of failures) {
        const mutant = mutants.find((one) => one.family === family && one.name === name)
        const where = scenarios.find((one) => one.name === mutant.scenario)
        const result = await run(where, { ...options, seed, parameters, plan, mutant })
        expect.soft(gapsIn(result), name).toEqual([])
        const explanation = explain(result)
        const shown = new Set([...explanation.shown, ...(explanation.cycle?.steps ?? [])])
        for (const { step, sentAt, trigger } of rowsOf(explanation, result.virtualMs))
          if (step?.received?.sender && !shown.has(step.received.sender) && !trigger.includes('(sent at '))
            expect.soft(sentAt, name).toBe(step.received.sentAt)
      }
    },
  )
})

/** The sweeper decides on a reply, and changes no field. Before that, it polls so many times. */
const sweep = (polls) =>
  scenario({
    name: 'sweep',
    servers: services({
      store: () => ({
        files: ['draft'],
        serve({ type }) {
          if (type === 'erase') this.files = []
          return [...this.files]
        },
      }),
      sweeper(env) {
        let count = 0
        return {
          start: () => env.setTimer('sweep', 10),
          async timeout() {
            const [file] = await env.call('store', { type: 'list' }, { timeout: 100 })
            if (count++ === polls) await env.call('store', { type: 'erase', file }, { timeout: 100 })
            env.setTimer('sweep', 10)
          },
        }
      },
    }),
    duration: 5000,
    checks: [ensure('draft-stays', ({ store }) => store.files.includes('draft'))],
  })

it.each([0, 100])('the step that decides on a reply is listed after %i idle rounds', async (polls) => {
  const result = await run(sweep(polls), options)
  const text = textOf(result)
  expect(text).toMatch(/sweeper ← store reply \[draft\] sends erase to store\n.*store +← sweeper erase/)
  expect(text.split('\n').length).toBeLessThan(10)
  expect(gapsIn(result)).toEqual([])
  const all = textOf(result, Infinity)
  expect([/timer sweep/g, /← sweeper list/g, /← store reply/g].map((step) => all.match(step).length)).toEqual(
    Array(3).fill(polls + 1),
  )
})

const shop = (process) =>
  scenario({
    name: 'shop',
    servers: services({ shop: process }),
    clients: callers('shop', { count: 1, requests: 3, request: () => 'buy', keepsTimes: true }),
    duration: 500,
    checks: [ensure('few', ({ shop }) => shop.left() > 7)],
  })

it('a Durable shows its value and not its answers, in a field and in a closure', async () => {
  for (const isField of [true, false]) {
    const result = await run(
      shop((env) => {
        const stock = new Durable(env, 'stock', 10)
        const serve = (request, from, id) => stock.once(id, () => stock.set(stock.value - 1))
        return { ...(isField && { stock }), serve, left: () => stock.value }
      }),
      options,
    )
    expect(textOf(result)).toMatch(/stock 10 → 9 \(on disk\) · answers.*stock 9 → 8 \(on disk\)/s)
    expect(textOf(result)).not.toMatch(/serial|executed|writes/)
  }
})

it('Sessions show the last request of each client', async () => {
  const selling = () => ({
    sold: 0,
    sessions: new Sessions(),
    serve(request, from, id) {
      this.sessions.once(id, () => ++this.sold)
    },
    left() {
      return 10 - this.sold
    },
  })
  expect(textOf(await run(shop(selling), options))).toMatch(
    /sessions \+ \{c1: request 1\}.*sessions.c1 request 1 → request 2/s,
  )
})

it.each([
  [
    [1, 2, 3, 4],
    [2, 3, 4, 5],
    ['remove 1', 'add 5'],
  ],
  [
    [1, 2, 3, 4, 5],
    [3, 4, 5, 6],
    ['remove 1,2', 'add 6'],
  ],
  [[1, 2, 3, 4], [5, 6, 7, 8], ['set 5,6,7,8']],
  [[1, 2, 3, 4], [1, 2, 3, 5], ['set 5']],
])('a window that slides from %j to %j is no list that was replaced', (from, to, expected) => {
  expect(changesOf(from, to, 'window').map((one) => `${one.kind} ${String(one.to ?? one.from)}`)).toEqual(
    expected,
  )
})

it('a breaker shows how its state changes, and not its notes for checks', async () => {
  const guarded = (env) => {
    const breaker = new CircuitBreaker(env, {
      ...standard,
      minimumCalls: 2,
      window: { kind: 'count', size: 2 },
    })
    const call = breaker.policy(async () => failure('unavailable'))
    return { breaker, serve: () => call({}), left: () => (breaker.state.name === 'open' ? 0 : 10) }
  }
  const text = textOf(await run(shop(guarded), options))
  expect(text).toContain('breaker.window 0 of 0 failed → 1 of 1 failed')
  expect(text).toContain('breaker admits a call · breaker gets a failure · breaker closed → open')
  expect(text).not.toMatch(/era|buckets/)
})

it('a long list has each reply on which a quorum depends', async () => {
  const member = (env) => {
    let round = 0
    return {
      hasWon: false,
      start: () => env.id === 'n1' && env.setTimer('ask', 10),
      serve: () => 'yes',
      async timeout() {
        await callQuorum(env, env.peers, { type: 'vote' }, { timeout: 100, need: 3 })
        this.hasWon = ++round === 30
        env.setTimer('ask', 10)
      },
    }
  }
  const checks = [ensure('nobody-wins', ({ n1 }) => !n1.hasWon)]
  const result = await run(
    scenario({ name: 'votes', servers: { count: 4, process: member }, duration: 5000, checks }),
    options,
  )
  const last = explain(result).shown.slice(-5)
  expect(last.map(({ event }) => event.node).sort()).toEqual(['n1', 'n1', 'n2', 'n3', 'n4'])
  expect(last.at(-1).event.at - last[0].event.at).toBeLessThan(30)
})
