import assert from 'node:assert/strict'
import { describe, expect, it } from 'vitest'
import {
  always,
  callers,
  type Check,
  Durable,
  ensure,
  type Env,
  eventually,
  invariant,
  leadsTo,
  monitor,
  nemesis,
  never,
  recordInvariant,
  scenario,
  services,
  settles,
  typed,
} from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import * as ready from 'seedbed/check'
import { raftElections } from 'seedbed/scenarios'
import { examineChecks } from '../../../../../src/runs/search/probes/examine/examine-checks.js'

/** A correct office with four seats. */
class Office {
  readonly sales: Durable<{ seat: number; price: number }[]>
  readonly buyers = new Map<number, string>()
  readonly refused = new Set<string>()
  readonly bySeat: Record<string, string> = {}
  readonly errors: string[] = []
  state = 'open'
  isBroken = false
  #served = 0
  constructor(private readonly env: Env) {
    this.sales = new Durable(env, 'sales', [])
  }
  get served() {
    return this.#served
  }
  serve({ seat }: { seat: number }, from: string, id: unknown) {
    this.#served++
    if (seat > 99) {
      this.state = 'corrupt'
      this.env.note('alarm', {})
      Object.assign(this, { isBroken: true })
    }
    if (this.sales.value.some((sale) => sale.seat === seat))
      return (this.refused.add(`${from} late`), 'taken')
    this.sales.set([...this.sales.value, { seat, price: 10 }])
    this.buyers.set(seat, from)
    this.bySeat[seat] = from
    this.env.disk.append('receipts', { seat, id })
    this.env.disk.append('tickets', { seat })
    this.env.note('sold', { seat })
    return 'booked'
  }
}

const hall = (check: Check, more = {}) =>
  scenario({
    name: 'hall',
    servers: services({ office: Office }),
    clients: callers('office', { requests: 8, request: ({ random }) => ({ seat: random.int(1, 4) }) }),
    faults: nemesis({ only: ['latency', 'loss'] }),
    duration: 1000,
    checks: [check],
    ...more,
  })

/** Returns the messages of the gaps and the warnings. */
async function problemsOf(check: Check, more = {}) {
  const { warnings, reasons } = await judgeCampaign(hall(check, more), { seeds: 3 })
  return [...reasons.map(({ message }) => message), ...warnings]
}

const seats = (office: any): number[] => office.sales.value.map(({ seat }: any) => seat)
const office = (nodes: readonly any[]) => nodes.find(({ id }) => id === 'office')?.process
const pass = { verdict: 'pass' } as const
const fail = { verdict: 'fail', message: 'wrong' } as const
const within = { within: 500 }
const MOST = 500
function demand(isTrue: boolean) {
  if (!isTrue) throw new Error('wrong')
}

describe('a campaign has a gap if a check cannot fail', () => {
  it.each<[string, Check, string]>([
    [
      'return in forEach',
      ensure('c', ({ office }) => (seats(office).forEach((seat) => seat < 5), true)),
      'sales.value[].seat: ',
    ],
    [
      '|| instead of &&',
      ensure('c', ({ office }) => office.served >= 0 || office.served <= 99),
      'served: 0, 1, 2 …',
    ],
    [
      'a self-comparison in a typed() check',
      typed().never('c', ({ nodes }) => nodes.some(({ process }: any) => process.served !== process.served)),
      'served: ',
    ],
    ['a misspelt string', ensure('c', ({ office }) => office.state !== 'Open'), 'state: "open"'],
    [
      'a maximum that is reset at each event',
      invariant<any>('c', () => ({ process }) => {
        const most = process?.served
        return process?.served < most ? 'fewer' : undefined
      }),
      'served: ',
    ],
    [
      'a missing return in never()',
      never('c', ({ nodes }) => void office(nodes)?.served as never),
      'served: ',
    ],
    [
      '|| instead of && in settles()',
      settles('c', ({ office }) => office.served >= 0 || office.served < 0, within),
      'served: ',
    ],
    [
      'a misspelt outcome',
      {
        name: 'c',
        monitor: () => ({
          end: ({ history }) =>
            history.some(({ outcome }) => outcome === ('failed' as never)) ? fail : pass,
        }),
      },
      'outcome: "ok"',
    ],
    [
      'a contradictory condition in eachAnswer',
      ready.eachAnswer('c', ({ output }) => (output === 'booked' && output === 'taken' ? 'both' : undefined)),
      'output: ',
    ],
    [
      'a transition that is not returned',
      monitor('c', { start: 'a', states: { a: { on: { sold: ({ data }) => void (data.seat > 4) } } } }),
      'seat: ',
    ],
  ])('because of %s', async (_, check, read) => {
    const warnings = await problemsOf(check)
    expect(warnings).toEqual([expect.stringContaining('the check c may be unable to fail')])
    expect(warnings[0]).toContain(read)
  })

  it('unless it has alteredData: false', async () => {
    expect(await problemsOf({ ...ensure('c', () => true), alteredData: false })).toEqual([])
  })
})

describe('a pass lists a check as not examined', () => {
  it.each<[string, Check, string]>([
    [
      'deduplicating objects by identity',
      ensure('c', ({ office }) => new Set(office.sales.value).size === office.sales.value.length),
      'sales.value: up to 4 items',
    ],
    [
      'a predicate that is always true',
      eventually('c', ({ nodes }) => nodes.length >= 0, within),
      'no number or string',
    ],
    ['a pattern', ensure('c', ({ office }) => !/^x\d{3}$/.test(office.state)), 'state: "open"'],
    [
      'a soft assertion',
      ensure('c', ({ office }) => (expect.soft(office.served).toBeLessThan(99), true)),
      'side effects',
    ],
    [
      'a list that stays empty',
      ensure('c', ({ office }) => office.errors.every(({ code }: any) => !code)),
      'errors has stayed empty',
    ],
  ])('if it has %s', async (_, check, reason) => {
    const { verdict, result } = await judgeCampaign(hall(check), { seeds: 3 })
    expect([verdict, result.notExamined]).toEqual(['pass', [expect.stringContaining(reason)]])
  })
})

it.for<[Check, string]>([
  [
    ensure('c', ({ office }) => !(office.sales.length > 4) || 'an async sale'),
    'Did you mean "value.length"?',
  ],
  [ensure('c', ({ office }) => !(office.buyers.length > 4)), 'Did you mean "size"?'],
  [
    ensure('c', ({ office }) => seats(office).every((seat) => !office.buyers.has(`${seat}`))),
    'has this key only as a number',
  ],
  [
    ensure('c', ({ office }) => office.served >= 0 || office.served < 9 || 'while (async) seats = 1'),
    'unable to fail',
  ],
])(
  'the data of runs shows that a check cannot fail, whatever its message says (case %#)',
  async ([check, text]) => {
    expect(await problemsOf(check)).toEqual([expect.stringContaining(text)])
  },
)

describe('a campaign has no gap "unable to fail"', () => {
  it.each<[string, Check]>([
    ['a Set of numbers', ensure('c', ({ office }) => new Set(seats(office)).size === seats(office).length)],
    ['a limit far above the actual values', ensure('c', ({ office }) => office.sales.value.length <= MOST)],
    ['a computed limit', ensure('c', ({ office }) => office.served < 24 * 60 * 60 * 1000)],
    ['a string that no run shows', ensure('c', ({ office }) => !office.state.includes('password'))],
    ['a flag that only a bug sets', ensure('c', ({ office }) => !office.isBroken)],
    ['a list that only a bug fills', ensure('c', ({ office }) => office.errors.length === 0)],
    ['a state that only a bug reaches', ensure('c', ({ office }) => office.state !== 'corrupt')],
    [
      'two conditions',
      ensure(
        'c',
        ({ office }) =>
          !(office.isBroken && office.state === 'corrupt' && office.served > 3) &&
          office.served >= 0 === office.served >= 0,
      ),
    ],
    [
      'a Map and a Set',
      ensure('c', ({ office }) => [...office.buyers.values()].every((one) => !office.refused.has(one))),
    ],
    ['the keys of an object', ensure('c', ({ office }) => Object.keys(office.bySeat).length <= 4)],
    ['typeof', ensure('c', ({ office }) => typeof office.served === 'number')],
    ['an assertion', ensure('c', ({ office }) => (expect(seats(office).length).toBeLessThan(5), true))],
    [
      'a deep comparison',
      ensure('c', ({ office }) => (assert.deepEqual(seats(office), [...office.buyers.keys()]), true)),
    ],
    [
      'a helper that throws',
      invariant<any>(
        'c',
        () =>
          ({ process }) =>
            void (process && demand(process.served < 99)),
      ),
    ],
    [
      'the memory option',
      ensure('c', ({ office }, seen) => office.served >= seen.most && ((seen.most = office.served), true), {
        memory: () => ({ most: 0 }),
      }),
    ],
    ['settles', settles('c', ({ office }) => office.served > 0, within)],
    ['the running nodes', always('c', ({ nodes }) => nodes.length > 0)],
    ['a note that only a bug writes', never('c', ({ notes }) => notes.some(({ kind }) => kind === 'alarm'))],
    ['eventually', eventually('c', ({ nodes }) => office(nodes).served > 0, within)],
    [
      'leadsTo',
      leadsTo(
        'c',
        ({ nodes }) => office(nodes).served > 0,
        ({ nodes }) => office(nodes).buyers.size > 0,
        within,
      ),
    ],
    [
      'records',
      recordInvariant(
        'c',
        () =>
          ({ readDisk }) =>
            readDisk('receipts').length > 4 ? 'too many' : undefined,
      ),
    ],
    [
      'a number of messages',
      {
        name: 'c',
        monitor() {
          let count = 0
          return {
            sent() {
              count++
            },
            end: () => (count < 2000 ? pass : fail),
          }
        },
      },
    ],
    [
      'times of operations',
      {
        name: 'c',
        monitor: () => ({
          end: ({ history }) =>
            history.some(({ invoked, completed = 0 }) => completed - invoked > 60_000) ? fail : pass,
        }),
      },
    ],
    ['recordedOnce', ready.recordedOnce('receipts', ({ seat }) => seat)],
    ['atMostOnce', ready.atMostOnce('sold', ({ seat }) => seat)],
    [
      'atMostOnceAnswered',
      ready.atMostOnceAnswered('c', ({ input, output }: any) =>
        output === 'booked' ? input.seat : undefined,
      ),
    ],
    ['leadsToRecord', ready.leadsToRecord('receipts', 'tickets', { key: ({ seat }) => seat, ...within })],
  ])('for a working check that uses %s', async (_, check) => {
    expect(await problemsOf(check)).toEqual([])
  })
})

/** Returns the codes of the gaps that the examination finds. */
async function listGapCodes(check: Check, more = {}): Promise<string[]> {
  const clients = callers('office', { count: 2, requests: 2, request: () => ({ seat: 1 }) })
  return (await examineChecks(hall(check, { clients, duration: 100, ...more }), {})).gaps.map(
    ({ code }) => code,
  )
}

describe('a check whose data never changes', () => {
  const frozen = () => ({
    stock: 4,
    sold: 0,
    sales: [],
    isBroken: false,
    getTotal: () => 4,
    serve: () => 'unknown request',
  })
  const servers = services({ office: frozen, other: frozen })

  it('is a gap that shows the value', async () => {
    expect(
      await problemsOf(
        ensure('c', ({ office }) => office.stock >= 0),
        { servers },
      ),
    ).toEqual([
      expect.stringMatching(
        /the check c has seen no change in 100 runs.* stock: 4\. See examine-checks\.test\.ts:\d+/,
      ),
    ])
  })

  it.each<[string, boolean, Check]>([
    ['compares two nodes', true, ensure('c', ({ office, other }) => office.sold === other.sold)],
    ['reads it only after the faults', true, settles('c', ({ office }) => office.stock === 4, within)],
    [
      'compares the items of an empty list',
      true,
      ensure(
        'c',
        ({ office }) => new Set(office.sales.map(({ seat }: any) => seat)).size === office.sales.length,
      ),
    ],
    ['guards a flag', false, ensure('c', ({ office, other }) => !office.isBroken && !other.isBroken)],
    ['guards a counter', false, ensure('c', ({ office }) => office.sold === 0)],
    ['reads a computed total', false, ensure('c', ({ office }) => office.getTotal() === 4)],
  ])('and that %s is a gap: %s', async (_, isGap, check) =>
    expect(await listGapCodes(check, { servers })).toEqual(isGap ? ['check-sees-no-change'] : []),
  )

  it.each<[string, Check, (env: Env) => object]>([
    [
      'before the check reads it',
      settles('c', ({ office }) => office.stock === 3, within),
      () => ({
        stock: 4,
        serve(this: { stock: number }) {
          return (this.stock = 3)
        },
      }),
    ],
    [
      'in few seeds',
      ensure('c', ({ office }) => office.stock >= 0),
      (env) => ({
        stock: 4,
        serve(this: { stock: number }) {
          return (this.stock -= Number(env.random('sale').chance(0.005)))
        },
      }),
    ],
  ])('is no gap if it changes %s', async (_, check, office) =>
    expect(await listGapCodes(check, { servers: services({ office }) })).toEqual([]),
  )
})

describe('a check that waits for a kind of note', () => {
  const counting = (wanted: string, most: number): Check => ({
    name: 'c',
    monitor() {
      let count = 0
      return { noted: (_, kind) => (kind === wanted && ++count > most ? 'too-many' : undefined) }
    },
  })
  const office = (env: Env) => ({ serve: () => (env.note('charged'), 'done') })

  it.each<[string, boolean, Check]>([
    ['a misspelt kind', true, counting('charge', 1)],
    ['another word for the kind', true, counting('billed', 1)],
    ['one note of a misspelt kind', true, counting('chargd', 0)],
    [
      'a misspelt kind in `notes`',
      true,
      never('c', ({ notes }) => notes.filter(({ kind }) => kind === 'charge').length > 1),
    ],
    ['the right kind', false, counting('charged', 9)],
    ['an alarm that only a bug notes', false, counting('alarm', 0)],
  ])('with %s is a gap: %s', async (_, isGap, check) =>
    expect(await listGapCodes(check, { servers: services({ office }) })).toEqual(
      isGap ? ['check-without-notes'] : [],
    ),
  )
})

describe('probing a check with altered data', () => {
  it('leaves no entries in an array that the check captures', async () => {
    const problems: number[] = []
    await problemsOf(
      invariant<any>(
        'c',
        () =>
          ({ process }) =>
            void (process?.served > 99 && problems.push(1)),
      ),
    )
    expect(problems).toEqual([])
  })

  it('leaves a variable that the check captures unchanged', async () => {
    let problems = 0
    await problemsOf(
      invariant<any>(
        'c',
        () =>
          ({ process }) =>
            void (process?.served > 99 && problems++),
      ),
    )
    expect(problems).toBe(0)
  })

  it('does not fail the surrounding test through a soft or async assertion', async () => {
    const soft = ensure('c', ({ office }) => (expect.soft(office.served).toBeLessThan(99), true))
    expect(await problemsOf(soft)).toEqual([])
    // eslint-disable-next-line typescript/no-misused-promises -- this is the mistake
    const late = ensure('c', (all) => Object.values(all).every(async ({ served }) => demand(served < 99)))
    await expect(problemsOf(late)).rejects.toThrow('calls an async function')
  })
})

it('a check that reads only a captured variable gets no "unable to fail" warning', async () => {
  const charged: number[] = []
  const servers = services({
    office: () => ({ start: () => void (charged.length = 0), serve: () => charged.push(1) }),
  })
  expect(
    await problemsOf(
      ensure('c', () => charged.length < 999),
      { servers },
    ),
  ).toEqual([])
})

it('examineChecks skips the checks of built-in protocols, but examines a bound user function', async () => {
  let runs = 0
  const parts = raftElections.options(raftElections.parameters)
  const servers = { ...parts.servers, process: () => ({ run: ++runs }) }
  await examineChecks({ ...raftElections, options: () => ({ ...parts, servers }) } as any, {})
  expect(runs).toBe(0)
  const positive = ({ office }: any) => office.served >= 0 || office.served < 0
  expect(await problemsOf(ensure('c', positive.bind(null)))).toEqual([
    expect.stringContaining('unable to fail'),
  ])
})
