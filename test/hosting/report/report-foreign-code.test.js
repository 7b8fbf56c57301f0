import { at, callers, constant, ensure, linearizable, run, scenario, settles } from 'seedbed'
import { kv, oneLeader } from 'seedbed/check'
import { cluster, memberClient } from 'seedbed/node'
import { runReport, toMermaid } from 'seedbed/report'
import { describe, expect, it } from 'vitest'
import { findSourceLines } from '../../../src/tools/report/causes/source-lines.js'
import { splitIntoSteps } from '../../../src/tools/report/causes/explanation.js'
import { decodeContent } from '../../../src/tools/report/causes/envelopes.js'
import { shortenFrames } from '../../../src/tools/report/causes/frames.js'
import { buildFigure } from '../../../src/tools/report/figure/build-figure.js'
import { ValueShortener } from '../../../src/tools/report/text/shorten.js'
import { rowTexts } from '../../tools/report/table-text.js'

const network = { latency: constant(5) }
const trace = (options) =>
  run(scenario({ name: 'foreign', network, duration: 500, ...options }), { seed: 1, trace: true })
const tableOf = (result) => rowTexts(result).join('\n')
const listArrows = (result) => [...toMermaid(result).matchAll(/>>p\d: (.*)/g)].map(([, label]) => label)
const notDone = ensure('not-done', ({ n1 }) => !n1.view?.isDone || 'done')
const never = settles('done', ({ n1 }) => n1.view.isDone || 'not yet', { within: 3000 })
const loadHttp = ({ loadModule }) => loadModule(() => import('node:http'))
const { parse, stringify } = JSON

describe('numbered messages', () => {
  const NEXT = { 17: 18, 18: 5, 5: 6 }
  const LABELS = ['type 17(term 1)', 'type 18(term 1)', 'type 5(term 2)', 'type 6(term 2, reject)']
  const create = (type, from, to) => ({
    ...{ type, to, from, cluster: 'prod', term: type < 10 ? 2 : 1, logTerm: 0, entries: [] },
    ...{ snapshot: { metadata: { autoLeave: false } }, reject: type === 6 },
  })
  /** @param connect - gets the member and its handler, and returns its function that sends */
  const exchange = (connect, options) => {
    const start = async (member) => {
      const { id, peers } = member
      const state = { steps: 0 }
      const send = await connect(member, ({ type }) => {
        state.steps++
        if (NEXT[type]) send(peers[0], create(NEXT[type], id, peers[0]))
        else state.isDone = true
      })
      if (id === 'n1') setTimeout(() => send('n2', create(17, id, 'n2')), 100)
      return state
    }
    return trace({ servers: cluster(start, { count: 2, ...options }), checks: [notDone] })
  }
  const withCodec = (encode, decode) => (member, handle) => {
    member.onMessage((data) => handle(decode(data)))
    return (to, message) => member.send(to, encode(message))
  }
  const enveloped = withCodec(
    (message) => ({ type: 0, message }),
    ({ message }) => message,
  )

  it.each([
    ['a plain object', withCodec(Object, Object)],
    ['an envelope', enveloped],
    ['a JSON string', withCodec(stringify, parse)],
    ['a Buffer', withCodec((message) => Buffer.from(stringify(message)), parse)],
    [
      'a tuple',
      withCodec(
        ({ type, ...rest }) => [type, rest],
        ([type]) => ({ type }),
      ),
    ],
  ])('in %s show their kind and the fields that differ', async (_, connect) => {
    const result = await exchange(connect)
    expect(listArrows(result)).toEqual(LABELS)
    expect(tableOf(result)).toContain('← n2 type 6 {cluster: prod, term: 2, reject: true}')
  })

  it.each([
    ['a field with an unusual name', ({ type, ...rest }) => ({ ...rest, k: type }), ({ k }) => k],
    ['the name of a field', ({ type }) => ({ term: 1, [`k${type}`]: {} }), (m) => Object.keys(m)[1].slice(1)],
    ['binary data', ({ type }) => Buffer.from([type, 0, 0]), ([type]) => type],
  ])('with their kind in %s have different labels', async (_, encode, typeOf) => {
    const result = await exchange(withCodec(encode, (data) => ({ type: typeOf(data) })))
    expect(new Set(listArrows(result)).size).toBe(4)
  })

  it('in HTTP bodies show their kind', async () => {
    const result = await exchange(async (member, handle) => {
      const server = (await loadHttp(member)).createServer((request, response) =>
        request.on('data', (body) => (response.end(), handle(parse(body).message))),
      )
      server.listen(80)
      return (to, message) =>
        fetch(`http://${to}/`, { method: 'POST', body: stringify({ type: 0, message }) })
    })
    expect(tableOf(result)).toContain('← n2 POST / type 6 {term: 2, reject: true, cluster: prod}')
    expect(listArrows(result).filter((label) => label.startsWith('POST'))).toEqual(
      LABELS.map((label) => `POST / ${label}`),
    )
  })

  it('in datagrams show their kind', async () => {
    const result = await exchange(async ({ loadModule }, handle) => {
      const socket = (await loadModule(() => import('node:dgram'))).createSocket('udp4')
      socket.on('message', (data) => handle(parse(data).message)).bind(80)
      return (to, message) => socket.send(stringify({ type: 0, message }), 80, to)
    })
    expect(listArrows(result)).toEqual(LABELS)
  })

  it('in tuples that all begin with the same word show their kind', async () => {
    const codec = withCodec(
      (message) => ['msg', message],
      ([, message]) => message,
    )
    expect(listArrows(await exchange(codec)).map((label) => label.split('(')[0])).toEqual(
      [17, 18, 5, 6].map((type) => `type ${type}`),
    )
  })

  it('get the label of the cluster in table, figure and inspector, and the run stays the same', async () => {
    const toLabel = ({ message }) => {
      const { type } = message
      message.type = 0
      return { 17: 'preVote', 18: 'preVoted' }[type]
    }
    const result = await exchange(enveloped, { toLabel })
    expect(result.digest).toBe((await exchange(enveloped)).digest)
    expect(listArrows(result).slice(0, 3)).toEqual(['preVote', 'preVoted', 'type 5(term 2)'])
    expect(tableOf(result)).toContain('← n2 preVoted {')
    expect(runReport(result)).toContain('receives preVoted from n2')
  })

  it('need a function as toLabel', () => {
    expect(() => cluster(() => ({}), { toLabel: 'type' })).toThrow('cluster.toLabel')
  })
})

describe('the figure of JSON over TCP', () => {
  /** n2 writes each list of messages at once, 100 ms after the one before. */
  const write = (writes, options) => {
    const start = async ({ id, loadModule }) => {
      const net = await loadModule(() => import('node:net'))
      const state = { lines: 0 }
      const count = (data) => {
        state.lines += String(data).split('\n').length - 1
        state.isDone = state.lines === writes.flat().length
      }
      net.createServer((socket) => socket.on('data', count)).listen(80)
      const connect = () => {
        const socket = net.connect(80, 'n1')
        for (const [i, messages] of writes.entries())
          setTimeout(() => socket.write(messages.map((one) => `${stringify(one)}\n`).join('')), 100 * (i + 1))
      }
      if (id === 'n2') setTimeout(connect, 50)
      return state
    }
    return trace({ servers: cluster(start, { count: 2 }), duration: 3000, checks: [notDone], ...options })
  }
  const listLabels = (result) => buildFigure(result, { to: 3000 }).arrows.map(({ text }) => text)
  const hello = (i) => ({
    ...{ event: 'hello', pid: i, token: `2f8e668${i}-75c2-4efd-8f08-25a2e34375b7` },
    data: { address: '127.0.0.1', isMasterEligible: true, isMaster: i > 0 },
  })

  it.each([
    ['ids and constant fields', [0, 1].map(hello), ['hello(isMaster: false)', 'hello(isMaster)']],
    [
      'a constant tuple',
      [0, 1].map((type) => ['msg', { type, n: 5 + type }]),
      ['type 0(n 5)', 'type 1(n 6)'],
    ],
    [
      'differing tuples',
      ['put', 'get'].map((name, i) => [name, { type: i + 1 }]),
      ['put(type 1)', 'get(type 2)'],
    ],
    [
      'a kind in t',
      [1, 2, 1, 2].map((t, n) => ({ t, d: { n } })),
      ['t 1(n 0)', 't 2(n 1)', 't 1(n 2)', 't 2(n 3)'],
    ],
    ['a time in t', [100, 200].map((t) => ({ t, n: 1 })), ['{t: 100, n: 1}', '{t: 200, n: 1}']],
  ])('labels messages with %s', async (_, messages, labels) => {
    expect(listLabels(await write(messages.map((one) => [one])))).toEqual(labels)
  })

  it('labels the first message of a chunk, and counts the others', async () => {
    const result = await write([[1, 2, 3].map((n) => ({ type: 'add', n, text: 'a; b' }))])
    expect(listLabels(result)).toEqual(['add(n 1, a; b) +2 more'])
  })

  it.each([
    [
      'delayed',
      at(140)
        .fault('latency', { from: ['n2'], to: ['n1'], extra: constant(2000) })
        .lasting(100),
      false,
    ],
    ['lost', at(140).partition(['n1'], ['n2']).lasting(100), true],
  ])('shows when a %s message was written, and that TCP has resent it', async (_, fault, isLost) => {
    const { arrows, caption } = buildFigure(await write([[{ type: 'add' }]], { faults: [fault] }), {})
    const [first, second, ...others] = arrows.toSorted((a, b) => a.start.event.id - b.start.event.id)
    const sentAt = Math.round(first.start.event.at)
    expect([sentAt < 160, first.text, first.isLost, others]).toEqual([true, 'add', isLost, []])
    expect(second.text).toBe(`add, sent at ${sentAt} ms, resent by TCP`)
    expect(caption).not.toContain('Shows')
  })

  it('has a stub for each write that waits behind a delayed one', async () => {
    const faults = [
      at(140)
        .fault('latency', { from: ['n2'], to: ['n1'], extra: constant(2000) })
        .lasting(20),
    ]
    const result = await write([[{ type: 'add' }], [{ type: 'remove' }]], { faults })
    expect(
      listLabels(result)
        .map((text) => text.split(',')[0])
        .sort(),
    ).toEqual(['add', 'add +1 more', 'remove'])
  })
})

describe('a response that is written over time', () => {
  it.each([
    ['chunks', () => {}],
    ['a length', (response) => response.setHeader('content-length', 99)],
    ['no length', (response) => response.removeHeader('transfer-encoding')],
  ])('with %s has a row for each part', async (_, prepare) => {
    const start = async (member) => {
      const http = await loadHttp(member)
      const state = { events: 0 }
      const serve = (_request, response) => {
        prepare(response)
        response.write('ALPHA')
        setTimeout(() => response.write('OMEGA'), 100)
      }
      http.createServer(serve).listen(80)
      const count = () => (state.isDone = ++state.events > 1)
      if (member.id === 'n1') setTimeout(() => http.get('http://n2/', (body) => body.on('data', count)), 100)
      return state
    }
    const rows = rowTexts(await trace({ servers: cluster(start, { count: 2 }), checks: [notDone] }))
    const arrivals = rows.filter((row) => row.includes('n1 ← n2'))
    expect(arrivals.map((row) => row.match(/ALPHA|OMEGA|cut off/g))).toEqual([['ALPHA'], ['OMEGA']])
  })
})

describe('the final state of a member', () => {
  const finalStateAfter = async (ask) => {
    const start = async (member) => {
      const server = (await loadHttp(member)).createServer(({ url }, response) => {
        if (url === '/stream') response.write('a')
      })
      server.listen(80)
      member.onCall(({ type }) => (type === 'ping' ? 1 : new Promise(() => {})))
      if (member.id === 'n1') setTimeout(() => void Promise.resolve(ask(member)).catch(() => {}), 100)
      return { isDone: false }
    }
    const result = await trace({ servers: cluster(start, { count: 2 }), checks: [never] })
    return rowTexts(result).find((row) => row.includes('n1 final state'))
  }

  it('names its hung requests', async () => {
    expect(await finalStateAfter(() => fetch('http://n2/lock'))).toMatch(
      /waits for n2 since \d+ ms: GET \/lock/,
    )
    const callTwice = ({ call }) =>
      Promise.all([call('n2', { type: 'lock' }, { timeout: 60_000 }), call('n2', { type: 'ping' })])
    expect(await finalStateAfter(callTwice)).toMatch(/waits for n2 since \d+ ms: lock ·/)
  })

  it.each([
    ['has timed out', ({ call }) => call('n2', { type: 'lock' })],
    ['was aborted', () => fetch('http://n2/lock', { signal: AbortSignal.timeout(300) })],
    ['gets a stream', () => fetch('http://n2/stream')],
  ])('names no request that %s', async (_, ask) => {
    expect(await finalStateAfter(ask)).not.toContain('since')
  })

  it('shows constant fields, and no change if it only stores the same value', async () => {
    const row = await finalStateAfter(({ store }) => void setInterval(() => store.set('items', []), 100))
    expect(row).toMatch(/isDone: false · last wrote new data at 20\d ms/)
  })
})

describe('the table', () => {
  const ticking = cluster(
    ({ id, send, onMessage }) => {
      const state = { ticks: 0 }
      onMessage(() => (state.isDone = ++state.ticks === 40))
      if (id === 'n2') setInterval(() => send('n1', { type: 'tick' }), 10)
      return state
    },
    { count: 2 },
  )

  it('has the only message that a fault has lost', async () => {
    const faults = [at(152).partition(['n1'], ['n2']).lasting(5)]
    expect(tableOf(await trace({ servers: ticking, faults, checks: [notDone] }))).toMatch(/sends tick.*lost/)
  })

  const appending = (apply) => {
    const servers = cluster(
      () => {
        const state = { text: '', get: () => state.text, append: ({ value }) => apply(state, value) }
        return state
      },
      { count: 1 },
    )
    const request = ({ n }) =>
      n % 30 === 0 ? { f: 'get', key: 'x' } : { f: 'append', key: 'x', value: `v${n} ` }
    const clients = callers(memberClient({ at: 'any' }), { count: 1, requests: 60, request })
    return trace({ servers, clients, duration: 5000, checks: [linearizable(kv({ initial: '' }))] })
  }

  it('has both effects of a repeated append, and ends with the wrong response', async () => {
    const result = await appending((state, value) => {
      state.text += value
      if (value === 'v7 ') setTimeout(() => (state.text += value), 0)
      return null
    })
    expect(result.violations[0].message).toContain('has "v7 " twice, although c1 appended it once')
    const rows = rowTexts(result)
    expect(rows.join('\n')).toContain('asks: append "x" "v7 "')
    expect(rows.join('\n')).toContain('v7 v7')
    expect(rows.at(-2)).toMatch(/^✗ .* c1 ← n1 reply/)
  })
})

it('a step that sleeps has the line that calls the sleep function', async () => {
  const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms))
  const lineOfCall = Number(/:(\d+):\d+\)?$/.exec(new Error().stack.split('\n')[1])[1]) + 3
  const start = async ({ store }) => {
    store.set('started', true)
    setTimeout(() => void sleep(50), 100)
    return {}
  }
  const { trace: events, run: steps } = splitIntoSteps(await trace({ servers: cluster(start), checks: [] }))
  const step = steps.all.find(({ event }) => event.payload === 'of 100 ms')
  expect(findSourceLines(events, steps)(step).line).toBe(lineOfCall)
})

it('a violation of safety has no note on time limits', async () => {
  const start = ({ id, send, onMessage }) => {
    const state = { leads: id === 'n1', isDone: false }
    if (id === 'n1') setTimeout(() => send('n2', 'hello'), 50)
    onMessage(() => setTimeout(() => (state.leads = true), 100))
    return state
  }
  const faults = [at(10).fault('latency', { from: ['n1'], to: ['n2'], extra: constant(900) })]
  const messageOf = async (...checks) =>
    (await trace({ servers: cluster(start, { count: 2 }), faults, duration: 200, checks })).violations[0]
      .message
  expect(
    await messageOf(
      oneLeader(({ leads }) => leads, { within: 50 }),
      never,
    ),
  ).toMatch(/^two members lead[^\n]*$/)
  expect(await messageOf(never)).toContain('time limits count from there')
})

describe('the values in a row', () => {
  it('keep a differing flag inside an envelope rather than its id', () => {
    const reply = (id, granted) => ({ id, response: { granted, term: 2 } })
    const shortener = new ValueShortener([reply(645001, true), reply(645002, false)])
    expect(shortener.show(reply(645001, true), 20, 8)).toBe('{response: {granted: true, …}, …}')
  })

  it('count the omitted elements of a long list', () => {
    const list = Array.from({ length: 1000 }, (_, i) => i)
    expect(new ValueShortener([]).show(list, 50, 0)).toBe('[0, …996 more, 997, 998, 999]')
  })

  it('show binary bytes as numbers, and UTF-8 as text', () => {
    expect([Buffer.from('P\xa9line', 'latin1'), Buffer.from('P©line')].map(decodeContent)).toEqual([
      'P\\xa9line',
      'P©line',
    ])
  })

  it('lose the ends of their UUIDs before any field', () => {
    const text = '{pid: 2f8e668a-75c2-4efd-8f08-25a2e34375b7, isMaster: true}'
    expect([100, 40].map((most) => shortenFrames(text, most, 40))).toEqual([
      text,
      '{pid: 2f8e668a…, isMaster: true}',
    ])
  })
})
