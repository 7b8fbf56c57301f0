// Each check of the guides about programs and clusters catches the bug that its text names, and accepts a correct system.
import { expect, it } from 'vitest'
import { at, type Env, scenario, services } from 'seedbed'
import { root } from '../../scripts/entries.mjs'
import { exampleOf, outcomeOf } from '../page-example.js'

const SERVICE = 'docs/guides/bring-your-own-service.md'

it('charged-once accepts an idempotent payment service', async () => {
  const edits = {
    "'./shop.js'": JSON.stringify(`${root}examples/shop/shop.js`),
    "'./payments.js'": JSON.stringify(`${root}examples/shop/payments.js`),
    'PAYMENTS:': "IDEMPOTENT: '1', PAYMENTS:",
  }
  expect(await outcomeOf((await exampleOf(SERVICE, 'charged-once', { edits })).default, 1)).toBe('pass')
})

it.each([
  [500, 'answers-without-errors'],
  [200, 'pass'],
])('a deployment of a version that answers %i: %s', async (status, outcome) => {
  const shop = (code: number): string => `import { createServer } from 'node:http'
createServer(({ url }, response) => response.writeHead(url === '/' ? ${code} : 200).end()).listen(3000)`
  const files = { 'shop-1.js': shop(200), 'shop-2.js': shop(status), 'migrate.js': '' }
  expect(await outcomeOf((await exampleOf(SERVICE, 'answersWithoutErrors', { files })).default, 1)).toBe(
    outcome,
  )
})

it.each([
  ['read-only', false, 'recovers'],
  ['read-only', true, 'pass'],
])('a failover to %s, with a client that reconnects (%s): %s', async (old, isRepaired, outcome) => {
  const program = JSON.stringify(`${root}test/hosting/node/programs/visit-counter.cjs`)
  const edits = {
    "'./shop.js'": `{ file: ${program}, env: { CLIENT: 'ioredis', REPAIRED: '${isRepaired}' } }`,
  }
  const { default: shop } = await exampleOf(SERVICE, "failover('db')", { edits })
  const [failover] = shop.options({}).customFaults
  const plan = {
    faults: [{ ...at(1000).fault(failover, { node: 'db', old }) }],
    operations: [],
    duration: 2000,
  }
  expect(await outcomeOf(shop, 1, { plan } as never)).toBe(outcome)
})

/** Stands for the reader's Raft. n1 always leads, and keeps its values in memory. */
const raftWith = (flaw: string): string => `export class Raft {
  values = new Map()
  term = 1
  currentTerm = 1
  constructor(id) {
    this.role = this.state = id === 'n1' || ${flaw === 'two leaders'} ? 'leader' : 'follower'
  }
  receive() {}
  read(key) { return this.lead().get(key) ?? null }
  write(key, value) { if (${flaw !== 'lost writes'}) this.lead().set(key, value) }
  append(key, value) { this.write(key, (this.lead().get(key) ?? '') + value) }
  lead() {
    if (this.role !== 'leader') throw Object.assign(new Error('not the leader'), { code: 'NOT_LEADER' })
    return this.values
  }
}`

it.each([
  ['docs/guides/clusters.md', 'two leaders', 'election-safety'],
  ['docs/guides/clusters.md', 'lost writes', 'linearizable'],
  ['docs/guides/clusters.md', 'no flaw', 'pass'],
])('%s: a cluster with %s: %s', async (page, flaw, outcome) => {
  const edits = { 'nemesis()': '[]', '{ view:': '{ quorum: 3, view:' }
  const example = await exampleOf(page, 'linearizable(kv())', { edits, files: { 'raft.js': raftWith(flaw) } })
  expect(await outcomeOf(example.default, 2)).toBe(outcome)
})

it('devices-converge accepts devices that repeat their changes', async () => {
  const edits = {
    'read() {': `start() { this.env.setTimer('again', 20_000) }
  timeout() { this.env.send('relay', [...this.ids]); this.start() }
  read() {`,
    'receive(id: string) {\n    this.ids.add(id)':
      'receive(ids) {\n    for (const id of [ids].flat()) this.ids.add(id)',
  }
  const { hopeful } = await exampleOf('docs/guides/sync-engines.md', 'hopeful', { edits })
  expect(await outcomeOf(hopeful, 2)).toBe('pass')
})

it.each([
  [['a'], 'processes-every-message'],
  [['a', 'b', 'a'], 'processes-no-message-twice'],
  [['b', 'a'], 'processes-messages-in-order'],
  [['a', 'b'], 'pass'],
])('the delivery checks, if the carrier gets %j: %s', async (orders, outcome) => {
  const { checks } = await exampleOf('docs/guides/write-a-server.md', 'deliveryChecks(')
  const broker = (env: Env) => ({
    start: () => ['a', 'b'].forEach((id) => env.note('broker/published', { topic: 'orders', id })),
  })
  const carrier = (): object => ({ exports: { requests: orders.map((order) => ({ params: { order } })) } })
  const servers = services({ broker, carrier })
  const of = scenario({ name: 'bus', servers, duration: 100, checks: Object.values(checks) })
  expect(await outcomeOf(of, 1)).toBe(outcome)
})

it('cluster-changes.md: sameState reports an apply that reads the clock, and accepts the time of the entry', async () => {
  const load = async (edits: Record<string, string>) =>
    (await exampleOf('docs/guides/cluster-changes.md', 'sameState(', { edits })).sessions
  expect(await outcomeOf(await load({}), 1)).toBe('same-state')
  expect(await outcomeOf(await load({ 'Date.now() + ': 'entry.time + ' }), 5)).toBe('pass')
})
