import http from 'node:http'
import { ensure, run, scenario, settles } from 'seedbed'
import { asyncStore, cluster } from 'seedbed/node'
import { describe, expect, it } from 'vitest'
import { rowTexts } from '../../tools/report/table-text.js'

const PLAIN = { faults: [], operations: [], calm: true }
async function tableOf(parts, plan) {
  const test = scenario({ name: 'story', duration: 1000, ...parts })
  const result = await run(test, { seed: 0, trace: true, outsideModel: true, plan: { ...PLAIN, ...plan } })
  expect(result.verdict).toBe('fail')
  return rowTexts(result).join('\n')
}

/** n1 asks n2 every 10 ms. Only the hundredth round changes a view. */
const polling = cluster(
  ({ id, call, onCall }) => {
    const state = { isDone: false }
    let round = 0
    onCall(({ round }) => ({ seen: round }))
    if (id === 'n1')
      setInterval(() => {
        state.isDone = ++round === 90
        call('n2', { round }).catch(() => {})
      }, 10)
    return state
  },
  { count: 2 },
)
const neverDone = (message) => [ensure('never-done', ({ n1 }) => !n1.view?.isDone || message)]

describe('a table has steps without a visible effect', () => {
  it('if they are the last ones of the violating node', async () => {
    const table = await tableOf({ servers: polling, checks: neverDone('done') })
    expect(table).toMatch(/← n2 reply \{seen: 88\}/)
    expect(table).not.toMatch(/seen: 40\b/)
  })

  it.each([
    ['delays', { delays: [{ link: 'n2>n1', n: 39, ms: 1 }] }],
    ['hurries', { overrides: [{ stream: 'link/n2>n1/latency', n: 39, value: 0 }] }],
  ])('if the plan %s their message', async (_, plan) => {
    const table = await tableOf({ servers: polling, checks: neverDone('done') }, plan)
    expect(table).toMatch(/n2 ← n1 request \{round: 40\}[^]*n1 ← n2 reply \{seen: 40\}/)
  })

  it('if the violation names their time, and not if it names a duration', async () => {
    const named = (text) => tableOf({ servers: polling, checks: neverDone(text) })
    expect(await named('n2 was asked at 405.5 ms')).toMatch(/405\.5 n2 ← n1 request \{round: 40\}/)
    expect(await named('n2 has waited for 405.5 ms')).not.toMatch(/405\.5 n2/)
  })
})

it('a row marks the message that was overtaken, and no other', async () => {
  const plan = { delays: [{ link: 'n2>n1', n: 39, ms: 15 }] }
  const table = await tableOf({ servers: polling, checks: neverDone('done') }, plan)
  expect(table.match(/.*overtaken.*/g)).toEqual([
    '426 n1 ← n2 reply {seen: 40} (overtaken, sent at 405.5 ms)',
  ])
})

it.each([
  ['a response', (call) => call('n1', 'acquire'), /✗ .*← n1 reply true holdsLock none → true/],
  ['a timer', () => new Promise((resolve) => setTimeout(resolve, 50, true)), /✗ .*holdsLock none → true/],
  ['its start', () => true, /✗ .*has holdsLock: true/],
])('the violating row shows the first view of a member that gets it from %s', async (_, acquire, row) => {
  const start = async ({ id, call, onCall }) => {
    onCall(() => true)
    return { holdsLock: id === 'n2' && (await acquire(call)) }
  }
  const checks = [ensure('no-lock', ({ n2 }) => !n2.view?.holdsLock)]
  expect(await tableOf({ servers: cluster(start, { count: 2 }), checks })).toMatch(row)
})

it('a row names a stored change once', async () => {
  const start = ({ store }) => {
    const state = { term: 0, votes: 0 }
    setInterval(() => {
      state.votes = ++state.term
      store.set('state', { currentTerm: state.term, writes: state.term })
      store.set('votes', state.votes)
    }, 10)
    return state
  }
  const checks = [ensure('first-term', ({ n1 }) => !(n1.view?.term > 1))]
  const [first, second] = (await tableOf({ servers: cluster(start, { count: 1 }), checks })).match(
    /stores.*/g,
  )
  expect(first).toBe('stores state = {currentTerm: 1, writes: 1} · stores votes')
  expect(second).toBe('stores state.writes 1 → 2, state.currentTerm · stores votes')
})

it.each([
  [{ request: { type: 'vote', term: 2 } }, 'vote {term: 2}'],
  [{ from: 'a', body: { rpc: { kind: 'vote', term: 2 } } }, 'vote {term: 2, from: a}'],
  [{ vote: { term: 2 } }, 'vote {term: 2}'],
  [{ type: 'raft', payload: { type: 'vote', term: 2 } }, 'raft vote {term: 2}'],
  [JSON.stringify({ type: 'vote', term: 2 }), 'vote {term: 2}'],
  [['vote', { term: 2 }], 'vote {term: 2}'],
  [{ type: 'append', entry: { type: 'put' } }, 'append {entry: {type: put}}'],
  [{ term: 2 }, 'message {term: 2}'],
])('a row shows %j as %s', async (message, text) => {
  const process = (env) => ({
    hasMail: false,
    start: () => env.id === 'n1' && env.send('n2', message),
    receive() {
      this.hasMail = true
    },
  })
  const checks = [ensure('no-mail', ({ n2 }) => !n2?.hasMail)]
  expect(await tableOf({ servers: { count: 2, process }, checks })).toContain(`← n1 ${text} hasMail`)
})

describe('the set-up of connections', () => {
  /** Each member greets the others three times, and counts one greeting. Then n1 sends one request. */
  const greeting = (at) =>
    cluster(({ id, peers }) => {
      const state = { greeted: 0, hasToken: false }
      const ask = (host, path) => http.get({ host, path }, (response) => response.resume())
      const serve = ({ url }, response) => {
        if (url.startsWith('/hello/0')) state.greeted++
        state.hasToken ||= url === '/token'
        response.end('ok')
      }
      http.createServer(serve).listen(80)
      for (const n of [0, 1, 2])
        setTimeout(
          () => peers.forEach((peer) => ask(peer, `/hello/${n}?session=${Math.random()}`)),
          10 + 20 * n,
        )
      if (id === 'n1') setTimeout(() => ask('n2', '/token'), at)
      return state
    })
  const checks = [ensure('no-token', ({ n3, n2 }) => !(n2.view?.hasToken || n3.view?.hasToken))]

  it('is left out long before the violation', async () => {
    const table = await tableOf({ servers: greeting(900), checks })
    expect(table).not.toMatch(/n[13] ← n\d GET \/hello\/[12]/)
    expect(table).toMatch(/900 n1 timer of 900 ms[^]*✗ .*GET \/token/)
  })

  it('stays if it has a problem', async () => {
    const faults = [{ fault: 'partition', shape: 'custom', groups: [['n1'], ['n3']], at: 45, until: 300 }]
    expect(await tableOf({ servers: greeting(900), checks }, { faults })).toMatch(
      /n[13] ← n\d GET \/hello\/2/,
    )
  })
})

describe('a liveness failure', () => {
  /** n1 tells n2 of a sale every 100 ms, and n2 stores it. */
  const selling = (sales) =>
    cluster(
      (member) => {
        const [store, state] = [asyncStore(member), { last: '' }]
        member.onCall(async ({ sale }) => void (await store.set(sale, 'sold'), (state.last = sale)))
        for (let n = 1; member.id === 'n1' && n <= sales; n++)
          setTimeout(() => void member.call('n2', { type: 'sell', sale: `s${n}` }), 100 * n)
        return state
      },
      { count: 2 },
    )
  const checks = [settles('ends', () => 's4 is wrong', { within: 1000 })]

  it('says that steps repeat until the end only if they do', async () => {
    expect(await tableOf({ servers: selling(30), checks })).toContain('these steps repeat')
    expect(await tableOf({ servers: selling(18), checks })).not.toContain('these steps repeat')
  })

  it('shows a change with the earlier part of its handler, and with the step that has sent its message', async () => {
    expect(await tableOf({ servers: selling(18), checks })).toMatch(
      /n1 timer of 500 ms sends sell to n2\n.*n2 ← n1 sell \{sale: s5\}.*\n.*completes last s4 → s5/,
    )
  })
})
