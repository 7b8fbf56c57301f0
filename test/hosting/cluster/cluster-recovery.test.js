import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import net from 'node:net'
import { at, callers, ensure, recovers, run, scenario, settles } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import { cluster, memberClient } from 'seedbed/node'
import { expect, test } from 'vitest'

test.each([
  ['data of a client', 100, 'n2'],
  ['data of a server', 100, 'n1'],
  ['a handshake', 1500, 'n2'],
])('the deadline of settles() starts only after TCP has retransmitted %s', async (_, connectsAt, reader) => {
  const start = ({ id }) => {
    const state = { bytes: 0 }
    const use = (socket) =>
      id === reader
        ? socket.on('data', ({ length }) => (state.bytes += length))
        : setTimeout(() => socket.write('x'), 1000)
    if (id === 'n1') setTimeout(() => use(net.connect(7000, 'n2')), connectsAt)
    else net.createServer(use).listen(7000)
    return state
  }
  const servers = cluster(start, { count: 2, view: ({ bytes }) => ({ bytes }) })
  const faults = [at(1000).partition(['n1'], ['n2'])]
  const expecting = async (bytes) => {
    const checks = [settles('received', (all) => all[reader].view.bytes === bytes, { within: 200 })]
    return (await run(scenario({ name: 'tcp', servers, faults, duration: 18_000, checks }), { seed: 1 }))
      .verdict
  }
  expect([await expecting(1), await expecting(2)]).toEqual(['pass', 'fail'])
})

test.each([
  ['join', 2],
  ['leave', 3],
])(
  'a membership %s that never completes violates the recovers check only if it blocks all clients',
  async (command, initial) => {
    const play = (blocksClients) => {
      const start = ({ joinedLate, onMembershipChange }) => {
        let isChanging = joinedLate
        onMembershipChange(() => new Promise(() => (isChanging = true)))
        return { ask: () => (isChanging && blocksClients ? new Promise(() => {}) : 'ok') }
      }
      const servers = cluster(start, { count: 3, initial })
      const clients = callers(memberClient({ at: 'any' }), { request: () => ({ f: 'ask' }), requests: 3 })
      const faults = [at(500).operate('n3', command)]
      const checks = [settles('changed', () => false, { within: 100 })]
      return run(scenario({ name: 'stuck', servers, clients, faults, duration: 1000, checks }), { seed: 0 })
    }
    expect((await play(true)).violations).toMatchObject([
      { check: 'recovers', message: expect.stringContaining(`"${command}" of n3 still waits`) },
    ])
    expect((await play(false)).verdict).toBe('undecided')
  },
)

test('a member can read a partially written file after a crash while its disk is full', async () => {
  const start = () => {
    setTimeout(() => appendFileSync('log', 'abcd'), 150)
    if (existsSync('log')) return { text: readFileSync('log', 'utf8') }
    return writeFileSync('log', '>', { flush: true })
  }
  let text
  const checks = [
    { name: 'reads', monitor: ({ nodes }) => ({ end: () => void (text = nodes[0].process.view.text) }) },
  ]
  const faults = ['torn-write', 'disk-full'].map((fault) => ({ at: 160, fault, node: 'n1' }))
  faults.push({ at: 170, until: 180, fault: 'crash', node: 'n1' })
  const servers = cluster(start, { count: 1 })
  const { violations } = await run(scenario({ name: 'torn', servers, faults, duration: 300, checks }), {
    seed: 1,
  })
  expect([violations, text]).toEqual([[], '>ab'])
})

test.each([
  ['fail', () => JSON.parse('{')],
  ['fail', () => decodeURIComponent('%')],
  ['fail', () => structuredClone(() => 1)],
  ['pass', () => Promise.reject(new SyntaxError('bad query'))],
])('the verdict is "%s" if the method of a member calls %s', async (verdict, ask) => {
  const servers = cluster(() => ({ ask }), { count: 1 })
  const clients = callers(memberClient(), { request: () => ({ f: 'ask' }), requests: 1 })
  const asking = scenario({ name: 'asks', servers, clients, duration: 100, checks: [], defaultChecks: false })
  expect((await run(asking, { seed: 0 })).verdict).toBe(verdict)
})

test.each([
  ['fail', '{', []],
  ['pass', '', []],
  ['pass', '{', ['built-in-errors-are-responses']],
])(
  'the verdict is "%s" if a member in a file parses %j, with the switches %j',
  async (verdict, text, legacy) => {
    const servers = cluster('./fixtures/parser.mjs', { count: 1 })
    const clients = callers(memberClient(), { request: () => null })
    const parsing = scenario({
      name: 'parses',
      servers,
      clients,
      duration: 500,
      checks: [],
      defaultChecks: false,
    })
    const operations = [{ id: 0, client: 'c1', at: 100, input: { f: 'parse', text } }]
    expect((await run(parsing, { seed: 0, plan: { faults: [], operations, legacy } })).verdict).toBe(verdict)
  },
)

async function judge(servers, checks, among) {
  const clients = callers(memberClient({ at: 'any', timeout: 100, among }), {
    count: 1,
    requests: 3,
    request: () => ({ f: 'write' }),
  })
  const { reasons } = await judgeCampaign(
    scenario({ name: 'members', servers, clients, duration: 100, checks }),
    { seeds: 10, shrink: 0 },
  )
  return reasons.map(({ kind, gap }) => gap?.code ?? kind)
}

test('the only member that a client may ask recovers, also before its first request', async () => {
  const subject = scenario({
    name: 'entry',
    servers: cluster(() => ({ write: () => 'done' }), { quorum: 2 }),
    clients: callers(memberClient({ at: 'any', among: ['n1'] }), { request: () => ({ f: 'write' }) }),
    duration: 10,
    checks: [recovers({ within: 1500 })],
  })
  for (let seed = 0; seed < 20; seed++)
    expect((await run(subject, { seed, plan: { faults: [], operations: [] } })).violations).toEqual([])
})

const beside = { db: () => ({}) }

test.each([
  ['a majority', 2, {}, []],
  ['all members', 3, {}, ['quorum-not-stated']],
  ['all members', 3, { quorum: 3 }, []],
  ['all members', 3, { quorum: 2 }, ['violation']],
  ['all members', 3, { beside }, ['quorum-not-stated']],
  ['all members', 3, { beside, quorum: 3 }, []],
  ['all members', 3, { beside, quorum: 2 }, ['violation']],
  ['a majority', 2, { beside, quorum: 2 }, []],
  ['a majority with the only member that clients ask', 2, { among: ['n1'] }, []],
  ['a majority with the only member that clients ask', 2, { among: ['n1'], quorum: 2 }, []],
  ['all members', 3, { among: ['n1'] }, ['quorum-not-stated']],
])(
  'a cluster that needs %s (%i), with the options %o, gives %j',
  async (_, needed, { among, ...options }, reasons) => {
    const start = ({ peers, send, onMessage }) => {
      let confirm
      onMessage((message, from) => (message === 'ask' ? send(from, 'yes') : confirm(from)))
      return {
        write: () =>
          new Promise((resolve) => {
            const confirmed = new Set()
            confirm = (from) => confirmed.add(from).size + 1 >= needed && resolve('done')
            for (const peer of peers) send(peer, 'ask')
          }),
      }
    }
    expect(await judge(cluster(start, options), [recovers({ within: 1500 })], among)).toEqual(reasons)
  },
)

test.each([
  ['a copy', ['check-sees-no-change'], (account) => ({ balance: account.balance })],
  [
    'a view of a copy',
    ['check-sees-no-change'],
    (account) => ({ balance: account.balance }),
    ({ balance }) => ({ balance }),
  ],
  [
    'a getter',
    [],
    (account) => ({
      get balance() {
        return account.balance
      },
    }),
  ],
  [
    'a constant sum',
    [],
    (account) => ({ account }),
    ({ account }) => ({ balance: account.balance + account.paid }),
  ],
])('a check that reads %s of a member gives %j', async (_, reasons, expose, view) => {
  const start = async () => {
    await new Promise((resolve) => setTimeout(resolve, 1))
    const account = { balance: 1000, paid: 0 }
    return Object.assign(expose(account), { write: () => (account.paid++, --account.balance) })
  }
  const covered = ensure('covered', ({ n1 }) => n1.view.balance >= 0)
  expect(await judge(cluster(start, { count: 1, ...(view && { view }) }), [covered])).toEqual(reasons)
})
