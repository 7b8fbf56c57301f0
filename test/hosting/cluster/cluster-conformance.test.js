// All kinds of nodes follow the same rules. The last tests state the intended differences, which docs/reference/clusters.md lists.
import assert from 'node:assert'
import { at, callers, Refusal, run, scenario } from 'seedbed'
import { cluster, memberClient } from 'seedbed/node'
import { electionSafety } from 'seedbed/protocols/raft'
import { describe, expect, test } from 'vitest'
import * as imported from './fixtures/conformance-node.mjs'

const fail = (error) => () => {
  throw error()
}

const actions = {
  typeError: (_io, state) => state.missing.field,
  assertion: () => assert.ok(false, 'broken'),
  rejection: async (_io, state) => state.missing.field,
  ordinary: fail(() => Object.assign(new Error('busy'), { code: 'BUSY' })),
  failedFetch: fail(() => new TypeError('fetch failed', { cause: new Error('ECONNREFUSED') })),
  refusal: fail(() => new Refusal('not now')),
  count: (_io, state) => ++state.count,
  send: (io, _state, { next }) => io.send('n2', { action: next }),
  call: (io, _state, { next }) =>
    io.call('n2', { action: next }).then(
      (answer) => io.note('answer', answer),
      ({ name, message, code = null }) => io.note('error', { name, message, code }),
    ),
  noteSet: (io) => io.note('votes', new Set(['n1'])),
  writeTwice(io) {
    io.write('a', 1)
    io.write('b', 1)
    io.note('after')
  },
}

function startMember({ store, send, call, note, onMessage, onCall }, { createNode }) {
  const { state, handle } = createNode({ actions, send, call, note, read: store.get, write: store.set })
  onMessage(handle)
  onCall(handle)
  return { state, handle, operate: (action, given) => handle({ action, ...given }) }
}

function envProcess(env) {
  let node
  const io = {
    actions,
    send: (to, message) => env.send(to, message),
    call: (to, request) => env.call(to, request, { timeout: 100 }),
    note: (kind, data) => env.note(kind, data),
    read: (key) => env.disk.read(key).at(-1),
    write(key, value) {
      env.disk.append(key, value)
      env.disk.flush(key)
    },
  }
  return {
    start() {
      node = imported.createNode(io)
      this.view = node.state
    },
    receive: (message) => node.handle(message),
    serve: (request) => node.handle(request),
    operate: (action, given) => node.handle({ action, ...given }),
  }
}

const options = { count: 2, view: ({ state }) => state }
const KINDS = {
  Env: { count: 2, process: envProcess },
  'static imports': cluster((member) => startMember(member, imported), options),
  loadModule: cluster(
    async (member) => startMember(member, await member.loadModule('./fixtures/conformance-node.mjs')),
    options,
  ),
  file: cluster('./fixtures/conformance-node.mjs', { ...options, start: startMember }),
}

describe.each(Object.entries(KINDS))('a node defined with %s', (kind, servers) => {
  const isEnv = kind === 'Env'

  async function play(faults, parts = {}) {
    const notes = {}
    const counts = []
    const monitor = () => ({
      noted: ({ id }, name, data) => void (id === 'n1' && (notes[name] ??= []).push(data)),
      changed({ id, process }) {
        if (id === 'n1' && process !== null && process.view.count !== counts.at(-1))
          counts.push(process.view.count)
      },
    })
    const checks = [{ name: 'record', monitor }]
    const result = await run(
      scenario({ name: 'conformance', servers, faults, duration: 500, checks, ...parts }),
      { seed: 1, quiet: true },
    )
    return { ...result, notes, counts, violated: result.violations[0]?.check }
  }
  const command = (action, next) => play([at(50).operate('n1', action, next && { next })])
  const request = (action) =>
    play([], {
      clients: callers(isEnv ? 'n1' : memberClient({ call: 'handle', timeout: 100 }), {
        count: 1,
        request: () => ({ action }),
      }),
    })

  describe.each(['typeError', 'assertion', 'rejection'])(
    'the programming error %s fails the run',
    (action) => {
      test.each([
        ['a command', () => command(action)],
        ['a message', () => command('send', action)],
        ['a call', () => command('call', action)],
        ['a request of a client', () => request(action)],
      ])('when it occurs while handling %s', async (_, act) =>
        expect((await act()).violated).toBe('no-uncaught-errors'),
      )
    },
  )

  test.each([
    ['count', 'ok'],
    ['ordinary', 'info'],
    ['failedFetch', 'info'],
    ['refusal', 'fail'],
  ])('records a client request with the action "%s" with the outcome "%s"', async (action, outcome) => {
    const { violated, history } = await request(action)
    expect([violated, history[0].outcome]).toEqual([outcome === 'ok' ? undefined : 'recovers', outcome])
  })

  test("resolves a call with the response, or rejects it with a RemoteError that has the handler's message", async () => {
    expect((await command('call', 'count')).notes.answer).toEqual([1])
    expect((await command('call', 'failedFetch')).notes.error).toMatchObject([
      { name: 'RemoteError', message: 'fetch failed' },
    ])
  })

  test('fails the run if a message handler throws an ordinary error', async () => {
    expect((await command('send', 'ordinary')).violated).toBe('no-uncaught-errors')
  })

  test('exposes each state to checks, keeps only its disk across a restart, and misses commands while it is down', async () => {
    const commands = [50, 60, 120, 300].map((ms) => at(ms).operate('n1', 'count'))
    const { counts, notes } = await play([...commands, at(100).crash('n1').lasting(50)])
    expect(counts).toEqual([0, 1, 2, 0, 1])
    expect(notes.started.map(({ starts }) => starts)).toEqual([1, 2])
  })

  test('keeps the effects before a crash in the middle of a handler, and drops those after it', async () => {
    const crash = { at: 40, until: 100, fault: 'crash', node: 'n1', afterEffects: 2 }
    const { verdict, notes } = await play([crash, at(50).operate('n1', 'writeTwice')])
    expect([verdict, notes.started[1].saved, notes.after]).toEqual(['pass', ['a'], undefined])
  })

  test('receives the code of a remote error only if the node is a cluster member', async () => {
    expect((await command('call', 'ordinary')).notes.error[0].code).toBe(isEnv ? null : 'BUSY')
  })

  test('may pass a Set to note() only if it is a cluster member', async () => {
    const { verdict, notes } = await command('noteSet')
    expect([verdict, notes.votes]).toEqual(isEnv ? ['fail', undefined] : ['pass', [new Set(['n1'])]])
  })

  test('that lacks a field needed by a check causes a violation (Env process) or an InputError (cluster member)', async () => {
    const outcome = await play([], { checks: [electionSafety] }).catch((error) => error)
    expect(outcome).toMatchObject(
      isEnv
        ? { verdict: 'fail' }
        : { name: 'InputError', message: expect.stringMatching(/shows no "(role|term)".*must be/) },
    )
  })
})
