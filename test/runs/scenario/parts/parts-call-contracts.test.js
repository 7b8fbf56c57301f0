// Pending and callQuorum, each beside a naive model.
import fc from 'fast-check'
import { callQuorum, CallTimeoutError, Pending, Refusal, RemoteError } from 'seedbed'
import { describe, expect, it } from 'vitest'

const settled = (promise) =>
  promise.then(
    (value) => ({ value }),
    (error) => ({ error }),
  )

describe('Pending, a table of requests that await a response', () => {
  const steps = fc.array(
    fc.tuple(
      fc.constantFrom('wait', 'wait', 'answer', 'refuse', 'abandon one', 'abandon'),
      fc.constantFrom('a', 'b', '__proto__'),
    ),
    { maxLength: 20 },
  )

  it('settles each wait() with the next answer() or abandon() call for its id', async () => {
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

  it('rejects malformed options of abandon() instead of abandoning all requests', () => {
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

  it('rejects an async or non-function `counts`, duplicate nodes and an invalid `need`', async () => {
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
