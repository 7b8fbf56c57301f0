import { describe, expect, it } from 'vitest'
import { judgeInterruption, judgeRace } from '../../../src/services/races/judge/judge.js'
import { learnNoise, normalise } from '../../../src/services/races/judge/normalise.js'
import { interruptionsOf, schedulesOf } from '../../../src/services/races/judge/schedules.js'
import { timeNamesOf } from '../../../src/services/races/judge/times.js'
import { filled, Generated } from '../../../src/services/races/links.js'
import { Memory } from '../../../src/services/requests/memory.js'
import { type Change, changesBetween } from '../../../src/services/races/trials/changes.js'

const request = {
  route: 'PUT /x',
  method: 'PUT',
  url: 'http://api/x',
  headers: {},
  body: '{"a":"red","b":"big","c":"blue","d":"small"}',
}
const OLD = 700_000_001
const context = {
  requests: [request, request],
  isKnown: (id: string) => id === `${OLD}`,
  now: Date.UTC(2030, 0, 1),
  noise: new Set<string>(),
}

type Row = Record<string, unknown>
const added = (table: string, row: Row): Change => ({ table: `db/${table}`, change: 'added', row })
const removed = (table: string, row: Row): Change => ({ table: `db/${table}`, change: 'removed', row })
const changed = (table: string, before: Row, row: Row): Change => ({
  table: `db/${table}`,
  change: 'changed',
  before,
  row,
})

function outcome(changes: Change[], statuses: (number | undefined)[] = [200, 200]) {
  const answers = statuses.map((status) =>
    status === undefined ? undefined : { status, headers: {}, text: '' },
  )
  const steps = changes.flatMap(({ table }) =>
    [0, 1].map((by) => ({
      text: '',
      answer: '',
      reads: [],
      writes: [table],
      cause: { owner: { by } },
    })),
  ) as never
  return {
    label: '',
    ...normalise(
      { answers, changes, steps, death: undefined, times: [context.now, context.now + 600_000] },
      context,
    ),
  }
}

const logs = [
  { table: 'db/audit_log', mayRepeat: true },
  { table: 'db/stat_updates', mayRepeat: true },
]

const kindOf = (trial: ReturnType<typeof outcome>, ...serial: ReturnType<typeof outcome>[]) =>
  judgeRace(
    {
      trial,
      serial,
      alone: [
        [200, undefined],
        [undefined, 200],
      ].map((statuses) => outcome([added('users', { id: 700_000_009 })], statuses)),
      requests: context.requests,
    },
    logs,
  )?.kind

describe('judging a race', () => {
  const user = (id: unknown, more: Row = {}) => added('users', { id, ...more })

  it.each([
    ['counted ids', user(700_000_002), user(700_000_003)],
    ['ids of nanoid', user('V1StGXR8_Z5jdHi6B-myT'), user('pZq8_Z5jdHi6B-myTV1St')],
    [
      'times',
      user(1, { at: '2030-01-01 00:00:01.5+00', s: 1893456001 }),
      user(1, { at: '2030-01-01T00:09:00Z', s: 1893456500 }),
    ],
    ['the order of lists', user(1, { tags: ['a', 'b'] }), user(1, { tags: ['b', 'a'] })],
  ])('ignores %s', (_, a, b) => expect(kindOf(outcome([a]), outcome([b]))).toBeUndefined())

  it('tells old ids from new ones, and one link between new rows from another', () => {
    expect(kindOf(outcome([user(1, { boss: OLD })]), outcome([user(1, { boss: 700_000_002 })]))).toBe('data')
    const orders = (...ofItems: number[]) =>
      outcome([
        ...[700_000_002, 700_000_003].map((id) => added('orders', { id })),
        ...ofItems.map((order) => added('items', { order })),
      ])
    expect(kindOf(orders(700_000_003, 700_000_002), orders(700_000_002, 700_000_003))).toBeUndefined()
    expect(kindOf(orders(700_000_002, 700_000_002), orders(700_000_002, 700_000_003))).toBe('data')
  })

  it('counts a request that fails without effect as refused', () => {
    const serial = outcome([user(700_000_002), user(700_000_003)])
    expect(kindOf(outcome([user(700_000_002)], [200, 409]), serial)).toBe('refused')
    expect(kindOf(outcome([user(700_000_002)], [200, 500]), serial)).toBe('error')
    expect(kindOf(outcome([user(700_000_002)]), serial)).toBe('data')
  })

  it('a log is minor, unless it is the only data or the statuses differ too', () => {
    const [entry, paid] = [added('audit_log', { text: 'paid' }), changed('orders', { paid: 0 }, { paid: 1 })]
    expect(kindOf(outcome([paid, entry, entry]), outcome([paid, entry]))).toBe('logged')
    expect(kindOf(outcome([paid, entry, entry]), outcome([paid, entry], [200, 409]))).toBe('data')
    expect(kindOf(outcome([entry, entry]), outcome([entry]))).toBe('data')
    const count = (n: number) => changed('stat_updates', { n: 0 }, { n })
    expect(kindOf(outcome([paid, count(2)]), outcome([paid, count(1)]))).toBe('logged')
    const blog = added('blogs', {})
    expect(kindOf(outcome([paid, blog, blog]), outcome([paid, blog]))).toBe('data')
  })

  it('a spare token is minor, unless a token was used twice for it', () => {
    const replacing = (row: Change) => {
      const trial = outcome([row, row])
      const [insert] = trial.outcome.steps
      return { ...trial, outcome: { ...trial.outcome, steps: [{ ...insert, reads: [row.table] }, insert] } }
    }
    const token = added('resets', { secret: 'ab12'.repeat(8) })
    expect(kindOf(replacing(token), outcome([token]))).toBe('leftover')
    expect(kindOf(replacing(token), outcome([token], [200, 401]))).toBe('data')
    // A second gift card has a secret too, but its request revokes none.
    expect(kindOf(outcome([token, token]), outcome([token]))).toBe('data')
    const coin = added('tokens', { owner: 'ann' })
    expect(kindOf(replacing(coin), outcome([coin]))).toBe('data')
  })

  it('an orphan is minor', () => {
    const gone = removed('posts', { id: OLD })
    expect(kindOf(outcome([gone, added('comments', { post: OLD })]), outcome([gone]))).toBe('leftover')
    expect(kindOf(outcome([gone, added('comments', { post: 5 })]), outcome([gone]))).toBe('data')
  })

  it('a mixture of given texts is minor, and a lost one is not', () => {
    const car = (colour: string, size: string) =>
      outcome([changed('cars', { id: 1, colour: 'old', size: 'old' }, { id: 1, colour, size })])
    expect(kindOf(car('red', 'small'), car('red', 'big'), car('blue', 'small'))).toBe('overwritten')
    expect(kindOf(car('red', 'old'), car('red', 'big'))).toBe('data')
  })
})

it('a declined retry after an interruption is at most minor, and one that claims success is not', () => {
  const paid = (balance: number) => [changed('accounts', { id: 1, balance: 100 }, { id: 1, balance })]
  const answered = (changes: Change[], ...replies: [number, unknown][]) => {
    const answers = replies.map(([status, json]) => ({ status, headers: {}, text: '', json }))
    return { label: '', ...normalise({ answers, changes, steps: [], death: undefined }, context) }
  }
  const done: [number, unknown] = [200, { done: true }]
  const references = {
    none: answered([]),
    once: answered(paid(90), done),
    twice: answered(paid(80), done, done),
  }
  const judged = (changes: Change[], retry: [number, unknown]) =>
    judgeInterruption(
      answered(changes, [500, {}]),
      answered(changes, [500, {}], retry),
      references,
      request,
      [],
    )
  for (const declined of [
    [200, { done: false }],
    [202, { done: true }],
  ] as [number, unknown][]) {
    expect(judged([], declined)).toMatchObject({ kind: 'leftover', isDeclined: true })
    expect(judged(paid(95), declined)?.kind).toBe('partial')
  }
  expect(judged([], done)?.kind).toBe('partial')
  expect(judged([], [409, {}])).toBeUndefined()
})

describe('a changed cell', () => {
  const trial = (second: number, value: unknown) => ({
    ...{
      answers: [],
      steps: [],
      death: undefined,
      times: [0, 1].map((end) => context.now + 1000 * (second + end)),
    },
    changes: [changed('holds', { id: 1, value: 0 }, { id: 1, value })],
  })
  const at = (second: number) => new Date(context.now + 1000 * second).toISOString()

  // The trials begin after 0, 2 and 4 s. The last one is the race.
  it.each([
    ['a deadline that moves with the clock', [at(900), at(902), at(904)], true],
    ['a deadline in seconds since 1970', [1893457000, 1893457002, 1893457004], true],
    ['a deadline that lacks a minute', [at(900), at(902), at(844)], false],
    ['a fixed deadline that lacks a second', [at(900), at(900), at(899)], false],
    ['an amount that looks like a time', [1893456002, 1893456002, 1893456001], false],
    ['an amount that looks like an id', [750000200, 750000200, 750000100], false],
    ['a counter that is no id', [700000005, 700000006, 700000007], true],
  ])('with %s', (_, values, isEqual) => {
    const own = { ...context, noise: new Set<string>() }
    const [first, ...later] = values.map((value, i) => trial(2 * i, value))
    learnNoise(first, later[0], own, own.noise)
    const [serial, race] = later.map((one) => normalise(one, own, timeNamesOf(later, own.now)).state)
    expect(race === serial).toBe(isEqual)
  })
})

it('finds changed rows by their key, and counts equal rows', () => {
  const before = {
    t: [
      { id: 1, n: 1 },
      { id: 2, n: 2 },
    ],
    u: [{ a: 1 }],
  }
  const after = { t: [{ id: 1, n: 5 }], u: [{ a: 1 }, { a: 1 }] }
  expect(changesBetween(before, after)).toEqual([
    { table: 't', change: 'changed', row: { id: 1, n: 5 }, before: { id: 1, n: 1 } },
    { table: 't', change: 'removed', row: { id: 2, n: 2 } },
    { table: 'u', change: 'added', row: { a: 1 } },
  ])
})

it('first pauses a request between a read and its write, and first interrupts it between two writes', () => {
  const reads = (table: string) => ({ text: '', reads: [table], writes: [] })
  const writes = (table: string) => ({ text: '', reads: [], writes: [table] })
  const trace = [reads('users'), reads('seats'), writes('log'), writes('seats')]
  expect(schedulesOf([trace, trace], true, false)[0][0]).toEqual({ by: 0, statements: 3 })
  expect(interruptionsOf(trace)[0]).toMatchObject({ statement: 3, when: 'before' })
})

it('links generated values to answers, so that a request fits another run', () => {
  const answer = (n: number) => ({
    status: 200,
    headers: { 'set-cookie': [`sid=s%3Aabcdef${n}; Path=/`] },
    text: '',
    json: { 'a/b': [{ id: `a+b/cdefg${n}` }], mail: 'ann123@example.com' },
    effects: { 'mail/mails.text': [`12345${n}`] },
  })
  const later = (n: number) => ({
    ...request,
    url: `http://api/${encodeURIComponent(`a+b/cdefg${n}`)}`,
    headers: { cookie: `sid=s%3Aabcdef${n}` },
    body: `{"code":"12345${n}","mail":"ann123@example.com"}`,
  })
  const generated = new Generated()
  generated.add(0, { ...request, body: 'ann123@example.com' }, answer(1))
  const linked = generated.linked(later(1))
  expect(linked.body).toContain('ann123@example.com')
  expect(filled(linked, [answer(2)])).toEqual(later(2))
})

it('does not take the id of an item for that of its order', () => {
  const memory = new Memory()
  memory.learn({ id: 1, items: [{ id: 2 }] }, ['order'], 'written')
  expect([memory.find('orderId', []), memory.find('itemId', [])]).toEqual([['1'], ['2']])
})
