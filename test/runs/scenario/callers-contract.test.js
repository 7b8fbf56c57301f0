import fc from 'fast-check'
import { callers, CallTimeoutError, Durable, linearizable, nemesis, RemoteError } from 'seedbed'
import { run, scenario, services } from 'seedbed'
import { kv } from 'seedbed/check'
import { describe, expect, it } from 'vitest'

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

  it('build a request from earlier responses with prepare(), and record the prepared request in the history', async () => {
    const { verdict, history } = await run(storeWith(withLastRead), { seed: 1 })
    expect(verdict).toBe('pass')
    expect(
      history.filter(({ input, output }) => typeof input.from === 'string' && output === true).length,
    ).toBeGreaterThan(2)
    expect((await run(storeWith(withLastRead, false), { seed: 1 })).violations[0].check).toBe('linearizable')
  })

  it('report a prepare() callback that is invalid or returns invalid data', async () => {
    const messageOf = async (prepare) => (await run(storeWith(prepare), { seed: 1 })).violations[0].message
    expect(await messageOf(() => undefined)).toContain('prepare has returned undefined')
    expect(await messageOf(() => new Map())).toContain('an instance of Map')
    expect(() => storeWith('last')).toThrow('callers.prepare')
    expect(() => callers(() => ({}), { request: () => 0, prepare: withLastRead })).toThrow(
      'cannot be used with a process',
    )
  })
})
