// Draws the pictures of the protocols' pages. After a change, update them with --update, and look at them.
import {
  callers,
  kvWorkload,
  run,
  type Scenario,
  scenario,
  services,
  story,
  workloadOf,
  type Env,
} from 'seedbed'
import { commitInvariants, Records, transactionClient } from 'seedbed/protocols/atomic-commit'
import { breakerInvariants, CircuitBreaker } from 'seedbed/protocols/circuit-breaker'
import { paxos, paxosInvariants } from 'seedbed/protocols/paxos'
import { kv, raft, raftClient, raftInvariants } from 'seedbed/protocols/raft'
import { registerClient } from 'seedbed/protocols/register'
import { Context, success } from 'seedbed/protocols/service'
import { twoPhaseCommit } from 'seedbed/protocols/two-phase-commit'
import { toSvg } from 'seedbed/report'
import { scenarios } from 'seedbed/scenarios'
import { expect, it } from 'vitest'
import { root } from '../../../../scripts/entries.mjs'
import { buildFigure } from '../../../../src/tools/report/figure/build-figure.js'

const election = story(
  scenario({
    name: 'raft',
    servers: { count: 5, process: raft({ stateMachine: kv, preVote: false }) },
    clients: { count: 1, process: raftClient(), workload: kvWorkload() },
    duration: 1000,
    checks: raftInvariants,
  }),
  async (sim) => {
    await sim.until(() => sim.servers.some((node) => node.process?.role === 'leader'))
    await sim.advance(20)
    await sim.ask('c1', { f: 'put', key: 'x', value: 1 })
  },
)

const synod = story(
  scenario({
    name: 'paxos',
    servers: { count: 3, process: paxos() },
    clients: { count: 1, process: registerClient(), workload: workloadOf(() => ({ f: 'read' })) },
    duration: 1000,
    checks: paxosInvariants,
  }),
  async (sim) => {
    await sim.ask('c1', { f: 'write', value: 'red' })
    await sim.advance(10)
  },
)

const transfer = [
  { participant: 'n2', work: { add: { a: -1 } } },
  { participant: 'n3', work: { add: { a: 1 } } },
]
const commit = story(
  scenario({
    name: 'two-phase-commit',
    servers: { count: 3, process: twoPhaseCommit({ resource: () => new Records({ a: 100 }) }) },
    clients: { count: 1, process: transactionClient(), workload: workloadOf(() => transfer) },
    duration: 1000,
    checks: commitInvariants,
  }),
  async (sim) => {
    await sim.ask('c1', transfer)
    await sim.advance(20)
  },
)

function shop(env: Env) {
  const options = { window: { kind: 'count', size: 4 }, minimumCalls: 2, openFor: 200, probes: 1 } as const
  const breaker = new CircuitBreaker(env, options)
  const getPrice = breaker.policy(async () => success(await env.call('prices', 'tea', { timeout: 100 })))
  return {
    breaker,
    serve: () =>
      getPrice(Context.background(env)).then(
        (result) => (result.ok ? result.value : result.reason),
        () => 'timeout',
      ),
  }
}
const outage = story(
  scenario({
    name: 'circuit-breaker',
    servers: services({ shop, prices: () => ({ serve: () => 3 }) }),
    clients: callers('shop', { count: 1, request: () => 'price' }),
    duration: 1000,
    checks: breakerInvariants,
  }),
  async (sim) => {
    sim.crash('prices')
    for (let i = 0; i < 3; i++) await sim.ask('c1', 'price')
    sim.restart('prices')
    await sim.advance(200)
    await sim.ask('c1', 'price')
  },
)

it.each<[Scenario, string[]]>([
  [
    election,
    [
      'requestVote(term 1)',
      'requestVoteReply(term 1, yes)',
      'leader, term 1',
      'adds entry 1',
      'commits entry 1: x=1',
    ],
  ],
  [synod, ['prepare(ballot 1.n1)', 'promise(ballot 1.n1)', 'accept(red in 1.n1)', 'chosen: red']],
  [commit, ['prepare', 'vote(yes)', 'decides commit', 'decision(commit)', 'committed']],
  [outage, ['breaker open', 'breaker rejects a call', 'breaker half-open', 'breaker closed']],
])('the picture of $name shows one correct round in the words of its protocol', async (subject, texts) => {
  const result = await run(subject, {
    seed: subject === election ? 2 : 1,
    plan: { faults: [], operations: [], calm: true },
    trace: true,
  })
  expect(result.verdict).toBe('pass')
  const svg = toSvg(result)
  for (const text of texts) expect(svg).toContain(`>${text}</text>`)
  await expect(svg).toMatchFileSnapshot(`${root}docs/pictures/${subject.name}.svg`)
})

it.each([
  ['two-phase-commit', /^(?:committed|aborted)$/],
  ['paxos-registers', /^chosen/],
])(
  'the figure of %s draws a round until it has ended at all its nodes',
  { tags: ['long'] },
  async (name, end) => {
    const subject = scenarios.find((one) => one.name === name)!
    const { rows } = buildFigure(await run(subject, { seed: 1, trace: true }), {})
    const findNodes = (pattern: RegExp) =>
      new Set(rows.flatMap(({ node, lines }) => (lines.some(({ text }) => pattern.test(text)) ? node : [])))
    expect(findNodes(end).size).toBeGreaterThan(1)
    expect([...findNodes(/^(?:prepared|phase 2)/)].filter((node) => !findNodes(end).has(node))).toEqual([])
  },
)
