import { expect, it } from 'vitest'
import { always, callers, type Check, ensure, type Env, invariant, run, scenario, typed } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'

class Member {
  isLeader = true
  log: number[] = []
  declare broken?: boolean
  readonly #secret = 1
  constructor(private readonly env: Env) {}
  start() {
    if (this.env.random('rare').chance(0.1)) Object.assign(this, { rare: false })
  }
  serve() {
    if (this.log.length > 999) this.broken = true
    return this.secret()
  }
  secret() {
    return this.#secret
  }
}

const servers = { count: 2, process: Member }
const request = () => ({})
const withCheck = (check: Check, clients = callers('n1', { request })) =>
  scenario({ name: 'members', servers, clients, duration: 100, checks: [check] })
const judged = (check: Check) => judgeCampaign(withCheck(check), { seeds: 2 })
const UNKNOWN =
  /the check c reads "leads" at misuses\.test\.ts:\d+, and no process has had this field \(servers have: isLeader, log/

it.each<Check>([
  ensure('c', (all) => Object.values(all).filter(({ leads }) => leads).length <= 1),
  invariant<any>(
    'c',
    () =>
      ({ process }) =>
        process?.leads ? 'it leads' : undefined,
  ),
  always('c', ({ nodes }) => nodes.every(({ process }) => !process.leads)),
  { name: 'c', monitor: () => ({ changed: ({ process }) => (process?.leads ? 'it leads' : undefined) }) },
])('a check that reads only an unknown field is a gap (case %#)', async (check) => {
  expect(await judged(check)).toMatchObject({
    verdict: 'undecided',
    reasons: [{ message: expect.stringMatching(UNKNOWN) }],
  })
})

it('a check that reads an unknown field along with known ones is a gap', async () => {
  const { reasons } = await judged(ensure('c', ({ n1 }) => n1.secret() === 1 && !n1.leads))
  expect(reasons).toMatchObject([{ message: expect.stringMatching(UNKNOWN) }])
})

it('a check passes with a field that processes set only in some runs', async () => {
  expect(await judged(ensure('c', ({ n1 }) => !n1.rare))).toMatchObject({ verdict: 'pass', warnings: [] })
})

it('a check of a field that is never set is a gap, although the source assigns it', async () => {
  expect(await judged(ensure('c', ({ n1 }) => !n1.broken))).toMatchObject({
    reasons: [{ gap: { code: 'check-unknown-field', subject: 'broken' } }],
  })
})

it('typed() checks see only servers, and an untyped check that throws on a client says that it is a client', async () => {
  const watch =
    () =>
    ({ process }: { process: Member | null }) =>
      process !== null && process.log.length > 9 ? 'too long' : undefined
  const own = callers((env) => ({ start() {}, invoke: () => env.ok() }), { request })
  const messageOf = async (...given: Parameters<typeof withCheck>) =>
    (await run(withCheck(...given), { seed: 0 })).violations[0]?.message
  expect(await messageOf(invariant('c', watch))).toBeUndefined()
  expect(await messageOf(invariant('c', watch), own)).toContain('c1 is a client')
  expect(await messageOf(typed(servers).invariant('c', watch), own)).toBeUndefined()
  expect(
    await messageOf(
      typed(servers).never('c', ({ nodes }) => nodes.some(({ process }) => process.log.length > 9)),
      own,
    ),
  ).toBeUndefined()
  expect(
    await messageOf(
      typed(servers).never('c', ({ nodes }) => nodes.length === 2),
      own,
    ),
  ).toBe('the condition is true after an event of n2')
})

class Shop {
  stats = { oversold: 0 }
  byId = new Map([['a', { left: 1 }]])
  orders = ['a']
  constructor(private readonly env: Env) {}
  start() {
    this.env.note('opened', { stock: 1 })
    this.env.disk.append('sales', 1)
  }
  serve() {
    return this.isOpen()
  }
  isOpen() {
    return true
  }
}

/** Returns the messages of the gaps, warnings or error. */
async function problemsOf(check: Check): Promise<readonly string[]> {
  const clients = callers('n1', { request })
  const shop = scenario({
    name: 'shop',
    servers: { count: 1, process: Shop },
    clients,
    duration: 100,
    // The state of this shop never changes.
    checks: [{ ...check, alteredData: false }],
  })
  return judgeCampaign(shop, { seeds: 1 }).then(
    ({ reasons, warnings }) => [...reasons.map(({ message }) => message), ...warnings],
    ({ message }: Error) => [message],
  )
}

it.each<[Check, string]>([
  [ensure('c', ({ n1 }) => !n1.stats.overSold), 'the unknown field "stats.overSold"'],
  [ensure('c', ({ n1 }) => Object.values(n1.byId).every(() => false)), 'lists the fields of "byId"'],
  [ensure('c', ({ n1 }) => Boolean(n1.isOpen)), 'reads the method isOpen'],
  [ensure('c', ({ n1 }) => n1.orders.pop() !== 'b'), 'changes the state of the system, "orders"'],
  [ensure('c', ({ n1 }) => Boolean((n1.orders = []))), 'changes the state of the system, a process'],
  [ensure('c', ({ n1 }) => n1.orders.every(async () => false)), 'calls an async function'],
  [always('c', ({ nodes }) => !(nodes[0] as any).stats), '"stats" of a node'],
  [always('c', ({ notes }) => notes.every((note: any) => note.type !== 'opened')), '"type" of a note'],
  [always('c', ({ nodes }) => nodes[0].readDisk('sale').length === 0), 'No node has written this file'],
  [
    { name: 'c', monitor: () => ({ sent: (message: any) => (message.type ? 'x' : undefined) }) },
    '"type" of a message',
  ],
  [
    { name: 'c', monitor: () => ({ noted: (_, __, data) => (data.stokk ? 'x' : undefined) }) },
    '"note.data.stokk"',
  ],
  [{ name: 'c', monitor: () => ({ end: ({ history }: any) => history[0].type }) }, '"type" of an operation'],
])('a check that misreads its data is reported with its line (case %#)', async (check, problem) => {
  const problems = await problemsOf(check)
  expect(problems).toEqual([expect.stringContaining(problem)])
  expect(problems[0]).toMatch(/misuses\.test\.ts:\d+/)
})

it.each<Check>([
  ensure('c', ({ n1 }) => n1.isOpen() && !n1.stats.refunds && [...n1.orders].sort().length === n1.byId.size),
  ensure('c', ({ n1 }) => [...n1.byId].length === 1 && JSON.stringify(n1.stats) !== ''),
  always('c', ({ nodes }) => nodes.every((node) => node.readDisk('sales').length < 2 && !node.twinOf)),
  { name: 'c', monitor: () => ({ sent: ({ error, call }) => error === undefined || `call ${call} failed` }) },
])('a check that reads its data correctly is not reported (case %#)', async (check) => {
  expect(await problemsOf(check)).toEqual([])
})

it('a check that collects values for its test collects them only once per seed', async () => {
  const lengths: number[] = []
  await problemsOf({
    name: 'c',
    monitor: () => ({ end: ({ history }) => (lengths.push(history.length), { verdict: 'pass' }) }),
  })
  expect(lengths).toHaveLength(1)
})
