import { callQuorum, ensure, run, scenario, services } from 'seedbed'
import { rowTexts } from '../table-text.js'
import { mutants, scenarios } from 'seedbed/scenarios'
import { describe, expect, it } from 'vitest'
import { explainRun } from '../../../../src/tools/report/causes/explanation.js'
import { buildRows } from '../../../../src/tools/report/causes/rows.js'
import { keptFailures } from '../../../families/kept-failures.js'

const options = { seed: 0, trace: true, quiet: true, outsideModel: true }
const textOf = (result, most) => rowTexts(result, { ...(most && { most }) }).join('\n')

/** Returns the listed arrivals whose sending is in no listed step. It follows the causes in the trace, not those of the steps. */
function gapsIn(result) {
  const { shown, trace } = explainRun(result, { most: Infinity })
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
describe('the failure reports of mutants', () => {
  it.each([...new Set(mutants.map(({ family }) => family))])(
    'of %s show the sending step or the send time of each received message',
    async (family) => {
      const failures = keptFailures(family).filter((_, i) => process.env.MUTANTS === 'all' || i % 8 === 0)
      for (const { mutant: name, seed, parameters, plan } of failures) {
        const mutant = mutants.find((one) => one.family === family && one.name === name)
        const where = scenarios.find((one) => one.name === mutant.scenario)
        const result = await run(where, { ...options, seed, parameters, plan, mutant })
        expect.soft(gapsIn(result), name).toEqual([])
        const explanation = explainRun(result)
        const shown = new Set([...explanation.shown, ...(explanation.cycle?.steps ?? [])])
        for (const { step, sentAt, trigger } of buildRows(explanation, result.virtualMs))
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

it.each([0, 100])(
  'a report includes the step that acts on a response without changing state, after %i idle polls',
  async (polls) => {
    const result = await run(sweep(polls), options)
    const text = textOf(result)
    expect(text).toMatch(/sweeper ← store reply \[draft\] sends erase to store\n.*store +← sweeper erase/)
    expect(text.split('\n').length).toBeLessThan(12)
    expect(gapsIn(result)).toEqual([])
    const all = textOf(result, Infinity)
    expect(
      [/timer sweep/g, /← sweeper list/g, /← store reply/g].map((step) => all.match(step).length),
    ).toEqual(Array(3).fill(polls + 1))
  },
)

it('the report of a long run includes each response that made up the decisive quorum', async () => {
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
  const { shown } = explainRun(result)
  const last = shown.slice(shown.findLastIndex(({ event }) => event.kind === 'timeout'))
  expect(last.flatMap(({ received }) => (received ? `${received.to} ${received.name}` : [])).sort()).toEqual([
    ...Array(3).fill('n1 reply'),
    ...['n2 vote', 'n3 vote', 'n4 vote'],
  ])
})

it('the report of an unshrunk stale read shows the election of its server, and the crash before each restart', async () => {
  const mutant = mutants.find(({ family, name }) => family === 'raft' && name === 'reads-from-memory')
  const where = scenarios.find(({ name }) => name === mutant.scenario)
  const result = await run(where, { seed: 0, mutant, trace: true, quiet: true })
  expect(result.plan.faults.length).toBeGreaterThan(20)
  const { shown, past } = explainRun(result)
  const own = (node) => shown.filter(({ event }) => event.node === node)
  const { node, at } = past.ends.at(-1).received.sender.event
  const roles = own(node).flatMap(({ event, changes }) => (event.at <= at ? changes : []))
  expect(roles.findLast(({ path }) => path === 'role')).toMatchObject({ from: 'candidate', to: 'leader' })
  const restarts = shown.filter(({ event }) => event.kind === 'start')
  expect(restarts.length).toBeGreaterThan(0)
  expect(restarts.filter(({ previous }) => !shown.includes(previous)).map(({ event }) => event.at)).toEqual(
    [],
  )
})
