import { describe, expect, it } from 'vitest'
import type { Fault } from '../../../src/engine/faults/index.js'
import { observedCauses } from '../../../src/hosting/campaign/findings/causes-of-run.js'
import { findingsOf, isAccepted } from '../../../src/hosting/campaign/findings/findings.js'
import { neededFaults } from '../../../src/hosting/campaign/findings/needed-faults.js'
import {
  type Check,
  kv,
  linearizable,
  queue,
  uniqueIds,
  type Violation,
} from '../../../src/checks/check/index.js'

const hang = (place: string, request = 'SELECT 1', since = 7) => ({
  check: 'answers-every-request',
  message: 'any words',
  details: { host: 'app', request: 'GET http://app/', askedAt: 5 },
  openCalls: [{ node: 'app', server: 'db', since, request, place, needsLock: false }],
})
const own = (message: string) => ({ check: 'paid-once', message })
const known = 'answers-every-request: app waits for db (in a.js)'

it('lists the worst cause first, and tells files apart but not lines', () => {
  const runs = [[hang('a.js:3')], [hang('a.js:9')], [hang('b.js:3'), own('order 7 was paid twice')]]
  const seeds = runs.map((violations, seed) => ({ seed, violations }))
  expect(findingsOf(seeds, [], []).map(({ ids, seeds }) => [[...ids], [...seeds]])).toEqual([
    [['paid-once: order * was paid twice'], [2]],
    [
      [known, 'answers-every-request: app waits for db (in b.js)'],
      [0, 1, 2],
    ],
  ])
})

it('divides a symptom by the server whose faults it needs', () => {
  const seeds = [undefined, 'db', 'cache', 'db'].map((server, seed) => ({
    seed,
    violations: [own('lost')],
    causes: [{ id: `lost after ${server}`, group: 'lost', violation: 0, ...(server && { server }) }],
  }))
  expect(findingsOf(seeds, [], []).map(({ seeds }) => [...seeds])).toEqual([[0, 1, 3], [2]])
})

it('accepts a run only if all its causes are accepted', () => {
  expect(isAccepted({ violations: [hang('a.js:3')] }, [known])).toBe(true)
  expect(isAccepted({ violations: [hang('a.js:3'), own('lost')] }, [known])).toBe(false)
})

it.each([
  ['routes', hang('a.js:3', 'GET /api/users/7'), hang('a.js:3', 'GET /api/orders/7')],
  ['quoted names', own('the job "mail" was lost'), own('the job "invoice" was lost')],
  ['reasons', own('the order 7 is wrong: it is lost'), own('the order 7 is wrong: it is doubled')],
  ['the ends of long messages', own(`${'long '.repeat(50)}one`), own(`${'long '.repeat(50)}two`)],
])('gives different ids to different %s', (_, one, other) => {
  expect(observedCauses({ violations: [one, other] })).toHaveLength(2)
})

it.each([
  ['a blocking command', hang('a.js:3', 'brpop jobs 0')],
  ['a call that is older than it', hang('a.js:3', 'GET /news', 2)],
])('does not explain a request by %s', (_, violation) => {
  const [{ id }] = observedCauses({ violations: [violation] })
  expect(id).toBe('answers-every-request: app does not answer GET /')
})

it('gives each leak of a run its own id', () => {
  const lost = ['timers', 'connections to db'].map((resource) => ({ program: 'app', resource, server: 'db' }))
  const violations = [{ check: 'no-leaks', message: 'any words', details: { lost } }]
  expect(observedCauses({ violations }).map(({ id }) => id)).toEqual([
    'no-leaks: app loses timers with answers of db',
    'no-leaks: app loses connections to db with answers of db',
  ])
})

const cache: Fault = { at: 100, until: 900, fault: 'exit', node: 'cache' }
const db: Fault = { at: 3000, until: 60_000, fault: 'exit', node: 'db' }
const slow: Fault = { at: 2000, until: 4000, fault: 'pause', node: 'db' }

it.each([
  ['after a long outage of db', [db], [db], 0],
  ['after a long outage of db', [cache, slow, db], [db], 1],
  ['after an outage of cache', [cache, slow, db], [cache], 2],
  ['after a long outage of cache and db', [cache, slow, db], [cache, db], 6],
])('finds that a failure comes %s', async (words, faults, needed, experiments) => {
  let runs = 0
  const fails = async (some: readonly Fault[]) => (runs++, needed.every((one) => some.includes(one)))
  const servers = ['app', 'cache', 'db']
  expect(await neededFaults({ faults, servers, program: 'app', since: 3100, fails })).toMatchObject({ words })
  expect(runs).toBe(experiments)
})

describe('the id of a built-in check', () => {
  type Call = readonly [input: object, output: unknown]
  const judge = (check: Check, ...calls: Call[]): Violation => {
    const history = calls.map(([input, output], id) => ({
      ...{ id, process: `c${id}`, input, output },
      ...{ invoked: 2 * id, completed: 2 * id + 1, outcome: 'ok' as const },
    }))
    const result = check.monitor({ nodes: [], now: () => 0 }).end!({ history, faults: {} })
    return { check: 'c', message: '', ...result }
  }
  const idOf = (violation: Violation): string => observedCauses({ violations: [violation] })[0].id
  const put = (value: unknown, key = 'k0'): Call => [{ f: 'put', key, value }, null]
  const get = (value: unknown, key = 'k0'): Call => [{ f: 'get', key }, value]
  const ofKv = (...calls: Call[]): Violation => judge(linearizable(kv()), ...calls)
  const ofProperty = (message: string, node = 'shop'): Violation => ({ check: 'c', message, node })
  const generate: Call = [{ f: 'generate' }, 1]

  it.each([
    [
      () => ofKv(put('a'), get(null)),
      'no-order (put * a → null; get * → null)',
      'the history of key "*" is not linearizable: no valid order exists for these * operations: af… 085441',
    ],
    [
      () => judge(linearizable(queue()), [{ f: 'enqueue', value: 1 }, null], [{ f: 'dequeue' }, null]),
      'no-order (enqueue * → null; dequeue → null)',
      'the history is not linearizable: nothing was found, though * was there',
    ],
    [
      () => judge(uniqueIds(), generate, generate, generate),
      'duplicate (generate → *; generate → *)',
      'duplicate: operations * and * were both answered * (and * more)',
    ],
    [
      () => ofProperty('the condition is true after an event of shop that noted sold'),
      'is-true shop sold',
      'it is true after an event of shop that noted sold',
    ],
    [
      () => ofProperty('no leader, 500 ms after the faults had ended at 1000 ms'),
      'unsettled no leader',
      'no leader, * ms after the faults had ended at * ms',
    ],
  ])('consists of fields, and the line of 1.x still accepts it: %#', (create, id, former) => {
    const run = { violations: [create()] }
    expect(idOf(run.violations[0])).toBe(`c: ${id}`)
    expect(isAccepted(run, [`c: ${former}`])).toBe(true)
    expect(isAccepted({ violations: [ofKv(get(7))] }, [`c: ${former}`, `c: ${id}`])).toBe(false)
  })

  it('does not change with the message', () => {
    const error = { check: 'no-uncaught-errors', message: 'x', node: 'app', finding: 'app threw Error: full' }
    for (const violation of [ofKv(put(1), get(null)), judge(uniqueIds(), generate, generate), error])
      expect(idOf({ ...violation, message: 'reworded' })).toBe(idOf(violation))
  })

  it('differs for each bug', () => {
    const bugs = [
      ofKv(put(1), get(null)),
      ofKv(put(1), put(2), get(1)),
      ofKv(get(1)),
      ofKv(put(1, 'stock'), get(null, 'stock')),
      ofKv(get({ error: 'busy' })),
      ofKv(get({ error: 'gone' })),
      ofKv(get([])),
      ofKv(get(['gone'])),
      ofProperty('the condition is false after an event of shop'),
      ofProperty('the condition is false after an event of bank', 'bank'),
      ofProperty('the condition is false after shop went down'),
      ofProperty('the condition is true after an event of shop that noted sold'),
      ofProperty('the condition is true after an event of shop that noted paid'),
      ofProperty('the condition had not come true, 5 ms after the faults had ended at 9 ms'),
      ofProperty('the condition had not stayed true, 5 ms after the faults had ended at 9 ms'),
      ofProperty('no leader, 5 ms after the faults had ended at 9 ms'),
      ofProperty('two leaders, 5 ms after the faults had ended at 9 ms'),
      ofProperty('the monitor had been hot since 0 ms, and still was in the state "held"'),
      ofProperty('the monitor had been hot since 0 ms, and still was in the state "asked"'),
    ]
    expect(new Set(bugs.map(idOf)).size).toBe(bugs.length)
  })
})
