import fs from 'node:fs'
import http from 'node:http'
import net from 'node:net'
import { ensure, run, scenario } from 'seedbed'
import { cluster, syncDevices } from 'seedbed/node'
import { describe, expect, it } from 'vitest'
import { explainRun } from '../../../src/tools/report/causes/explanation.js'
import { rowTexts } from '../../tools/report/table-text.js'
import { failsAtEnd } from './logged-programs.js'

async function tableOf(parts, options) {
  const failing = scenario({
    name: 'rows',
    duration: 400,
    defaultChecks: false,
    checks: [failsAtEnd()],
    ...parts,
  })
  return rowTexts(
    await run(failing, { seed: 0, trace: true, outsideModel: true, quiet: true }),
    options,
  ).join('\n')
}

/** Returns two processes, of which n1 acts at 10 ms. */
const acting = (act, createState = () => ({})) => ({
  count: 2,
  process: (env) => ({
    ...createState(),
    start: () => void (env.id === 'n1' && env.setTimer('act', 10)),
    timeout() {
      act(env, this)
    },
    receive() {},
  }),
})
const member = (start) => cluster(start, { count: 1 })
const slow = (node = 'n1') => ({ fault: 'disk-slow', node, at: 5, until: 300, by: 100 })
const crash = (at, node = 'n1') => ({ fault: 'crash', node, at })

describe('the report of a crash', () => {
  const saving = (after = () => {}) =>
    member(async ({ persist }) => {
      const table = await persist({ async save() {} }, ['save'])
      setTimeout(() => (table.save({ term: 2 }), after()), 10)
    })

  it('lists a pending write as lost, but not one that reached the disk', async () => {
    expect(await tableOf({ servers: saving(), faults: [slow(), crash(50)] })).toContain(
      'crashed, and lost a pending write: save({term: 2}), begun at 10 ms',
    )
    expect(await tableOf({ servers: saving(), faults: [slow(), crash(350)] })).not.toContain('lost')
  })

  it('lists a pending write as lost if the process exits', async () => {
    const servers = saving(() => process.exit(0))
    expect(await tableOf({ servers })).toMatch(/stopped: .*lost a pending write: save/)
  })

  it('lists the lost file changes and the file call in progress on one line', async () => {
    const servers = member(() => {
      fs.appendFileSync('/tmp/log', 'a\nb')
      setTimeout(() => void fs.promises.writeFile('/tmp/vote', 'n2'), 10)
    })
    expect(await tableOf({ servers, faults: [slow(), crash(50)] })).toContain(
      'crashed during writeFile("vote"), and lost 2 writes that were not flushed: /tmp/log (create); /tmp/log "a\\nb"',
    )
  })

  it('omits only the note() calls that follow an interrupted flush', async () => {
    const servers = acting((env) => {
      env.note('before')
      env.disk.replace('vote', ['n2'])
      env.disk.flush()
      env.note('after')
    })
    expect(await tableOf({ servers, faults: [slow(), crash(50)] })).toMatch(
      /notes before · goes down before this step ends\n.*not flushed: vote n2/,
    )
    expect(await tableOf({ servers, faults: [slow(), crash(200)] })).toContain('notes after')
  })

  it('merges simultaneous crashes of several nodes into one row, and likewise their disk faults', async () => {
    const faults = [slow(), slow('n2'), crash(50), crash(50, 'n2')]
    expect(await tableOf({ servers: acting(() => {}), faults })).toMatch(
      /fault: .*\(also n2\)\n.*\n50 n1 crashed \(also n2\)/,
    )
  })
})

describe('a row of a failure report', () => {
  it('marks a TCP retransmission', async () => {
    const servers = cluster(
      ({ id }) => {
        if (id === 'n1') return void net.createServer((socket) => socket.resume()).listen(7000)
        const socket = net.connect(7000, 'n1')
        for (const ms of [20, 50]) setTimeout(() => socket.write(`order-${ms}`), ms)
      },
      { count: 2 },
    )
    const faults = [{ fault: 'loss', rate: 1, at: 45, until: 60 }]
    const table = await tableOf({ servers, faults, network: { splitWrites: false } }, { most: Infinity })
    expect(table).toMatch(
      /← n2 order-20\n.*order-50 to n1 \(lost, then retransmitted\).*retransmits to n1.*← n2 order-50 \(TCP retransmission/s,
    )
  })

  it.each([
    ['append', { topic: 'append', command: { type: 'set' } }],
    ['vote', { from: 'n1', body: { type: 'vote' } }],
    ['message', { entries: [{ type: 'set' }] }],
  ])('labels a message with its own type, not that of its payload: %s', async (name, message) => {
    expect(await tableOf({ servers: acting((env) => env.send('n2', message)) })).toContain(
      `sends ${name} to n2`,
    )
  })

  it('shows the private storage of a subclass of Map, and calls none of its methods', async () => {
    class Cache extends Map {
      #items = new Map()
      reads = 0
      set(key, value) {
        this.#items.set(key, value)
      }
      get() {
        this.reads++
      }
      keys() {
        return this.#items.keys()
      }
    }
    const servers = acting(
      (_, { cache }) => cache.set('k', 1),
      () => ({ cache: new Cache() }),
    )
    expect(await tableOf({ servers })).toContain('timer act cache.#items + {k: 1}\n')
  })

  it.each(['info', 'ERROR'])('still shows state changes next to a long %s log line', async (level) => {
    const elect = (env, state) => {
      env.log(`${level} ${'a long line '.repeat(10)}`)
      state.role = 'leader'
    }
    const servers = acting(elect, () => ({ role: 'follower' }))
    expect(await tableOf({ servers }, { width: 80 })).toContain('role follower → leader')
  })

  it('shows the local edit of a syncDevices client', async () => {
    const device = (env) => ({
      items: [],
      async change(id) {
        this.items.push(id)
        await env.sleep(1)
      },
      read: () => [],
    })
    const { clients } = syncDevices(device, { count: 2, changes: 1 })
    expect(await tableOf({ servers: acting(() => {}), clients })).toContain('items + c1-1')
  })
})

it('a report shows that a node goes on only when the last of its overlapping pauses ends', async () => {
  const faults = [100, 50].map((until) => ({ fault: 'pause', node: 'n1', at: 5, until }))
  const table = await tableOf({ servers: acting(() => {}), faults }, { most: Infinity })
  expect(table.match(/\d+ +n1 +goes on/g)).toEqual([expect.stringMatching(/^100/)])
})

it('a report shows a short write that follows the last JSON frame of a connection', async () => {
  const start = ({ id }) => {
    if (id === 'n1') return void net.createServer((socket) => socket.resume()).listen(80)
    const socket = net.connect(80, 'n1', () => socket.write('{"name":1}'))
    setTimeout(() => socket.write('L:'), 100)
  }
  expect(await tableOf({ servers: cluster(start, { count: 2 }) }, { most: Infinity })).toContain('← n2 L:')
})

it('a report shows a write to a socket in its own step, and a read under its message, also after a pause', async () => {
  const start = ({ id }) => {
    const state = { seen: [] }
    const read = (socket) => socket.on('data', (data) => state.seen.push(String(data)))
    if (id === 'n2') net.createServer((socket) => read(socket).write('hello')).listen(80)
    else
      setTimeout(() => {
        const socket = read(net.connect(80, 'n2'))
        for (const ms of [40, 50]) setTimeout(() => socket.write(`after-${ms}`), ms)
      }, 5)
    return state
  }
  const faults = [{ fault: 'pause', node: 'n1', at: 7, until: 100 }]
  const parts = { servers: cluster(start, { count: 2 }), faults, network: { splitWrites: false } }
  const table = await tableOf(parts, { most: Infinity })
  expect(table).toMatch(/^100 n1 ← n2 hello \(continued\) seen \+ hello$/m)
  for (const ms of [40, 50])
    expect(table).toMatch(new RegExp(`n1 timer of ${ms} ms.* sends after-${ms} to n2$`, 'm'))
})

it.each([0, 500])('a report marks the result of a write as stalled only if it is: %i ms', async (stall) => {
  const servers = member(async ({ persist }) => {
    const state = { isSaved: false }
    const table = await persist({ async save() {} }, ['save'])
    setTimeout(() => table.save(1).then(() => (state.isSaved = true)), 10)
    return state
  })
  const faults = stall > 0 ? [{ ...slow(), until: 1500, by: stall }] : []
  const table = await tableOf({ servers, faults, duration: 2000 })
  expect(table).toMatch(/^10 n1 timer of 10 ms writes save\(1\) \(reaches the disk at [\d.]+ ms\)$/m)
  expect(table).toMatch(stall > 0 ? /completes \(after a stall of 5[\d.]+ ms\) isSaved/ : /completes isSaved/)
})

it.each([
  ['with', (state) => state],
  ['without', () => undefined],
])(
  'a report has a row for the timer that sends the violating request, for a sender %s state',
  async (_, expose) => {
    const start = ({ id }) => {
      const state = { granted: false }
      const agent = new http.Agent({ keepAlive: true })
      const ask = (path) => http.get({ host: 'n2', path, agent }, (response) => response.resume())
      http
        .createServer((request, response) => response.end(String((state.granted = request.url === '/grant'))))
        .listen(80)
      if (id === 'n2') return state
      setTimeout(() => ask('/hello'), 10)
      setTimeout(() => ask('/ping'), 100)
      setTimeout(() => ask('/grant'), 200)
      return expose(state)
    }
    const checks = [ensure('not-granted', ({ n2 }) => !n2.view?.granted)]
    const servers = cluster(start, { count: 2 })
    const result = await run(scenario({ name: 'grant', servers, checks, duration: 400 }), {
      seed: 0,
      trace: true,
    })
    const line =
      fs
        .readFileSync(import.meta.filename, 'utf8')
        .split('\n')
        .findIndex((text) => /ask\('.grant/.test(text)) + 1
    const rows = rowTexts(result, { places: true })
    expect(rows.at(-3)).toMatch(new RegExp(`^200 n1 timer of 200 ms.* :${line}$`))
    const all = explainRun(result, { most: Infinity }).shown.length
    expect(rows.at(-1)).toBe(`${rows.length - 1} of ${all} steps; pass { most: Infinity } to see all`)
  },
)

it('a report keeps the changes of a slow step apart from a timer that is due when it ends', async () => {
  const process = (env) => ({
    fired: [],
    start: () => [10, 110].forEach((ms) => env.setTimer(`t${ms}`, ms)),
    timeout(name) {
      this.fired.push(name)
      if (name === 't110') return
      env.disk.append('log', 1)
      env.disk.flush()
    },
  })
  expect(await tableOf({ servers: { count: 1, process }, faults: [slow()] })).toMatch(
    /timer t10 fired \+ t10 .*\n110 n1 timer t110 fired \+ t110$/m,
  )
})

it('a report does not call data a duplicate because an old segment is replayed with it', async () => {
  const start = ({ id }) => {
    if (id === 'n1') return void net.createServer((socket) => socket.resume()).listen(80)
    const socket = net.connect(80, 'n1')
    setTimeout(() => socket.write('first'), 100)
  }
  const faults = [{ fault: 'replay', node: 'n2', rate: 1, at: 0, until: 200 }]
  const parts = { servers: cluster(start, { count: 2 }), faults, network: { splitWrites: false } }
  expect(await tableOf(parts, { most: Infinity })).toMatch(/n1 ← n2 first$/m)
})
