// Pending, callQuorum and callers, each beside a naive model.
import fc from 'fast-check'
import {
  callers,
  callQuorum,
  CallTimeoutError,
  Durable,
  linearizable,
  nemesis,
  Pending,
  Refusal,
  RemoteError,
} from 'seedbed'
import { run, scenario, services } from 'seedbed'
import { kv } from 'seedbed/check'
import { describe, expect, it } from 'vitest'

const settled = (promise) =>
  promise.then(
    (value) => ({ value }),
    (error) => ({ error }),
  )

describe('Pending', () => {
  const steps = fc.array(
    fc.tuple(
      fc.constantFrom('wait', 'wait', 'answer', 'refuse', 'abandon one', 'abandon'),
      fc.constantFrom('a', 'b', '__proto__'),
    ),
    { maxLength: 20 },
  )

  it('settles each wait with the next answer or abandon call for its id', async () => {
    const property = fc.asyncProperty(steps, async (drawn) => {
      const all = [...drawn, ['abandon']]
      const pending = new Pending()
      const state = { step: -1 }
      const waits = []
      for (const [step, [kind, id]] of all.entries()) {
        state.step = step
        if (kind === 'wait') waits.push([step, id, settled(pending.wait(id))])
        else if (kind === 'answer') pending.answer(id, state)
        else if (kind === 'refuse') pending.abandon(new Refusal(`${step}`), { id })
        else pending.abandon(`${step}`, kind === 'abandon' ? undefined : { id })
      }
      for (const [begun, id, result] of waits) {
        const step = all.findIndex(
          ([kind, other], i) => i > begun && kind !== 'wait' && (other === id || kind === 'abandon'),
        )
        const { value, error } = await result
        const expected = { answer: { step }, refuse: `Refusal: ${step}` }[all[step][0]] ?? `Error: ${step}`
        expect(value ?? String(error)).toEqual(expected)
      }
    })
    await fc.assert(property, { seed: 114, numRuns: 100 })
  })

  it('rejects malformed options of abandon instead of abandoning all requests', () => {
    for (const options of ['a', { id: undefined }, null])
      expect(() => new Pending().abandon('no', options)).toThrow('expected { id }')
  })
})

describe('callQuorum', () => {
  const answers = [{ yes: true }, { yes: 1 }, { yes: false }, { higher: 7 }, { yes: 0 }, null]
  const events = fc.array(fc.tuple(fc.constantFrom(...answers, answers[0], 'error', 'silence'), fc.nat(9)), {
    minLength: 1,
    maxLength: 7,
  })

  it('settles as soon as the quorum is reached or impossible, with the responses or refusals so far', async () => {
    const property = fc.asyncProperty(events, fc.option(fc.nat(7), { freq: 2 }), async (drawn, given) => {
      const nodes = drawn.map((_, i) => `n${i + 1}`)
      const need =
        given === null
          ? nodes.findIndex((_, i) => 2 * (i + 1) > nodes.length) + 1
          : given % (nodes.length + 1)
      const open = new Map()
      const call = (to, request, options) => {
        expect([request, options]).toEqual(['vote', { timeout: 9, id: 'ballot-1' }])
        return new Promise((resolve, reject) => open.set(to, { resolve, reject }))
      }
      const options = {
        timeout: 9,
        id: 'ballot-1',
        counts: (vote) => vote && vote.yes,
        ...(given !== null && { need }),
      }
      let result
      void settled(callQuorum({ call }, nodes, 'vote', options)).then((end) => (result = end))
      const ordered = drawn
        .map(([event, at], i) => ({ event, at, from: nodes[i] }))
        .sort((a, b) => a.at - b.at)
      const yes = []
      const refusals = []
      let no = 0
      for (const { event, from } of [{}, ...ordered]) {
        const isOpen = () => yes.length < need && nodes.length - no >= need
        if (from !== undefined && isOpen()) {
          if (event?.yes) yes.push(event)
          else no++
          if (event === 'error') refusals.push({ from, error: { message: 'no', leader: 'n1' } })
          else if (event !== 'silence' && !event?.yes) refusals.push({ from, answer: event })
        }
        if (event === 'error')
          open.get(from).reject(Object.assign(new RemoteError(from, 'no'), { refusal: { leader: 'n1' } }))
        else if (event === 'silence') open.get(from).reject(new CallTimeoutError(from, 9))
        else open.get(from)?.resolve(event)
        for (let turn = 0; turn < 5; turn++) await Promise.resolve()
        if (isOpen()) expect(result).toBeUndefined()
        else if (yes.length === need) expect(result).toEqual({ value: yes })
        else expect(result.error.refusals).toEqual(refusals)
      }
    })
    await fc.assert(property, { seed: 114, numRuns: 200 })
  })

  it('rejects an async or non-function counts, duplicate nodes and an invalid need', async () => {
    const env = { call: async () => 'no' }
    const asked = (options, nodes = ['n1']) => callQuorum(env, nodes, 'vote', { timeout: 9, ...options })
    await expect(asked({ counts: async () => Promise.reject(new Error('x')) })).rejects.toThrow(
      'has returned a promise',
    )
    expect(() => asked({ counts: 'isGranted' })).toThrow('callQuorum.counts')
    expect(() => asked({}, ['n1', 'n1'])).toThrow('not a list of different nodes')
    for (const need of [-1, 0.5, 2]) expect(() => asked({ need })).toThrow('callQuorum.need')
  })
})

describe('clients created by callers()', () => {
  const replies = fc.array(
    fc.constantFrom('ok', 'error', 'silence', 'refused', 'refused', 'to n1', 'to n2', 'to n9', 'copied'),
    {
      minLength: 30,
      maxLength: 30,
    },
  )

  it('report the outcome fail only if no attempt can have taken effect, and respect the retry limit', async () => {
    const sizes = fc.record({
      count: fc.integer({ min: 1, max: 4 }),
      retries: fc.nat(2),
      id: fc.constantFrom('c1', 'c2', 'guest~1'),
    })
    const property = fc.asyncProperty(sizes, replies, async ({ count, retries, id }, drawn) => {
      const servers = ['n1', 'n2', 'n3', 'n4'].slice(0, count)
      const calls = []
      const ends = []
      const call = async (to, request, options) => {
        const reply = drawn[calls.push({ to, request, ...options }) - 1]
        if (reply === 'ok') return 'done'
        if (reply === 'silence') throw new CallTimeoutError(to, 7)
        const refusal = { isCertain: reply !== 'copied', leader: /^to (.*)/.exec(reply)?.[1] }
        throw Object.assign(new RemoteError(to, reply), reply !== 'error' && { refusal })
      }
      let pauses = 0
      const env = { id, nodes: () => ['c1', 'c2'], call, sleep: async (ms) => (pauses += ms) }
      for (const outcome of ['ok', 'fail', 'info']) env[outcome] = () => ends.push(outcome)
      await callers(servers, { request: () => 0, retries, timeout: 7, pauseAfterError: 1 })
        .process(env)
        .invoke('add', 4)

      // A round ends with an error, or when each listed server and the named leader have refused.
      let rounds = 0
      let refused = []
      for (const [i, { to, ...rest }] of calls.entries()) {
        const leader = /^to (.*)/.exec(drawn[i])?.[1]
        expect(rest).toEqual({ request: 'add', timeout: 7, id: calls[0].id })
        expect([...servers, 'n1', 'n2', 'n9'].filter((server) => !refused.includes(server))).toContain(to)
        refused.push(to)
        if (leader !== undefined && !refused.includes(leader)) expect(calls[i + 1].to).toBe(leader)
        else if (drawn[i] === 'ok') expect(i).toBe(calls.length - 1)
        else if (
          ['error', 'silence'].includes(drawn[i]) ||
          servers.every((server) => refused.includes(server))
        ) {
          rounds++
          refused = []
        }
      }
      const got = drawn.slice(0, calls.length)
      const isUnknown = got.some((reply) => ['error', 'silence', 'copied'].includes(reply))
      expect(ends).toEqual([got.includes('ok') ? 'ok' : isUnknown ? 'info' : 'fail'])
      expect(pauses).toBe(rounds)
      if (ends[0] === 'ok') expect(rounds).toBeLessThanOrEqual(retries)
      else expect(rounds).toBe(retries + 1)
    })
    await fc.assert(property, { seed: 114, numRuns: 200 })
  })

  const storeWith = (prepare, compares = true) =>
    scenario({
      name: 'store',
      servers: services({
        store(env) {
          const cell = new Durable(env, 'cell', null)
          const swap = ({ from, to }) => (cell.value === from || !compares) && (cell.set(to), true)
          return {
            serve: (request, _, id) =>
              request.f === 'get' ? cell.value : cell.once(id, () => swap(request)),
          }
        },
      }),
      clients: callers('store', {
        retries: 1,
        request: ({ client, n }) => ({
          f: n % 2 ? 'get' : 'cas',
          key: 'k',
          ...(n % 2 === 0 && { to: `${client}-${n}` }),
        }),
        prepare,
      }),
      faults: nemesis(),
      duration: 1000,
      checks: [linearizable(kv())],
    })
  const withLastRead = (request, earlier) =>
    request.f === 'get'
      ? request
      : {
          ...request,
          from:
            earlier.findLast(({ input, outcome }) => input.f === 'get' && outcome === 'ok')?.output ?? null,
        }

  it('build a request from earlier responses with prepare, and record the prepared request in the history', async () => {
    const { verdict, history } = await run(storeWith(withLastRead), { seed: 1 })
    expect(verdict).toBe('pass')
    expect(
      history.filter(({ input, output }) => typeof input.from === 'string' && output === true).length,
    ).toBeGreaterThan(2)
    expect((await run(storeWith(withLastRead, false), { seed: 1 })).violations[0].check).toBe('linearizable')
  })

  it('report a prepare option that is invalid or returns invalid data', async () => {
    const messageOf = async (prepare) => (await run(storeWith(prepare), { seed: 1 })).violations[0].message
    expect(await messageOf(() => undefined)).toContain('prepare has returned undefined')
    expect(await messageOf(() => new Map())).toContain('an instance of Map')
    expect(() => storeWith('last')).toThrow('callers.prepare')
    expect(() => callers(() => ({}), { request: () => 0, prepare: withLastRead })).toThrow(
      'cannot be used with a process',
    )
  })
})
