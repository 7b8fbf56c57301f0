import { describe, expect, it } from 'vitest'
import {
  at,
  constant,
  invariant,
  recovers,
  run,
  scenario,
  services,
  type ClientEnv,
  type Env,
  type Fault,
  type RunResult,
  type Scenario,
  variant,
} from 'seedbed'
import { runReport } from 'seedbed/report'
import { explainRun } from '../../../../src/tools/report/causes/explanation.js'
import { buildRows } from '../../../../src/tools/report/causes/rows.js'
import { escapeHtml } from '../../../../src/tools/report/html/escape.js'
import type { InspectorData } from '../../../../src/tools/report/html/inspected-data.js'
import { allStepsOf, stepsOf, storyOf } from '../story-of.js'

type Message = { type: 'order' | 'charge' | 'charged' | 'ordered'; order: number }

/** Charges again when no answer comes. */
class Shop {
  constructor(private readonly env: Env<Message>) {}

  receive({ type, order }: Message) {
    if (type === 'order') this.charge(order)
    if (type !== 'charged') return
    this.env.cancelTimer(String(order))
    this.env.send('c1', { type: 'ordered', order })
  }

  timeout(order: string) {
    this.charge(Number(order))
  }

  private charge(order: number) {
    this.env.send('payments', { type: 'charge', order })
    this.env.setTimer(String(order), 100)
  }
}

/** Does not know that a charge which comes again is the same charge. */
class Payments {
  readonly charges: number[] = []
  constructor(private readonly env: Env<Message>) {}

  receive({ order }: Message, from: string) {
    this.charges.push(order)
    this.env.send(from, { type: 'charged', order })
  }
}

class Customer {
  constructor(private readonly env: ClientEnv<Message>) {}

  invoke({ order }: { order: number }) {
    this.env.send('shop', { type: 'order', order })
  }

  receive() {
    this.env.ok(undefined)
  }
}

const shop = (name: string, fault: Fault) =>
  scenario({
    name,
    servers: services({ shop: Shop, payments: Payments }),
    clients: {
      count: 1,
      process: Customer,
      workload: {
        draw: () => [{ at: 10, input: { order: 7 } }],
        probe: () => ({ order: 8 }),
      },
    },
    network: { latency: constant(5) },
    faults: [fault],
    duration: 1_000,
    checks: [
      invariant<Payments>('charged-once', () => ({ id, process }) => {
        const charges = id === 'payments' ? (process?.charges ?? []) : []
        const twice = charges.find((order, i) => charges.indexOf(order) !== i)
        return twice === undefined ? undefined : `order ${twice} was charged twice`
      }),
      recovers({ within: 2_000 }),
    ],
  })

const traced = (of: Scenario): Promise<RunResult> => run(of, { seed: 1, trace: true })
const loses = (from: string, to: string): Fault =>
  at(0)
    .loss(1, { from: [from], to: [to] })
    .until(60)

const chargesTwice = shop('loses-an-answer', loses('payments', 'shop'))
const losesOrder = shop('loses-an-order', loses('c1', 'shop'))
const forgets = shop('forgets-an-order', at(22).crash('shop').until(60))

/** Passes a token on for ever. */
class Runner {
  laps = 0
  constructor(private readonly env: Env) {}

  start() {
    if (this.env.id === 'n1') this.receive()
  }

  receive() {
    this.env.send(this.env.peers[0], { type: 'token', laps: ++this.laps })
  }
}

const relay = (laps: number, faults: Fault[] = []) =>
  scenario({
    name: 'relay',
    servers: { count: 2, process: Runner },
    network: { latency: constant(1) },
    faults,
    duration: 20_000,
    checks: [
      invariant<Runner>(
        'few-laps',
        () =>
          ({ process }) =>
            process?.laps === laps ? 'too many' : undefined,
      ),
    ],
  })

describe('the section "How it happened" of the HTML report', () => {
  it.each([chargesTwice, losesOrder, forgets, relay(100)])(
    'has the same rows as the terminal output for the scenario $name',
    async (of) => {
      const result = await traced(of)
      const rows = buildRows(explainRun(result)!, result.virtualMs)
      const html = runReport(result)
      expect(stepsOf(html)).toMatchObject(
        rows.map(({ at, nodes, trigger, change }) => ({ at, nodes, trigger, change })),
      )
      for (const { trigger, change } of rows)
        for (const text of [trigger, change]) expect(html).toContain(escapeHtml(text))
    },
  )

  it.each([
    [100, /^$/],
    [1_500, /^Long run: only 2,0\d\d steps/],
  ])(
    'links each received message to its sender, or says that steps are omitted (%i round trips)',
    async (laps, note) => {
      const html = runReport(await traced(relay(laps)))
      const { steps } = JSON.parse(/id="inspected">([^<]*)</.exec(html)![1]) as InspectorData
      const all = allStepsOf(html)
      const received = steps.filter(({ sentAt }) => sentAt !== undefined)
      expect(all.note).toMatch(note)
      expect(all.ids).toEqual(expect.arrayContaining(received.map(({ id }) => id)))
      expect(received.every(({ cause }) => cause !== undefined)).toBe(all.note === '')
    },
  )

  it('opens at the server step whose response reveals the violation to a client', async () => {
    const wrong = variant(shop('answers', at(500).pause('shop').until(510)), {
      name: 'wrong',
      checks: [
        {
          name: 'no-orders',
          monitor: () => ({
            end: () => ({ verdict: 'fail', message: 'ordered', details: { operations: [0] } }),
          }),
        },
      ],
    })
    const html = runReport(await traced(wrong))
    const { steps } = JSON.parse(/id="inspected">([^<]*)</.exec(html)![1]) as InspectorData
    const first = Number(/data-first-step="(\d+)"/.exec(html)![1])
    expect(steps.find(({ id }) => id === first)).toMatchObject({ at: 25, node: 'shop' })
  })

  it('highlights the causal chain from an order through a retry timer to a double charge', async () => {
    const html = runReport(await traced(chargesTwice))
    const { chain, nodes, violation, decisive, messages } = storyOf(html)
    expect(nodes).toEqual(['shop', 'payments', 'c1'])
    expect(chain).toEqual([
      [10, 2, 10, 0, 15],
      [15, 0, 115, 0, 115],
      [115, 0, 115, 1, 120],
    ])
    expect(violation).toMatchObject({ at: 120, node: 'payments' })
    expect(stepsOf(html).flatMap((row) => (row.isOnChain ? `${row.at} ms ${row.nodes[0]}` : []))).toEqual([
      '10 ms c1',
      '15 ms shop',
      '115 ms shop',
      '120 ms payments',
    ])
    // The first charge and its lost answer are not on the chain, but they stand out too.
    const sent = decisive.map((index: number) => messages[index][0])
    expect(sent.sort((a: number, b: number) => a - b)).toEqual([10, 15, 20, 115])
  })

  it('draws the causal chain up to the completion of the operation that an end-of-run check reports', async () => {
    const named = variant(shop('answers', at(500).pause('shop').until(510)), {
      name: 'named',
      checks: [
        {
          name: 'no-orders',
          monitor: () => ({
            end: () => ({ verdict: 'fail', message: 'ordered', details: { operations: [0] } }),
          }),
        },
      ],
    })
    const { chain, violation } = storyOf(runReport(await traced(named)))
    expect(chain.map((link: number[]) => link[4])).toEqual([15, 20, 25, 30])
    expect(violation).toMatchObject({ at: 30, node: 'c1' })
  })

  it('numbers at most 20 steps of a long run, and links their messages although the trace is partial', async () => {
    const result = await traced(relay(6_500))
    const { steps, chain, missing, messages, decisive, violation } = storyOf(runReport(result))
    expect(missing).not.toEqual([])
    expect(chain).toHaveLength(1_000)
    expect(chain.at(-1)[4]).toBe(violation.at)
    const numbered = steps.filter((step: { number?: number }) => step.number !== undefined)
    expect(numbered.length).toBeLessThanOrEqual(20)
    expect(decisive.map((index: number) => messages[index][3])).toContain(violation.at)
  })

  it.each([
    ['lost message', losesOrder, 10],
    ['crash', forgets, 22],
  ])('opens a stalled run at the last %s, and draws no causal chain', async (_, of, moment) => {
    const result = await traced(of)
    expect(storyOf(runReport(result))).toMatchObject({
      moment,
      chain: [],
      violation: { check: 'recovers', at: result.virtualMs },
    })
  })

  it('opens at the last step if an end-of-run check reports neither a time nor an operation', async () => {
    const never = scenario({
      name: 'never',
      servers: {
        count: 1,
        process: (env: Env) => ({ start: () => env.setTimer('work', 40), timeout: () => env.note('works') }),
      },
      duration: 900,
      checks: [{ name: 'done', monitor: () => ({ end: () => ({ verdict: 'fail', message: 'not done' }) }) }],
    })
    const result = await traced(never)
    expect(storyOf(runReport(result))).toMatchObject({ moment: 40, violation: { at: result.virtualMs } })
    expect(result.virtualMs).toBeGreaterThan(40)
  })

  it('stays short if the run has hundreds of faults', async () => {
    const noise = Array.from({ length: 500 }, (_, i): Fault => ({
      fault: 'clog',
      from: ['n2'],
      at: i / 2,
      until: i / 2 + 0.1,
    }))
    const html = runReport(await traced(relay(200, noise)))
    expect(stepsOf(html).length).toBeLessThanOrEqual(73)
    expect(html).toContain('<li>200 earlier faults</li>')
  })

  it('lists the faults and operations of a run without a violation', async () => {
    const html = runReport(await traced(shop('passes', at(500).crash('shop').until(510))))
    expect(html).toContain('<h2>What happened</h2>')
    expect(allStepsOf(html).ids.length).toBeGreaterThan(5)
    expect(stepsOf(html).map((row) => [row.at, 'ms', ...row.nodes, row.trigger].join(' '))).toEqual([
      '10 ms c1 {order: 7} → ok',
      '500 ms crash shop, until 510 ms',
      '510 ms shop restarted',
    ])
  })
})
